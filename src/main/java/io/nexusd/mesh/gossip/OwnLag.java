package io.nexusd.mesh.gossip;

/**
 * How far this node can trust its own observations. While it is paused it hears nobody, so it keeps a clock without its pauses. And each
 * sign that the fault is its own makes it more patient for a while, which is the local health of Lifeguard. Not thread-safe.
 */
final class OwnLag {
    /** The most by which a timeout is multiplied. */
    static final int MAX_PATIENCE = 8;

    private long lastTickMonoMs = Long.MIN_VALUE;
    private long awakeMs;
    private long calmSinceMs;
    private int patience = 1;

    /** Advances the clock. Returns the length of the pause before this tick; 0 where it was on time. */
    long onTick(long tickMs, int intervalMs, long nowMonoMs) {
        long elapsedMs = lastTickMonoMs == Long.MIN_VALUE ? tickMs : nowMonoMs - lastTickMonoMs;
        lastTickMonoMs = nowMonoMs;
        long pausedMs = elapsedMs - tickMs > Math.max(tickMs, intervalMs / 2) ? elapsedMs - tickMs : 0;
        awakeMs += elapsedMs - pausedMs;
        if (pausedMs > 0) {
            doubt();
        } else if (awakeMs - calmSinceMs >= intervalMs) {
            calmSinceMs = awakeMs;
            patience = Math.max(1, patience - 1);
        }
        return pausedMs;
    }

    /** This node was late, was suspected, or got no answer from anybody. */
    void doubt() {
        calmSinceMs = awakeMs;
        patience = Math.min(MAX_PATIENCE, patience + 1);
    }

    /** The time for which this node has run without a pause, as of the last tick. */
    long awakeMs() {
        return awakeMs;
    }

    /** The factor of the timeouts after which this node speaks against another. */
    int patience() {
        return patience;
    }
}
