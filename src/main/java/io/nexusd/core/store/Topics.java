package io.nexusd.core.store;

import io.nexusd.model.Topic;
import io.nexusd.model.TopicCover;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The topics of a store. A topic without records is idle. It stays while there is room, so that a node with
 * many topics does not create and collect them again and again. Not thread-safe.
 */
final class Topics {
    /** The number of idle topics from which a new topic replaces one. */
    private static final int MAX_IDLE = 100_000;

    private static final int EVICTED_TOPICS = 4096;

    /** The topics that are checked for each new one, and in each sweep. */
    private static final int CHECKED_FOR_NEW = 8;

    private static final int CHECKED_IN_SWEEP = 20_000;

    private final Slots<StoredTopic> bySlot = new Slots<>();
    private final TopicIndex byName = new TopicIndex(bySlot);

    /** Filled by the first search with a wildcard after a topic was added, so that publishing does not pay for it. */
    private final NavigableMap<String, StoredTopic> sorted = new TreeMap<>();

    private final BitSet unsorted = new BitSet();

    /** What the log has lost on topics that were removed. */
    private TopicCover evicted = new TopicCover(EVICTED_TOPICS);

    /** The last lookup. The steps of routing a message ask with the same instance. */
    private String lastName;

    private StoredTopic lastFound;
    private int hand;
    private int idle;
    private int logged;
    private long bytes;
    private long loggedBytes;
    private long maxBytes = Long.MAX_VALUE;

    /** Null for an unknown topic. */
    @SuppressWarnings("ReferenceEquality")
    StoredTopic get(String name) {
        if (name != lastName) {
            lastName = name;
            lastFound = byName.get(name);
        }
        return lastFound;
    }

    /** The name of a known topic, otherwise the given one. */
    String intern(String name) {
        StoredTopic topic = get(name);
        lastName = topic == null ? name : topic.name;
        return lastName;
    }

    TopicIndex index() {
        return byName;
    }

    int size() {
        return byName.size();
    }

    StoredTopic at(int slot) {
        return bySlot.get(slot);
    }

    /** Returns a topic, which is idle if it is new. */
    StoredTopic obtain(String name) {
        StoredTopic topic = get(name);
        if (topic == null) {
            if (idle >= MAX_IDLE || (isFull() && hasIdle())) {
                removeIdle(CHECKED_FOR_NEW, any -> true);
            }
            topic = new StoredTopic(name, bySlot.next());
            bySlot.add(topic);
            byName.add(topic);
            lastName = name;
            lastFound = topic;
            unsorted.set(topic.slot);
            bytes += topic.baseBytes();
            idle++;
        }
        return topic;
    }

    /** To be called with 1 before the log of a topic gets its first record, and with -1 after it has lost its last one. */
    void countLogged(StoredTopic topic, int change) {
        logged += change;
        loggedBytes += (long) change * topic.baseBytes();
        idle -= change;
    }

    /** The number of topics that have a record in the log. */
    int logged() {
        return logged;
    }

    /** The memory of the topics that have no record in the log. */
    long bytes() {
        return bytes - loggedBytes;
    }

    /** The memory of the others. */
    long loggedBytes() {
        return loggedBytes;
    }

    /** Sets the limit of {@link #bytes}, and removes idle topics above it. */
    void setLimit(long limitBytes) {
        maxBytes = limitBytes;
        shrinkTo(limitBytes);
    }

    /** Removes idle topics while {@link #bytes} exceeds a size. */
    void shrinkTo(long limitBytes) {
        while (bytes() > limitBytes && hasIdle()) {
            removeIdle(CHECKED_FOR_NEW, any -> true);
        }
    }

    private boolean isFull() {
        return bytes() > maxBytes;
    }

    /** Whether so many topics are idle that a few checks find one. */
    private boolean hasIdle() {
        return idle > byName.size() / CHECKED_FOR_NEW;
    }

