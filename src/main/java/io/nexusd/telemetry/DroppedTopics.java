package io.nexusd.telemetry;

import io.nexusd.telemetry.Meters.Dropped;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The numbers of dropped messages by topic and reason, for the topics that have lost messages most recently. Further topics are forgotten;
 * their messages remain in the counters of {@link Meters}. A label for each topic could exhaust the memory. Thread-safe.
 */
public final class DroppedTopics {
    /** The largest number of topics. An entry has some 200 bytes. */
    public static final int MAX_TOPICS = 1000;

    /** As many are forgotten at once, since finding the oldest ones takes a look at all. */
    private static final int FORGOTTEN_AT_ONCE = 100;

    /**
     * The dropped messages of a topic.
     *
     * @param lastAtMs the time of the last one, milliseconds since the epoch
     * @param byReason numbers of messages since the start, without those that are 0
     */
    public record DroppedOnTopic(String topic, long lastAtMs, Map<String, Long> byReason) {
        public DroppedOnTopic {
            byReason = Collections.unmodifiableMap(new TreeMap<>(byReason));
        }

        public long total() {
            return byReason.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private static final class Counts {
        private final AtomicLongArray byReason = new AtomicLongArray(Dropped.values().length);
        private volatile long lastAtMs;

        DroppedOnTopic read(String topic) {
            Map<String, Long> counts = new TreeMap<>();
            for (Dropped reason : Dropped.values()) {
                long messages = byReason.get(reason.ordinal());
                if (messages > 0) {
                    counts.put(Meters.text(reason), messages);
                }
            }
            return new DroppedOnTopic(topic, lastAtMs, counts);
        }
    }

    private final Map<String, Counts> byTopic = new ConcurrentHashMap<>();

    void add(Dropped reason, String topic, long messages) {
        Counts counts = byTopic.get(topic);
        if (counts == null) {
            if (byTopic.size() >= MAX_TOPICS) {
                forgetOldest();
            }
            counts = byTopic.computeIfAbsent(topic, any -> new Counts());
        }
        counts.byReason.addAndGet(reason.ordinal(), messages);
        counts.lastAtMs = System.currentTimeMillis();
    }

    private void forgetOldest() {
        latest().stream().skip(MAX_TOPICS - FORGOTTEN_AT_ONCE).forEach(old -> byTopic.remove(old.topic()));
    }

    /** Returns the topics, the one with the latest dropped message first. */
    public List<DroppedOnTopic> latest() {
        return byTopic.entrySet().stream()
                .map(entry -> entry.getValue().read(entry.getKey()))
                .sorted(Comparator.comparingLong(DroppedOnTopic::lastAtMs)
                        .reversed()
                        .thenComparing(DroppedOnTopic::topic))
                .toList();
    }
}
