package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Optional;

/** What the servers of this program ask the {@link ConnectionGuard} of a connection. To be called on the event loop of the connection. */
public final class GuardedConnections {
    static final AttributeKey<UnfinishedRequests> UNFINISHED = AttributeKey.valueOf("nexusd.unfinished");

    /** The error code of HTTP/2 that gRPC clients report as UNAVAILABLE, after which they resume. */
    private static final long REFUSED_STREAM = 7;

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
     * Closes an HTTP/1 connection after a complete response, although its client has not sent the whole request. Waits a while for the client to
     * read the response, and discards what it still sends.
     */
    public static void closeAfterAnswer(HttpConnection connection) {
        guard(connection).ifPresentOrElse(ConnectionGuard::closeAfterAnswer, connection::close);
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
