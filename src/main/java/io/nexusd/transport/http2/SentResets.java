package io.nexusd.transport.http2;

/** The streams of one connection that this side has reset. Decides which of these resets count as caused by the client. Not thread-safe. */
final class SentResets {
    private static final int MAX_TO_ANSWER = 10_000;

    /** The number of resets by the client that were answered with a reset, or are too old to be. */
    private long answered;
    /** The number of resets without an error. */
    private long withoutError;

    /**
     * Records a reset. One without an error ends the request of a completed call. Another one can be the answer to a reset by the client,
     * whose cost covers both: clients may send data of a call after they have reset it, and a frame of a closed stream is answered with a
     * reset.
     *
     * @param resetsByClient the number of streams that the client has reset so far
     * @return whether the client has to be charged for it
     */
    boolean isCharged(boolean hasError, long resetsByClient) {
        if (!hasError) {
            withoutError++;
            return false;
        }
        long answerable = resetsByClient + withoutError;
        answered = Math.max(answered, answerable - MAX_TO_ANSWER);
        if (answered == answerable) {
            return true;
        }
        answered++;
        return false;
    }
}
