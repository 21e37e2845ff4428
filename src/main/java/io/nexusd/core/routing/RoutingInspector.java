package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.core.cluster.UnreachablePeers;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.retained.RetainedStore;
import io.nexusd.core.retained.RetainedView;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.ExplainedGroup;
import io.nexusd.proto.views.NodeView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers the queries about the state and the decisions of the router. Read-only, except that a query of a topic makes it the most recently
 * used one in caches; the turns of groups are not advanced. Lives on the event loop of the router.
 */
final class RoutingInspector {
    private final Vertx vertx;
    private final RouteTable routes;
    private final Interest interest;
    private final Store store;
    private final RetainedStore retained;
    private final JobService jobs;
    private final UnreachablePeers unreachable;

    RoutingInspector(
            Vertx vertx,
            RouteTable routes,
            Interest interest,
            Store store,
            RetainedStore retained,
            JobService jobs,
            UnreachablePeers unreachable) {
        this.unreachable = unreachable;
        this.vertx = vertx;
        this.routes = routes;
        this.interest = interest;
        this.store = store;
        this.retained = retained;
        this.jobs = jobs;
    }

    /** Registers the handlers of the queries. */
    void answerOn(Bus bus, MessageTap tap) {
        bus.answer(Inspection.EXPLANATION, wanted -> Future.succeededFuture(explain(wanted.getTopic())));
        bus.answer(Inspection.HOLDINGS, () -> Future.succeededFuture(holdings()));
        bus.answer(Inspection.TOPIC, wanted -> Future.succeededFuture(topic(wanted.topic())));

        bus.answer(Inspection.FILTER_COUNTS, wanted -> {
            Map<String, Long> received = store.received();
            List<Envelope> held = retained.all(System.nanoTime());
            return vertx.executeBlocking(() -> FilterCounter.count(
                    wanted, received, held.stream().map(Envelope::topic).toList()));
        });
        bus.answer(Inspection.TRAFFIC, () -> Future.succeededFuture(tap.traffic()));
    }

    private ExplainResponse explain(String topic) {
        RouteTable.Route route = routes.route(topic);
        ExplainResponse.Builder response = ExplainResponse.newBuilder().setTopic(topic);
        for (Long handle : route.subscriptions()) {
            response.addSubscriptionsBuilder()
                    .setSubscriptionId(handle.toString())
                    .addAllFilters(matching(routes.interestOf(handle), topic));
        }
        Map<NodeId, UnreachablePeers.Report> blocked = unreachable.blocked();
        for (NodeId id : route.peers()) {
            response.addPeersBuilder()
                    .setInstanceUuid(id.value())
                    .setUnreachable(blocked.remove(id) != null)
                    .addAllFilters(matching(routes.interestOf(id), topic));
        }
        blocked.forEach((id, report) -> response.addPeersBuilder()
                .setInstanceUuid(id.value())
                .setName(report.name())
                .setUnreachable(true)
                .addAllFilters(matching(report.interest(), topic)));
        List<String> pulled = jobs.groupsOf(topic);
        route.sharedFilters().stream()
                .filter(text -> !pulled.contains(text))
                .forEach(text -> response.addGroups(group(text, topic, false)));
        List<String> takers = pulled.stream()
                .filter(text -> jobs.node().members().takes(text, topic))
                .toList();
        jobs.distinct(takers).forEach(text -> response.addGroups(group(text, topic, true)));
        new RetainedView(retained).of(topic).ifPresent(response::setRetained);
        return response.setPeersIfRetained(routes.peers().size()).build();
    }

    private ExplainedGroup.Builder group(String text, String topic, boolean isJob) {
        SharedFilter shared = SharedFilter.of(text).orElseThrow();
        GroupAssignment groups = routes.groups();
        ExplainedGroup.Builder group =
                ExplainedGroup.newBuilder().setGroup(shared.group()).setFilter(shared.filter());
        groups.members(text).forEach(handle -> group.addSubscriptionIds(handle.toString()));
        groups.nodes(text).forEach(id -> group.addNodes(id.value()));
        if (!isJob) {
            groups.nextNode(text, topic).ifPresent(id -> group.setNext(id.value()));
            groups.nextMember(text, topic)
                    .ifPresent(handle -> group.setNext(handle.toString()).setNextIsLocal(true));
        }
        return group.setJobs(isJob);
    }

    private static List<String> matching(Collection<String> filters, String topic) {
        return filters.stream()
                .filter(filter -> !SharedFilter.isShared(filter) && Topic.matches(filter, topic))
                .sorted()
                .toList();
    }

    private NodeView holdings() {
        NodeView.Builder held = NodeView.newBuilder();
        held.getInfoBuilder()
                .setSubscriptions(routes.subscriptionCount())
                .setTopics(interest.size())
                .setRetained(retained.size());
        held.getMemoryBuilder().setRetained(retained.bytes()).setRetainedMessagesCount(retained.size());
        return held.build();
    }

    private TopicHoldings topic(String topic) {
        return new TopicHoldings(Optional.ofNullable(retained.get(topic, System.nanoTime())));
    }
}
