package io.nexusd.core.session.ack;

import io.nexusd.core.flow.CompactDeque;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The messages of one subscription that were delivered and are not acknowledged, and those that wait for another delivery. All of them count
 * as in flight. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
public final class InFlightMessages {
    /** One delivery. Its time limit and its count apply once a handler has started it. */
    private static final class Delivery {
        private final QueuedMessage undelivered;
        private final QueuedMessage message;
        private boolean isStarted;
        private long startedNs;
        private long deadlineNs;

        Delivery(QueuedMessage undelivered, long id) {
            this.undelivered = undelivered;
            message = undelivered.deliveredAs(id);
        }

        QueuedMessage message() {
            return message;
        }
    }

    /**
     * A delivery that has ended without a report of the application, whose handler may still be running.
     *
     * @param lease 0 unless it is a job
     */
    record Overdue(String messageId, long lease, Meters.Delivered type) {}

    /**
     * A message that is to be delivered again.
     *
     * @param number distinct and ascending, so that messages that are due at the same time keep their order
     */
    private record Again(QueuedMessage message, long dueNs, long number) implements Comparable<Again> {
        @Override
        public int compareTo(Again other) {
            return dueNs == other.dueNs ? Long.compare(number, other.number) : Long.signum(dueNs - other.dueNs);
        }
    }

    /** The objects of an outstanding delivery, and of one that is due again or overdue. */
    private static final int DELIVERY_BYTES = 160;

    private static final int ENTRY_BYTES = 64;
    private static final long TEN_YEARS_MS = 10L * 365 * 24 * 3600 * 1000;

    /** By delivery id, in ascending order. */
    private final Map<Long, Delivery> delivered = new LinkedHashMap<>();

    private final PriorityQueue<Again> again = new PriorityQueue<>();
    private final Map<Long, Overdue> overdue = new BoundedMap<>(AcknowledgementRules.MAX_IN_FLIGHT);
    /** Messages for a subscriber that is away. They follow those that are due again, and cost a reference each. */
    private final CompactDeque<QueuedMessage> parked = new CompactDeque<>();

    /** Messages that follow the pages of a stored session. They are parked when no page is left. */
    private final CompactDeque<QueuedMessage> deferred = new CompactDeque<>();

    private final QueueMemory memory;
    private final HandlerSlots slots;
    private final long timeoutNs;
    private Journal journal = Journal.NONE;
    private LongConsumer onJobEnded = startedNs -> {};
    private int started;
    private int jobs;
    private int expiring;
    /** An application that states no concurrency may work in order, so nothing times out while it completes its oldest deliveries. */
    private OptionalLong headMovedNs = OptionalLong.empty();

    private long lastDeliveryId;
    private long lastNumber;
    private long bytes;

    /**
     * No messages.
     *
     * @param timeoutMs the time in which a delivery has to be acknowledged; 0 for any
     */
    InFlightMessages(long timeoutMs, HandlerSlots slots, QueueMemory memory) {
        this.memory = memory;
        this.slots = slots;
        timeoutNs = toNs(timeoutMs);
    }

    /** Converts a time that an application has chosen, so that its nanoseconds do not overflow. */
    static long toNs(long ms) {
        return Math.min(ms, TEN_YEARS_MS) * 1_000_000;
    }

    public void keepIn(Journal newJournal) {
        journal = newJournal;
    }

    /** Sets what gets the time at which a job was started, when its delivery ends. */
    void onJobEnded(LongConsumer listener) {
        onJobEnded = listener;
    }

    void continueIdsAfter(long deliveryId) {
        lastDeliveryId = Math.max(lastDeliveryId, deliveryId);
    }

    /** Adds a message that is delivered now; returns it as it is written, with its delivery id. */
    QueuedMessage deliver(QueuedMessage message, long nowNs) {
        Delivery delivery = new Delivery(message, ++lastDeliveryId);
        if (started == delivered.size() && hasFreeHandler()) {
            start(delivery, nowNs);
        }
        delivered.put(lastDeliveryId, delivery);
        count(delivery.message);
        jobs += message.lease() == 0 ? 0 : 1;
        return delivery.message;
    }

