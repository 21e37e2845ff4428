package io.nexusd.core.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/**
 * The messages of one subscription that were delivered and are not acknowledged, and those that wait for another delivery. All of them count
 * as in flight. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
final class InFlightMessages {
    private record Delivery(QueuedMessage message, long timeoutNs) {}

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
    private final long timeoutNs;
    private long lastDeliveryId;
    private long lastNumber;
    private long bytes;

    /**
     * No messages.
     *
     * @param timeoutMs the time in which a delivery has to be acknowledged; 0 for any
     */
    InFlightMessages(long timeoutMs) {
        timeoutNs = toNs(timeoutMs);
    }

    /** Converts a time that an application has chosen, so that its nanoseconds do not overflow. */
    static long toNs(long ms) {
        return Math.min(ms, TEN_YEARS_MS) * 1_000_000;
    }

    /** Adds a message that is delivered now; returns it as it is written, with its delivery id. */
    QueuedMessage deliver(QueuedMessage message, long nowNs) {
        QueuedMessage numbered = message.deliveredAs(++lastDeliveryId);
        delivered.put(lastDeliveryId, new Delivery(numbered, nowNs + timeoutNs));
        bytes += numbered.bytes();
        return numbered;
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
        List<QueuedMessage> messages = new ArrayList<>();
        Iterator<Delivery> oldestFirst = delivered.values().iterator();
        while (timeoutNs > 0 && oldestFirst.hasNext()) {
            Delivery next = oldestFirst.next();
            if (next.timeoutNs() - nowNs > 0) {
                break;
            }
            oldestFirst.remove();
            messages.add(removed(next));
        }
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
    List<QueuedMessage> removeExpired(long nowNs) {
        List<QueuedMessage> expired = new ArrayList<>(0);
        again.removeIf(waiting -> {
            QueuedMessage message = waiting.message();
            boolean isExpired = message.envelope().expiredAt(nowNs);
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
        return delivery.message();
    }
}
