package io.nexusd.core.retained;

import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Digest;
import io.nexusd.bus.Retention.Version;
import io.nexusd.bus.SharedState.Change;
import io.nexusd.bus.SharedState.Kind;
import io.nexusd.model.Crc64;
import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Sender;
import io.nexusd.model.Topic;
import io.nexusd.model.Utf8Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The retained messages by topic: for each the newest one ({@link VersionOrder}), whatever the order of arrival, so that all nodes converge.
 * Cleared and expired messages leave tombstones ({@link RetainedTombstones}). Nothing is evicted: {@link RetainedRoom} admits
 * publishes, and a message of a peer that exceeds the capacity is noted in {@link MissingValues}. Not thread-safe.
 */
public final class RetainedStore {
    /**
     * Maximum size of a response to a peer, unless its first message alone is larger. A response is lost when its link breaks, so it should
     * cross a slow link within a second.
     */
    private static final int MAX_RESPONSE_BYTES = 256 * 1024;

    /** Maximum size of a page for an application, unless its first message alone is larger. */
    static final int MAX_PAGE_BYTES = 512 * 1024;

    /** The topics that one step of a read visits, in about half a millisecond. */
    static final int MAX_VISITS = 2048;

    /** The receiver of the changes of values. It must not change the store. */
    interface Listener {
        /** A repeat is a new version of a present value with the same content. */
        void onChange(Change change, boolean isRepeat);

