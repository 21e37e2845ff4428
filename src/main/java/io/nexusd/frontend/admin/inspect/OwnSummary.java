package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Queues;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.survey.SurveyWire.Backlog;
import io.nexusd.proto.survey.SurveyWire.Contact;
import io.nexusd.proto.survey.SurveyWire.Identity;
import io.nexusd.proto.survey.SurveyWire.Losses;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import io.nexusd.proto.survey.SurveyWire.SlowSubscriber;
import io.nexusd.proto.survey.SurveyWire.Subscribers;
import io.nexusd.proto.survey.SurveyWire.Usage;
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
    private static final int MAX_WITHOUT_RULES = 256;

    private static final Pattern APPLICATION = Pattern.compile("(.+)-[0-9a-f]{16}-[0-9a-f]{34}");

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final BooleanSupplier isReady;
    private final ProcessorUse processor = new ProcessorUse();
    private List<String> withoutRules = List.of();
    private String isolation = "";

    public OwnSummary(Vertx vertx, Bus bus, Meters meters, BooleanSupplier isReady) {
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.isReady = isReady;
        bus.on(
                Membership.WITHOUT_RULES,
                found -> withoutRules = found.ids().stream()
                        .map(NodeId::value)
                        .sorted()
                        .limit(MAX_WITHOUT_RULES)
                        .toList());
    }

    /** States why this node is cut off from its mesh; empty if it is not. */
    public void isolated(String reason) {
        isolation = reason;
    }

    /** To be called every two seconds, by a timer that the node has anyway. */
    public void tick() {
        processor.note();
    }

    /** Reads the summary. The future fails when a component does not reply. */
    public Future<NodeSummary> read(Peers members) {
        int cpuPercent = processor.percent();
        NodeIdentity self = members.self();
        Future<GetClientsResponse> clients = bus.request(Inspection.SUBSCRIPTIONS);
        Future<Queues> queues = bus.request(Inspection.QUEUES);
        Future<GetMemoryResponse> memory = vertx.executeBlocking(ProcessMemory::read, false);
        return Future.all(clients, queues, memory)
                .map(all -> NodeSummary.newBuilder()
                        .setSelf(Identity.newBuilder()
                                .setClusterId(self.clusterId())
                                .setName(self.name())
                                .setRpcHost(self.mesh().host())
                                .setRpcPort(self.mesh().port())
                                .setAppPort(self.appPort())
                                .setProtocolVersion(self.protocolVersion())
                                .setVersion(self.version())
                                .setStartedAtMs(self.startedAtMs()))
                        .setReady(isReady.getAsBoolean())
                        .setMembers(members.peers().size())
                        .setLosses(losses())
                        .addAllWithoutRules(withoutRules)
                        .setIsolation(isolation)
                        .setRefusedNode(meters.security().recentlyRefusedNode().orElse(""))
                        .setSlowDisk(MeterSums.of(meters.registry(), MeterId.DATA_SLOW) > 0)
                        .setRefusingDisk(MeterSums.of(meters.registry(), MeterId.DATA_REFUSING) > 0)
                        .setJobsPercent(jobsPercent())
                        .setEvictedSessions(MeterSums.of(meters.registry(), MeterId.MQTT_SESSIONS_EVICTED))
                        .setLacksPlace(self.lacksPlace())
                        .setSessionsPercent(MeterSums.percent(meters.registry(), MeterId.SESSIONS_FILL_RATIO))
                        .setRejectedConfig(meters.registry().find(MeterId.CONFIG_LAST_RELOAD.id()).gauges().stream()
                                .anyMatch(gauge -> gauge.value() == 0))
                        .setRetainedPercent(MeterSums.percent(meters.registry(), MeterId.RETAINED_FILL_RATIO))
                        .setRetainedMissing(MeterSums.of(meters.registry(), MeterId.RETAINED_MISSING))
                        .setRetainedUnstored(meters.recentUnstored().sum(MonotonicClock.nowMs()))
                        .addAllUnreachable(unreachable())
                        .setBacklog(backlog()
                                .setLinkPercent(queues.result().percentByMember().values().stream()
                                        .reduce(0, Math::max)))
                        .setSubscribers(subscribers(clients.result().getClientsList(), self.clusterId()))
                        .setUsage(usage(cpuPercent, memory.result(), members))
                        .addAllContacts(contacts(members.peers(), queues.result()))
                        .build());
    }

    private List<String> unreachable() {
        return examples(meters.registry().find(MeterId.MESH_UNREACHABLE.id()).meters().stream()
                .map(pair -> pair.getId().getTag("from") + " cannot reach "
                        + pair.getId().getTag("to"))
                .sorted()
                .toList());
    }

    private Losses losses() {
        long nowMonoMs = MonotonicClock.nowMs();
        long sinceMs = System.currentTimeMillis() - RecentCount.WINDOW_MS;
        RecentCount drops = meters.recentDrops();
        RecentCount gaps = meters.recentGaps();
        Losses.Builder losses = Losses.newBuilder()
                .setDropped(drops.sum(nowMonoMs))
                .setGaps(gaps.sum(nowMonoMs))
                .setDroppedSinceStart(Stream.of(Meters.Dropped.values())
                        .filter(Meters.Dropped::isLoss)
                        .mapToLong(meters::droppedSoFar)
                        .sum());
        LongStream.concat(drops.lastAgoMs(nowMonoMs).stream(), gaps.lastAgoMs(nowMonoMs).stream())
                .min()
                .ifPresent(losses::setLastAgoMs);
        meters.droppedTopics().latest().stream()
                .filter(one -> one.lastAtMs() > sinceMs)
                .limit(MAX_EXAMPLES)
                .forEach(one -> losses.addTopicsBuilder().setTopic(one.topic()).putAllDropped(one.byReason()));
        meters.droppedTopics().latest().stream()
                .filter(one -> one.lastAtMs() > sinceMs)
                .flatMap(one -> one.byReason().keySet().stream())
                .distinct()
                .sorted()
                .forEach(losses::addReasons);
        return losses.build();
    }

    private Backlog.Builder backlog() {
        Map<String, Long> queued = MeterSums.by(meters.registry(), MeterId.MESSAGES_QUEUED, "where");
        return Backlog.newBuilder()
                .setSubscribers(queued.getOrDefault("subscribers", 0L) + queued.getOrDefault("groups", 0L))
                .setLinks(queued.getOrDefault("links", 0L))
                .setJobs(queued.getOrDefault("jobs", 0L));
    }

    private static Subscribers.Builder subscribers(List<Client> all, String cluster) {
        List<SlowSubscriber> slow = all.stream()
                .filter(one ->
                        one.getQueueDepth() >= NodeVerdict.LONG_QUEUE || Inspector.fill(one) >= NodeVerdict.SLOW_FILL)
                .map(one -> SlowSubscriber.newBuilder()
                        .setApplication(application(one.getSubscriptionId(), cluster))
                        .addAllFilters(examples(one.getTopicsList()))
                        .setQueueDepth((int) one.getQueueDepth())
                        .setQueueLimit((int) one.getQueueLimit())
                        .setQueueBytes(one.getQueueBytes())
                        .setQueueLimitBytes(one.getQueueLimitBytes())
                        .setDropped(one.getDropped())
                        .build())
                .sorted(Comparator.comparingDouble(NodeVerdict::fill)
                        .thenComparingLong(SlowSubscriber::getDropped)
                        .reversed())
                .toList();
        return Subscribers.newBuilder()
                .setTotal(all.size())
                .setSlow(slow.size())
                .addAllSlowest(examples(slow));
    }

    private static <T> List<T> examples(List<T> all) {
        return all.subList(0, Math.min(MAX_EXAMPLES, all.size()));
    }

    /** The name in an id of the form {@code sub-cluster-name-hash-random}. */
    private static String application(String id, String cluster) {
        String start = "sub-" + cluster + "-";
        Matcher name = APPLICATION.matcher(id.startsWith(start) ? id.substring(start.length()) : "");
        return name.matches() && !name.group(1).equals("anonymous") ? name.group(1) : "";
    }

    private Usage.Builder usage(int cpuPercent, GetMemoryResponse memory, Peers members) {
        Map<String, Long> accepted = MeterSums.by(meters.registry(), MeterId.TLS_CONNECTIONS, "listener");
        long dialed = members.peers().stream().filter(PeerView::linked).count();
        return Usage.newBuilder()
                .setCpuPercent(cpuPercent)
                .setProcessors(Runtime.getRuntime().availableProcessors())
                .setHeapUsedBytes(memory.getHeapUsed())
                .setHeapMaxBytes(memory.getHeapMax())
                .setResidentBytes(memory.getResident())
                .setAppConnections((int) (accepted.getOrDefault("app", 0L) + accepted.getOrDefault("mqtt", 0L)))
                .setMeshConnections((int) (accepted.getOrDefault("mesh", 0L) + dialed));
    }

    private static List<Contact> contacts(List<PeerView> members, Queues queues) {
        Stream<PeerView> neighbours = members.stream()
                .filter(PeerView::neighbour)
                .sorted(Comparator.comparing(OwnSummary::isSound))
                .limit(MAX_NEIGHBOURS);
        Stream<PeerView> awaited = members.stream()
                .filter(one -> queues.of(one) > 0)
                .sorted(Comparator.comparingInt(queues::of).reversed())
                .limit(MAX_EXAMPLES);
        return Stream.concat(neighbours, awaited)
                .distinct()
                .map(one -> contact(one, queues.of(one)))
                .toList();
    }

    private static Contact contact(PeerView member, int queued) {
        Contact.Builder contact = Contact.newBuilder()
                .setNode(member.peer().id().value())
                .setNeighbour(member.neighbour())
                .setSuspected(member.state() == State.SUSPECTED)
                .setLinked(member.linked())
                .setSilentMs(Math.max(0, System.currentTimeMillis() - member.lastHeardMs()))
                .setQueued(queued);
        member.encrypted().ifPresent(contact::setEncrypted);
        member.roundTripUs().ifPresent(contact::setRoundTripUs);
        member.clockAheadMs().ifPresent(contact::setClockAheadMs);
        return contact.build();
    }

    private static boolean isSound(PeerView neighbour) {
        return neighbour.linked() && neighbour.state() == State.ALIVE;
    }

    /** One group may fill three quarters of a data directory. */
    private int jobsPercent() {
        long diskBytes = MeterSums.of(meters.registry(), MeterId.DATA_MAX_BYTES) * 3 / 4;
        long limitBytes = diskBytes > 0 ? diskBytes : MeterSums.of(meters.registry(), MeterId.JOBS_LIMIT_BYTES);
        long usedBytes = MeterSums.of(meters.registry(), diskBytes > 0 ? MeterId.DATA_BYTES : MeterId.JOBS_BYTES);
        return limitBytes == 0 ? 0 : (int) (100 * usedBytes / limitBytes);
    }
}
