package io.nexusd.core.cluster;

import io.nexusd.bus.Gossip;
import io.nexusd.codec.NoteCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.ReplayNote;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Links and membership on a simulated clock, with the default times. Each direction has a queue that outlives a cut and is discarded when
 * the sender removes the member. Notes pass through their codec, and overtake waiting messages as they do on a link. In a sparse
 * mesh, links to members that are no neighbours open on demand.
 */
public final class SimulatedMesh {
    public static final long SECOND = 1_000_000_000L;
    private static final long STEP = SECOND / 50;
    private static final int QUEUE_LIMIT = 60;
    private static final long IDLE_NS = 15 * SECOND;
    private static final int SPARSE_FROM = 4;
    /** Above this number of nodes, each looks at its members only at every tenth step. */
    private static final int LARGE = 32;

    /** What one node knows of another, and has queued for it. */
    static final class Direction {
        final Deque<Bytes> notes = new ArrayDeque<>();
        final Deque<Runnable> messages = new ArrayDeque<>();
        long cutUntilNs;
        long silentNs;
        long stalledNs;
        long usedNs;
        boolean isMember;
        boolean isSuspected;
    }

    public final Random random;
    public final List<SimulatedNode> nodes = new ArrayList<>();
    public final List<String> events = new ArrayList<>();
    public long nowNs;
    /** The links that were opened to members that were no neighbours. */
    public long openedOnDemand;

    private final Map<NodeId, SimulatedNode> byId = new HashMap<>();
    private final boolean maySparse;

