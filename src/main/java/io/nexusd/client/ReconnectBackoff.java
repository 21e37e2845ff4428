package io.nexusd.client;

import io.nexusd.model.Backoff;
import java.util.random.RandomGenerator;

/**
 * The waits between attempts to connect. Each round tries all addresses without a wait; before the next round comes a random wait, whose
 * limit doubles with each round. Lives on the event loop of its client.
 */
final class ReconnectBackoff {
    private static final long FIRST_LIMIT_MS = 100;
    private static final int OUTAGE_PER_WAIT = 8;

    private final int addresses;
    private final Backoff backoff;
    private final RandomGenerator random;
    private int attempts;

    ReconnectBackoff(int addresses, long maxMs, RandomGenerator random) {
        this.addresses = addresses;
        this.backoff = new Backoff(FIRST_LIMIT_MS, maxMs);
        this.random = random;
    }

    /**
     * Returns the wait before the next attempt in milliseconds, and counts that attempt. The wait is also limited to a share of the outage:
     * a load balancer can lead to a stopping daemon several times in a row while others are ready.
     */
    long nextDelayMs(long outageMs) {
        int rounds = attempts / addresses;
        boolean begins = attempts % addresses == 0;
        attempts++;
        return rounds == 0 || !begins
                ? 0
                : random.nextLong(Math.min(limitMs(rounds), Math.max(FIRST_LIMIT_MS, outageMs / OUTAGE_PER_WAIT))) + 1;
    }

    /** Starts again with short waits, after a daemon has answered. */
    void reset() {
        attempts = 0;
    }

    private long limitMs(int rounds) {
        return Math.max(1, backoff.ceilingMs(rounds - 1));
    }
}
