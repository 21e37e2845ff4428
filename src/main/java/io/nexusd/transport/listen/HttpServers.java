package io.nexusd.transport.listen;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.model.Settings;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.http.InvalidRequests;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;

/** The only place that makes HTTP servers, and the options of each listener. */
final class HttpServers {
    /** The {@code ConnectionGuard} limits resets by a key, and more kinds of frames; this limit is a second one behind it. */
    private static final int MAX_RESETS_PER_WINDOW = 100_000;

    private static final int RESET_WINDOW_SECONDS = 10;

    private static final int MESH_STREAMS = 10_000;
    private static final int APP_STREAMS = 20_000;
    /** One client of the admin port cannot hold more memory than this number of calls takes. */
    private static final int ADMIN_STREAMS = 100;

    static final int STREAM_WINDOW_BYTES = 1024 * 1024;
    private static final int MESH_CONNECTION_WINDOW_BYTES = 4 * 1024 * 1024;
    private static final int APP_CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;

    /** The number of connections that wait to be accepted; the kernel may allow fewer. */
    private static final int BACKLOG = 4096;

    /** A subscription with many filters is one line. */
    private static final int MAX_REQUEST_LINE_BYTES = 64 * 1024;

    /** The largest payload that can be configured, encoded in base64. The memory of a frame is limited by a key, see {@code ConnectionGuard}. */
    private static final int MAX_WEBSOCKET_FRAME_BYTES = 360 * 1024 * 1024;

    private HttpServers() {}

    /** Creates a server for a listener that does not listen yet. */
    static HttpServer create(Vertx vertx, ListenerRole listener, Handler<HttpServerRequest> requests) {
        return vertx.createHttpServer(options(listener))
                .requestHandler(requests)
                .invalidRequestHandler(InvalidRequests::refuse);
    }

    private static HttpServerOptions options(ListenerRole listener) {
        HttpServerOptions options =
                switch (listener) {
                    case MESH -> grpc(MESH_STREAMS, MESH_CONNECTION_WINDOW_BYTES);
                    case APP -> grpc(APP_STREAMS, APP_CONNECTION_WINDOW_BYTES);
                    case ADMIN ->
                        common(new Http2Settings().setMaxConcurrentStreams(ADMIN_STREAMS))
                                .setHttp2ConnectionWindowSize(Http2Settings.DEFAULT_INITIAL_WINDOW_SIZE);
                    case MQTT -> throw new IllegalArgumentException("the MQTT port has no HTTP server");
                };
        // The transport adds TLS itself, so Vert.x does not use this value. It identifies the listener there.
        options.setAcceptBacklog(BACKLOG + listener.ordinal());
        return options;
    }

    /** Returns the listener whose socket is being made; other servers count as the admin port. */
    static ListenerRole roleOf(ServerBootstrap socket) {
        int index = (Integer) socket.config().options().getOrDefault(ChannelOption.SO_BACKLOG, 0) - BACKLOG;
        return index >= 0 && index < ListenerRole.values().length ? ListenerRole.values()[index] : ListenerRole.ADMIN;
    }

    private static HttpServerOptions grpc(int maxStreams, int connectionWindowBytes) {
        return common(new Http2Settings()
                        .setMaxConcurrentStreams(maxStreams)
                        .setInitialWindowSize(STREAM_WINDOW_BYTES)
                        .setMaxFrameSize(GrpcFrames.HTTP2_FRAME_BYTES))
                .setHttp2ConnectionWindowSize(connectionWindowBytes);
    }

    private static HttpServerOptions common(Http2Settings http2) {
        // A request with more headers than the key allows gets an answer; the connection ends only beyond this limit.
        int maxHeaderBytes = Settings.Connections.MAX_METADATA_BYTES;
        return new HttpServerOptions()
                .setInitialSettings(http2.setMaxHeaderListSize(maxHeaderBytes))
                .setMaxHeaderSize(maxHeaderBytes)
                .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                // A small compressed message could take any amount of memory.
                .setPerMessageWebSocketCompressionSupported(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setMaxWebSocketFrameSize(MAX_WEBSOCKET_FRAME_BYTES)
                .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS_PER_WINDOW)
                .setHttp2RstFloodWindowDuration(RESET_WINDOW_SECONDS)
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true);
    }
}
