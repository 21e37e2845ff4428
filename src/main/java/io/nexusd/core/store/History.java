package io.nexusd.core.store;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * The last messages of the topics in which this node has interest, numbered per topic from 1, as a view of a {@link Store}. Bounded by
 * messages per topic, which evicts the oldest message of the topic, and by total bytes, which evicts messages of the least recently used
 * topic. The numbering of a topic continues after its messages are evicted. Not thread-safe.
 */
public final class History {
    /** Maximum number of numbered topics. The least recently used one is removed, and would start at 1 again. */
    static final int MAX_TOPICS = 100_000;

    /** The end of an id has its random digits. */
    private static final int HASHED_ID_CHARS = 6;
    /** Up to this size every message is kept, which covers those in transit when a stream breaks. */
    static final int UNCONDITIONAL_BYTES = 1 << 20;

    private final Store store;
    private final Topics topics;
    private final HistoryRecords records;
    private final RecentTopics recent = new RecentTopics();

    /** The slots of the topics that may have messages with a lifetime. */
    private final BitSet expiring = new BitSet();

    /** No topic that was used before this one has messages. */
    private int oldestFilled = RecentTopics.NONE;

    private Predicate<String> isNeeded = topic -> true;
    private int messagesPerTopic;
    private long maxBytes;
    private long bytes;
    private long messages;
    private long ringBytes;
    private long positions;

    /** Creates the history of a store, which has only one. */
    public History(Store store, int messagesPerTopic, long maxBytes) {
        this.store = store;
        topics = store.topics;
        records = new HistoryRecords(store);
        this.messagesPerTopic = messagesPerTopic;
        this.maxBytes = maxBytes;
        store.unlogged.sizeFor(maxBytes);
    }

    /** To be called before each message of a burst is logged or recorded. It only makes that faster, see {@link Prefetch}. */
    public void prefetch(IntFunction<String> topicOfMessage, int index, int count) {
        if (index % Prefetch.MESSAGES == 0) {
            store.prefetch.additions(topicOfMessage, index, Math.min(count, index + Prefetch.MESSAGES));
        }
    }

    /** Adds a message and returns its number. */
    public long record(Envelope envelope) {
        StoredTopic topic = topics.obtain(envelope.topic());
        use(topic);
        long sequence = ++topic.lastSequence;
        positions++;
        int size = envelope.memoryBytes();
        if (messagesPerTopic > 0 && size <= maxBytes && admit(topic, envelope)) {
            if (topic.historySize() == messagesPerTopic) {
                dropOldest(topic);
            }
            long address = records.write(topic, envelope);
            store.records.setHistoryIndex(address, topic.historyEnd);
            ringBytes += topic.addKept(address, positions, size, hash(envelope.messageId()));
            bytes += size;
            messages++;
            if (envelope.expiresNs() != Envelope.NEVER) {
                noteExpiry(topic, envelope.expiresNs());
            }
            evictExcess();
        }
        if (sequence == 1) {
            removeExcessTopics();
        }
        return sequence;
    }

    /** Lets the history grow beyond {@link #UNCONDITIONAL_BYTES} only by messages on these topics, and by those that no origin log has. */
    public void keepOnlyFor(Predicate<String> neededTopics) {
        isNeeded = neededTopics;
    }

    /** A message that is not needed only replaces older ones of its topic, of twice its size, so that the history shrinks again. */
    private boolean admit(StoredTopic topic, Envelope message) {
        if (bytes <= UNCONDITIONAL_BYTES || message.number() == 0 || isNeeded.test(topic.name)) {
            return true;
        }
        long targetBytes = Math.max(UNCONDITIONAL_BYTES, bytes - 2L * message.memoryBytes());
        while (bytes > targetBytes && topic.historySize() > 0) {
            dropOldest(topic);
        }
        return bytes <= targetBytes;
    }

    private void use(StoredTopic topic) {
        if (topic.lastSequence == 0) {
            topics.onNumbered(topic);
            recent.add(topic.slot);
        } else if (recent.newest() != topic.slot) {
            unlink(topic);
            recent.add(topic.slot);
        }
        oldestFilled = oldestFilled == RecentTopics.NONE ? topic.slot : oldestFilled;
    }

