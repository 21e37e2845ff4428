package io.nexusd.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.nexusd.model.Loss;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.RemovalReason;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The counters that several components use, and the registry of all meters. See {@link MeterId} for their names. Thread-safe. */
public final class Meters {
    /** The reason why a message did not reach one of its targets. */
    public enum Dropped {
        QUEUE_FULL,
        EXPIRED,
        PEER_DOWN,
        LINK_OVERFLOW,
        DISCONNECTED,
        /** The subscriber has lost the right to receive it. */
        ACCESS_DENIED,
        /** Delivered as often as the subscription allows, and published on its dead letter topic. */
        DEAD_LETTERED,
        /** Delivered as often as the subscription allows, without a dead letter topic that accepts it. */
        UNDELIVERABLE,
        /** It waited for a subscription when the application ended it. */
        UNSUBSCRIBED,
        /** Another copy of the message takes its place, such as one from an origin log. This is no loss. */
        SUPERSEDED,
        /** An operator has purged or deleted its group. */
        PURGED;

        /** Whether it counts against the health of the node. */
        public boolean isLoss() {
            return this != SUPERSEDED && this != PURGED;
        }
    }

    /** What a drain has failed to hand over. */
    public enum Unplaced {
        JOBS,
        SESSIONS,
        MESSAGES
    }

    /** The reason why a message is delivered again. */
    public enum Redelivered {
        /** The application has rejected it. */
        REJECTED,
        /** The application has not acknowledged it in time. */
        TIMED_OUT,
        /** The stream ended before the message was acknowledged. */
        DISCONNECTED
    }

    /** The origin of a delivered message. */
    public enum Delivered {
        /** Published at this node. */
        LOCAL,
        /** Published at another node. */
        REMOTE,
        RETAINED,
        REPLAY
    }

    /** The result of a datagram on the beacon port. */
    public enum Beacon {
        ACCEPTED,
        SELF,
        OTHER_CLUSTER,
        MALFORMED,
        /** Without a signature, where one is required. */
        UNSIGNED,
        /** With a signature of another key. */
        BAD_TAG,
        /** Older than an earlier one of the same node, or than five minutes. */
        STALE
    }

    /** The reason why this node closed a connection to one of its listeners. */
    public enum Closed {
        /** The other side did not answer keepalives. */
        SILENT,
        /** A handshake or a request that made no progress. */
        UNFINISHED,
        /** No open call for the idle timeout. */
        IDLE,
        /** Too many HTTP/2 frames without a request or data. */
        FLOOD,
        /** The port has the maximum number of connections. */
        TOO_MANY,
        /** No TLS on a port that requires it, or TLS on a port without it. */
        PLAINTEXT,
        /** A failed TLS handshake, or a certificate that is no longer accepted. */
        UNTRUSTED,
        /** An MQTT packet that is malformed, too large, out of order or refused. */
        PROTOCOL,
        /** The node has no memory for the connection, or for what its client does not read. */
        MEMORY
    }

    /** What a node has done because its memory was short. */
    public enum Pressure {
        /** A message was dropped for one of the subscribers that hold the most. */
        DROPPED,
        /** The stream of a subscriber that does not read was ended. */
        DISCONNECTED,
        /** A job, a subscription, a filter or a connection was refused. */
        REFUSED
    }

    /** The reason why a message of another node was refused. */
    public enum Refused {
        INVALID_TOPIC,
        /** Larger than the default limit of gRPC clients, which would end the streams of subscribers. */
        OVERSIZED
    }

    /** The trigger of a fetch of a peer's interest. */
    public enum Sync {
        HASH_CHANGED,
        LINK_UP
    }

    /** The subject of a fetch from a peer. */
    public enum Fetched {
        /** The interest of the peer. */
        STATE,
        MEMBERS,
        RETAINED
    }

    private final MeterRegistry registry;
    private final JobTimers jobTimers;
    private final Counter published;
    private final Map<Unplaced, Counter> unplaced;
    private final Counter targets;
    private final Timer latencyLocal;
    private final Timer latencyRemote;
    private final Counter beaconsSent;
    private final Counter reconnects;
    private final Counter bytesSent;
    private final Counter bytesReceived;
    private final DistributionSummary messageSize;
    private final Map<Delivered, Counter> delivered;
    private final Map<Dropped, Counter> dropped;
    private final Map<Redelivered, Counter> redelivered;
    private final Counter deadLettered;
    private final Counter recovered;
    private final Map<Loss, Counter> gaps;
    private final Map<Beacon, Counter> beaconsReceived;
    private final Map<Sync, Counter> synced;
    private final Map<Closed, Counter> connectionsClosed;
    private final Map<Refused, Counter> refused;
    private final Map<Pressure, Counter> pressure;
    private final Map<Fetched, Counter> fetched = new EnumMap<>(Fetched.class);
    private final Map<Fetched, Counter> notFetched = new EnumMap<>(Fetched.class);
    private final Map<RemovalReason, Counter> removedMembers;
    private final SubscriberGauges subscribers;
    private final SecurityMeters security;
    private final DroppedTopics droppedTopics = new DroppedTopics();
    private final RecentCount recentDrops = new RecentCount(MonotonicClock.nowMs());
    private final RecentCount recentGaps = new RecentCount(MonotonicClock.nowMs());
    private final RecentCount recentUnstored = new RecentCount(MonotonicClock.nowMs());
    private final Counter retainedUnstored;
    private final ForwardedCounters forwarded;

