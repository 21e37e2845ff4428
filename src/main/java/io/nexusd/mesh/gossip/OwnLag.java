package io.nexusd.mesh.gossip;

/**
 * How far this node can trust its own observations. While it is paused it hears nobody, so it keeps a clock without its pauses. And each
 * sign that the fault is its own makes it more patient for a while, which is the local health of Lifeguard. The clock of a starved node runs
 * slowly, because probes, new links and removals would take more of the CPU time that it lacks. Not thread-safe.
 */
final class OwnLag {
    /** The most by which a timeout is multiplied. */
    static final int MAX_PATIENCE = 8;
    /** By how much the clock of a starved node is slower. Recovery expects that a silent member is suspected within ten seconds. */
    static final int SLOWDOWN = 4;
    /** A shorter delay is no sign of starvation, however short the intervals are. */
    private static final long STARVED_DELAY_MS = 500;
    /** Starvation ends when this node has been on time for so long. */
    private static final long RECOVERY_MS = 5_000;

    private static final long NONE = Long.MAX_VALUE;

    private long lastTickMonoMs = Long.MIN_VALUE;
    private long awakeMs;
    private long calmMs;
    private int patience = 1;
    /** The delays since the last recovery. A single one is a freeze, after which the node runs as before. */
    private long delays;

    private long punctualMs;
    private boolean hasLinkReports;
    /** When the oldest heartbeat was published that the event loop of the links has not answered. */
    private long unansweredMonoMs = NONE;

    /** Advances the clock. Returns the time since the last tick that does not count as the silence of others. */
    long onTick(long tickMs, int intervalMs, long nowMonoMs) {
        long elapsedMs = lastTickMonoMs == Long.MIN_VALUE ? tickMs : nowMonoMs - lastTickMonoMs;
        lastTickMonoMs = nowMonoMs;
        long pausedMs = elapsedMs - tickMs > Math.max(tickMs, intervalMs / 2) ? elapsedMs - tickMs : 0;
        if (pausedMs > STARVED_DELAY_MS
                || (unansweredMonoMs != NONE && nowMonoMs - unansweredMonoMs > STARVED_DELAY_MS + pausedMs)) {
            delays++;
            punctualMs = 0;
        } else {
            punctualMs += elapsedMs;
            delays = punctualMs < RECOVERY_MS ? delays : 0;
        }
        calmMs += elapsedMs;
        if (pausedMs > 0) {
            doubt();
        } else if (calmMs >= intervalMs) {
            calmMs = 0;
            patience = Math.max(1, patience - 1);
        }
        long countedMs = isStarved() ? Math.min((elapsedMs + SLOWDOWN - 1) / SLOWDOWN, tickMs) : elapsedMs - pausedMs;
        awakeMs += countedMs;
        return elapsedMs - countedMs;
    }

    /** A heartbeat is on its way to the event loop of the links. That loop hears the members, and may lag while this one is on time. */
    void onHeartbeat(long nowMonoMs) {
        if (hasLinkReports) {
            unansweredMonoMs = Math.min(unansweredMonoMs, nowMonoMs);
        }
    }

    /** That loop has answered a heartbeat. */
    void onLinksRead() {
        hasLinkReports = true;
        unansweredMonoMs = NONE;
    }

    /** Whether this node has been late within the time of a recovery. */
    boolean wasLate() {
        return delays > 0;
    }

    /** Whether this node keeps being late. */
    boolean isStarved() {
        return delays > 1;
    }

    /** This node was late, was suspected, or got no answer from anybody. */
    void doubt() {
        calmMs = 0;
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
