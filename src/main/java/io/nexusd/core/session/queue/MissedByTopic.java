package io.nexusd.core.session.queue;

import java.util.Arrays;

/**
 * For each topic, the last number that a subscription has received and how many messages it has missed since. Topics have consecutive
 * indexes. The values lie in arrays, because a map would read three objects for each message of each subscription that is away. Not
 * thread-safe.
 */
final class MissedByTopic {
    /** The index of an unknown topic. */
    static final int NONE = -1;

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** Only names that were chosen to collide get that far from their place. They are refused, which bounds their cost. */
    private static final int MAX_DISTANCE = 256;

    /** By hash, the index of a topic plus one, or 0. At least half are 0. */
    private int[] places = new int[2];

    private String[] topics = new String[1];

    /** Two values for each topic: the last number, and the count. */
    private long[] values = new long[2];

    private int size;

    int size() {
        return size;
    }

    /** The index of a topic, or {@link #NONE}. */
    int indexOf(String topic) {
        return places[placeOf(topic)] - 1;
    }

    /** Adds an unknown topic without messages; returns its index, or {@link #NONE} if it is refused. */
    int add(String topic) {
        if (size == topics.length) {
            grow();
        }
        int place = placeOf(topic);
        if (((place - firstPlace(topic)) & (places.length - 1)) > MAX_DISTANCE) {
            return NONE;
        }
        topics[size] = topic;
        values[2 * size] = Long.MAX_VALUE;
        places[place] = ++size;
        return size - 1;
    }

    /** Counts messages, which may be older than those that were counted before. */
    void note(int index, long lowestSequence, int count) {
        values[2 * index] = Math.min(values[2 * index], lowestSequence - 1);
        values[2 * index + 1] += count;
    }

    String topic(int index) {
        return topics[index];
    }

    long lastSequence(int index) {
        return values[2 * index];
    }

    long messages(int index) {
        return values[2 * index + 1];
    }

    /** The place of a topic, or the free one where it belongs. */
    private int placeOf(String topic) {
        int place = firstPlace(topic);
        while (places[place] != 0 && !topic.equals(topics[places[place] - 1])) {
            place = (place + 1) & (places.length - 1);
        }
        return place;
    }

    private int firstPlace(String topic) {
        return (topic.hashCode() * GOLDEN_RATIO) >>> Integer.numberOfLeadingZeros(places.length - 1);
    }

    private void grow() {
        topics = Arrays.copyOf(topics, 2 * size);
        values = Arrays.copyOf(values, 4 * size);
        places = new int[4 * size];
        for (int i = 0; i < size; i++) {
            places[placeOf(topics[i])] = i + 1;
        }
    }
}
