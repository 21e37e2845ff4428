package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.core.cluster.Joining;
import io.nexusd.core.cluster.Latecomers;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.model.InterestMarks;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.StoredFilter;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the members and their interest to the routes. Lives on the event loop of the router. */
final class PeerInterests {
    private static final Logger LOG = LoggerFactory.getLogger(PeerInterests.class);

    private final Bus bus;
    private final Meters meters;
    private final RouteTable routes;
    private final Latecomers latecomers;
    private final Forwarder forwarder;
    private final NoteExchange notes;
    private final ReplayNode replay;
    private final JobService jobs;
    private final Takeovers takeovers;
    private final Account memory;
    /** The members with an origin log whose interest is not applied yet. They get no message before the greeting. */
    private final Set<NodeId> unrouted = new HashSet<>();
    /** Interests with groups, which wait until their members have stated which of these pull jobs. */
    private final Map<NodeId, List<String>> deferred = new HashMap<>();
    /** Interests of which only the filters without a group are applied. */
    private final Map<NodeId, List<String>> withheld = new HashMap<>();

    /** All that restricted sidecars have announced, to be judged again under other rules. Gossip holds the same lists. */
    private final Map<NodeId, List<String>> announced = new HashMap<>();

    private boolean awaitsJoin;

    /** The revisions to confirm when a deferred interest is applied. */
    private final Map<NodeId, Long> unconfirmed = new HashMap<>();

    PeerInterests(
            Bus bus,
            Meters meters,
            RouteTable routes,
            Latecomers latecomers,
            Forwarder forwarder,
            NoteExchange notes,
            ReplayNode replay,
            JobService jobs,
            Takeovers takeovers) {
        this.bus = bus;
        this.meters = meters;
        this.routes = routes;
        this.latecomers = latecomers;
        this.forwarder = forwarder;
        this.notes = notes;
        this.replay = replay;
        this.jobs = jobs;
        this.takeovers = takeovers;
        memory = bus.memory().open(Holder.SUBSCRIPTIONS);
    }

    void listen() {
        bus.on(Membership.PEER_UP, up -> {
            unrouted.add(up.peer().id());
            latecomers.onMember(up.peer());
        });
        bus.on(Membership.PEER_DOWN, down -> {
            unrouted.remove(down.id());
            announced.remove(down.id());
            deferred.remove(down.id());
            withheld.remove(down.id());
            unconfirmed.remove(down.id());
            routes.removePeer(down.id());
            memory.set(routes.peerInterestBytes());
        });
        bus.answer(
                Interests.BARRED,
                wait -> Future.succeededFuture(new Interests.Barred(notes.gate().barredFrom(wait.filters()))));
        bus.on(Gossip.NEIGHBOURS, routes::setNeighbours);
        bus.on(Membership.PEER_INTEREST, changed -> {
            List<String> filters = InterestMarks.without(changed.filters());
            if (notes.gate().isRestricted(changed.id())) {
                announced.put(changed.id(), filters);
            }
            takeovers.onFilters(
                    changed.id(),
                    StoredFilter.markedIn(changed.filters()).stream()
                            .filter(filter -> notes.gate().mayRead(changed.id(), filter))
                            .toList());
            routes.setMqttOnly(
                    changed.id(),
                    changed.filters().stream().filter(InterestMarks::isMqttOnly).toList());
            onInterest(changed.id(), notes.gate().interest(changed.id(), filters));
        });
        bus.on(Membership.INTEREST_AWAITED, awaited -> {
            unconfirmed.put(awaited.id(), awaited.revision());
            if (!deferred.containsKey(awaited.id()) && !withheld.containsKey(awaited.id())) {
                confirm(awaited.id());
            }
        });
    }

    void onRulesChanged() {
        announced.forEach((id, filters) -> {
            List<String> allowed = notes.gate().interest(id, filters);
            // The new interest may be deferred, but a lost right ends at once.
            routes.setPeerInterest(
                    id,
                    routes.interestOf(id).stream()
                            .filter(filter -> notes.gate().mayRead(id, filter))
                            .toList());
            onInterest(id, allowed);
        });
    }

    private void confirm(NodeId id) {
        Optional.ofNullable(unconfirmed.remove(id))
                .ifPresent(revision ->
                        bus.publish(Interests.INTEREST_APPLIED, new Interests.InterestApplied(id, revision)));
    }

    private boolean awaitsGroups(NodeId id, List<String> filters) {
        return (jobs.isAwaited(id) && filters.stream().anyMatch(SharedFilter::isShared)) || jobs.isAwaited(id, filters);
    }

    private void onInterest(NodeId id, List<String> filters) {
        withheld.remove(id);
        if (!awaitsGroups(id, filters)) {
            deferred.remove(id);
            apply(id, filters);
        } else if (deferred.put(id, filters) == null) {
            long untilNs = System.nanoTime() + NotePeers.PATIENCE_NS;
            notes.when(() ->
                            !awaitsGroups(id, deferred.getOrDefault(id, List.of())) || untilNs - System.nanoTime() <= 0)
                    .onSuccess(v -> Optional.ofNullable(deferred.remove(id)).ifPresent(latest -> apply(id, latest)));
        }
    }

    /** Before this node has joined, it would take a group of workers for one to which messages are pushed, without the promise of jobs. */
    private void apply(NodeId id, List<String> filters) {
        Joining joining = notes.peers().joining();
        if (joining.hasJoined() || filters.stream().noneMatch(SharedFilter::isShared)) {
            route(id, filters);
            replayStartup(id, filters);
            confirm(id);
            return;
        }
        route(
                id,
                filters.stream()
                        .filter(element -> !SharedFilter.isShared(element))
                        .toList());
        withheld.put(id, filters);
        if (!awaitsJoin) {
            awaitsJoin = true;
            notes.when(joining::hasJoined).onSuccess(v -> Map.copyOf(withheld).forEach(this::onInterest));
        }
    }

    private void route(NodeId id, List<String> filters) {
        if (unrouted.remove(id)) {
            routes.addPeer(id);
        }
        routes.setPeerInterest(id, filters);
        memory.set(routes.peerInterestBytes());
        replay.onInterest(id, filters);
        bus.publish(Interests.PEER_ROUTES, new Interests.PeerRoutes(id, filters));
    }

    private void replayStartup(NodeId id, List<String> filters) {
        List<Routing.Forwarding> replayed = latecomers.replayTo(
                id, filters.stream().filter(element -> !jobs.isPulled(element)).toList(), System.nanoTime());
        if (!replayed.isEmpty()) {
            LOG.info("replaying startup publishes to peer peer={} messages={}", id, replayed.size());
            meters.targets(replayed.size());
            forwarder.forward(replayed);
        }
    }
}
