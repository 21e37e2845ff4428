package io.nexusd.frontend.mqtt;

import io.netty.channel.Channel;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.publish.PublishCoalescer;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.Publisher;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.transport.grpc.FailedAuthentications;
import io.nexusd.transport.listen.Callers;
import io.nexusd.transport.listen.ConnectionLimits;
import io.nexusd.transport.listen.ConnectionQuota;
import io.nexusd.transport.listen.RebindableListener;
import io.nexusd.transport.tls.TlsContexts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * MQTT 3.1, 3.1.1 and 5: the listener, the admission of its connections, and their end when rights are revoked or the node drains. Messages are
 * routed and queued by the core. Runs on the event loop of the sessions, and has no timer while it has neither connections nor sessions.
 */
public final class MqttFrontend {
    private static final long TICK_MS = 500;
    private static final long NO_TIMER = -1;
    private static final long GUESS_DELAY_MS = 1000;
    private static final String DRAINING = "this node is draining; connect to another one or try again";

    private final MqttNode node;
    private final SessionTable sessions;
    private final RebindableListener listener;
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final FailedAuthentications failures = new FailedAuthentications();
    private final SystemTopics systemTopics;
    private final Logins logins;
    private final Wills wills;
    private long timer = NO_TIMER;
    private long reportedNs = System.nanoTime();
    private Access judgedAccess;
    private TlsContexts judgedTls;
    private boolean isDraining;

    /** Creates the frontend. To be called on the event loop of the sessions. */
    public MqttFrontend(Vertx vertx, Bus bus, Sessions core, Publisher publisher, SessionRules rules, Meters meters) {
        node = new MqttNode(
                vertx,
                bus,
                core,
                publisher,
                new PublishCoalescer(vertx, bus, rules.settings()),
                rules,
                new ClientLog(vertx),
                new MqttMeters(meters));
        systemTopics = new SystemTopics(node.meters());
        wills = new Wills(node);
        logins = new Logins(node);
        sessions = new SessionTable(node, wills, this::startTicks);
        listener = RebindableListener.ofChannels(vertx, bus, ListenerRole.MQTT, this::onConnection);
    }

    /** Takes sessions from the disk and from draining nodes, even without a port. */
    public void listen() {
        sessions.listen();
    }

    /** Opens the port, if one is configured. */
    public Future<Void> start() {
        Settings.Mqtt settings = node.settings().mqtt();
        return settings.port() == 0 ? Future.succeededFuture() : listener.open(settings.bind(), settings.port());
    }

    public Future<Void> stop() {
        return listener.close();
    }

    /** Applies changed settings and rights. Connections over an earlier address stay open, unless the port is turned off. */
    public void apply() {
        Settings.Mqtt settings = node.settings().mqtt();
        if (settings.port() == 0) {
            listener.turnOff();
            closeAll("MQTT was turned off on this node (mqtt.port); connect to another one");
        } else if (!isDraining) {
            listener.move(settings.bind(), settings.port());
        }
        if (!connections.isEmpty()) {
            judge();
        }
        sessions.tick(System.nanoTime());
    }

    /** Accepts no further connections and delivers nothing more, so that the open exchanges can end. */
    public void drain() {
        isDraining = true;
        wills.drain();
        listener.turnOff();
    }

    /**
     * Completes when the router of a draining node has decided about all QoS 2 packets or the time has passed, with the
     * number of sessions that still wait. Their packets would be published again at the next node.
     */
    public Future<Long> settled(int withinMs) {
        List<Future<?>> undecided = new ArrayList<>(sessions.undecided());
        return DrainWait.until(
                node.vertx(),
                () -> {
                    undecided.removeIf(Future::isComplete);
                    return undecided.size();
                },
                withinMs);
    }

    /** Disconnects the clients of a draining node, and passes their sessions to other nodes. */
    public void handOver() {
        closeAll(DRAINING);
        sessions.handOver(DRAINING);
    }

    private void closeAll(String text) {
        for (Connection connection : List.copyOf(connections)) {
            if (connection.isAccepted()) {
                connection.readWaiting();
            }
            connection.close(connection.isAccepted() ? Reason.SHUTTING_DOWN : Reason.UNAVAILABLE, text);
        }
    }

    private void onConnection(Channel channel) {
        Connection connection = new Connection(node, this, channel);
        connections.add(connection);
        connection.wire().open(connection);
        startTicks();
    }

    void onEnded(Connection connection) {
        connections.remove(connection);
    }

    SystemTopics systemTopics() {
        return systemTopics;
    }

    boolean isDraining() {
        return isDraining;
    }

    /** Checks the credential and the will of a connection that has sent its CONNECT, and looks for its session. */
    void admit(Connection connection) {
        Channel channel = connection.wire().channel();
        Optional<String> tlsProblem = node.transport().tls().mqtt().problemWith(channel, ListenerRole.MQTT);
        if (tlsProblem.isPresent()) {
            connection.fail(Closed.PLAINTEXT, Reason.NOT_AUTHORIZED, tlsProblem.get() + " (app.tls.mode)");
            return;
        }
        Logins.Login login = connection.request().login();
        Future<Void> keys = Optional.ofNullable(login.token())
                .flatMap(token -> node.access().issuerToAsk("Bearer " + token))
                .map(issuer -> node.bus().request(Configuration.REFRESH_KEYS, new Configuration.KeysWanted(issuer)))
                .orElse(Future.succeededFuture());
        keys.transform(fetched -> logins.identify(channel, login))
                .onSuccess(identified -> admit(connection, identified))
                .onFailure(e -> connection.fail(Closed.TOO_MANY, Reason.BUSY, String.valueOf(e.getMessage())));
    }

