package io.nexusd.mesh.dialer;

import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MeshProtocol;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.security.InstanceOwners;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.connect.ConnectionActivity;
import io.nexusd.transport.connect.SilenceLimit;
import io.nexusd.transport.connect.SilenceWatch;
import io.nexusd.transport.tls.TlsFailures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;

/**
 * Opens links: resolves an endpoint, connects, and exchanges identities. Each attempt is independent of earlier ones. Runs on dialer's event loop.
 */
final class PeerConnector {
    private static final long MIN_SHARE_MS = 1_000;

    /**
     * The limit for an attempt in which data is received but no link results, as from a host that only keeps the connection open.
     */
    private static final long MAX_ATTEMPT_MS = 300_000;

    /** A member usually introduces two sidecars to each other within this time. */
    private static final long INTRODUCTION_MS = 1_000;

    private final Vertx vertx;
    private final Resolver resolver;
    private final Strangers strangers;
    private final MeshConnections connections;
    private final InstanceOwners owners = new InstanceOwners();
    private Settings settings;
    private final Meters meters;
    private final Consumer<NodeId> onHelloUnanswered;
    private final LogOnce warnings = new LogOnce();

    PeerConnector(
            Vertx vertx,
            Resolver resolver,
            Strangers strangers,
            Settings settings,
            TlsSettings tls,
            Meters meters,
            Consumer<NodeId> onHelloUnanswered) {
        this.onHelloUnanswered = onHelloUnanswered;
        this.strangers = strangers;
        this.vertx = vertx;
        this.resolver = resolver;
        this.settings = settings;
        this.meters = meters;
        connections = new MeshConnections(vertx, settings.peers().dialTimeoutMs(), tls);
    }

    InstanceOwners owners() {
        return owners;
    }

    MeshConnections connections() {
        return connections;
    }

