package io.nexusd.transport.connect;

/**
 * The time limit of an exchange with another node. It depends on progress: the exchange fails after a silence, or if its bytes arrive so
 * slowly that the result would be useless. Times are monotonic.
 *
 * @param startedMs the start of the exchange
 * @param silenceMs the longest time without a byte
 * @param bytesToSend the size of the request
 */
public record SilenceLimit(long startedMs, long silenceMs, long bytesToSend) {
    /** The time for the response of a node that is slow but not silent, under load for example. */
    static final long ANSWER_MS = 60_000;

    /** The slowest acceptable throughput, 64 kbit/s. */
    static final long MIN_BYTES_PER_MS = 8;

    /**
     * Returns the time that is left for the exchange; 0 or less if it has failed.
     *
     * @param heardMs the time of the last read from the other side, which may be before the start
     * @param bytesReceived the number of bytes read since the start
     */
    public long remainingMs(long nowMs, long heardMs, long bytesReceived) {
        long silenceEnds = Math.max(startedMs, heardMs) + silenceMs;
        long answerEnds = startedMs + ANSWER_MS + (bytesToSend + bytesReceived) / MIN_BYTES_PER_MS;
        return Math.min(silenceEnds, answerEnds) - nowMs;
    }
}
