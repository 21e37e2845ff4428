package io.nexusd.mesh.link;

import io.nexusd.bus.Routing.SubscriberCount;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.mesh.EnvelopeReceipt;
import io.nexusd.proto.mesh.LinkAck;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;

/**
 * The cumulative acknowledgements of one link. Those for which the peer does not wait are sent once in an interval, and at once after a
 * pause. Runs on meshapi's event loop.
 */
final class DelayedAcks {
    private static final long INTERVAL_MS = 50;
    /** The peer keeps what is not acknowledged. */
    private static final int MAX_BYTES = 128 * 1024;

    private final Vertx vertx;
    private final Consumer<LinkAck.Builder> link;
    /** The sequence number to acknowledge next; 0 for none. */
    private long dueSequence;

    private long dueBytes;
    private long sentMonoMs = MonotonicClock.nowMs() - INTERVAL_MS;
    private boolean isScheduled;
    private boolean mayDelay = true;

    DelayedAcks(Vertx vertx, Consumer<LinkAck.Builder> link) {
        this.vertx = vertx;
        this.link = link;
    }

    /** Acknowledges everything up to a frame of this size, within the interval. */
    void sendSoon(long sequence, int bytes) {
        dueSequence = Math.max(dueSequence, sequence);
        dueBytes += bytes;
        if (!mayDelay
                || dueBytes >= MAX_BYTES
                || (!isScheduled && MonotonicClock.nowMs() - sentMonoMs >= INTERVAL_MS)) {
            flush();
        } else if (!isScheduled) {
            isScheduled = true;
            vertx.setTimer(INTERVAL_MS, timer -> {
                isScheduled = false;
                flush();
            });
        }
    }

    /** Acknowledges everything up to a sequence number at once. */
    void send(long sequence, List<SubscriberCount> receipts) {
        LinkAck.Builder ack = LinkAck.newBuilder().setThroughSequence(Math.max(dueSequence, sequence));
        for (SubscriberCount receipt : receipts) {
            ack.addReceipts(EnvelopeReceipt.newBuilder()
                    .setSequence(receipt.receipt())
                    .setSubscribers(receipt.subscribers())
                    .setDropped(receipt.dropped()));
        }
        dueSequence = 0;
        dueBytes = 0;
        sentMonoMs = MonotonicClock.nowMs();
        link.accept(ack);
    }

    /** The link ends soon, and the peer would count what is not acknowledged as dropped. */
    void stopDelaying() {
        mayDelay = false;
        flush();
    }

    private void flush() {
        if (dueSequence != 0) {
            send(dueSequence, List.of());
        }
    }
}
