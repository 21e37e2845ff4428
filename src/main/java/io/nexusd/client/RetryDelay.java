package io.nexusd.client;

import java.util.random.RandomGenerator;

/** The wait before a message whose handler has failed is delivered again. */
final class RetryDelay {
    /** The four waits between five deliveries take at least 1.5 s. */
    private static final long FIRST_MS = 200;

    private static final long MAX_MS = 30_000;
    private static final int MAX_DOUBLINGS = 20;

    private RetryDelay() {}

    /** Returns a random wait in the upper half of a limit that doubles with each delivery. */
    static long afterMs(int deliveries, RandomGenerator random) {
        long limitMs = Math.min(MAX_MS, FIRST_MS << Math.min(MAX_DOUBLINGS, Math.max(0, deliveries - 1)));
        return random.nextLong(limitMs / 2, limitMs + 1);
    }
}
