package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Segment;

/**
 * How many older jobs one merge may have while new jobs wait behind it. A node that has just started takes them many times more slowly than a warm
 * one, so the number follows the time of the last merge. Not thread-safe.
 */
final class RepairPace {
    private static final int MIN_JOBS = 64;

    /** A merge should take between this time and twice as long. */
    private static final long TARGET_NS = 50_000_000L;

    private int jobs = MIN_JOBS;

    int jobs() {
        return jobs;
    }

    /** A merge has taken a time from its read to its answer. */
    void onMerged(int sentJobs, long tookNs) {
        if (tookNs > 2 * TARGET_NS) {
            jobs = Math.max(MIN_JOBS, jobs / 2);
        } else if (tookNs < TARGET_NS && sentJobs >= jobs) {
            jobs = Math.min(Segment.JOBS, 2 * jobs);
        }
    }
}
