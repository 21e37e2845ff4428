package io.nexusd.transport.connect;

import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.tls.ClientTls;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import java.util.Optional;
import java.util.function.Supplier;

/** The only place that makes HTTP clients, and the options of each purpose. */
public final class HttpClients {
    /** The flow control window of each stream of an application. Whenever it is full, the daemon has to queue the messages. */
    public static final int APPLICATION_WINDOW_BYTES = 4 * 1024 * 1024;

    private static final int LINK_WINDOW_BYTES = 1024 * 1024;
    private static final int LOAD_CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;

    private HttpClients() {}

    /** Creates the client for links to peers. */
    public static Connector link(Vertx vertx, int connectTimeoutMs, Optional<ClientTls> tls) {
        return connector(
                vertx,
                http2(connectTimeoutMs, LINK_WINDOW_BYTES).setTcpKeepAlive(true),
                new ClientOptions(tls, Optional.empty(), Optional.empty(), Optional.empty()));
    }

    /** Creates the client for the command line, whose calls are few. */
    public static Connector command(Vertx vertx, int connectTimeoutMs, ClientOptions client) {
        return connector(vertx, http2(connectTimeoutMs), client);
    }

    /** Creates the client for the connection of an application, whose window is enlarged with the number of its streams. */
    public static Connector application(Vertx vertx, int connectTimeoutMs, ClientOptions client) {
        return connector(vertx, http2(connectTimeoutMs, APPLICATION_WINDOW_BYTES), client);
    }

    /** Creates the client for load tests, whose windows hold what a busy daemon sends. */
    public static Connector load(Vertx vertx, int connectTimeoutMs, ClientOptions client) {
        return connector(
                vertx,
                http2(connectTimeoutMs, APPLICATION_WINDOW_BYTES)
                        .setHttp2ConnectionWindowSize(LOAD_CONNECTION_WINDOW_BYTES),
                client);
    }

    private static Connector connector(Vertx vertx, HttpClientOptions options, ClientOptions client) {
        client.tls().ifPresent(settings -> settings.applyTo(options));
        Optional<Supplier<HttpClientAgent>> withJdk = client.tls()
                .flatMap(ClientTls::withJdk)
                .map(jdk -> () -> vertx.createHttpClient(jdk.applyTo(new HttpClientOptions(options))));
        return new Connector(vertx, vertx.createHttpClient(options), withJdk, client);
    }

    private static HttpClientOptions http2(int connectTimeoutMs, int streamWindowBytes) {
        return http2(connectTimeoutMs)
                .setInitialSettings(new Http2Settings()
                        .setInitialWindowSize(streamWindowBytes)
                        .setMaxFrameSize(GrpcFrames.HTTP2_FRAME_BYTES));
    }

    private static HttpClientOptions http2(int connectTimeoutMs) {
        return new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                // The windows of HTTP/2, not the larger ones of Vert.x: they bound what a paused call still receives.
                .setInitialSettings(new Http2Settings())
                .setHttp2ConnectionWindowSize(-1)
                .setConnectTimeout(connectTimeoutMs);
    }
}