    private void admit(Connection connection, Callers.Result identified) {
        ConnectRequest request = connection.request();
        Caller caller = identified.caller();
        if (identified.refusal() != null) {
            refuseCredential(connection, identified);
            return;
        }
        Optional<Refusal> refusal = node.access().refusal(caller, Requirement.IDENTITY);
        if (refusal.isPresent() && refusal.get().kind() == Refusal.Kind.UNAVAILABLE) {
            connection.dismiss(Reason.UNAVAILABLE, refusal.get().text());
            return;
        }
        if (refusal.isPresent()) {
            node.audit().refused(caller, refusal.get());
            connection.dismiss(
                    Reason.NOT_AUTHORIZED,
                    "no credential; send a password, a token in its place, or a client certificate");
            return;
        }
        Optional<PublishRefusal> ofWill =
                Optional.ofNullable(request.will()).flatMap(will -> node.refusal(caller, will));
        if (ofWill.isPresent() && SystemTopics.isOfBridge(request.will().topic())) {
            // A bridge reports its state unasked, and works without the right to.
            connection.dropWill();
            ofWill = Optional.empty();
        }
        if (ofWill.isPresent()) {
            connection.fail(
                    Reason.of(ofWill.get()),
                    "the will is refused: " + ofWill.get().text());
        } else if (isDraining) {
            connection.close(Reason.UNAVAILABLE, DRAINING);
        } else if (!connection.isClosed() && isWithinQuota(connection, caller)) {
            connection.setCaller(caller);
            if (request.isAssigned()) {
                sessions.claim(connection);
            } else {
                // A CONNECT may have waited so long that its client has connected elsewhere, and it would end that
                // connection.
                connection.wire().afterNextRead(() -> {
                    if (!connection.isClosed()) {
                        sessions.claim(connection);
                    }
                });
            }
        }
    }

    /** Refuses a caller with too many connections. A client may replace its own one, which may be broken without this node knowing. */
    private boolean isWithinQuota(Connection connection, Caller caller) {
        int replaced = node.access().hasRules()
                        && sessions.isConnected(connection.request().clientId(), caller)
                ? 1
                : 0;
        Optional<Refusal> refusal = ConnectionQuota.admit(
                connection.wire().channel(), caller, node.access(), node.audit().usage(), replaced);
        refusal.ifPresent(reached -> {
            node.audit().refused(caller, reached);
            connection.dismiss(Reason.QUOTA_EXCEEDED, reached.text());
        });
        return refusal.isEmpty();
    }

    /** Delays the answer to other hosts that have sent many invalid credentials, so that they cannot try them fast. */
    private void refuseCredential(Connection connection, Callers.Result identified) {
        if (identified.refusal().kind() == Refusal.Kind.UNAVAILABLE) {
            connection.dismiss(Reason.UNAVAILABLE, identified.refusal().text());
            return;
        }
        Reason ofToken =
                identified.refusal().kind() == Refusal.Kind.DISCONNECTED ? Reason.UNAVAILABLE : Reason.BAD_PASSWORD;
        Reason reason = connection.request().login().token() == null ? Reason.NOT_AUTHORIZED : ofToken;
        InetSocketAddress from = (InetSocketAddress) connection.wire().channel().remoteAddress();
        boolean isDelayed = !identified.caller().local()
                && failures.add(from.getAddress().getHostAddress(), MonotonicClock.nowMs());
        node.vertx()
                .setTimer(
                        isDelayed ? GUESS_DELAY_MS : 1,
                        id -> connection.dismiss(reason, identified.refusal().text()));
    }

    private void startTicks() {
        if (timer == NO_TIMER) {
            wills.onTicksStarted(System.nanoTime());
            timer = node.vertx().setPeriodic(TICK_MS, id -> tick());
        }
    }

    private void tick() {
        long nowNs = System.nanoTime();
        wills.tick(nowNs);
        ConnectionLimits limits = node.transport().limits();
        List.copyOf(connections).forEach(connection -> connection.tick(nowNs, limits));
        judge();
        sessions.tick(nowNs);
        if (nowNs - reportedNs >= SystemTopics.INTERVAL_NS) {
            reportedNs = nowNs;
            List.copyOf(connections).forEach(connection -> connection.report(systemTopics));
        }
        if (connections.isEmpty() && sessions.isEmpty()) {
            node.vertx().cancelTimer(timer);
            timer = NO_TIMER;
        }
    }

    /** Closes the connections whose credentials have expired, or that changed rules or settings of TLS do not allow. */
    private void judge() {
        Access access = node.access();
        TlsContexts tls = node.transport().tls();
        boolean isAccessNew = access != judgedAccess;
        boolean isTlsNew = !tls.equals(judgedTls);
        judgedAccess = access;
        judgedTls = tls;
        for (Connection connection : List.copyOf(connections)) {
            Caller caller = connection.caller();
            if (caller != null && (isAccessNew || access.canExpire(caller))) {
                access.revocation(caller, Requirement.IDENTITY).ifPresent(refusal -> {
                    node.audit().revoked(caller, refusal);
                    connection.dismiss(
                            refusal.kind() == Refusal.Kind.UNAVAILABLE ? Reason.BUSY : Reason.NOT_AUTHORIZED,
                            refusal.text());
                });
            }
            if (caller != null && isTlsNew) {
                tls.mqtt()
                        .problemWith(connection.wire().channel(), ListenerRole.MQTT)
                        .ifPresent(problem -> connection.fail(Closed.UNTRUSTED, Reason.NOT_AUTHORIZED, problem));
            }
        }
    }
}