    /** Adds a message that is delivered when its subscriber returns. */
    public void park(QueuedMessage message) {
        parked.add(message);
        count(message);
    }

    /** Orders the messages that wait for the return of their subscriber. */
    public void sortParked(Comparator<QueuedMessage> order) {
        for (CompactDeque<QueuedMessage> part : List.of(parked, deferred)) {
            List<QueuedMessage> sorted = part.view().stream().sorted(order).toList();
            part.view().clear();
            sorted.forEach(part::add);
        }
    }

    /** Adds a message that is delivered after the pages. */
    public void defer(QueuedMessage message) {
        deferred.add(message);
        count(message);
    }

    /** Moves the parked messages that meet a condition behind the pages. */
    public void deferParked(Predicate<QueuedMessage> condition) {
        List<QueuedMessage> later = new ArrayList<>();
        parked.view().removeIf(message -> condition.test(message) && later.add(message));
        if (!later.isEmpty()) {
            later.addAll(deferred.view());
            deferred.view().clear();
            later.forEach(deferred::add);
        }
    }

    /** Removes and returns the deferred messages that meet a condition. */
    public List<QueuedMessage> removeDeferred(Predicate<QueuedMessage> condition) {
        List<QueuedMessage> removed = new ArrayList<>();
        deferred.view().removeIf(message -> condition.test(message) && removed.add(message));
        removed.forEach(this::uncount);
        return removed;
    }

    /** No page is left. */
    public void parkDeferred() {
        while (!deferred.view().isEmpty()) {
            parked.add(deferred.view().remove());
        }
    }

    /** Whether new messages have to wait behind pages. */
    boolean defers() {
        return !journal.pages().isEmpty() || !deferred.view().isEmpty();
    }

    public int parked() {
        return parked.view().size();
    }

    public int deferred() {
        return deferred.view().size();
    }

    /** Removes the first deferred messages, of approximately this {@linkplain QueueMemory#weight weight}. */
    public List<QueuedMessage> takeDeferred(long weight) {
        return take(deferred.view(), weight, message -> true);
    }

    /** The same for the last parked messages, as far as they meet a condition. */
    public List<QueuedMessage> takeParked(long weight, Predicate<QueuedMessage> condition) {
        return take(parked.view().reversed(), weight, condition).reversed();
    }

    private List<QueuedMessage> take(Deque<QueuedMessage> from, long weight, Predicate<QueuedMessage> condition) {
        List<QueuedMessage> taken = new ArrayList<>();
        for (long left = weight; left > 0 && !from.isEmpty() && condition.test(from.element()); ) {
            QueuedMessage message = from.remove();
            uncount(message);
            taken.add(message);
            left -= QueueMemory.weight(message.bytes(), 1);
        }
        return taken;
    }

    /** Whether a further delivery would wait behind one that has failed before. */
    boolean isBusyWithRepetition() {
        return !(started == delivered.size() && hasFreeHandler())
                && delivered.values().stream().anyMatch(delivery -> delivery.undelivered.deliveries() > 0);
    }

    private boolean hasFreeHandler() {
        return started + overdue.size() < slots.running();
    }

    private void start(Delivery delivery, long nowNs) {
        delivery.isStarted = true;
        delivery.startedNs = nowNs;
        delivery.deadlineNs = nowNs + timeoutNs;
        started++;
    }

    /** The id of the oldest outstanding delivery, 0 for none. */
    long oldestId() {
        return delivered.isEmpty() ? 0 : delivered.keySet().iterator().next();
    }

    /** Starts the deliveries for which a report has freed handlers, given the {@link #oldestId} before it. */
    void onReported(long oldestBefore, long nowNs) {
        if (!slots.areStated() && oldestBefore != oldestId()) {
            headMovedNs = OptionalLong.of(nowNs);
        }
        for (Iterator<Delivery> all = delivered.values().iterator(); started < delivered.size() && hasFreeHandler(); ) {
            Delivery next = all.next();
            if (!next.isStarted) {
                start(next, nowNs);
            }
        }
    }

