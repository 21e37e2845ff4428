package io.nexusd.core.cluster;

import io.nexusd.core.cluster.echo.Echo;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Echo.Answer;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Wave;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Questions to all members, and their answers. In a sparse mesh, a question and its answers travel by the {@link Echo}
 * algorithm, equal answers merged. Members that stay silent are asked directly, or by another round if they are many. In a full mesh both
 * are ordinary notes. Does no I/O. Not thread-safe.
 */
public final class Waves {
    /** The time without a new answer after which the missing members are asked again. It doubles each time. */
    private static final long STALL_NS = 500_000_000L;

    private static final long ASKING_NS = 2 * NotePeers.PATIENCE_NS;
    private static final long MEMORY_NS = ASKING_NS + NotePeers.PATIENCE_NS;
    private static final int MAX_WAVES = 65_536;
    private static final int MAX_AUTHORS = 2048;

    /** The members to ask, each by a note of its own or together by {@link #ask}. */
    public record Audience(List<NodeId> singly, List<NodeId> together) {}

    private record Key(NodeId author, long id) {}

    private record Question(NodeId author, Note content) {}

    /** A wave of another node that this one has yet to answer. */
    private record Unanswered(Key key, long untilNs) {}

    private record Given(Note answer, long untilNs) {}

    /** A question of this node. */
    private static final class Asking {
        private final Note content;
        private final Set<NodeId> silent;
        private final Set<NodeId> answered = new HashSet<>();
        private final Set<NodeId> askedDirectly = new HashSet<>();
        private final Predicate<NodeId> isAwaited;
        private final long untilNs;
        private long progressNs;
        private long stallNs = STALL_NS;
        private int round = 1;

        Asking(Note content, Collection<NodeId> members, Predicate<NodeId> isAwaited, long nowNs) {
            this.content = content;
            this.silent = new LinkedHashSet<>(members);
            this.isAwaited = isAwaited;
            untilNs = nowNs + ASKING_NS;
            progressNs = nowNs;
        }
    }

    private final NotePeers peers;
    private final Echo<Key, NodeId, Map<Note, List<NodeId>>> echo = new Echo<>(MAX_WAVES, Echo::byValue, this::sendUp);
    private final Map<Question, List<Unanswered>> unanswered = new BoundedMap<>(MAX_WAVES);
    /** The answers of this node, which a further round repeats. */
    private final Map<Key, Given> given = new BoundedMap<>(MAX_WAVES);

    private final Map<Long, Asking> asking = new BoundedMap<>(MAX_WAVES);

    /** By author, the last wave that was forgotten. A node that was frozen or cut off may still pass such a one on. */
    private final Map<NodeId, Long> expiredThrough = BoundedMap.leastRecentlyUsed(MAX_AUTHORS);

    private long lastId;

    Waves(NotePeers peers) {
        this.peers = peers;
    }

    /**
     * Asks members, which respond with {@link #answer}.
     *
     * @param isAwaited whether the answer of a member is still needed
     * @return the members that get the question; those of a wave are all that are reachable
     */
    public Collection<NodeId> ask(Collection<NodeId> members, Note question, Predicate<NodeId> isAwaited) {
        if (areFew(members)) {
            members.forEach(id -> peers.send(id, question));
            return members;
        }
        Set<NodeId> all = new LinkedHashSet<>(members);
        all.addAll(peers.reachable());
        Note content = peers.marked(question);
        flood(content);
        asking.put(lastId, new Asking(content, all, isAwaited, peers.clock().nowNs()));
        return all;
    }

    /** Whether a note to each of these members costs less than a flood. */
    private boolean areFew(Collection<NodeId> members) {
        long distant = members.stream().filter(id -> !peers.isNeighbour(id)).count();
        return distant <= 1 || (distant <= Echo.MAX_DIRECT && 2 * members.size() <= peers.size());
    }

    /**
     * Divides the members that a question concerns. A full mesh asks all members, each by a note of its own. A sparse mesh
     * does that only where notes are on their way which a wave could overtake.
     */
    public Audience audience(Collection<NodeId> concerned, Collection<NodeId> inOrder) {
        return peers.isSparse()
                ? new Audience(
                        List.copyOf(inOrder),
                        concerned.stream().filter(id -> !inOrder.contains(id)).toList())
                : new Audience(peers.members(), List.of());
    }

    /** Whether an announcement reaches some members only through others. */
    public boolean dependsOnRelays() {
        return peers.isSparse();
    }

    /** Has all members confirm what this node has just announced. In a full mesh, they all answer the announcement itself. */
    public void confirmAnnouncement(Supplier<Note> announcement, Predicate<NodeId> isAwaited) {
        if (peers.isSparse()) {
            ask(peers.members(), announcement.get(), isAwaited);
        }
    }

    /** Sends a note that needs no answer to all members. */
    public void tell(Note note) {
        if (peers.isSparse()) {
            flood(note);
        } else {
            peers.members().forEach(member -> peers.send(member, note));
        }
    }

    /** The same for a note that only some members need. The others get it too, unless that takes a flood. */
    public void tell(Collection<NodeId> concerned, Note note) {
        if (peers.isSparse() && areFew(concerned)) {
            concerned.forEach(member -> peers.send(member, note));
        } else {
            tell(note);
        }
    }

    /** Sends a note that needs no answer through the neighbours, so that it also reaches nodes that are no members yet. */
    public void flood(Note note) {
        peers.sendToNeighbours(wave(++lastId, 1, note));
    }

