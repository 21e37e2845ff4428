package io.nexusd.core.routing;

import io.nexusd.bus.Routing.NodeOutcome;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The publishes whose publishers wait until every receiver has the message. Counts the outcomes of each by node. Times are monotonic
 * nanoseconds. Not thread-safe.
 */
final class Receipts {
    /** Notified once, when all outcomes of a publish are known or its time has expired. */
    @FunctionalInterface
    interface SettledHandler {
        void onSettled(List<NodeCount> nodes);
    }

    /** The outcome of a message on one node. */
    record NodeCount(NodeId id, NodeOutcome outcome, int subscribers, int dropped) {}

    /** The outcomes of one message on one node. */
    private static final class Tally {
        private int pending;
        private int subscribers;
        private int dropped;
        private boolean isReached = true;

        private NodeOutcome outcome(boolean isLinked) {
            if (!isReached || pending > 0 && !isLinked) {
                return NodeOutcome.UNREACHABLE;
            }
            return pending > 0 ? NodeOutcome.TIMED_OUT : dropped > 0 ? NodeOutcome.DROPPED : NodeOutcome.DELIVERED;
        }
    }

    private record Open(Map<NodeId, Tally> nodes, long untilNs, SettledHandler handler) {
        private boolean isSettled() {
            return nodes.values().stream().allMatch(tally -> tally.pending == 0);
        }

        private void settle(Predicate<NodeId> isLinked) {
            List<NodeCount> counts = new ArrayList<>();
            nodes.forEach((id, tally) ->
                    counts.add(new NodeCount(id, tally.outcome(isLinked.test(id)), tally.subscribers, tally.dropped)));
            handler.onSettled(counts);
        }
    }

    private final Map<Long, Open> open = new LinkedHashMap<>();
    private long lastNumber;

    /**
     * Adds a publish.
     *
     * @param targetsByNode the number of receivers on each node, in the order of the receipts
     * @return its number; without receivers the receipts are complete already
     */
    long add(Map<NodeId, Integer> targetsByNode, long untilNs, SettledHandler handler) {
        Map<NodeId, Tally> nodes = new LinkedHashMap<>();
        targetsByNode.forEach((id, targets) -> {
            Tally tally = new Tally();
            tally.pending = targets;
            nodes.put(id, tally);
        });
        Open added = new Open(nodes, untilNs, handler);
        long number = ++lastNumber;
        if (added.isSettled()) {
            added.settle(id -> true);
        } else {
            open.put(number, added);
        }
        return number;
    }

    /**
     * Counts the outcome of a publish for some receivers on a node. A publish whose receipts are complete is ignored.
     *
     * @param isReached whether the node had the message
     */
    void settle(long number, NodeId node, int targets, int subscribers, int dropped, boolean isReached) {
        Open publish = open.get(number);
        Tally tally = publish == null ? null : publish.nodes().get(node);
        if (tally == null) {
            return;
        }
        tally.pending = Math.max(0, tally.pending - targets);
        tally.subscribers += subscribers;
        tally.dropped += dropped;
        tally.isReached &= isReached;
        if (publish.isSettled()) {
            open.remove(number);
            publish.settle(id -> true);
        }
    }

    /** Adds receivers of a publish whose receipts are not complete. */
    void expect(long number, NodeId node, int targets) {
        Open publish = open.get(number);
        if (publish != null) {
            publish.nodes().computeIfAbsent(node, id -> new Tally()).pending += targets;
        }
    }

    /** A message for a group was passed on to another node, which now has to confirm it. */
    void move(long number, NodeId from, NodeId to) {
        Open publish = open.get(number);
        if (publish != null && publish.nodes().containsKey(from)) {
            publish.nodes().computeIfAbsent(to, id -> new Tally()).pending++;
            settle(number, from, 1, 0, 0, true);
        }
    }

    /** Completes the receipts of the publishes whose time has expired. */
    void expire(long nowNs, Predicate<NodeId> isLinked) {
        List<Open> expired = new ArrayList<>();
        Iterator<Open> all = open.values().iterator();
        while (all.hasNext()) {
            Open next = all.next();
            if (next.untilNs() - nowNs <= 0) {
                all.remove();
                expired.add(next);
            }
        }
        expired.forEach(publish -> publish.settle(isLinked));
    }

    boolean isEmpty() {
        return open.isEmpty();
    }
}
