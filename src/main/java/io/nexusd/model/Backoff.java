package io.nexusd.model;

import java.util.concurrent.ThreadLocalRandom;

/** Waits between attempts that fail, whose limit doubles up to a maximum. Only {@link #ceilingMs} is thread-safe. */
public final class Backoff {
    /** More could overflow, and would be far above any maximum. */
    private static final int MAX_DOUBLINGS = 20;

    private final long firstMs;
    private final long longestMs;
    private int failures;

    public Backoff(long firstMs, long longestMs) {
        this.firstMs = firstMs;
        this.longestMs = longestMs;
    }

    /** The longest wait after a number of doublings, for a caller that counts its attempts and draws the wait itself. */
    public long ceilingMs(int doublings) {
        return Math.min(longestMs, firstMs << Math.min(MAX_DOUBLINGS, doublings));
    }

    /** Counts a failure, and returns a random wait between half of its ceiling and all of it. */
    public long nextMs() {
        long ceilingMs = ceilingMs(failures);
        failures = Math.min(MAX_DOUBLINGS, failures + 1);
        return ThreadLocalRandom.current().nextLong(ceilingMs / 2, ceilingMs + 1);
    }

    /** Starts again with the first wait. */
    public void reset() {
        failures = 0;
    }
}
