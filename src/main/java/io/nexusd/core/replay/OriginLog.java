package io.nexusd.core.replay;

import io.nexusd.core.peers.Parts;
import io.nexusd.core.replay.TopicLog.Block;
import io.nexusd.core.routing.TopicTrie;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import io.nexusd.model.Topic;
import io.nexusd.model.note.ReplayNote.Estate;
import io.nexusd.model.note.ReplayNote.Fetch;
import io.nexusd.model.note.ReplayNote.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/**
 * The recent messages of one origin, by topic. When room is short, the topics that use the most lose their oldest block, whose array then
 * takes the new messages; a full log therefore creates no garbage. It remembers up to which number each topic has lost messages. Not
 * thread-safe.
 */
final class OriginLog {
    private static final int BLOCK_BYTES = 64 * 1024;
    /** A new block has this part of the size of its topic, which bounds the unused room. */
    private static final int GROWTH_DIVISOR = 8;

    private static final int BLOCK_OVERHEAD_BYTES = 64;
    private static final int TOPIC_OVERHEAD_BYTES = 224;
    private static final int EVICTED_TOPICS = 4096;

    private final String origin;
    private final Map<String, TopicLog> topics = new HashMap<>();
    /** The topics by the highest bit of their size. */
    private final NavigableMap<Long, Set<TopicLog>> bySize = new TreeMap<>();

    private final TopicCover evicted = new TopicCover(EVICTED_TOPICS);
    /** The topic of the last message, or null. */
    private TopicLog current;

    private long bytes;
    private long displacedThrough;
    private boolean reusesArrays = true;

    OriginLog(String origin) {
        this.origin = origin;
    }

    /** Adds a numbered message; returns whether its topic may be new. */
    boolean append(Envelope message, long maxBytes) {
        if (current == null || !current.topic.equals(message.topic())) {
            current = topics.get(message.topic());
        }
        boolean isNew = current == null;
        byte[] tail = Packed.tail(message);
        int length = Packed.length(message, tail);
        Block block = isNew ? null : current.blocks.getLast();
        if (block == null || block.array.length - block.size < length) {
            // Such a message would displace the quiet topics too.
            if (length > maxBytes / 2) {
                evicted.add(message.topic(), message.number());
                displacedThrough = message.number();
                return isNew;
            }
            block = new Block(allocate(length, isNew ? 0 : current.bytes, maxBytes), 0);
            add(message.topic(), block);
        }
        Packed.write(message, tail, block.array, block.size);
        block.size += length;
        block.last = message.number();
        return isNew;
    }

    private byte[] allocate(int length, long topicBytes, long maxBytes) {
        int wanted = length * (int) Math.max(1, Math.min(BLOCK_BYTES, topicBytes / GROWTH_DIVISOR) / length);
        byte[] spare = null;
        while (bytes + wanted + BLOCK_OVERHEAD_BYTES > maxBytes && !topics.isEmpty()) {
            byte[] freed = displace();
            if (reusesArrays && freed.length >= Math.max(length, wanted / 2) && freed.length <= wanted + wanted / 4) {
                spare = freed;
                wanted = freed.length;
            }
        }
        return spare == null ? new byte[wanted] : spare;
    }

    /** Adds a part of a log that another node hands over. The blocks of a topic come in order, each in an array of its own. */
    void inherit(Estate estate) {
        estate.evicted().forEach(evicted::add);
        for (Packed packed : estate.blocks()) {
            Block block = new Block(packed.records().array(), packed.shiftNs());
            for (; block.size < block.array.length; block.size += Packed.lengthAt(block.array, block.size)) {
                block.last = Packed.numberAt(block.array, block.size);
            }
            add(packed.topic(), block);
        }
    }

    private void add(String topic, Block block) {
        TopicLog log = topics.computeIfAbsent(topic, TopicLog::new);
        resize(
                log,
                (log.blocks.isEmpty() ? TOPIC_OVERHEAD_BYTES + topic.length() : log.bytes)
                        + block.array.length
                        + BLOCK_OVERHEAD_BYTES);
        log.blocks.add(block);
    }

