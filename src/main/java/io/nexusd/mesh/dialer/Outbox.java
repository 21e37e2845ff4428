package io.nexusd.mesh.dialer;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Spans;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The messages for one peer: those that were sent and are not acknowledged, those of them to be sent again over the next link, and those
 * that were never sent. All of them count against the limits of the queue. A message gets its sequence number when it is first sent, and
 * keeps it. Not thread-safe.
 */
public final class Outbox {
    /** A batch ends when it holds this many messages or bytes. */
    static final int BATCH_MESSAGES = 1024;

    /** With its framing, a full batch fits the arrays that links use again. */
    static final int BATCH_BYTES = 176 * 1024;

    /** Acknowledgements may wait while the queue has at most this many bytes, and at most one part in this many of its limits. */
    private static final int UNHURRIED_BYTES = 64 * 1024;

    private static final int UNHURRIED_DIVISOR = 16;

    /**
     * Messages of consecutive sequence numbers, in order.
     *
     * @param ackMayWait whether the peer may delay their acknowledgement
     */
    public record Batch(long firstSequence, List<Entry> entries, int bytes, boolean ackMayWait) {}

    /** A message for the peer. */
    public static final class Entry implements BoundedQueue.Element {
        public final Envelope envelope;
        /** The encoded form, shared by all peers. */
        public final EncodedEnvelope encoded;
        /** Whether the message is for the peer's subscriptions without a group. */
        final boolean direct;
        /** The groups of which the message is for one member each. */
        final List<String> sharedFilters;

        final int hops;
        /** How often members of the groups received the message without acknowledging it. */
        final int deliveries;
        /** Ends with the acknowledgement of the peer; null unless the message is traced. */
        private Spans.Span span;
        /** The number under which the router expects the outcome, 0 for none. */
        private long receipt;

        private long sequence;

        Entry(
                Envelope envelope,
                EncodedEnvelope encoded,
                boolean direct,
                List<String> sharedFilters,
                int hops,
                int deliveries) {
            this.envelope = envelope;
            this.encoded = encoded;
            this.direct = direct;
            this.sharedFilters = sharedFilters;
            this.hops = hops;
            this.deliveries = deliveries;
        }

        /** Sets the span that ends with the acknowledgement of the peer. */
        void tracedBy(Spans.Span newSpan) {
            span = newSpan;
        }

        /** Makes the outcome of the message known to the router. */
        void confirmedAs(long newReceipt) {
            receipt = newReceipt;
        }

        long receipt() {
            return receipt;
        }

        long sequence() {
            return sequence;
        }

        @Override
        public int bytes() {
            return encoded.size();
        }

        @Override
        public long expiresNs() {
            return envelope.expiresNs();
        }
    }

    /** Holds the messages that were never sent, and the room of all others. */
    private final BoundedQueue<Entry> queue;

    private final Deque<Entry> sent = new ArrayDeque<>();
    private final Deque<Entry> again = new ArrayDeque<>();
    private final NoteQueue notes = new NoteQueue();
    private long nextSequence;
    private long sentBytes;
    /** Whether the peer may delay the acknowledgement of the last batch. A window must not wait for that. */
    private boolean isAckDelayed;
    /** The acknowledged messages whose outcome the router expects, until {@link #takeConfirmed}. */
    private List<Entry> confirmed = List.of();

    Outbox(int limitMessages, long limitBytes, long nextSequence) {
        queue = new BoundedQueue<>(limitMessages, limitBytes);
        this.nextSequence = nextSequence;
    }

    /** The queue of the messages that were never sent. Those that were sent are in flight for it. */
    BoundedQueue<Entry> queue() {
        return queue;
    }

    NoteQueue notes() {
        return notes;
    }

    /** Returns the note to send next, or null when there is none or a batch comes first. New notes precede new messages. */
    NoteQueue.Numbered nextNote(long nowNs) {
        while (!again.isEmpty() && again.peekFirst().envelope.expiredAt(nowNs)) {
            queue.settleExpired(again.pollFirst());
        }
        if (notes.nextAgain() < (again.isEmpty() ? Long.MAX_VALUE : again.peekFirst().sequence)) {
            return notes.takeAgain();
        }
        return again.isEmpty() && notes.hasUnsent() ? notes.takeUnsent(nextSequence++) : null;
    }

