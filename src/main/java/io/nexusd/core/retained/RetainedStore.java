package io.nexusd.core.retained;

import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Digest;
import io.nexusd.bus.Retention.Version;
import io.nexusd.model.Crc64;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.nexusd.model.Utf8Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The retained messages by topic: for each the newest one ({@link VersionOrder}), whatever the order of arrival, so that all nodes converge.
 * Cleared and expired messages leave tombstones ({@link RetainedTombstones}). Bounded by messages and bytes; {@link RetainedShares} chooses
 * what is evicted. Not thread-safe.
 */
public final class RetainedStore {
    /**
     * Maximum size of a response to a peer, unless its first message alone is larger. A response is lost when its link breaks, so it should
     * cross a slow link within a second.
     */
    private static final int MAX_RESPONSE_BYTES = 256 * 1024;

    /** The result of offering a message. */
    enum OfferResult {
        /** Stored; the topic had no message before. */
        FIRST,
        /** Stored, or its topic cleared, in place of an older version. */
        NEWER,
        /** Already known. */
        SAME,
        /** Older than the known version. */
        OLDER,
        /** Rejected by the limits. */
        NO_ROOM
    }

    private final TreeMap<String, Envelope> held = new TreeMap<>(Utf8Order.INSTANCE);
    private final RetainedShares shares = new RetainedShares();
    private final RetainedTombstones tombstones = new RetainedTombstones();
    private Consumer<String> watcher = topic -> {};
    private int maxMessages;
    private long maxBytes;
    private long bytes;
    private int withTtl;
    private long evicted;
    private String lastLoser = "";

