package io.nexusd.frontend.http;

import io.nexusd.security.Requirement;
import io.nexusd.transport.HeapInput;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The WebSockets of one event loop. */
final class WebSockets {
    private static final int UPGRADE_REQUIRED = 426;
    private static final String VERSION = "13";
    /** Proxies close a connection after 30 or 60 seconds of silence. */
    private static final long PING_MS = 20_000;

    private final WebSocketSession.Services services;
    private final Admission admission;
    private final Set<WebSocketSession> open = new HashSet<>();

    WebSockets(
            ApplicationCalls calls,
            Subscriptions subscriptions,
            Admission admission,
            JsonMessages encoder,
            Supplier<HttpRules> rules) {
        this.services = new WebSocketSession.Services(calls, subscriptions, encoder, rules);
        this.admission = admission;
    }

    /** Turns the connection of a request into a WebSocket. */
    void open(HttpExchange exchange, String topic) {
        HttpServerRequest request = exchange.request();
        if (!isHandshake(request)) {
            exchange.put(HttpHeaders.UPGRADE, "websocket").put("sec-websocket-version", VERSION);
            exchange.refuse(new Problem(
                    UPGRADE_REQUIRED,
                    GrpcStatus.FAILED_PRECONDITION,
                    "this path serves WebSockets of version 13, which begin with HTTP/1.1"));
            return;
        }
        exchange.reportIgnoredQuery();
        HttpConnection connection = request.connection();
        UnfinishedRequests memory = GuardedConnections.unfinished(connection);
        request.toWebSocket().onSuccess(socket -> {
            HeapInput.useForFrames(NettyChannels.of(connection));
            GuardedConnections.setStreaming(connection, true);
            WebSocketSession session =
                    new WebSocketSession(exchange.request(), socket, exchange.caller(), services, memory);
            open.add(session);
            admission.remember(exchange.caller(), Requirement.IDENTITY, session);
            Vertx vertx = Vertx.currentContext().owner();
            long pings = vertx.setPeriodic(PING_MS, timer -> session.keepAlive());
            Runnable stopProbes =
                    GuardedTransport.of(vertx).probeWhileWriting(NettyChannels.of(connection), session::keepAlive);
            session.onClosed(() -> {
                vertx.cancelTimer(pings);
                stopProbes.run();
                open.remove(session);
                admission.forget(session);
            });
        });
    }

    private static boolean isHandshake(HttpServerRequest request) {
        String connection = request.getHeader(HttpHeaders.CONNECTION);
        return request.version() == HttpVersion.HTTP_1_1
                && "websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE))
                && connection != null
                && connection.toLowerCase(Locale.ROOT).contains("upgrade")
                && VERSION.equals(request.getHeader("sec-websocket-version"))
                && request.getHeader("sec-websocket-key") != null;
    }

    void drain() {
        List.copyOf(open).forEach(WebSocketSession::drain);
    }
}
