package io.nexusd.core.session.queue;

import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.flow.BoundedQueue.Loss;
import io.nexusd.core.flow.ProducerThrottle;
import io.nexusd.core.session.Notice.BackpressureWarning;
import io.nexusd.core.session.Notice.BackpressureWarning.Cause;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The live messages for one subscriber that are not written yet, and the producers that wait for it. Counts every lost message, and creates
 * the warnings for the subscriber. Not thread-safe.
 */
public final class DeliveryQueue implements BackpressureMonitor.Receiver {
    private static final long WARNING_INTERVAL_NS = 1_000_000_000L;

    /** How long the size at which the queue was shed counts as its limit. Encoded forms take memory too, so that size can be far below the share. */
    private static final long SHED_LIMIT_NS = 10_000_000_000L;

    private final BoundedQueue<QueuedMessage> queue;
    private final ProducerThrottle throttle;
    private final Meters meters;
    /** The limit that the application has chosen, at most that of the daemon. */
    private final int ownLimit;

    private final BooleanSupplier stalled;
    private final BoundedQueue.Recovery<QueuedMessage> recovery;
    private Predicate<QueuedMessage> isAdmitted = message -> true;
    private long warnedNs;
    private long shedAtBytes;
    private long shedNs;
    private boolean lostWhileStalled;

    /**
     * An empty queue.
     *
     * @param ownLimit the maximum number of messages that the application has chosen, 0 for that of the daemon
     * @param stalled whether the stream of the subscriber accepts nothing at present
     * @param recovery decides whether a lost message is recovered later, and is not counted as lost
     */
    public DeliveryQueue(
            int limit,
            long byteLimit,
            int ownLimit,
            Meters meters,
            QueueMemory memory,
            BooleanSupplier stalled,
            BoundedQueue.Recovery<QueuedMessage> recovery) {
        this.ownLimit = ownLimit == 0 ? Integer.MAX_VALUE : ownLimit;
        this.meters = meters;
        this.stalled = stalled;
        queue = new BoundedQueue<>(Math.min(this.ownLimit, limit), byteLimit, memory);
        this.recovery = recovery;
        queue.recoverWith(this::recovers);
        throttle = new ProducerThrottle(queue);
    }

    /** Reports the messages to a journal too. To be called while the queue is empty. */
    public void keepIn(Journal journal, QueueMemory memory) {
        queue.setLedger(new BoundedQueue.Ledger<>() {
            @Override
            public void onAdded(QueuedMessage message) {
                memory.onAdded(message);
                journal.add(message);
            }

            @Override
            public void onRemoved(QueuedMessage message) {
                memory.onRemoved(message);
                journal.remove(message.envelope());
            }

            @Override
            public boolean isCrowded(long bytes, int messages) {
                return memory.isCrowded(bytes, messages);
            }
        });
    }

    /** See {@link BoundedQueue#addBeyondLimits}. */
    public void addBeyondLimits(QueuedMessage message) {
        queue.addBeyondLimits(message);
    }

    /** Queues a message if there is room for it; returns whether there was. */
    public boolean offerIfRoom(QueuedMessage message) {
        return queue.offerIfRoom(message);
    }

    /**
     * Queues a message. When there is no room, it waits with its producer while producers wait for the subscriber; otherwise the policy
     * applies.
     */
    public BoundedQueue.Offered offer(
            QueuedMessage message,
            Settings.BackpressurePolicy ownPolicy,
            int blockTimeoutMs,
            BoundedQueue.WaitingProducer producer,
            long nowNs) {
        long waitUntilNs = nowNs + blockTimeoutMs * 1_000_000L;
        Settings.BackpressurePolicy policy = producer == null ? ownPolicy : throttle.policyOfWaiting(ownPolicy, nowNs);
        return queue.offer(message, policy, waitUntilNs, producer);
    }

    /** Moves messages of approximately the given size to the list. */
    public void pollTo(List<QueuedMessage> ready, int maxBytes, long nowNs) {
        int bytes = 0;
        while (bytes < maxBytes) {
            QueuedMessage message = poll(nowNs);
            if (message == null) {
                return;
            }
            ready.add(message);
            bytes += message.bytes();
        }
    }

    /** Removes and returns the next message; null when there is none. */
    public QueuedMessage poll(long nowNs) {
        QueuedMessage message = queue.poll(nowNs);
        while (message != null && !isAdmitted.test(message)) {
            message = queue.poll(nowNs);
        }
        return message;
    }

    /** Sets the last check of each polled message. It accounts for those that it refuses. */
    public void admitBy(Predicate<QueuedMessage> check) {
        isAdmitted = check;
    }

    /** Names the messages that are dropped before any other. */
    public void discardFirst(Predicate<QueuedMessage> isDiscardable) {
        queue.discardFirst(isDiscardable);
    }

    /** As {@link #shedTo}, but drops only discardable messages. */
    public int discardTo(long bytes) {
        return queue.discard(() -> weight() <= bytes);
    }

    /** Removes the messages up to a number of their origins, for a subscriber that takes them together with older ones. */
    public List<QueuedMessage> takeThrough(long number) {
        queue.noteProgress();
        return queue.removeIf(message -> message.envelope().number() <= number);
    }

