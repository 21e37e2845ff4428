package io.nexusd.bridge.route;

import static org.awaitility.Awaitility.await;

import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;

/** A daemon on loopback whose answers a test scripts, and one route that connects to it. */
final class ScriptedDaemon implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Vertx vertx = Vertx.vertx();
    private final int port;
    private Route route;
    private MeshIdentity mesh;

    ScriptedDaemon(Handler<HttpServerRequest> script) {
        port = vertx.createHttpServer()
                .requestHandler(request -> serve(request, script))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    /** Denies the id of the mesh, without which a route has to work too. */
    private static void serve(HttpServerRequest request, Handler<HttpServerRequest> script) {
        if (request.path().endsWith("/WatchRetained")) {
            request.response()
                    .putHeader("content-type", "application/grpc")
                    .putHeader("grpc-status", "7")
                    .end();
        } else {
            script.handle(request);
        }
    }

    /** Starts a route for {@code a/#} with the direction {@code sink} or {@code retained}. */
    Route startRoute(String direction, Engine engine, Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("bridge.yaml"), """
                daemon.addresses: 127.0.0.1:%1$d
                engines.nats.servers: 127.0.0.1:%1$d
                routes.route: {direction: %2$s, topics: [{from: "a/#", to: b}]}
                """.formatted(port, direction));
        BridgeSettings bridge = BridgeConfigLoader.load(file.toString(), Map.of(), directory)
                .config()
                .orElseThrow()
                .settings();
        RouteSettings settings = bridge.routes().get("route");
        mesh = MeshIdentity.of(bridge);
        route = direction.equals("sink")
                ? new SinkRoute(bridge, settings, engine, mesh)
                : new RetainedRoute(bridge, settings, engine, mesh);
        return route;
    }

    /** Writes the first event of a subscription. */
    static void confirmSubscription(HttpServerResponse out) {
        out.write(GrpcFrames.frame(MessageEvent.newBuilder()
                .setSubscriptionInfo(SubscriptionInfo.newBuilder().setSubscriptionId("sub"))
                .build()));
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).until(condition);
    }

    @Override
    public void close() {
        if (route != null) {
            route.close(Duration.ZERO).toCompletableFuture().join();
            mesh.close().toCompletableFuture().join();
        }
        vertx.close().await();
    }
}
