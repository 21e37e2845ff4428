package io.nexusd.core.store;

import io.nexusd.model.Packed;
import io.nexusd.model.TopicTrie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One read of a log. Filters that match few topics merge the records of these; others follow the chain from the first missed message. So
 * no read visits all topics.
 */
final class LogPage {
    /** Merging pays while there are no more topics than messages in a page, at this size. */
    private static final int MESSAGE_BYTES = 256;

    private static final int MIN_MERGED_TOPICS = 64;
    private static final int MAX_MERGED_TOPICS = 1024;

    /** The next record of a topic. */
    private static final class Cursor {
        final StoredTopic topic;
        int index;
        long number;

        Cursor(StoredTopic topic, int index, long number) {
            this.topic = topic;
            this.index = index;
            this.number = number;
        }
    }

    private final Store store;
    private final Records records;
    private final long after;
    private final int maxBytes;
    private final List<Packed> messages = new ArrayList<>();
    private long bytes;

    /** The number of the first message that did not fit, 0 for none. */
    private long nextNumber;

    LogPage(Store store, long after, int maxBytes) {
        this.store = store;
        this.records = store.records;
        this.after = after;
        this.maxBytes = maxBytes;
    }

    /** Copies the messages that match these filters. Only a chain that {@code isOrdered} can be followed. */
    void fill(List<String> filters, boolean isOrdered) {
        int merged = Math.max(MIN_MERGED_TOPICS, Math.min(MAX_MERGED_TOPICS, maxBytes / MESSAGE_BYTES));
        Optional<Collection<StoredTopic>> few = store.topics.matching(filters, isOrdered ? merged : Integer.MAX_VALUE);
        if (few.isPresent()) {
            merge(few.get());
            return;
        }
        TopicTrie<Boolean> trie = new TopicTrie<>();
        filters.forEach(filter -> trie.add(filter, true));
        Set<Boolean> matched = new HashSet<>();
        follow(topic -> {
            trie.match(topic.name, matched);
            return matched.remove(true);
        });
    }

    /** Copies the messages of all topics. */
    void fillWithAll(boolean isOrdered) {
        if (isOrdered) {
            follow(topic -> true);
        } else {
            merge(store.topics.all());
        }
    }

    private void follow(Predicate<StoredTopic> isWanted) {
        long address = store.logged.recordAbove(after);
        while (address != Records.NONE) {
            StoredTopic topic = store.topics.at(records.topic(address));
            if (isWanted.test(topic) && !add(topic, address)) {
                return;
            }
            address = store.logged.recordAfter(address);
        }
    }

    private void merge(Collection<StoredTopic> topics) {
        Queue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(cursor -> cursor.number));
        for (StoredTopic topic : topics) {
            int index = firstMissed(topic);
            if (index != topic.logEnd) {
                cursors.add(new Cursor(topic, index, records.number(topic.logged(index))));
            }
        }
        while (!cursors.isEmpty()) {
            Cursor cursor = cursors.remove();
            if (!add(cursor.topic, cursor.topic.logged(cursor.index))) {
                return;
            }
            if (++cursor.index != cursor.topic.logEnd) {
                cursor.number = records.number(cursor.topic.logged(cursor.index));
                cursors.add(cursor);
            }
        }
    }

    private int firstMissed(StoredTopic topic) {
        int low = 0;
        int high = topic.logSize();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (records.number(topic.logged(topic.logFirst + middle)) <= after) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return topic.logFirst + low;
    }

    /** Copies a record; false if the page is full. */
    private boolean add(StoredTopic topic, long address) {
        bytes += records.contentBytes(address);
        if (bytes > maxBytes && !messages.isEmpty()) {
            nextNumber = records.number(address);
            return false;
        }
        messages.add(new Packed(store.origin, topic.name, records.copy(address), 0));
        return true;
    }

    List<Packed> messages() {
        return messages;
    }

    /** Whether no later message matches. */
    boolean isLast() {
        return nextNumber == 0;
    }

    long nextNumber() {
        return nextNumber;
    }
}