    /** Null when the queue is empty. */
    public QueuedMessage oldest() {
        return queue.oldest();
    }

    /** Removes and returns all messages, and releases all producers. */
    public List<QueuedMessage> drain() {
        List<QueuedMessage> messages = queue.drain();
        throttle.release();
        return messages;
    }

    /** Releases all producers. Their waiting messages displace the oldest ones. */
    public void releaseWaiting() {
        queue.endWaiting(Settings.BackpressurePolicy.DROP_OLDEST);
        throttle.release();
    }

    /** Whether more than half of the queue is full. */
    public boolean isFilling() {
        return queue.isFilling();
    }

    /** Whether no message waits. */
    public boolean isEmpty() {
        return queue.size() == 0;
    }

    /** The throttle of the producers, who wait while the queue is filling up and the subscriber takes messages. */
    public ProducerThrottle throttle() {
        return throttle;
    }

    @Override
    public boolean releaseProducers(long nowNs) {
        boolean throttled = throttle.update(nowNs);
        boolean waiting = queue.admitOverdue(nowNs);
        return throttled || waiting;
    }

    /** Drops the expired messages. */
    public void removeExpired(long nowNs) {
        queue.removeExpired(nowNs);
    }

    /** Changes the limits. The messages above them stay until {@link #dropExcess}. */
    public void setLimits(int messages, long bytes) {
        queue.setLimits(Math.min(ownLimit, messages), bytes);
    }

    /** Drops the oldest messages that are above the limits. */
    public void dropExcess() {
        queue.dropExcess();
    }

    /** Drops messages until at most this {@link #weight} is left; returns their number. */
    public int shedTo(long bytes, Settings.BackpressurePolicy policy) {
        long before = queue.bytes();
        int dropped = queue.shed(policy, () -> weight() <= bytes);
        if (dropped > 0) {
            shedAtBytes = before;
            shedNs = System.nanoTime();
        }
        return dropped;
    }

    /** Counts a message that the subscriber has lost before or after this queue, and adds it to the next warning. */
    public void countLost(String topic) {
        meters.dropped(Meters.Dropped.QUEUE_FULL, topic, 1);
        lostWhileStalled |= stalled.getAsBoolean();
        queue.countLost();
    }

    /** The memory of the messages if no other subscription had them. */
    public long weight() {
        return QueueMemory.weight(queue.bytes(), queue.size());
    }

    public long arrayBytes() {
        return queue.arrayBytes();
    }

    /** Resets the interval between warnings; the first warning of a stream may be sent at once. */
    public void resetWarning(long nowNs) {
        warnedNs = nowNs - WARNING_INTERVAL_NS;
    }

    /** Whether there are losses to report to the subscriber, at most once a second. */
    public boolean isWarningDue(long nowNs) {
        return queue.hasLosses() && nowNs - warnedNs >= WARNING_INTERVAL_NS;
    }

    /** The losses since the last warning. */
    public BackpressureWarning warning(long nowNs) {
        BoundedQueue.Losses losses = queue.takeLosses();
        Cause cause = losses.dropped() == 0 ? Cause.TTL_EXPIRED : lostWhileStalled ? Cause.SLOW_CONSUMER : Cause.BURST;
        QueuedMessage oldest = queue.oldest();
        long oldestAgeMs = oldest == null ? 0 : (nowNs - oldest.queuedNs()) / 1_000_000;
        warnedNs = nowNs;
        lostWhileStalled = false;
        return new BackpressureWarning(
                losses.dropped(), losses.expired(), queue.size(), queue.limit(), cause, oldestAgeMs);
    }

    public int size() {
        return queue.size();
    }

    public int limit() {
        return queue.limit();
    }

    public long bytes() {
        return queue.bytes();
    }

    public long effectiveByteLimit() {
        boolean wasShed = shedAtBytes > 0 && System.nanoTime() - shedNs < SHED_LIMIT_NS;
        return Math.min(queue.effectiveByteLimit(), wasShed ? shedAtBytes : Long.MAX_VALUE);
    }

    public double fill() {
        return queue.fill(effectiveByteLimit());
    }

    public long byteLimit() {
        return queue.byteLimit();
    }

    /** Removes the losses that were not reported to the subscriber yet; returns their number. */
    public long takeLosses() {
        BoundedQueue.Losses losses = queue.takeLosses();
        return losses.dropped() + losses.expired();
    }

    /** The number of messages dropped since the start, expired ones excluded. */
    public long dropped() {
        return queue.dropped();
    }

    /** The number of messages that have expired since the start. */
    public long expired() {
        return queue.expired();
    }

    /** Returns whether a dropped or expired message is recovered later; counts it as lost otherwise. */
    private boolean recovers(QueuedMessage message, Loss loss) {
        if (recovery.recovers(message, loss)) {
            return true;
        }
        if (loss == Loss.EXPIRED) {
            meters.dropped(Meters.Dropped.EXPIRED, message.topic(), 1);
        } else {
            meters.dropped(Meters.Dropped.QUEUE_FULL, message.topic(), 1);
            lostWhileStalled |= stalled.getAsBoolean();
        }
        return false;
    }
}
