package io.nexusd.model;

/** A queue has a limit of messages and a limit of bytes, and is full when it reaches either. */
public final class QueueFill {
    private QueueFill() {}

    /** The full share of a queue, 0 to 1. A limit of 0 is one that is not known. */
    public static double of(long messages, long messageLimit, long bytes, long byteLimit) {
        return Math.min(1, Math.max(share(messages, messageLimit), share(bytes, byteLimit)));
    }

    private static double share(long used, long limit) {
        return limit <= 0 ? 0 : (double) used / limit;
    }
}
