package io.nexusd.bridge;

import static io.nexusd.testkit.TestBridge.ledger;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bridge between a daemon and a NATS server, each a process of its own. */
@LongRun
class NatsBridgeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int MESSAGES = 3000;

    @TempDir
    Path directory;

    private NatsServer nats;
    private TestDaemon daemon;
    private NexusdClient client;
    private TestBridge bridge;

    @BeforeEach
    void start() {
        nats = new NatsServer(directory.resolve("nats"));
        daemon = TestBridge.startDaemon();
        client = NexusdClient.connect(daemon.address() + ":" + daemon.appPort());
        bridge = new TestBridge(directory, "one", daemon, "default");
    }

    @AfterEach
    void stop() {
        if (client != null) {
            client.close();
        }
        if (daemon != null) {
            daemon.close();
        }
        if (nats != null) {
            nats.close();
        }
    }

    private String engine() {
        return "engines.nats.servers: " + nats.address() + "\n";
    }

    @Test
    void shouldCarryMessagesWithTheirHeadersBothWays() throws Exception {
        nats.addStream("PLANT", "plant.>");
        nats.addStream("COMMANDS", "commands.>");
        bridge.configure(engine() + """
                routes:
                  out:
                    topics:
                      - from: sensors/internal/#
                      - from: sensors/+/temp
                        to: "plant.{1}"
                      - from: sensors/unnamed
                        to: "plant.{header:room}"
                      - from: sensors/#
                        to: "plant.raw.{1}"
                    dead-letter: dead/sensors
                  in:
                    direction: source
                    topics:
                      - from: commands.>
                        to: "do/{1}"
                """);
        List<ReceivedMessage> commands = new CopyOnWriteArrayList<>();
        List<ReceivedMessage> dead = new CopyOnWriteArrayList<>();
        client.subscribe("do/#", commands::add);
        client.subscribe("dead/#", dead::add);
        try (TestDaemon process = bridge.start().awaitReady();
                Connection connection = nats.connect()) {
            client.publish("sensors/internal/1", "left out");
            client.publish("sensors/unnamed", "no subject");
            client.publish(Message.of("sensors/kitchen/temp", "21")
                    .correlationId("c-1")
                    .header("unit", "C"));
            client.publish("sensors/küche/temp", "22");
            client.publish("sensors/two words", "23");
            connection.jetStream().publish("commands.kitchen.heat", new Headers().put("unit", "K"), "5".getBytes());
            connection.jetStream().publish("commands.küche.heat", "6".getBytes());

            await().atMost(PATIENCE).until(() -> nats.size("PLANT") == 3 && commands.size() == 2 && dead.size() == 1);
            io.nats.client.Message record = nats.records("PLANT").get(0);
            assertThat(record.getSubject()).isEqualTo("plant.kitchen");
            assertThat(record.getData()).asString().isEqualTo("21");
            assertThat(record.getHeaders().getFirst("unit")).isEqualTo("C");
            assertThat(record.getHeaders().getFirst("correlation-id")).isEqualTo("c-1");
            assertThat(record.getHeaders().getFirst("nexusd-topic")).isEqualTo("sensors/kitchen/temp");
            assertThat(record.getHeaders().getFirst("Nats-Msg-Id"))
                    .startsWith(record.getHeaders().getFirst("nexusd-id") + "@");
            io.nats.client.Message other = nats.records("PLANT").get(1);
            assertThat(other.getSubject()).isEqualTo("plant.küche");
            assertThat(other.getHeaders().getFirst("nexusd-topic*")).isEqualTo("UTF-8''sensors%2Fk%C3%BCche%2Ftemp");

            assertThat(nats.records("PLANT").get(2).getSubject()).isEqualTo("plant.raw./two=20words");

            ReceivedMessage command = commands.get(0);
            assertThat(command.topic()).isEqualTo("do/kitchen/heat");
            assertThat(command.text()).isEqualTo("5");
            assertThat(command.headers())
                    .containsEntry("unit", "K")
                    .containsEntry("nexusd-record", "commands.kitchen.heat COMMANDS 1");
            assertThat(commands.get(1).topic()).isEqualTo("do/küche/heat");
            assertThat(dead.get(0).header("nexusd-dead-letter-topic")).isEqualTo("sensors/unnamed");
            assertThat(dead.get(0).header("nexusd-dead-letter-reason")).contains("no header room");

            await().atMost(PATIENCE).until(() -> ledger(process, "out").getLong("in_flight") == 0);
            JsonObject ledger = ledger(process, "out");
            assertThat(ledger.getLong("matched")).isEqualTo(5);
            assertThat(ledger.getLong("unaccounted")).isZero();
            assertThat(process.metric("nexusd_bridge_confirmed_total", "route=\"out\""))
                    .isEqualTo(3);
            process.terminate();
            assertThat(process.exitCode(PATIENCE)).isZero();
        }
    }

    @Test
    void shouldPublishEveryRecordInOrderWhenTheBridgeIsKilled() throws Exception {
        nats.addStream("ALL", "all.>");
        bridge.configure(engine() + """
                routes:
                  in:
                    direction: source
                    window-messages: 200
                    topics: [{from: all.*, to: "load/{1}"}]
                """);
        List<Integer> received = new CopyOnWriteArrayList<>();
        client.subscribe("load/#", message -> received.add(Integer.parseInt(message.text())));
        try (Connection connection = nats.connect()) {
            for (int id = 0; id < MESSAGES; id++) {
                connection.jetStream().publishAsync("all.0", String.valueOf(id).getBytes());
            }
            connection.flush(PATIENCE);
        }
        TestDaemon process = bridge.start();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> received.size() > 100);
        process.kill();
        process = bridge.start();
        try {
            await().atMost(PATIENCE).until(() -> received.contains(MESSAGES - 1));
        } finally {
            process.close();
        }
        List<Integer> first = received.stream().distinct().collect(Collectors.toList());
        assertThat(first).hasSize(MESSAGES).isSorted();
        assertThat(received.size() - MESSAGES)
                .as("repeated, about the window at most")
                .isBetween(0, 400);
    }

    @Test
    void shouldWaitWhileTheStreamIsFull() throws Exception {
        bridge.configure(engine() + """
                routes:
                  out:
                    topics: [{from: full/+, to: full}]
                """);
        try (Connection connection = nats.connect()) {
            JetStreamManagement management = connection.jetStreamManagement();
            management.addStream(StreamConfiguration.builder()
                    .name("FULL")
                    .subjects("full")
                    .maxMessages(2)
                    .discardPolicy(DiscardPolicy.New)
                    .build());
            try (TestDaemon process = bridge.start().awaitReady()) {
                for (int i = 1; i <= 3; i++) {
                    client.publish("full/1", String.valueOf(i));
                }
                await().atMost(PATIENCE).until(() -> process.body("/readyz").contains("maximum messages exceeded"));
                management.purgeStream("FULL");
                await().atMost(PATIENCE).until(() -> nats.size("FULL") == 1);
                assertThat(nats.records("FULL").get(0).getData()).asString().isEqualTo("3");
                process.awaitReady();
                assertThat(ledger(process, "out").getLong("confirmed")).isEqualTo(3);
            }
        }
    }

    @Test
    void shouldApplyChangedRoutesAndReportAnEngineThatIsNotAvailable() {
        bridge.configure(engine() + """
                routes:
                  out:
                    topics: [{from: "a/#", to: "one.{1}"}]
                """);
        nats.kill();
        try (TestDaemon process = bridge.start()) {
            await().atMost(PATIENCE).until(() -> process.status("/livez") == 200);
            await().atMost(PATIENCE).until(() -> process.body("/readyz").contains("cannot connect"));
            assertThat(process.status("/readyz")).isEqualTo(503);
            nats.start();
            nats.addStream("TWO", "two.>");
            process.awaitReady();
            bridge.configure(engine() + """
                    routes:
                      other:
                        topics: [{from: "a/#", to: "two.{1}"}]
                    """);
            await().atMost(PATIENCE).until(() -> process.body("/varz").contains("other"));
            process.awaitReady();
            assertThat(process.body("/metrics")).contains("route=\"other\"").doesNotContain("route=\"out\"");
            client.publish("a/b", "x");
            await().atMost(PATIENCE).until(() -> nats.size("TWO") == 1);
            bridge.configure("routes: nonsense");
            await().atMost(PATIENCE).until(() -> process.metric("nexusd_config_last_reload_successful") == 0);
            client.publish("a/b", "y");
            await().atMost(PATIENCE).until(() -> nats.size("TWO") == 2);
        }
    }
}
