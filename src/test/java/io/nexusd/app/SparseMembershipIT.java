package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The command line and a released node beside five daemons on one ring, so that each has two neighbours. */
@ExtendWith(ShowLogs.class)
@LongRun
class SparseMembershipIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int NODES = 5;
    private static final List<TestDaemon> DAEMONS = new ArrayList<>();
    private static int seedPort;

    @BeforeAll
    static void start() {
        seedPort = FreePort.tcp();
        DAEMONS.add(daemon("ring-0")
                .environment("NEXUSD_MESH_FULL_MESH_LIMIT", "2")
                .environment("NEXUSD_MESH_PORT", String.valueOf(seedPort))
                .start()
                .awaitReady());
        for (int i = 1; i < NODES; i++) {
            DAEMONS.add(daemon("ring-" + i)
                    .environment("NEXUSD_MESH_FULL_MESH_LIMIT", "2")
                    .start());
        }
        DAEMONS.forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(LIMIT, DAEMONS);
    }

    private static TestDaemon.Builder daemon(String name) {
        return TestDaemon.onLoopback(name)
                .environment("NEXUSD_CLUSTER_ID", "sparse-membership")
                .environment("NEXUSD_MESH_LINK_IDLE_MS", "2000")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + seedPort);
    }

    @AfterAll
    static void stop() {
        DAEMONS.forEach(TestDaemon::close);
    }

    /** Subscribes on one node, and publishes on all others as soon as they have confirmed. */
    private static void exchange(TestDaemon subscriber, List<TestDaemon> all, String topic) {
        try (ForeignSubscription subscription = subscriber
                .client()
                .subscribe(SubscribeRequest.newBuilder()
                        .addTopics(topic)
                        .setAwaitInterestMs(60_000)
                        .build())) {
            assertThat(subscription.info().getMembersTotal()).isEqualTo(all.size() - 1);
            assertThat(subscription.info().getMembersInformed()).isEqualTo(all.size() - 1);
            for (TestDaemon publisher : all) {
                assertThat(publisher.client().publish(topic, "at once").getSubscriberCount())
                        .isEqualTo(1);
            }
            subscription.awaitMessages(all.size(), LIMIT);
        }
    }

    @Test
    void shouldExplainReceiversThatAreNoNeighbours() {
        List<ForeignSubscription> subscriptions = DAEMONS.subList(1, NODES).stream()
                .map(daemon -> daemon.client().subscribe("explained/+"))
                .toList();
        try {
            await().atMost(LIMIT).until(() -> DAEMONS.get(0).metric("nexusd_mesh_links") == 2);
            MeshState.awaitInterest(DAEMONS.get(0), "explained/+", NODES - 1, LIMIT);
            CliRun explained = CliRun.start("127.0.0.1", DAEMONS.get(0).appPort(), "", "EXPLAIN", "explained/a")
                    .ends(0);
            assertThat(explained.text().lines().skip(1))
                    .hasSize(NODES - 1)
                    .allMatch(line -> line.matches("peer .* subscribed there +explained/\\+"));
            assertThat(explained.err()).contains("4 receivers");
        } finally {
            subscriptions.forEach(ForeignSubscription::close);
        }
    }

    @Test
    void shouldTakeInANodeOfTheLastRelease() {
        List<String> command = Program.java("-jar", Baseline.file("nexusd.jar").toString());
        try (TestDaemon released = daemon("released").command(command).start().awaitReady()) {
            List<TestDaemon> all = new ArrayList<>(DAEMONS);
            all.add(released);
            MeshState.awaitFull(LIMIT, all);
            exchange(released, all, "awaited/by/the/released");
            exchange(DAEMONS.get(1), all, "awaited/of/the/released");
            released.terminate();
            MeshState.awaitFull(LIMIT, DAEMONS);
        }
    }
}
