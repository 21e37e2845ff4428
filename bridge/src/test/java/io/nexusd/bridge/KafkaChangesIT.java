package io.nexusd.bridge;

import static io.nexusd.bridge.BridgeFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.nexusd.client.Message;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.TestCertificates;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What administrators and other clients do to the topics of a bridge. */
@LongRun
class KafkaChangesIT {
    private static final long TIME = System.currentTimeMillis();

    @TempDir
    static Path directory;

    private static KafkaBroker kafka;
    private static Admin admin;
    private static HttpServer issuer;
    private static BridgeFixture bridge;

    /** The engine {@code modern} uses OAuth and the newer protocol for groups. */
    @BeforeAll
    static void start() throws Exception {
        kafka = new KafkaBroker(
                directory.resolve("kafka"),
                new TestCertificates(Files.createDirectories(directory.resolve("certificates"))).node("kafka"));
        admin = kafka.admin();
        issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/token", exchange -> {
            long now = Instant.now().getEpochSecond();
            String signed = encoded(JsonObject.of("alg", "RS256", "kid", "1")) + "."
                    + encoded(JsonObject.of(
                            "sub", "bridge", "iat", now - 5, "exp", now + 3600, "aud", "kafka", "iss", "test"));
            String token = signed + "." + kafka.signature(signed);
            byte[] body = JsonObject.of("access_token", token).toBuffer().getBytes();
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        issuer.start();
        bridge = new BridgeFixture(directory, """
                engines:
                  classic: {type: kafka, servers: "%s"}
                  modern:
                    type: kafka
                    servers: %s
                    options:
                      group.protocol: consumer
                      security.protocol: SASL_PLAINTEXT
                      sasl.mechanism: OAUTHBEARER
                      sasl.jaas.config: org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
                      sasl.login.callback.handler.class: org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
                      sasl.oauthbearer.token.endpoint.url: http://127.0.0.1:%d/token
                      sasl.oauthbearer.client.credentials.client.id: bridge
                      sasl.oauthbearer.client.credentials.client.secret: secret
                """.formatted(
                kafka.address(), kafka.oauthAddress(), issuer.getAddress().getPort()));
    }

