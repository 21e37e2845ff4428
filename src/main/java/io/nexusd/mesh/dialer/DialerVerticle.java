package io.nexusd.mesh.dialer;

import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.BeaconReceived;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerDown;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Surveys;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.mesh.dialer.Candidate.Source;
import io.nexusd.model.Endpoint;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.InstanceOwners;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.SidecarRights;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbound links. Owns a link to each peer and the queue of messages for it. Dials the endpoints that the configuration, DNS, beacons,
 * inbound links and other members name; forwards messages to members; answers queries that need a link to a peer. Runs on an event loop of
 * its own.
 */
public final class DialerVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(DialerVerticle.class);

    /** Time for the queue of a leaving peer to drain. The drain of the peer itself is not much longer. */
    private static final int DEPARTURE_MS = 1_000;

    /** In a sparse mesh, the sender of a beacon gets this time to become a member before it is dialed. */
    private static final int NEWCOMER_MS = 3_000;

    /** The longest wait between two dials of a draining node, whose successors or peers may appear at any moment. */
    private static final int DRAINING_RETRY_MS = 500;

    private final Bus bus;
    private Settings settings;
    private TlsSettings tls;
    private Access access;
    private Optional<PolicyFeed> policyFeed = Optional.empty();
    private final NodeId self;
    private final Meters meters;
    private final AddressBook book;
    private final InitialDialRound initialRound;
    private final DepartingPeers<Link> departing = new DepartingPeers<>();

    private final LinkPlan plan;
    private final MeshContact contact;
    private final SidecarWarnings sidecarWarnings = new SidecarWarnings();
    private Links.Isolation isolation = Links.Isolation.NONE;
    private long searchedMonoMs = MonotonicClock.nowMs();
    private MemberLinks memberLinks;
    private Channels channels;
    private LinkSupervisor supervisor;
    private Resolver resolver;
    private PeerConnector connector;
    private DialScheduler scheduler;
    private ConfiguredPeers configured;
    private AlignedTimer reaper;
    /** Null before the first heartbeat. */
    private LocalHeartbeat heartbeat;
    /** Read by metrics scrapes on other threads. */
    private final AtomicLong waiting = new AtomicLong();

    private Links.Prospect prospect = Links.Prospect.ALONE;
    private boolean isDraining;
    private boolean stopping;

    public DialerVerticle(Bus bus, Settings settings, SecuritySettings security, NodeId self, Meters meters) {
        this.bus = bus;
        this.tls = security.tls();
        this.access = security.access();
        this.settings = settings;
        this.self = self;
        this.meters = meters;
        plan = new LinkPlan(settings.node().role());
        contact = new MeshContact(
                settings.node().role() == Settings.Role.SIDECAR
                        && settings.node().placement() == Settings.Placement.RANKED,
                tls);
        Settings.Peers peers = settings.peers();
        this.book = new AddressBook(backoff(peers), peers.retryMaxIntervalMs());
        this.initialRound = new InitialDialRound(() -> {
            publishProspect();
            bus.publish(Lifecycle.FIRST_ROUND_DONE);
        });
    }

    private static DialSchedule backoff(Settings.Peers peers) {
        return new DialSchedule(
                peers.retryCount(), peers.retryIntervalMs(), peers.retryMaxIntervalMs(), new SplittableRandom());
    }

    @Override
    public Future<?> start() {
        channels = new Channels(vertx, bus, meters, () -> settings, this::onLinkBroken);
        resolver = new Resolver(context);
        connector = new PeerConnector(
                vertx,
                resolver,
                new Strangers(self, plan, book),
                settings,
                tls,
                meters,
                node -> bus.publish(Links.HELLO_UNANSWERED, node));
        scheduler = new DialScheduler(
                vertx,
                bus,
                meters,
                self,
                () -> settings,
                book,
                connector,
                channels,
                initialRound,
                plan,
                contact,
                link -> memberLinks.onLinked(link));
        memberLinks = new MemberLinks(vertx, bus, plan, channels, scheduler, () -> settings);
        channels.setDemand(memberLinks);
        if (settings.node().role() == Settings.Role.SIDECAR) {
            policyFeed = Optional.of(new PolicyFeed(bus, self, channels, plan, memberLinks));
            policyFeed.get().listen();
        }
        supervisor = new LinkSupervisor(
                bus,
                meters,
                self,
                connector,
                channels,
                () -> settings,
                (id, reason) -> onLinkBroken(id, LinkEnd.failure(reason)));
        configured = new ConfiguredPeers(vertx, bus, settings, book, resolver, initialRound, this::onConfigured);
        subscribe();
        answerQueries();
        meters.gauge(MeterId.MESSAGES_QUEUED, waiting, "links");
        reaper = new AlignedTimer(vertx, this::reap);
        reaper.every(settings.delivery().ttlReaperIntervalMs());
        configured.start();
        publishProspect();
        limitInitialRound();
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        resolver.close();
        return connector.close();
    }

    private void subscribe() {
        bus.on(Links.LOCAL_HEARTBEAT, this::onLocalHeartbeat);
        bus.on(Links.BEACON_RECEIVED, this::onBeacon);
        bus.on(Links.PEER_CONNECTED, this::onPeerConnected);
        bus.on(Links.PEER_LEARNED, learned -> onPeerLearned(learned.member()));
        bus.on(Membership.PEER_UP, up -> onPeerUp(up.peer()));
        bus.on(Gossip.NEIGHBOURS, this::onNeighbours);
        bus.on(Gossip.LOCATED, this::onLocated);
        bus.on(Gossip.SEND, memberLinks::send);
        bus.on(Gossip.LINK_SILENT, supervisor::onSilent);
        bus.on(Membership.PEER_DOWN, this::onPeerDown);
        bus.on(Membership.PEER_SUSPECTED, peer -> supervisor.onSuspected(peer, plan.isSparse()));
        bus.on(Notes.SEND, note -> channels.send(note, NoteQueue.Priority.NORMAL));
        bus.on(Notes.SEND_HANDOVER, note -> channels.send(note, NoteQueue.Priority.HANDOVER));
        bus.on(Notes.SEND_BULK, note -> channels.send(note, NoteQueue.Priority.BULK));
        bus.on(Interests.PEER_ROUTES, channels::routed);
        bus.on(Interests.INTEREST_APPLIED, this::onInterestApplied);
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            access = changed.security().access();
            sidecarWarnings.onRules(access).forEach(LOG::warn);
            apply(changed.after(), changed.security().tls());
        });
        bus.on(Lifecycle.DRAINING, draining -> {
            isDraining = true;
            vertx.setPeriodic(1, DRAINING_RETRY_MS, timer -> lookForHeirs());
        });
        bus.on(Lifecycle.LEAVING, () -> {
            stopping = true;
            scheduler.stop();
            memberLinks.leave();
            supervisor.stop();
        });
    }

    private void lookForHeirs() {
        if (!stopping) {
            book.hurry(DRAINING_RETRY_MS, MonotonicClock.nowMs());
            if (!settings.peers().dns().isEmpty()) {
                configured.refreshDns();
            }
            scheduler.dialDue();
        }
    }

    /** Whether an endpoint is that of this node, whatever becomes of the dial: some networks do not lead a host back to itself. */
    private boolean isOwn(Endpoint endpoint) {
        return (heartbeat != null && endpoint.equals(heartbeat.self().mesh()))
                || (endpoint.port() == settings.mesh().port()
                        && endpoint.host().equals(settings.mesh().bind()));
    }

    private void publishProspect() {
        boolean isNamed =
                book.namesOthers(this::isOwn) || (!settings.peers().dns().isEmpty() && !book.hasAnyFrom(Source.DNS));
        Links.Prospect now = isNamed
                ? Links.Prospect.NAMED
                : settings.multicastOn() ? Links.Prospect.POSSIBLE : Links.Prospect.ALONE;
        if (now != prospect) {
            prospect = now;
            bus.publish(Links.PROSPECT, now);
        }
    }

    private void answerQueries() {
        bus.answer(Routing.FORWARD, forward -> channels.forward(forward).map(Routing.Forwarded::new));
        bus.answer(Links.FETCH_INTEREST, fetch -> overLink(fetch.id(), Link::fetchInterest));
        bus.answer(Links.FETCH_MEMBERS, fetch -> overLink(fetch.id(), Link::fetchMembers));
        bus.answer(
                Retention.FETCH_DIGEST,
                fetch -> overLink(
                        fetch.id(),
                        link -> link.fetchRetainedDigest(fetch.bucketHashes(), fetch.fromBucket())
                                .map(admitted(link, AnswerRights::digest))));
        bus.answer(
                Retention.FETCH_MESSAGES,
                fetch -> overLink(
                        fetch.id(),
                        link -> link.fetchRetained(fetch.topics()).map(admitted(link, AnswerRights::messages))));
        bus.answer(Inspection.FETCH_VIEW, id -> overLink(id, Link::fetchView));
        bus.answer(Inspection.FETCH_CONFIG, id -> overLink(id, Link::fetchConfig));
        bus.answer(Surveys.ASK, ask -> {
            Link link = channels.link(ask.neighbour());
            return SurveyCall.over(link, ask.question()).map(admitted(link, AnswerRights::survey));
        });
        bus.answer(
                Links.SEEDS,
                () -> Future.succeededFuture(new Links.Seeds(
                        !settings.peers().staticPeers().isEmpty()
                                || !settings.peers().dns().isEmpty(),
                        book.configured())));
        bus.answer(
                Inspection.QUEUES,
                () -> Future.succeededFuture(new Inspection.Queues(channels.queues(), channels.queuePercents())));
        bus.answer(
                Lifecycle.FLUSH_LINKS,
                flush -> DrainWait.until(vertx, channels::waiting, flush.withinMs())
                        .map(Lifecycle.Flushed::new));
    }

    /** Applies a rule to the answer that has come over a link, if its peer is a restricted sidecar. */
    private <T> Function<T, T> admitted(Link link, BiFunction<AnswerRights, T, T> rule) {
        return answer -> link.peer().isRestricted()
                ? rule.apply(
                        new AnswerRights(
                                link.peer().id(),
                                new SidecarRights(
                                        link.peer().principal(),
                                        link.dialed().host(),
                                        access,
                                        (caller, refusal) -> {})),
                        answer)
                : answer;
    }

    private <T> Future<T> overLink(NodeId id, Function<Link, Future<T>> fetch) {
        return memberLinks.overLink(id, fetch);
    }

    private void onNeighbours(Gossip.Neighbours neighbours) {
        boolean wasSparse = plan.isSparse();
        plan.setNeighbours(neighbours);
        if (neighbours.sparse() != wasSparse) {
            book.forgetDiscovered();
            for (NodeId id : plan.members()) {
                if (!channels.isLinked(id)) {
                    book.linkLost(id, MonotonicClock.nowMs());
                }
                enter(id);
            }
            initialRound.finish();
            scheduler.dialDue();
        }
        memberLinks.dialSoon();
    }

    private void onLocated(KnownMember member) {
        plan.onLocated(member);
        if (plan.isMember(member.id())) {
            enter(member.id());
        }
    }

    /** Enters the endpoints of a member in the address book: in a full mesh to be dialed, in a sparse one to be passed over. */
    private void enter(NodeId id) {
        List<Endpoint> endpoints = plan.endpoints(id);
        for (int i = 0; i < endpoints.size(); i++) {
            if (plan.isSparse()) {
                book.located(endpoints.get(i), id);
            } else {
                scheduler.offer(endpoints.get(i), Source.LEARNED, id, i == 0 ? 0 : AddressBook.ALTERNATIVE_DELAY_MS);
            }
        }
        if (!channels.isQuiet(id)) {
            memberLinks.want(id);
        }
    }

    private void onConfigured() {
        if (plan.isSparse()) {
            plan.members().forEach(this::enter);
        }
        scheduler.dialDue();
    }

    private void limitInitialRound() {
        Settings.Peers peers = settings.peers();
        if (!peers.staticPeers().isEmpty() || !peers.dns().isEmpty()) {
            vertx.setTimer(peers.dialTimeoutMs(), timer -> initialRound.finish());
        } else if (settings.multicastOn()) {
            int listenMs = Math.min(settings.discovery().beaconIntervalMs(), peers.dialTimeoutMs());
            vertx.setTimer(listenMs, timer -> initialRound.finish());
        } else {
            initialRound.finish();
        }
    }

    /** Applies changed settings. Existing links stay unless the configuration names their peers no longer. */
    private void apply(Settings changed, TlsSettings changedTls) {
        Settings before = settings;
        Settings.Peers peers = changed.peers();
        settings = changed;
        reaper.every(changed.delivery().ttlReaperIntervalMs());
        channels.applyLimits();
        connector.apply(changed, changedTls);
        if (!changedTls.equals(tls)) {
            tls = changedTls;
            contact.apply(tls);
            supervisor.applyTls();
        }
        if (!peers.equals(before.peers())) {
            int longestWaitMs = Math.max(peers.retryIntervalMs(), peers.retryMaxIntervalMs());
            book.setTimes(backoff(peers), peers.retryMaxIntervalMs(), longestWaitMs, MonotonicClock.nowMs());
            configured.apply(before, changed);
        }
        onConfigured();
    }

    private void onLocalHeartbeat(LocalHeartbeat local) {
        LocalHeartbeat before = heartbeat;
        heartbeat = local;
        scheduler.setHeartbeat(local);
        if (before != null && !before.self().clusterId().equals(local.self().clusterId())) {
            onClusterChanged();
        } else if (before != null && !before.self().equals(local.self())) {
            channels.links().forEach(link -> link.sendIdentity(local));
        }
        for (Link link : channels.links()) {
            NodeId id = link.peer().id();
            if (memberLinks.mayRest(id)
                    && !supervisor.isSuspected(id)
                    && !local.heartbeat().leaving()) {
                link.rest(local);
            } else {
                link.sendHeartbeat(local);
            }
        }
        supervisor.onLocalHeartbeat(local, memberLinks::mayRest);
        memberLinks.setStarved(supervisor.isStarved());
        policyFeed.ifPresent(PolicyFeed::tick);
        memberLinks.tick();
        checkContact();
        publishProspect();
        if (before == null) {
            scheduler.dialDue();
        }
    }

    private void checkContact() {
        long nowMonoMs = MonotonicClock.nowMs();
        if (contact.lacksServer() && !stopping && nowMonoMs - searchedMonoMs >= DialScheduler.SERVER_SEARCH_MS) {
            searchedMonoMs = nowMonoMs;
            contact.retain(book.configured());
            if (!settings.peers().dns().isEmpty()) {
                configured.refreshDns();
            }
            scheduler.dialDue();
        }
        publishIsolation();
    }

    private void publishIsolation() {
        Links.Isolation now = contact.isolation(Instant.ofEpochMilli(System.currentTimeMillis()));
        if (now.equals(isolation) || isDraining) {
            return;
        }
        if (now.isShutOut() && now.kind() != isolation.kind()) {
            LOG.warn("publishes are refused: {}", now.reason());
        } else if (isolation.isShutOut() && !now.isShutOut()) {
            LOG.info("publishes are accepted again");
        }
        isolation = now;
        bus.publish(Links.ISOLATION, now);
    }

    private void onBeacon(BeaconReceived beacon) {
        NodeId id = beacon.heartbeat().id();
        configured.heard(id);
        if (channels.link(id) != null) {
            return;
        }
        if (plan.isSparse()) {
            if (!plan.isMember(id) && !beacon.heartbeat().leaving()) {
                scheduler.offerLater(beacon.heartbeat().mesh(), id, NEWCOMER_MS);
            }
        } else if (!beacon.heartbeat().leaving()) {
            scheduler.offerBoth(beacon.heartbeat().mesh(), beacon.fromIp(), Source.MULTICAST, id);
        }
    }

    private void onClusterChanged() {
        // Gossip has removed the members of the old cluster. Their queues are draining; only links of other nodes are
        // closed.
        book.clusterChanged(MonotonicClock.nowMs());
        channels.links().stream()
                .map(link -> link.peer().id())
                .filter(id -> !plan.isMember(id))
                .forEach(plan::onDown);
        channels.closeUnverified();
        scheduler.dialDue();
    }

    /** Another member has named a node. Ignored if the node was removed from the configuration. */
    private void onPeerLearned(KnownMember member) {
        if (!configured.isRemoved(member.id())) {
            scheduler.offer(member.mesh(), Source.LEARNED, member.id(), 0);
            member.observed()
                    .forEach(endpoint ->
                            scheduler.offer(endpoint, Source.LEARNED, member.id(), AddressBook.ALTERNATIVE_DELAY_MS));
            scheduler.dialDue();
        }
    }

    private void onPeerConnected(PeerConnected connected) {
        NodeId id = connected.peer().id();
        configured.connected(id);
        plan.onConnected(connected.peer(), connected.fromIp());
        if (plan.isSparse()) {
            return;
        }
        if (channels.isLinked(id)) {
            // The address may be new. It is dialed when the current link breaks.
            if (DialScheduler.isDialable(connected.peer().mesh())) {
                book.offer(connected.peer().mesh(), Source.INBOUND, id, 0, MonotonicClock.nowMs());
                scheduler.dialDue();
            }
        } else {
            if (isDraining) {
                // It may be the only heir, and the drain may end before the next regular dial.
                book.hurry(0, MonotonicClock.nowMs());
            }
            scheduler.offerBoth(connected.peer().mesh(), connected.fromIp(), Source.INBOUND, id);
        }
    }

    private void onLinkBroken(NodeId id, LinkEnd end) {
        plan.onBroken(id);
        memberLinks.dialSoon();
        if (stopping) {
            LOG.debug("link down peer={} reason={}", id, end.reason());
            return;
        }
        LOG.info("link down, will redial peer={} name={} reason={}", id, scheduler.nameOf(id), end.reason());
        bus.publish(Links.LINK_DOWN, new Links.LinkDown(id));
        book.linkLost(id, MonotonicClock.nowMs());
        // The peer has removed this node from its configuration. It is dialed again only if this node's configuration
        // names it.
        if (end.isDismissal() && !book.isNamed(id)) {
            book.forget(id);
            configured.removedBy(id);
        }
        scheduler.dialDue();
    }

    private void onInterestApplied(Interests.InterestApplied applied) {
        Link link = channels.link(applied.id());
        if (link != null) {
            link.confirmInterest(applied.revision());
        }
    }

    private void onPeerUp(NodeIdentity peer) {
        NodeId id = peer.id();
        boolean isVouchedFor = plan.isVouchedFor(id);
        plan.onUp(peer);
        if (settings.node().role() == Settings.Role.SERVER) {
            sidecarWarnings.onMember(peer, InstanceOwners.ownName(tls), access).forEach(LOG::warn);
        }
        contact.onUp(peer);
        publishIsolation();
        connector.owners().onMember(peer);
        if (plan.isSparse()) {
            enter(id);
            memberLinks.dialSoon();
        } else if (isVouchedFor) {
            enter(id);
            scheduler.dialDue();
        }
        if (departing.rejoinedOverOldLink(id, channels.link(id))) {
            channels.unlink(id);
            plan.onBroken(id);
            book.linkLost(id, MonotonicClock.nowMs());
            scheduler.dialDue();
        }
        channels.memberUp(id);
        bus.publish(Notes.RESET, id);
    }

    private void onPeerDown(PeerDown down) {
        NodeId id = down.id();
        supervisor.forget(id);
        contact.onDown(id);
        boolean mayDrain = down.reason() == RemovalReason.LEFT || down.reason() == RemovalReason.DISMISSED;
        if (mayDrain && !stopping) {
            // The peer still accepts the messages in its queue. It gets no new ones.
            DepartingPeers.Departure<Link> departure = departing.left(id, channels.link(id));
            DrainWait.until(vertx, () -> channels.waitingFor(id), DEPARTURE_MS).onComplete(done -> {
                if (departing.complete(id, departure)) {
                    removePeer(id, true, Optional.empty());
                }
            });
        } else {
            removePeer(id, down.reason() == RemovalReason.REPLACED, down.successor());
        }
    }

    private void reap() {
        channels.reap(System.nanoTime());
        waiting.set(channels.waiting());
    }

    /**
     * Closes the queue and the link of a former member.
     *
     * @param hasEnded whether the instance will not return, so that its endpoints are forgotten
     */
    private void removePeer(NodeId id, boolean hasEnded, Optional<NodeId> successor) {
        channels.memberDown(id, successor);
        plan.onDown(id);
        memberLinks.abandon(id, "it is no member");
        long nowMonoMs = MonotonicClock.nowMs();
        book.linkLost(id, nowMonoMs);
        successor.ifPresent(instance -> book.replaced(id, instance, nowMonoMs));
        if (hasEnded || plan.isSparse()) {
            book.forget(id);
        }
        scheduler.dialDue();
    }
}
