package io.nexusd.core.session;

import io.nexusd.bus.Jobs;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.codec.EventSize;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Spans;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A message for subscribers of this node, shared by all of them. It is encoded when a sink first needs it. Not thread-safe. */
public final class QueuedMessage implements SubscriberEvent, BoundedQueue.Element {
    /** The reason for which a message is delivered. */
    public enum Kind {
        LIVE,
        /** The retained message of a topic. */
        RETAINED,
        /** Missed by a subscription that has resumed. */
        REPLAYED
    }

    /** From this size of its payload on, sinks share the bytes of a message instead of copying them. */
    private static final int LARGE_BYTES = 32 * 1024;

    /** The objects beside {@link Envelope#memoryBytes}, and those of a copy for one subscription. */
    private static final int OVERHEAD_BYTES = 100;

    private static final int COPY_BYTES = 128;

    private final Envelope envelope;
    private final long sequence;
    private final Kind kind;
    private final boolean fromPeer;
    private final long queuedNs;
    private final int bytes;
    /** The message of which this is a copy for one subscription; it has the encoded form. Otherwise this message. */
    private final QueuedMessage original;

    private final Redelivery redelivery;
    private final Spans.Span span;
    private final long deliveryId;
    private final int deliveries;
    /** The number under which the router expects the outcome, 0 for none. */
    private long receipt;

    /** The id of the lease of a job, otherwise 0. */
    private long lease;

    private boolean isRouted;

    private MessageEncoding<?> encoding;
    private Object encoded;

    // Those of the original count for all its copies.
    private int holders;
    private int writers;
    private int heldBytes;
    private int writtenBytes;

    /** The payload of a large message in the forms of text protocols. */
    private Map<Object, Bytes> payloadForms = Map.of();

    /**
     * A message for any number of subscriptions.
     *
     * @param sequence for a retained message, the number by which the sink knows the request for it; otherwise 0
     * @param fromPeer whether it was published on another node
     * @param queuedNs the time of its arrival, on the monotonic clock
     */
    public QueuedMessage(Envelope envelope, long sequence, Kind kind, boolean fromPeer, long queuedNs) {
        this.envelope = envelope;
        this.sequence = sequence;
        this.kind = kind;
        this.fromPeer = fromPeer;
        this.queuedNs = queuedNs;
        bytes = EventSize.ofFrame(envelope);
        original = this;
        redelivery = null;
        span = null;
        deliveryId = 0;
        deliveries = 0;
    }

    private QueuedMessage(
            QueuedMessage other, Redelivery redelivery, Spans.Span span, long deliveryId, int deliveries) {
        envelope = other.envelope;
        sequence = other.sequence;
        kind = other.kind;
        fromPeer = other.fromPeer;
        queuedNs = other.queuedNs;
        bytes = other.bytes;
        original = other.original;
        this.redelivery = redelivery;
        this.span = span;
        this.deliveryId = deliveryId;
        this.deliveries = deliveries;
        this.receipt = other.receipt;
        this.lease = other.lease;
        isRouted = other.isRouted;
    }

    /** Sets the number under which the router expects the outcome. To be called before the message is assigned to subscriptions. */
    public QueuedMessage confirmedAs(long newReceipt) {
        receipt = newReceipt;
        return this;
    }

    /** The message as part of the replay of one subscription. */
    public QueuedMessage asReplayed() {
        QueuedMessage replayed = new QueuedMessage(envelope, sequence, Kind.REPLAYED, fromPeer, queuedNs);
        replayed.isRouted = isRouted;
        return replayed.confirmedAs(receipt);
    }

    /** A message that the router has just delivered. */
    public static QueuedMessage of(Delivery delivery, long nowNs) {
        QueuedMessage message = new QueuedMessage(delivery.envelope(), 0, Kind.LIVE, delivery.fromPeer(), nowNs);
        message.isRouted = true;
        return message.confirmedAs(delivery.receipt());
    }

    /** Whether it came from the router, and not from a log or from another copy of a session. */
    public boolean isRouted() {
        return isRouted;
    }

    /** A replayed message, or its delivery, for a sink that writes it like a live one. */
    public QueuedMessage asLive() {
        QueuedMessage live = new QueuedMessage(envelope, sequence, Kind.LIVE, fromPeer, queuedNs);
        return deliveryId == 0 ? live : new QueuedMessage(live, null, null, deliveryId, deliveries);
    }

    /** A job for one worker. */
    public static QueuedMessage of(Jobs.Lease lease, long nowNs) {
        QueuedMessage job = new QueuedMessage(lease.envelope(), 0, Kind.LIVE, lease.fromPeer(), nowNs);
        job.lease = lease.id();
        return new QueuedMessage(job, null, null, 0, lease.deliveries());
    }

    public long lease() {
        return lease;
    }

    public long receipt() {
        return receipt;
    }

    /** The message for one member of a group, with its form for another member if this one cannot process it. */
    public QueuedMessage assignedWith(Redelivery other) {
        return new QueuedMessage(this, other, span, 0, other.deliveries());
    }

