package io.nexusd.bridge.route;

import io.nexusd.client.RetainedVersion;
import io.nexusd.model.BoundedMap;
import java.util.Map;
import java.util.Optional;

/**
 * The newest version on each topic that is in a table, or on its way there. Of a topic that is forgotten because there are too many, the
 * message is written again. Not thread-safe.
 */
final class StoredVersions {
    private static final int MAX_TOPICS = 200_000;

    /** A version; {@code isRead} unless it is only known to be on its way to the table. */
    private record Stored(long timestampMs, int idHash, boolean isRead) {}

    private Map<String, Stored> current = BoundedMap.leastRecentlyUsed(MAX_TOPICS);
    /** The versions since the table is read again, or the current ones. */
    private Map<String, Stored> next = current;

    /** The topics whose last record is older than an earlier one, with the time of that. */
    private final Map<String, Long> overwritten = new BoundedMap<>(MAX_TOPICS);

    /** Begins to read the table again, which may have lost records. */
    void restart() {
        next = BoundedMap.leastRecentlyUsed(MAX_TOPICS);
    }

    /** Notes that the table is read completely. */
    void complete() {
        current = next;
        // The comparison that follows writes them again.
        overwritten.clear();
    }

    /** Adds a version that is to be written; returns whether it is newer than the one before. */
    boolean add(String topic, RetainedVersion version) {
        return add(topic, new Stored(version.timestampMs(), version.id().hashCode(), false));
    }

    /** Adds the version of the next record of the table; returns whether it is newer than the one before. */
    boolean read(String topic, RetainedVersion version) {
        Stored read = new Stored(version.timestampMs(), version.id().hashCode(), true);
        Stored known = next.get(topic);
        if (isReplaced(known, read.timestampMs())) {
            // An engine keeps the last record of a key, whatever its time.
            overwritten.putIfAbsent(topic, known.timestampMs());
            current.put(topic, read);
            next.put(topic, read);
            return false;
        }
        overwritten.computeIfPresent(topic, (_, lostMs) -> lostMs > read.timestampMs() ? lostMs : null);
        return add(topic, read);
    }

    /** Whether the table has a record of a topic with a later time. */
    boolean isReplaced(String topic, long timestampMs) {
        return isReplaced(current.get(topic), timestampMs);
    }

    private static boolean isReplaced(Stored known, long timestampMs) {
        return known != null && known.isRead() && known.timestampMs() > timestampMs;
    }

    /** The topic that has lacked its newest record the longest, with the time of that record. */
    Optional<Map.Entry<String, Long>> firstOverwritten() {
        return overwritten.entrySet().stream().findFirst().map(Map.Entry::copyOf);
    }

    private boolean add(String topic, Stored added) {
        boolean isNewer = add(current, topic, added);
        if (next != current) {
            add(next, topic, added);
        }
        return isNewer;
    }

    /** Forgets the version of a topic, so that its next message is written. */
    void forget(String topic) {
        current.remove(topic);
        next.remove(topic);
    }

    private static boolean add(Map<String, Stored> versions, String topic, Stored added) {
        Stored known = versions.get(topic);
        // Which of two versions of one millisecond is the newer one is left to the daemon.
        boolean isNewer = known == null
                || added.timestampMs() > known.timestampMs()
                || (added.timestampMs() == known.timestampMs() && added.idHash() != known.idHash());
        if (isNewer || (added.isRead() && added.timestampMs() == known.timestampMs())) {
            versions.put(topic, added);
        }
        return isNewer;
    }
}
