package io.nexusd.core.session.queue;

import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Envelope;
import java.util.IdentityHashMap;

/**
 * The memory of everything that waits for the subscribers of a node. A message counts once, however many subscriptions hold it; each of
 * these adds only its reference. Not thread-safe.
 */
public final class QueueMemory implements BoundedQueue.Ledger<QueuedMessage> {
    /** The objects of a queued message, beside its size on a stream. */
    public static final int MESSAGE_OVERHEAD_BYTES = 400;

    /** A shedding frees this part of the allowance. */
    public static final int SHED_DIVISOR = 8;

    /** However many subscriptions hold messages, each may have this much before its publishers wait. */
    private static final int MIN_SHARE_BYTES = 32 * 1024;

    /** Enough for the sessions that one drain brings, or the subscriptions that begin in one tick, to share their messages. */
    private static final int MAX_RECENT = 20_000;

    private IdentityHashMap<Envelope, QueuedMessage> recent = new IdentityHashMap<>();
    private long bytes;
    private long allowance = Long.MAX_VALUE;
    private int holders;

    @Override
    public void onAdded(QueuedMessage message) {
        bytes += message.hold();
    }

    @Override
    public void onRemoved(QueuedMessage message) {
        bytes -= message.release();
    }

    @Override
    public boolean isCrowded(long streamBytes, int messages) {
        return isTight()
                && weight(streamBytes, messages) > Math.max(MIN_SHARE_BYTES, allowance / 2 / Math.max(1, holders));
    }

    /** What the other queues leave, but at least an equal part, because the largest holders give way first. */
    @Override
    public long byteShare(long streamBytes) {
        long kept = allowance - allowance / SHED_DIVISOR;
        long left = kept - Math.max(0, bytes - streamBytes);
        return Math.max(MIN_SHARE_BYTES, Math.max(left, kept / Math.max(1, holders)));
    }

    /** Returns a message that is not routed live. Subscriptions that get the same one at about the same time share it. */
    QueuedMessage share(Envelope envelope, long sequence, QueuedMessage.Kind kind, long nowNs) {
        QueuedMessage message = recent.get(envelope);
        if (message == null || message.sequence() != sequence || message.kind() != kind) {
            message = new QueuedMessage(envelope, sequence, kind, false, nowNs);
            if (recent.size() < MAX_RECENT) {
                recent.put(envelope, message);
            }
        }
        return message;
    }

    /** Stops sharing the messages that no subscription holds. To be called periodically. */
    public void forgetUnheld() {
        if (!recent.isEmpty()) {
            recent.values().removeIf(message -> !message.isHeld());
            recent = recent.isEmpty() ? new IdentityHashMap<>() : recent;
        }
    }

    /** The memory of messages for a subscription that shares them with no other. */
    public static long weight(long streamBytes, int messages) {
        return streamBytes + (long) messages * MESSAGE_OVERHEAD_BYTES;
    }

    /** Charges memory that belongs to one subscription, or releases it if the number is negative. */
    public void charge(long ownBytes) {
        bytes += ownBytes;
    }

    /** A subscription has begun (1) or ceased (-1) to hold messages. */
    public void countHolder(int change) {
        holders += change;
    }

    public long bytes() {
        return bytes;
    }

    public long allowance() {
        return allowance;
    }

    public void setAllowance(long allowedBytes) {
        allowance = allowedBytes;
    }

    /** Whether half of the allowance is in use, from where subscriptions are held to their share. */
    public boolean isTight() {
        return bytes > allowance / 2;
    }
}
