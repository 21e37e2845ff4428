package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Topic;
import java.util.HashMap;
import java.util.Map;

/**
 * The retained messages of the mesh for which this node has no room. It must not say that their topics have none. Beyond {@link #MAX_TOPICS}
 * the node no longer knows which topics these are, and doubts all. Not thread-safe.
 */
final class MissingValues {
    static final int MAX_TOPICS = 256;

    /** The reason that readers get. */
    static final String LAG = "it has no room for all of them (retained.max-bytes, or its memory)";

    private record Missing(Version version, long expiresNs) {}

    private final Map<String, Missing> byTopic = new HashMap<>();
    private boolean hasUnlisted;
    private long smallestBytes = Long.MAX_VALUE;

    void add(Envelope message) {
        smallestBytes = Math.min(smallestBytes, message.memoryBytes());
        if (byTopic.size() < MAX_TOPICS) {
            byTopic.put(message.topic(), new Missing(RetainedStore.version(message), message.expiresNs()));
        } else {
            hasUnlisted = true;
        }
    }

    /** The version that is missing on a topic, or null. */
    Version get(String topic) {
        Missing missing = byTopic.get(topic);
        return missing == null ? null : missing.version();
    }

    void remove(String topic) {
        byTopic.remove(topic);
    }

    void removePresentValuesOf(String host) {
        byTopic.values()
                .removeIf(missing -> missing.version().source().equals(host)
                        && PresentValues.isMarked(missing.version().messageId()));
    }

    void reap(long nowNs) {
        byTopic.values().removeIf(missing -> missing.expiresNs() != Envelope.NEVER && missing.expiresNs() - nowNs <= 0);
    }

    /** Forgets all, before the node fetches the messages again. */
    void clear() {
        byTopic.clear();
        hasUnlisted = false;
        smallestBytes = Long.MAX_VALUE;
    }

    boolean isEmpty() {
        return !hasUnlisted && byTopic.isEmpty();
    }

    boolean hasUnlisted() {
        return hasUnlisted;
    }

    /** The number of missing messages, or a lower bound of it. */
    int size() {
        return byTopic.size() + (hasUnlisted ? 1 : 0);
    }

    /** The least room with which fetching again can help. */
    long smallestBytes() {
        return smallestBytes;
    }

    /** Whether a missing message may match a topic or a filter. */
    boolean mayMatch(String filter) {
        return hasUnlisted
                || (Topic.hasWildcard(filter)
                        ? byTopic.keySet().stream().anyMatch(topic -> Topic.matches(filter, topic))
                        : byTopic.containsKey(filter));
    }
}
