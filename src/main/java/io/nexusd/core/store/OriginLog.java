package io.nexusd.core.store;

import io.nexusd.codec.PackedCodec;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire.Bequest;
import io.nexusd.proto.notes.Wire.Fetch;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.LongSupplier;

/**
 * The recent messages of one origin, as a view of a {@link Store}. When room is short the oldest messages leave, except those of topics
 * that hold much less than the others; so a flood does not displace a quiet topic, unless topics like it fill nearly all of the log. It
 * remembers up to which number each topic has lost messages. Not thread-safe.
 */
public final class OriginLog {
    /**
     * What a read has found.
     *
     * @param through the page has all matching messages of the log up to this number
     * @param evictedThrough the last matching message that has left the log, 0 for none
     * @param isComplete whether later messages, if there are any, are forwarded as they are published
     */
    public record Page(List<Packed> messages, long through, long evictedThrough, boolean isComplete) {}

    /** A topic keeps its messages while it holds less than this part of what the topic of an average byte holds. */
    private static final int SHARE_DIVISOR = 4;

    /** The part of the log that quiet topics must leave to the others. It bounds the records that are skipped for each evicted one. */
    private static final int UNPROTECTED_DIVISOR = 16;

    /** The part of the blocks that may be spare before messages are moved instead of evicted. */
    private static final int SPARE_DIVISOR = 8;

    private static final byte[] NO_SUFFIX = new byte[0];

    private final Store store;
    private final Records records;
    private final Topics topics;
    private final Chain chain;

    private long size;
    private long ringBytes;

    /** The sum of the sizes of the topics, and of their squares. */
    private long contentBytes;

    private double squaredBytes;

    private long lastNumber;
    private long lastNumberAtRemoval;
    private long highestEvicted;
    private long displacedThrough;
    private long displaced;

    /** By how much more the hand has skipped than {@link #UNPROTECTED_DIVISOR} allows for what it has evicted. */
    private long overSkippedBytes;

    /** What is still to be evicted with a lower {@link #share}, because quiet topics had too much. */
    private long owedBytes;

    /** Whether the chain is in the order of the numbers. Nodes of release 0.2 hand a log over topic by topic. */
    private boolean isOrdered = true;

    /** Creates the log of a store, which has only one. */
    public OriginLog(Store store) {
        this.store = store;
        records = store.records;
        topics = store.topics;
        chain = store.logged;
    }

    /** The one instance of a topic's name while the store has the topic. Maps then compare it without reading another string. */
    public String intern(String topic) {
        return topics.intern(topic);
    }

    /** Adds a numbered message; returns whether its topic may be new. */
    public boolean append(Envelope message, long maxBytes) {
        StoredTopic topic = topics.obtain(message.topic());
        boolean isNew = !topic.wasLogged;
        topic.wasLogged = true;
        byte[] tail = Packed.tail(message);
        int length = Packed.length(message, tail);
        chain.sizeFor(maxBytes);
        long growth = chain.growth(length);
        if (growth > maxBytes / 2) {
            // Such a message would displace the quiet topics too.
            onEvicted(topic, message.number());
            displacedThrough = Math.max(displacedThrough, message.number());
            return isNew;
        }
        shrinkTo(maxBytes - growth - (topic.logSize() == 0 ? topic.loggedBaseBytes() : 0));
        long address = chain.append(topic.slot, message, tail, NO_SUFFIX);
        if (topic.logSize() == 0) {
            topics.countLogged(topic, 1);
        }
        records.setLogIndex(address, topic.logEnd);
        ringBytes += topic.addLogged(address);
        count(topic, length);
        size++;
        isOrdered &= message.number() > lastNumber;
        lastNumber = Math.max(lastNumber, message.number());
        return isNew;
    }

    /** Adds the messages after a number from a part of a log that another node hands over. The messages of a topic come in order. */
    public void inherit(Bequest part, long afterNumber, long maxBytes, long nowNs) {
        List<Packed> blocks = PackedCodec.decode(part.getBlocksList(), nowNs);
        part.getEvictedMap().forEach((filter, number) -> {
            topics.evicted().add(filter, number);
            highestEvicted = Math.max(highestEvicted, number);
        });
        for (Packed block : blocks) {
            block.split().stream()
                    .filter(one -> one.number() > afterNumber)
                    .forEach(one -> append(one.unpack(), maxBytes));
        }
        // No idle topic of this log is used again.
        topics.setLimit(0);
    }

    /** Evicts messages until the log has at most this size. */
    public void shrinkTo(long maxBytes) {
        while (bytes() > maxBytes && size > 0) {
            if (!chain.compact(SPARE_DIVISOR)) {
                displace();
            }
        }
    }

    /** Evicts the next message of a topic that is not below its share, and the earlier ones of that topic. */
    private void displace() {
        if (displaced++ % Prefetch.MESSAGES == 0) {
            store.prefetch.evictions(Records.HEADER_BYTES + contentBytes / size);
        }
        double share = share();
        long address = chain.advanceHand();
        StoredTopic topic = topics.at(records.topic(address));
        while (topic.logBytes < share) {
            overSkippedBytes += records.contentBytes(address);
            if (overSkippedBytes > contentBytes) {
                overSkippedBytes = 0;
                owedBytes = contentBytes / UNPROTECTED_DIVISOR + 1;
                share = share();
                chain.rewindHand();
            }
            address = chain.advanceHand();
            topic = topics.at(records.topic(address));
        }
        long before = contentBytes;
        displacedThrough = Math.max(displacedThrough, records.number(address));
        for (int older = records.logIndex(address) - topic.logFirst; older > 0; older--) {
            removeOldest(topic);
        }
        removeOldest(topic, address);
        settle(before - contentBytes);
    }

