package io.nexusd.core.session;

import io.nexusd.model.BoundedMap;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The messages of one subscription that were delivered and are not acknowledged, and those that wait for another delivery. All of them count
 * as in flight. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
final class InFlightMessages {
    /** One delivery. Its time limit and its count apply once a handler has started it. */
    private static final class Delivery {
        private final QueuedMessage undelivered;
        private final QueuedMessage message;
        private boolean isStarted;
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

    private static final long TEN_YEARS_MS = 10L * 365 * 24 * 3600 * 1000;

    /** By delivery id, in ascending order. */
    private final Map<Long, Delivery> delivered = new LinkedHashMap<>();

    private final PriorityQueue<Again> again = new PriorityQueue<>();
    private final Map<Long, Overdue> overdue = new BoundedMap<>(AcknowledgementRules.MAX_IN_FLIGHT);
    private final HandlerSlots slots;
    private final long timeoutNs;
    private int started;
    private int jobs;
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
    InFlightMessages(long timeoutMs, HandlerSlots slots) {
        this.slots = slots;
        timeoutNs = toNs(timeoutMs);
    }

    /** Converts a time that an application has chosen, so that its nanoseconds do not overflow. */
    static long toNs(long ms) {
        return Math.min(ms, TEN_YEARS_MS) * 1_000_000;
    }

    /** Adds a message that is delivered now; returns it as it is written, with its delivery id. */
    QueuedMessage deliver(QueuedMessage message, long nowNs) {
        Delivery delivery = new Delivery(message, ++lastDeliveryId);
        if (started == delivered.size() && hasFreeHandler()) {
            start(delivery, nowNs);
        }
        delivered.put(lastDeliveryId, delivery);
        bytes += message.bytes();
        jobs += message.lease() == 0 ? 0 : 1;
        return delivery.message;
    }

    private boolean hasFreeHandler() {
        return started + overdue.size() < slots.running();
    }

    private void start(Delivery delivery, long nowNs) {
        delivery.isStarted = true;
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
        messages.addAll(drain());
        messages.forEach(message -> redeliver(message, nowNs));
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

    /** Removes a message that waits for another delivery or has got one, because it was acknowledged late; null if there is none. */
    QueuedMessage removeRepetition(String messageId) {
        for (Again waiting : again) {
            if (waiting.message().envelope().messageId().equals(messageId)) {
                again.remove(waiting);
                bytes -= waiting.message().bytes();
                return waiting.message();
            }
        }
        return delivered.values().stream()
                .map(Delivery::message)
                .filter(message -> message.envelope().messageId().equals(messageId))
                .findFirst()
                .map(this::markOverdue)
                .orElse(null);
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
        bytes += message.bytes();
    }

    /** Removes the next message that is due for another delivery; null if there is none. It may have expired. */
    QueuedMessage pollDue(long nowNs) {
        Again next = again.peek();
        if (next == null || next.dueNs() - nowNs > 0) {
            return null;
        }
        again.remove();
        bytes -= next.message().bytes();
        return next.message();
    }

    /** Removes the expired messages among those that wait for another delivery. */
    List<QueuedMessage> removeExpired(long nowNs, Predicate<QueuedMessage> isKept) {
        List<QueuedMessage> expired = new ArrayList<>(0);
        again.removeIf(waiting -> {
            QueuedMessage message = waiting.message();
            boolean isExpired = message.envelope().expiredAt(nowNs) && !isKept.test(message);
            if (isExpired) {
                bytes -= message.bytes();
                expired.add(message);
            }
            return isExpired;
        });
        return expired;
    }

    /** Removes all messages: the delivered ones first, then those that wait for another delivery. */
    List<QueuedMessage> drain() {
        List<QueuedMessage> messages = removeThrough(Long.MAX_VALUE);
        while (!again.isEmpty()) {
            messages.add(again.remove().message());
        }
        bytes = 0;
        return messages;
    }

    /** The lowest number in flight of each origin. */
    Map<String, Long> lowestNumbers() {
        Map<String, Long> lowest = new HashMap<>();
        Stream.concat(
                        delivered.values().stream().map(Delivery::message),
                        again.stream().map(Again::message))
                .filter(message -> message.envelope().number() != 0 && message.kind() != QueuedMessage.Kind.RETAINED)
                .forEach(message -> lowest.merge(
                        message.envelope().source(), message.envelope().number(), Math::min));
        return lowest;
    }

    int size() {
        return delivered.size() + again.size();
    }

    /** The size of all messages on the stream. */
    long bytes() {
        return bytes;
    }

    private QueuedMessage removed(Delivery delivery) {
        bytes -= delivery.message().bytes();
        started -= delivery.isStarted ? 1 : 0;
        jobs -= delivery.message.lease() == 0 ? 0 : 1;
        return delivery.message();
    }
}
