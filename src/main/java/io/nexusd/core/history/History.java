package io.nexusd.core.history;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.model.Envelope;
import io.nexusd.model.note.ReplayNote.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last messages of the topics in which this node has interest, numbered per topic from 1. Bounded by messages per topic, which evicts the
 * oldest message of the topic, and by total bytes, which evicts messages of the least recently used topic. The numbering of a topic continues
 * after its messages are evicted. Not thread-safe.
 */
public final class History {
    /** Maximum number of numbered topics. The least recently used one is removed, and would start at 1 again. */
    static final int MAX_TOPICS = 100_000;

    private final LinkedHashMap<String, Log> logs = new LinkedHashMap<>(16, 0.75f, true);
    /** Topics with messages, the least recently used first, so that an eviction does not search through empty topics. */
    private final LinkedHashMap<String, Log> filled = new LinkedHashMap<>(16, 0.75f, true);

    private int messagesPerTopic;
    private long maxBytes;
    /** The topic of the last recorded message while it is the most recently used one in both maps, otherwise null. */
    private String lastTopic;

    private Log lastLog;
    private long bytes;
    private long positions;

    public History(int messagesPerTopic, long maxBytes) {
        this.messagesPerTopic = messagesPerTopic;
        this.maxBytes = maxBytes;
    }

    private record Entry(Envelope envelope, long sequence, long position, int bytes) {
        Numbered numbered() {
            return new Numbered(envelope, sequence);
        }
    }

    private static final class Log {
        final ArrayDeque<Entry> entries = new ArrayDeque<>();
        long lastSequence;
        int withTtl;
    }

    /** Adds a message and returns its number. */
    public long record(Envelope envelope) {
        Log log = logOf(envelope.topic());
        log.lastSequence++;
        Entry entry = new Entry(envelope, log.lastSequence, ++positions, envelope.memoryBytes());
        if (messagesPerTopic > 0 && entry.bytes <= maxBytes) {
            log.entries.addLast(entry);
            log.withTtl += envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
            bytes += entry.bytes;
            if (log.entries.size() == 1 || lastTopic == null) {
                filled.put(envelope.topic(), log);
            }
            while (log.entries.size() > messagesPerTopic) {
                dropOldest(log);
            }
            evictExcess();
        }
        if (lastTopic == null) {
            lastTopic = envelope.topic();
            lastLog = log;
        }
        return log.lastSequence;
    }

    private Log logOf(String topic) {
        // The texts of busy topics are cached, so their messages share one instance.
        if (lastTopic != null && topic == lastTopic) {
            return lastLog;
        }
        lastTopic = null;
        Log log = logs.get(topic);
        if (log == null) {
            log = new Log();
            logs.put(topic, log);
            removeTopicsAbove(MAX_TOPICS);
        }
        return log;
    }

    /** The number of the newest message on a topic, 0 for an unknown topic. */
    public long lastSequence(String topic) {
        lastTopic = null;
        Log log = logs.get(topic);
        return log == null ? 0 : log.lastSequence;
    }

    /** Puts the numbers of the kept messages on a topic that are above the given one into the map, by message id. */
    public void addNumbersAbove(String topic, long sequence, Map<String, Long> numberById) {
        lastTopic = null;
        Log log = filled.get(topic);
        if (log != null) {
            Iterator<Entry> newestFirst = log.entries.descendingIterator();
            while (newestFirst.hasNext()) {
                Entry entry = newestFirst.next();
                if (entry.sequence <= sequence) {
                    return;
                }
                numberById.put(entry.envelope.messageId(), entry.sequence);
            }
        }
    }

    /** The kept messages on a topic with numbers above the given one that have not expired, in order. */
    List<Numbered> after(String topic, long sequence, long nowNs) {
        lastTopic = null;
        Log log = filled.get(topic);
        List<Numbered> found = new ArrayList<>();
        if (log != null) {
            for (Entry entry : log.entries) {
                if (entry.sequence > sequence && !entry.envelope.expiredAt(nowNs)) {
                    found.add(entry.numbered());
                }
            }
        }
        return found;
    }

