package io.nexusd.bridge;

import static io.nexusd.bridge.BridgeFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PurgeOptions;
import io.nats.client.api.ConsumerLimits;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nexusd.client.Message;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What administrators and other clients do to the streams and buckets of a bridge. */
@LongRun
class NatsChangesIT {
    @TempDir
    static Path directory;

    private static NatsServer nats;
    private static Connection connection;
    private static JetStreamManagement streams;
    private static BridgeFixture bridge;

    @BeforeAll
    static void start() throws Exception {
        nats = NatsServer.ofOtherVersion(directory, 1).get(0);
        connection = Nats.connect(Options.builder()
                .server(nats.address())
                .connectionTimeout(BridgeFixture.PATIENCE)
                .build());
        streams = connection.jetStreamManagement();
        bridge = new BridgeFixture(directory, "engines.nats.servers: " + nats.address());
    }

    @AfterAll
    static void stop() throws Exception {
        if (bridge != null) {
            bridge.close();
            connection.close();
        }
        if (nats != null) {
            nats.close();
        }
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name + ".>");
    }

    private static String source(String name, String more) {
        return "%1$s: {direction: source, topics: [{from: '%1$s.>', to: %1$s}], %2$s}".formatted(name, more);
    }

    private static void write(String subject, int from, int to) throws Exception {
        for (String number : numbers(from, to)) {
            connection.jetStream().publish(subject, number.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Publishes headers that the Java client of NATS would refuse. Each character is a byte. */
    private static void writeRaw(String subject, String headers) throws IOException {
        URI server = URI.create("nats://" + nats.address());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            socket.getOutputStream()
                    .write(("CONNECT {\"headers\":true,\"verbose\":false}\r\nHPUB " + subject + " " + headers.length()
                                    + " " + (headers.length() + 1) + "\r\n" + headers + "x\r\nPING\r\n")
                            .getBytes(StandardCharsets.ISO_8859_1));
            assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                            .lines()
                            .anyMatch("PONG"::equals))
                    .isTrue();
        }
    }

    private static List<String> stored(String stream) {
        return nats.records(stream, record -> new String(record.getData(), StandardCharsets.UTF_8).strip());
    }

    @Test
    void shouldContinueWhenTheStreamOrTheConsumerIsDeleted() throws Exception {
        streams.addStream(stream("again").build());
        List<String> received = bridge.texts("again");
        bridge.run(source("again", "start: latest"));
        write("again.a", 0, 50);
        bridge.awaitConfirmed("again", 50);

        streams.deleteStream("again");
        streams.addStream(stream("again").build());
        write("again.a", 50, 150);
        bridge.awaitConfirmed("again", 150);
        streams.deleteConsumer("again", streams.getConsumerNames("again").get(0));
        write("again.a", 150, 160);

        bridge.eventually(() -> assertThat(received).isEqualTo(numbers(0, 160)));
    }

    @Test
    void shouldCountOnceWhatWasRemovedUnread() throws Exception {
        streams.addStream(stream("limited").maxMessages(10).build());
        streams.addStream(stream("purged").build());
        streams.addStream(stream("jobs")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .maxMessages(10)
                .build());
        streams.addStream(stream("part").addSubjects("rest").maxMessages(10).build());
        List<String> names = List.of("limited", "purged", "jobs", "part");
        String[] routes = names.stream().map(name -> source(name, "")).toArray(String[]::new);
        bridge.run(routes);
        for (String name : names) {
            write(name + ".a", 0, 5);
            bridge.awaitConfirmed(name, 5);
        }
        bridge.run();
        for (String name : names) {
            write(name + ".a", 0, 100);
        }
        streams.purgeStream("purged", PurgeOptions.builder().keep(10).build());

        bridge.run(routes);
        for (String name : names) {
            bridge.awaitConfirmed(name, 10);
            assertThat(bridge.metric("gaps_total", name)).as(name).isOne();
            assertThat(bridge.dropped(name, "removed")).as(name).isEqualTo(name.equals("part") ? 0 : 90);
        }
        bridge.run();
        bridge.run(routes);
        for (String name : names) {
            write(name + ".a", 0, 1);
            bridge.awaitConfirmed(name, 1);
            assertThat(bridge.metric("gaps_total", name)).as(name).isZero();
        }
    }

    @Test
    void shouldCountWhatWasRemovedWhileTheMeshWasSlow() throws Exception {
        streams.addStream(stream("slow").maxMessages(10).build());
        bridge.run(source("slow", "window-messages: 1"));
        bridge.daemon.freeze();
        try {
            write("slow.a", 0, 1);
            bridge.eventually(
                    () -> assertThat(bridge.metric("in_flight", "slow")).isOne());
            write("slow.a", 1, 101);
        } finally {
            bridge.daemon.thaw();
        }

        bridge.awaitConfirmed("slow", 11);
        assertThat(bridge.dropped("slow", "removed")).isEqualTo(90);
    }

    @Test
    void shouldStoreAMessageOnEachSubjectWhateverItsHeaders() throws Exception {
        streams.addStream(stream("both").allowRollup(true).build());
        bridge.run("left: {topics: [{from: both, to: both.left}]}", "right: {topics: [{from: both, to: both.right}]}");
        List<Map<String, String>> headers = List.of(
                Map.of("Nats-Msg-Id", "1"),
                Map.of("Nats-Msg-Id", "1"),
                Map.of("Nats-Expected-Stream", "other"),
                Map.of("Nats-Rollup", "all"),
                Map.of("X-Nats-Rollup", "all"),
                Map.of("two words", "Nats-Rollup: all"));

        headers.forEach(each -> bridge.client.publish(Message.of("both", "x").headers(each)));

        bridge.awaitConfirmed("left", headers.size());
        bridge.awaitConfirmed("right", headers.size());
        assertThat(nats.size("both")).isEqualTo(2L * headers.size());
    }

    @Test
    void shouldReadAnyHeaders() throws Exception {
        streams.addStream(stream("odd").build());
        writeRaw(
                "odd.a",
                "NATS/1.0\r\nCity: Z\u00c3\u00bcrich\r\nContent-Type: a/b\r\ntag: 1\r\ntag: 2\r\nraw: \u00ff\u0001\r\n\r\n");
        writeRaw("odd.a", "NATS/1.0 409 Consumer Deleted\r\n\r\n");
        writeRaw("odd.a", "no version\r\nno colon\r\n\r\n");
        writeRaw("odd." + "x".repeat(4060), "NATS/1.0\r\n\r\n");
        List<ReceivedMessage> received = bridge.messages("odd");

        bridge.run(source("odd", ""));

        bridge.eventually(() -> assertThat(received).hasSize(4));
        assertThat(received.get(0).contentType()).isEqualTo("a/b");
        assertThat(received.get(0).headers())
                .containsAllEntriesOf(Map.of("City", "Zürich", "tag", "1", "tag#2", "2", "raw#base64", "/wE="));
    }

    @Test
    void shouldKeepEveryTopicAndHeaderInABucketThatChanges() throws Exception {
        KeyValueConfiguration bucket =
                KeyValueConfiguration.builder().name("state").build();
        connection.keyValueManagement().create(bucket);
        String route = "state: {direction: retained, topics: [{from: 'state/#', to: state}]}";
        bridge.run(route);
        Map<String, String> headers =
                Map.of("Nats-Rollup", "all", "KV-Operation", "DEL", "nexusd-expires", "1", "nexusd-id", "mine");
        List<String> topics = List.of("state/living room", "state/living=20room", "state/a..b.", "state/*");
        topics.forEach(topic ->
                bridge.client.publish(Message.of(topic, "x").headers(headers).retained()));
        bridge.eventually(() -> assertThat(nats.size("KV_state")).isEqualTo(4));

        connection.keyValueManagement().delete("state");
        connection.keyValueManagement().create(bucket);
        bridge.eventually(() -> assertThat(nats.size("KV_state")).isEqualTo(4));
        streams.purgeStream("KV_state");
        bridge.eventually(() -> assertThat(nats.size("KV_state")).isEqualTo(4));
        writeRaw("$KV.state.state/future", "NATS/1.0\r\nCity: \u00fc\r\nnexusd-time: 99999999999999\r\n\r\n");

        try (BridgeFixture other = new BridgeFixture(
                Files.createDirectory(directory.resolve("other")), "engines.nats.servers: " + nats.address())) {
            other.run(route);
            List<ReceivedMessage> restored = other.messages("state/#");
            other.eventually(() ->
                    assertThat(restored).extracting(ReceivedMessage::topic).hasSameElementsAs(topics));
            assertThat(restored)
                    .allSatisfy(message -> assertThat(message.headers()).isEqualTo(headers));
            assertThat(other.dropped("state", "refused")).isPositive();
        }
        connection
                .keyValueManagement()
                .update(KeyValueConfiguration.builder(bucket)
                        .ttl(Duration.ofHours(1))
                        .build());
        bridge.awaitReadiness("TTL");
    }

    @Test
    void shouldContinueAWorkQueueAfterACrash() throws Exception {
        streams.addStream(
                stream("queue").retentionPolicy(RetentionPolicy.WorkQueue).build());
        List<String> received = bridge.texts("queue");
        bridge.run(source("queue", "window-messages: 20"));
        bridge.daemon.freeze();
        try {
            write("queue.a", 0, 100);
            bridge.eventually(
                    () -> assertThat(bridge.metric("in_flight", "queue")).isEqualTo(20));
            bridge.crash();
        } finally {
            bridge.daemon.thaw();
        }

        bridge.eventually(() -> assertThat(received.stream().distinct()).isEqualTo(numbers(0, 100)));
        bridge.eventually(() -> assertThat(nats.size("queue")).isZero());
        assertThat(bridge.metric("gaps_total", "queue")).isZero();
    }

    @Test
    void shouldAcceptRulesThatOverlapOrChange() throws Exception {
        streams.addStream(stream("a").build());
        List<String> received = bridge.texts("a");
        write("a.internal.x", 7, 8);
        write("a.b.x", 0, 1);
        bridge.run(
                "a: {direction: source, topics: [{from: 'a.internal.>'}, {from: 'a.*.x', to: a}, {from: 'a.b.*', to: a}, {from: a.c, to: a}]}");
        bridge.awaitConfirmed("a", 1);
        bridge.run();
        write("a.internal.x", 8, 9);
        write("a.d", 1, 2);

        bridge.run("a: {direction: source, topics: [{from: 'a.internal.>'}, {from: 'a.>', to: a}]}");

        bridge.eventually(() -> assertThat(received).isEqualTo(numbers(0, 2)));
    }

    @Test
    void shouldReadLargeRecords() throws Exception {
        streams.addStream(stream("large").storageType(StorageType.Memory).build());
        for (int i = 0; i < 600; i++) {
            connection.jetStream().publish(i < 3 ? "large.few" : "large.many", new byte[500_000]);
        }

        bridge.run(
                source("large", ""),
                "narrow: {direction: source, window-bytes: 1024, topics: [{from: large.few, to: large}]}");

        bridge.awaitConfirmed("large", 600);
        bridge.awaitConfirmed("narrow", 3);
        assertThat(directory.resolve("nats-0/nats.log")).content().doesNotContain("MaxPending");
        streams.deleteStream("large");
    }

    @Test
    void shouldKeepTheOrderAtTheLimitsOfAStream() throws Exception {
        streams.addStream(
                stream("full").discardPolicy(DiscardPolicy.New).maxBytes(3000).build());
        streams.addStream(stream("small").maximumMessageSize(1000).build());
        bridge.run("full: {topics: [{from: full, to: full.a}]}", "small: {topics: [{from: small, to: small.a}]}");
        String padding = " ".repeat(1499);
        List.of("0" + padding, "1" + padding, "2")
                .forEach(text -> bridge.client.publishAsync(Message.of("full", text)));
        List.of("0", "1" + padding, "2").forEach(text -> bridge.client.publishAsync(Message.of("small", text)));
        bridge.awaitReadiness("maximum bytes exceeded");
        bridge.awaitReadiness("route small blocked");

        streams.updateStream(stream("full").build());
        streams.updateStream(stream("small").build());

        bridge.eventually(
                () -> assertThat(List.of(stored("full"), stored("small"))).containsOnly(numbers(0, 3)));
    }

    @Test
    void shouldContinueAfterTheReleasedBridge() throws Exception {
        streams.addStream(stream("upgrade").build());
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("upgrade-state").build());
        BridgeUpgrade.assertNothingIsLostOrRepeated(
                directory,
                bridge,
                "engines.nats.servers: " + nats.address(),
                "nats",
                () -> streams.getConsumers("upgrade").get(0).getAckFloor().getStreamSequence());
    }

    @Test
    void shouldPassARecordThatIsTooLargeForADeadLetter() throws Exception {
        streams.addStream(stream("oversize").build());
        streams.addStream(stream("tiny").maximumMessageSize(1000).build());
        connection.jetStream().publish("oversize.#", new byte[2000]);
        write("oversize.a", 0, 3);

        bridge.run(
                "passed: {direction: source, dead-letter: tiny.dead, topics: [{from: 'oversize.>', to: 'passed/{1}'}]}");

        bridge.awaitConfirmed("passed", 3);
        bridge.eventually(
                () -> assertThat(bridge.metric("dead_lettered_total", "passed")).isOne());
        assertThat(nats.records("tiny")).singleElement().satisfies(letter -> {
            assertThat(letter.getHeaders().getFirst("nexusd-record")).isEqualTo("oversize.# oversize 1");
            assertThat(letter.getHeaders().getFirst("nexusd-dead-letter-omitted-bytes"))
                    .isEqualTo("2000");
        });
    }

    @Test
    void shouldNotBeReadyWithARuleForAnotherStream() throws Exception {
        streams.addStream(stream("first").build());
        streams.addStream(stream("second").build());

        bridge.configure(
                "split: {direction: source, topics: [{from: 'first.>', to: split}, {from: 'second.>', to: split}]}");

        bridge.awaitReadiness("are in stream second");
    }

    /** Servers before 2.10 ignore the limit. */
    @Test
    void shouldReadAStreamThatAllowsASmallerWindow() throws Exception {
        streams.addStream(stream("narrow")
                .consumerLimits(ConsumerLimits.builder().maxAckPending(10).build())
                .build());
        write("narrow.a", 0, 50);
        List<String> received = bridge.texts("narrow");

        bridge.run(source("narrow", "start: earliest"));

        bridge.eventually(() -> assertThat(received).isEqualTo(numbers(0, 50)));
    }

    @Test
    void shouldCarryTheOptionsOfJobs() throws Exception {
        streams.addStream(stream("options").build());
        BridgedJobOptions.check(bridge, "nats", stated -> {
            Headers headers = new Headers();
            stated.forEach(headers::add);
            connection.jetStream().publish("options.x", headers, new byte[1]);
        });
    }
}
