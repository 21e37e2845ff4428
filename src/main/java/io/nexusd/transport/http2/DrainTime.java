package io.nexusd.transport.http2;

/**
 * An estimate of the time that sent bytes need to reach the client. On a slow network they wait in the kernel, and a ping waits behind
 * them. Not thread-safe.
 */
final class DrainTime {
    /** The slowest network that is supported, in bytes per second. */
    static final int SLOWEST_BYTES_PER_S = 32 * 1024;

    /** The largest send buffer of a connection in Linux by default. */
    static final int KERNEL_BYTES = 4 * 1024 * 1024;

    private static final long SPAN_NS = 10_000_000_000L;
    private static final double NS_PER_S = 1e9;

    private double bytesPerS = SLOWEST_BYTES_PER_S;
    private long spanNs;
    private long spanBytes;

    DrainTime(long nowNs) {
        spanNs = nowNs;
    }

    /**
     * Measures the throughput of the client, from the bytes sent less those that the kernel may still buffer.
     *
     * @param sentBytes all bytes that have left this process
     * @param heardNs the time of the last read
     */
    void measure(long sentBytes, long heardNs, long nowNs) {
        if (nowNs - spanNs >= SPAN_NS && heardNs - spanNs > 0) {
            long received = sentBytes - spanBytes - KERNEL_BYTES;
            bytesPerS = Math.max(SLOWEST_BYTES_PER_S, received * NS_PER_S / (nowNs - spanNs));
            spanNs = nowNs;
            spanBytes = sentBytes;
        }
    }

    /** The estimated time for a number of bytes, in nanoseconds. */
    long ofNs(long bytes) {
        return (long) (Math.min(bytes, KERNEL_BYTES) / bytesPerS * NS_PER_S);
    }
}
