package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * The tombstones of retained messages that were cleared or have expired. They keep an older copy on another node from returning. Bounded by
 * time and by number; the oldest tombstone is removed first. Not thread-safe.
 */
final class RetainedTombstones {
    /** Longer than a partition of the network is expected to last. */
    static final long KEEP_NS = 3_600_000_000_000L;

    /** A node with a disk may return with its messages after a much longer time. */
    static final long KEEP_LONG_NS = 30 * 24 * KEEP_NS;

    static final int MAX_TOMBSTONES = 100_000;

    /** The approximate memory of a tombstone. */
    static final int BYTES = 300;

    private record Tombstone(Version version, long createdNs) {}

    private final LinkedHashMap<String, Tombstone> byTopic = new LinkedHashMap<>();
    private Consumer<String> watcher = topic -> {};
    private int keptLong;

    void watch(Consumer<String> newWatcher) {
        watcher = newWatcher;
    }

    /** Keeps this many of the newest tombstones for {@link #KEEP_LONG_NS}. */
    void keepLong(int count) {
        keptLong = count;
    }

    int size() {
        return byTopic.size();
    }

    /** Adds a tombstone in place of the message of this version. */
    void add(Version version, long nowNs) {
        Version clearing =
                new Version(version.topic(), version.timestampMs(), version.source(), version.messageId(), true);
        remove(version.topic());
        byTopic.put(version.topic(), new Tombstone(clearing, nowNs));
        watcher.accept(version.topic());
        if (byTopic.size() > MAX_TOMBSTONES) {
            remove(byTopic.keySet().iterator().next());
        }
    }

    /** Removes the tombstone of a topic that has a message again. */
    void remove(String topic) {
        if (byTopic.remove(topic) != null) {
            watcher.accept(topic);
        }
    }

    /** The version of the tombstone of a topic, or null. */
    Version get(String topic) {
        Tombstone tombstone = byTopic.get(topic);
        return tombstone == null ? null : tombstone.version();
    }

    /** The versions of all tombstones, the oldest first. */
    List<Version> versions() {
        return byTopic.values().stream().map(Tombstone::version).toList();
    }

    /** Removes old tombstones. */
    void reap(long nowNs) {
        while (!byTopic.isEmpty()) {
            Tombstone oldest = byTopic.values().iterator().next();
            if (nowNs - oldest.createdNs() <= (byTopic.size() > keptLong ? KEEP_NS : KEEP_LONG_NS)) {
                return;
            }
            remove(oldest.version().topic());
        }
    }
}
