package io.nexusd.core.replay;

/**
 * The sizes and times of recovery. Each time exceeds the one before it, so that a subscriber learns of every loss.
 *
 * @param logBytes the size of the log of this node
 * @param inheritedBytes the size of all logs that it has inherited
 * @param lingerNs how long a subscriber or an origin may be away
 */
public record ReplayLimits(long logBytes, long inheritedBytes, long lingerNs) {
    /** Allowance for noticing a failure. */
    static final long DETECTION_NS = 10_000_000_000L;

    private static final long MIN_MEMORY_NS = 600_000_000_000L;

    /** How long a log keeps a message. A subscriber needs time to notice a failure, and to read what it has missed. */
    long logAgeNs() {
        return 2 * lingerNs;
    }

    /** How far the floor of a position is behind the clock. */
    long floorLagNs() {
        return logAgeNs() + DETECTION_NS;
    }

    /** How far the floor is behind when a subscriber returns in time. Its client may have got the position a while before it left. */
    long positionAgeNs() {
        return 2 * floorLagNs();
    }

    /** How long an origin that has ended is remembered. */
    long memoryNs() {
        return Math.max(MIN_MEMORY_NS, positionAgeNs());
    }
}
