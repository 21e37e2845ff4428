package io.nexusd.frontend.admin.inspect;

import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.bus.Membership;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.QueueFill;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.DeliveryInfo;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.views.ClientsView;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The readings that several operations share. It has no state: each is put together from replies of the components. A future fails only when
 * one of them does not reply, as during start and stop.
 *
 * @param readiness as the calling event loop knows it
 */
public record Inspector(Vertx vertx, Bus bus, Meters meters, Supplier<ReadinessChanged> readiness) {
    private static final Comparator<Client> SLOWEST_FIRST = Comparator.comparingDouble(Inspector::fill)
            .thenComparingLong(one -> one.getDropped() + one.getExpired())
            .thenComparingLong(Client::getInFlight)
            .reversed()
            .thenComparing(Client::getSubscriptionId);

    static double fill(Client one) {
        return QueueFill.of(one.getQueueDepth(), one.getQueueLimit(), one.getQueueBytes(), one.getQueueLimitBytes());
    }

    /** The identity, the readiness and the process of this node. */
    public Future<GetInfoResponse> status() {
        return bus.request(Membership.PEERS).map(members -> {
            NodeIdentity self = members.self();
            return GetInfoResponse.newBuilder()
                    .setInstanceUuid(self.id().value())
                    .setName(self.name())
                    .setClusterId(self.clusterId())
                    .setVersion(self.version())
                    .setProtocolVersion(self.protocolVersion())
                    .setStartedAtMs(self.startedAtMs())
                    .setMeshEndpoint(self.mesh().toString())
                    .setAppPort(self.appPort())
                    .setNowMs(System.currentTimeMillis())
                    .setReady(readiness.get().ready())
                    .addAllReasons(readiness.get().reasons())
                    .setPeers(members.peers().size())
                    .setPid(ProcessHandle.current().pid())
                    .setJavaVersion(Runtime.version().toString())
                    .setOs(System.getProperty("os.name") + " " + System.getProperty("os.arch"))
                    .setUptimeDurationMs(ManagementFactory.getRuntimeMXBean().getUptime())
                    .setHandlerFailures(bus.handlerFailures())
                    .setDelivery(delivery(meters.registry()))
                    .build();
        });
    }

    private static DeliveryInfo.Builder delivery(MeterRegistry registry) {
        return DeliveryInfo.newBuilder()
                .setLogCoveredDurationMs(1000 * MeterSums.of(registry, MeterId.ORIGIN_LOG_COVERED))
                .setRecovered(MeterSums.of(registry, MeterId.MESSAGES_RECOVERED))
                .putAllGaps(MeterSums.by(registry, MeterId.GAPS, "reason"))
                .setJobCopies((int) MeterSums.of(registry, MeterId.JOBS_COPIES));
    }

    /** Who holds how much of the memory budget. */
    public GetMemoryResponse.Builder budget() {
        return GetMemoryResponse.newBuilder()
                .setBudgetLimit(bus.memory().limit())
                .putAllBudgetHeld(bus.memory().byHolder());
    }

    public Future<List<Peer>> members(VisibleTopics visible) {
        return bus.request(Membership.PEERS)
                .map(own -> MemberViews.table(own, visible).getPeersList());
    }

    /** The members with the lengths of their queues. */
    public Future<GetPeersResponse> peers(VisibleTopics visible) {
        return bus.request(Inspection.QUEUES)
                .compose(queues -> bus.request(Membership.PEERS).map(own -> {
                    GetPeersResponse.Builder table =
                            GetPeersResponse.newBuilder().setSelf(MemberViews.identity(own.self()));
                    own.peers()
                            .forEach(one -> table.addPeers(MemberViews.peer(one, visible)
                                    .setWaiting(queues.of(one))
                                    .setQueuePercent(queues.percentByMember()
                                            .getOrDefault(one.peer().id(), 0))));
                    return table.build();
                }));
    }

    public Future<List<Client>> clients(VisibleTopics visible) {
        return bus.request(Inspection.SUBSCRIPTIONS).map(all -> visible.ofClients(all.getClientsList()));
    }

    /** The subscriptions, those that need attention first. */
    public Future<ClientsView> slowestClients(VisibleTopics visible) {
        return clients(visible)
                .map(all -> ClientsView.newBuilder()
                        .setMonoMs(MonotonicClock.nowMs())
                        .setTotal(all.size())
                        .addAllClients(all.stream().sorted(SLOWEST_FIRST).toList())
                        .build());
    }

    /** The topics, those with the most messages since some earlier counts first. */
    public Future<GetTrafficResponse> traffic(Map<String, Long> earlier) {
        Comparator<TopicTraffic> order = Comparator.comparingLong(
                        (TopicTraffic one) -> messages(one) - earlier.getOrDefault(one.getTopic(), 0L))
                .thenComparingLong(Inspector::messages)
                .reversed()
                .thenComparing(TopicTraffic::getTopic);
        return bus.request(Inspection.TRAFFIC)
                .map(all -> all.toBuilder()
                        .clearTopics()
                        .addAllTopics(all.getTopicsList().stream().sorted(order).toList())
                        .build());
    }

    public static long messages(TopicTraffic topic) {
        return topic.getPublished() + topic.getFromPeers();
    }
}
