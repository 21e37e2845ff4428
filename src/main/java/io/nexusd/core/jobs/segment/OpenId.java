package io.nexusd.core.jobs.segment;

import java.util.UUID;

/** The deduplication id of a job whose body this node has. A backlog has one for each such job, so it is a single object. */
public final class OpenId {
    /** The object, and its share of the table in {@link OpenIds}. */
    static final int BYTES = 64;

    public final Segment segment;
    public final int slot;

    /** The digest of the deduplication id. */
    final long high;

    final long low;
    final long messageHigh;
    final long messageLow;

    /** The next id in its bucket; null for the last one. */
    OpenId next;

    OpenId(Segment segment, int slot, UUID digest, UUID messageId) {
        this.segment = segment;
        this.slot = slot;
        high = digest.getMostSignificantBits();
        low = digest.getLeastSignificantBits();
        messageHigh = messageId.getMostSignificantBits();
        messageLow = messageId.getLeastSignificantBits();
    }

    public UUID digest() {
        return new UUID(high, low);
    }

    public UUID messageId() {
        return new UUID(messageHigh, messageLow);
    }

    public boolean hasFailed() {
        return segment.index().isFailed(slot);
    }
}
