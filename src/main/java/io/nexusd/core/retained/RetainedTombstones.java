package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import io.nexusd.model.PresentValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The tombstones of retained messages that were cleared or have expired. They keep an older copy on another node from returning. Bounded by
 * time, number and memory; the oldest tombstone is removed first. Not thread-safe.
 */
final class RetainedTombstones {
    /** Longer than a partition of the network is expected to last. */
    static final long KEEP_NS = 3_600_000_000_000L;

    /** A node with a disk may return with its messages after a much longer time. */
    static final long KEEP_LONG_NS = 30 * 24 * KEEP_NS;

    static final int MAX_TOMBSTONES = 100_000;

    /** The approximate memory of a tombstone without its topic. */
    static final int BYTES = 300;

    /** {@link PresenceChecks} stands in for those that are forgotten, so few are enough. */
    private static final int MAX_DEPARTURES = 4096;

    private record Tombstone(Version version, long createdNs) {}

    private final LinkedHashMap<String, Tombstone> byTopic = new LinkedHashMap<>();

    /** The ends of present values. They are not stored, and clients that come and go must not displace the other tombstones. */
    private final Map<String, Tombstone> departures = new LinkedHashMap<>();

    /** The latest timestamp of a departure that is forgotten. */
    private long forgottenMs = Long.MIN_VALUE;

    private Consumer<String> watcher = topic -> {};
    private long keepNs = KEEP_NS;
    private long maxBytes = Long.MAX_VALUE;

    /** The memory of the tombstones that are no departures. */
    private long lastingBytes;

    void watch(Consumer<String> newWatcher) {
        watcher = newWatcher;
    }

    /** Keeps the tombstones that are no departures for {@link #KEEP_LONG_NS}. */
    void keepLong() {
        keepNs = KEEP_LONG_NS;
    }

    /** Sets the most memory for the tombstones that are no departures. */
    void limit(long bytes) {
        maxBytes = bytes;
    }

    long bytes() {
        return lastingBytes + (long) BYTES * departures.size();
    }

    private static int bytesOf(String topic) {
        return BYTES + topic.length();
    }

    /** Adds a tombstone in place of the message of this version, or a departure in place of a present value. */
    void add(Version version, long nowNs) {
        Version clearing =
                new Version(version.topic(), version.timestampMs(), version.source(), version.messageId(), true);
        removeFor(version);
        if (PresentValues.isMarked(version.messageId())) {
            departures.put(version.topic(), new Tombstone(clearing, nowNs));
            if (departures.size() > MAX_DEPARTURES) {
                forgetOldestDeparture();
            }
            return;
        }
        byTopic.put(version.topic(), new Tombstone(clearing, nowNs));
        lastingBytes += bytesOf(version.topic());
        watcher.accept(version.topic());
        while (byTopic.size() > MAX_TOMBSTONES || lastingBytes > maxBytes) {
            removeLasting(byTopic.firstEntry().getKey());
        }
    }

    private void forgetOldestDeparture() {
        Tombstone oldest = departures.remove(departures.keySet().iterator().next());
        forgottenMs = Math.max(forgottenMs, oldest.version().timestampMs());
    }

    /** Whether the departure of a value of this time may be forgotten. */
    boolean mayHaveForgotten(long timestampMs) {
        return timestampMs <= forgottenMs;
    }

    /**
     * Removes what a newer version of a topic replaces. A present value and its departure leave the lasting tombstone in place, because
     * they end much earlier and are not stored.
     */
    void removeFor(Version newer) {
        departures.remove(newer.topic());
        if (!PresentValues.isMarked(newer.messageId())) {
            removeLasting(newer.topic());
        }
    }

    private void removeLasting(String topic) {
        if (byTopic.remove(topic) != null) {
            lastingBytes -= bytesOf(topic);
            watcher.accept(topic);
        }
    }

    /** The version of the newest tombstone of a topic, which may be a departure, or null. */
    Version get(String topic) {
        Tombstone departure = departures.get(topic);
        return departure == null ? lasting(topic) : departure.version();
    }

    /** The version of the tombstone of a topic that is no departure, or null. */
    Version lasting(String topic) {
        Tombstone tombstone = byTopic.get(topic);
        return tombstone == null ? null : tombstone.version();
    }

    /** The versions of all tombstones, the oldest first, and then those of the departures. */
    List<Version> versions() {
        return Stream.concat(byTopic.values().stream(), departures.values().stream())
                .map(Tombstone::version)
                .toList();
    }

    /** Removes old tombstones. */
    void reap(long nowNs) {
        while (!departures.isEmpty()
                && nowNs - departures.values().iterator().next().createdNs() > KEEP_NS) {
            forgetOldestDeparture();
        }
        while (!byTopic.isEmpty() && nowNs - byTopic.firstEntry().getValue().createdNs() > keepNs) {
            removeLasting(byTopic.firstEntry().getKey());
        }
    }
}
