package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backlog of a stored session lies on disk, is larger than the memory, and follows its session. */
@Simulated
@LongRun
class PagedSessionsSimulationTest {

    private static final long MEMORY_BYTES = 16L << 20;
    private static final String PADDING = " ".repeat(20_000);

    /** Their payloads alone are more than the memory for stored sessions. */
    private static final int MANY = 500;

    private Simulation sim;
    private int published;

    /** Starts servers, followed by sidecars, and leaves a durable subscription and an MQTT session with a backlog on the first. */
    private void start(int servers, int sidecars) {
        sim = new Simulation(1, servers + sidecars).set("mqtt.port", 1883).set("memory.limit-bytes", MEMORY_BYTES);
        sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        sim.nodes().subList(servers, servers + sidecars).forEach(node -> node.set("node.role", "sidecar"));
        sim.up();
        GrpcClient client = sim.grpc(sim.node(0));
        client.subscribe(durable());
        client.kill();
        MqttDevice device = sim.mqtt(0);
        device.connect("valve");
        device.subscribe("t");
        device.disconnect();
        sim.run(ofSeconds(2));
        publish(0, MANY);
    }

    private static SubscribeRequest.Builder durable() {
        return GrpcClient.awaiting("t").setDurable("index").setAcceptPositions(true);
    }