    /** Creates a mesh, which is sparse for a negative seed. */
    public SimulatedMesh(long seed) {
        maySparse = seed < 0;
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** The seeds of a run: one with {@code -Dnexusd.seed}, or as many as {@code -Dnexusd.seeds} and a quarter as many negative ones. */
    public static LongStream seeds() {
        Long seed = Long.getLong("nexusd.seed");
        long count = Long.getLong("nexusd.seeds", 20);
        return seed == null ? LongStream.range(-count / 4, count) : LongStream.of(seed);
    }

    /** The number of further nodes that a test needs, so that most members are no neighbours. */
    public int bystanders() {
        return maySparse ? 6 : 0;
    }

    public void log(String event) {
        events.add(nowNs / 1_000_000 + " " + event);
    }

    public <T> Optional<T> any(Stream<T> candidates) {
        List<T> all = candidates.toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    private Direction direction(NodeId from, NodeId to) {
        return byId.get(from).directions.computeIfAbsent(to, key -> new Direction());
    }

    void post(NodeId from, NodeId to, Note note) {
        direction(from, to).notes.add(NoteCodec.encode(note, nowNs));
        byId.get(from).wanted.add(to);
    }

    /** Queues the arrival of a message. A full queue drops its oldest. */
    public void forward(NodeId from, NodeId to, Runnable arrival) {
        Deque<Runnable> messages = direction(from, to).messages;
        messages.add(arrival);
        byId.get(from).wanted.add(to);
        if (messages.size() > QUEUE_LIMIT) {
            messages.remove();
            post(from, to, new ReplayNote.Hole());
        }
    }

    public void start(SimulatedNode node) {
        log("start " + node);
        nodes.add(node);
        byId.put(node.id, node);
    }

    public void end(SimulatedNode node, boolean hasLeft) {
        log((hasLeft ? "leave " : "kill ") + node);
        node.isAlive = false;
        node.hasLeft = hasLeft;
    }

    public void freeze(SimulatedNode node, long forNs) {
        log("freeze " + node + " for " + forNs / 1_000_000);
        node.frozenUntilNs = nowNs + forNs;
    }

    /** Cuts the link that one node dials to another. */
    public void cut(SimulatedNode from, SimulatedNode to, long forNs) {
        log("cut " + from + " to " + to + " for " + forNs / 1_000_000);
        direction(from.id, to.id).cutUntilNs = nowNs + forNs;
    }

    public void isolate(SimulatedNode node, long forNs) {
        nodes.stream()
                .filter(other -> other.isAlive && !other.id.equals(node.id))
                .forEach(other -> {
                    cut(node, other, forNs);
                    cut(other, node, forNs);
                });
    }

    /** Lets time pass, and runs the applications at each step. */
    public void run(long forNs, Runnable applications) {
        for (long untilNs = nowNs + forNs; nowNs < untilNs; ) {
            nowNs += STEP;
            applications.run();
            List<SimulatedNode> shuffled = new ArrayList<>(nodes);
            Collections.shuffle(shuffled, random);
            for (SimulatedNode node : shuffled) {
                if (node.isRunning()) {
                    observe(node, shuffled);
                    List.copyOf(node.wanted).forEach(id -> carry(node, byId.get(id)));
                    if (nowNs - node.startedNs == SECOND) {
                        node.peers.joining().onFirstRoundDone();
                    }
                    node.step(nowNs % SECOND == 0);
                    node.peers.waves().advance();
                    if (nowNs % SECOND == 0) {
                        node.peers.waves().tick();
                    }
                    while (!node.bus.isEmpty()) {
                        node.bus.remove().run();
                    }
                }
            }
        }
    }

    /** Does the work of gossip. */
    private void observe(SimulatedNode node, List<SimulatedNode> others) {
        int steps = nodes.size() > LARGE ? 10 : 1;
        if (Math.floorMod(nowNs / STEP + node.id.hashCode(), steps) != 0) {
            return;
        }
        boolean hasChanged = false;
        for (SimulatedNode peer : others) {
            if (!peer.id.equals(node.id) && (peer.isAlive || node.peers.isMember(peer.id))) {
                hasChanged |= observe(node, peer, steps);
            }
        }
        if (hasChanged && maySparse) {
            chooseNeighbours(node, node.peers.size() + 1 >= SPARSE_FROM);
        }
    }

    /** Returns whether the peer was added or removed. */
    private boolean observe(SimulatedNode node, SimulatedNode peer, int steps) {
        Direction out = direction(node.id, peer.id);
        boolean flows = peer.isRunning() && out.cutUntilNs <= nowNs;
        boolean isHeard = flows || (peer.isRunning() && direction(peer.id, node.id).cutUntilNs <= nowNs);
        out.silentNs = isHeard ? 0 : out.silentNs + steps * STEP;
        if (!out.isMember) {
            if (isHeard && random.nextInt(5) < steps) {
                add(node, peer, out);
            }
            return out.isMember;
        }
        if (peer.hasLeft || out.silentNs >= 5 * SECOND) {
            node.onDown(peer.id, peer.hasLeft ? RemovalReason.LEFT : RemovalReason.DEAD);
            node.peers.onDown(peer.id);
            node.wanted.remove(peer.id);
            out.isMember = false;
            out.notes.clear();
            out.messages.clear();
            return true;
        }
        if (out.isSuspected != (out.silentNs > 2 * SECOND)) {
            out.isSuspected = !out.isSuspected;
            node.peers.setSuspected(peer.id, out.isSuspected);
            node.onSuspected(peer.id, out.isSuspected);
        }
        // Interest is fetched over the link, or comes through neighbours.
        if ((node.peers.isSparse() ? isHeard : flows && node.peers.isLinked(peer.id)) && random.nextInt(3) < steps) {
            node.onReached(peer);
        }
        return false;
    }

    private void add(SimulatedNode node, SimulatedNode peer, Direction out) {
        if (maySparse && !node.peers.isSparse() && node.peers.size() + 2 >= SPARSE_FROM) {
            chooseNeighbours(node, true);
        }
        out.isMember = true;
        out.isSuspected = false;
        node.peers.onUp(peer.identity());
        node.onUp(peer.identity());
        start(node, peer.id);
    }

    private static void start(SimulatedNode node, NodeId peer) {
        if (node.peers.start(peer)) {
            node.onReset(peer);
        }
    }

    /** The next member in each direction on some hash rings. */
    private void chooseNeighbours(SimulatedNode node, boolean isSparse) {
        Set<NodeId> chosen = new HashSet<>();
        List<NodeId> members = node.peers.members(Capability.REPLAY);
        for (int ring = 0; isSparse && ring < (nodes.size() > LARGE ? 4 : 2); ring++) {
            long salt = (long) ring << 32;
            long own = new SplittableRandom(salt + node.id.hashCode()).nextLong();
            Comparator<NodeId> byDistance = Comparator.comparingLong(
                    id -> new SplittableRandom(salt + id.hashCode()).nextLong() - own + Long.MIN_VALUE);
            members.stream().min(byDistance).ifPresent(chosen::add);
            members.stream().max(byDistance).ifPresent(chosen::add);
        }
        node.peers.setNeighbours(new Gossip.Neighbours(isSparse, chosen)).forEach(id -> start(node, id));
    }

    /** Does the work of the dialer for a member that is a neighbour, or for which something has been queued. */
    private void carry(SimulatedNode node, SimulatedNode peer) {
        Direction out = direction(node.id, peer.id);
        boolean flows = peer.isRunning() && out.cutUntilNs <= nowNs;
        boolean isNeighbour = node.peers.isNeighbour(peer.id);
        out.stalledNs = flows ? 0 : out.stalledNs + STEP;
        out.usedNs = out.notes.isEmpty() && out.messages.isEmpty() ? out.usedNs : nowNs;
        if (!peer.isAlive || out.stalledNs >= 5 * SECOND) {
            node.peers.setLinked(peer.id, false);
        } else if (!node.peers.isLinked(peer.id)) {
            if (flows && random.nextInt(3) == 0) {
                node.peers.setLinked(peer.id, true);
                openedOnDemand += isNeighbour ? 0 : 1;
            }
        } else if (!isNeighbour && nowNs - out.usedNs > IDLE_NS) {
            node.peers.onIdle(peer.id);
            node.wanted.remove(peer.id);
            out.stalledNs = 0;
        } else if (flows) {
            transmit(node, peer, out);
        }
    }

    /** The number of open links. */
    public long links() {
        return nodes.stream()
                .filter(node -> node.isAlive)
                .mapToLong(node ->
                        node.wanted.stream().filter(node.peers::isLinked).count())
                .sum();
    }

    private void transmit(SimulatedNode node, SimulatedNode peer, Direction out) {
        int limit = nodes.size() > LARGE ? 400 : 40;
        for (int room = random.nextBoolean() ? 0 : random.nextInt(limit); room > 0; room--) {
            if (!out.notes.isEmpty()) {
                peer.peers.receive(
                        node.id, NoteCodec.decode(out.notes.remove(), nowNs).orElseThrow(), (from, note) -> {
                            if (note instanceof Note.Hello) {
                                peer.onReset(from);
                            } else {
                                peer.onNote(from, note);
                            }
                        });
            } else if (!out.messages.isEmpty()) {
                out.messages.remove().run();
            } else {
                return;
            }
        }
    }
}
