package io.nexusd.core.jobs.operations;

import io.nexusd.core.jobs.segment.SegmentId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The jobs of this node that dry runs have counted, so that a confirmed action changes no others. A job that is retried or moved gets another
 * place, and so leaves every selection. Does no I/O. Not thread-safe.
 */
final class Selections {
    static final long KEPT_NS = 600_000_000_000L;
    static final int MAX_HELD = 8;

    /** An entry of a map with the bits of a full segment. */
    private static final int SEGMENT_BYTES = 224;

    /** The slots of the counted jobs, by segment. */
    static final class Selection {
        private final Map<SegmentId, BitSet> slots = new HashMap<>();
        private final long begunNs;

        private Selection(long begunNs) {
            this.begunNs = begunNs;
        }

        void add(SegmentId segment, int slot) {
            slots.computeIfAbsent(segment, first -> new BitSet()).set(slot);
        }

        /** Clears the slots of a segment that were not counted. */
        void narrow(SegmentId segment, BitSet candidates) {
            candidates.and(slots.getOrDefault(segment, new BitSet(0)));
        }
    }

    private final Map<String, Selection> byOperation = new LinkedHashMap<>();

    /** Begins the selection of a dry run. The oldest selection gives way if there are too many. */
    Selection open(String operation, long nowNs) {
        if (byOperation.size() >= MAX_HELD) {
            byOperation.remove(byOperation.keySet().iterator().next());
        }
        Selection opened = new Selection(nowNs);
        byOperation.put(operation, opened);
        return opened;
    }

    /** A selection serves one action. */
    Optional<Selection> take(String operation, long nowNs) {
        expire(nowNs);
        return Optional.ofNullable(byOperation.remove(operation));
    }

    void expire(long nowNs) {
        if (!byOperation.isEmpty()) {
            byOperation.values().removeIf(selection -> nowNs - selection.begunNs > KEPT_NS);
        }
    }

    boolean isEmpty() {
        return byOperation.isEmpty();
    }

    long bytes() {
        long segments = 0;
        for (Selection selection : byOperation.values()) {
            segments += selection.slots.size();
        }
        return segments * SEGMENT_BYTES;
    }
}
