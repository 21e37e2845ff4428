package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The stored sessions that have followed their clients from this node, and may lack what has been published since. Publishers wait for this node
 * until the new holder reports that the session has read the origin logs. A read ends only when its origin waits for the new holder. Does no I/O. Not
 * thread-safe.
 */
final class Moves {

    /** The pause between two questions to a holder grows with the time since the last move. */
    private static final long FIRST_PAUSE_NS = 10_000_000L;

    private static final long LAST_PAUSE_NS = 1_000_000_000L;
    private static final int KEYS_PER_QUESTION = 4096;

    /** With the marks of a few filters. */
    private static final int MOVE_BYTES = 600;

    private static final class Move {
        /** Null while the session is on its way. */
        private NodeId holder;
    }

    private record Question(long serial, Map<String, Move> moves, long askedNs) {}

    private final NotePeers peers;
    private final SessionRoutes routes;
    private final Predicate<String> isLeaving;
    private final Predicate<NodeId> isAwaited;
    private final BiConsumer<NodeId, AwaitSessions> ask;
    private final Map<String, Move> byKey = new LinkedHashMap<>();
    private final Map<NodeId, Question> open = new HashMap<>();

    /** Negative, unlike the serials of the questions for publishes. */
    private long lastSerial;

    private long changedNs;
    private long reviewedNs;

    /**
     * Creates the moves of a node.
     *
     * @param isAwaited whether a node has ended, and its sessions are not known to run again; it begins to find that out
     * @param ask also reaches this node
     */
    Moves(
            NotePeers peers,
            SessionRoutes routes,
            Predicate<String> isLeaving,
            Predicate<NodeId> isAwaited,
            BiConsumer<NodeId, AwaitSessions> ask) {
        this.peers = peers;
        this.routes = routes;
        this.isLeaving = isLeaving;
        this.isAwaited = isAwaited;
        this.ask = ask;
        reviewedNs = peers.clock().nowNs();
    }

    /** To be called before a session loses its route. */
    void onLeaving(String key) {
        if (routes.keep(key)) {
            byKey.put(key, new Move());
        }
    }

    /** A stored session has reached another node. After a drain, publishers ask the servers themselves, and no sidecar. */
    void onPlaced(String key, NodeId holder) {
        if (byKey.containsKey(key)
                || (peers.isDraining(peers.self()) && peers.placement().isSidecar(holder))) {
            setHolder(key, holder);
        }
    }

    /** A session has come to this node, from which it may have gone before. */
    void onArrived(String key) {
        if (byKey.containsKey(key)) {
            setHolder(key, peers.self());
        }
    }

    private void setHolder(String key, NodeId holder) {
        Move move = new Move();
        move.holder = holder;
        byKey.put(key, move);
        changedNs = peers.clock().nowNs();
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    Set<String> keys() {
        return byKey.keySet();
    }

    /** Whether a session may lack messages, and is not on this node. */
    boolean isAway(String key) {
        return byKey.containsKey(key) && !peers.self().equals(byKey.get(key).holder);
    }

    /** Whether a session has reached its new holder. */
    boolean isPlaced(String key) {
        return byKey.containsKey(key) && byKey.get(key).holder != null;
    }

    /** Whether a session is away on a node that still runs. The move to one that has ended lasts until its sessions are taken over. */
    boolean isOnMember(String key) {
        return isAway(key) && (byKey.get(key).holder == null || peers.isMember(byKey.get(key).holder));
    }

    /** Whether a sidecar in reach has yet to answer for a session. */
    boolean awaitsSidecar() {
        return byKey.values().stream()
                .anyMatch(move -> move.holder != null
                        && peers.canStandBy(move.holder)
                        && peers.placement().isSidecar(move.holder));
    }

    void onAnswer(NodeId from, SessionsContinued answer) {
        Question question = open.get(from);
        if (question != null && question.serial() == answer.getSerial()) {
            open.remove(from);
            answer.getLackingList().forEach(question.moves()::remove);
            if (answer.getDone()) {
                question.moves().forEach(this::end);
            }
        }
    }

    private void end(String key, Move move) {
        if (byKey.remove(key, move)) {
            routes.drop(key);
        }
    }

    /** Returns whether a question is due before the next tick. */
    boolean advance() {
        if (byKey.isEmpty()) {
            open.clear();
            return false;
        }
        long nowNs = peers.clock().nowNs();
        long pauseNs = Math.clamp((nowNs - changedNs) / 4, FIRST_PAUSE_NS, LAST_PAUSE_NS);
        if (nowNs - reviewedNs >= pauseNs) {
            reviewedNs = nowNs;
            // A note may have been lost.
            open.values().removeIf(question -> nowNs - question.askedNs() > NotePeers.PATIENCE_NS);
            review();
        }
        return pauseNs < LAST_PAUSE_NS;
    }

    private void review() {
        Map<NodeId, Map<String, Move>> byHolder = new LinkedHashMap<>();
        for (String key : List.copyOf(byKey.keySet())) {
            if (byKey.get(key).holder == null && !isLeaving.test(key)) {
                // It has ended, or has returned.
                setHolder(key, peers.self());
            }
            Move move = byKey.get(key);
            if (move.holder != null && willNeverAnswer(move.holder)) {
                end(key, move);
            } else if (move.holder != null && !open.containsKey(move.holder)) {
                Map<String, Move> moves = byHolder.computeIfAbsent(move.holder, first -> new LinkedHashMap<>());
                if (moves.size() < KEYS_PER_QUESTION) {
                    moves.put(key, move);
                }
            }
        }
        byHolder.forEach((holder, moves) -> {
            open.put(holder, new Question(--lastSerial, moves, reviewedNs));
            ask.accept(
                    holder,
                    AwaitSessions.newBuilder()
                            .setSerial(lastSerial)
                            .addAllKeys(moves.keySet())
                            .build());
        });
    }

    /** A node of the previous release ignores the question. */
    private boolean willNeverAnswer(NodeId holder) {
        return !holder.equals(peers.self())
                && (peers.isMember(holder) ? peers.isOfPreviousRelease(holder) : !isAwaited.test(holder));
    }

    long heldBytes() {
        return (long) MOVE_BYTES * byKey.size();
    }
}