    private void unlink(StoredTopic topic) {
        oldestFilled = oldestFilled == topic.slot ? recent.newer(topic.slot) : oldestFilled;
        recent.remove(topic.slot);
    }

    private void noteExpiry(StoredTopic topic, long expiresNs) {
        if (topic.expiresNs == Envelope.NEVER || expiresNs - topic.expiresNs < 0) {
            topic.expiresNs = expiresNs;
            expiring.set(topic.slot);
        }
    }

    private static int hash(String id) {
        int hash = 0;
        for (int i = Math.max(0, id.length() - HASHED_ID_CHARS); i < id.length(); i++) {
            hash = 31 * hash + id.charAt(i);
        }
        return hash;
    }

    /** The number of the newest message on a topic, 0 when there was none. */
    public long lastSequence(String topic) {
        StoredTopic stored = topics.get(topic);
        return stored == null ? 0 : stored.lastSequence;
    }

    /** Puts the numbers of the kept messages on a topic that are above the given one into the map, by message id. */
    public void addNumbersAbove(String topic, long sequence, Map<String, Long> numberById) {
        StoredTopic stored = topics.get(topic);
        if (stored != null) {
            int first = firstAbove(stored, sequence);
            for (int i = stored.historyEnd - 1; i != first - 1; i--) {
                numberById.put(records.peek(stored, i).messageId(), stored.sequence(i));
            }
        }
    }

    /** Copies of the kept messages on a topic with numbers above the given one that have not expired, in order. */
    public List<Numbered> after(String topic, long sequence, long nowNs) {
        StoredTopic stored = topics.get(topic);
        List<Numbered> found = new ArrayList<>();
        if (stored != null) {
            for (int i = firstAbove(stored, sequence); i != stored.historyEnd; i++) {
                Envelope message = records.read(stored, i);
                if (!message.expiredAt(nowNs)) {
                    found.add(new Numbered(message, stored.sequence(i)));
                }
            }
        }
        return found;
    }

    /** The size of the kept messages on a topic with numbers above the given one. */
    public long bytesAfter(String topic, long sequence) {
        StoredTopic stored = topics.get(topic);
        long sum = 0;
        if (stored != null) {
            for (int i = firstAbove(stored, sequence); i != stored.historyEnd; i++) {
                sum += stored.keptBytes(i);
            }
        }
        return sum;
    }

    private static int firstAbove(StoredTopic topic, long sequence) {
        int index = topic.historyEnd;
        while (index != topic.historyFirst && topic.sequence(index - 1) > sequence) {
            index--;
        }
        return index;
    }

    /**
     * By matching topic, the number before the first message that this node received after the given one; topics without such a message
     * are omitted. Null if the given message is no longer kept.
     */
    public Map<String, Long> positionsAfter(String messageId, List<String> filters) {
        Collection<StoredTopic> matching = topics.matching(filters);
        long position = positionOf(messageId, matching);
        // A subscription may resume with other filters.
        position = position < 0 ? positionOf(messageId, topics.all()) : position;
        if (position < 0) {
            return null;
        }
        Map<String, Long> after = new LinkedHashMap<>();
        for (StoredTopic topic : byUse(matching)) {
            int index = topic.historyEnd;
            while (index != topic.historyFirst && topic.position(index - 1) > position) {
                index--;
            }
            if (index != topic.historyEnd) {
                after.put(topic.name, topic.sequence(index) - 1);
            }
        }
        return after;
    }

    private long positionOf(String messageId, Collection<StoredTopic> searched) {
        int hash = hash(messageId);
        for (StoredTopic topic : searched) {
            for (int i = topic.historyFirst; i != topic.historyEnd; i++) {
                if (topic.idHash(i) == hash
                        && records.peek(topic, i).messageId().equals(messageId)) {
                    return topic.position(i);
                }
            }
        }
        return -1;
    }

    /** The matching topics with messages, the least recently used first. */
    public List<String> topics(List<String> filters) {
        return byUse(topics.matching(filters)).stream().map(topic -> topic.name).toList();
    }

    private static Collection<StoredTopic> byUse(Collection<StoredTopic> some) {
        Map<Long, StoredTopic> byLastPosition = new TreeMap<>();
        some.stream()
                .filter(topic -> topic.historySize() > 0)
                .forEach(topic -> byLastPosition.put(topic.position(topic.historyEnd - 1), topic));
        return byLastPosition.values();
    }

