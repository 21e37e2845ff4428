package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What the servers of this program ask the {@link ConnectionGuard} of a connection. To be called on the event loop of the connection. */
public final class GuardedConnections {
    static final AttributeKey<UnfinishedRequests> UNFINISHED = AttributeKey.valueOf("nexusd.unfinished");

    /** The error code of HTTP/2 that gRPC clients report as UNAVAILABLE, after which they resume. */
    private static final long REFUSED_STREAM = 7;

    private static final long CALLS_END_WITHIN_MS = 1_000;

    private GuardedConnections() {}

    /** Returns the unfinished requests of a connection; null for a connection without a guard. */
    public static UnfinishedRequests unfinished(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        return channel == null ? null : channel.attr(UNFINISHED).get();
    }

    /** Charges the budget of a connection for a request that was refused. */
    public static void charge(HttpConnection connection, int cost) {
        guard(connection).ifPresent(guard -> guard.charge(cost));
    }

    /** Keeps an HTTP/1 connection open while a response or a WebSocket uses it, although its client may send nothing. */
    public static void setStreaming(HttpConnection connection, boolean isStreaming) {
        guard(connection).ifPresent(guard -> guard.setStreaming(isStreaming));
    }

    /**
     * Closes the connection of a request after its response. With HTTP/1 the response must not have begun, and says so: a client that used the
     * connection again would lose its next request. The client gets a while to read the response, and what it still sends is discarded.
     */
    public static void closeAfterAnswer(HttpServerRequest request) {
        HttpConnection connection = request.connection();
        if (request.version() == HttpVersion.HTTP_2) {
            connection.shutdown(CALLS_END_WITHIN_MS, TimeUnit.MILLISECONDS);
        } else {
            request.response()
                    .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
                    .bodyEndHandler(v ->
                            guard(connection).ifPresentOrElse(ConnectionGuard::closeAfterAnswer, connection::close));
        }
    }

    /** Breaks a response off and frees what waits for it: its stream alone if the connection can still carry a reset. */
    public static void abort(HttpServerRequest request, boolean isForMemory) {
        Channel channel = NettyChannels.of(request.connection());
        if (request.version() == HttpVersion.HTTP_2 && (channel == null || channel.isWritable())) {
            request.response().reset(REFUSED_STREAM);
        } else {
            guard(request.connection()).ifPresent(guard -> guard.abort(isForMemory));
        }
    }

    /** Counts a sign of life of the client as data from its connection. To be called on the event loop of the connection. */
    public static void onSignOfLife(HttpConnection connection) {
        guard(connection).ifPresent(ConnectionGuard::onSignOfLife);
    }

    /** Whether nothing more is read from a connection or written to it. */
    public static boolean isClosing(HttpConnection connection) {
        return guard(connection).filter(ConnectionGuard::isClosing).isPresent();
    }

    private static Optional<ConnectionGuard> guard(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        return channel != null && channel.pipeline().get(ConnectionGuard.NAME) instanceof ConnectionGuard guard
                ? Optional.of(guard)
                : Optional.empty();
    }
}
