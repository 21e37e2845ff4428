package io.nexusd.model;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The members that were lately suspected and then heard again. Many of them show that the mesh is short of CPU time, where each probe,
 * accusation and new link silences further members. Times are monotonic milliseconds. Not thread-safe.
 */
public final class FalseAlarms {
    static final int MAX_PATIENCE = 8;

    static final long MEMORY_MS = 30_000;

    /** The members that return together at the end of a partition count as one. */
    static final long SPACING_MS = 1_000;

    /** The oldest first. Bounded by the spacing. */
    private final SequencedMap<NodeId, Long> heardMs = new LinkedHashMap<>();

    /** A suspected member was heard, or has refuted its accusation. */
    public void add(NodeId member, long nowMs) {
        forget(nowMs);
        if (heardMs.isEmpty() || nowMs - heardMs.lastEntry().getValue() >= SPACING_MS) {
            heardMs.putLast(member, nowMs);
        }
    }

    /** The factor of the timeouts after which a silent member or link is given up. A single member that keeps stalling leaves it at 1. */
    public int patience(long nowMs) {
        forget(nowMs);
        return Math.clamp(heardMs.size(), 1, MAX_PATIENCE);
    }

    private void forget(long nowMs) {
        while (!heardMs.isEmpty() && nowMs - heardMs.firstEntry().getValue() >= MEMORY_MS) {
            heardMs.pollFirstEntry();
        }
    }
}
