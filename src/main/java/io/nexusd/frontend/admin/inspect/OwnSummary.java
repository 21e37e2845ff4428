package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Queues;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.model.Capability;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.NodeSummary.Backlog;
import io.nexusd.model.NodeSummary.Contact;
import io.nexusd.model.NodeSummary.LosingTopic;
import io.nexusd.model.NodeSummary.Losses;
import io.nexusd.model.NodeSummary.SlowSubscriber;
import io.nexusd.model.NodeSummary.Subscribers;
import io.nexusd.model.NodeSummary.Usage;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.RecentCount;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads the {@link NodeSummary} of this node. Belongs to the event loop of the admin port. */
public final class OwnSummary {
    /** Of topics with losses, of slow subscribers, of their filters, and of members for which messages wait. */
    private static final int MAX_EXAMPLES = 3;

    private static final int MAX_NEIGHBOURS = 32;
    private static final double SLOW_FILL = 0.5;
    private static final Pattern APPLICATION = Pattern.compile("(.+)-[0-9a-f]{16}-[0-9a-f]{34}");

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final BooleanSupplier isReady;
    private final ProcessorUse processor = new ProcessorUse();

    public OwnSummary(Vertx vertx, Bus bus, Meters meters, BooleanSupplier isReady) {
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.isReady = isReady;
    }

    /** To be called every two seconds, by a timer that the node has anyway. */
    public void tick() {
        processor.note();
    }

    /** Reads the summary. The future fails when a component does not reply. */
    public Future<NodeSummary> read(Peers members) {
        int cpuPercent = processor.percent();
        Future<Subscriptions> subscriptions = bus.request(Inspection.SUBSCRIPTIONS);
        Future<Queues> queues = bus.request(Inspection.QUEUES);
        Future<ProcessMemory> memory = vertx.executeBlocking(ProcessMemory::read, false);
        return Future.all(subscriptions, queues, memory)
                .map(all -> new NodeSummary(
                        members.self(),
                        isReady.getAsBoolean(),
                        members.peers().size(),
                        losses(),
                        backlog(),
                        subscribers(
                                subscriptions.result().subscriptions(),
                                members.self().clusterId()),
                        usage(cpuPercent, memory.result(), members),
                        contacts(
                                new PeerTable(members, queues.result().messagesByMember()),
                                System.currentTimeMillis())));
    }

    private Losses losses() {
        long nowMonoMs = MonotonicClock.nowMs();
        long sinceMs = System.currentTimeMillis() - RecentCount.WINDOW_MS;
        RecentCount drops = meters.recentDrops();
        RecentCount gaps = meters.recentGaps();
        return new Losses(
                drops.sum(nowMonoMs),
                gaps.sum(nowMonoMs),
                LongStream.concat(drops.lastAgoMs(nowMonoMs).stream(), gaps.lastAgoMs(nowMonoMs).stream())
                        .min(),
                Stream.of(Meters.Dropped.values())
                        .filter(reason -> reason != Meters.Dropped.SUPERSEDED)
                        .mapToLong(meters::droppedSoFar)
                        .sum(),
                meters.droppedTopics().latest().stream()
                        .filter(one -> one.lastAtMs() > sinceMs)
                        .limit(MAX_EXAMPLES)
                        .map(one -> new LosingTopic(one.topic(), one.byReason()))
                        .toList());
    }

    private Backlog backlog() {
        Map<String, Long> queued = MeterSums.by(meters.registry(), MeterId.MESSAGES_QUEUED, "where");
        return new Backlog(
                queued.getOrDefault("subscribers", 0L) + queued.getOrDefault("groups", 0L),
                queued.getOrDefault("links", 0L),
                queued.getOrDefault("jobs", 0L));
    }

    private static Subscribers subscribers(List<SubscriptionStatus> all, String cluster) {
        List<SlowSubscriber> slow = all.stream()
                .filter(one -> one.queueDepth() >= NodeSummary.LONG_QUEUE
                        || (one.queueLimit() > 0 && one.queueDepth() >= SLOW_FILL * one.queueLimit()))
                .map(one -> new SlowSubscriber(
                        application(one.id(), cluster),
                        one.filters().stream().limit(MAX_EXAMPLES).toList(),
                        one.queueDepth(),
                        one.queueLimit(),
                        one.dropped()))
                .sorted(Comparator.comparingDouble(SlowSubscriber::fill)
                        .thenComparingLong(SlowSubscriber::dropped)
                        .reversed())
                .toList();
        return new Subscribers(all.size(), slow.size(), slow.subList(0, Math.min(MAX_EXAMPLES, slow.size())));
    }

    /** The name in an id of the form {@code sub-cluster-name-hash-random}. */
    private static String application(String id, String cluster) {
        String start = "sub-" + cluster + "-";
        Matcher name = APPLICATION.matcher(id.startsWith(start) ? id.substring(start.length()) : "");
        return name.matches() && !name.group(1).equals("anonymous") ? name.group(1) : "";
    }

    private Usage usage(int cpuPercent, ProcessMemory memory, Peers members) {
        Map<String, Long> accepted = MeterSums.by(meters.registry(), MeterId.TLS_CONNECTIONS, "listener");
        long dialed = members.peers().stream().filter(PeerView::linked).count();
        return new Usage(
                cpuPercent,
                Runtime.getRuntime().availableProcessors(),
                memory.heapUsed(),
                memory.heapMax(),
                memory.resident(),
                (int) (accepted.getOrDefault("app", 0L) + accepted.getOrDefault("mqtt", 0L)),
                (int) (accepted.getOrDefault("mesh", 0L) + dialed));
    }

    /** Older nodes are the neighbours of all, so they are listed only with a fault. */
    static List<Contact> contacts(PeerTable peers, long nowMs) {
        List<PeerView> members = peers.table().peers();
        Stream<PeerView> neighbours = members.stream()
                .filter(one -> one.neighbour() && (one.peer().has(Capability.SURVEY) || !isSound(one)))
                .sorted(Comparator.comparing(OwnSummary::isSound))
                .limit(MAX_NEIGHBOURS);
        Stream<PeerView> awaited = members.stream()
                .filter(one -> peers.queuedFor(one) > 0)
                .sorted(Comparator.comparingInt(peers::queuedFor).reversed())
                .limit(MAX_EXAMPLES);
        return Stream.concat(neighbours, awaited)
                .map(one -> new Contact(
                        one.peer().id(),
                        one.neighbour(),
                        one.state() == State.SUSPECTED,
                        one.linked(),
                        Math.max(0, nowMs - one.lastHeardMs()),
                        peers.queuedFor(one),
                        one.encrypted(),
                        one.roundTripUs(),
                        one.clockAheadMs()))
                .distinct()
                .toList();
    }

    private static boolean isSound(PeerView neighbour) {
        return neighbour.linked() && neighbour.state() == State.ALIVE;
    }
}
