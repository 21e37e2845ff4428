package io.nexusd.mesh.dialer;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The peers that were removed from the configuration, and those about to be removed unless another source names them in time. Reports of
 * other members about a removed peer are ignored until the peer itself is heard. Times are monotonic milliseconds. Bounded. Not
 * thread-safe.
 */
final class RemovedPeers {
    private static final int MAX_PEERS = 1024;

    private final Map<NodeId, Long> dueMonoMs = new BoundedMap<>(MAX_PEERS);
    private final Set<NodeId> removed = BoundedMap.newSet(MAX_PEERS);

    /** No source names these peers any longer. They are removed at the given time. */
    void schedule(List<NodeId> peers, long atMonoMs) {
        peers.forEach(peer -> dueMonoMs.put(peer, atMonoMs));
    }

    /** A beacon of the peer was heard: it is not removed, or accepted again. */
    void heard(NodeId peer) {
        dueMonoMs.remove(peer);
        removed.remove(peer);
    }

    /** The peer has connected, and is accepted again. A pending removal stands, since the peer may only be dialing back. */
    void connected(NodeId peer) {
        removed.remove(peer);
    }

    /** Returns the peers that are due and that no source names, and marks them as removed. */
    List<NodeId> takeDue(Predicate<NodeId> isNamed, long nowMonoMs) {
        List<NodeId> due = new ArrayList<>();
        dueMonoMs.entrySet().removeIf(entry -> {
            boolean isDue = entry.getValue() <= nowMonoMs;
            if (isDue && !isNamed.test(entry.getKey())) {
                due.add(entry.getKey());
            }
            return isDue;
        });
        removed.addAll(due);
        return due;
    }

    /** The peer has removed this node from its configuration. */
    void remove(NodeId peer) {
        removed.add(peer);
    }

    /** Whether reports of other members about the peer are to be ignored. */
    boolean isRemoved(NodeId peer) {
        return removed.contains(peer);
    }

    /** When {@link #takeDue} is to be called next; empty when no removal is scheduled. */
    OptionalLong nextDueMonoMs() {
        return dueMonoMs.values().stream().mapToLong(Long::longValue).min();
    }
}