    /** The message for one subscription, with a span that ends when it is written. */
    public QueuedMessage tracedBy(Spans.Span newSpan) {
        return new QueuedMessage(this, redelivery, newSpan, deliveryId, deliveries);
    }

    /** The message for one acknowledged subscription, with the id of its next delivery. */
    public QueuedMessage deliveredAs(long id) {
        return new QueuedMessage(this, redelivery == null ? null : redelivery.delivered(), null, id, deliveries + 1);
    }

    /** The encoded form of the message. It is encoded only once if all sinks use the same encoding. */
    @SuppressWarnings("unchecked") // The form was created by this encoding.
    public <F> F encoded(MessageEncoding<F> wanted) {
        if (original.encoding != wanted) {
            original.encoded = wanted.encode(envelope);
            original.encoding = wanted;
        }
        return (F) original.encoded;
    }

    /** The payload in another form, made once for all sinks that use the same key, and charged with the message. */
    public Bytes payloadAs(Object key, UnaryOperator<Bytes> encoder) {
        if (original.payloadForms.isEmpty()) {
            original.payloadForms = new HashMap<>(2);
        }
        return original.payloadForms.computeIfAbsent(key, absent -> encoder.apply(envelope.payload()));
    }

    /** Whether sinks share its payload instead of copying it. */
    public boolean isLarge() {
        return isLarge(envelope);
    }

    public static boolean isLarge(Envelope envelope) {
        return envelope.payload().size() >= LARGE_BYTES;
    }

    /** Whether writing it would add a large message to those that are on their way. */
    public boolean isLargeAndUnwritten() {
        return isLarge() && original.writers == 0;
    }

    /** Counts a holder, and returns the memory that this adds. */
    @SuppressWarnings("ReferenceEquality") // A copy is another object.
    public int hold() {
        int added = original == this ? 0 : COPY_BYTES;
        if (original.holders++ == 0 || isLarge()) {
            added -= original.heldBytes;
            original.heldBytes = original.memoryBytes();
            added += original.heldBytes;
        }
        return added;
    }

    public boolean isHeld() {
        return original.holders > 0;
    }

    /** Undoes {@link #hold}, and returns the memory that this frees. */
    @SuppressWarnings("ReferenceEquality") // A copy is another object.
    public int release() {
        int freed = original == this ? 0 : COPY_BYTES;
        if (--original.holders == 0) {
            freed += original.heldBytes;
            original.heldBytes = 0;
            original.payloadForms = Map.of();
        }
        return freed;
    }

    /** Counts a write of a message that is held, and returns the memory that this adds to all writes. */
    public int beginWrite() {
        int added = original.heldBytes - original.writtenBytes;
        original.writers++;
        original.writtenBytes = original.heldBytes;
        return added;
    }

    /** Undoes {@link #beginWrite}, and returns the memory that this takes from all writes. */
    public int endWrite() {
        int freed = --original.writers == 0 ? original.writtenBytes : 0;
        original.writtenBytes -= freed;
        return freed;
    }

    private int memoryBytes() {
        long memory = OVERHEAD_BYTES + Heap.ofArray(envelope.memoryBytes());
        if (isLarge()) {
            // The encoding of a message from a log copies it.
            memory *= envelope.encoded().isEmpty() ? 2 : 1;
            for (Bytes form : payloadForms.values()) {
                memory += Heap.ofArray(form.size());
            }
        }
        return (int) Math.min(Integer.MAX_VALUE - COPY_BYTES, memory);
    }

    public Envelope envelope() {
        return envelope;
    }

    public long sequence() {
        return sequence;
    }

    public Kind kind() {
        return kind;
    }

    /** The id of this delivery, ascending within an acknowledged subscription; 0 without acknowledgements. */
    public long deliveryId() {
        return deliveryId;
    }

    /** The number of deliveries including this one; counted for acknowledged subscriptions only. */
    public int deliveries() {
        return deliveries;
    }

    public boolean fromPeer() {
        return fromPeer;
    }

    /** The type under which the delivery is counted. */
    public Meters.Delivered deliveryType() {
        return switch (kind) {
            case LIVE -> fromPeer ? Meters.Delivered.REMOTE : Meters.Delivered.LOCAL;
            case RETAINED -> Meters.Delivered.RETAINED;
            case REPLAYED -> Meters.Delivered.REPLAY;
        };
    }

    public long queuedNs() {
        return queuedNs;
    }

    /** The message as another member of the group would get it; null for a subscription without a group. */
    public Redelivery redelivery() {
        return redelivery;
    }

    /** Null unless the message is traced. */
    public Spans.Span span() {
        return span;
    }

    public String topic() {
        return envelope.topic();
    }

    /** The bytes that the message takes on the stream of a gRPC subscriber, in a frame of its own. */
    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public long expiresNs() {
        return envelope.expiresNs();
    }
}
