package io.nexusd.core.memory;

/** The most that single holders take of a memory limit, whatever their keys allow and the others leave free. */
public final class Shares {
    private Shares() {}

    /** A third, so that a node has room for the jobs of a neighbour beside its own. */
    public static long jobs(long limitBytes) {
        return limitBytes / 3;
    }

    /** For deduplication ids, and a third of it again for the publishes that their clients may resend. */
    public static long jobIds(long limitBytes) {
        return limitBytes / 4;
    }

    public static long retained(long limitBytes) {
        return limitBytes / 3;
    }

    /** For the messages of all MQTT sessions and durable subscriptions. */
    public static long storedSessions(long limitBytes) {
        return limitBytes / 2;
    }

    /**
     * What one of several holders of a room may have. That shrinks with the free room: a single holder gets three quarters, and the last eighth is
     * for small holders, of which each may have an eighth of what is free.
     */
    public static long ofOneHolder(long capacityBytes, long freeBytes) {
        return Math.max(6 * (freeBytes - capacityBytes / 8), freeBytes / 8);
    }

    /** Unless {@code connections.max-request-bytes} is set. */
    public static long requests(long limitBytes) {
        return limitBytes / 3;
    }

    /** Half, for connections and again for subscriptions, so that neither can shut out everything else. */
    public static long clients(long limitBytes) {
        return limitBytes / 2;
    }

    public static long links(long limitBytes) {
        return limitBytes / 2;
    }

    public static long topics(long limitBytes) {
        return limitBytes / 4;
    }

    /** For the messages that wait for a member of a group, and again for the publishes of the first seconds. */
    public static long waiting(long limitBytes) {
        return limitBytes / 8;
    }
}
