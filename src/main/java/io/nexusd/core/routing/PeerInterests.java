package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.telemetry.Meters;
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
    private final StartupReplay startupReplay;
    private final Forwarder forwarder;
    private final NoteExchange notes;
    private final ReplayNode replay;
    private final JobService jobs;
    /** The members with an origin log whose interest is not applied yet. They get no message before the greeting. */
    private final Set<NodeId> unrouted = new HashSet<>();
    /** Interests with groups, which wait until their members have stated which of these pull jobs. */
    private final Map<NodeId, List<String>> deferred = new HashMap<>();

    PeerInterests(
            Bus bus,
            Meters meters,
            RouteTable routes,
            StartupReplay startupReplay,
            Forwarder forwarder,
            NoteExchange notes,
            ReplayNode replay,
            JobService jobs) {
        this.bus = bus;
        this.meters = meters;
        this.routes = routes;
        this.startupReplay = startupReplay;
        this.forwarder = forwarder;
        this.notes = notes;
        this.replay = replay;
        this.jobs = jobs;
    }

    void listen() {
        bus.on(Membership.PEER_UP, up -> {
            if (up.peer().has(Capability.REPLAY)) {
                unrouted.add(up.peer().id());
            } else {
                routes.addPeer(up.peer().id());
            }
            startupReplay.onMember(up.peer());
        });
        bus.on(Membership.PEER_DOWN, down -> {
            unrouted.remove(down.id());
            deferred.remove(down.id());
            routes.removePeer(down.id());
        });
        bus.on(Membership.PEER_INTEREST, changed -> onInterest(changed.id(), changed.filters()));
        bus.on(Membership.INTEREST_AWAITED, awaited -> {
            if (!deferred.containsKey(awaited.id())) {
                bus.publish(
                        Interests.INTEREST_APPLIED, new Interests.InterestApplied(awaited.id(), awaited.revision()));
            }
        });
    }

    private void onInterest(NodeId id, List<String> filters) {
        if (!jobs.isAwaited(id) || filters.stream().noneMatch(SharedFilter::isShared)) {
            deferred.remove(id);
            apply(id, filters);
        } else if (deferred.put(id, filters) == null) {
            notes.when(() -> !jobs.isAwaited(id))
                    .onSuccess(v -> Optional.ofNullable(deferred.remove(id)).ifPresent(latest -> apply(id, latest)));
        }
    }

    private void apply(NodeId id, List<String> filters) {
        if (unrouted.remove(id)) {
            routes.addPeer(id);
        }
        routes.setPeerInterest(id, filters);
        replay.onInterest(id);
        bus.publish(Interests.PEER_ROUTES, new Interests.PeerRoutes(id, filters));
        List<Routing.Forwarding> replayed = startupReplay.replayTo(
                id, filters.stream().filter(element -> !jobs.isPulled(element)).toList(), System.nanoTime());
        if (!replayed.isEmpty()) {
            LOG.info("replaying startup publishes to peer peer={} messages={}", id, replayed.size());
            meters.targets(replayed.size());
            forwarder.forward(replayed);
        }
    }
}
