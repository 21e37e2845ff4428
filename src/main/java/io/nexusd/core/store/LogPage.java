package io.nexusd.core.store;

import io.nexusd.model.Packed;
import io.nexusd.model.TopicTrie;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * One read of a log. It follows the indexes of the batches from the first missed message on. Filters that match few topics search only the
 * batches that may have these. So no read visits all topics.
 */
final class LogPage {
    /** Listing the topics pays while there are no more of them than messages in a page, at this size. */
    private static final int MESSAGE_BYTES = 256;

    private static final int MIN_LISTED_TOPICS = 64;
    private static final int MAX_LISTED_TOPICS = 1024;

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

    /** Copies the messages that match these filters. */
    void fill(List<String> filters) {
        int listed = Math.max(MIN_LISTED_TOPICS, Math.min(MAX_LISTED_TOPICS, maxBytes / MESSAGE_BYTES));
        Optional<Collection<StoredTopic>> few = store.topics.matching(filters, listed);
        if (few.isPresent()) {
            int[] slots = few.get().stream()
                    .filter(topic -> topic.logBytes > 0 && topic.lastLogged > after)
                    .mapToInt(topic -> topic.slot)
                    .sorted()
                    .toArray();
            if (slots.length > 0) {
                fill(batch -> batch.mayHave(slots), slot -> Arrays.binarySearch(slots, slot) >= 0);
            }
            return;
        }
        TopicTrie<Boolean> trie = new TopicTrie<>();
        filters.forEach(filter -> trie.add(filter, true));
        Set<Boolean> matched = new HashSet<>();
        fill(batch -> true, slot -> {
            trie.match(store.topics.at(slot).name, matched);
            return matched.remove(true);
        });
    }

    /** Copies the messages of all topics. */
    void fillWithAll() {
        fill(batch -> true, slot -> true);
    }

    /** Copies the missed messages, until the page is full. */
    private void fill(Predicate<Batch> isSearched, IntPredicate isWanted) {
        for (Batch batch : store.logged.above(after)) {
            int end = isSearched.test(batch) ? batch.runs : 0;
            for (int run = batch.firstRun; run < end; run++) {
                if (batch.lastNumber(run) > after && isWanted.test(batch.topic(run)) && !offer(batch, run)) {
                    return;
                }
            }
        }
    }

    private boolean offer(Batch batch, int run) {
        for (int at = batch.start(run); at < batch.end(run); at += Records.length(batch.array, at)) {
            if (Records.number(batch.array, at) > after && !add(batch.address(at), batch.topic(run))) {
                return false;
            }
        }
        return true;
    }

    /** Copies a record; false if the page is full. */
    private boolean add(long address, int topic) {
        bytes += records.contentBytes(address);
        if (bytes > maxBytes && !messages.isEmpty()) {
            nextNumber = records.number(address);
            return false;
        }
        messages.add(new Packed(store.origin, store.topics.at(topic).name, records.copy(address), 0));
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
