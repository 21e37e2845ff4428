package io.nexusd.core.store;

import io.nexusd.codec.PackedCodec;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import io.nexusd.model.Topic;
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

    private final Store store;
    private final Records records;
    private final Topics topics;
    private final Batches batches;
    private final Eviction eviction;

    private long size;
    private long lastNumber;
    private long lastNumberAtRemoval;
    private long highestEvicted;
    private long displacedThrough;

    /** The number after which a subscription that has missed nothing may read. */
    private long oldestFloor;

    /** Whether its idle topics count for its size. They only say what each has lost, and no other owner is charged for them. */
    private boolean isInherited;

    /** Creates the log of a store, which has only one. */
    public OriginLog(Store store) {
        this.store = store;
        records = store.records;
        topics = store.topics;
        batches = store.logged;
        eviction = new Eviction(topics, batches);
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
        batches.sizeFor(maxBytes);
        long growth = batches.growth(length);
        if (growth > maxBytes / 2) {
            // Such a message would displace the quiet topics too.
            onEvicted(topic, message.number());
            displacedThrough = Math.max(displacedThrough, message.number());
            return isNew;
        }
        evictTo(maxBytes - growth - (topic.logBytes == 0 ? topic.baseBytes() : 0));
        batches.append(topic, message, tail, length);
        if (topic.logBytes == 0) {
            topics.countLogged(topic, 1);
        }
        topic.lastLogged = Math.max(topic.lastLogged, message.number());
        eviction.onAdded(topic, length);
        size++;
        lastNumber = Math.max(lastNumber, message.number());
        return isNew;
    }

    /** Adds the messages after a number from a part of a log that another node hands over. The messages come in order. */
    public void inherit(Bequest part, long afterNumber, long maxBytes, long nowNs) {
        List<Packed> blocks = PackedCodec.decode(part.getBlocksList(), nowNs);
        isInherited = true;
        part.getEvictedMap().forEach((filter, number) -> {
            if (Topic.hasWildcard(filter)) {
                topics.evicted().add(filter, number);
                highestEvicted = Math.max(highestEvicted, number);
            } else {
                onEvicted(topics.obtain(filter), number);
            }
        });
        for (Packed block : blocks) {
            block.split().stream()
                    .filter(one -> one.number() > afterNumber)
                    .forEach(one -> append(one.unpack(), maxBytes));
        }
        shrinkTo(maxBytes);
    }

    /** Evicts messages until the log has at most this size. An inherited log first gives up knowing exactly which topics have lost some. */
    public void shrinkTo(long maxBytes) {
        evictTo(maxBytes);
        while (isInherited && bytes() > maxBytes) {
            topics.shrinkTo(Math.max(0, maxBytes - messageBytes()));
            if (size == 0) {
                return;
            }
            if (bytes() > maxBytes) {
                // A few idle topics are not worth the search.
                evictTo(messageBytes() - 1);
            }
        }
    }

    private void evictTo(long maxBytes) {
        while (messageBytes() > maxBytes && size > 0) {
            Batch batch = eviction.next();
            displacedThrough = Math.max(displacedThrough, batch.lastNumber(batch.firstRun));
            removeRun(batch);
        }
    }

    /** Removes the oldest messages while they are not above this number, and some of the topics that have had none since. */
    public void removeThrough(long number) {
        removeThrough(number, number);
    }

    /**
     * The same, but the log can still tell for each topic whether it has lost messages above a lower number.
     *
     * @param floor the number after which a subscription that has missed nothing may read
     */
    public void removeThrough(long number, long floor) {
        oldestFloor = floor;
        for (Batch batch = batches.oldest(); batch != null; batch = batches.oldest()) {
            long first = Records.number(batch.array, batch.start);
            if (first > number) {
                break;
            }
            if (batch.lastNumber(batch.firstRun) <= number) {
                removeRun(batch);
            } else {
                remove(batch, 1, batch.start + Records.length(batch.array, batch.start), first);
            }
        }
        topics.sweep(number, oldestFloor);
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
        oldestFloor = 0;
    }

    private void removeRun(Batch batch) {
        int run = batch.firstRun;
        remove(batch, batch.count(run), batch.end(run), batch.lastNumber(run));
    }

    /** Removes the first messages of a batch, which are of one run and end with this offset and number. */
    private void remove(Batch batch, int count, int end, long number) {
        StoredTopic topic = topics.at(batch.topic(batch.firstRun));
        onEvicted(topic, number);
        eviction.onRemoved(topic, batches.remove(batch, count, end));
        size -= count;
        if (topic.logBytes == 0) {
            topics.countLogged(topic, -1);
        }
    }

    private void onEvicted(StoredTopic topic, long number) {
        topic.evictedThrough = Math.max(topic.evictedThrough, number);
        highestEvicted = Math.max(highestEvicted, number);
    }

    /**
     * Copies matching messages, in order: as many as fit the size of the fetch, or one.
     *
     * @param head a number that no message of the log exceeds
     * @param isLive whether the reader gets the messages after the head without another fetch
     */
    public Page read(Fetch fetch, long head, boolean isLive) {
        LogPage page = new LogPage(store, fetch.getAfter(), fetch.getMaxBytes());
        page.fill(fetch.getFiltersList());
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

    /** The whole log in parts of about the given size. Each is copied when it is due, and the last ones say what has been evicted by then. */
    public Iterator<Bequest> parts(int partBytes, LongSupplier nowNs) {
        return new Iterator<>() {
            private long after;

            // Null until all messages are copied.
            private Iterator<Map.Entry<String, Long>> evicted;

            @Override
            public boolean hasNext() {
                return evicted == null || evicted.hasNext();
            }

            @Override
            public Bequest next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                Bequest.Builder part = Bequest.newBuilder().setOrigin(store.origin);
                if (evicted == null) {
                    LogPage page = new LogPage(store, after, partBytes);
                    page.fillWithAll();
                    after = page.nextNumber() - 1;
                    part.addAllBlocks(PackedCodec.encode(page.messages(), nowNs.getAsLong()));
                    evicted = page.isLast()
                            ? topics.evictedNumbers(oldestFloor).entrySet().iterator()
                            : null;
                }
                for (int bytes = 0; evicted != null && evicted.hasNext() && bytes < partBytes; ) {
                    Map.Entry<String, Long> loss = evicted.next();
                    part.putEvicted(loss.getKey(), loss.getValue());
                    bytes += loss.getKey().length() + 2 * Long.BYTES;
                }
                return part.build();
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
        return messageBytes() + (isInherited ? topics.bytes() : 0);
    }

    private long messageBytes() {
        return batches.bytes() + topics.loggedBytes();
    }

    /** The last number that was removed for lack of room, 0 for none. */
    public long displacedThrough() {
        return displacedThrough;
    }
}
