package io.nexusd.core.retained;

import java.util.Optional;

/**
 * How full a store of retained messages is, and which publishes it still admits. Nothing is evicted, so fairness needs a reserve beyond the
 * limits: principals that store little share its first half, and its second half is for what cannot wait or is confirmed already.
 *
 * @param maxBytes the size from which publishes are refused
 * @param capacityBytes the size with the whole reserve
 */
record RetainedRoom(long messages, long maxMessages, long bytes, long maxBytes, long capacityBytes) {
    /** A replacement of at most this memory may use the whole reserve: about 1 KiB of payload, with its topic and headers. */
    static final int SMALL_BYTES = 2048;

    /** A principal may have this multiple of the shared reserve that it leaves free, so some always remains for the next one. */
    private static final int SHARE_FACTOR = 3;

    private static final double SHARED_RESERVE = 0.25;

    /**
     * What a publish adds to a store.
     *
     * @param messages 1 for a new topic, otherwise 0
     * @param ownMessages the messages of its principal before the publish
     * @param isUrgent whether it is a will or a small replacement
     */
    record Growth(int messages, long bytes, long ownMessages, long ownBytes, boolean isUrgent) {
        boolean isNone() {
            return messages == 0 && bytes <= 0;
        }
    }

    /** The size with the whole reserve, where memory is not short. */
    static long capacityFor(long maxBytes) {
        return maxBytes + maxBytes / 2;
    }

    /** The used part of the limit that is reached first; above 1 in the reserve. */
    double fill() {
        return maxMessages == 0 || maxBytes == 0
                ? 0
                : Math.max((double) messages / maxMessages, (double) bytes / maxBytes);
    }

    /** What is full, with the remedy; empty if the publish fits. */
    Optional<String> refusal(Growth growth) {
        if (growth.isNone()) {
            return Optional.empty();
        }
        long bytesAfter = bytes + growth.bytes();
        double sharedBytes = Math.min(maxBytes * (1 + SHARED_RESERVE), (maxBytes + capacityBytes) / 2.0);
        boolean hasBytes = growth.bytes() <= 0
                || (growth.isUrgent()
                        ? bytesAfter <= capacityBytes
                        : fits(bytesAfter, growth.ownBytes() + growth.bytes(), maxBytes, sharedBytes));
        if (!hasBytes) {
            return full(
                    "they take " + bytes + " of " + maxBytes + " bytes, and this one needs " + growth.bytes() + " more",
                    "retained.max-bytes and the memory");
        }
        return growth.messages() == 0
                        || growth.isUrgent()
                        || fits(messages + 1, growth.ownMessages() + 1, maxMessages, maxMessages * (1 + SHARED_RESERVE))
                ? Optional.empty()
                : full(messages + " topics have one, and the limit is " + maxMessages, "retained.max-messages");
    }

    private static boolean fits(long all, long own, long limit, double sharedLimit) {
        return all <= limit || own <= SHARE_FACTOR * (sharedLimit - all);
    }

    private static Optional<String> full(String figures, String keys) {
        return Optional.of("the store of retained messages is full: " + figures
                + "; clear unused topics with `nexusd-cli PUB TOPIC '' --retain`, or raise " + keys + " on all nodes");
    }
}
