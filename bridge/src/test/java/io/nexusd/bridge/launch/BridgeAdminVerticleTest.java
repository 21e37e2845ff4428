package io.nexusd.bridge.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Clock;
import io.nexusd.bridge.Bridge;
import io.nexusd.bridge.config.BridgeConfig;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bus.Bus;
import io.nexusd.launch.ProcessMeters;
import io.nexusd.testkit.FreePort;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The readiness of a bridge between reading a configuration and starting its routes. */
class BridgeAdminVerticleTest {
    private static final String NOT_STARTED = "route out connecting: has not been started";

    @TempDir
    Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final Bridge bridge = new Bridge();
    private final int adminPort = FreePort.tcp();
    private final int closedPort = FreePort.tcp();
    private volatile BridgeConfig config;

    @BeforeEach
    void start() throws IOException {
        configure("a/#");
        vertx.deployVerticle(new BridgeAdminVerticle(
                        new Bus(vertx), bridge, () -> config, ProcessMeters.registry(Clock.SYSTEM)))
                .await();
    }

    @AfterEach
    void stop() {
        bridge.close(Duration.ZERO).toCompletableFuture().join();
        vertx.close().await();
    }

    @Test
    void shouldNotBeReadyBeforeItsRoutesHaveStarted() throws Exception {
        HttpResponse<String> readiness = get("/readyz");

        assertThat(readiness.statusCode()).isEqualTo(503);
        assertThat(readiness.body()).contains(NOT_STARTED);
        assertThat(get("/varz").body()).contains("\"phase\":\"connecting\"");
    }

    @Test
    void shouldNotReportAChangedRouteByTheStateOfTheOldOne() throws Exception {
        bridge.apply(config.settings()).toCompletableFuture().join();
        assertThat(get("/readyz").body()).doesNotContain(NOT_STARTED);

        configure("b/#");

        assertThat(get("/readyz").body()).contains(NOT_STARTED);
    }

    private void configure(String filter) throws IOException {
        Path file = Files.writeString(
                directory.resolve("bridge.yaml"), """
                admin.port: %d
                daemon.addresses: 127.0.0.1:%d
                engines.nats.servers: 127.0.0.1:%d
                routes.out.topics: [{from: "%s", to: all}]
                """.formatted(adminPort, closedPort, closedPort, filter));
        config = BridgeConfigLoader.load(file.toString(), Map.of(), directory)
                .config()
                .orElseThrow();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