    private void publish(int node, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(sim.node(node)
                            .client()
                            .publish("t", published++ + PADDING)
                            .getSuccess())
                    .isTrue();
        }
    }

    private static List<String> trimmed(List<String> payloads) {
        return payloads.stream().map(String::trim).toList();
    }

    /** Both sessions continue on a node and get each message once, in order, while further ones are published. No row of them remains. */
    private void assertAllArrive(int node) {
        GrpcSubscription index = sim.grpc(sim.node(node)).subscribe(durable());
        MqttDevice valve = sim.mqtt(node);
        assertThat(valve.connect("valve").isSessionPresent()).isTrue();
        publish(node, 5);
        sim.await(
                "the backlogs",
                ofMinutes(2),
                () -> Math.min(
                                index.received().size(),
                                valve.packets(MqttMessageType.PUBLISH).size())
                        >= published);
        sim.run(ofSeconds(15));

        assertThat(trimmed(index.payloads())).isEqualTo(numbers(0, published));
        assertThat(trimmed(valve.texts())).isEqualTo(numbers(0, published));
        assertNoRows();
    }

    private void assertNoRows() {
        sim.untilAsserted(() -> assertThat(sim.nodes().stream().filter(SimNode::isUp))
                .allSatisfy(node -> {
                    assertThat(node.disk().rows(Table.SESSIONS) + node.disk().rows(Table.SESSION_MIRRORS))
                            .isLessThan(30);
                }));
        sim.nodes().stream().filter(SimNode::isUp).forEach(SimNode::awaitBalance);
    }

    @Test
    void shouldStoreEachBodyOnceAndKeepItThroughAPowerLoss() {
        start(1, 0);
        assertThat(sim.node(0).disk().select(row -> row.message().length > 0).size())
                .isBetween(MANY, MANY + MANY / 10);
        assertThat(sim.node(0).metric("nexusd_sessions_fill_ratio")).isLessThan(0.5);

        sim.node(0).vanish();
        sim.up();

        assertAllArrive(0);
    }

    @ParameterizedTest(name = "with {0} sidecars")
    @ValueSource(ints = {0, 1})
    void shouldFollowItsClientToAnotherNode(int sidecars) {
        start(2 - sidecars, sidecars);

        assertAllArrive(1);
    }

    @ParameterizedTest(name = "with pauses of {0} ms")
    @ValueSource(ints = {0, 1500, 20_000})
    void shouldPassARolloutThatInterruptsItsMoves(int pauseMs) {
        start(3, 0);
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(20)));

        for (int node = 0; node < 3; node++) {
            sim.node(node).stop();
            publish((node + 1) % 3, 10);
            sim.run(ofMillis(pauseMs));
            sim.up(node).awaitMesh();
        }

        assertAllArrive(1);
    }

    @ParameterizedTest(name = "after {0} ms")
    @ValueSource(ints = {0, 1500, 30_000})
    void shouldRepeatNothingWhenAKilledServerReturns(int awayMs) {
        start(2, 0);
        sim.node(1).disk().setLatency(ofMillis(50));

        sim.node(0).kill();
        publish(1, 10);
        sim.run(ofMillis(awayMs));
        sim.up(0).awaitMesh();

        assertAllArrive(0);
    }

    @Test
    void shouldSurviveTheLossOfOneDiskAfterAnother() {
        start(2, 0);

        for (int node = 0; node < 2; node++) {
            sim.node(node).loseDisk();
            sim.up(node);
            sim.run(ofSeconds(30));
            publish(node, 10);
        }

        assertAllArrive(1);
    }

    @Test
    void shouldContinueAfterItsSidecarIsKilled() {
        start(1, 1);
        GrpcSubscription slow = sim.grpc(sim.node(1))
                .subscribe(durable().setAckMode(AckMode.ACK_EXPLICIT).setAckTimeoutMs(0));
        slow.awaitMessages(1);
        sim.run(ofSeconds(2));

        sim.node(1).kill();

        assertAllArrive(0);
    }

    @Test
    void shouldDeliverLaterMessagesFirstWhileNoServerHasThePages() {
        start(3, 0);
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(200)));
        SimNode keeper = sim.node(sim.node(1).disk().rows(Table.SESSION_MIRRORS) > MANY ? 1 : 2);
        int other = 3 - sim.nodes().indexOf(keeper);
        GrpcSubscription index = sim.grpc(sim.node(other)).subscribe(durable());
        sim.run(ofSeconds(1));

        List.of(sim.node(0), keeper).forEach(SimNode::vanish);
        sim.run(ofSeconds(40));
        // The session of the device is on no running server.
        sim.node(other).client().publishUnconfirmed("t", List.of(published++ + PADDING));
        sim.await("the later message", ofMinutes(2), () -> index.payloads().contains(MANY + PADDING));
        assertThat(index.received().size()).isLessThan(MANY);
        sim.node(0).start();
        keeper.start();

        sim.await("the older messages", ofMinutes(2), () -> index.received().size() >= published);
        sim.run(ofSeconds(15));
        assertThat(trimmed(index.payloads())).containsExactlyInAnyOrderElementsOf(numbers(0, published));
    }

    @Test
    void shouldDeleteTheLeftPagesOfASessionThatHasEnded() {
        start(1, 1);
        sim.grpc(sim.node(1))
                .unsubscribe(sim.grpc(sim.node(1))
                        .subscribe(durable().setAckMode(AckMode.ACK_EXPLICIT))
                        .id());
        sim.mqtt(1).connect(MqttDevice.session("valve", ofSeconds(0)).cleanSession(true));
        sim.run(ofSeconds(10));

        assertNoRows();
    }

    @ParameterizedTest
    @ValueSource(strings = {"move", "restart", "lost disk"})
    void shouldWriteTheSmallMessagesOfOneSessionInFewRows(String event) {
        sim = new Simulation(1, 2)
                .set("data.dir", "data")
                .set("memory.limit-bytes", MEMORY_BYTES)
                .up();
        GrpcClient client = sim.grpc(sim.node(0));
        client.subscribe(durable());
        client.kill();
        int count = 6000;
        GrpcClient.Flood flood = sim.grpc(sim.node(0)).flood("t", count, 10_000);
        sim.await("all confirmations", () -> flood.accepted() == count);
        sim.run(ofSeconds(2));
        assertThat(sim.node(0).disk().rows(Table.SESSIONS)).isLessThan(count / 10);

        if (event.equals("restart")) {
            sim.nodes().forEach(SimNode::vanish);
            sim.up();
        } else if (event.equals("lost disk")) {
            sim.node(0).loseDisk();
        }

        GrpcSubscription index =
                sim.grpc(sim.node(event.equals("restart") ? 0 : 1)).subscribe(durable());
        assertThat(index.awaitMessages(count).payloads()).isEqualTo(numbers(0, count));
    }

    @Test
    void shouldFreeTheDiskOfMessagesThatHaveExpired() {
        start(1, 0);
        assertAllArrive(0);
        GrpcClient client = sim.grpc(sim.node(0));
        client.subscribe(GrpcClient.awaiting("u").setDurable("forgotten"));
        client.kill();
        for (int i = 0; i < MANY; i++) {
            sim.node(0).client().publish(GrpcClient.message("u", PADDING).setTtlMs(30_000));
        }
        assertThat(sim.node(0).disk().rows(Table.SESSIONS)).isGreaterThan(MANY);

        sim.run(ofSeconds(31));

        assertNoRows();
    }

    @Test
    void shouldKeepTheMessagesOfAFleetThatExceedTheMemory() {
        sim = new Simulation(1, 2)
                .set("mqtt.port", 1883)
                .set("memory.limit-bytes", MEMORY_BYTES)
                .set("data.dir", "data")
                .up();
        int devices = 50;
        int each = 40;
        for (int i = 0; i < devices; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("device-" + i);
            device.subscribe("t/" + i);
            device.disconnect();
        }
        for (int i = 0; i < devices * each; i++) {
            sim.node(0).client().publish("t/" + i % devices, i / devices + " ".repeat(5000));
        }

        sim.node(0).loseDisk();

        List<MqttDevice> fleet =
                IntStream.range(0, devices).mapToObj(i -> sim.mqtt(1)).toList();
        IntStream.range(0, devices).forEach(i -> fleet.get(i).connect("device-" + i));
        sim.await(
                "the backlogs",
                () -> fleet.stream()
                        .allMatch(device ->
                                device.packets(MqttMessageType.PUBLISH).size() >= each));
        assertThat(fleet)
                .allSatisfy(device -> assertThat(trimmed(device.texts())).isEqualTo(numbers(0, each)));
    }

    /** After the longer absence, the origin logs no longer have the messages in the pages of the keeper. */
    @ParameterizedTest(name = "for {0} s")
    @ValueSource(ints = {15, 200})
    void shouldRepeatNothingThatAKeeperHasPutIntoPagesWhileTheServerWasAway(int awayS) {
        int devices = 60;
        int each = 20;
        int meanwhile = 5;
        sim = new Simulation(1, 3).set("mqtt.port", 1883).set("memory.limit-bytes", MEMORY_BYTES);
        sim.nodes().subList(0, 2).forEach(node -> node.set("data.dir", "data"));
        sim.node(2).set("node.role", "sidecar");
        sim.up();
        for (int i = 0; i < devices; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("device-" + i);
            device.subscribe("t/" + i);
            device.disconnect();
        }
        sim.run(ofSeconds(2));
        for (int round = 0; round < each + meanwhile; round++) {
            if (round == each) {
                sim.node(0).kill();
            }
            for (int i = 0; i < devices; i++) {
                sim.node(2).client().publish("t/" + i, round + " ".repeat(5000));
            }
            sim.run(ofSeconds(round < each ? 0 : awayS / meanwhile));
        }

        sim.up(0).awaitMesh();
        sim.run(ofSeconds(10));

        List<MqttDevice> fleet =
                IntStream.range(0, devices).mapToObj(i -> sim.mqtt(i % 2)).toList();
        IntStream.range(0, devices).forEach(i -> fleet.get(i).connect("device-" + i));
        sim.run(ofSeconds(30));
        assertThat(fleet.stream()
                        .map(device -> String.join(",", device.texts()))
                        .distinct())
                .containsExactly(String.join(",", numbers(0, each + meanwhile)));
        sim.nodes().forEach(SimNode::awaitBalance);
    }

    @Test
    void shouldKeepWhatIsPublishedDuringATakeoverThatOutlastsTheAgeOfTheLogs() {
        sim = new Simulation(1, 3).set("mqtt.port", 1883).set("history.linger-ms", 5000);
        sim.nodes().subList(0, 2).forEach(node -> node.set("data.dir", "data"));
        sim.node(2).set("node.role", "sidecar");
        sim.up();
        int devices = 300;
        for (int i = 0; i < devices; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("device-" + i);
            device.subscribe("t");
            device.disconnect();
        }
        sim.run(ofSeconds(2));
        sim.node(1).disk().setLatency(ofSeconds(2));

        sim.node(0).kill();
        sim.await("the takeover", () -> sim.node(1).metric("nexusd_mqtt_sessions") > 0);
        sim.node(1).disk().stall();
        sim.node(2).client().publishUnconfirmed("t", List.of("x"));
        sim.run(ofSeconds(15));
        assertThat(sim.node(1).metric("nexusd_mqtt_sessions")).isLessThan(devices);
        sim.node(1).disk().setLatency(ofMillis(1));
        sim.node(1).disk().resume();
        sim.await("all sessions", () -> sim.node(1).metric("nexusd_mqtt_sessions") == devices);

        List<MqttDevice> fleet =
                IntStream.range(0, devices / 2).mapToObj(i -> sim.mqtt(1)).toList();
        IntStream.range(0, fleet.size()).forEach(i -> fleet.get(i).connect("device-" + (devices / 2 + i)));
        sim.run(ofSeconds(5));
        assertThat(fleet.stream().map(MqttDevice::texts)).containsOnly(List.of("x"));
    }

    @Test
    void shouldCountAndExpireTheMessagesOfMoreSleepingDevicesThanEachTickVisits() {
        sim = new Simulation(1, 1)
                .set("mqtt.port", 1883)
                .set("data.dir", "data")
                .up();
        int devices = 1100;
        for (int i = 0; i < devices; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("device-" + i);
            device.subscribe("t");
            device.disconnect();
        }
        sim.node(0).client().publish(GrpcClient.message("t", "x").setTtlMs(10_000));
        sim.run(ofSeconds(2));

        for (int tick = 0; tick < 8; tick++) {
            sim.run(ofMillis(250));
            assertThat(sim.node(0).metric("nexusd_messages_queued")).isEqualTo(devices);
        }
        sim.run(ofSeconds(10));
        assertThat(sim.node(0).metric("nexusd_messages_queued")).isZero();
    }
}
