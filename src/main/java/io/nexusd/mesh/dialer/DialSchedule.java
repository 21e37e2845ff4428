package io.nexusd.mesh.dialer;

import io.nexusd.model.Backoff;
import java.util.random.RandomGenerator;

/**
 * The times of repeated attempts. The first attempts start at a fixed interval, which suits a mesh that is starting. After them the waits
 * grow exponentially up to a maximum, with full jitter, so that the nodes do not dial a returning one at the same moments. Immutable
 * except for the generator.
 */
final class DialSchedule {
    private final int retryCount;
    private final int intervalMs;
    private final Backoff backoff;
    private final RandomGenerator random;

    DialSchedule(int retryCount, int intervalMs, int maxIntervalMs, RandomGenerator random) {
        this.retryCount = retryCount;
        this.intervalMs = intervalMs;
        this.backoff = new Backoff(intervalMs, maxIntervalMs);
        this.random = random;
    }

    /**
     * Returns when the next attempt starts, monotonic milliseconds.
     *
     * @param failures failed attempts in a row, 1 or more
     * @param startedMonoMs when the last of them started
     */
    long nextAttemptMonoMs(int failures, long startedMonoMs, long nowMonoMs) {
        if (failures < retryCount) {
            return nextAtFixedInterval(startedMonoMs, nowMonoMs);
        }
        return nowMonoMs + random.nextLong(ceilingMs(failures) + 1);
    }

    long nextAtFixedInterval(long startedMonoMs, long nowMonoMs) {
        return Math.max(nowMonoMs, startedMonoMs + intervalMs);
    }

    /** Whether exactly this number of failures ends the fixed interval. */
    boolean endsFixedInterval(int failures) {
        return failures == retryCount;
    }

    /** Whether the waits grow after this number of failures. */
    boolean isPastFixedInterval(int failures) {
        return failures >= retryCount;
    }

    /** The longest wait after this number of failures. */
    long ceilingMs(int failures) {
        return backoff.ceilingMs(Math.max(0, failures - retryCount) + 1);
    }
}