    /**
     * Removes some idle topics without receivers on this node whose last message is not above a number.
     *
     * @param coarseThrough the number for a topic whose loss would then count for similar topics too
     */
    void sweep(long throughNumber, long coarseThrough) {
        removeIdle(
                CHECKED_IN_SWEEP,
                topic -> topic.received == 0
                        && topic.evictedThrough <= (evicted.keepsExactly(topic.name) ? throughNumber : coarseThrough));
    }

    private void removeIdle(int checked, Predicate<StoredTopic> isUnused) {
        for (int left = Math.min(checked, bySlot.end()); left > 0 && idle > 0; left--) {
            hand = hand + 1 < bySlot.end() ? hand + 1 : 0;
            StoredTopic topic = bySlot.get(hand);
            if (topic != null && topic.logBytes == 0 && isUnused.test(topic)) {
                remove(topic);
            }
        }
    }

    private void remove(StoredTopic topic) {
        if (topic.evictedThrough > 0) {
            evicted.add(topic.name, topic.evictedThrough);
        }
        if (!unsorted.get(topic.slot)) {
            sorted.remove(topic.name);
        }
        unsorted.clear(topic.slot);
        byName.remove(topic);
        bySlot.remove(topic.slot);
        lastName = null;
        bytes -= topic.baseBytes();
        idle--;
    }

    TopicCover evicted() {
        return evicted;
    }

    /** Forgets what the log has had and lost. */
    void forgetLog() {
        evicted = new TopicCover(EVICTED_TOPICS);
        for (StoredTopic topic : all()) {
            topic.evictedThrough = 0;
            topic.wasLogged = false;
        }
    }

    /** What the log has lost on all topics, by filter. A loss above a number is stated for its topic alone. */
    Map<String, Long> evictedNumbers(long coarseThrough) {
        TopicCover older = new TopicCover(EVICTED_TOPICS);
        evicted.numbers().forEach(older::add);
        Map<String, Long> numbers = new HashMap<>();
        for (StoredTopic topic : all()) {
            if (topic.evictedThrough > coarseThrough) {
                numbers.put(topic.name, topic.evictedThrough);
            } else if (topic.evictedThrough > 0) {
                older.add(topic.name, topic.evictedThrough);
            }
        }
        older.numbers().forEach((filter, number) -> numbers.merge(filter, number, Math::max));
        return numbers;
    }

    Collection<StoredTopic> all() {
        return bySlot.all();
    }

    /** The topics that match any of these filters. */
    Collection<StoredTopic> matching(List<String> filters) {
        return matching(filters, Integer.MAX_VALUE).orElseThrow();
    }

    /**
     * As {@link #matching(List)}. Only topics that begin like a filter are visited.
     *
     * @return empty if filters with wildcards would visit more topics than this
     */
    Optional<Collection<StoredTopic>> matching(List<String> filters, int maxVisited) {
        Set<StoredTopic> found = new LinkedHashSet<>();
        int left = maxVisited;
        for (String filter : filters) {
            String prefix = Topic.literalPrefix(filter);
            // A final # also matches its parent.
            StoredTopic whole = byName.get(prefix);
            if (whole != null && Topic.matches(filter, prefix)) {
                found.add(whole);
            }
            if (prefix.length() < filter.length()) {
                for (StoredTopic topic : prefix.isEmpty() ? all() : below(prefix)) {
                    if (left-- == 0) {
                        return Optional.empty();
                    }
                    if (Topic.matches(filter, topic.name)) {
                        found.add(topic);
                    }
                }
            }
        }
        return Optional.of(found);
    }

    private Collection<StoredTopic> below(String levels) {
        for (int slot = unsorted.nextSetBit(0); slot >= 0; slot = unsorted.nextSetBit(slot + 1)) {
            sorted.put(at(slot).name, at(slot));
        }
        unsorted.clear();
        // '0' is the character after '/'.
        return sorted.subMap(levels + '/', levels + '0').values();
    }
}