    /** The node that answered belongs to another cluster. The message names both clusters. */
    static class OtherClusterException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        OtherClusterException(String message) {
            super(message);
        }
    }

    /** The node that answered is too old for this mesh. It is dialed as rarely as a node of another cluster. */
    static final class OlderNodeException extends OtherClusterException {
        private static final long serialVersionUID = 1L;

        OlderNodeException(String message) {
            super(message);
        }
    }

    static void refuseIfOlder(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new OlderNodeException(problem.get());
        }
    }

    /**
     * Dials the addresses of the endpoint in turn until a peer answers.
     *
     * @param isSelf whether a link leads back to this node; such an address is skipped while there are others
     * @param timeoutMs the limit for all addresses together, not counting time in which data is received
     * @param expected the node for which the endpoint is dialed; empty if any node of the cluster will do
     */
    Future<Link> dial(
            Endpoint endpoint, LocalHeartbeat own, Predicate<Link> isSelf, int timeoutMs, Optional<NodeId> expected) {
        long deadlineNs = System.nanoTime() + timeoutMs * 1_000_000L;
        Future<List<String>> addresses =
                within(resolver.resolve(endpoint.host()), deadlineNs, 1, endpoint, new ConnectionHolder(), late -> {});
        return addresses.compose(hosts -> next(new Attempt(endpoint, hosts, own, isSelf, expected, deadlineNs), 0));
    }

    /** Replaces a link by one to the address that its peer advertises. Returns the given link unless the peer answers there soon. */
    Future<Link> direct(Link link, LocalHeartbeat own) {
        Optional<Endpoint> address = link.directAddress();
        if (address.isEmpty()) {
            return Future.succeededFuture(link);
        }
        return dial(
                        address.get(),
                        own,
                        any -> false,
                        (int) MIN_SHARE_MS,
                        Optional.of(link.peer().id()))
                .map(direct -> {
                    boolean isSamePeer = direct.peer().id().equals(link.peer().id());
                    (isSamePeer ? link : direct).close();
                    return isSamePeer ? direct : link;
                })
                .otherwise(link);
    }

    /** The parameters of a dial, for all addresses of its endpoint. */
    private record Attempt(
            Endpoint endpoint,
            List<String> hosts,
            LocalHeartbeat own,
            Predicate<Link> isSelf,
            Optional<NodeId> expected,
            long deadlineNs) {}

    /** Applies changed settings to later attempts. */
    void apply(Settings changed, TlsSettings tls) {
        settings = changed;
        connections.apply(changed.peers().dialTimeoutMs(), tls);
    }

    Future<?> close() {
        return connections.close();
    }

    /** Dials the address with this index, and the next one if no other node answers there. */
    private Future<Link> next(Attempt attempt, int index) {
        Endpoint address =
                new Endpoint(attempt.hosts().get(index), attempt.endpoint().port());
        int remaining = attempt.hosts().size() - index;
        ConnectionHolder reached = new ConnectionHolder();
        Future<Link> link = within(
                reach(address, reached, attempt.own(), attempt.expected()),
                attempt.deadlineNs(),
                remaining,
                address,
                reached,
                Link::close);
        if (remaining == 1) {
            return link;
        }
        return link.transform(result -> {
            if (result.succeeded() && !attempt.isSelf().test(result.result())) {
                return Future.succeededFuture(result.result());
            }
            if (result.succeeded()) {
                result.result().close();
            }
            return next(attempt, index + 1);
        });
    }

    private Future<Link> reach(
            Endpoint address, ConnectionHolder reached, LocalHeartbeat own, Optional<NodeId> expected) {
        return connections
                .connect(address)
                .compose(opened -> openLink(reached.hold(new MeshClient(opened, address, warnings)), own, expected)
                        .map(link -> sameCluster(link, own))
                        .map(this::ofOwner)
                        .onFailure(e -> opened.connection().close())
                        .recover(e -> {
                            if (!TlsFailures.isPlaintextRefused(e)) {
                                return Future.failedFuture(
                                        isRefusal(e) ? new OtherClusterException(e.getMessage()) : e);
                            }
                            return connections.forgetPlain(address)
                                    ? reach(address, reached, own, expected)
                                    : Future.failedFuture(new SSLException(
                                            "that node requires TLS; set mesh.tls.mode and a certificate here"));
                        }));
    }

    private Future<Link> openLink(MeshClient client, LocalHeartbeat own, Optional<NodeId> expected) {
        return client.identity()
                .compose(state -> ofThisMesh(client, state, own, expected))
                .compose(state -> greet(client, own, state.getInstanceUuid(), expected));
    }

    /** Two sidecars that dial each other without a server would each hold the hello of the other, so a late answer is reported. */
    private Future<Link> greet(MeshClient client, LocalHeartbeat own, String answered, Optional<NodeId> expected) {
        Future<Link> opened = GrpcLink.open(client, own, meters).map(link -> {
            link.answeredByPeer(answered);
            return link;
        });
        if (settings.node().role() != Settings.Role.SIDECAR
                || !NodeId.isValid(answered)
                || expected.map(NodeId::value).equals(Optional.of(answered))) {
            return opened;
        }
        long delayMs = Math.max(1, Math.min(INTRODUCTION_MS, settings.peers().dialTimeoutMs() / 4));
        long timer = vertx.setTimer(delayMs, id -> onHelloUnanswered.accept(new NodeId(answered)));
        return opened.andThen(done -> vertx.cancelTimer(timer));
    }

    /** Decided before the hello, which would make this node a member over there. */
    private Future<NodeState> ofThisMesh(
            MeshClient client, NodeState state, LocalHeartbeat own, Optional<NodeId> expected) {
        refuseIfOlder(MeshProtocol.problemWith(state));
        String answered = state.getInstanceUuid();
        if (expected.isEmpty()
                || expected.get().value().equals(answered)
                || !state.getClusterId().equals(own.self().clusterId())
                || strangers.isKnown(answered)) {
            return Future.succeededFuture(state);
        }
        return client.surroundings()
                .compose(
                        view -> strangers.belongs(
                                        view, client.peer(), own.self().mesh())
                                ? Future.succeededFuture(state)
                                : Future.failedFuture(
                                        new OtherClusterException(
                                                "the address of " + expected.get()
                                                        + " now belongs to a node with the same cluster id that shares no member and no seed with this mesh; it is left alone")));
    }

    private static Link sameCluster(Link link, LocalHeartbeat own) {
        String ours = own.self().clusterId();
        String theirs = link.peer().clusterId();
        if (!theirs.equals(ours)) {
            throw new OtherClusterException("this node is in cluster '" + ours + "', the one at " + link.dialed()
                    + " in cluster '" + theirs + "'");
        }
        return link;
    }

    private Link ofOwner(Link link) {
        link.client()
                .flatMap(client -> owners.admit(
                        link.peer(), client.certificate(), connections.tls().sidecars()))
                .ifPresent(problem -> {
                    throw new IllegalStateException(problem);
                });
        return link;
    }

    private static boolean isRefusal(Throwable e) {
        return e instanceof GrpcStatusException failure && failure.status() == GrpcStatus.FAILED_PRECONDITION;
    }

    /** The connection of an attempt, once it exists. */
    private static final class ConnectionHolder {
        private ConnectionActivity activity;

        MeshClient hold(MeshClient client) {
            activity = client.activity();
            return client;
        }

        ConnectionActivity activity() {
            return activity;
        }
    }

    /**
     * Limits an attempt to its share of the remaining time, counted from the last received byte.
     * A result that arrives after the limit is passed to {@code late}.
     */
    private <T> Future<T> within(
            Future<T> future,
            long deadlineNs,
            int shares,
            Endpoint address,
            ConnectionHolder reached,
            Consumer<T> late) {
        long nowNs = System.nanoTime();
        // Addresses after a slow one get at least this time.
        long minShareMs = Math.min(MIN_SHARE_MS, settings.peers().dialTimeoutMs());
        long shareMs = Math.max(minShareMs, (deadlineNs - nowNs) / 1_000_000 / shares);
        Promise<T> promise = Promise.promise();
        SilenceLimit limit = new SilenceLimit(nowNs / 1_000_000, shareMs, 0);
        Future<T> watched = SilenceWatch.over(vertx, promise, limit, reached::activity, "dialing " + address);
        future.onComplete(result -> {
            if (result.failed()) {
                promise.tryFail(result.cause());
            } else if (!promise.tryComplete(result.result())) {
                late.accept(result.result());
            }
        });
        long timer = vertx.setTimer(
                MAX_ATTEMPT_MS,
                id -> promise.tryFail("dialing " + address + ": no link after " + MAX_ATTEMPT_MS / 1_000 + " s"));
        promise.future().onComplete(done -> vertx.cancelTimer(timer));
        return watched;
    }
}
