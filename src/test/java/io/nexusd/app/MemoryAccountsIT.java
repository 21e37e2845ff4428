package io.nexusd.app;

import static io.nexusd.testkit.PodDaemon.publish;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.k8s.cluster.app.Sockets;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.Figures;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/** Holds the budget to the truth: what each kind of holder charges is compared with the heap after a full collection. */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class MemoryAccountsIT {
    private static final String LEAVE_NO_GARBAGE = "-XX:MarkSweepDeadRatio=0";
    private static final long MIN_BYTES = 4 << 20;

    private final SoftAssertions softly = new SoftAssertions();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final int mqttPort = FreePort.tcp();

    @AfterEach
    void close() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Test
    void shouldChargeWhatClientsAndQueuesHold() throws Throwable {
        TestDaemon daemon = start(builder("accounts-clients").environment("NEXUSD_HISTORY_LOG_BYTES", "0"));

        compare(daemon, "connections", () -> {
            for (int i = 0; i < 1000; i++) {
                opened(Sockets.events(daemon.appPort(), "idle/" + i));
            }
        });
        compare(
                daemon,
                "subscriptions",
                () -> IntStream.range(0, 30)
                        .forEach(i -> daemon.client()
                                .subscribe(SubscribeRequest.newBuilder()
                                        .addAllTopics(IntStream.range(0, 1000)
                                                .mapToObj(k -> "site/" + (1000 * i + k) + "/state")
                                                .toList())
                                        .build())));
        compare(daemon, "subscriptions", () -> {
            for (int i = 0; i < 2000; i++) {
                Sockets.device(mqttPort, "sleeper-" + i, i < 1500 ? "own/" + i : "all")
                        .close();
            }
        });
        compare(daemon, "queues", () -> publish(daemon, 30_000, i -> Message.of("own/" + i % 1500, new byte[100])));
        compare(daemon, "queues", () -> publish(daemon, 3000, i -> Message.of("all", new byte[100])));
        compare(daemon, "queues", () -> publish(daemon, 200, i -> Message.of("own/" + i, new byte[100_000])));
        compare(daemon, "topics", () -> {
            daemon.client().subscribe("topic/#").counting();
            publish(daemon, 50_000, i -> Message.of("topic/" + i, new byte[1]));
        });
        compare(
                daemon,
                "retained",
                () -> publish(
                        daemon,
                        30_000,
                        i -> Message.of("state/" + i, new byte[100]).retained()));

        softly.assertAll();
    }

    @Test
    void shouldChargeWhatTheStoreAndJobsHoldOnBothNodes() throws Throwable {
        try (LoopbackMesh mesh = new LoopbackMesh(
                "accounts-mesh",
                node -> PodDaemon.sized(node, 512, LEAVE_NO_GARBAGE)
                        .environment("NEXUSD_JOBS_GROUPS", "workers/jobs/#"))) {
            mesh.complete();
            TestDaemon origin = mesh.node(0);
            TestDaemon receiver = mesh.node(1);
            mesh.stop(2);
            receiver.client()
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("events/#")
                            .setAwaitInterestMs(10_000)
                            .build())
                    .counting();
            // The publishes of the first seconds are kept for older nodes.
            publish(origin, 1, i -> Message.of("events/0", new byte[1]));
            await().atMost(LoopbackMesh.LIMIT).until(() -> PodDaemon.held(origin, "links") == 0);

            compare(origin, "log", () -> publish(origin, 60_000, i -> Message.of("events/" + i % 1000, new byte[256])));
            compare(
                    origin,
                    "jobs",
                    () -> compare(
                            receiver,
                            "job_copies",
                            () -> publish(origin, 40_000, i -> Message.of("jobs/" + i % 100, new byte[256]))));
            compare(receiver, "inherited_logs", () -> mesh.stop(0));
            softly.assertAll();
        }
    }

    @Test
    void shouldChargeWhatWaitsForAFrozenPeer() throws Throwable {
        try (LoopbackMesh mesh = new LoopbackMesh(
                "accounts-links",
                node -> PodDaemon.sized(node, 512, LEAVE_NO_GARBAGE)
                        .environment("NEXUSD_HISTORY_LOG_BYTES", "0")
                        .environment("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "600000"))) {
            mesh.complete();
            TestDaemon origin = mesh.node(0);
            TestDaemon receiver = mesh.node(1);
            mesh.stop(2);
            receiver.client()
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("events/#")
                            .setAwaitInterestMs(10_000)
                            .build())
                    .counting();
            // The first burst allocates the buffers that a daemon uses again.
            publish(origin, 30_000, i -> Message.of("events/" + i % 1000, new byte[256]));
            await().atMost(LoopbackMesh.LIMIT).until(() -> PodDaemon.held(origin, "links") == 0);
            receiver.freeze();
            try {
                compare(
                        origin,
                        "links",
                        () -> publish(origin, 30_000, i -> Message.of("events/" + i % 1000, new byte[256])));
            } finally {
                receiver.thaw();
            }
            softly.assertAll();
        }
    }

    private TestDaemon.Builder builder(String name) {
        return PodDaemon.sized(TestDaemon.onLoopback(name), 512, LEAVE_NO_GARBAGE)
                .environment("NEXUSD_MQTT_PORT", String.valueOf(mqttPort));
    }

    private TestDaemon start(TestDaemon.Builder builder) {
        return opened(builder.start().awaitReady());
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.add(resource);
        return resource;
    }

    /** The budget must not fall short by more than its reserve for the collector, nor waste much. */
    private void compare(TestDaemon daemon, String holder, Executable load) throws Throwable {
        long heap = -liveBytes(daemon);
        long charged = -charged(daemon);
        long ofHolder = -PodDaemon.held(daemon, holder);
        load.execute();
        heap += liveBytes(daemon);
        charged += charged(daemon);
        ofHolder += PodDaemon.held(daemon, holder);

        Figures.note("%s: %d charged, %d of them to it; %d measured".formatted(holder, charged, ofHolder, heap));
        softly.assertThat(ofHolder).as(holder).isGreaterThan(MIN_BYTES);
        softly.assertThat((double) charged / heap)
                .as("charged to measured, " + holder)
                .isBetween(0.8, 1.6);
    }

    /** The young generation has only what was allocated since the collection. */
    private static long liveBytes(TestDaemon daemon) {
        daemon.heapAfterCollection();
        return (long) daemon.metric("jvm_memory_used_bytes", "Tenured Gen");
    }

    private static long charged(TestDaemon daemon) {
        return (long) daemon.metric("nexusd_memory_held_bytes");
    }
}
