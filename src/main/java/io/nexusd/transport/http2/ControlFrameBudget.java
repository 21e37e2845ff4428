package io.nexusd.transport.http2;

/**
 * The budget of a connection for HTTP/2 frames that carry neither a request nor data. It refills with time, up to the amount of two
 * seconds, and with the data sent to the client, which has to acknowledge it with window updates. Not thread-safe.
 */
final class ControlFrameBudget {
    /** Clients acknowledge received data in steps of some kilobytes. */
    private static final int BYTES_PER_FRAME = 512;

    private static final int SECONDS = 2;
    private static final double NS = 1e-9;

    private double left;
    private long filledNs;
    private long sentBytes;

    ControlFrameBudget(int perSecond, long nowNs) {
        left = (double) SECONDS * perSecond;
        filledNs = nowNs;
    }

    /** Counts data sent to the client. */
    void sent(int bytes) {
        sentBytes += bytes;
    }

    /** Spends without reading the clock; if false, {@link #refill} decides. */
    boolean spend(int cost) {
        left -= cost;
        return left >= 0;
    }

    /** Refills the budget; returns whether it covers everything that was spent. */
    boolean refill(int perSecond, long nowNs) {
        double earned = (nowNs - filledNs) * NS * perSecond + (double) sentBytes / BYTES_PER_FRAME;
        left = Math.min((double) SECONDS * perSecond, left + earned);
        filledNs = nowNs;
        sentBytes = 0;
        return left >= 0;
    }
}