    public Meters(MeterRegistry registry) {
        this.registry = registry;
        security = new SecurityMeters(registry);
        forwarded = new ForwardedCounters(registry);
        jobTimers = new JobTimers(registry);
        retainedUnstored = MeterId.RETAINED_UNSTORED.counter(registry);
        published = MeterId.MESSAGES_PUBLISHED.counter(registry);
        targets = MeterId.MESSAGES_TARGETS.counter(registry);
        delivered = counters(MeterId.MESSAGES_DELIVERED, Delivered.class);
        dropped = counters(MeterId.MESSAGES_DROPPED, Dropped.class);
        redelivered = counters(MeterId.MESSAGES_REDELIVERED, Redelivered.class);
        deadLettered = MeterId.MESSAGES_DEAD_LETTERED.counter(registry);
        recovered = MeterId.MESSAGES_RECOVERED.counter(registry);
        gaps = counters(MeterId.GAPS, Loss.class);
        unplaced = counters(MeterId.DRAIN_UNPLACED, Unplaced.class);
        latencyLocal = latency("local");
        latencyRemote = latency("remote");
        messageSize = DistributionSummary.builder(MeterId.MESSAGE_SIZE.id())
                .description(MeterId.MESSAGE_SIZE.help())
                .serviceLevelObjectives(64, 256, 1024, 4096, 16384, 65536, 262144, 1048576, 4194304)
                .register(registry);
        beaconsSent = MeterId.BEACONS_SENT.counter(registry);
        beaconsReceived = counters(MeterId.BEACONS_RECEIVED, Beacon.class);
        reconnects = MeterId.MESH_RECONNECTS.counter(registry);
        bytesSent = MeterId.MESH_BYTES_SENT.counter(registry);
        bytesReceived = MeterId.MESH_BYTES_RECEIVED.counter(registry);
        removedMembers = counters(MeterId.MESH_PEERS_GONE, RemovalReason.class);
        synced = counters(MeterId.SYNC_OPERATIONS, Sync.class);
        refused = counters(MeterId.MESH_MESSAGES_REFUSED, Refused.class);
        connectionsClosed = counters(MeterId.CONNECTIONS_CLOSED, Closed.class);
        for (Fetched what : Fetched.values()) {
            fetched.put(what, MeterId.MESH_FETCHES.counter(registry, lower(what), "success"));
            notFetched.put(what, MeterId.MESH_FETCHES.counter(registry, lower(what), "failure"));
        }
        pressure = counters(MeterId.MEMORY_PRESSURE, Pressure.class);
        subscribers = new SubscriberGauges(registry);
    }

    /** The gauges of the subscriptions of all frontends. */
    public SubscriberGauges subscribers() {
        return subscribers;
    }

    /** The meters of TLS, authentication and access rules. */
    public SecurityMeters security() {
        return security;
    }

    /** Counts a connection that this node closed. */
    public void connectionClosed(Closed reason) {
        connectionsClosed.get(reason).increment();
    }

    /** Counts a message of another node that was refused. */
    public void refused(Refused reason) {
        refused.get(reason).increment();
    }

    /** Counts what was done because memory was short. */
    public void memoryPressure(Pressure action, long count) {
        pressure.get(action).increment((double) count);
    }

    /** A reason or result as text, for labels and logs. */
    public static String text(Enum<?> reason) {
        return lower(reason);
    }

    /** Counts accepted publishes. */
    public void published(long messages) {
        published.increment(messages);
    }

    /** Records the size in bytes of the payload of an accepted publish. */
    public void payload(int payloadBytes) {
        messageSize.record(payloadBytes);
    }

    /**
     * Counts targets: pairs of a message and a local subscription or peer that it is for. Each target ends as delivered, forwarded or
     * dropped, or with its subscription, and is queued until then.
     */
    public void targets(long count) {
        targets.increment(count);
    }

    /** Counts messages written to subscriber streams, or acknowledged where subscribers acknowledge. */
    public void delivered(Delivered type, long messages) {
        if (messages > 0) {
            delivered.get(type).increment(messages);
        }
    }

    /**
     * Records the age of the oldest message of a write to a subscriber.
     *
     * @param ageNs nanoseconds since its publish; negative when unknown, which is not recorded
     */
    public void latency(boolean fromPeer, long ageNs) {
        if (ageNs >= 0) {
            (fromPeer ? latencyRemote : latencyLocal).record(ageNs, TimeUnit.NANOSECONDS);
        }
    }

    /** Counts messages that a peer has acknowledged. A count of 0 registers the counter of the peer. */
    public void forwarded(String peerName, long messages) {
        forwarded.add(peerName, messages);
    }

