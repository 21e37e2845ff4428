package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Explanation;
import io.nexusd.bus.Inspection.GroupMatch;
import io.nexusd.bus.Inspection.Holdings;
import io.nexusd.bus.Inspection.LocalMatch;
import io.nexusd.bus.Inspection.PeerMatch;
import io.nexusd.bus.Inspection.RetainedPage;
import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.core.retained.RetainedStore;
import io.nexusd.core.store.History;
import io.nexusd.model.Envelope;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers the queries about the state and the decisions of the router. Read-only, except that a query of a topic makes it the most recently
 * used one in caches; the turns of groups are not advanced. Lives on the event loop of the router.
 */
final class RoutingInspector {
    private final Vertx vertx;
    private final RouteTable routes;
    private final Interest interest;
    private final History history;
    private final RetainedStore retained;
    private final JobService jobs;

    RoutingInspector(
            Vertx vertx,
            RouteTable routes,
            Interest interest,
            History history,
            RetainedStore retained,
            JobService jobs) {
        this.vertx = vertx;
        this.routes = routes;
        this.interest = interest;
        this.history = history;
        this.retained = retained;
        this.jobs = jobs;
    }

    /** Registers the handlers of the queries. */
    void answerOn(Bus bus, MessageTap tap) {
        bus.answer(Inspection.EXPLANATION, wanted -> Future.succeededFuture(explain(wanted.topic())));
        bus.answer(Inspection.HOLDINGS, () -> Future.succeededFuture(holdings()));
        bus.answer(Inspection.TOPIC, wanted -> Future.succeededFuture(topic(wanted.topic())));
        bus.answer(Inspection.RETAINED, wanted -> Future.succeededFuture(retained(wanted.filter(), wanted.limit())));
        bus.answer(Inspection.FILTER_COUNTS, wanted -> {
            Map<String, Long> numbered = history.lastSequences();
            List<Envelope> held = retained.all(System.nanoTime());
            return vertx.executeBlocking(() -> FilterCounter.count(
                    wanted.filters(),
                    numbered,
                    held.stream().map(Envelope::topic).toList()));
        });
        bus.answer(Inspection.TRAFFIC, () -> Future.succeededFuture(tap.traffic()));
    }

    Explanation explain(String topic) {
        RouteTable.Route route = routes.route(topic);
        List<LocalMatch> subscriptions = route.subscriptions().stream()
                .map(handle -> new LocalMatch(handle, matching(routes.interestOf(handle), topic)))
                .toList();
        List<PeerMatch> peers = route.peers().stream()
                .map(id -> new PeerMatch(id, matching(routes.interestOf(id), topic)))
                .toList();
        List<String> pulled = jobs.groupsOf(topic);
        List<GroupMatch> groups = Stream.concat(
                        route.sharedFilters().stream()
                                .filter(text -> !pulled.contains(text))
                                .map(text -> group(text, false)),
                        jobs.distinct(pulled).stream().map(text -> group(text, true)))
                .toList();
        return new Explanation(
                subscriptions,
                peers,
                groups,
                Optional.ofNullable(retained.get(topic, System.nanoTime())),
                routes.peers().size());
    }

    private GroupMatch group(String text, boolean isJob) {
        SharedFilter shared = SharedFilter.of(text).orElseThrow();
        GroupAssignment groups = routes.groups();
        return new GroupMatch(
                shared.group(),
                shared.filter(),
                groups.members(text),
                groups.nodes(text),
                isJob ? Optional.empty() : groups.nextMember(text),
                isJob ? Optional.empty() : groups.nextNode(text),
                isJob);
    }

    private static List<String> matching(Collection<String> filters, String topic) {
        return filters.stream()
                .filter(filter -> !SharedFilter.isShared(filter) && Topic.matches(filter, topic))
                .sorted()
                .toList();
    }

    private Holdings holdings() {
        return new Holdings(
                routes.subscriptionCount(),
                interest.size(),
                history.bytes(),
                history.messages(),
                retained.bytes(),
                retained.size());
    }

    private TopicHoldings topic(String topic) {
        return new TopicHoldings(
                history.lastSequence(topic),
                history.messages(topic),
                history.bytesAfter(topic, 0),
                Optional.ofNullable(retained.get(topic, System.nanoTime())));
    }

    private RetainedPage retained(String filter, int limit) {
        long nowNs = System.nanoTime();
        List<Envelope> found;
        if (Topic.hasWildcard(filter)) {
            found = retained.matching(filter, nowNs);
        } else {
            Envelope one = retained.get(filter, nowNs);
            found = one == null ? List.of() : List.of(one);
        }
        return new RetainedPage(found.subList(0, Math.min(limit, found.size())), found.size() > limit);
    }
}
