package io.nexusd.core.session.resume;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The retained messages that can reach a subscription twice after an interruption: from the store of a node, and from an origin log. Each
 * is delivered once, and one from the store never after a newer one. Not thread-safe.
 */
final class LateRetained {
    private static final int MAX_TOPICS = 10_000;

    private record Version(long timestampMs, String messageId, boolean isFromStore) {}

    private record Deferred(Envelope envelope, Kind kind) {}

    private final Map<String, Version> newest = new BoundedMap<>(MAX_TOPICS);
    /** At most one for each topic of the store. */
    private final Map<String, Deferred> deferred = new LinkedHashMap<>();

    /** Notes a message that a catch-up delivers. */
    void onMerged(Envelope message) {
        if (message.retain()) {
            newest.put(message.topic(), new Version(message.timestampMs(), message.messageId(), false));
        }
    }

    /** Whether a message of a log came from the store, and no other one on its topic has followed. */
    boolean wasDelivered(Envelope message) {
        Version known = message.retain() ? newest.remove(message.topic()) : null;
        return known != null && known.isFromStore() && known.messageId().equals(message.messageId());
    }

    /** Notes a message of the store; false if the subscription has it, or a newer one. */
    boolean deliver(Envelope message) {
        Version known = newest.get(message.topic());
        if (known != null
                && !known.isFromStore()
                && (known.timestampMs() > message.timestampMs()
                        || known.messageId().equals(message.messageId()))) {
            return false;
        }
        newest.put(message.topic(), new Version(message.timestampMs(), message.messageId(), true));
        return true;
    }

    /** Keeps a message of the store until the catch-up ends. */
    void defer(Envelope message, Kind kind) {
        deferred.merge(
                message.topic(),
                new Deferred(message, kind),
                (one, other) -> one.envelope().timestampMs() > message.timestampMs() ? one : other);
    }

    List<QueuedMessage> takeDeferred(long nowNs) {
        List<QueuedMessage> due = new ArrayList<>();
        for (Deferred one : deferred.values()) {
            if (deliver(one.envelope())) {
                due.add(new QueuedMessage(one.envelope(), 0, one.kind(), false, nowNs));
            }
        }
        deferred.clear();
        return due;
    }
}
