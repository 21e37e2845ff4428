package io.nexusd.core.peers;

import io.nexusd.codec.NoteCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.ReplayNote;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Links and membership on a simulated clock, with the default times. Each direction has a queue that outlives a cut and is discarded when
 * the sender removes the member. Notes pass through their codec, and overtake waiting messages as they do on a link.
 */
public final class SimulatedMesh {
    public static final long SECOND = 1_000_000_000L;
    private static final long STEP = SECOND / 50;
    private static final int QUEUE_LIMIT = 60;

    /** What one node knows of another, and has queued for it. */
    private static final class Direction {
        final Deque<Bytes> notes = new ArrayDeque<>();
        final Deque<Runnable> messages = new ArrayDeque<>();
        long cutUntilNs;
        long silentNs;
        long stalledNs;
        boolean isMember;
        boolean isSuspected;
    }

    public final Random random;
    public final List<SimulatedNode> nodes = new ArrayList<>();
    public final List<String> events = new ArrayList<>();
    public long nowNs;
    private final Map<List<NodeId>, Direction> directions = new HashMap<>();

    public SimulatedMesh(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** The seeds of a run: one with {@code -Dnexusd.seed}, or as many as {@code -Dnexusd.seeds}. */
    public static LongStream seeds() {
        Long seed = Long.getLong("nexusd.seed");
        return seed == null ? LongStream.range(0, Long.getLong("nexusd.seeds", 20)) : LongStream.of(seed);
    }

    public void log(String event) {
        events.add(nowNs / 1_000_000 + " " + event);
    }

    public <T> Optional<T> any(Stream<T> candidates) {
        List<T> all = candidates.toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    private Direction direction(NodeId from, NodeId to) {
        return directions.computeIfAbsent(List.of(from, to), key -> new Direction());
    }

    void post(NodeId from, NodeId to, Note note) {
        direction(from, to).notes.add(NoteCodec.encode(note, nowNs));
    }

    /** Queues the arrival of a message. A full queue drops its oldest. */
    public void forward(NodeId from, NodeId to, Runnable arrival) {
        Deque<Runnable> messages = direction(from, to).messages;
        messages.add(arrival);
        if (messages.size() > QUEUE_LIMIT) {
            messages.remove();
            post(from, to, new ReplayNote.Hole());
        }
    }

    public void start(SimulatedNode node) {
        log("start " + node);
        nodes.add(node);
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
                    shuffled.stream()
                            .filter(peer -> !peer.id.equals(node.id) && (peer.isAlive || node.peers.isMember(peer.id)))
                            .forEach(peer -> connect(node, peer));
                    if (nowNs - node.startedNs == SECOND) {
                        node.peers.onFirstRoundDone();
                    }
                    node.step(nowNs % SECOND == 0);
                    while (!node.bus.isEmpty()) {
                        node.bus.remove().run();
                    }
                }
            }
        }
    }

    private void connect(SimulatedNode node, SimulatedNode peer) {
        Direction out = direction(node.id, peer.id);
        boolean flows = peer.isRunning() && out.cutUntilNs <= nowNs;
        boolean isHeard = flows || (peer.isRunning() && direction(peer.id, node.id).cutUntilNs <= nowNs);
        out.silentNs = isHeard ? 0 : out.silentNs + STEP;
        out.stalledNs = flows ? 0 : out.stalledNs + STEP;
        if (!out.isMember) {
            if (isHeard && random.nextInt(5) == 0) {
                out.isMember = true;
                out.isSuspected = false;
                node.peers.onUp(peer.identity());
                node.onUp(peer.identity());
                node.peers.send(peer.id, new Note.Hello());
                node.onReset(peer.id);
            }
        } else if (peer.hasLeft || out.silentNs >= 5 * SECOND) {
            node.onDown(peer.id, peer.hasLeft ? RemovalReason.LEFT : RemovalReason.DEAD);
            node.peers.onDown(peer.id);
            out.isMember = false;
            out.notes.clear();
            out.messages.clear();
        } else {
            boolean wasLinked = node.peers.isLinked(peer.id);
            node.peers.setLinked(
                    peer.id, wasLinked ? peer.isAlive && out.stalledNs < 5 * SECOND : flows && random.nextInt(3) == 0);
            if (out.isSuspected != (out.silentNs > 2 * SECOND)) {
                out.isSuspected = !out.isSuspected;
                node.peers.setSuspected(peer.id, out.isSuspected);
                node.onSuspected(peer.id, out.isSuspected);
            }
            if (flows && wasLinked) {
                transmit(node, peer, out);
            }
        }
    }

    private void transmit(SimulatedNode node, SimulatedNode peer, Direction out) {
        if (random.nextInt(3) == 0) {
            node.onReached(peer);
        }
        for (int room = random.nextBoolean() ? 0 : random.nextInt(40); room > 0; room--) {
            if (!out.notes.isEmpty()) {
                Note note = NoteCodec.decode(out.notes.remove(), nowNs).orElseThrow();
                if (!(note instanceof Note.Hello)) {
                    peer.onNote(node.id, note);
                } else if (peer.peers.isMember(node.id)) {
                    peer.onReset(node.id);
                }
            } else if (!out.messages.isEmpty()) {
                out.messages.remove().run();
            }
        }
    }
}