    public RetainedStore(int maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Sets the listener that is called after a topic has gained or lost its message or its tombstone. */
    void watch(Consumer<String> newWatcher) {
        watcher = newWatcher;
        tombstones.watch(newWatcher);
    }

    RetainedTombstones tombstones() {
        return tombstones;
    }

    /** The message of a topic, possibly an expired one; null if there is none. */
    Envelope held(String topic) {
        return held.get(topic);
    }

    /** The timestamp of a publish that makes it newer than the known version of its topic. */
    long timestampFor(String topic, long nowMs) {
        Version known = known(topic);
        return known == null || known.timestampMs() < nowMs ? nowMs : known.timestampMs() + 1;
    }

    /** Stores a retained message if it is newer than the known version. A message without payload clears its topic. */
    OfferResult offer(Envelope envelope, long nowNs) {
        Version version = version(envelope);
        Version known = known(version.topic());
        if (known != null && !VersionOrder.isNewer(version, known)) {
            return known.messageId().equals(version.messageId()) ? OfferResult.SAME : OfferResult.OLDER;
        }
        Envelope before = drop(version.topic());
        if (envelope.payload().isEmpty()) {
            tombstones.add(version, nowNs);
            return OfferResult.NEWER;
        }
        tombstones.remove(version.topic());
        if (envelope.expiredAt(nowNs)) {
            tombstones.add(version, nowNs);
            return OfferResult.OLDER;
        }
        if (envelope.memoryBytes() > maxBytes) {
            // Evicting other messages would not help. The topic is cleared, because an older message would be wrong.
            tombstones.add(version, nowNs);
            return OfferResult.NO_ROOM;
        }
        hold(envelope, version);
        evictExcess();
        if (!held.containsKey(version.topic())) {
            return OfferResult.NO_ROOM;
        }
        return before == null ? OfferResult.FIRST : OfferResult.NEWER;
    }

    /** Whether messages of one sender would take it beyond its limit. It may always replace its messages with ones that are no larger. */
    boolean exceedsLimit(List<Envelope> messages) {
        if (messages.isEmpty() || !messages.get(0).sender().retained().isLimited()) {
            return false;
        }
        Sender sender = messages.get(0).sender();
        Map<String, Integer> sizes = new HashMap<>();
        messages.forEach(message ->
                sizes.merge(message.topic(), message.payload().isEmpty() ? 0 : message.memoryBytes(), Math::max));
        long growth = 0;
        for (Map.Entry<String, Integer> size : sizes.entrySet()) {
            Envelope replaced = held.get(size.getKey());
            boolean isOwn = replaced != null && replaced.sender().principal().equals(sender.principal());
            growth += size.getValue() - (isOwn ? replaced.memoryBytes() : 0);
        }
        return growth > 0
                && shares.bytesOf(sender.principal()) + growth
                        > sender.retained().bytes();
    }

    /** The memory for the accounts of principals. */
    long shareBytes() {
        return shares.memoryBytes();
    }

    /** The principal of the message that was evicted last; empty if it is not known. */
    String lastLoser() {
        return lastLoser;
    }

    /** Whether there is a message on the topic, possibly an expired one. */
    boolean has(String topic) {
        return held.containsKey(topic);
    }

    /** Removes expired messages; true if there were any. */
    boolean reap(long nowNs) {
        tombstones.reap(nowNs);
        if (withTtl == 0) {
            return false;
        }
        List<Envelope> expired = held.values().stream()
                .filter(envelope -> envelope.expiredAt(nowNs))
                .toList();
        for (Envelope envelope : expired) {
            drop(envelope.topic());
            tombstones.add(version(envelope), nowNs);
        }
        return !expired.isEmpty();
    }

    long maxBytes() {
        return maxBytes;
    }

    void setMaxBytes(long byteCount) {
        setLimits(maxMessages, byteCount);
    }

    void setLimits(int messages, long byteCount) {
        maxMessages = messages;
        maxBytes = byteCount;
        evictExcess();
    }

    /** The retained messages that have not expired, ordered by topic. */
    public List<Envelope> all(long nowNs) {
        return held.values().stream()
                .filter(envelope -> !envelope.expiredAt(nowNs))
                .toList();
    }

    /** The retained message of a topic, or null. */
    public Envelope get(String topic, long nowNs) {
        Envelope envelope = held.get(topic);
        return envelope == null || envelope.expiredAt(nowNs) ? null : envelope;
    }

    /** The retained messages on topics that match a filter with wildcards. */
    public List<Envelope> matching(String filter, long nowNs) {
        TopicTrie<Boolean> trie = new TopicTrie<>();
        trie.add(filter, true);
        String prefix = Topic.literalPrefix(filter);
        List<Envelope> found = new ArrayList<>();
        Set<Boolean> matched = new HashSet<>();
        for (Envelope envelope : held.tailMap(prefix, true).values()) {
            if (!envelope.topic().startsWith(prefix)) {
                break;
            }
            trie.match(envelope.topic(), matched);
            if (!matched.isEmpty() && !envelope.expiredAt(nowNs)) {
                found.add(envelope);
            }
            matched.clear();
        }
        return found;
    }

    /** As many of the requested messages as fit into a response. */
    List<Envelope> some(Collection<String> topics, long nowNs) {
        List<Envelope> found = new ArrayList<>();
        long size = 0;
        for (String topic : topics) {
            Envelope envelope = get(topic, nowNs);
            if (envelope == null) {
                continue;
            }
            size += envelope.memoryBytes();
            if (size > MAX_RESPONSE_BYTES && !found.isEmpty()) {
                break;
            }
            found.add(envelope);
        }
        return found;
    }

    /** The hash over topic and message id of all messages, ordered by topic. */
    long hash() {
        List<String> lines = new ArrayList<>(held.size() * 2);
        held.forEach((topic, envelope) -> {
            lines.add(topic);
            lines.add(envelope.messageId());
        });
        return Crc64.ofLines(lines);
    }

    /** The hash of each bucket of topics. */
    List<Long> bucketHashes() {
        long[] hashes = new long[Retention.BUCKETS];
        // A sum does not depend on the order, and a topic is in a bucket once.
        held.forEach((topic, envelope) -> hashes[bucket(topic)] += Crc64.ofLines(List.of(topic, envelope.messageId())));
        return Arrays.stream(hashes).boxed().toList();
    }

    /** The versions in the buckets whose hashes differ, in one response. */
    List<Version> digest(List<Long> otherHashes) {
        return digest(otherHashes, 0, Retention.MAX_VERSIONS).versions();
    }

    /**
     * The versions in the buckets whose hashes differ, in complete buckets from the given one on.
     *
     * @param maxVersions maximum length of the response, unless its first bucket alone is longer
     */
    Digest digest(List<Long> otherHashes, int fromBucket, int maxVersions) {
        List<Long> own = bucketHashes();
        int[] sizes = new int[Retention.BUCKETS];
        held.keySet().forEach(topic -> sizes[bucket(topic)]++);
        tombstones.versions().forEach(version -> sizes[bucket(version.topic())]++);
        boolean[] included = new boolean[Retention.BUCKETS];
        int size = 0;
        int nextBucket = 0;
        for (int bucket = fromBucket; bucket < Retention.BUCKETS && nextBucket == 0; bucket++) {
            boolean differs = sizes[bucket] > 0 && !own.get(bucket).equals(otherHashes.get(bucket));
            if (differs && size > 0 && size + sizes[bucket] > maxVersions) {
                nextBucket = bucket;
            } else if (differs) {
                included[bucket] = true;
                size += sizes[bucket];
            }
        }
        List<Version> versions = new ArrayList<>(Math.min(size, Retention.MAX_VERSIONS));
        held.forEach((topic, envelope) -> addIfIncluded(version(envelope), included, versions));
        tombstones.versions().forEach(version -> addIfIncluded(version, included, versions));
        return new Digest(versions, nextBucket);
    }

    private static void addIfIncluded(Version version, boolean[] included, List<Version> versions) {
        if (included[bucket(version.topic())] && versions.size() < Retention.MAX_VERSIONS) {
            versions.add(version);
        }
    }

    /** Whether a version of another node would be stored here. */
    boolean wants(Version version) {
        Version known = known(version.topic());
        boolean older = shares.wouldGoFirst(version);
        boolean full = held.size() >= maxMessages;
        return (known == null || VersionOrder.isNewer(version, known)) && !(known == null && full && older);
    }

    public int size() {
        return held.size();
    }

    public long bytes() {
        return bytes;
    }

    /** The number of messages that were evicted because of the limits. */
    long evicted() {
        return evicted;
    }

    /** The present version on the topic of a message that was offered. A message that was evicted at once counts as cleared. */
    Version versionAfter(Envelope offered) {
        Version known = known(offered.topic());
        return known == null
                ? new Version(offered.topic(), offered.timestampMs(), offered.source(), offered.messageId(), true)
                : known;
    }

    private Version known(String topic) {
        Envelope envelope = held.get(topic);
        return envelope == null ? tombstones.get(topic) : version(envelope);
    }

    private void hold(Envelope envelope, Version version) {
        held.put(version.topic(), envelope);
        shares.add(envelope, version);
        watcher.accept(version.topic());
        bytes += envelope.memoryBytes();
        withTtl += envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
    }

    private Envelope drop(String topic) {
        Envelope envelope = held.remove(topic);
        if (envelope != null) {
            shares.remove(envelope, version(envelope));
            watcher.accept(topic);
            bytes -= envelope.memoryBytes();
            withTtl -= envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
        }
        return envelope;
    }

    private void evictExcess() {
        while (held.size() > maxMessages || bytes > maxBytes) {
            lastLoser = drop(shares.nextToEvict(bytes > maxBytes)).sender().principal();
            evicted++;
        }
    }

    static Version version(Envelope envelope) {
        return new Version(
                envelope.topic(),
                envelope.timestampMs(),
                envelope.source(),
                envelope.messageId(),
                envelope.payload().isEmpty());
    }

    private static int bucket(String topic) {
        return Math.floorMod(topic.hashCode(), Retention.BUCKETS);
    }
}
