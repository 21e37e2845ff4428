package io.nexusd.mesh.gossip;

import io.micrometer.core.instrument.Timer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Links;
import io.nexusd.mesh.gossip.MembershipEvent.InterestFetchDue;
import io.nexusd.model.FetchAttempts;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.telemetry.FetchLog;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Fetched;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Fetches the interest and the members of peers over the bus and passes them to the {@link GossipNode}. Runs on gossip's event loop. */
final class PeerFetcher {
    /** Publishes the events that follow from a fetch. */
    @FunctionalInterface
    interface EventSink {
        void apply(List<MembershipEvent> events);
    }

    private final Bus bus;
    private final Meters meters;
    private final Members members;
    private final GossipNode node;
    private final EventSink events;
    private final FetchLog log;
    private final Timer duration;

    PeerFetcher(Bus bus, Meters meters, GossipNode node, EventSink events) {
        this.bus = bus;
        this.meters = meters;
        this.members = node.members();
        this.node = node;
        this.events = events;
        this.log = new FetchLog(meters);
        this.duration = Meters.exchangeTimer(MeterId.SYNC_DURATION).register(meters.registry());
    }

    void fetchInterest(InterestFetchDue due) {
        long startedNs = System.nanoTime();
        bus.request(Links.FETCH_INTEREST, new Links.FetchInterest(due.id()))
                .onSuccess(state -> {
                    meters.synced(due.trigger());
                    duration.record(Duration.ofNanos(System.nanoTime() - startedNs));
                    succeeded(Fetched.STATE, due.id(), RemoteMember::interestFetches);
                    events.apply(node.onInterestFetched(state, MonotonicClock.nowMs(), System.currentTimeMillis()));
                })
                .onFailure(e -> {
                    failed(Fetched.STATE, due.id(), RemoteMember::interestFetches, e);
                    node.table().onInterestFetchFailed(due.id());
                });
    }

    void fetchMembers(NodeId id) {
        bus.request(Links.FETCH_MEMBERS, new Links.FetchMembers(id))
                .onSuccess(known -> {
                    succeeded(Fetched.MEMBERS, id, RemoteMember::membersFetches);
                    events.apply(node.onMembersFetched(id, known, MonotonicClock.nowMs()));
                })
                .onFailure(e -> failed(Fetched.MEMBERS, id, RemoteMember::membersFetches, e));
    }

    private void succeeded(Fetched what, NodeId id, Function<RemoteMember, FetchAttempts> attempts) {
        members.find(id).map(attempts).ifPresent(tried -> log.succeeded(what, id, tried));
    }

    private void failed(Fetched what, NodeId id, Function<RemoteMember, FetchAttempts> attempts, Throwable e) {
        Optional<FetchAttempts> tried = members.find(id).map(attempts);
        tried.ifPresent(made -> log.failed(what, id, made, 0, -1, e, MonotonicClock.nowMs()));
    }
}
