package io.nexusd.mesh.link;

import static io.nexusd.security.Requirement.PEER;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Membership;
import io.nexusd.codec.EventSize;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.MeshViewRequest;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.proto.mesh.RetainedDigestRequest;
import io.nexusd.proto.mesh.RetainedMessagesRequest;
import io.nexusd.proto.mesh.SharedConfigRequest;
import io.nexusd.proto.survey.SurveyWire;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.DeclaredSidecars;
import io.nexusd.security.InstanceOwners;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.CallDispatcher;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.WrongPort;
import io.nexusd.transport.listen.RebindableListener;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC server for other nodes (MeshService). Owns the inbound links and the last sequence number of each node. Passes
 * messages to the router and publishes connected peers and their heartbeats. Runs on an event loop of its own.
 */
public final class MeshApiVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(MeshApiVerticle.class);
    private static final int MIN_MESSAGE_BYTES = 16 * 1024 * 1024;
    /** Allowance for all fields of a message except the payload. */
    private static final int ENVELOPE_BYTES = 1024 * 1024;

    /** Queries contain no payloads, and name at most 1,000 topics. */
    private static final int MAX_QUERY_BYTES = 512 * 1024;

    /** The most simultaneous links. A peer has one, and two for a moment while it renews it. */
    private static final int MAX_LINKS = 8192;

    private static final int MAX_REMEMBERED_NODES = 4096;
    /** Unchanged heartbeats are sent at every fourth interval. A peer closes a link that is silent for more than six. */
    private static final int UNCHANGED_HEARTBEAT_INTERVALS = 4;
    /**
     * How long links over an old address stay open after the listener has moved. The peers learn the new address from the next
     * heartbeat.
     */
    private static final int MOVE_NOTICE_MS = 500;

    /** The most refused links that are logged, one line for each source and reason. */
    private static final int MAX_REFUSAL_LOGS = 256;

    private final Bus bus;
    private Settings settings;
    private Access access;
    private final CallRights rights;
    private final RpcMeters rpcs;
    private final CallDispatcher calls;
    private final InboundLink.Shared shared;
    private final MeshQueryCalls queryCalls;
    private final Introductions introductions = new Introductions();
    private final Set<InboundLink> links = new HashSet<>();
    private final Set<String> loggedRefusals = new HashSet<>();
    /** The nodes to which this node has an outbound link; bounded by dialer. */
    private final Set<NodeId> linkedBack = new HashSet<>();

    private RebindableListener listener;
    private Gossip.Neighbours neighbours = Gossip.Neighbours.ALL;
    private long answeredMonoMs = MonotonicClock.nowMs();
    private boolean isDraining;
    private LocalHeartbeat heartbeat;
    private long lastReportMonoMs;

    /** Creates the server of a node that starts without access rules. */
    public MeshApiVerticle(Bus bus, Settings settings, NodeId self, Meters meters) {
        this(bus, settings, Access.OPEN, self, meters);
    }

    public MeshApiVerticle(Bus bus, Settings settings, Access access, NodeId self, Meters meters) {
        this.access = access;
        this.bus = bus;
        this.settings = settings;
        introductions.apply(settings);
        Audit audit = new Audit(meters.security());
        this.rights = new CallRights(() -> this.access, this::sidecars, audit, this::isStranger);
        this.queryCalls = new MeshQueryCalls(bus, rights);
        List<GrpcMethod> methods = methods();
        this.rpcs = new RpcMeters(
                meters.registry(), methods.stream().map(GrpcMethod::name).toList());

        this.calls = new CallDispatcher(methods, () -> Access.OPEN, audit, () -> this.settings, Runnable::run, rpcs);
        calls.explainWrongPort(path -> WrongPort.hint(
                ListenerRole.MESH,
                path,
                heartbeat == null ? 0 : heartbeat.self().appPort(),
                0));
        this.shared = new InboundLink.Shared(
                bus,
                meters,
                rpcs,
                self,
                new ReceivedSequences(MAX_REMEMBERED_NODES),
                new InstanceOwners(),
                introductions,
                audit,
                () -> this.access,
                this::sidecars,
                () -> heartbeat,
                this::maxEventBytes,
                new HashMap<>());
    }

    @Override
    public Future<?> start() {
        bus.on(Links.LOCAL_HEARTBEAT, this::onLocalHeartbeat);
        bus.on(Membership.PEER_UP, up -> {
            shared.owners().onMember(up.peer());
            introductions.onUp(up.peer().id());
            answerWaitingHellos();
        });
        bus.on(Links.PEER_LEARNED, learned -> onNamed(learned.member().id()));
        bus.on(Links.HELLO_UNANSWERED, this::onNamed);
        bus.on(Links.LINK_UP, up -> {
            linkedBack.add(up.peer().id());
            onNamed(up.peer().id());
        });
        bus.on(Links.LINK_DOWN, down -> linkedBack.remove(down.id()));
        bus.on(Gossip.NEIGHBOURS, changed -> neighbours = changed);
        bus.on(Membership.PEER_DOWN, this::onPeerDown);
        bus.on(Lifecycle.DRAINING, draining -> {
            isDraining = true;
            List.copyOf(links).forEach(InboundLink::onDraining);
        });

        bus.on(
                Links.PEER_REMOVED,
                removed -> endLinks(
                        link -> removed.id().equals(link.peerId()),
                        GrpcStatus.ABORTED,
                        "peer removed from this node's configuration"));
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            settings = changed.after();
            access = changed.security().access();
            introductions.apply(settings);
            List.copyOf(links).forEach(InboundLink::applyAccess);
            listener.move(settings.mesh().bind(), settings.mesh().port());
        });
        listener = new RebindableListener(vertx, bus, ListenerRole.MESH, calls::dispatch)
                .onRetired(
                        MOVE_NOTICE_MS,
                        () -> endLinks(
                                link -> listener.isOverOldAddress(link.connection()),
                                GrpcStatus.UNAVAILABLE,
                                "this node listens on another address now"));
        return listener.open(settings.mesh().bind(), settings.mesh().port());
    }

    @Override
    public Future<?> stop() {
        return listener.close();
    }

    private void onNamed(NodeId node) {
        introductions.onNamed(node);
        answerWaitingHellos();
    }

    private void answerWaitingHellos() {
        if (introductions.isRequired()) {
            links.stream().filter(InboundLink::awaitsIntroduction).toList().forEach(InboundLink::onIntroduction);
        }
    }

    /** Queries show retained messages and members, so a node that chooses its links answers only the addresses of those links. */
    private boolean isStranger(Caller caller) {
        return introductions.isRequired() && links.stream().noneMatch(link -> link.isPeerAt(caller.address()));
    }

    private void onPeerDown(Membership.PeerDown down) {
        introductions.onDown(down.id());
        linkedBack.remove(down.id());
        if (down.reason() == RemovalReason.DEAD) {
            // A host that vanishes does not close its connections. If the peer is alive, its next hello makes it a
            // member again.
            endLinks(link -> down.id().equals(link.peerId()), GrpcStatus.UNAVAILABLE, "removed as dead by this node");
        }
    }

    private void onLocalHeartbeat(LocalHeartbeat local) {
        boolean isChanged = heartbeat == null || !heartbeat.equalsIgnoringTime(local);
        boolean otherCluster = heartbeat != null
                && !heartbeat.self().clusterId().equals(local.self().clusterId());
        long nowMonoMs = MonotonicClock.nowMs();
        // By time, since the heartbeats of a starved node are further apart, and peers would open new links to it.
        boolean isDue = nowMonoMs - answeredMonoMs > (UNCHANGED_HEARTBEAT_INTERVALS - 0.5) * local.beaconIntervalMs();
        answeredMonoMs = isDue ? nowMonoMs : answeredMonoMs;
        heartbeat = local;
        if (otherCluster) {
            endLinks(
                    link -> true,
                    GrpcStatus.UNAVAILABLE,
                    "this node has moved to cluster '" + local.self().clusterId() + "'");
        }
        // A neighbour gets every heartbeat over the link to it; here it only has to see that the link is
        // alive. Iterates over a copy, because a failing write removes the link.
        List.copyOf(links).forEach(link -> {
            boolean hasOtherLink = linkedBack.contains(link.peerId()) && neighbours.contains(link.peerId());
            if (link.isResting() ? local.heartbeat().leaving() : isChanged || isDue || !hasOtherLink) {
                link.sendHeartbeat(local);
            }
        });
        // Checked at each heartbeat, because another timer would wake an idle node more often.
        reportPartialMessages();
    }

    private String clusterId() {
        // The heartbeat defines the cluster: during a change, gossip leaves the old one before it joins the new one.
        return heartbeat == null ? settings.cluster().id() : heartbeat.self().clusterId();
    }

    private void endLinks(Predicate<InboundLink> which, GrpcStatus status, String text) {
        List.copyOf(links).stream().filter(which).forEach(link -> link.end(status, text));
    }

    /** All methods of the MeshService. */
    List<GrpcMethod> methods() {
        GrpcService messages =
                new GrpcService(ServiceNames.MESH, Loop.CONNECTION, MeshApiVerticle::maxMessageBytes, false);
        GrpcService queries = new GrpcService(ServiceNames.MESH, Loop.CONNECTION, any -> MAX_QUERY_BYTES, false);
        return Stream.of(
                        messages.call("Link", Shape.BIDI_STREAM, PEER, this::link),
                        queries.unary("GetNodeState", PEER, NodeStateRequest.parser(), this::nodeState),
                        queries.unary("RetainedDigest", PEER, RetainedDigestRequest.parser(), queryCalls::digest),
                        queries.unary("RetainedMessages", PEER, RetainedMessagesRequest.parser(), queryCalls::messages),
                        queries.unary("Survey", PEER, SurveyWire.Question.parser(), queryCalls::survey),
                        queries.unary("MeshView", PEER, MeshViewRequest.parser(), queryCalls::meshView),
                        queries.unary("SharedConfig", PEER, SharedConfigRequest.parser(), queryCalls::sharedConfig))
                .map(rights::guarded)
                .toList();
    }

    private Future<NodeState> nodeState(Caller caller, NodeStateRequest request) {
        return queryCalls.nodeState(clusterId(), request);
    }

    private DeclaredSidecars sidecars() {
        return DeclaredSidecars.of(
                settings.mesh().tls().sidecars(), settings.mesh().tls().peers());
    }

    private long maxEventBytes() {
        return EventSize.limit(settings.app().maxPayloadBytes());
    }

    private static int maxMessageBytes(Settings settings) {
        return (int) Math.min(
                Integer.MAX_VALUE,
                Math.max(MIN_MESSAGE_BYTES, (long) settings.app().maxPayloadBytes() + ENVELOPE_BYTES));
    }

    private static String ip(SocketAddress address) {
        return address == null || address.hostAddress() == null ? "" : address.hostAddress();
    }

    private void link(Caller caller, ServerCall call) {
        if (links.size() >= MAX_LINKS) {
            call.end(
                    GrpcStatus.RESOURCE_EXHAUSTED, "this node has " + MAX_LINKS + " inbound links, which is the limit");
            return;
        }
        long startedNs = System.nanoTime();
        String from = ip(call.connection().remoteAddress());
        String localIp = ip(call.connection().localAddress());
        // The peer must send its hello within the dial timeout.
        InboundLink link = new InboundLink(shared, call, from, localIp);
        links.add(link);
        if (isDraining) {
            link.onDraining();
        }
        int helloMs = settings.peers().dialTimeoutMs();
        long helloTimer = vertx.setTimer(helloMs, timer -> {
            if (link.awaitsIntroduction()) {
                link.end(GrpcStatus.FAILED_PRECONDITION, CallRights.NOT_INTRODUCED);
            } else if (!link.hasIdentity()) {
                link.end(GrpcStatus.INVALID_ARGUMENT, "no hello within " + helloMs + " ms");
            }
        });
        call.onEnded((status, text) -> {
            vertx.cancelTimer(helloTimer);
            links.remove(link);
            logRefusal(status, text, from);
            rpcs.ended("Link", status, startedNs);
        });
    }

    /** Logs refused links, once for each source and reason, because nodes dial repeatedly. */
    private void logRefusal(GrpcStatus status, String text, String fromIp) {
        boolean refused = status == GrpcStatus.INVALID_ARGUMENT || status == GrpcStatus.FAILED_PRECONDITION;
        if (status == GrpcStatus.FAILED_PRECONDITION) {
            shared.meters().security().nodeRefused(fromIp, text);
        }
        if (refused && loggedRefusals.size() < MAX_REFUSAL_LOGS && loggedRefusals.add(fromIp + text)) {
            LOG.warn("link refused from={} status={}: {}", fromIp, status.name(), text);
        }
    }

    /** Reports peers of which only parts of a message were received: a long one may take longer than a peer may be silent. */
    private void reportPartialMessages() {
        long nowMonoMs = MonotonicClock.nowMs();
        links.forEach(link -> link.reportPartialMessage(lastReportMonoMs, nowMonoMs));
        lastReportMonoMs = nowMonoMs;
    }
}
