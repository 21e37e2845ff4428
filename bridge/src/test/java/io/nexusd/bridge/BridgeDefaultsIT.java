package io.nexusd.bridge;

import static io.nexusd.testkit.TestBridge.ledger;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Positions, loops and order with the default names of cluster and bridge. */
@SuppressWarnings("try") // An interrupted close fails the test.
class BridgeDefaultsIT extends WithNatsStream {
    private static final String SINK = "routes.out: {topics: [{from: 'chat/+', to: 'all.{1}'}]}\n";
    private static final String SOURCE = "routes.%s: {direction: source, topics: [{from: 'all.*', to: 'chat/{1}'}]}\n";

    private TestDaemon bridge(TestDaemon daemon, String routes) {
        return bridge("bridge", daemon, "default", routes).start();
    }

    private static List<String> texts(NexusdClient client) {
        List<String> received = new CopyOnWriteArrayList<>();
        client.subscribe("chat/+", message -> received.add(message.text().strip()));
        return received;
    }

    /** Stores a record of another program behind those that are there, and waits until it has arrived. */
    private void awaitEnd(int recordsBefore, List<List<String>> receivers) throws Exception {
        await().atMost(PATIENCE).until(() -> nats.size("ALL") == recordsBefore);
        try (Connection connection = nats.connect()) {
            connection.jetStream().publish("all.x", bytes("end"));
        }
        await().atMost(PATIENCE).until(() -> receivers.stream().allMatch(texts -> texts.contains("end")));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldGiveEachOfTwoMeshesEveryRecord() throws Throwable {
        TwoMeshes.assertEachGetsEveryRecord(directory, "engines.nats.servers: " + nats.address(), texts -> {
            try (Connection connection = nats.connect()) {
                for (String text : texts) {
                    connection.jetStream().publish("all.x", bytes(text));
                }
            }
        });
    }

    @Test
    void shouldCarryMessagesBetweenTwoMeshesWithOneName() throws Exception {
        try (TestDaemon east = TestBridge.startDaemon();
                TestDaemon west = TestBridge.startDaemon();
                NexusdClient inEast = connect(east);
                NexusdClient inWest = connect(west);
                TestDaemon ofEast = bridge(east, SINK + SOURCE.formatted("east"));
                TestDaemon ofWest = bridge(west, SINK + SOURCE.formatted("west"))) {
            ofEast.awaitReady();
            ofWest.awaitReady();
            List<String> atEast = texts(inEast);
            List<String> atWest = texts(inWest);

            inEast.publish("chat/x", "from east");
            inWest.publish("chat/x", "from west");

            awaitEnd(2, List.of(atEast, atWest));
            assertThat(atEast).containsExactlyInAnyOrder("from east", "from west", "end");
            assertThat(atWest).containsExactlyInAnyOrder("from east", "from west", "end");
        }
    }

    @Test
    void shouldRecognizeOwnRecordsInAnotherBridgeAfterARestartOfEverything() throws Exception {
        TestDaemon.Builder server = TestDaemon.onLoopback("bridged")
                .environment("NEXUSD_DATA_DIR", directory.resolve("data").toString());
        try (TestDaemon daemon = server.start().awaitServing();
                NexusdClient client = connect(daemon);
                TestDaemon writer = bridge(daemon, SINK)) {
            writer.awaitReady();
            client.publish("chat/x", "own");
            await().atMost(PATIENCE).until(() -> nats.size("ALL") == 1);
            writer.kill();
            daemon.kill();
        }
        try (Connection connection = nats.connect()) {
            connection.jetStream().publish("all.x", new Headers().put("nexusd-via", "default/bridge"), bytes("of 0.6"));
        }
        try (TestDaemon daemon = server.start().awaitServing();
                NexusdClient client = connect(daemon)) {
            List<String> received = texts(client);
            String source = SOURCE.formatted("in").replace("direction:", "start: earliest, direction:");
            try (TestDaemon reader = bridge(daemon, source)) {
                awaitEnd(2, List.of(received));
                assertThat(received).containsExactly("end");
                assertThat(ledger(reader, "in").getJsonObject("skipped").getLong("loop"))
                        .isEqualTo(2);
            }
        }
    }

    @Test
    void shouldGiveAMeshThatHasLostItsStateItsIdAgain() throws Exception {
        try (TestDaemon first = TestBridge.startDaemon();
                TestDaemon second = TestBridge.startDaemon();
                NexusdClient atFirst = connect(first);
                NexusdClient atSecond = connect(second)) {
            String addresses = Stream.of(first, second)
                    .map(daemon -> daemon.address() + ":" + daemon.appPort())
                    .collect(Collectors.joining(","));
            try (TestDaemon bridge = new TestBridge(directory, "bridge", addresses, "default")
                    .configure("engines.nats.servers: " + nats.address() + "\n" + SINK)
                    .start()) {
                bridge.awaitReady();
                List<String> ids = ids(atFirst);
                assertThat(ids).hasSize(1);
                first.kill();
                await().atMost(PATIENCE).until(() -> ids(atSecond).equals(ids));
            }
        }
    }

    @Test
    void shouldRecognizeAMeshWithANameWithoutAnId() throws Exception {
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = connect(daemon);
                TestDaemon bridge = bridge("bridge", daemon, "shop", SINK + SOURCE.formatted("in"))
                        .start()) {
            bridge.awaitReady();
            List<String> received = texts(client);

            client.publish("chat/x", "own");

            awaitEnd(1, List.of(received));
            assertThat(received).containsExactly("own", "end");
            assertThat(ids(client)).isEmpty();
        }
    }

