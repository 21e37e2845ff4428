package io.nexusd.core.jobs.segment;

import java.util.BitSet;

/**
 * What a node knows of a segment even without its jobs. Nobody changes the sets.
 *
 * @param size the number of jobs that are known to have been admitted
 * @param offered the jobs that an owner has had in memory, so that a worker may have them
 */
public record Head(SegmentId id, Assignment assignment, int size, BitSet ended, BitSet offered) {
    /** The head of a segment whose numbers have all ended. */
    public static Head finished(SegmentId id) {
        BitSet all = new BitSet();
        all.set(0, Segment.JOBS);
        return new Head(id, Assignment.UNKNOWN, 0, all, new BitSet());
    }

    /** Whether any known job has not ended. */
    public boolean hasOpenJobs() {
        return ended.nextClearBit(0) < size;
    }
}