    /** While quiet topics owe room, the measure is the average topic, which a flood hardly raises. The largest topic is above both. */
    private double share() {
        return (owedBytes > 0 ? (double) contentBytes / topics.logged() : squaredBytes / contentBytes) / SHARE_DIVISOR;
    }

    private void settle(long removedBytes) {
        overSkippedBytes = Math.max(0, overSkippedBytes - (UNPROTECTED_DIVISOR - 1) * removedBytes);
        owedBytes = Math.max(0, owedBytes - removedBytes);
    }

    /** Removes the messages up to this number, and some of the topics that have had none since. */
    public void removeThrough(long number) {
        long before = contentBytes;
        if (isOrdered) {
            long address = chain.firstRecord();
            while (address != Records.NONE && records.number(address) <= number) {
                long next = chain.recordAfter(address);
                removeOldest(topics.at(records.topic(address)), address);
                address = next;
            }
        } else {
            for (StoredTopic topic : topics.all()) {
                while (topic.logSize() > 0 && records.number(topic.logged(topic.logFirst)) <= number) {
                    removeOldest(topic);
                }
            }
        }
        settle(before - contentBytes);
        topics.sweep(number);
        // Under steady traffic the next block needs one, and new arrays would fill the old generation with garbage.
        if (lastNumber == lastNumberAtRemoval) {
            records.dropSpareArrays();
        }
        lastNumberAtRemoval = lastNumber;
    }

    /** Removes all messages, and forgets that there were any. */
    public void clear() {
        removeThrough(Long.MAX_VALUE);
        topics.forgetLog();
        highestEvicted = 0;
        displacedThrough = 0;
    }

    private void removeOldest(StoredTopic topic) {
        removeOldest(topic, topic.logged(topic.logFirst));
    }

    /** For callers that know the address. With many topics, reading it from the ring is a cache miss. */
    private void removeOldest(StoredTopic topic, long address) {
        onEvicted(topic, records.number(address));
        count(topic, -records.contentBytes(address));
        ringBytes += topic.removeLogged();
        if (topic.logSize() == 0) {
            topics.countLogged(topic, -1);
        }
        store.releaseLogged(topic, address);
        if (--size == 0) {
            squaredBytes = 0;
        }
    }

    private void onEvicted(StoredTopic topic, long number) {
        topic.evictedThrough = Math.max(topic.evictedThrough, number);
        highestEvicted = Math.max(highestEvicted, number);
    }

    private void count(StoredTopic topic, int bytes) {
        squaredBytes += (2.0 * topic.logBytes + bytes) * bytes;
        topic.logBytes += bytes;
        contentBytes += bytes;
    }

    /**
     * Copies matching messages, in order: as many as fit the size of the fetch, or one.
     *
     * @param head a number that no message of the log exceeds
     * @param isLive whether the reader gets the messages after the head without another fetch
     */
    public Page read(Fetch fetch, long head, boolean isLive) {
        LogPage page = new LogPage(store, fetch.getAfter(), fetch.getMaxBytes());
        page.fill(fetch.getFiltersList(), isOrdered);
        return new Page(
                page.messages(),
                page.isLast() ? head : page.nextNumber() - 1,
                highestEvicted <= fetch.getAfter() ? 0 : evictedThrough(fetch.getFiltersList()),
                isLive && page.isLast());
    }

    private long evictedThrough(List<String> filters) {
        long highest = topics.evicted().highest(filters);
        for (StoredTopic topic : topics.matching(filters)) {
            highest = Math.max(highest, topic.evictedThrough);
        }
        return highest;
    }

    /** The whole log in parts of about the given size. Each is copied when it is due, and the last one says what has been evicted by then. */
    public Iterator<Bequest> parts(int partBytes, LongSupplier nowNs) {
        return new Iterator<>() {
            private long after;
            private boolean isComplete;

            @Override
            public boolean hasNext() {
                return !isComplete;
            }

            @Override
            public Bequest next() {
                if (isComplete) {
                    throw new NoSuchElementException();
                }
                LogPage page = new LogPage(store, after, partBytes);
                page.fillWithAll(isOrdered);
                isComplete = page.isLast();
                after = page.nextNumber() - 1;
                Map<String, Long> evicted = isComplete ? topics.evictedNumbers() : Map.of();
                return Bequest.newBuilder()
                        .setOrigin(store.origin)
                        .addAllBlocks(PackedCodec.encode(page.messages(), nowNs.getAsLong()))
                        .putAllEvicted(evicted)
                        .build();
            }
        };
    }

    /** The highest number that it has had; 0 for none. */
    public long lastNumber() {
        return lastNumber;
    }

    /** The number of messages. */
    public long size() {
        return size;
    }

    /** The memory of the messages and of their topics. */
    public long bytes() {
        return chain.bytes() + ringBytes + topics.loggedBytes();
    }

    /** The last number that was removed for lack of room, 0 for none. */
    public long displacedThrough() {
        return displacedThrough;
    }
}
