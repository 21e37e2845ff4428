package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.WaveNote;
import io.nexusd.model.note.WaveNote.Answer;
import io.nexusd.model.note.WaveNote.Echo;
import io.nexusd.model.note.WaveNote.Wave;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Questions to all members, and their answers. In a sparse mesh, a question floods the links between neighbours, and the answers return
 * along its path, equal ones merged. Members that stay silent are asked directly, or by another round if they are many. In a full mesh both
 * are ordinary notes. Does no I/O. Not thread-safe.
 */
public final class Waves {
    /** How often a search starts again because a member has left. During a rollout of a large mesh, one is always leaving. */
    public static final int MAX_REPEATS = 2;
    /** Up to this many members that are no neighbours are asked directly, unless they are most of the mesh. */
    private static final int MAX_DIRECT = 16;
    /** The time without a new answer after which the missing members are asked again. It doubles each time. */
    private static final long STALL_NS = 500_000_000L;

    private static final long ASKING_NS = 2 * NotePeers.PATIENCE_NS;
    private static final long MEMORY_NS = ASKING_NS + NotePeers.PATIENCE_NS;
    private static final int MAX_WAVES = 65_536;

    private record Key(NodeId author, long id) {}

    private record Question(NodeId author, Note content) {}

    /** A wave of another node. */
    private static final class Passing {
        private final Key key;
        private final long untilNs;
        private NodeId parent;
        private int round;
        private Optional<Note> answer = Optional.empty();

        Passing(Key key, NodeId parent, long untilNs) {
            this.key = key;
            this.parent = parent;
            this.untilNs = untilNs;
        }
    }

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
    private final Map<Key, Passing> passing = new BoundedMap<>(MAX_WAVES);
    private final Map<Question, List<Passing>> unanswered = new BoundedMap<>(MAX_WAVES);
    private final Map<Passing, Map<Note, List<NodeId>>> echoes = new LinkedHashMap<>();
    private final Map<Long, Asking> asking = new BoundedMap<>(MAX_WAVES);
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
        long distant = members.stream().filter(id -> !peers.isNeighbour(id)).count();
        if (distant <= 1 || (distant <= MAX_DIRECT && 2 * members.size() <= peers.size())) {
            members.forEach(id -> peers.send(id, question));
            return members;
        }
        Set<NodeId> all = new LinkedHashSet<>(members);
        all.addAll(peers.reachable());
        spread(question);
        asking.put(lastId, new Asking(question, all, isAwaited, peers.clock().nowNs()));
        return all;
    }

    /** Sends a note that needs no answer to all members, through the neighbours. */
    public void spread(Note note) {
        peers.sendToNeighbours(new Wave(peers.self(), ++lastId, 1, note));
    }

    /** Answers a question on the path by which it came. */
    public void answer(NodeId author, Note question, Note answer) {
        List<Passing> waves = unanswered.isEmpty() ? null : unanswered.remove(new Question(author, question));
        if (waves == null) {
            peers.send(author, answer);
            return;
        }
        for (Passing wave : waves) {
            wave.answer = Optional.of(answer);
            echo(wave, answer, List.of(peers.self()));
        }
    }

    void onNote(NodeId from, WaveNote note, BiConsumer<NodeId, Note> protocols) {
        if (note instanceof Wave wave && !wave.author().equals(peers.self())) {
            onWave(from, wave, protocols);
        } else if (note instanceof Echo echo && echo.author().equals(peers.self())) {
            onAnswers(echo, protocols);
        } else if (note instanceof Echo echo) {
            Optional.ofNullable(passing.get(new Key(echo.author(), echo.id())))
                    .ifPresent(wave -> echo.answers().forEach(one -> echo(wave, one.content(), one.members())));
        }
    }

    private void onWave(NodeId from, Wave wave, BiConsumer<NodeId, Note> protocols) {
        Key key = new Key(wave.author(), wave.id());
        boolean isNew = !passing.containsKey(key);
        Passing known = passing.computeIfAbsent(
                key, same -> new Passing(key, from, peers.clock().nowNs() + MEMORY_NS));
        if (wave.round() != 0 && wave.round() <= known.round) {
            return;
        }
        known.parent = from;
        if (wave.round() != 0) {
            known.round = wave.round();
            peers.neighbours().stream()
                    .filter(id -> !id.equals(from) && !id.equals(wave.author()))
                    .forEach(id -> peers.send(id, wave));
        }
        known.answer.ifPresent(answer -> echo(known, answer, List.of(peers.self())));
        if (isNew) {
            unanswered
                    .computeIfAbsent(new Question(wave.author(), wave.content()), same -> new ArrayList<>(1))
                    .add(known);
            protocols.accept(wave.author(), wave.content());
        }
    }

    private void echo(Passing wave, Note answer, List<NodeId> members) {
        echoes.computeIfAbsent(wave, same -> new LinkedHashMap<>())
                .computeIfAbsent(answer, same -> new ArrayList<>())
                .addAll(members);
    }

    private void onAnswers(Echo echo, BiConsumer<NodeId, Note> protocols) {
        Asking open = asking.get(echo.id());
        if (open == null) {
            return;
        }
        for (Answer answer : echo.answers()) {
            for (NodeId member : answer.members()) {
                // A further round repeats answers. A member that has just joined answers without being expected.
                if (open.answered.add(member)) {
                    open.silent.remove(member);
                    open.progressNs = peers.clock().nowNs();
                    protocols.accept(member, answer.content());
                }
            }
        }
    }

    /** Sends the collected answers, and repeats stalled questions; returns whether any are open. To be called after the protocols. */
    public boolean advance() {
        echoes.forEach((wave, answers) -> peers.send(
                wave.parent,
                new Echo(
                        wave.key.author(),
                        wave.key.id(),
                        answers.entrySet().stream()
                                .map(same -> new Answer(same.getKey(), same.getValue()))
                                .toList())));
        echoes.clear();
        long nowNs = peers.clock().nowNs();
        asking.entrySet().removeIf(entry -> isOver(entry.getKey(), entry.getValue(), nowNs));
        return !asking.isEmpty();
    }

    private boolean isOver(long id, Asking open, long nowNs) {
        if (nowNs - open.progressNs < open.stallNs) {
            return open.silent.isEmpty();
        }
        open.silent.removeIf(member -> !peers.isMember(member) || !open.isAwaited.test(member));
        List<NodeId> missing = open.silent.stream()
                .filter(member -> peers.isReachable(member) && !open.askedDirectly.contains(member))
                .toList();
        if (missing.size() > MAX_DIRECT) {
            peers.sendToNeighbours(new Wave(peers.self(), id, ++open.round, open.content));
        } else {
            missing.forEach(member -> peers.send(member, new Wave(peers.self(), id, 0, open.content)));
            open.askedDirectly.addAll(missing);
        }
        open.progressNs = nowNs;
        open.stallNs *= 2;
        return open.silent.isEmpty() || open.untilNs - nowNs <= 0;
    }

    /** Forgets old waves. To be called about once a second. */
    public void tick() {
        long nowNs = peers.clock().nowNs();
        passing.values().removeIf(wave -> wave.untilNs - nowNs <= 0);
        unanswered.values().removeIf(waves -> waves.get(waves.size() - 1).untilNs - nowNs <= 0);
    }
}
