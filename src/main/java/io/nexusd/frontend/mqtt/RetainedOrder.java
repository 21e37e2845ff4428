package io.nexusd.frontend.mqtt;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds the subscribers whose last message on a retained topic is older than one that they had before. Messages of two nodes arrive in any
 * order, and MQTT has no timestamps by which a client could tell. Does no I/O. Not thread-safe.
 */
final class RetainedOrder {
    /** The order is disturbed only among recent messages. */
    private static final int MAX_REMEMBERED = 32_768;

    /** An entry with its key, a topic of the largest size, and an id. */
    private static final int ENTRY_BYTES = 512;
    /** The newer message may be about to come again by itself. */
    private static final long SETTLE_NS = 300_000_000L;

    /**
     * A subscriber, by the key of its session, that needs the state of a topic once more.
     *
     * @param isCleared whether that state is the absence of a message
     */
    record Correction(String subscriber, String topic, boolean isCleared) {}

    private record Key(String subscriber, String topic) {}

    /** In the order of the store. */
    private record Version(long timestampMs, String source, String messageId, boolean isCleared) {
        boolean isNewerThan(Envelope message) {
            int order = Long.compare(timestampMs, message.timestampMs());
            order = order == 0 ? source.compareTo(message.source()) : order;
            return (order == 0 ? messageId.compareTo(message.messageId()) : order) > 0;
        }
    }

    private record Stale(boolean isCleared, long sinceNs) {}

    private final Map<Key, Version> newest;
    private final Map<Key, Stale> stale;

    RetainedOrder(long maxBytes) {
        int remembered = (int) Math.min(MAX_REMEMBERED, maxBytes / ENTRY_BYTES);
        newest = BoundedMap.leastRecentlyUsed(remembered);
        stale = new BoundedMap<>(remembered);
    }

    long bytes() {
        return (long) ENTRY_BYTES * (newest.size() + stale.size());
    }

    void clear() {
        newest.clear();
        stale.clear();
    }

    /** Notes that a subscriber gets a message that was published as a retained one. */
    void onSent(String subscriber, Envelope message, long nowNs) {
        Key key = new Key(subscriber, message.topic());
        Version known = newest.get(key);
        if (known != null && known.isNewerThan(message)) {
            stale.put(key, new Stale(known.isCleared(), nowNs));
        } else {
            newest.put(
                    key,
                    new Version(
                            message.timestampMs(),
                            message.source(),
                            message.messageId(),
                            message.payload().isEmpty()));
            stale.remove(key);
        }
    }

    /** Removes and returns the corrections that are due. Whatever the store has then counts as the newest. */
    List<Correction> takeDue(long nowNs) {
        List<Correction> due = new ArrayList<>(0);
        stale.entrySet().removeIf(entry -> {
            boolean isDue = nowNs - entry.getValue().sinceNs() >= SETTLE_NS;
            if (isDue) {
                newest.remove(entry.getKey());
                due.add(new Correction(
                        entry.getKey().subscriber(),
                        entry.getKey().topic(),
                        entry.getValue().isCleared()));
            }
            return isDue;
        });
        return due;
    }
}
