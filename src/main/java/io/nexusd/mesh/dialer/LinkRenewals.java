package io.nexusd.mesh.dialer;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The schedule by which links are renewed that do not correspond to the settings of TLS any more. They are renewed one after the other, so
 * that many nodes do not dial at the same time when they all get new certificates. Not thread-safe.
 */
final class LinkRenewals {
    private static final long MAX_WINDOW_MS = 600_000;
    /** The time for each link on average. */
    private static final long MS_PER_LINK = 500;

    private final SplittableRandom random;
    private final Map<NodeId, Long> dueMsById = new HashMap<>();

    LinkRenewals(SplittableRandom random) {
        this.random = random;
    }

    /**
     * Returns the links to renew now.
     *
     * @param outdated the links that have to be renewed some time
     */
    List<NodeId> due(List<NodeId> outdated, long nowMonoMs) {
        dueMsById.keySet().retainAll(outdated);
        long windowMs = Math.min(MAX_WINDOW_MS, MS_PER_LINK * outdated.size());
        List<NodeId> due = new ArrayList<>();
        for (NodeId id : outdated) {
            long dueMs = dueMsById.computeIfAbsent(id, link -> nowMonoMs + random.nextLong(windowMs + 1));
            if (nowMonoMs >= dueMs) {
                dueMsById.remove(id);
                due.add(id);
            }
        }
        return due;
    }
}
