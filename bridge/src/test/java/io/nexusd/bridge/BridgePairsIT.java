package io.nexusd.bridge;

import static io.nexusd.testkit.TestBridge.ledger;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.DurableNames;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two bridges that share an engine. */
@ReleaseRun
class BridgePairsIT extends WithNatsStream {
    private static final int MESSAGES = 2000;

    @Test
    void shouldShareTheMessagesOfAGroupAndTakeOverThoseOfAKilledBridge() {
        String routes = """
                routes:
                  out:
                    group: writers
                    topics: [{from: "load/+", to: "all.{1}"}]
                """;
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = connect(daemon);
                TestDaemon first = bridge("first", daemon, "default", routes).start();
                TestDaemon second = bridge("second", daemon, "default", routes).start()) {
            first.awaitReady();
            second.awaitReady();
            publish(client, 0, MESSAGES / 2);
            await().atMost(PATIENCE).until(() -> nats.size("ALL") == MESSAGES / 2);
            for (TestDaemon process : List.of(first, second)) {
                assertThat(ledger(process, "out").getLong("matched")).isPositive();
            }
            publish(client, MESSAGES / 2, MESSAGES);
            first.kill();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(nats.size("ALL"))
                            .as(() -> second.body("/varz") + daemon.body("/varz"))
                            .isEqualTo(MESSAGES));
            assertThat(nats.records("ALL"))
                    .extracting(record -> Integer.parseInt(new String(record.getData(), StandardCharsets.UTF_8)))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, MESSAGES).boxed().toList());
            await().atMost(PATIENCE).until(() -> ledger(second, "out").getLong("in_flight") == 0);
            assertThat(ledger(second, "out").getLong("unaccounted")).isZero();
        }
    }

    @Test
    void shouldLetTwoBridgesWithOneNameAndNoGroupEachWriteEveryMessage() {
        String routes = """
                routes:
                  out:
                    topics: [{from: "load/+", to: "all.{1}"}]
                """;
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = connect(daemon);
                TestDaemon first =
                        bridge("twin", daemon, "default", routes).start().awaitReady();
                TestDaemon second =
                        bridge("twin", daemon, "default", routes).start().awaitReady()) {
            await().atMost(PATIENCE).until(() -> client.publish("load/0", "x").receivers() == 2);
            for (TestDaemon process : List.of(first, second)) {
                await().atMost(PATIENCE).until(() -> ledger(process, "out").getLong("confirmed") > 0);
            }
            first.awaitLogged("another bridge has the same name");
        }
    }

    @Test
    void shouldWriteTheBacklogOfASinkWhoseRulesAndWindowHaveChanged() {
        String before = """
                routes:
                  out:
                    topics: [{from: "load/+", to: "all.{1}"}]
                """;
        String after = """
                routes:
                  out:
                    window-messages: 77
                    topics: [{from: "load/+", to: "all.{1}"}, {from: "more/+", to: "all.{1}"}]
                """;
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = connect(daemon)) {
            try (TestDaemon first =
                    bridge("changing", daemon, "default", before).start()) {
                first.awaitReady().kill();
            }
            IntStream.range(0, 100).forEach(number -> client.publish("load/0", String.valueOf(number)));

            try (TestDaemon second =
                    bridge("changing", daemon, "default", after).start()) {
                second.awaitReady();
                client.publish("more/0", "x");
                await().atMost(PATIENCE).until(() -> nats.size("ALL") == 101);
            }
            DurableNames names = subscriptionsOfBridges(client);
            assertThat(names.away().size() + names.connected().size()).isOne();
        }
    }

    @Test
    void shouldLeaveARunningBridgeWithTheSameNameAndRouteItsSubscription() {
        String route = """
                routes:
                  out:
                    topics: [{from: "%s/+", to: "all.{1}"}]
                """;
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = connect(daemon);
                TestDaemon first = bridge("same", daemon, "default", route.formatted("load"))
                        .start()
                        .awaitReady();
                TestDaemon second = bridge("same", daemon, "default", route.formatted("more"))
                        .start()
                        .awaitReady()) {
            await().atMost(PATIENCE)
                    .until(() -> subscriptionsOfBridges(client).connected().size() == 2);

            client.publish("load/0", "x");
            client.publish("more/0", "x");

            for (TestDaemon process : List.of(first, second)) {
                await().atMost(PATIENCE).until(() -> ledger(process, "out").getLong("confirmed") == 1);
            }
        }
    }

    private static DurableNames subscriptionsOfBridges(NexusdClient client) {
        return client.listDurablesAsync("bridge/").toCompletableFuture().join();
    }

    private static void publish(NexusdClient client, int from, int to) {
        IntStream.range(from, to)
                .mapToObj(number -> client.publishAsync(Message.of("load/" + number % 3, String.valueOf(number)))
                        .toCompletableFuture())
                .toList()
                .forEach(receipt -> assertThat(receipt.join().receivers()).isOne());
    }

    @Test
    void shouldCarryEachMessageOnceBetweenTwoClusters() {
        String routes = """
                routes:
                  out:
                    topics: [{from: "load/+", to: "all.{1}"}]
                  back:
                    direction: source
                    topics: [{from: all.*, to: "load/{1}"}]
                """;
        try (TestDaemon eastDaemon = TestBridge.startDaemon();
                TestDaemon westDaemon = TestBridge.startDaemon();
                NexusdClient east = connect(eastDaemon);
                NexusdClient west = connect(westDaemon);
                TestDaemon eastBridge = bridge("east", eastDaemon, "east", routes + "    group: east\n")
                        .start();
                TestDaemon westBridge = bridge("west", westDaemon, "west", routes + "    group: west\n")
                        .start()) {
            List<String> inEast = new CopyOnWriteArrayList<>();
            List<String> inWest = new CopyOnWriteArrayList<>();
            east.subscribe("load/+", message -> inEast.add(message.text()));
            west.subscribe("load/+", message -> inWest.add(message.text()));
            eastBridge.awaitReady();
            westBridge.awaitReady();
            for (int i = 0; i < 100; i++) {
                east.publish("load/1", "east " + i);
                west.publish("load/1", "west " + i);
            }
            // Each bridge has read all records and left out those of its cluster, and has seen what came from the other
            // one.
            for (TestDaemon process : List.of(eastBridge, westBridge)) {
                await().atMost(PATIENCE).untilAsserted(() -> {
                    assertThat(ledger(process, "back").getLong("confirmed")).isEqualTo(100);
                    assertThat(ledger(process, "back").getJsonObject("skipped").getLong("loop"))
                            .isEqualTo(100);
                    assertThat(ledger(process, "out").getLong("confirmed")).isEqualTo(100);
                    assertThat(ledger(process, "out").getJsonObject("skipped").getLong("loop"))
                            .isEqualTo(100);
                });
            }
            assertThat(nats.size("ALL")).isEqualTo(200);
            await().atMost(PATIENCE).until(() -> inEast.size() == 200 && inWest.size() == 200);
            assertThat(inEast).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(inWest);
        }
    }
}
