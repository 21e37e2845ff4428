package io.nexusd.client;

import io.nexusd.client.RetainedChange.Kind;
import io.nexusd.model.BoundedMap;
import io.nexusd.proto.sidecar.ChangeKind;
import io.nexusd.proto.sidecar.WatchRetainedResponse;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Applies the responses of successive watches to one map. One thread at a time changes the map, and any thread may read it. */
final class RetainedValues {
    private static final int MAX_CLEARED = 10_000;

    /** The order of versions on the nodes. */
    private static final Comparator<ReceivedMessage> BY_VERSION = Comparator.comparing(ReceivedMessage::publishedAt)
            .thenComparing(ReceivedMessage::sourceNode)
            .thenComparing(ReceivedMessage::id);

    private final Map<String, ReceivedMessage> values = new ConcurrentHashMap<>();

    /** The last removals, which a node that lags may not know yet. */
    private final Map<String, ReceivedMessage> cleared = new BoundedMap<>(MAX_CLEARED);

    /** The topics that the present watch has not named yet. */
    private Set<String> unconfirmed = new HashSet<>();

    private final Consumer<RetainedChange> listener;
    private boolean wasLoaded;

    /** When the last load ended, or the last change arrived. */
    private Instant changedAt = Instant.EPOCH;

    /** What that time was when the present watch began. Its node may lag, and send older values as changes too. */
    private Instant outdatedThrough = Instant.EPOCH;

    RetainedValues(Consumer<RetainedChange> listener) {
        this.listener = listener;
    }

    Map<String, ReceivedMessage> values() {
        return values;
    }

    /** A further watch begins. */
    void reload() {
        unconfirmed = new HashSet<>(values.keySet());
        outdatedThrough = changedAt;
    }

    void apply(WatchRetainedResponse response) {
        response.getChangesList()
                .forEach(change -> apply(
                        kindOf(change), message(change.getMessage()), change.getKind() == ChangeKind.CHANGE_CURRENT));
        if (response.getCaughtUp()) {
            for (String topic : List.copyOf(unconfirmed)) {
                remove(topic, values.get(topic).holder().isEmpty() ? Kind.CLEARED : Kind.LEFT);
            }
            unconfirmed = new HashSet<>();
            wasLoaded = true;
            changedAt = Instant.now();
            listener.accept(new RetainedChange(Kind.CAUGHT_UP, "", Optional.empty(), Optional.empty()));
        }
    }

    private Kind kindOf(io.nexusd.proto.sidecar.RetainedChange change) {
        return switch (change.getKind()) {
            case CHANGE_CURRENT -> wasLoaded ? Kind.SET : Kind.CURRENT;
            case CHANGE_EXPIRED -> Kind.EXPIRED;
            case CHANGE_EVICTED -> Kind.EVICTED;
            case CHANGE_LEFT -> Kind.LEFT;
            default -> change.getMessage().getPayload().isEmpty() ? Kind.CLEARED : Kind.SET;
        };
    }

    private void apply(Kind kind, ReceivedMessage message, boolean isCurrent) {
        String topic = message.topic();
        unconfirmed.remove(topic);
        ReceivedMessage known = values.get(topic);
        // A present value can end with its node, and no newer version follows then.
        ReceivedMessage floor =
                known == null ? cleared.get(topic) : known.holder().isEmpty() ? known : null;
        int order = floor == null ? 1 : BY_VERSION.compare(message, floor);
        // Timestamps of a hot topic run ahead of the clock, so only a value from before this watch is outdated.
        if (order < 0 && message.publishedAt().isAfter(outdatedThrough)) {
            order = 1;
        }
        changedAt = isCurrent ? changedAt : Instant.now();
        if (message.payload().length == 0) {
            if (order >= 0) {
                if (kind == Kind.CLEARED || kind == Kind.EXPIRED) {
                    cleared.put(topic, message);
                }
                remove(topic, kind);
            }
        } else if (order > 0) {
            cleared.remove(topic);
            values.put(topic, message);
            if (known == null || !repeats(message, known)) {
                listener.accept(new RetainedChange(kind, topic, Optional.of(message), Optional.ofNullable(known)));
            }
        }
    }

    private static boolean repeats(ReceivedMessage message, ReceivedMessage known) {
        return !known.holder().isEmpty()
                && Arrays.equals(message.payload(), known.payload())
                && message.contentType().equals(known.contentType())
                && message.headers().equals(known.headers());
    }

    private void remove(String topic, Kind kind) {
        ReceivedMessage previous = values.remove(topic);
        if (previous != null) {
            listener.accept(new RetainedChange(kind, topic, Optional.empty(), Optional.of(previous)));
        }
    }

    static ReceivedMessage message(io.nexusd.proto.sidecar.Message message) {
        MessageFields fields = new MessageFields(
                message.getMessageId(),
                message.getTopic(),
                message.getPayload().toByteArray(),
                message.getContentType(),
                message.getTimestampMs(),
                message.getSourceNodeId(),
                message.getCorrelationId(),
                message.getHeadersCount() == 0 ? Map.of() : Map.copyOf(message.getHeadersMap()),
                0,
                0,
                true,
                message.getTtlMs(),
                0);
        return new ReceivedMessage(ReceivedMessage.Kind.RETAINED, fields, Acknowledger.NONE);
    }
}