    /** Restarts the time limit of a delivery; false if it is not outstanding. */
    boolean extend(long deliveryId, long limitMs, long nowNs) {
        Delivery delivery = delivered.get(deliveryId);
        if (delivery == null) {
            return false;
        }
        if (!delivery.isStarted) {
            start(delivery, nowNs);
        }
        delivery.deadlineNs = nowNs + (limitMs == 0 ? timeoutNs : toNs(limitMs));
        return true;
    }

    /** Gives the deliveries up to an id at least their usual time from now. Undoes the later ones, and returns their messages. */
    List<QueuedMessage> keepThrough(long deliveryId, long nowNs) {
        List<QueuedMessage> later = new ArrayList<>();
        for (Delivery delivery : List.copyOf(delivered.values())) {
            long id = delivery.message.deliveryId();
            if (id > deliveryId) {
                later.add(release(id));
            } else if (!delivery.isStarted || delivery.deadlineNs - nowNs < timeoutNs) {
                extend(id, 0, nowNs);
            }
        }
        return later;
    }

    /** The lease of the job of a delivery; 0 if it is no job, or not outstanding. */
    long leaseOf(long deliveryId) {
        Delivery delivery = delivered.get(deliveryId);
        return delivery == null ? 0 : delivery.message.lease();
    }

    /** The same, also for an overdue delivery. */
    long lastLeaseOf(long deliveryId) {
        Overdue late = overdue.get(deliveryId);
        return late == null ? leaseOf(deliveryId) : late.lease();
    }

    /** The outstanding deliveries of some leases. */
    List<QueuedMessage> withLeases(Set<Long> leases) {
        return delivered.values().stream()
                .map(Delivery::message)
                .filter(message -> leases.contains(message.lease()))
                .toList();
    }

    /** Removes the started jobs that meet a condition, and passes each on with the milliseconds that it has left. */
    void removeRunning(Predicate<QueuedMessage> condition, long nowNs, BiConsumer<QueuedMessage, Long> receiver) {
        for (Delivery delivery : List.copyOf(delivered.values())) {
            if (delivery.isStarted && delivery.message.lease() != 0 && condition.test(delivery.message)) {
                receiver.accept(
                        remove(delivery.message.deliveryId()), Math.max(0, delivery.deadlineNs - nowNs) / 1_000_000);
            }
        }
    }

    /** Undoes a delivery. Returns the message as it was before, or null if the delivery is not outstanding. */
    QueuedMessage release(long deliveryId) {
        Delivery delivery = delivered.get(deliveryId);
        return remove(deliveryId) == null ? null : delivery.undelivered;
    }

    /** Undoes the deliveries that were not started, and forgets the overdue ones, because their stream has ended. */
    List<QueuedMessage> releaseUnstarted() {
        overdue.clear();
        List<Long> ids = delivered.entrySet().stream()
                .filter(entry -> !entry.getValue().isStarted)
                .map(Map.Entry::getKey)
                .toList();
        return ids.stream().map(this::release).toList();
    }

    /** Undoes every delivery. The messages are due again, before those that were waiting for another delivery. */
    void requeue(long nowNs) {
        List<QueuedMessage> messages = new ArrayList<>();
        List.copyOf(delivered.keySet()).forEach(id -> messages.add(release(id)));
        messages.addAll(drainAgain());
        messages.forEach(message -> redeliver(message, nowNs));
    }

    /** Puts the messages that are due again into the order of their publication, whichever delivery has ended first. */
    public void sortDue(long nowNs) {
        List<QueuedMessage> due = new ArrayList<>();
        while (!again.isEmpty() && again.peek().dueNs() - nowNs <= 0) {
            due.add(pollAgain());
        }
        due.sort(Comparator.comparingLong(message -> message.envelope().number()));
        due.forEach(message -> redeliver(message, nowNs));
    }

    /** Null if the delivery is not overdue. */
    Overdue removeOverdue(long deliveryId) {
        return overdue.remove(deliveryId);
    }

    List<Long> overdueThrough(long deliveryId) {
        return deliveryId == 0
                ? List.of()
                : overdue.keySet().stream().filter(id -> id <= deliveryId).toList();
    }

    /** Removes a message that waits for another delivery; null if there is none. */
    QueuedMessage removeWaiting(String messageId) {
        for (Again waiting : again) {
            if (waiting.message().envelope().messageId().equals(messageId)) {
                again.remove(waiting);
                uncount(waiting.message());
                return waiting.message();
            }
        }
        return null;
    }

