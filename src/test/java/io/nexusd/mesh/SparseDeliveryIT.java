package io.nexusd.mesh;

import static io.nexusd.mesh.SparseFleet.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Receipt;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What applications get from twelve daemons on one ring, which share a certificate as pods do. */
@LongRun
class SparseDeliveryIT {
    private static final int NODES = 12;
    private static final int MAX_NEIGHBOURS = 2;
    private static final String LINKS = "nexusd_mesh_links";

    private static Map<String, String> tls;
    private static SparseFleet fleet;

    private final List<NexusdClient> clients = new ArrayList<>();
    private final List<SubscriptionEvent> losses = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        TestCertificates certificates = new TestCertificates(directory).node("pods");
        tls = Map.of(
                "NEXUSD_TLS_CERT", certificates.certificate("pods").toString(),
                "NEXUSD_TLS_KEY", certificates.key("pods").toString(),
                "NEXUSD_TLS_CA", certificates.authorities().toString(),
                "NEXUSD_MESH_TLS_MODE", "required");
        fleet = new SparseFleet(NODES, directory, "mesh:\n  full-mesh-limit: 2\n  link-idle-ms: 1000\n", tls);
        fleet.awaitMembers(NODES - 1);
    }

    @AfterAll
    static void stop() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @AfterEach
    void closeClients() {
        clients.forEach(NexusdClient::close);
        assertThat(fleet.metric("nexusd_bus_handler_failures_total")).isZero();
    }

    private NexusdClient client(int... nodes) {
        clients.add(fleet.client(nodes));
        return clients.get(clients.size() - 1);
    }

    private List<String> subscribe(NexusdClient client, Subscribe options) {
        List<String> received = Collections.synchronizedList(new ArrayList<>());
        client.subscribe(
                options.awaitInterest(Duration.ofSeconds(60)).onEvent(event -> {
                    if (!(event instanceof SubscriptionEvent.Interrupted
                            || event instanceof SubscriptionEvent.Resumed)) {
                        losses.add(event);
                    }
                }),
                message -> received.add(message.text()));
        return received;
    }

    private static void awaitIdle() {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(fleet.metric(LINKS)).isLessThanOrEqualTo(NODES * MAX_NEIGHBOURS));
    }

    @Test
    void shouldOpenLinksForMessagesAndCloseThemWithoutAFailure() {
        List<List<String>> received = IntStream.range(1, NODES)
                .mapToObj(node -> subscribe(client(node), Subscribe.to("everybody")))
                .toList();
        NexusdClient publisher = client(0);
        for (String round : List.of("first", "second")) {
            await().atMost(LIMIT).until(() -> fleet.metric(0, LINKS) <= MAX_NEIGHBOURS);
            Receipt receipt = publisher.publish(Message.of("everybody", round).awaitDelivery(Duration.ofSeconds(60)));
            assertThat(receipt.nodes())
                    .filteredOn(node -> node.subscribers() == 1)
                    .hasSize(NODES - 1);
        }
        awaitIdle();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(received).containsOnly(List.of("first", "second")));
        assertThat(losses).isEmpty();
    }

    @Test
    void shouldServeANodeOfTheLastRelease() {
        client(3).publish(Message.of("before", "kept").retained());
        try (TestDaemon released = TestDaemon.onLoopback("sparse-released")
                .environment(tls)
                .environment("NEXUSD_PEERS", fleet.meshAddress(0))
                .command(Program.java("-jar", Baseline.file("nexusd.jar").toString()))
                .start()) {
            released.awaitReady();
            MeshState.awaitPeers(NODES, LIMIT, List.of(released));
            fleet.awaitMembers(NODES);
            ForeignSubscription old = released.client().subscribe("to-old");
            List<String> current = subscribe(client(7), Subscribe.to("from-old"));
            NexusdClient publisher = client(11);
            await().atMost(LIMIT)
                    .until(() -> publisher.publish("to-old", "hello").receivers() > 0);
            old.awaitMessages(1);
            released.client().publish("from-old", "hello");
            await().atMost(LIMIT).until(() -> current.contains("hello"));

            publisher.publish(Message.of("after", "kept").retained());
            await().atMost(LIMIT).until(() -> released.metric("nexusd_retained_messages") == 2);
            await().atMost(LIMIT).until(() -> fleet.metric(LINKS) <= NODES * (MAX_NEIGHBOURS + 1));
            assertThat(released.metric(LINKS)).isEqualTo(NODES);

            List.of("before", "after").forEach(topic -> publisher.publish(Message.clearing(topic)));
            released.terminate();
            assertThat(released.exitCode(LIMIT)).isZero();
        }
        fleet.awaitMembers(NODES - 1);
        await().atMost(LIMIT).until(() -> fleet.metric("nexusd_retained_messages") == 0);
    }
}
