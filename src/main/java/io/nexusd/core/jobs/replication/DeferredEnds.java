package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.segment.SegmentTable;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Ends that go to the disk and the replica together with the next job. A commit of their own would double the syncs of single jobs, and delay
 * the next confirmation. Only an end that the node of a worker still keeps may be deferred. Does no I/O. Not thread-safe.
 */
final class DeferredEnds {
    /** These limits bound the jobs that run again if the owner and the node of the worker fail together. */
    private static final long MAX_GAP_NS = 10_000_000L;

    private static final int MAX_ENDS = 16;

    private final MeshClock clock;
    private final SegmentTable table;
    private final Syncs syncs;
    private final Set<SegmentSync> unsent = new LinkedHashSet<>();
    private final Set<SegmentSync> unwritten = new LinkedHashSet<>();

    /** The number of ends since both sets were empty. */
    private int ends;

    /** Until then, a further job is expected. */
    private long expectedUntilNs;

    DeferredEnds(MeshClock clock, SegmentTable table, Syncs syncs) {
        this.clock = clock;
        this.table = table;
        this.syncs = syncs;
        expectedUntilNs = clock.nowNs();
    }

    void add(SegmentSync sync, int slot) {
        table.endInMemory(sync.segment, slot);
        syncs.touch(sync);
        unsent.add(sync);
        unwritten.add(sync);
        if (++ends == MAX_ENDS || sync.segment.isFinished()) {
            flush();
        }
    }

    /** A wait for the replica begins, which has to cover the ends. */
    void onWait() {
        expectedUntilNs = clock.nowNs() + MAX_GAP_NS;
        send();
    }

    private void send() {
        for (SegmentSync sync : unsent) {
            if (!sync.isRemoved) {
                syncs.onChanged(sync);
            }
        }
        unsent.clear();
    }

    /** Lets the next flush of the table write the ends. */
    void write() {
        for (SegmentSync sync : unwritten) {
            if (!sync.isRemoved) {
                table.onChanged(sync.segment);
            }
        }
        unwritten.clear();
        ends = unsent.isEmpty() ? 0 : ends;
    }

    private void flush() {
        send();
        write();
    }

    /** Returns whether ends wait for their time limit. */
    boolean advance(boolean isDraining) {
        if (ends > 0 && (isDraining || expectedUntilNs - clock.nowNs() <= 0)) {
            flush();
        }
        return ends > 0;
    }
}