    /** Removes a message that waits for another delivery or has got one, because it was acknowledged late; null if there is none. */
    QueuedMessage removeRepetition(String messageId) {
        QueuedMessage waiting = removeWaiting(messageId);
        if (waiting != null) {
            return waiting;
        }
        return delivered.values().stream()
                .map(Delivery::message)
                .filter(message -> message.envelope().messageId().equals(messageId))
                .findFirst()
                .map(this::markOverdue)
                .orElse(null);
    }

    /** Ends a delivery whose handler goes on; returns null if the delivery is not outstanding. */
    QueuedMessage markOverdue(long deliveryId) {
        Delivery delivery = delivered.get(deliveryId);
        return delivery == null ? null : markOverdue(delivery.message);
    }

    private QueuedMessage markOverdue(QueuedMessage message) {
        overdue.put(
                message.deliveryId(),
                new Overdue(message.envelope().messageId(), message.lease(), message.deliveryType()));
        return remove(message.deliveryId());
    }

    /** The number of further deliveries that the application takes. */
    int freeSlots() {
        return slots.window() - delivered.size() - (slots.areStated() ? overdue.size() : 0);
    }

    public boolean hasDelivered() {
        return !delivered.isEmpty();
    }

    /** The number of outstanding deliveries that are jobs. */
    int jobs() {
        return jobs;
    }

    /** Removes a delivered message; returns null if the delivery is not outstanding. */
    QueuedMessage remove(long deliveryId) {
        Delivery delivery = delivered.remove(deliveryId);
        return delivery == null ? null : removed(delivery);
    }