    public ForwardedCounters forwarded() {
        return forwarded;
    }

    /** Counts messages on a topic that did not reach a target. */
    public void dropped(Dropped reason, String topic, long messages) {
        dropped(reason, messages);
        if (messages > 0 && reason.isLoss()) {
            droppedTopics.add(reason, topic, messages);
        }
    }

    /** The dropped messages by topic, without those that are no loss. */
    public DroppedTopics droppedTopics() {
        return droppedTopics;
    }

    /** Counts messages that did not reach a target, and whose topics are not known. */
    public void dropped(Dropped reason, long messages) {
        if (messages > 0) {
            dropped.get(reason).increment(messages);
            if (reason.isLoss()) {
                recentDrops.add(messages, MonotonicClock.nowMs());
            }
        }
    }

    /** The dropped messages of the last minutes, without those that are no loss. */
    public RecentCount recentDrops() {
        return recentDrops;
    }

    /** Counts retained publishes that were delivered without being stored. */
    public void retainedUnstored(int messages) {
        if (messages > 0) {
            retainedUnstored.increment(messages);
            recentUnstored.add(messages, MonotonicClock.nowMs());
        }
    }

    /** Those of the last minutes. */
    public RecentCount recentUnstored() {
        return recentUnstored;
    }

    /** The gaps of the last minutes. */
    public RecentCount recentGaps() {
        return recentGaps;
    }

    /** Counts messages from origin logs, each of which is a new target. */
    public void recovered(long messages) {
        recovered.increment(messages);
        targets(messages);
    }

    public void unplaced(Unplaced what, long count) {
        unplaced.get(what).increment((double) count);
    }

    /** Counts a gap that is reported to a subscriber. */
    public void gap(Loss reason) {
        gaps.get(reason).increment();
        recentGaps.add(1, MonotonicClock.nowMs());
    }

    /** Counts one message that is delivered again. */
    public void redelivered(Redelivered reason) {
        redelivered.get(reason).increment();
    }

    /**
     * Counts one message that was published on a dead letter topic.
     *
     * @param topic the original one
     */
    public void deadLettered(String topic) {
        deadLettered.increment();
        dropped(Dropped.DEAD_LETTERED, topic, 1);
    }

    /** The number of messages that were dropped for the reason since the start. */
    public long droppedSoFar(Dropped reason) {
        return (long) dropped.get(reason).count();
    }

    /** Counts one beacon sent. */
    public void beaconSent() {
        beaconsSent.increment();
    }

    /** Counts one received datagram. */
    public void beaconReceived(Beacon result) {
        beaconsReceived.get(result).increment();
    }

    /** Returns the number of reconnected links. */
    public double reconnects() {
        return reconnects.count();
    }

    /** Counts one reconnected link. */
    public void reconnected() {
        reconnects.increment();
    }

    /** Counts one removed member. */
    public void memberRemoved(RemovalReason reason) {
        removedMembers.get(reason).increment();
    }

    /** Counts bytes written to links. */
    public void meshBytesSent(long bytes) {
        bytesSent.increment(bytes);
    }

    /** Counts bytes read from links. */
    public void meshBytesReceived(long bytes) {
        bytesReceived.increment(bytes);
    }

    /** Counts one fetch of a peer's interest. */
    public void synced(Sync trigger) {
        synced.get(trigger).increment();
    }

    /** Counts one fetch from a peer. */
    public void fetched(Fetched what, boolean success) {
        (success ? fetched : notFetched).get(what).increment();
    }

    /**
     * Registers a gauge of a number that its owner updates.
     *
     * @param value read by scrapes on another thread. The registry does not keep it in memory, so the owner does
     */
    public void gauge(MeterId meter, Number value, String... labelValues) {
        meter.gauge(registry, value, labelValues);
    }

    /** The registry, for meters that their owner registers. */
    public MeterRegistry registry() {
        return registry;
    }

    public JobTimers jobTimers() {
        return jobTimers;
    }

    /** A timer of exchanges between nodes, with buckets from a round trip on a LAN to noticeable delays. */
    public static Timer.Builder exchangeTimer(MeterId meter, String... labelValues) {
        return meter.timer(labelValues)
                .serviceLevelObjectives(
                        Duration.ofMillis(1),
                        Duration.ofMillis(5),
                        Duration.ofMillis(20),
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(2));
    }

    /** Registers a counter for each constant of the enum, whose name in lower case is the value of the label. */
    private <E extends Enum<E>> Map<E, Counter> counters(MeterId meter, Class<E> type) {
        Map<E, Counter> counters = new EnumMap<>(type);
        for (E constant : type.getEnumConstants()) {
            counters.put(constant, meter.counter(registry, lower(constant)));
        }
        return counters;
    }

    private Timer latency(String deliveryType) {
        return MeterId.MESSAGE_LATENCY
                .timer(deliveryType)
                .serviceLevelObjectives(
                        Duration.ofMillis(1),
                        Duration.ofMillis(2),
                        Duration.ofMillis(5),
                        Duration.ofMillis(10),
                        Duration.ofMillis(50),
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(5))
                .register(registry);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
