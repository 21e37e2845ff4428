package io.nexusd.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A publisher at full speed from one node to another, while probes, heartbeats and changes of interest have to continue. */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class HotPublisherIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void shouldNotStarveProbesHeartbeatsAndInterest() {
        int mesh = FreePort.tcp();
        try (TestDaemon publishing = TestDaemon.onLoopback("hot-a")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                        .start();
                TestDaemon receiving = TestDaemon.onLoopback("hot-b")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + mesh)
                        .start()) {
            publishing.awaitReady();
            receiving.awaitReady();
            int rounds = 0;
            try (TestDaemon load = load(publishing, receiving)) {
                while (load.isAlive()) {
                    for (TestDaemon daemon : List.of(publishing, receiving)) {
                        assertThat(daemon.status("/healthz")).isEqualTo(200);
                        assertThat(daemon.status("/readyz")).isEqualTo(200);
                    }
                    newInterestCrosses(publishing, receiving, "control/" + rounds++);
                }
                assertThat(load.exitCode(LIMIT))
                        .as(String.join("\n", load.logLines()))
                        .isZero();
                JsonObject result = new JsonObject(load.outputLines().get(0));
                assertThat(result.getLong("received")).isPositive();
                assertThat(result.getLong("lost")).isZero();
                assertThat(result.getLong("out_of_order")).isZero();
            }
            assertThat(rounds).as("rounds during the load").isGreaterThan(2);
            for (TestDaemon daemon : List.of(publishing, receiving)) {
                LedgerCheck.awaitBalance(daemon);
                assertThat(daemon.logLines())
                        .noneMatch(line -> line.contains("peer suspected") || line.contains("peer removed"));
            }
        }
    }

    private static TestDaemon load(TestDaemon publishing, TestDaemon receiving) {
        return TestDaemon.builder("hot-load")
                .arguments(List.of(
                        "bench",
                        "--target",
                        publishing.address() + ":" + publishing.appPort(),
                        "--target2",
                        receiving.address() + ":" + receiving.appPort(),
                        "--mode",
                        "batch",
                        "--duration",
                        "6",
                        "--warm-up",
                        "1",
                        "--timeout",
                        "60000",
                        "--json"))
                .start();
    }

    /** Subscribes at one node and publishes at the other. */
    private static void newInterestCrosses(TestDaemon publishing, TestDaemon receiving, String topic) {
        try (ForeignSubscription subscription = receiving.client().subscribe(topic)) {
            org.awaitility.Awaitility.await("interest in " + topic)
                    .atMost(LIMIT)
                    .until(() -> publishing.client().publish(topic, "now").getSubscriberCount() > 0);
            subscription.awaitMessages(1, LIMIT);
        }
    }
}
