package io.nexusd.mesh.dialer;

/**
 * Decides when a link carries a heartbeat. Neighbours watch each member, so an unused link to any other node rests: it is cheaper to
 * keep than to open again. Times are monotonic milliseconds. Not thread-safe.
 */
final class HeartbeatPace {
    /** Just within the default of {@code connections.keepalive-interval-ms}, which spares the link a ping. */
    private static final long RESTING_INTERVALS = 8;

    private boolean isResting;
    private long sentMs;

    /** Returns whether to send a heartbeat now. The peer learns of each change at once. */
    boolean takeDue(boolean rests, int intervalMs, long nowMs) {
        boolean isDue = !rests || !isResting || nowMs - sentMs >= RESTING_INTERVALS * intervalMs;
        isResting = rests;
        sentMs = isDue ? nowMs : sentMs;
        return isDue;
    }

    /** Whether the link rests, and the peer has answered its last heartbeat. */
    boolean expectsSilence(long lastReadMs) {
        return isResting && lastReadMs >= sentMs;
    }
}