    /** Removes the oldest block of one of the largest topics, which take turns, and returns its array. The log must not be empty. */
    byte[] displace() {
        Block block = removeOldest(bySize.lastEntry().getValue().iterator().next());
        displacedThrough = Math.max(displacedThrough, block.last);
        return block.array;
    }

    /** Removes the blocks without a message above this number. */
    void removeThrough(long number) {
        for (TopicLog log : topics.values().stream()
                .filter(log -> log.blocks.getFirst().last <= number)
                .toList()) {
            while (!log.blocks.isEmpty() && log.blocks.getFirst().last <= number) {
                removeOldest(log);
            }
        }
    }

    private Block removeOldest(TopicLog log) {
        Block block = log.blocks.remove();
        evicted.add(log.topic, block.last);
        resize(log, log.blocks.isEmpty() ? 0 : log.bytes - block.array.length - BLOCK_OVERHEAD_BYTES);
        Set<TopicLog> equals = bySize.get(Long.highestOneBit(log.bytes));
        if (equals == null) {
            topics.remove(log.topic);
            current = null;
        } else {
            equals.remove(log);
            equals.add(log);
        }
        return block;
    }

    private void resize(TopicLog log, long newBytes) {
        long before = Long.highestOneBit(log.bytes);
        long after = Long.highestOneBit(newBytes);
        if (before != after) {
            bySize.computeIfPresent(before, (size, logs) -> logs.remove(log) && logs.isEmpty() ? null : logs);
            if (after > 0) {
                bySize.computeIfAbsent(after, size -> new LinkedHashSet<>()).add(log);
            }
        }
        bytes += newBytes - log.bytes;
        log.bytes = newBytes;
    }

    /**
     * Copies matching messages, in order: as many as fit the size of the fetch, or one.
     *
     * @param head a number that no message of the log exceeds
     * @param isLive whether the reader gets the messages after the head without another fetch
     */
    Page read(Fetch fetch, long head, boolean isLive) {
        Queue<TopicLog.Reader> readers = new PriorityQueue<>(Comparator.comparingLong(TopicLog.Reader::number));
        TopicTrie<Boolean> filters = new TopicTrie<>();
        fetch.filters().forEach(filter -> filters.add(filter, true));
        Set<Boolean> matched = new HashSet<>();
        for (String topic : fetch.filters().stream().anyMatch(Topic::hasWildcard)
                ? topics.keySet()
                : new HashSet<>(fetch.filters())) {
            TopicLog log = topics.get(topic);
            if (log != null && log.blocks.getLast().last > fetch.after()) {
                filters.match(topic, matched);
                if (matched.remove(true)) {
                    readers.add(log.new Reader(fetch.after()));
                }
            }
        }
        List<Packed> messages = new ArrayList<>();
        long room = fetch.maxBytes();
        while (!readers.isEmpty() && (messages.isEmpty() || readers.peek().length() <= room)) {
            TopicLog.Reader reader = readers.remove();
            messages.add(reader.copy(origin));
            room -= reader.length();
            if (reader.advance()) {
                readers.add(reader);
            }
        }
        return new Page(
                fetch.id(),
                messages,
                readers.isEmpty() ? head : readers.peek().number() - 1,
                evicted.highest(fetch.filters()),
                isLive && readers.isEmpty());
    }

    /** The whole log in parts of about the given size. They refer to its arrays, which are not reused from now on. */
    List<Estate> estates(int partBytes) {
        reusesArrays = false;
        List<Packed> blocks = new ArrayList<>();
        topics.values()
                .forEach(log -> log.blocks.forEach(block -> blocks.add(
                        new Packed(origin, log.topic, Bytes.wrap(block.array, 0, block.size), block.shiftNs))));
        List<Estate> estates = new ArrayList<>();
        estates.add(new Estate(origin, List.of(), evicted.numbers(), List.of(), List.of()));
        Parts.of(blocks, block -> block.records().size() + block.topic().length(), partBytes)
                .forEach(part -> estates.add(new Estate(origin, part, Map.of(), List.of(), List.of())));
        return estates;
    }

    long bytes() {
        return bytes;
    }

    /** The last number that was removed for lack of room, 0 for none. */
    long displacedThrough() {
        return displacedThrough;
    }
}
