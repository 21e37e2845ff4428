package io.nexusd.core.store;

import java.util.function.IntFunction;

/**
 * Loads into the processor's cache what the next messages will need. With many topics, a message misses the cache about ten times, and each
 * miss waits for the one before. Short loops over many messages let the misses overlap. Java has no instruction for this, so the values are
 * read and added up. Changes nothing in the store. Not thread-safe.
 */
final class Prefetch {
    /** The number of messages that are prepared together. */
    static final int MESSAGES = 64;

    /** For fewer messages, the code of this class causes more misses than it hides. */
    private static final int MIN_MESSAGES = 8;

    /** Fewer topics stay in the cache. */
    private static final int MIN_TOPICS = 128;

    private final Records records;
    private final Topics topics;
    private final int[] slots = new int[MESSAGES];

    /** Keeps the compiler from dropping the reads. */
    @SuppressWarnings("UnusedVariable")
    private long sum;

    Prefetch(Records records, Topics topics) {
        this.records = records;
        this.topics = topics;
    }

    /** Prepares for adding the messages from one index to another, at most {@link #MESSAGES}. */
    void additions(IntFunction<String> topicOfMessage, int from, int to) {
        if (topics.size() < MIN_TOPICS || to - from < MIN_MESSAGES) {
            return;
        }
        for (int i = from; i < to; i++) {
            slots[i - from] = topicOfMessage.apply(i).hashCode();
        }
        int count = findSlots(to - from);
        touchTopics(count);
        touchRings(count);
        touchOldestKept(count);
    }

    /** Replaces hashes by the slots of known topics, and returns their number. */
    private int findSlots(int hashes) {
        TopicIndex index = topics.index();
        long read = 0;
        for (int i = 0; i < hashes; i++) {
            read += index.touch(slots[i]);
        }
        sum += read;
        int count = 0;
        for (int i = 0; i < hashes; i++) {
            slots[count] = index.guess(slots[i]);
            count += slots[count] < 0 ? 0 : 1;
        }
        return count;
    }

    private void touchTopics(int count) {
        long read = 0;
        for (int i = 0; i < count; i++) {
            read += topics.at(slots[i]).touch();
        }
        sum += read;
    }

    private void touchRings(int count) {
        long read = 0;
        for (int i = 0; i < count; i++) {
            StoredTopic topic = topics.at(slots[i]);
            read += topic.name.length() + topic.touchRing();
        }
        sum += read;
    }

    /** A full history releases the oldest record of a topic for each new one, which writes to it unless the log has it. */
    private void touchOldestKept(int count) {
        long read = 0;
        for (int i = 0; i < count; i++) {
            StoredTopic topic = topics.at(slots[i]);
            if (topic.historySize() > 0) {
                long oldest = topic.kept(topic.historyFirst);
                read += records.block(oldest) instanceof Batch ? 0 : records.topic(oldest);
            }
        }
        sum += read;
    }

    /** Prepares for entering these addresses of moved records into the rings of their topics. */
    void moves(long[] moved, int count) {
        if (topics.size() < MIN_TOPICS) {
            return;
        }
        for (int i = 0; i < count; i++) {
            slots[i] = records.topic(moved[i]);
        }
        touchTopics(count);
        long read = 0;
        for (int i = 0; i < count; i++) {
            read += topics.at(slots[i]).touchEntry(records.historyIndex(moved[i]));
        }
        sum += read;
    }
}
