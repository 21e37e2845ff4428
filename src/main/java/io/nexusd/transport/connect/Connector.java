package io.nexusd.transport.connect;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.tls.ClientKey;
import io.nexusd.transport.tls.TlsFailures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client that opens HTTP/2 connections to endpoints; {@link HttpClients} makes it. Requests name the endpoint as {@code :authority}, where
 * an IPv6 address has brackets and no zone (RFC 3986). Keep a reference for as long as a connection is used: a client that is
 * garbage-collected closes its connections.
 */
public final class Connector {
    private static final AttributeKey<String> AUTHORIZATION = AttributeKey.valueOf("nexusd.authorization");

    private final Vertx vertx;
    private final HttpClientAgent client;
    private final Optional<Supplier<HttpClientAgent>> withJdk;
    private final ClientOptions options;

    /** The client for servers whose keys OpenSSL cannot verify; null until one is met. */
    private HttpClientAgent jdkClient;

    Connector(Vertx vertx, HttpClientAgent client, Optional<Supplier<HttpClientAgent>> withJdk, ClientOptions options) {
        this.withJdk = withJdk;
        this.vertx = vertx;
        this.client = client;
        this.options = options;
    }

    /** Returns the header that identifies the client in each call on a connection; empty for none. */
    public static Optional<String> authorization(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        return channel == null
                ? Optional.empty()
                : Optional.ofNullable(channel.attr(AUTHORIZATION).get());
    }

    /** Sets the token that identifies the client in later calls on a connection. */
    public static void identify(HttpConnection connection, Optional<String> token) {
        NettyChannels.of(connection)
                .attr(AUTHORIZATION)
                .set(token.map(text -> "Bearer " + text).orElse(null));
    }

    /** Connects to an address. A host name is resolved by the client, which tries its first address only. */
    public Future<HttpClientConnection> connect(Endpoint endpoint) {
        return connect(endpoint, endpoint);
    }

    /**
     * Connects to the first address of a host, of either family, that accepts. May be called on any thread.
     *
     * @param withinMs time for all addresses together; each gets an equal share
     */
    public Future<HttpClientConnection> connectToAny(Endpoint endpoint, int withinMs) {
        if (options.socket().isPresent() || IpAddress.parse(endpoint.host()).isPresent()) {
            return connect(endpoint);
        }
        return vertx.executeBlocking(() -> addresses(endpoint))
                .compose(addresses -> connectToNext(endpoint, addresses, 0, withinMs));
    }

    /** Closes the client and its connections. */
    public synchronized Future<Void> close() {
        Future<Void> closed = jdkClient == null
                ? client.close()
                : Future.join(client.close(), jdkClient.close()).mapEmpty();
        // Vert.x does not wait for a client that is closing already, which then logs an error.
        EventLoops.keepUntil(vertx, closed);
        return closed;
    }

    private synchronized HttpClientAgent jdkClient() {
        if (jdkClient == null) {
            jdkClient = withJdk.orElseThrow().get();
        }
        return jdkClient;
    }

    private static List<Endpoint> addresses(Endpoint endpoint) throws UnknownHostException {
        return Stream.of(InetAddress.getAllByName(endpoint.host()))
                .map(address -> new Endpoint(IpAddress.of(address).toString(), endpoint.port()))
                .distinct()
                .toList();
    }

    private Future<HttpClientConnection> connectToNext(
            Endpoint named, List<Endpoint> addresses, int index, int withinMs) {
        Future<HttpClientConnection> attempt = connect(addresses.get(index), named);
        if (index == addresses.size() - 1) {
            return attempt;
        }
        return attempt.timeout(Math.max(1, withinMs / addresses.size()), TimeUnit.MILLISECONDS)
                .onFailure(e -> attempt.onSuccess(HttpClientConnection::close))
                .recover(e -> connectToNext(named, addresses, index + 1, withinMs));
    }

    private Future<HttpClientConnection> connect(Endpoint address, Endpoint named) {
        try {
            HttpConnectOptions target = connectOptions(address, named);
            return client.connect(target)
                    .recover(e -> withJdk.isPresent() && TlsFailures.hasNoCommonAlgorithm(e)
                            ? jdkClient().connect(target)
                            : Future.failedFuture(e))
                    .recover(e -> Future.failedFuture(options.tls()
                            .map(tls -> TlsFailures.explained(e, tls.identity()))
                            .orElse(e)))
                    .map(this::identified);
        } catch (UnknownHostException e) {
            return Future.failedFuture(e);
        }
    }

    private HttpClientConnection identified(HttpClientConnection connection) {
        if (options.token().isPresent()) {
            identify(connection, options.token());
        } else if (ClientKey.wasLeftOut(connection.sslSession())) {
            connection.close();
            throw new IllegalStateException(TlsFailures.UNVERIFIABLE_KEY);
        }
        return connection;
    }

    private HttpConnectOptions connectOptions(Endpoint address, Endpoint named) throws UnknownHostException {
        if (options.socket().isPresent()) {
            return new HttpConnectOptions()
                    .setServer(
                            SocketAddress.domainSocketAddress(options.socket().get()))
                    .setHost("localhost")
                    .setPort(named.port());
        }
        IpAddress ip = IpAddress.parse(address.host()).orElse(null);
        SocketAddress server = ip == null
                ? SocketAddress.inetSocketAddress(address.port(), address.host())
                : SocketAddress.inetSocketAddress(new InetSocketAddress(ip.forSocket(), address.port()));
        return new HttpConnectOptions()
                .setServer(server)
                .setHost(options.serverName().orElse(named.authorityHost()))
                .setPort(named.port());
    }
}