        /** The topic has a new value, for which the store has no room. */
        default void onMissing(String topic) {}
    }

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
        /** Beyond the capacity. The older message of its topic is gone too. */
        NO_ROOM
    }

    private final TreeMap<String, Envelope> held = new TreeMap<>(Utf8Order.INSTANCE);
    private final RetainedShares shares = new RetainedShares();
    private final PresentIndex present = new PresentIndex();

    /** The hash of each bucket. A sum does not depend on the order, and a topic is in a bucket once. */
    private final long[] bucketHashes = new long[Retention.BUCKETS];

    private Listener listener = (change, isRepeat) -> {};
    private Predicate<String> isHostGone = host -> false;
    private final RetainedTombstones tombstones = new RetainedTombstones();
    private final MissingValues missing = new MissingValues();
    private Consumer<String> watcher = topic -> {};
    private BiConsumer<String, Envelope> onHeld = (topic, message) -> {};
    private int maxMessages;
    private long maxBytes;
    private long capacityBytes;
    private long bytes;
    private int withTtl;

    public RetainedStore(int maxMessages, long maxBytes) {
        setLimits(maxMessages, maxBytes, RetainedRoom.capacityFor(maxBytes));
    }

    /** Sets the listener that is called after a topic has gained or lost its message or its tombstone, except for present values. */
    void watch(Consumer<String> newWatcher) {
        watcher = newWatcher;
        tombstones.watch(newWatcher);
    }

    /** Sets the listener that gets each message that the store takes, and null for each topic whose message it drops. */
    void onHeld(BiConsumer<String, Envelope> newListener) {
        onHeld = newListener;
    }

    void onChange(Listener newListener) {
        listener = newListener;
    }

    /** Sets the test for the hosts whose present values are not wanted. */
    void refuseHosts(Predicate<String> isGone) {
        isHostGone = isGone;
    }

    PresentIndex present() {
        return present;
    }

    RetainedTombstones tombstones() {
        return tombstones;
    }

    MissingValues missing() {
        return missing;
    }

    /** The message of a topic, possibly an expired one; null if there is none. */
    Envelope held(String topic) {
        return held.get(topic);
    }

    /** The timestamp of a publish that makes it newer than the known version of its topic. */
    long timestampFor(String topic, long nowMs) {
        Version known = known(topic);
        if (known == null) {
            return nowMs;
        }
        // The millisecond after a present value belongs to its departure.
        boolean isPresent = !known.cleared() && PresentValues.isMarked(known.messageId());
        return Math.max(nowMs, known.timestampMs() + (isPresent ? 2 : 1));
    }

    /** Stores a retained message if it is newer than the known version. A message without payload clears its topic. */
    OfferResult offer(Envelope envelope, long nowNs) {
        Version version = version(envelope);
        Version known = known(version.topic());
        if (known != null && !VersionOrder.isNewer(version, known)) {
            return known.messageId().equals(version.messageId()) ? OfferResult.SAME : OfferResult.OLDER;
        }
        missing.remove(version.topic());
        Envelope before = drop(version.topic());
        if (envelope.payload().isEmpty()) {
            tombstones.add(version, nowNs);
            removed(before, PresentValues.isMarked(version.messageId()) ? Kind.LEFT : Kind.CLEARED, version);
            return OfferResult.NEWER;
        }
        tombstones.removeFor(version);
        if (envelope.expiredAt(nowNs)) {
            tombstones.add(version, nowNs);
            removed(before, Kind.EXPIRED, version);
            return OfferResult.OLDER;
        }
        if (isOff()) {
            removed(before, Kind.EVICTED, version);
            return OfferResult.NO_ROOM;
        }
        boolean grows = before == null || envelope.memoryBytes() > before.memoryBytes();
        if (grows && bytes + envelope.memoryBytes() > capacityBytes) {
            missing.add(envelope);
            listener.onMissing(version.topic());
            return OfferResult.NO_ROOM;
        }
        hold(envelope);
        listener.onChange(new Change(Kind.SET, envelope), before != null && PresentValues.repeats(envelope, before));
        return before == null ? OfferResult.FIRST : OfferResult.NEWER;
    }

    private void removed(Envelope before, Kind kind, Version version) {
        if (before != null) {
            listener.onChange(new Change(kind, RetainedSync.clearing(version)), false);
        }
    }

    /** Removes the present values of a host without tombstones, so that the values can return with the host. */
    List<Version> dropHost(String host) {
        List<Version> dropped = new ArrayList<>();
        missing.removePresentValuesOf(host);
        for (String topic : present.topicsOf(host)) {
            Envelope value = drop(topic);
            dropped.add(version(value));
            removed(value, Kind.LEFT, version(value));
        }
        return dropped;
    }

    /** Whether a message is a present value whose departure this store may have forgotten. */
    boolean mayHaveDeparted(Envelope message) {
        Version known = known(message.topic());
        // A lasting tombstone outlives the departures that follow it.
        return PresentValues.isValue(message)
                && (known == null
                        || (known.equals(tombstones.lasting(message.topic()))
                                && VersionOrder.isNewer(version(message), known)))
                && !isHostGone.test(message.source())
                && tombstones.mayHaveForgotten(message.timestampMs());
    }

    /** The reason to refuse a present value; empty if it fits. */
    Optional<String> refusalOfPresent(Envelope value) {
        return present.refusal(value, held.get(value.topic()), maxMessages, maxBytes);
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
                && shares.bytesOf(sender.principal()) + present.shares().bytesOf(sender.principal()) + growth
                        > sender.retained().bytes();
    }

    /** The memory for the accounts of principals. */
    long shareBytes() {
        return shares.memoryBytes() + present.memoryBytes();
    }

    /** Whether an operator has turned retention off. */
    boolean isOff() {
        return maxMessages == 0;
    }

    RetainedRoom room() {
        return new RetainedRoom(held.size(), maxMessages, bytes, maxBytes, capacityBytes);
    }

    /** What a message would add. The present values of a principal count apart from its other messages. */
    RetainedRoom.Growth growth(Envelope message) {
        Envelope replaced = held.get(message.topic());
        boolean isReplacement = replaced != null || missing.get(message.topic()) != null;
        RetainedShares own = PresentValues.isValue(message) ? present.shares() : shares;
        return new RetainedRoom.Growth(
                isReplacement ? 0 : 1,
                (long) message.memoryBytes() - (replaced == null ? 0 : replaced.memoryBytes()),
                own.messagesOf(message.sender().principal()),
                own.bytesOf(message.sender().principal()),
                message.sender().retaining() == Sender.Retaining.WILL
                        || (isReplacement && message.memoryBytes() <= RetainedRoom.SMALL_BYTES));
    }

    /** Whether there is a message on the topic, possibly an expired one. */
    boolean has(String topic) {
        return held.containsKey(topic);
    }

    /** Whether a topic has a message that is no present value, also if this store has no room for that message. */
    boolean hidesPresentValues(String topic) {
        Version known = known(topic);
        return known != null && !known.cleared() && !PresentValues.isMarked(known.messageId());
    }

    /** Removes expired messages; true if there were any. */
    boolean reap(long nowNs) {
        tombstones.reap(nowNs);
        missing.reap(nowNs);
        if (withTtl == 0) {
            return false;
        }
        List<Envelope> expired = held.values().stream()
                .filter(envelope -> envelope.expiredAt(nowNs))
                .toList();
        for (Envelope envelope : expired) {
            drop(envelope.topic());
            tombstones.add(version(envelope), nowNs);
            removed(envelope, Kind.EXPIRED, version(envelope));
        }
        return !expired.isEmpty();
    }

    /** Lower limits remove nothing. */
    void setLimits(int messages, long byteCount, long capacity) {
        maxMessages = messages;
        maxBytes = byteCount;
        capacityBytes = capacity;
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

    /** The messages from a topic on, also expired ones. The view is valid until the store changes. */
    Collection<Envelope> from(String topic, boolean includesIt) {
        return held.tailMap(topic, includesIt).values();
    }

    /**
     * A part of the messages of a filter.
     *
     * @param through the last topic that was visited, if there may be more; otherwise null
     * @param isFull whether a further message matches that exceeds the limits
     */
    record Slice(List<Envelope> messages, String through, boolean isFull, int visits) {}

    /**
     * The retained messages of a topic or a filter that follow a topic, within both limits and {@link #MAX_VISITS}.
     *
     * @param mayExceed whether a first message is returned also if it alone exceeds {@code maxBytes}
     */
    Slice slice(String filter, String after, int limit, long maxBytes, boolean mayExceed, long nowNs) {
        if (!Topic.hasWildcard(filter)) {
            Envelope only = Utf8Order.INSTANCE.compare(filter, after) > 0 ? get(filter, nowNs) : null;
            return new Slice(only == null ? List.of() : List.of(only), null, false, 1);
        }
        String prefix = Topic.literalPrefix(filter);
        boolean isFirst = Utf8Order.INSTANCE.compare(after, prefix) < 0;
        List<Envelope> found = new ArrayList<>();
        long size = 0;
        int visits = 0;
        String through = after;
        for (Envelope envelope : held.tailMap(isFirst ? prefix : after, isFirst).values()) {
            if (!envelope.topic().startsWith(prefix)) {
                break;
            }
            if (visits++ == MAX_VISITS) {
                return new Slice(found, through, false, visits);
            }
            if (Topic.matches(filter, envelope.topic()) && !envelope.expiredAt(nowNs)) {
                size += envelope.memoryBytes();
                if (found.size() == limit || (size > maxBytes && !(mayExceed && found.isEmpty()))) {
                    return new Slice(found, through, true, visits);
                }
                found.add(envelope);
            }
            through = envelope.topic();
        }
        return new Slice(found, null, false, visits);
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
        return Arrays.stream(bucketHashes).boxed().toList();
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
        if (own.equals(otherHashes)) {
            return new Digest(List.of(), 0);
        }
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
        if (isOfGoneHost(version)) {
            return false;
        }
        if (known != null) {
            return VersionOrder.isNewer(version, known);
        }
        // Without a list of the missing messages, each comparison would fetch them again.
        return version.cleared() || !(isOff() || missing.hasUnlisted());
    }

    /** As {@link #wants}, for a caller that drops an unwanted version. The listener learns of a value that is left out for lack of room. */
    boolean wantsOrReports(Version version) {
        if (wants(version)) {
            return true;
        }
        if (missing.hasUnlisted() && known(version.topic()) == null && !isOfGoneHost(version)) {
            listener.onMissing(version.topic());
        }
        return false;
    }

    private boolean isOfGoneHost(Version version) {
        return !version.cleared() && PresentValues.isMarked(version.messageId()) && isHostGone.test(version.source());
    }

    public int size() {
        return held.size();
    }

    public long bytes() {
        return bytes;
    }

    /** The present version on the topic of a message that was offered. A message without room counts as cleared. */
    Version versionAfter(Envelope offered) {
        Envelope envelope = held.get(offered.topic());
        Version known = envelope == null ? tombstones.get(offered.topic()) : version(envelope);
        return known == null
                ? new Version(offered.topic(), offered.timestampMs(), offered.source(), offered.messageId(), true)
                : known;
    }

    private Version known(String topic) {
        Envelope envelope = held.get(topic);
        if (envelope != null) {
            return version(envelope);
        }
        Version lacked = missing.get(topic);
        return lacked == null ? tombstones.get(topic) : lacked;
    }

    private void hold(Envelope envelope) {
        held.put(envelope.topic(), envelope);
        onHeld.accept(envelope.topic(), envelope);
        bucketHashes[bucket(envelope.topic())] += hashOf(envelope);
        if (PresentValues.isValue(envelope)) {
            present.add(envelope);
        } else {
            shares.add(envelope);
            watcher.accept(envelope.topic());
        }
        bytes += envelope.memoryBytes();
        withTtl += envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
    }

    private Envelope drop(String topic) {
        Envelope envelope = held.remove(topic);
        if (envelope != null) {
            onHeld.accept(topic, null);
            bucketHashes[bucket(topic)] -= hashOf(envelope);
            if (PresentValues.isValue(envelope)) {
                present.remove(envelope);
            } else {
                shares.remove(envelope);
                watcher.accept(topic);
            }
            bytes -= envelope.memoryBytes();
            withTtl -= envelope.expiresNs() == Envelope.NEVER ? 0 : 1;
        }
        return envelope;
    }

    static Version version(Envelope envelope) {
        return new Version(
                envelope.topic(),
                envelope.timestampMs(),
                envelope.source(),
                envelope.messageId(),
                envelope.payload().isEmpty());
    }

    private static long hashOf(Envelope envelope) {
        return Crc64.ofLines(List.of(envelope.topic(), envelope.messageId()));
    }

    private static int bucket(String topic) {
        return Math.floorMod(topic.hashCode(), Retention.BUCKETS);
    }
}
