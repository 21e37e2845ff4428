package io.nexusd.core.flow;

import io.nexusd.model.QueueFill;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The queue of one receiver, a subscriber or a peer, bounded by number and bytes. Owns the elements and the producers that wait for room.
 * An element that was taken out with {@link #take} counts until it is settled, so that a receiver that acknowledges has one limit for
 * what waits and what is in flight. An element larger than the byte limit is accepted when the queue holds nothing else. Times are those
 * of {@link System#nanoTime}. Not thread-safe.
 *
 * @param <E> the type of the elements
 */
public final class BoundedQueue<E extends BoundedQueue.Element> {
    /** The deadline of an element that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** An element of a queue. */
    public interface Element {
        /** Its size by which the queue is bounded; always the same. */
        int bytes();

        /** The time at which it expires, or {@link #NEVER}. */
        long expiresNs();
    }

    /** The producer of an element that waits for room. */
    @FunctionalInterface
    public interface WaitingProducer {
        /**
         * The element waits no longer. Called exactly once.
         *
         * @param evicted whether older elements were dropped to make room for it
         */
        void onReleased(boolean evicted);
    }

    /** The reason why an element does not reach its receiver. */
    public enum Loss {
        DROPPED,
        EXPIRED
    }

    /** The decision whether a dropped or expired element can be recovered later; such an element is not counted as lost. */
    @FunctionalInterface
    public interface Recovery<E> {
        boolean recovers(E element, Loss loss);
    }

    /** The memory that several queues share. */
    public interface Ledger<E> {
        default void onAdded(E element) {}

        default void onRemoved(E element) {}

        /** Whether a queue with this content holds more than its share of memory that is short. */
        default boolean isCrowded(long bytes, int elements) {
            return false;
        }

        /** The bytes that a queue with this content can count on keeping. */
        default long byteShare(long bytes) {
            return Long.MAX_VALUE;
        }
    }

    /** The outcome of an offer. */
    public enum Offered {
        QUEUED,
        /** The element, or older ones in its favor, were dropped to keep the limits. */
        DROPPED,
        /** The element waits for room, and its producer with it. */
        BLOCKED
    }

    /** Numbers of lost elements. */
    public record Losses(long dropped, long expired) {}

    private final SiftedDeque<E> queue = new SiftedDeque<>();
    private final WaitingElements<E> waiting = new WaitingElements<>();
    private final LossCounter<E> losses = new LossCounter<>();
    private Ledger<E> ledger;

    /** Null if no element is worth less than another. */
    private Predicate<E> isDiscardable;

    private int limit;
    private long byteLimit;
    /** Those of the queue and in flight. */
    private long bytes;

    private int inFlight;

    /** The number of elements with a lifetime. */
    private int expiring;
    /** The number of steps that elements have made towards the receiver since the start. */
    private long progress;

    public BoundedQueue(int limit, long byteLimit) {
        this(limit, byteLimit, new Ledger<>() {});
    }

    public BoundedQueue(int limit, long byteLimit, Ledger<E> ledger) {
        this.ledger = ledger;
        this.limit = limit;
        this.byteLimit = byteLimit;
    }

    public void recoverWith(Recovery<E> newRecovery) {
        losses.recoverWith(newRecovery);
    }

    /** Replaces the ledger of a queue that is still empty. */
    public void setLedger(Ledger<E> newLedger) {
        ledger = newLedger;
    }

    /** Names the elements that give way first under every policy, and that never displace one of the others. */
    public void discardFirst(Predicate<E> condition) {
        isDiscardable = condition;
    }

    /**
     * Adds an element, or applies the policy when there is no room.
     *
     * @param waitUntilNs the time until which it may wait for room under the policy {@code block}
     * @param producer notified when the element no longer waits; null if the producer cannot wait, in which case {@code block} drops the
     *     oldest element
     */
    public Offered offer(E element, BackpressurePolicy policy, long waitUntilNs, WaitingProducer producer) {
        if (offerIfRoom(element)) {
            return Offered.QUEUED;
        }
        if (policy == BackpressurePolicy.DROP_NEWEST) {
            if (isDiscardable(element) || !waiting.isEmpty() || !discardFor(element)) {
                losses.countDropped(element);
            } else {
                add(element);
            }
            return Offered.DROPPED;
        }
        boolean mayWait = policy == BackpressurePolicy.BLOCK && producer != null;
        if (mayWait && waiting.offer(element, waitUntilNs, producer)) {
            return Offered.BLOCKED;
        }
        // Waiting elements are older, so they enter the queue before this one.
        while (!waiting.isEmpty()) {
            admitByEviction();
        }
        return addByEviction(element) ? Offered.DROPPED : Offered.QUEUED;
    }

    /** Adds an element whatever the limits are. Its owner bounds such elements in another way. */
    public void addBeyondLimits(E element) {
        while (!waiting.isEmpty()) {
            admitByEviction();
        }
        add(element);
    }

    /** Adds an element if it need not wait; returns whether it was added. */
    public boolean offerIfRoom(E element) {
        boolean isAccepted = accepts(element);
        if (isAccepted) {
            add(element);
        }
        return isAccepted;
    }

    /** Removes and returns the next element that has not expired, and admits waiting ones; null when the queue is empty. */
    public E poll(long nowNs) {
        while (true) {
            if (queue.isEmpty()) {
                admit(nowNs);
            }
            E first = queue.poll();
            if (first == null) {
                return null;
            }
            uncount(first);
            admit(nowNs);
            if (!isExpired(first, nowNs)) {
                progress++;
                return first;
            }
            losses.countExpired(first);
        }
    }

    /** Returns the next element that has not expired, and admits waiting ones to an empty queue; null when there is none. */
    public E peek(long nowNs) {
        while (true) {
            if (queue.isEmpty()) {
                admit(nowNs);
            }
            E first = queue.peek();
            if (first == null || !isExpired(first, nowNs)) {
                return first;
            }
            queue.poll();
            uncount(first);
            losses.countExpired(first);
        }
    }

    /** Removes the element that {@link #peek} has returned. It is in flight, and counts, until it is settled. */
    public E take() {
        E first = queue.poll();
        inFlight++;
        progress++;
        return first;
    }

    /** Frees the room of an element in flight, which has reached its receiver. */
    public void settle(E element) {
        inFlight--;
        progress++;
        uncount(element);
    }

    /** Frees the room of an element in flight, which has expired before it reached its receiver. */
    public void settleExpired(E element) {
        settle(element);
        losses.countExpired(element);
    }

    /** Admits waiting elements while there is room, and drops those that have expired. */
    public void admit(long nowNs) {
        while (!waiting.isEmpty()) {
            E first = waiting.peek().element();
            boolean isLate = isExpired(first, nowNs);
            if (!isLate && !hasRoomFor(first)) {
                return;
            }
            WaitingProducer producer = waiting.remove().producer();
            if (isLate) {
                losses.countExpired(first);
            } else {
                add(first);
            }
            producer.onReleased(false);
        }
    }

    /**
     * As {@link #admit}. Also admits the elements that have waited long enough, and drops the oldest ones for them. Returns whether any
     * still wait.
     */
    public boolean admitOverdue(long nowNs) {
        admit(nowNs);
        while (!waiting.isEmpty() && waiting.peek().untilNs() - nowNs <= 0) {
            admitByEviction();
        }
        return !waiting.isEmpty();
    }

    /** Ends the wait of all elements without room. They displace the oldest ones, or are dropped under the policy {@code drop-newest}. */
    public void endWaiting(BackpressurePolicy policy) {
        while (!waiting.isEmpty()) {
            if (policy == BackpressurePolicy.DROP_NEWEST
                    && !hasRoomFor(waiting.peek().element())) {
                WaitingElements.Waiting<E> refused = waiting.remove();
                losses.countDropped(refused.element());
                refused.producer().onReleased(true);
            } else {
                admitByEviction();
            }
        }
    }

    /** Drops the expired elements, those in flight excepted, and admits waiting ones. */
    public void removeExpired(long nowNs) {
        queue.compact();
        if (expiring == 0) {
            admit(nowNs);
            return;
        }
        // Not with an iterator, whose removals each move a part of the queue.
        queue.removeIf(element -> {
            boolean expired = isExpired(element, nowNs);
            if (expired) {
                uncount(element);
                losses.countExpired(element);
            }
            return expired;
        });
        admit(nowNs);
    }

    /** Removes the elements that match, waiting ones included, and returns them in order. */
    public List<E> removeIf(Predicate<E> condition) {
        List<E> removed = new ArrayList<>();
        queue.removeIf(element -> {
            boolean matches = condition.test(element);
            if (matches) {
                removed.add(element);
                uncount(element);
            }
            return matches;
        });
        waiting.moveTo(removed, condition);
        return removed;
    }

    /**
     * Removes and returns all elements in order, and releases the waiting producers. Elements in flight are not returned, and count no
     * longer.
     */
    public List<E> drain() {
        List<E> elements = queue.drain();
        elements.forEach(ledger::onRemoved);
        bytes = 0;
        expiring = 0;
        inFlight = 0;
        waiting.moveTo(elements, element -> true);
        return elements;
    }

    /** Changes the limits. Elements above them stay until {@link #dropExcess} or the next offer that needs room. */
    public void setLimits(int elements, long byteCount) {
        limit = elements;
        byteLimit = byteCount;
    }

    /** Drops the oldest elements that are above the limits. */
    public void dropExcess() {
        while (!queue.isEmpty() && (held() > limit || (bytes > byteLimit && held() > 1))) {
            dropOldest();
        }
    }

    /** Drops discardable elements, the oldest first, until a condition is met or none is left; returns their number. */
    public int discard(BooleanSupplier isEnough) {
        int dropped = 0;
        while (!isEnough.getAsBoolean() && discardOldest()) {
            dropped++;
        }
        return dropped;
    }

    /** Drops elements by a policy until a condition is met or none is left; returns their number. */
    public int shed(BackpressurePolicy policy, BooleanSupplier isEnough) {
        int dropped = discard(isEnough);
        for (; !queue.isEmpty() && !isEnough.getAsBoolean(); dropped++) {
            E element = policy == BackpressurePolicy.DROP_NEWEST ? queue.pollLast() : queue.poll();
            uncount(element);
            losses.countDropped(element);
        }
        queue.compact();
        return dropped;
    }

    /** Counts an element that the receiver has lost elsewhere, so that it is reported with the others. */
    public void countLost() {
        losses.countLost();
    }

    /** The memory of the references to the elements. */
    public long arrayBytes() {
        return queue.arrayBytes();
    }

    /** Whether more than half of the queue is full, with what is in flight, or it holds more than its share of memory that is short. */
    public boolean isFilling() {
        return held() > Math.max(1, limit / 2) || bytes > byteLimit / 2 || ledger.isCrowded(bytes, held());
    }

    /** Whether an element would be queued at once, under any policy. */
    public boolean accepts(E element) {
        return waiting.isEmpty() && hasRoomFor(element);
    }

    /** Whether elements wait for room. */
    public boolean isBlocked() {
        return !waiting.isEmpty();
    }

    /** A number that changes whenever the receiver takes or acknowledges an element. */
    public long progress() {
        return progress;
    }

    /** Notes that the receiver has taken something from another source, while these elements wait behind it. */
    public void noteProgress() {
        progress++;
    }

    /** The losses since the last call. */
    public Losses takeLosses() {
        return losses.takeUnreported();
    }

    /** Whether there are losses that {@link #takeLosses} has not returned yet. */
    public boolean hasLosses() {
        return losses.hasUnreported();
    }

    /** The number of elements dropped since the start, expired ones excluded. */
    public long dropped() {
        return losses.dropped();
    }

    /** The number of elements that have expired since the start. */
    public long expired() {
        return losses.expired();
    }

    /** The element that has been in the queue for the longest time, null when the queue is empty. */
    public E oldest() {
        return queue.peek();
    }

    /** The number of elements in the queue, in flight and waiting for room. */
    public int size() {
        return held() + waiting.size();
    }

    /** The bytes of the elements in the queue, in flight and waiting for room. */
    public long bytes() {
        return bytes + waiting.bytes();
    }

    /** The full share of the queue, 0 to 1. */
    public double fill() {
        return fill(effectiveByteLimit());
    }

    /** The same under another limit of bytes. */
    public double fill(long maxBytes) {
        return QueueFill.of(size(), limit, bytes(), maxBytes);
    }

    /** The limit of bytes, or less if the shared memory ends earlier. */
    public long effectiveByteLimit() {
        return Math.min(byteLimit, ledger.byteShare(bytes));
    }

    public int limit() {
        return limit;
    }

    public long byteLimit() {
        return byteLimit;
    }

    private int held() {
        return queue.size() + inFlight;
    }

    private boolean hasRoomFor(E element) {
        int held = held();
        return held < limit && (held == 0 || bytes + element.bytes() <= byteLimit);
    }

    private void admitByEviction() {
        WaitingElements.Waiting<E> first = waiting.remove();
        boolean evicted = addByEviction(first.element());
        first.producer().onReleased(evicted);
    }

    /** Adds an element at the cost of the oldest; where all others are in flight, the element itself is dropped. */
    private boolean addByEviction(E element) {
        boolean evicts = !hasRoomFor(element);
        boolean mayDisplace = !discardFor(element) && !isDiscardable(element);
        while (mayDisplace && !hasRoomFor(element) && !queue.isEmpty()) {
            dropOldest();
        }
        if (hasRoomFor(element)) {
            add(element);
        } else {
            losses.countDropped(element);
        }
        return evicts;
    }

    private void add(E element) {
        queue.add(element);
        bytes += element.bytes();
        expiring += element.expiresNs() == NEVER ? 0 : 1;
        ledger.onAdded(element);
    }

    private void uncount(E element) {
        bytes -= element.bytes();
        expiring -= element.expiresNs() == NEVER ? 0 : 1;
        ledger.onRemoved(element);
    }

    private void dropOldest() {
        if (!discardOldest()) {
            drop(queue.poll());
        }
    }

    private boolean isDiscardable(E element) {
        return isDiscardable != null && isDiscardable.test(element);
    }

    /** Returns whether there is room for the element afterwards. */
    private boolean discardFor(E element) {
        boolean hasRoom = hasRoomFor(element);
        while (!hasRoom && discardOldest()) {
            hasRoom = hasRoomFor(element);
        }
        return hasRoom;
    }

    private boolean discardOldest() {
        E oldest = isDiscardable == null ? null : queue.pollOldest(isDiscardable);
        if (oldest != null) {
            drop(oldest);
        }
        return oldest != null;
    }

    private void drop(E element) {
        uncount(element);
        losses.countDropped(element);
    }

    private static boolean isExpired(BoundedQueue.Element element, long nowNs) {
        long expiresNs = element.expiresNs();
        return expiresNs != NEVER && expiresNs - nowNs <= 0;
    }
}