    /** Removes the delivered messages up to and including this delivery. */
    List<QueuedMessage> removeThrough(long deliveryId) {
        List<QueuedMessage> messages = new ArrayList<>();
        Iterator<Map.Entry<Long, Delivery>> oldestFirst = delivered.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<Long, Delivery> next = oldestFirst.next();
            if (next.getKey() > deliveryId) {
                break;
            }
            oldestFirst.remove();
            messages.add(removed(next.getValue()));
        }
        return messages;
    }

    /** Removes the delivered messages whose time for an acknowledgement has passed. */
    List<QueuedMessage> removeTimedOut(long nowNs) {
        if (timeoutNs == 0
                || started == 0
                || (headMovedNs.isPresent() && nowNs - headMovedNs.getAsLong() < timeoutNs)) {
            return List.of();
        }
        List<QueuedMessage> messages = delivered.values().stream()
                .filter(one -> one.isStarted && one.deadlineNs - nowNs <= 0)
                .map(Delivery::message)
                .toList();
        messages.forEach(this::markOverdue);
        return messages;
    }

    /** Makes a message wait until it is due for another delivery. */
    void redeliver(QueuedMessage message, long dueNs) {
        again.add(new Again(message, dueNs, ++lastNumber));
        count(message);
    }

    /** Removes the next message that is due for another delivery; null if there is none. It may have expired. */
    QueuedMessage pollDue(long nowNs) {
        Again next = again.peek();
        if (next == null || next.dueNs() - nowNs > 0) {
            return pollParked();
        }
        return pollAgain();
    }

    private QueuedMessage pollParked() {
        QueuedMessage message = parked.view().poll();
        if (message != null) {
            uncount(message);
        }
        return message;
    }

    /** Whether the next message that waits for a delivery is large, and not being written to another subscriber. */
    boolean isNextLarge() {
        QueuedMessage next =
                again.isEmpty() ? parked.view().peek() : again.peek().message();
        return next != null && next.isLargeAndUnwritten();
    }

    /** Removes the oldest message that is no job, and waits for a delivery unless {@code evenDelivered}; null if there is none. */
    QueuedMessage shedOldest(boolean evenDelivered) {
        if (evenDelivered && delivered.size() > jobs) {
            for (Map.Entry<Long, Delivery> entry : delivered.entrySet()) {
                if (entry.getValue().message.lease() == 0) {
                    return remove(entry.getKey());
                }
            }
        }
        if (again.isEmpty() && parked.view().isEmpty()) {
            return takeDeferred(1).stream().findFirst().orElse(null);
        }
        return again.isEmpty() ? pollParked() : pollAgain();
    }

    private QueuedMessage pollAgain() {
        QueuedMessage message = again.remove().message();
        uncount(message);
        return message;
    }

    /** Removes the expired messages among those that wait for a delivery. */
    List<QueuedMessage> removeExpired(long nowNs, Predicate<QueuedMessage> isKept) {
        compact();
        if (expiring == 0) {
            return List.of();
        }
        List<QueuedMessage> expired = new ArrayList<>(0);
        again.removeIf(waiting -> waiting.message().envelope().expiredAt(nowNs)
                && !isKept.test(waiting.message())
                && expired.add(waiting.message()));
        parked.view().removeIf(message -> message.envelope().expiredAt(nowNs) && expired.add(message));
        deferred.view().removeIf(message -> message.envelope().expiredAt(nowNs) && expired.add(message));
        expired.forEach(this::uncount);
        return Collections.unmodifiableList(expired);
    }

    /** Returns the memory of messages that have left. */
    public void compact() {
        parked.compact();
        deferred.compact();
    }

    /** Removes all messages: the delivered ones first, then those that wait for another delivery. */
    List<QueuedMessage> drain() {
        List<QueuedMessage> messages = removeThrough(Long.MAX_VALUE);
        messages.addAll(drainAgain());
        parkDeferred();
        while (!parked.view().isEmpty()) {
            messages.add(pollParked());
        }
        compact();
        return messages;
    }

    private List<QueuedMessage> drainAgain() {
        List<QueuedMessage> messages = new ArrayList<>();
        while (!again.isEmpty()) {
            messages.add(pollAgain());
        }
        return messages;
    }

    /** The first message of each of its parts. */
    public Stream<QueuedMessage> heads() {
        return Stream.of(
                        delivered.values().stream().map(Delivery::message).findFirst(),
                        Optional.ofNullable(again.peek()).map(Again::message),
                        parked.view().stream()
                                .filter(message -> message.kind() != QueuedMessage.Kind.RETAINED)
                                .findFirst())
                .flatMap(Optional::stream);
    }

    /** The lowest number in flight of each origin. */
    Map<String, Long> lowestNumbers() {
        Map<String, Long> lowest = new HashMap<>();
        Stream.of(
                        delivered.values().stream().map(Delivery::message),
                        again.stream().map(Again::message),
                        parked.view().stream(),
                        deferred.view().stream())
                .flatMap(messages -> messages)
                .filter(message -> message.envelope().number() != 0 && message.kind() != QueuedMessage.Kind.RETAINED)
                .forEach(message -> lowest.merge(
                        message.envelope().source(), message.envelope().number(), Math::min));
        journal.pages().addLowestNumbers(lowest);
        return lowest;
    }

    int size() {
        return delivered.size() + again.size() + parked() + deferred();
    }

    /** The memory of the entries, without their messages. */
    long ownBytes() {
        return (long) DELIVERY_BYTES * delivered.size()
                + (long) ENTRY_BYTES * (again.size() + 2 * overdue.size())
                + parked.arrayBytes()
                + deferred.arrayBytes();
    }

    private void count(QueuedMessage message) {
        bytes += message.bytes();
        expiring += message.expiresNs() == Envelope.NEVER ? 0 : 1;
        memory.onAdded(message);
        journal.add(message);
    }

    private void uncount(QueuedMessage message) {
        bytes -= message.bytes();
        expiring -= message.expiresNs() == Envelope.NEVER ? 0 : 1;
        memory.onRemoved(message);
        journal.remove(message.envelope());
    }

    /** The size of all messages on the stream. */
    long bytes() {
        return bytes;
    }

    private QueuedMessage removed(Delivery delivery) {
        uncount(delivery.message());
        started -= delivery.isStarted ? 1 : 0;
        jobs -= delivery.message.lease() == 0 ? 0 : 1;
        if (delivery.isStarted && delivery.message.lease() != 0) {
            onJobEnded.accept(delivery.startedNs);
        }
        return delivery.message();
    }
}
