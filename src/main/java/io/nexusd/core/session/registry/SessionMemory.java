package io.nexusd.core.session.registry;

import io.nexusd.core.session.ack.AcknowledgedDeliveries;
import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.resume.CatchUp;
import io.nexusd.model.Settings;

/** What one session holds: it charges that, and gives it up when memory is short. Lives on the event loop of the sessions. */
final class SessionMemory {
    /** A subscriber that takes nothing for this time has stalled. */
    static final long STALLED_NS = 1_000_000_000L;

    private final QueueMemory memory;
    private final DeliveryQueue queue;
    private final Backlog backlog;
    private final CatchUp catchUp;

    /** Null for a subscription without acknowledgements. */
    private final AcknowledgedDeliveries acknowledged;

    private long chargedBytes;
    private boolean isHolder;
    private boolean isClosed;
    private long progress;
    private long progressNs;

    SessionMemory(
            QueueMemory memory,
            DeliveryQueue queue,
            Backlog backlog,
            CatchUp catchUp,
            AcknowledgedDeliveries acknowledged) {
        this.memory = memory;
        this.queue = queue;
        this.backlog = backlog;
        this.catchUp = catchUp;
        this.acknowledged = acknowledged;
    }

    /** Charges what the session does not share with others, given the size of its positions. The queues charge their messages. */
    void charge(long positionBytes) {
        long bytes = isClosed
                ? 0
                : positionBytes
                        + queue.arrayBytes()
                        + backlog.bytes()
                        + catchUp.bytes()
                        + catchUp.overheadBytes()
                        + (acknowledged == null ? 0 : acknowledged.ownBytes());
        memory.charge(bytes - chargedBytes);
        chargedBytes = bytes;
        if (isHolder != (!isClosed && weight() > 0)) {
            isHolder = !isHolder;
            memory.countHolder(isHolder ? 1 : -1);
        }
    }

    /** Releases everything, because the session has ended. */
    void close() {
        isClosed = true;
        charge(0);
    }

    /** The memory of the messages if no other subscription had them. */
    long weight() {
        return queue.weight() + backlog.bytes() + catchUp.bytes() + (acknowledged == null ? 0 : acknowledged.weight());
    }

    /** Notes the present value of a number that changes whenever the subscriber takes messages. */
    void watch(long presentProgress, long nowNs) {
        if (presentProgress != progress || !isHolder) {
            progress = presentProgress;
            progressNs = nowNs;
        }
    }

    boolean isStalled(long nowNs) {
        return nowNs - progressNs >= STALLED_NS;
    }

    /**
     * Drops messages until at most this {@link #weight} is left, as far as that is possible; returns their number.
     *
     * @param isStalled whether to give up messages that await their acknowledgement too
     */
    int shedTo(long bytes, Settings.BackpressurePolicy policy, boolean isStalled) {
        int dropped = queue.discardTo(queue.weight() - (weight() - bytes));
        if (policy == Settings.BackpressurePolicy.DROP_NEWEST) {
            dropped += queue.shedTo(queue.weight() - (weight() - bytes), policy);
        }
        if (acknowledged != null) {
            dropped += acknowledged.shedTo(acknowledged.weight() - (weight() - bytes), isStalled);
        }
        dropped += queue.shedTo(queue.weight() - (weight() - bytes), policy);
        int before = backlog.size();
        backlog.shed(weight() - bytes, lost -> queue.countLost(lost.topic()));
        return dropped + before - backlog.size();
    }
}