    /** Answers a question on the path by which it came. */
    public void answer(NodeId author, Note question, Note answer) {
        List<Unanswered> waves = unanswered.isEmpty() ? null : unanswered.remove(new Question(author, question));
        if (waves == null) {
            peers.send(author, answer);
            return;
        }
        for (Unanswered wave : waves) {
            given.put(wave.key(), new Given(answer, wave.untilNs()));
            passUp(wave.key(), answer, List.of(peers.self()));
        }
    }

    public void answer(NodeId author, Note question, Note.Builder answer) {
        answer(author, question, answer.build());
    }

    void onNote(NodeId from, Note note, BiConsumer<NodeId, Note> protocols) {
        String self = peers.self().value();
        Wire.Echo answers = note.getEcho();
        if (note.hasWave()) {
            if (!note.getWave().getAuthor().equals(self)) {
                onWave(from, note.getWave(), protocols);
            }
        } else if (answers.getAuthor().equals(self)) {
            onAnswers(answers, protocols);
        } else {
            Key key = new Key(new NodeId(answers.getAuthor()), answers.getId());
            answers.getAnswersList().forEach(one -> passUp(key, one.getContent(), NodeId.all(one.getMembersList())));
        }
    }

    private Note wave(long id, int round, Note content) {
        Wave.Builder wave = Wave.newBuilder().setAuthor(peers.self().value()).setId(id);
        return Note.newBuilder()
                .setWave(wave.setRound(round).setContent(content))
                .build();
    }

    private void onWave(NodeId from, Wave wave, BiConsumer<NodeId, Note> protocols) {
        Key key = new Key(new NodeId(wave.getAuthor()), wave.getId());
        boolean isNew = echo.find(key).isEmpty();
        if (isNew && key.id() <= expiredThrough.getOrDefault(key.author(), 0L)) {
            return;
        }
        if (wave.getRound() == 0) {
            echo.hearDirectly(key, from);
        } else if (echo.hear(key, wave.getRound(), from).isPresent()) {
            peers.neighbours().stream()
                    .filter(id -> !id.equals(from) && !id.equals(key.author()) && !peers.isRestricted(peers.self()))
                    .forEach(id -> peers.send(id, Note.newBuilder().setWave(wave)));
        } else {
            return;
        }
        if (isNew) {
            long untilNs = peers.clock().nowNs() + MEMORY_NS;
            echo.find(key).orElseThrow().keepUntil(untilNs);
            unanswered
                    .computeIfAbsent(new Question(key.author(), wave.getContent()), same -> new ArrayList<>(1))
                    .add(new Unanswered(key, untilNs));
            protocols.accept(key.author(), wave.getContent());
        } else if (given.containsKey(key)) {
            passUp(key, given.get(key).answer(), List.of(peers.self()));
        }
    }

    private void passUp(Key key, Note answer, List<NodeId> members) {
        echo.find(key).ifPresent(branch -> branch.add(Map.of(answer, members)));
    }

    private void sendUp(Key key, NodeId parent, Map<Note, List<NodeId>> merged) {
        Note.Builder note = Note.newBuilder();
        Wire.Echo.Builder all =
                note.getEchoBuilder().setAuthor(key.author().value()).setId(key.id());
        merged.forEach(
                (answer, ids) -> all.addAnswersBuilder().setContent(answer).addAllMembers(NodeId.values(ids)));
        peers.send(parent, note);
    }

    private void onAnswers(Wire.Echo answers, BiConsumer<NodeId, Note> protocols) {
        Asking open = asking.get(answers.getId());
        if (open == null) {
            return;
        }
        for (Answer answer : answers.getAnswersList()) {
            for (NodeId member : NodeId.all(answer.getMembersList())) {
                // A further round repeats answers. A member that has just joined answers without being expected.
                if (open.answered.add(member)) {
                    open.silent.remove(member);
                    open.progressNs = peers.clock().nowNs();
                    protocols.accept(member, answer.getContent());
                }
            }
        }
    }

    /** Sends the collected answers, and repeats stalled questions; returns whether any are open. To be called after the protocols. */
    public boolean advance() {
        echo.flush();
        long nowNs = peers.clock().nowNs();
        asking.entrySet().removeIf(entry -> isOver(entry.getKey(), entry.getValue(), nowNs));
        return !asking.isEmpty();
    }

    private boolean isOver(long id, Asking open, long nowNs) {
        if (nowNs - open.progressNs < open.stallNs) {
            return open.silent.isEmpty();
        }
        open.silent.removeIf(member -> !peers.isMember(member) || !open.isAwaited.test(member));
        // A member that only others suspect may be in reach of this node.
        boolean areFew = open.silent.size() <= Echo.MAX_DIRECT;
        List<NodeId> missing = open.silent.stream()
                .filter(member -> (areFew || peers.isReachable(member)) && !open.askedDirectly.contains(member))
                .toList();
        if (missing.size() > Echo.MAX_DIRECT) {
            peers.sendToNeighbours(wave(id, ++open.round, open.content));
        } else {
            missing.forEach(member -> peers.send(member, wave(id, 0, open.content)));
            open.askedDirectly.addAll(missing);
        }
        open.progressNs = nowNs;
        open.stallNs *= 2;
        return open.silent.isEmpty() || open.untilNs - nowNs <= 0;
    }

    /** Forgets old waves. To be called about once a second. */
    public void tick() {
        long nowNs = peers.clock().nowNs();
        echo.expire(nowNs).forEach(key -> expiredThrough.merge(key.author(), key.id(), Math::max));
        given.values().removeIf(answer -> answer.untilNs() - nowNs <= 0);
        unanswered.values().removeIf(waves -> waves.get(waves.size() - 1).untilNs() - nowNs <= 0);
    }
}