    private static String encoded(JsonObject part) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(part.toBuffer().getBytes());
    }

    @AfterAll
    static void stop() {
        if (bridge != null) {
            bridge.close();
        }
        if (kafka != null) {
            admin.close();
            kafka.close();
            issuer.stop(0);
        }
    }

    private static String source(String name, String more) {
        return "%1$s: {direction: source, topics: [{from: '%1$s.>', to: %1$s}], %2$s}".formatted(name, more);
    }

    /** All records have one time, so that it does not tell them apart. */
    private static void write(String topic, int partition, int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            for (String number : numbers(from, to)) {
                producer.send(new ProducerRecord<>(topic, partition, TIME, "key", number))
                        .get();
            }
        }
    }

    private static void recreate(String topic, Map<String, String> options) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        kafka.addTopic(topic, 1, options);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "modern"})
    void shouldReadATopicThatIsCreatedAgain(String engine) throws Exception {
        String topic = engine + ".a";
        String route = source(engine, "start: latest, engine: " + engine);
        kafka.addTopic(topic, 1, Map.of());
        write(topic, 0, 900, 903);
        List<String> received = bridge.texts(engine);
        bridge.run(route);
        write(topic, 0, 0, 20);
        bridge.awaitConfirmed(engine, 20);

        bridge.process().freeze();
        try {
            recreate(topic, Map.of());
            write(topic, 0, 20, 60);
        } finally {
            bridge.process().thaw();
        }
        bridge.eventually(() -> assertThat(received).isEqualTo(numbers(0, 60)));
        bridge.run();
        recreate(topic, Map.of());
        write(topic, 0, 60, 70);
        bridge.run(route);

        bridge.eventually(() -> assertThat(received).isEqualTo(numbers(0, 70)));
    }

    @Test
    void shouldReadWhatWasAddedAndCountWhatWasRemovedWhileItWasDown() throws Exception {
        kafka.addTopic("down.a", 1, Map.of());
        List<String> received = bridge.texts("down");
        String route = source("down", "start: latest, engine: classic");
        bridge.run(route);
        bridge.run();
        write("down.a", 0, 0, 100);
        admin.deleteRecords(Map.of(new TopicPartition("down.a", 0), RecordsToDelete.beforeOffset(90)))
                .all()
                .get();
        admin.createPartitions(Map.of("down.a", NewPartitions.increaseTo(2)))
                .all()
                .get();
        write("down.a", 1, 100, 110);
        kafka.addTopic("down.b", 1, Map.of());
        write("down.b", 0, 110, 120);

        bridge.run(route);

        bridge.eventually(() -> assertThat(received).containsExactlyInAnyOrderElementsOf(numbers(90, 120)));
        assertThat(bridge.metric("gaps_total", "down")).isOne();
        assertThat(bridge.dropped("down", "removed")).isEqualTo(90);
    }

    @Test
    void shouldKeepAnyHeadersAlsoInADeadLetter() throws Exception {
        kafka.addTopic("odd.a", 1, Map.of("max.message.bytes", "9000000"));
        kafka.addTopic("odd.dead", 1, Map.of("max.message.bytes", "9000000"));
        List<Header> headers = List.of(
                new RecordHeader("tag", new byte[] {'1'}),
                new RecordHeader("tag", new byte[] {-1, 1}),
                new RecordHeader("tag", new byte[] {'3'}),
                new RecordHeader("Content-Type", new byte[] {'a', '/', 'b'}));
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.address(), "max.request.size", 9_000_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (String value : List.of("before", "x".repeat(8_000_000), "after")) {
                producer.send(new ProducerRecord<>("odd.a", 0, "key", value, headers))
                        .get();
            }
        }
        List<ReceivedMessage> received = bridge.messages("odd");

        bridge.run(source("odd", "dead-letter: odd.dead, engine: classic"));

        bridge.eventually(
                () -> assertThat(received).extracting(ReceivedMessage::text).containsExactly("before", "after"));
        assertThat(received.get(0).contentType()).isEqualTo("a/b");
        assertThat(received.get(0).headers())
                .containsAllEntriesOf(Map.of("tag#1", "1", "tag#2#base64", "/wE=", "tag", "3"));
        bridge.eventually(
                () -> assertThat(kafka.records("odd.dead").get(0).headers()).containsSubsequence(headers));
    }

    @Test
    void shouldGiveEachOfTwoMeshesEveryRecord() throws Throwable {
        kafka.addTopic("all.x", 1, Map.of());
        TwoMeshes.assertEachGetsEveryRecord(
                directory, "engines.kafka: {type: kafka, servers: '" + kafka.address() + "'}", texts -> {
                    try (KafkaProducer<String, String> producer = kafka.producer()) {
                        for (String text : texts) {
                            producer.send(new ProducerRecord<>("all.x", text)).get();
                        }
                    }
                });
    }

    @Test
    void shouldContinueAfterTheReleasedBridge() {
        kafka.addTopic("upgrade.log", 1, Map.of());
        kafka.addTopic("upgrade-state", 1, Map.of("cleanup.policy", "compact"));
        BridgeUpgrade.assertNothingIsLostOrRepeated(
                directory,
                bridge,
                "engines.classic: {type: kafka, servers: '" + kafka.address() + "'}",
                "classic",
                () -> admin.listConsumerGroupOffsets("bridge-upgrade")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(new TopicPartition("upgrade.log", 0))
                        .offset());
    }

    @Test
    void shouldFollowATableThatChanges() throws Exception {
        kafka.addTopic("state", 1, Map.of("cleanup.policy", "compact,delete"));
        bridge.configure("state: {direction: retained, engine: modern, topics: [{from: 'state/#', to: state}]}");
        bridge.awaitReadiness("cleanup.policy=compact,delete");
        bridge.client.publish(Message.of("state/door", "open").retained());
        bridge.awaitConfirmed("state", 1);

        recreate("state", Map.of("cleanup.policy", "compact"));
        bridge.eventually(() -> assertThat(kafka.records("state"))
                .extracting(ConsumerRecord::value)
                .containsOnly("open"));
        bridge.awaitReadiness("\"ready\":true");
        admin.createPartitions(Map.of("state", NewPartitions.increaseTo(2)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            producer.send(new ProducerRecord<>("state", 1, "state/window", "shut"))
                    .get();
        }

        List<ReceivedMessage> window = bridge.messages("state/window");
        bridge.eventually(() -> assertThat(window).isNotEmpty());
    }

    @Test
    void shouldCarryTheOptionsOfJobs() throws Exception {
        kafka.addTopic("options.x", 1, Map.of());
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            BridgedJobOptions.check(bridge, "classic", headers -> {
                ProducerRecord<String, String> record = new ProducerRecord<>("options.x", "x");
                headers.forEach((name, value) -> record.headers().add(name, value.getBytes(StandardCharsets.UTF_8)));
                producer.send(record).get();
            });
        }
    }
}