    /** Whether further messages have to wait for an acknowledgement. Repeated ones do not, since notes cannot overtake them. */
    boolean isWindowFull(long windowBytes) {
        return again.isEmpty() && !sent.isEmpty() && sentBytes >= windowBytes && !isAckDelayed;
    }

    /** Returns the next batch to send, or null when there is none. Expired messages are left out. */
    Batch nextBatch(long nowNs) {
        List<Entry> entries = new ArrayList<>();
        int batchBytes = 0;
        long first = 0;
        boolean ackMayWait = queue.size() <= queue.limit() / UNHURRIED_DIVISOR
                && queue.bytes() <= Math.min(UNHURRIED_BYTES, queue.byteLimit() / UNHURRIED_DIVISOR);
        while (entries.size() < BATCH_MESSAGES) {
            boolean repeats = !again.isEmpty();
            Entry entry = repeats ? again.peekFirst() : queue.peek(nowNs);
            if (entry == null || (!repeats && notes.hasUnsent())) {
                break;
            }
            if (repeats && entry.envelope.expiredAt(nowNs)) {
                queue.settleExpired(again.pollFirst());
                continue;
            }
            long sequence = entry.sequence == 0 ? nextSequence : entry.sequence;
            // An expired message leaves a gap in the numbers, which ends a batch.
            boolean gap = !entries.isEmpty() && sequence != first + entries.size();
            boolean full = !entries.isEmpty() && batchBytes + entry.bytes() > BATCH_BYTES;
            if (gap || full) {
                break;
            }
            if (entries.isEmpty()) {
                first = sequence;
            }
            entry.sequence = sequence;
            nextSequence = Math.max(nextSequence, sequence + 1);
            entries.add(repeats ? again.pollFirst() : queue.take());
            batchBytes += entry.bytes();
            // If the peer dies, an unacknowledged message of a group goes to a second member.
            ackMayWait &= entry.receipt == 0 && entry.span == null && entry.sharedFilters.isEmpty();
            sent.addLast(entry);
            sentBytes += entry.bytes();
        }
        if (entries.isEmpty()) {
            return null;
        }
        isAckDelayed = ackMayWait;
        return new Batch(first, entries, batchBytes, ackMayWait);
    }

    /** The peer has received everything up to and including the number; returns how many messages that newly settles. */
    int acknowledge(long throughSequence) {
        notes.acknowledge(throughSequence);
        long before = queue.bytes();
        int settled = settle(sent, throughSequence);
        sentBytes -= before - queue.bytes();
        return settled;
    }

    /**
     * A new link is up: what the peer has received is settled, the rest of what was sent is to be sent again.
     *
     * @param lastReceivedSequence the last sequence number that the peer has received
     * @return how many messages were settled
     */
    int relink(long lastReceivedSequence) {
        int settled = acknowledge(lastReceivedSequence);
        for (Iterator<Entry> newestFirst = sent.descendingIterator(); newestFirst.hasNext(); ) {
            again.addFirst(newestFirst.next());
        }
        sent.clear();
        sentBytes = 0;
        notes.relink(lastReceivedSequence);
        settled += settle(again, lastReceivedSequence);
        nextSequence = Math.max(nextSequence, lastReceivedSequence + 1);
        return settled;
    }

    /** Removes and returns every message that is not acknowledged, in order, and releases the producers that wait for room. */
    List<Entry> takeAll() {
        List<Entry> all = new ArrayList<>(queue.size());
        all.addAll(sent);
        all.addAll(again);
        sent.clear();
        sentBytes = 0;
        again.clear();
        all.addAll(queue.drain());
        return all;
    }

    /** Removes and returns the acknowledged messages whose outcome the router expects. */
    List<Entry> takeConfirmed() {
        List<Entry> taken = confirmed;
        confirmed = List.of();
        return taken;
    }

    /** The number that the next message sent for the first time gets. */
    long nextSequence() {
        return nextSequence;
    }

    private int settle(Deque<Entry> entries, long throughSequence) {
        int settled = 0;
        while (!entries.isEmpty() && entries.peekFirst().sequence <= throughSequence) {
            Entry entry = entries.pollFirst();
            queue.settle(entry);
            if (entry.span != null) {
                entry.span.end();
            }
            if (entry.receipt != 0) {
                confirmed = confirmed.isEmpty() ? new ArrayList<>() : confirmed;
                confirmed.add(entry);
            }
            settled++;
        }
        return settled;
    }
}
