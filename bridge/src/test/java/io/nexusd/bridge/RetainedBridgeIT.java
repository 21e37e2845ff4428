package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.route.RouteStatus;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.junit.daemon.EmbeddedNode;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bridge that keeps the retained messages of a mesh of two nodes in an engine. Bridge and nodes run in this process. */
@LongRun
class RetainedBridgeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String ROUTES = """
            routes:
              state:
                direction: retained
                topics:
                  - from: state/secret/#
                  - from: state/#
                    to: mesh-state
            """;

    @TempDir
    Path directory;

    /** The ports for applications of both nodes. */
    private final List<Integer> ports = List.of(FreePort.tcp(), FreePort.tcp());

    private final List<EmbeddedNode> mesh = new ArrayList<>();
    private Bridge bridge = new Bridge();

    @BeforeEach
    void startMesh() throws Exception {
        for (int port : ports) {
            String peer = mesh.isEmpty() ? "" : "127.0.0.1:" + mesh.get(0).meshPort();
            mesh.add(new EmbeddedNode(
                    "--app-port=" + port,
                    "--mesh-port=0",
                    "--admin-port=0",
                    "--bind=127.0.0.1",
                    "--advertise=127.0.0.1",
                    "--multicast=false",
                    "--peers=" + peer));
        }
    }

    /** All nodes end, and with them everything that the mesh has. */
    private void stopMesh() {
        List<CompletableFuture<Void>> stopped =
                mesh.stream().map(node -> node.stop().toCompletableFuture()).toList();
        stopped.forEach(CompletableFuture::join);
        mesh.clear();
    }

    @AfterEach
    void stop() {
        stopBridge();
        stopMesh();
    }

    private void startBridge(String engine) throws IOException {
        Path file = Files.writeString(
                directory.resolve("bridge.yaml"),
                "daemon.addresses: 127.0.0.1:" + ports.get(0) + "\n" + engine + ROUTES);
        BridgeConfigLoader.Result loaded = BridgeConfigLoader.load(file.toString(), Map.of(), directory);
        assertThat(loaded.report()).isEmpty();
        bridge.apply(loaded.config().orElseThrow().settings())
                .toCompletableFuture()
                .join();
    }

    private void stopBridge() {
        bridge.close(PATIENCE).toCompletableFuture().join();
        bridge = new Bridge();
    }

    private RouteStatus route() {
        return bridge.routes().get(0);
    }

    private void awaitRoute() {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(route().problem()).isEmpty());
        assertThat(route().phase()).isEqualTo(RouteStatus.Phase.RUNNING);
    }

    private NexusdClient connect(int node) {
        return NexusdClient.connect("127.0.0.1:" + ports.get(node));
    }

    /** Waits until a new subscriber at a node gets exactly these retained messages. */
    private void awaitState(int node, Map<String, String> expected) {
        try (NexusdClient client = connect(node)) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                Map<String, String> found = new ConcurrentHashMap<>();
                try (Subscription subscription = client.subscribe(
                        Subscribe.to("state/#", "end").withRetained(),
                        message -> found.put(message.topic(), message.text()))) {
                    // Retained messages come first.
                    client.publish("end", "");
                    await("the message after the state").atMost(PATIENCE).until(() -> found.containsKey("end"));
                }
                found.remove("end");
                assertThat(found).isEqualTo(expected);
            });
        }
    }

    private static void publishFirstState(NexusdClient client) {
        client.publish(Message.of("state/a", "1").header("unit", "C").retained());
        client.publish(Message.of("state/b", "1").retained());
        client.publish(Message.of("state/c", "1").retained());
        client.publish(Message.of("state/secret/d", "1").retained());
        client.publish(Message.of("state/b", "2").retained());
        client.publish(Message.clearing("state/c"));
        client.publish("state/e", "not retained");
    }

    @Test
    void shouldRestoreTheStateFromABucketWhenAllNodesAndTheBridgeHaveDied() throws Exception {
        try (NatsServer nats = new NatsServer(directory.resolve("nats"));
                Connection connection = nats.connect()) {
            connection
                    .keyValueManagement()
                    .create(KeyValueConfiguration.builder().name("mesh-state").build());
            KeyValue bucket = connection.keyValue("mesh-state");
            String engine = "engines.nats.servers: " + nats.address() + "\n";
            startBridge(engine);
            awaitRoute();
            try (NexusdClient client = connect(1)) {
                publishFirstState(client);
            }
            awaitValues(bucket, Map.of("state/a", "1", "state/b", "2"));
            stopBridge();
            stopMesh();

            startMesh();
            try (NexusdClient client = connect(1)) {
                client.publish(Message.of("state/a", "newer").retained());
                // Cleared while no bridge runs: only the mesh knows it.
                client.publish(Message.clearing("state/b"));
            }
            startBridge(engine);
            awaitRoute();
            awaitState(0, Map.of("state/a", "newer"));
            awaitState(1, Map.of("state/a", "newer"));
            awaitValues(bucket, Map.of("state/a", "newer"));

            // Another program writes to the bucket.
            bucket.put("state/f", "from outside");
            bucket.delete("state/a");
            awaitState(1, Map.of("state/f", "from outside"));
            await("the last confirmation")
                    .atMost(PATIENCE)
                    .until(() -> route().ledger().inFlight() == 0);
            assertThat(route().ledger().unaccounted()).isZero();
        }
    }

    private static void awaitValues(KeyValue bucket, Map<String, String> expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(values(bucket)).isEqualTo(expected));
    }

    private static Map<String, String> values(KeyValue bucket)
            throws IOException, JetStreamApiException, InterruptedException {
        Map<String, String> values = new HashMap<>();
        for (String key : bucket.keys()) {
            KeyValueEntry entry = bucket.get(key);
            if (entry != null) {
                values.put(key, entry.getValueAsString());
            }
        }
        return values;
    }

    @Test
    void shouldRestoreTheStateFromACompactedTopicWhenAllNodesHaveDied() throws Exception {
        TestCertificates certificates =
                new TestCertificates(Files.createDirectories(directory.resolve("certificates"))).node("kafka");
        try (KafkaBroker kafka = new KafkaBroker(directory.resolve("kafka"), certificates)) {
            kafka.addTopic("mesh-state", 3, Map.of());
            startBridge("engines.kafka: {type: kafka, servers: '" + kafka.address() + "'}\n");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(route().problem()).contains("set it to compact"));
            kafka.compact("mesh-state");
            awaitRoute();
            try (NexusdClient client = connect(1)) {
                publishFirstState(client);
            }
            Map<String, String> expected = new HashMap<>(Map.of("state/a", "1", "state/b", "2"));
            expected.put("state/c", null);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(values(kafka)).isEqualTo(expected));
            stopMesh();

            startMesh();
            try (NexusdClient client = connect(1)) {
                client.publish(Message.of("state/a", "newer").retained());
            }
            awaitState(1, Map.of("state/a", "newer", "state/b", "2"));
            awaitState(0, Map.of("state/a", "newer", "state/b", "2"));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(values(kafka)).containsEntry("state/a", "newer"));

            try (KafkaProducer<String, String> producer = kafka.producer()) {
                producer.send(new ProducerRecord<>("mesh-state", "state/f", "from outside"))
                        .get();
                producer.send(new ProducerRecord<>("mesh-state", "state/b", null))
                        .get();
            }
            awaitState(0, Map.of("state/a", "newer", "state/f", "from outside"));
        }
    }

    /** The last value of each key; null if it is deleted. */
    private static Map<String, String> values(KafkaBroker kafka) {
        Map<String, String> values = new HashMap<>();
        List<ConsumerRecord<String, String>> records = kafka.records("mesh-state");
        records.forEach(record -> values.put(record.key(), record.value()));
        return values;
    }
}
