package io.nexusd.transport.grpc;

/** One array for each event loop, in which its streams put together a message that arrives in parts. */
final class SpareArray {
    /** An incomplete message counts with its whole array against the memory of requests, so it gets none that is much too large. */
    private static final int MAX_EXCESS = 4;

    private static final ThreadLocal<byte[]> SPARE = new ThreadLocal<>();

    private SpareArray() {}

    /** Returns the array if it suits a message of this size, otherwise null. */
    static byte[] take(int bytes) {
        byte[] spare = SPARE.get();
        if (spare == null || spare.length < bytes || spare.length / MAX_EXCESS > bytes) {
            return null;
        }
        SPARE.set(null);
        return spare;
    }

    /** Offers an array that nobody reads any more; null is ignored. */
    static void put(byte[] array) {
        if (array != null) {
            SPARE.set(array);
        }
    }
}
