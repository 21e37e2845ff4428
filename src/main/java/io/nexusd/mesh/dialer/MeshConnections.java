package io.nexusd.mesh.dialer;

import io.netty.channel.Channel;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.TlsSettings;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.tls.ClientTls;
import io.nexusd.transport.tls.LinkTls;
import io.nexusd.transport.tls.TlsFailures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientConnection;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to peers, with TLS where it is on. While it is optional, a peer that does not answer in TLS is connected to without it, and
 * is not asked again for a minute. Owns the HTTP clients: one for each connect timeout and state of the certificates, since neither can be
 * changed for a client. Runs on dialer's event loop.
 */
final class MeshConnections {
    private static final Logger LOG = LoggerFactory.getLogger(MeshConnections.class);

    /** The largest number of clients. Further changes of the connect timeout keep the last client. */
    private static final int MAX_CLIENTS = 32;

    private static final int MAX_PLAIN_PEERS = 4096;
    private static final long PLAIN_MS = 60_000;

    /**
     * A connection, and the client that would close it if it was garbage-collected first.
     *
     * @param tls the certificates and rules of the connection; empty without TLS
     */
    record Opened(HttpClientConnection connection, Connector client, Optional<TlsSettings> tls) {}

    private final Vertx vertx;
    private final Map<Integer, Connector> plainClients = new HashMap<>();
    private final Map<Integer, Connector> tlsClients = new HashMap<>();
    private final Set<Channel> open = new LinkedHashSet<>();
    /** By endpoint, the time until which it is connected to without TLS, monotonic milliseconds. */
    private final Map<Endpoint, Long> plainPeers = new BoundedMap<>(MAX_PLAIN_PEERS);

    private TlsSettings tls;
    /** The verification and the certificate of these settings; null until they are needed. */
    private ClientTls clientTls;

    private int timeoutMs;

    MeshConnections(Vertx vertx, int connectTimeoutMs, TlsSettings tls) {
        this.vertx = vertx;
        this.timeoutMs = connectTimeoutMs;
        this.tls = tls;
    }

    /** Applies changed settings to later connections. Clients of earlier ones live as long as their connections. */
    void apply(int connectTimeoutMs, TlsSettings changed) {
        timeoutMs = connectTimeoutMs;
        if (!changed.equals(tls)) {
            tls = changed;
            clientTls = null;
            tlsClients.clear();
            plainPeers.clear();
        }
    }

    TlsSettings tls() {
        return tls;
    }

    /** Whether a peer has answered without TLS within the last minute. */
    boolean isKnownPlain(Endpoint endpoint) {
        Long until = plainPeers.get(endpoint);
        return until != null && until > MonotonicClock.nowMs();
    }

    /** The peer requires TLS by now. Returns whether the next connection to it uses TLS, unlike the last. */
    boolean forgetPlain(Endpoint endpoint) {
        return plainPeers.remove(endpoint) != null;
    }

    /** Fails with {@link ConnectionRefused} if nothing listens at the endpoint. */
    Future<Opened> connect(Endpoint endpoint) {
        long startedMs = MonotonicClock.nowMs();
        return connectByMode(endpoint)
                .recover(e -> Future.failedFuture(ConnectionRefused.classify(e, MonotonicClock.nowMs() - startedMs)));
    }

    private Future<Opened> connectByMode(Endpoint endpoint) {
        TlsMode mode = tls.mesh();
        if (mode == TlsMode.OFF || mode == TlsMode.OPTIONAL && isKnownPlain(endpoint)) {
            return connectPlain(endpoint);
        }
        TlsSettings used = tls;
        Connector client = client(tlsClients, Optional.of(clientTls()));
        return client.connect(endpoint)
                .map(connection -> opened(connection, client, Optional.of(used)))
                .recover(e -> mode == TlsMode.OPTIONAL && TlsFailures.isPlainAnswer(e)
                        ? fallBack(endpoint)
                        : Future.failedFuture(new IOException("TLS failed: " + TlsFailures.text(e), e)));
    }

    /** Returns the reason why the settings of TLS do not allow an open connection; empty if they do. */
    Optional<String> problemWith(Opened opened) {
        if (opened.tls().isEmpty()) {
            return tls.mesh() == TlsMode.REQUIRED
                    ? Optional.of("the link does not use TLS, which is required now")
                    : Optional.empty();
        }
        return tls.mesh() == TlsMode.OFF ? Optional.empty() : LinkTls.problemWith(clientTls(), opened.connection());
    }

    private ClientTls clientTls() {
        if (clientTls == null) {
            clientTls = LinkTls.of(tls);
        }
        return clientTls;
    }

    /**
     * Closes all connections, without waiting for their calls. Vert.x must not end before the result: a client learns of a closed connection
     * on the accepting event loop, which ends before the event loops of the connections.
     */
    Future<?> close() {
        List.copyOf(open).forEach(NettyChannels::closeWithOpenCalls);
        return Future.join(Stream.concat(plainClients.values().stream(), tlsClients.values().stream())
                .map(Connector::close)
                .toList());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // It returns the same future.
    private Opened opened(HttpClientConnection connection, Connector client, Optional<TlsSettings> used) {
        Channel channel = NettyChannels.of(connection);
        open.add(channel);
        channel.closeFuture().addListener(closed -> open.remove(channel));
        return new Opened(connection, client, used);
    }

    private Future<Opened> connectPlain(Endpoint endpoint) {
        Connector client = client(plainClients, Optional.empty());
        return client.connect(endpoint).map(connection -> opened(connection, client, Optional.empty()));
    }

    private Future<Opened> fallBack(Endpoint endpoint) {
        return connectPlain(endpoint).onSuccess(connected -> {
            if (plainPeers.put(endpoint, MonotonicClock.nowMs() + PLAIN_MS) == null) {
                LOG.warn(
                        "peer does not use TLS, connected without it (mesh.tls.mode is optional) endpoint={}",
                        endpoint);
            }
        });
    }

    private Connector client(Map<Integer, Connector> clients, Optional<ClientTls> settings) {
        if (clients.size() >= MAX_CLIENTS && !clients.containsKey(timeoutMs)) {
            return clients.values().iterator().next();
        }
        return clients.computeIfAbsent(timeoutMs, ms -> HttpClients.link(vertx, ms, settings));
    }
}