    /**
     * By topic, the number before the first message that this node received after the given one; topics without such a message are omitted.
     * Null if the given message is no longer kept.
     */
    Map<String, Long> positionsAfter(String messageId) {
        long position = positionOf(messageId);
        if (position < 0) {
            return null;
        }
        Map<String, Long> after = new LinkedHashMap<>();
        filled.forEach((topic, log) -> {
            if (log.entries.peekLast().position > position) {
                for (Entry entry : log.entries) {
                    if (entry.position > position) {
                        after.put(topic, entry.sequence - 1);
                        break;
                    }
                }
            }
        });
        return after;
    }

    /** The last messages that have a number of their origin, in the order of their arrival. */
    public List<Step> trail(int limit) {
        Map<Long, Step> steps = new TreeMap<>();
        for (Log log : filled.values()) {
            for (Entry entry : log.entries) {
                Envelope message = entry.envelope;
                if (entry.position > positions - limit && message.number() != 0) {
                    boolean isAfterCut = entry.sequence > 1 && entry.position == log.entries.peekFirst().position;
                    steps.put(
                            entry.position,
                            new Step(
                                    message.messageId(),
                                    message.topic(),
                                    entry.sequence,
                                    message.source(),
                                    message.number(),
                                    isAfterCut));
                }
            }
        }
        return List.copyOf(steps.values());
    }

    /** Removes expired messages. */
    public void reap(long nowNs) {
        for (Log log : List.copyOf(filled.values())) {
            if (log.withTtl == 0) {
                continue;
            }
            Iterator<Entry> entries = log.entries.iterator();
            while (entries.hasNext()) {
                Entry entry = entries.next();
                if (entry.envelope.expiredAt(nowNs)) {
                    entries.remove();
                    uncount(log, entry);
                }
            }
        }
        filled.values().removeIf(log -> log.entries.isEmpty());
    }

    public void setLimits(int messages, long byteCount) {
        messagesPerTopic = messages;
        maxBytes = byteCount;
        for (Log log : filled.values()) {
            while (log.entries.size() > messagesPerTopic) {
                dropOldest(log);
            }
        }
        filled.values().removeIf(log -> log.entries.isEmpty());
        evictExcess();
    }

    /** The topics with messages. */
    Collection<String> topics() {
        return filled.keySet();
    }

    /** A copy of the newest numbers by topic. */
    public Map<String, Long> lastSequences() {
        Map<String, Long> sequences = new HashMap<>(logs.size() * 2);
        logs.forEach((topic, log) -> sequences.put(topic, log.lastSequence));
        return sequences;
    }

    /** The number of kept messages on a topic. */
    public int messages(String topic) {
        lastTopic = null;
        Log log = filled.get(topic);
        return log == null ? 0 : log.entries.size();
    }

    /** The bytes of the kept messages on a topic. */
    public long bytes(String topic) {
        lastTopic = null;
        Log log = filled.get(topic);
        return log == null ? 0 : log.entries.stream().mapToLong(Entry::bytes).sum();
    }

    /** The number of kept messages on all topics. */
    public long messages() {
        return filled.values().stream().mapToLong(log -> log.entries.size()).sum();
    }

    public long bytes() {
        return bytes;
    }

    private long positionOf(String messageId) {
        for (Log log : filled.values()) {
            for (Entry entry : log.entries) {
                if (entry.envelope.messageId().equals(messageId)) {
                    return entry.position;
                }
            }
        }
        return -1;
    }

    private void evictExcess() {
        while (bytes > maxBytes) {
            Iterator<Log> eldest = filled.values().iterator();
            Log log = eldest.next();
            while (bytes > maxBytes && !log.entries.isEmpty()) {
                dropOldest(log);
            }
            if (log.entries.isEmpty()) {
                eldest.remove();
            }
        }
    }

    private void removeTopicsAbove(int limit) {
        while (logs.size() > limit) {
            Iterator<Map.Entry<String, Log>> eldest = logs.entrySet().iterator();
            Map.Entry<String, Log> entry = eldest.next();
            eldest.remove();
            filled.remove(entry.getKey());
            entry.getValue().entries.forEach(held -> bytes -= held.bytes);
        }
    }

    private void dropOldest(Log log) {
        uncount(log, log.entries.pollFirst());
    }

    private void uncount(Log log, Entry entry) {
        bytes -= entry.bytes;
        log.withTtl -= entry.envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
    }
}
