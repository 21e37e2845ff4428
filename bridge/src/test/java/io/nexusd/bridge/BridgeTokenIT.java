package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.api.KeyValueConfiguration;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A bridge that starts before its token file is renewed. */
@LongRun
@ExtendWith(ShowLogs.class)
class BridgeTokenIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    @SuppressWarnings("try") // An interrupted close fails the test.
    void shouldSubscribeOnceItsTokenIsValid(@TempDir Path directory) throws Exception {
        Path tokens = Files.writeString(
                directory.resolve("tokens.yaml"),
                "bridge: [{token: '%s', expires: 2020-01-01}, '%s']"
                        .formatted(TokenFile.hash("old"), TokenFile.hash("new")));
        Path token = Files.writeString(directory.resolve("token"), "old");
        Bridge bridge = new Bridge();
        try (NatsServer nats = new NatsServer(directory.resolve("nats"));
                Connection connection = nats.connect();
                TestDaemon daemon = TestDaemon.onLoopback("bridge-token")
                        .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                        .start()
                        .awaitReady()) {
            connection
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder().name("state").build());
            Path file = Files.writeString(
                    directory.resolve("bridge.yaml"), """
                    daemon: {addresses: "127.0.0.1:%d", token-file: "%s"}
                    engines.nats.servers: %s
                    routes:
                      state: {direction: retained, topics: [{from: "state/#", to: state}]}
                      events: {direction: sink, topics: [{from: "events/#", to: events}]}
                    """.formatted(daemon.appPort(), token, nats.address()));
            BridgeConfigLoader.Result loaded = BridgeConfigLoader.load(file.toString(), Map.of(), directory);
            assertThat(loaded.config()).as(loaded.report()).isPresent();
            bridge.apply(loaded.config().orElseThrow().settings())
                    .toCompletableFuture()
                    .join();
            await().atMost(PATIENCE)
                    .until(() -> bridge.routes().stream()
                            .allMatch(route -> route.problem().contains("has expired")));

            Files.writeString(token, "new");
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(daemon.client().topics()).containsKeys("state/#", "events/#");
                assertThat(bridge.routes()).noneMatch(route -> route.problem().contains("has expired"));
            });
        } finally {
            bridge.close(PATIENCE).toCompletableFuture().join();
        }
    }
}
