package io.nexusd.core.store;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds topics by name. Hashes and slots lie in one array, so that a lookup reads no object but the topic that it finds: with many topics,
 * each further one would miss the processor's cache. Topics whose bucket is full are in a map, which also bounds the cost of names that
 * were chosen to collide. Not thread-safe.
 */
final class TopicIndex {
    private static final int BUCKET = 8;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** The array has from 2 to this many entries for each topic. */
    private static final int SPARSEST = 8;

    private final Slots<StoredTopic> topics;

    /** An entry is the hash of a name beside its slot plus one, or 0. Those of a bucket are at its start. */
    private long[] entries = new long[BUCKET];

    private Map<String, StoredTopic> overflow = new HashMap<>();
    private int size;

    TopicIndex(Slots<StoredTopic> topics) {
        this.topics = topics;
    }

    /** Null for an unknown name. */
    StoredTopic get(String name) {
        int hash = name.hashCode();
        int first = bucket(hash);
        for (int at = first; at < first + BUCKET && entries[at] != 0; at++) {
            if (hashOf(entries[at]) == hash && topicOf(entries[at]).name.equals(name)) {
                return topicOf(entries[at]);
            }
        }
        return overflow.isEmpty() ? null : overflow.get(name);
    }

    /** The first entry of the bucket of a hash, see {@link Prefetch}. */
    long touch(int hash) {
        return entries[bucket(hash)];
    }

    /** The slot of a topic with this hash, -1 if its bucket has none. Reads no topic. */
    int guess(int hash) {
        int first = bucket(hash);
        for (int at = first; at < first + BUCKET; at++) {
            if (hashOf(entries[at]) == hash) {
                return (int) entries[at] - 1;
            }
        }
        return -1;
    }

    /** Adds a topic that has its slot already. */
    void add(StoredTopic topic) {
        if (2 * ++size > entries.length) {
            resize(2 * entries.length);
        }
        insert(entryOf(topic));
    }

    /** Removes a topic that still has its slot. */
    void remove(StoredTopic topic) {
        long entry = entryOf(topic);
        int end = bucket(hashOf(entry)) + BUCKET;
        int at = end - BUCKET;
        while (at < end && entries[at] != entry) {
            at++;
        }
        if (at == end) {
            overflow.remove(topic.name);
        } else {
            System.arraycopy(entries, at + 1, entries, at, end - at - 1);
            entries[end - 1] = 0;
        }
        if (SPARSEST * --size < entries.length && entries.length > BUCKET) {
            resize(entries.length / 2);
        }
    }

    int size() {
        return size;
    }

    private void insert(long entry) {
        int first = bucket(hashOf(entry));
        for (int at = first; at < first + BUCKET; at++) {
            if (entries[at] == 0) {
                entries[at] = entry;
                return;
            }
        }
        overflow.put(topicOf(entry).name, topicOf(entry));
    }

    private void resize(int length) {
        long[] former = entries;
        Map<String, StoredTopic> formerOverflow = overflow;
        entries = new long[length];
        overflow = new HashMap<>();
        for (long entry : former) {
            if (entry != 0) {
                insert(entry);
            }
        }
        formerOverflow.values().forEach(topic -> insert(entryOf(topic)));
    }

    private int bucket(int hash) {
        return (int) ((Integer.toUnsignedLong(hash * GOLDEN_RATIO) * entries.length) >>> Integer.SIZE) & -BUCKET;
    }

    private StoredTopic topicOf(long entry) {
        return topics.get((int) entry - 1);
    }

    private static int hashOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private static long entryOf(StoredTopic topic) {
        return (long) topic.name.hashCode() << Integer.SIZE | (topic.slot + 1);
    }
}
