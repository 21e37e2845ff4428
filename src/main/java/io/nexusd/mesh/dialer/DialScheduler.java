package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.mesh.dialer.AddressBook.Failure;
import io.nexusd.mesh.dialer.Candidate.Source;
import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.transport.tls.TlsFailures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Dials the endpoints that are due in the address book and passes new links to the {@link Channels}. Owns the timer of the next dial. Runs
 * on dialer's event loop.
 */
final class DialScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(DialScheduler.class);
    private static final long NO_TIMER = -1;

    /** The longest time between two dials of a sidecar without a server. A server that starts knows no sidecar, and dials none. */
    static final int SERVER_SEARCH_MS = 2_000;
    /** The least time between two looks at endpoints that wait for their turn. */
    private static final long RATION_POLL_MS = 250;

    /** Log lines per window about unverified endpoints, which a forged datagram can name; the rest is logged at DEBUG. */
    private static final int UNVERIFIED_LINES = 10;

    private static final long UNVERIFIED_WINDOW_MS = 60_000;

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final NodeId self;
    private final Supplier<Settings> settings;
    private final AddressBook book;
    private final PeerConnector connector;
    private final Channels channels;
    private final InitialDialRound initialRound;
    private final LinkPlan plan;
    private final MeshContact contact;
    private final SeedRation ration = new SeedRation(new SplittableRandom());
    private final Consumer<Link> beforeUse;
    private final RateLimitedLog unverifiedLog;
    /** Names of the nodes that are or were linked. Cleared when it grows too large. */
    private final Map<NodeId, String> nameByLinked = new HashMap<>();

    /** Null before the first heartbeat; until then nothing is dialed. */
    private LocalHeartbeat heartbeat;

    private long dialTimer = NO_TIMER;
    private boolean stopped;

    DialScheduler(
            Vertx vertx,
            Bus bus,
            Meters meters,
            NodeId self,
            Supplier<Settings> settings,
            AddressBook book,
            PeerConnector connector,
            Channels channels,
            InitialDialRound initialRound,
            LinkPlan plan,
            MeshContact contact,
            Consumer<Link> beforeUse) {
        this.plan = plan;
        this.contact = contact;
        this.beforeUse = beforeUse;
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.self = self;
        this.settings = settings;
        this.book = book;
        this.connector = connector;
        this.channels = channels;
        this.initialRound = initialRound;
        unverifiedLog = new RateLimitedLog(
                vertx,
                UNVERIFIED_LINES,
                UNVERIFIED_WINDOW_MS,
                suppressed -> LOG.info("dial failures of discovered endpoints suppressed count={}", suppressed));
    }

    /** Sets the identity and the heartbeat with which new links start. */
    void setHeartbeat(LocalHeartbeat local) {
        heartbeat = local;
    }

    /** Stops dialing for good. */
    void stop() {
        stopped = true;
    }

    /** Adds an endpoint of a node that is not linked. */
    void offer(Endpoint endpoint, Source source, NodeId id, long delayMs) {
        if (!id.equals(self) && !channels.isLinked(id) && isDialable(endpoint)) {
            book.offer(endpoint, source, id, delayMs, MonotonicClock.nowMs());
        }
    }

    /**
     * Adds the advertised endpoint of a node and, as the second choice, the source address of its message: the advertised one may be wrong
     * or unreachable from this host.
     */
    void offerBoth(Endpoint advertised, String fromIp, Source source, NodeId id) {
        offer(advertised, source, id, 0);
        Endpoint from = fromIp.isEmpty() ? advertised : new Endpoint(fromIp, advertised.port());
        if (!from.equals(advertised)) {
            offer(from, source, id, isDialable(advertised) ? AddressBook.ALTERNATIVE_DELAY_MS : 0);
        }
        dialDue();
    }

    /** Adds the endpoint in a beacon of a node that will probably be a member before it is due. */
    void offerLater(Endpoint advertised, NodeId id, long delayMs) {
        offer(advertised, Source.MULTICAST, id, delayMs);
        if (dialTimer == NO_TIMER) {
            dialDue();
        }
    }

    /** Whether the address has all that this host needs; a link-local address of another node lacks the local interface. */
    static boolean isDialable(Endpoint endpoint) {
        return IpAddress.parse(endpoint.host()).filter(IpAddress::lacksZone).isEmpty();
    }

    /** Dials the endpoints that are due and sets the timer for the next one. */
    void dialDue() {
        // During a change of the cluster, no links for the old one are opened.
        if (heartbeat == null || stopped || heartbeat.heartbeat().leaving()) {
            return;
        }
        long nowMonoMs = MonotonicClock.nowMs();
        ration.setUrgent(contact.lacksServer());
        if (contact.lacksServer()) {
            book.hurry(Candidate::isConfigured, SERVER_SEARCH_MS, nowMonoMs);
        }
        book.takeDue(this::isServed, (due, open) -> ration.choose(due, open, plan, nowMonoMs), nowMonoMs)
                .forEach(this::dial);
        long leastMs = ration.isRationing() ? RATION_POLL_MS : 1;
        if (dialTimer != NO_TIMER) {
            vertx.cancelTimer(dialTimer);
            dialTimer = NO_TIMER;
        }
        book.nextDueMonoMs()
                .ifPresent(due -> dialTimer = vertx.setTimer(Math.max(leastMs, due - nowMonoMs), timer -> {
                    dialTimer = NO_TIMER;
                    dialDue();
                }));
    }

    /** Whether a node needs no dial from the address book. */
    private boolean isServed(NodeId id) {
        return channels.isLinked(id) || (plan.isSparse() && plan.isMember(id));
    }

    /** Dials a node of a sparse mesh, apart from the address book. Succeeds when the node has a link. */
    Future<Void> dialMember(NodeId id, Endpoint endpoint, int timeoutMs) {
        LocalHeartbeat sent = heartbeat;
        if (sent == null) {
            return Future.failedFuture("this node is starting");
        }
        return connector
                .dial(endpoint, sent, link -> link.peer().id().equals(self), timeoutMs, Optional.of(id))
                .onFailure(e -> reportRefusal(endpoint, e))
                .compose(link -> {
                    NodeId answered = link.peer().id();
                    if (!answered.equals(id)) {
                        bus.publish(Links.WRONG_ADDRESS, new Links.WrongAddress(id, endpoint, link.peer()));
                    }
                    boolean isNeeded = answered.equals(id)
                            ? plan.isMember(id) || plan.isWanted(id)
                            : !answered.equals(self) && !plan.isMember(answered) && !stopped;
                    if (isNeeded
                            && !channels.isLinked(answered)
                            && link.peer().clusterId().equals(heartbeat.self().clusterId())) {
                        onLinked(link, sent);
                    } else {
                        link.close();
                    }
                    return channels.isLinked(id)
                            ? Future.succeededFuture()
                            : Future.failedFuture("the node " + answered + " answered");
                });
    }

    /** The link to a node was closed because it was idle. The next one is no reconnect. */
    void onIdle(NodeId id) {
        nameByLinked.remove(id);
        book.linkLost(id, MonotonicClock.nowMs());
    }

    private void reportRefusal(Endpoint endpoint, Throwable e) {
        if (e instanceof ConnectionRefused) {
            bus.publish(Links.DIAL_REFUSED, endpoint);
        }
    }

    private void dial(Candidate candidate) {
        LOG.debug("dialing endpoint={} attempt={}", candidate.endpoint(), candidate.failures() + 1);
        int timeoutMs = settings.get().peers().dialTimeoutMs();
        Optional<NodeId> expected = candidate.peer();
        LocalHeartbeat sent = heartbeat;
        connector
                .dial(
                        candidate.endpoint(),
                        sent,
                        link -> link.peer().id().equals(self),
                        timeoutMs,
                        expected.filter(any -> !candidate.isConfigured()))
                .compose(link ->
                        mayBeBalanced(candidate, link) ? connector.direct(link, sent) : Future.succeededFuture(link))
                .onComplete(result -> {
                    if (result.succeeded()) {
                        onReached(candidate, expected, sent, result.result());
                    } else {
                        onFailed(candidate, result.cause());
                    }
                    initialRound.tried(candidate.endpoint());
                    dialDue();
                });
    }

    /** Whether a link that will be used may lead through a Service. An address that an operator has chosen for one peer is kept. */
    private boolean mayBeBalanced(Candidate candidate, Link link) {
        NodeId id = link.peer().id();
        return (candidate.isFrom(Source.DNS) || link.isBalanced())
                && !id.equals(self)
                && (!isServed(id) || plan.isWanted(id));
    }

    private void onReached(Candidate candidate, Optional<NodeId> expected, LocalHeartbeat sent, Link link) {
        NodeId id = link.peer().id();
        long nowMonoMs = MonotonicClock.nowMs();
        contact.onReached(candidate.endpoint());
        expected.filter(node -> !node.equals(id)).ifPresent(node -> {
            book.reachedWrongNode(candidate, node, nowMonoMs);
            bus.publish(Links.WRONG_ADDRESS, new Links.WrongAddress(node, candidate.endpoint(), link.peer()));
        });
        if (id.equals(self)) {
            book.answeredBySelf(candidate, nowMonoMs);
            link.close();
        } else if (!book.contains(candidate) || stopped) {
            link.close();
        } else if (!link.peer().clusterId().equals(heartbeat.self().clusterId())) {
            // This node has changed its cluster during the dial.
            link.close();
            book.refused(candidate, "", nowMonoMs);
        } else if (isServed(id) && !plan.isWanted(id)) {
            book.alias(candidate, id, nowMonoMs);
            link.close();
        } else {
            book.linked(candidate, id, nowMonoMs);
            onLinked(link, sent);
            ration.onAnswered(nowMonoMs);
            if (ration.isRationing()) {
                initialRound.finish();
            }
        }
    }

    private void onLinked(Link link, LocalHeartbeat sent) {
        NodeId id = link.peer().id();
        LOG.atLevel(plan.isLasting(id) ? Level.INFO : Level.DEBUG)
                .log(
                        "link up peer={} name={} endpoint={} protocol={}",
                        id,
                        link.peer().name(),
                        link.dialed(),
                        link.peer().protocolVersion());
        countReconnect(link.peer());
        bus.publish(
                Links.LINK_UP,
                new Links.LinkUp(link.peer(), link.dialed(), link.topicHash(), link.localIp(), link.isEncrypted()));
        link.sendHeartbeat(heartbeat);
        beforeUse.accept(link);
        channels.linked(link);
        if (!sent.self().equals(heartbeat.self())) {
            // The name or the address of this node has changed during the dial.
            link.sendIdentity(heartbeat);
        }
    }

    private void onFailed(Candidate candidate, Throwable e) {
        Settings.Peers peers = settings.get().peers();
        if (candidate.isConfigured()) {
            contact.onFailed(
                    candidate.endpoint(),
                    String.valueOf(e.getMessage()),
                    e instanceof PeerConnector.OtherClusterException || TlsFailures.isRefusal(e));
        }
        if (e instanceof PeerConnector.OtherClusterException) {
            if (book.refused(candidate, e.getMessage(), MonotonicClock.nowMs()) && mayLog(candidate)) {
                if (e instanceof PeerConnector.OlderNodeException) {
                    LOG.warn("older node refused endpoint={}: {}", candidate.endpoint(), e.getMessage());
                } else {
                    LOG.warn("other cluster endpoint={}: {}", candidate.endpoint(), e.getMessage());
                }
            }
            return;
        }
        reportRefusal(candidate.endpoint(), e);
        Failure failure = candidate.peer().filter(plan::isMember).isPresent()
                ? book.failedAtMember(candidate, MonotonicClock.nowMs())
                : book.failed(candidate, MonotonicClock.nowMs());
        if (plan.isSparse() && !candidate.isConfigured()) {
            book.forget(candidate);
            failure = Failure.REPEATED;
        }
        switch (failure != Failure.REPEATED && mayLog(candidate) ? failure : Failure.REPEATED) {
            case FIRST ->
                LOG.atLevel(isNoMeshPort(e) ? Level.WARN : Level.INFO)
                        .log("dial failed, will retry endpoint={} error={}", candidate.endpoint(), e.getMessage());
            case LAST_AT_FIXED_INTERVAL ->
                LOG.warn(
                        "dial failed {} times, will retry with waits of up to {} ms endpoint={} error={}",
                        peers.retryCount(),
                        contact.lacksServer() && candidate.isConfigured()
                                ? SERVER_SEARCH_MS
                                : peers.retryMaxIntervalMs(),
                        candidate.endpoint(),
                        e.getMessage());
            case FORGOTTEN ->
                LOG.info("dial failed, endpoint forgotten endpoint={} error={}", candidate.endpoint(), e.getMessage());
            case REPEATED ->
                LOG.debug(
                        "dial failed endpoint={} attempt={} failure={} error={}",
                        candidate.endpoint(),
                        candidate.failures(),
                        failure,
                        e.getMessage());
        }
    }

    /** Waiting does not mend that. */
    private static boolean isNoMeshPort(Throwable e) {
        return e instanceof GrpcStatusException refused && refused.status() == GrpcStatus.UNIMPLEMENTED;
    }

    /** Failures of configured and former peers are always logged, those of unverified endpoints at a limited rate. */
    private boolean mayLog(Candidate candidate) {
        return !candidate.isUnverified() || unverifiedLog.tryAcquire();
    }

    /** The name of a node that is or was linked; empty when unknown. */
    String nameOf(NodeId id) {
        return nameByLinked.getOrDefault(id, "");
    }

    private void countReconnect(NodeIdentity peer) {
        if (nameByLinked.size() > AddressBook.MAX_CANDIDATES) {
            nameByLinked.clear();
        }
        if (nameByLinked.put(peer.id(), peer.name()) != null) {
            meters.reconnected();
        }
    }
}
