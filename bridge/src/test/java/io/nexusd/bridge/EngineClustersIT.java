package io.nexusd.bridge;

import static io.nexusd.bridge.BridgeFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nexusd.client.Message;
import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages pass through three servers of an engine and back to the mesh, while servers are killed. */
@LongRun
@Tag("load")
class EngineClustersIT {
    /** Longer than JetStream waits for an acknowledgement, and than a Kafka producer tries. */
    private static final Duration OUTAGE = Duration.ofSeconds(35);

    private static final int BURST = 1500;

    @TempDir
    Path directory;

    @Test
    @SuppressWarnings("try") // An interruption while the connection closes fails the test.
    void shouldKeepEveryMessageInOrderWithJetStream() throws Exception {
        List<NatsServer> servers = NatsServer.ofOtherVersion(directory, 3);
        String engine = "engines.nats.servers: "
                + servers.stream().map(NatsServer::address).collect(Collectors.joining(","));
        try (BridgeFixture bridge = new BridgeFixture(directory, engine);
                Connection connection = servers.get(0).connect()) {
            JetStreamManagement streams = connection.jetStreamManagement();
            StreamConfiguration.Builder full = StreamConfiguration.builder()
                    .name("full")
                    .subjects("full")
                    .replicas(3)
                    .discardPolicy(DiscardPolicy.New);
            bridge.eventually(() -> streams.addStream(full.maxMessages(1).build()));
            bridge.run("full: {topics: [{from: full, to: full}]}");
            numbers(0, 3).forEach(number -> bridge.client.publish("full", number));
            bridge.awaitReadiness("maximum messages exceeded");
            bridge.eventually(() -> streams.updateStream(full.maxMessages(10).build()));
            bridge.awaitConfirmed("full", 3);
            bridge.eventually(() -> assertThat(servers.get(0).size("full"))
                    .as("records that were refused at first")
                    .isEqualTo(3));

            bridge.eventually(() -> streams.addStream(StreamConfiguration.builder()
                    .name("load")
                    .subjects("load")
                    .replicas(3)
                    .build()));
            carry(
                    bridge,
                    engine,
                    () -> Integer.valueOf(
                            streams.getStreamInfo("load").getClusterInfo().getLeader()),
                    i -> servers.get(i).kill(),
                    i -> servers.get(i).start());
        } finally {
            servers.forEach(NatsServer::close);
        }
    }

    @Test
    void shouldKeepEveryMessageInOrderWithKafka() throws Exception {
        List<KafkaBroker> brokers = KafkaBroker.cluster(
                directory,
                new TestCertificates(Files.createDirectories(directory.resolve("certificates"))).node("kafka"),
                3);
        String engine = "engines.kafka.type: kafka\nengines.kafka.servers: "
                + brokers.stream().map(KafkaBroker::address).collect(Collectors.joining(","));
        try (BridgeFixture bridge = new BridgeFixture(directory, engine);
                Admin admin = brokers.get(0).admin()) {
            admin.createTopics(List.of(new NewTopic("load", 1, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            carry(
                    bridge,
                    engine,
                    () -> admin.describeTopics(List.of("load"))
                            .allTopicNames()
                            .get()
                            .get("load")
                            .partitions()
                            .get(0)
                            .leader()
                            .id(),
                    i -> brokers.get(i).kill(),
                    i -> brokers.get(i).start());
        } finally {
            brokers.forEach(KafkaBroker::close);
        }
    }

    private void carry(
            BridgeFixture bridge, String engine, Callable<Integer> leader, IntConsumer kill, IntConsumer start)
            throws InterruptedException {
        bridge.run("out: {topics: [{from: out, to: load}]}");
        List<String> received = bridge.texts("in");
        try (TestDaemon reader = new TestBridge(directory, "two", bridge.daemon, "other")
                .configure(engine + "\nroutes.in: {direction: source, topics: [{from: load, to: in}]}")
                .start()
                .awaitReady()) {
            IntConsumer awaitBursts = bursts -> bridge.eventually(
                    () -> assertThat(received.stream().distinct().count())
                            .as(() -> reader.log() + reader.body("/varz"))
                            .isEqualTo((long) bursts * BURST));
            publish(bridge, 0, () -> {});
            awaitBursts.accept(1);
            int first =
                    await().atMost(BridgeFixture.PATIENCE).ignoreExceptions().until(leader, Objects::nonNull);
            publish(bridge, 1, () -> kill.accept(first));
            awaitBursts.accept(2);

            int second = (first + 1) % 3;
            publish(bridge, 2, () -> kill.accept(second));
            Thread.sleep(OUTAGE.toMillis());
            bridge.awaitReadiness("route out interrupted");
            start.accept(second);
            publish(bridge, 3, () -> {});
            awaitBursts.accept(4);

            assertThat(received.stream().distinct().map(Integer::valueOf)).isSorted();
            assertThat(reader.metric("nexusd_bridge_gaps_total")).isZero();
        }
    }

    /** The burst in which the leader is killed lasts longer than the election. */
    private static void publish(BridgeFixture bridge, int burst, Runnable meanwhile) {
        for (int i = 0; i < BURST; i++) {
            bridge.client.publishAsync(Message.of("out", String.valueOf(burst * BURST + i)));
            if (i == BURST / 3) {
                meanwhile.run();
            }
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(burst == 1 && i > BURST / 3 ? 10_000 : 100));
        }
    }
}
