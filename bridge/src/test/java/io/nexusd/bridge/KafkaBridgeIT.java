package io.nexusd.bridge;

import static io.nexusd.testkit.TestBridge.ledger;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bridge between a daemon and a Kafka broker, each a process of its own. */
@LongRun
class KafkaBridgeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int MESSAGES = 3000;
    private static final int TOPICS = 3;

    @TempDir
    static Path shared;

    private static TestCertificates certificates;
    private static KafkaBroker kafka;

    @TempDir
    Path directory;

    private TestDaemon daemon;
    private NexusdClient client;
    private TestBridge bridge;

    @BeforeAll
    static void startBroker() throws Exception {
        certificates = new TestCertificates(Files.createDirectories(shared.resolve("certificates")))
                .node("kafka")
                .app("bridge");
        kafka = new KafkaBroker(shared.resolve("kafka"), certificates);
    }

    @AfterAll
    static void stopBroker() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @BeforeEach
    void start() {
        daemon = TestBridge.startDaemon();
        client = NexusdClient.connect(daemon.address() + ":" + daemon.appPort());
        bridge = new TestBridge(directory, "one", daemon, "default");
    }

    @AfterEach
    void stop() {
        if (client != null) {
            client.close();
            daemon.close();
        }
    }

    private static String engine() {
        return """
                engines:
                  kafka:
                    type: kafka
                    servers: %s
                    options: {request.timeout.ms: 3000, delivery.timeout.ms: 4000, session.timeout.ms: 6000}
                """.formatted(kafka.address());
    }

    @Test
    void shouldCarryMessagesWithTheirHeadersBothWays() throws Exception {
        kafka.addTopic("plant.kitchen", 4, Map.of("max.message.bytes", "5000"));
        kafka.addTopic("commands.kitchen", 1, Map.of());
        bridge.configure("""
                engines:
                  kafka:
                    type: kafka
                    servers: %s
                    ca: %s
                    cert: %s
                    key: %s
                    user: %s
                    password-file: %s
                routes:
                  out:
                    topics:
                      - from: sensors/+/temp
                        to: "plant.{1}"
                    dead-letter: dead/sensors
                  in:
                    direction: source
                    topics:
                      - from: commands.>
                        to: "do/{1}"
                """.formatted(
                kafka.secureAddress(),
                certificates.authorities(),
                certificates.certificate("bridge"),
                certificates.key("bridge"),
                KafkaBroker.USER,
                Files.writeString(
                        directory.resolve("password"), KafkaBroker.PASSWORD + "\r\n", StandardCharsets.UTF_16)));
        List<ReceivedMessage> commands = new CopyOnWriteArrayList<>();
        List<ReceivedMessage> dead = new CopyOnWriteArrayList<>();
        client.subscribe("do/#", commands::add);
        client.subscribe("dead/#", dead::add);
        try (TestDaemon process = bridge.start().awaitReady();
                KafkaProducer<String, String> producer = kafka.producer()) {
            client.publish("sensors/two words/temp", "no topic");
            client.publish("sensors/kitchen/temp", "x".repeat(6000));
            client.publish(Message.of("sensors/kitchen/temp", "21")
                    .correlationId("c-1")
                    .header("unit", "C"));
            ProducerRecord<String, String> command = new ProducerRecord<>("commands.kitchen", "heater", "5");
            command.headers().add("unit", "K".getBytes(StandardCharsets.UTF_8));
            producer.send(command).get();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    List.of(kafka.records("plant.kitchen").size(), commands.size(), dead.size()))
                            .as(() -> process.body("/varz"))
                            .containsExactly(1, 1, 2));
            ConsumerRecord<String, String> record =
                    kafka.records("plant.kitchen").get(0);
            assertThat(record.key()).isEqualTo("sensors/kitchen/temp");
            assertThat(record.value()).isEqualTo("21");
            assertThat(KafkaBroker.header(record, "unit")).isEqualTo("C");
            assertThat(KafkaBroker.header(record, "correlation-id")).isEqualTo("c-1");
            assertThat(KafkaBroker.header(record, "nexusd-time")).isEqualTo("" + record.timestamp());
            assertThat(commands.get(0).topic()).isEqualTo("do/kitchen");
            assertThat(commands.get(0).headers())
                    .containsEntry("unit", "K")
                    .containsEntry("nexusd-id", "commands.kitchen/0/0")
                    .containsEntry("nexusd-record", "commands.kitchen 0 0");
            assertThat(dead)
                    .extracting(message -> message.header("nexusd-dead-letter-reason"))
                    .anyMatch(reason -> reason.contains("is not a topic of Kafka"))
                    .anyMatch(reason -> reason.contains("plant.kitchen"));

            await().atMost(PATIENCE).until(() -> ledger(process, "out").getLong("in_flight") == 0);
            JsonObject ledger = ledger(process, "out");
            assertThat(ledger.getLong("matched")).isEqualTo(3);
            assertThat(ledger.getLong("confirmed")).isEqualTo(1);
            assertThat(ledger.getLong("unaccounted")).isZero();
            assertThat(ledger(process, "in").getLong("unaccounted")).isZero();
            // On a busy machine, the command may give up on Kafka and say so.
            await().atMost(PATIENCE).untilAsserted(() -> {
                try (TestDaemon explain = bridge.run("explain", "sensors/kitchen/temp")) {
                    assertThat(explain.exitCode(PATIENCE)).isZero();
                    assertThat(String.join("\n", explain.outputLines()))
                            .contains("partition " + record.partition() + " of 4");
                }
            });

            client.publish("sensors/cellar/temp", "12");
            await().atMost(PATIENCE).until(() -> process.body("/readyz").contains("does not exist"));
            kafka.addTopic("plant.cellar", 1, Map.of());
            await().atMost(PATIENCE).until(() -> !kafka.records("plant.cellar").isEmpty());
            process.awaitReady();
        }
    }

    @Test
    void shouldPublishWhatIsWrittenAsSoonAsANewSourceIsReady() throws Exception {
        kafka.addTopic("news", 1, Map.of());
        bridge.configure(engine() + """
                routes:
                  news:
                    direction: source
                    start: latest
                    topics: [{from: news, to: news}]
                """);
        List<String> received = new CopyOnWriteArrayList<>();
        client.subscribe("news", message -> received.add(message.text()));
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            producer.send(new ProducerRecord<>("news", "before")).get();
            try (TestDaemon process = bridge.start().awaitReady()) {
                producer.send(new ProducerRecord<>("news", "after")).get();
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(received)
                                .as(() -> process.body("/varz"))
                                .containsExactly("after"));
            }
        }
    }

    /** The headers are those of docs/operating/bridges.md. */
    @Test
    void shouldWriteRecordsThatAForeignProgramReads() {
        Needs.KCAT.require();
        kafka.addTopic("foreign", 1, Map.of());
        bridge.configure(engine() + """
                routes:
                  out:
                    topics: [{from: sensors/+/temp, to: foreign}]
                    key: level:2
                """);
        try (TestDaemon process = bridge.start().awaitReady()) {
            String id = client.publish(Message.of("sensors/kitchen/temp", "21 °C")
                            .correlationId("c-1")
                            .header("unit", "°C"))
                    .messageId();
            await().atMost(PATIENCE).until(() -> ledger(process, "out").getLong("confirmed") == 1);
            JsonObject record = new JsonObject(ShellCommand.run(
                    "kcat", "-C", "-q", "-e", "-J", "-b", kafka.address(), "-t", "foreign", "-o", "beginning"));
            assertThat(record.getString("key")).isEqualTo("kitchen");
            assertThat(record.getString("payload")).isEqualTo("21 °C");
            assertThat(record.getString("tstype")).isEqualTo("create");
            Map<String, Object> headers = new HashMap<>();
            List<?> texts = record.getJsonArray("headers").getList();
            for (int i = 0; i < texts.size(); i += 2) {
                headers.put((String) texts.get(i), texts.get(i + 1));
            }
            assertThat(headers)
                    .containsOnly(
                            Map.entry("unit", "°C"),
                            Map.entry("content-type", "text/plain; charset=utf-8"),
                            Map.entry("correlation-id", "c-1"),
                            Map.entry("nexusd-id", id),
                            Map.entry("nexusd-topic", "sensors/kitchen/temp"),
                            Map.entry("nexusd-source", headers.get("nexusd-source")),
                            Map.entry("nexusd-time", record.getLong("ts").toString()),
                            Map.entry("nexusd-via", headers.get("nexusd-via")));
            assertThat((String) headers.get("nexusd-via")).matches("default/one@[0-9a-f]+");
        }
    }

    @Test
    @Tag("load")
    void shouldStoreEveryMessageInOrderWhenBridgeAndBrokerAreKilled() {
        kafka.addTopic("all", TOPICS, Map.of());
        bridge.configure(engine() + """
                routes:
                  out:
                    topics: [{from: "load/#", to: "all"}]
                  back:
                    direction: source
                    topics: [{from: all, to: "copy/{key}"}]
                """);
        TestDaemon process = bridge.start().awaitReady();
        try {
            publish(0, MESSAGES / 3);
            process.kill();
            publish(MESSAGES / 3, 2 * MESSAGES / 3);
            process = bridge.start().awaitReady();
            kafka.kill();
            publish(2 * MESSAGES / 3, MESSAGES);
            TestDaemon last = process;
            for (String route : List.of("out", "back")) {
                await("the outage in /readyz")
                        .atMost(PATIENCE)
                        .until(() -> last.body("/readyz").contains("route " + route + " "));
            }
            kafka.start();
            // Nothing is in flight between two windows either, so the daemon says when the bridge has acknowledged
            // everything.
            await().atMost(PATIENCE).until(() -> daemon.metric("nexusd_messages_delivered_total") >= MESSAGES);
            await().atMost(PATIENCE).until(() -> ledger(last, "out").getLong("in_flight") == 0);
            last.awaitReady();

            Map<String, String> valuesById = new HashMap<>();
            Map<String, List<Integer>> valuesByKey = new HashMap<>();
            for (ConsumerRecord<String, String> record : kafka.records("all")) {
                // A repeated record has the id of the first one.
                if (valuesById.put(KafkaBroker.header(record, "nexusd-id"), record.value()) == null) {
                    valuesByKey
                            .computeIfAbsent(record.key(), key -> new ArrayList<>())
                            .add(Integer.parseInt(record.value()));
                }
            }
            for (int topic = 0; topic < TOPICS; topic++) {
                int number = topic;
                assertThat(valuesByKey.get("load/" + number))
                        .as(() -> last.body("/varz") + daemon.body("/varz"))
                        .containsExactlyElementsOf(IntStream.range(0, MESSAGES)
                                .filter(id -> id % TOPICS == number)
                                .boxed()
                                .toList());
            }
            assertThat(ledger(last, "out").getLong("unaccounted")).isZero();
            // The messages come from the mesh, and do not return to it.
            await().atMost(PATIENCE)
                    .until(() -> ledger(last, "back").getJsonObject("skipped").getLong("loop") > 0);
        } finally {
            process.close();
        }
    }

    private void publish(int from, int to) {
        for (int id = from; id < to; id++) {
            client.publishAsync(Message.of("load/" + id % TOPICS, String.valueOf(id)));
        }
    }

    @Test
    void shouldPublishEveryRecordInOrderWhenAnotherBridgeTakesOver() {
        kafka.addTopic("numbers", TOPICS, Map.of());
        String routes = engine() + """
                routes:
                  in:
                    direction: source
                    group: readers
                    window-messages: 100
                    topics: [{from: numbers, to: "load/{key}"}]
                """;
        Map<String, List<Integer>> received = new HashMap<>();
        for (int key = 0; key < TOPICS; key++) {
            List<Integer> values = new CopyOnWriteArrayList<>();
            received.put("load/" + key, values);
            client.subscribe("load/" + key, message -> values.add(Integer.parseInt(message.text())));
        }
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            for (int id = 0; id < MESSAGES; id++) {
                var unused = producer.send(new ProducerRecord<>("numbers", id % TOPICS, "" + id % TOPICS, "" + id));
            }
        }
        TestDaemon first = bridge.configure(routes).start();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> received.values().stream().anyMatch(values -> values.size() > 50));
        first.kill();
        try (TestDaemon second = new TestBridge(directory, "two", daemon, "default")
                .configure(routes)
                .start()
                .awaitReady()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(received.values())
                            .as(() -> second.body("/varz"))
                            .allMatch(values -> values.stream().distinct().count() == MESSAGES / TOPICS));
            assertThat(received.values())
                    .allSatisfy(values -> assertThat(values.stream().distinct()).isSorted());
            await().atMost(PATIENCE).until(() -> ledger(second, "in").getLong("in_flight") == 0);
            assertThat(ledger(second, "in").getLong("unaccounted")).isZero();
        }
    }
}
