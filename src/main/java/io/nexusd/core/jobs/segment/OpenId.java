package io.nexusd.core.jobs.segment;

import io.nexusd.model.Envelope;
import java.util.UUID;

/** The deduplication id of a job whose body this node has. A backlog has one for each such job, so it is a single object. */
public final class OpenId {
    /** The object, and its share of the table in {@link OpenIds}. */
    static final int BYTES = 72;

    static final int NEVER = Integer.MAX_VALUE;

    public final Segment segment;
    public final int slot;

    /** The digest of the deduplication id. */
    final long high;

    final long low;
    final long messageHigh;
    final long messageLow;

    /** The {@linkplain SegmentIndex#second second} in which the job expires, or {@link #NEVER}. */
    final int expiresSecond;

    /** The next id in its bucket; null for the last one. */
    OpenId next;

    OpenId(Segment segment, int slot, UUID digest, UUID messageId, int expiresSecond) {
        this.expiresSecond = expiresSecond;
        this.segment = segment;
        this.slot = slot;
        high = digest.getMostSignificantBits();
        low = digest.getLeastSignificantBits();
        messageHigh = messageId.getMostSignificantBits();
        messageLow = messageId.getLeastSignificantBits();
    }

    /** The second of a time, which may be {@link Envelope#NEVER} or many years away. */
    static int expirySecond(long expiresNs) {
        return Math.clamp(Math.floorDiv(expiresNs, 1_000_000_000L), Integer.MIN_VALUE, NEVER);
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

    /** Whether its job may still run. A job that expires on the disk ends only when it is read, so a publish must not count as its duplicate. */
    public boolean isInUse(long nowNs) {
        return !hasFailed() && (expiresSecond > SegmentIndex.second(nowNs) || segment.inMemory(slot) != null);
    }
}