    @Test
    void shouldLetASourceWaitUntilItMayHaveTheIdOfItsMesh() throws Exception {
        String rules = "rules: [{who: [anonymous], allow: [publish, subscribe, retain], topics: [%s]}]";
        Path acl = Files.writeString(directory.resolve("acl.yaml"), rules.formatted("'chat/#'"));
        try (TestDaemon daemon = TestDaemon.onLoopback("bridged")
                        .environment("NEXUSD_ACL_FILE", acl.toString())
                        .start()
                        .awaitServing();
                NexusdClient client = connect(daemon);
                TestDaemon bridge = bridge(daemon, SOURCE.formatted("in"));
                Connection connection = nats.connect()) {
            List<String> received = texts(client);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(bridge.body("/readyz")).contains("set bridge.cluster"));
            assertThat(connection.jetStreamManagement().getConsumerNames("ALL")).isEmpty();

            Files.writeString(acl, rules.formatted("'chat/#', '" + MeshIds.TOPICS + "+'"));

            awaitEnd(0, List.of(received));
        }
    }

    private static List<String> ids(NexusdClient client) {
        return client.listRetained(MeshIds.TOPICS + "+").stream()
                .map(ReceivedMessage::topic)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetNoRecordOvertakeOneThatAFullGroupHasRefused(boolean hasOrderKey) throws Exception {
        int records = 300;
        try (Connection connection = nats.connect()) {
            for (int i = 0; i < records; i++) {
                // A small record fits where a large one does not.
                Headers headers = hasOrderKey ? new Headers().put("nexusd-order-key", "k") : new Headers();
                connection.jetStream().publish("all.x", headers, bytes(i + " ".repeat(i % 10 == 0 ? 8000 : 0)));
            }
        }
        CompletableFuture<Void> mayWork = new CompletableFuture<>();
        try (TestDaemon daemon = TestDaemon.onLoopback("bridged")
                        .environment("NEXUSD_DATA_DIR", "memory")
                        .environment("NEXUSD_JOBS_BACKLOG_BYTES", "64K")
                        .start()
                        .awaitServing();
                NexusdClient client = connect(daemon)) {
            List<String> received = texts(client);
            client.subscribe(Subscribe.to("chat/+").group("workers").acknowledged(), job -> mayWork.join());
            String source = SOURCE.formatted("in").replace("direction:", "start: earliest, direction:");
            try (TestDaemon bridge = bridge(daemon, source)) {
                bridge.awaitLogged("jobs.backlog-bytes");
                mayWork.complete(null);
                await().atMost(PATIENCE).until(() -> received.size() >= records);
                assertThat(received).isEqualTo(BridgeFixture.numbers(0, records));
            }
        }
    }
}
