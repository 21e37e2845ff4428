package io.nexusd.core.store;

import java.util.function.IntFunction;

/**
 * Loads into the processor's cache what the next messages will need. With many topics, a message misses the cache several times, and each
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

    private final Topics topics;
    private final int[] slots = new int[MESSAGES];

    /** Keeps the compiler from dropping the reads. */
    @SuppressWarnings("UnusedVariable")
    private long sum;

    Prefetch(Topics topics) {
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
}