    /** Removes expired messages, and returns the memory that evicted ones have left. */
    public void reap(long nowNs) {
        for (int slot = expiring.nextSetBit(0); slot >= 0; slot = expiring.nextSetBit(slot + 1)) {
            if (topics.at(slot).expiresNs - nowNs <= 0) {
                removeExpired(topics.at(slot), nowNs);
            }
        }
        compact();
    }

    private void removeExpired(StoredTopic topic, long nowNs) {
        topic.expiresNs = Envelope.NEVER;
        expiring.clear(topic.slot);
        int end = topic.historyFirst;
        for (int i = topic.historyFirst; i != topic.historyEnd; i++) {
            long expiresNs = records.expiresNs(topic, i);
            if (expiresNs != Envelope.NEVER && expiresNs - nowNs <= 0) {
                release(topic, i);
                continue;
            }
            if (expiresNs != Envelope.NEVER) {
                noteExpiry(topic, expiresNs);
            }
            topic.moveKept(i, end);
            store.records.setHistoryIndex(topic.kept(end), end);
            end++;
        }
        topic.historyEnd = end;
        ringBytes += topic.fitHistory();
    }

    public void setLimits(int messageCount, long byteCount) {
        messagesPerTopic = messageCount;
        for (StoredTopic topic : topics.all()) {
            while (topic.historySize() > messagesPerTopic) {
                dropOldest(topic);
            }
        }
        setMaxBytes(byteCount);
    }

    /** Changes the limit of {@link #bytes()}. */
    public void setMaxBytes(long byteCount) {
        maxBytes = byteCount;
        store.unlogged.sizeFor(maxBytes);
        evictExcess();
        compact();
    }

    /** Changes the limit of {@link Store#topicBytes}. Idle topics leave first, then the least recently used ones. */
    public void setMaxTopicBytes(long byteCount) {
        topics.setLimit(byteCount);
        removeExcessTopics();
    }

    private void compact() {
        boolean hasFreed = true;
        while (hasFreed) {
            hasFreed = store.tidyUnlogged();
        }
    }

    /** A copy of the newest numbers by topic. */
    public Map<String, Long> lastSequences() {
        Map<String, Long> sequences = new HashMap<>(recent.size() * 2);
        for (int slot = recent.oldest(); slot != RecentTopics.NONE; slot = recent.newer(slot)) {
            sequences.put(topics.at(slot).name, topics.at(slot).lastSequence);
        }
        return sequences;
    }

    /** The number of kept messages on a topic. */
    public int messages(String topic) {
        StoredTopic stored = topics.get(topic);
        return stored == null ? 0 : stored.historySize();
    }

    /** The number of kept messages on all topics. */
    public long messages() {
        return messages;
    }

    /** The size of the kept messages, each as {@link Envelope#memoryBytes}. */
    public long bytes() {
        return bytes;
    }

    /** The memory that the history adds to that of the log and the topics. */
    public long memoryBytes() {
        return store.unlogged.bytes() + ringBytes;
    }

    private void evictExcess() {
        while (bytes > maxBytes) {
            StoredTopic topic = topics.at(oldestFilled);
            if (topic.historySize() == 0) {
                oldestFilled = recent.newer(oldestFilled);
            } else {
                dropOldest(topic);
            }
        }
    }

    private void removeExcessTopics() {
        while (recent.size() > MAX_TOPICS || (topics.isFull() && !topics.hasIdle() && recent.size() > 1)) {
            StoredTopic topic = topics.at(recent.oldest());
            while (topic.historySize() > 0) {
                dropOldest(topic);
            }
            ringBytes -= topic.historyRingBytes();
            topic.dropHistoryRing();
            unlink(topic);
            expiring.clear(topic.slot);
            topic.expiresNs = Envelope.NEVER;
            topic.lastSequence = 0;
            topics.onUnnumbered(topic);
        }
    }

    private void dropOldest(StoredTopic topic) {
        release(topic, topic.historyFirst++);
        ringBytes += topic.fitHistory();
    }

    private void release(StoredTopic topic, int index) {
        bytes -= topic.keptBytes(index);
        messages--;
        store.releaseKept(topic.kept(index));
    }
}
