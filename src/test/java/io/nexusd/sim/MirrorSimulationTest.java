package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sessions of a server are on the disk of a second server too, and continue there. */
@Simulated
@LongRun
class MirrorSimulationTest {
    private static Simulation mesh(int size) {
        return new Simulation(1, size).set("data.dir", "data").set("mqtt.port", 1883);
    }

    private static SubscribeRequest.Builder durable() {
        return GrpcClient.awaiting("t").setDurable("index").setAcceptPositions(true);
    }

    /** Leaves a durable subscription and an MQTT session on node 0. */
    private static void leaveSessions(Simulation sim) {
        GrpcClient client = sim.grpc(sim.node(0));
        client.subscribe(durable());
        client.kill();
        MqttDevice device = sim.mqtt(0);
        device.connect("valve");
        device.subscribe("t");
        device.disconnect();
        sim.run(ofSeconds(2));
    }

    private static void publish(SimNode node, int from, int to, int bytes) {
        for (int i = from; i < to; i++) {
            assertThat(node.client().publish("t", i + " ".repeat(bytes)).getSuccess())
                    .isTrue();
        }
    }

    private static List<String> trimmed(List<String> payloads) {
        return payloads.stream().map(String::trim).toList();
    }

    /** Both sessions continue on a node, and get exactly these messages. */
    private static void assertGets(Simulation sim, int node, List<String> expected) {
        assertGets(sim, node, expected, true);
    }

    /** The same after a restart of the keeper, which cannot know what its mirror has missed. The device has to subscribe again. */
    private static void assertGetsFromOutdatedMirror(Simulation sim, int node, List<String> expected) {
        assertGets(sim, node, expected, false);
    }

    private static void assertGets(Simulation sim, int node, List<String> expected, boolean isPresent) {
        GrpcClient client = sim.grpc(sim.node(node));
        GrpcSubscription index = client.subscribe(durable()).awaitMessages(expected.size());
        MqttDevice valve = sim.mqtt(node);
        assertThat(valve.connect("valve").isSessionPresent()).isEqualTo(isPresent);
        sim.await("the messages of the device", () -> valve.texts().size() >= expected.size());
        sim.run(ofSeconds(15));
        assertThat(trimmed(index.payloads())).isEqualTo(expected);
        assertThat(trimmed(valve.texts())).isEqualTo(expected);
    }

    @ParameterizedTest(name = "after {0} s")
    @ValueSource(ints = {0, 30})
    void shouldDeliverWhatALostDiskHasConfirmedLast(int seconds) {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);

        sim.node(0).loseDisk();
        publish(sim.node(1), 50, 60, 0);
        sim.run(ofSeconds(seconds));

        assertGets(sim, 1, numbers(0, 60));
    }

    @ParameterizedTest(name = "on node {0}")
    @ValueSource(ints = {1, 2})
    void shouldContinueOnAnyServerAfterAKill(int node) {
        Simulation sim = mesh(3).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);

        sim.node(0).kill();

        assertGets(sim, node, numbers(0, 50));
    }

    @Test
    void shouldCopyABacklogToANewServerWhileItGrows() {
        Simulation sim = mesh(2).up(0);
        leaveSessions(sim);
        publish(sim.node(0), 0, 400, 20_000);

        sim.node(1).disk().setLatency(ofMillis(100));
        sim.node(1).start();
        int published = 400;
        while (sim.node(1).disk().rows(Table.SESSION_MIRRORS) < 3L * published) {
            publish(sim.node(0), published, ++published, 0);
            sim.run(ofMillis(20));
        }
        sim.run(ofSeconds(1));
        sim.node(0).loseDisk();

        assertGets(sim, 1, numbers(0, published));
    }

    @Test
    void shouldSurviveTheLossOfOneDiskAfterAnother() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        for (int round = 0; round < 4; round++) {
            publish(sim.node(round % 2), 10 * round, 10 * round + 10, 0);
            sim.run(ofSeconds(1));
            sim.node(round % 2).loseDisk();
            sim.up(round % 2);
            sim.run(ofSeconds(30));
        }

        assertGets(sim, 0, numbers(0, 40));
    }

    @Test
    void shouldNoticeTheLostDiskOfAServerThatWasRenamedWhileItRan() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);
        // The simulation has no file to reload, so the keeper gets the news that gossip would bring.
        SimNode holder = sim.node(0).set("node.name", "renamed");
        NodeIdentity renamed = new NodeIdentity(
                        new NodeId(holder.id()),
                        "default",
                        "renamed",
                        new Endpoint(holder.ip(), SimNode.MESH_PORT),
                        SimNode.APP_PORT,
                        NodeIdentity.PROTOCOL_VERSION,
                        "",
                        0)
                .withRole(Settings.Role.SERVER, true);
        sim.node(1).daemon().withBus(bus -> {
            bus.publish(Membership.PEER_CHANGED, renamed);
            return null;
        });
        sim.run(ofSeconds(3));

        sim.node(1).vanish();
        sim.node(0).loseDisk();
        sim.up();
        sim.run(ofSeconds(5));

        assertGetsFromOutdatedMirror(sim, 0, numbers(0, 50));
    }

    @Test
    void shouldRestoreSessionsWhoseDiskIsLostInAPowerLoss() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);

        sim.node(1).vanish();
        sim.node(0).loseDisk();
        sim.up();
        sim.run(ofSeconds(5));

        assertGetsFromOutdatedMirror(sim, 0, numbers(0, 50));
    }

    @Test
    void shouldNotRepeatFromAMirrorThatHasMissedTheDeliveries() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);
        sim.node(1).kill();
        assertGets(sim, 0, numbers(0, 50));
        sim.node(0).kill();

        sim.node(1).start();
        sim.run(ofMinutes(2));
        MqttDevice valve = sim.mqtt(1);
        valve.connect("valve");
        sim.up(0);
        sim.run(ofSeconds(30));

        assertThat(valve.texts()).isEmpty();
    }

    @Test
    void shouldNotRepeatWhenTheKilledServerReturns() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 50, 0);
        sim.node(0).kill();
        MqttDevice valve = sim.mqtt(1);
        valve.connect("valve");
        sim.await("the backlog", () -> valve.texts().size() == 50);

        sim.up(0);
        sim.run(ofSeconds(30));
        publish(sim.node(0), 50, 51, 0);
        sim.run(ofSeconds(1));

        assertThat(valve.texts()).isEqualTo(numbers(0, 51));
    }

    /** The server returns with a stored message ahead of its position, and the log has lost that message and the next ones. */
    @Test
    void shouldKeepWhatOnlyTheKeeperHasWhenTheKilledServerReturnsLate() {
        Simulation sim = mesh(3);
        sim.node(2).set("node.role", "sidecar");
        leaveSessions(sim.up());
        // So many sessions read the log before their copies arrive.
        List<String> ids = numbers(0, 60);
        for (String id : ids) {
            MqttDevice device = sim.mqtt(0);
            device.connect(id);
            device.subscribe("t");
            device.disconnect();
        }
        sim.run(ofSeconds(2));
        publish(sim.node(2), 0, 5, 0);
        sim.node(0).kill();
        sim.run(ofSeconds(10));
        publish(sim.node(2), 5, 10, 20_000);
        sim.run(ofMinutes(3));
        publish(sim.node(2), 10, 15, 0);

        sim.up(0).awaitMesh();
        sim.run(ofSeconds(10));

        List<MqttDevice> fleet = ids.stream().map(id -> sim.mqtt(0)).toList();
        IntStream.range(0, ids.size()).forEach(i -> fleet.get(i).connect(ids.get(i)));
        assertGets(sim, 0, numbers(0, 15));
        assertThat(fleet.stream().map(MqttDevice::texts).distinct()).containsExactly(numbers(0, 15));
    }

    /** The server is killed before it has read from the log what an overloaded link has dropped here and there. */
    @ParameterizedTest(name = "with the log: {0}")
    @ValueSource(booleans = {true, false})
    void shouldKeepWhatOnlyTheKeeperHasBetweenTheStoredMessagesOfAKilledServer(boolean hasLog) {
        Simulation sim = mesh(3).set("mesh.outbound-queue-limit", 20).set("delivery.block-timeout-ms", 0);
        sim.node(2).set("node.role", "sidecar");
        leaveSessions(sim.up());
        List<String> ids = numbers(0, 60);
        for (String id : ids) {
            MqttDevice device = sim.mqtt(0);
            device.connect(id);
            device.subscribe("t");
            device.disconnect();
        }
        sim.run(ofSeconds(2));
        publish(sim.node(2), 0, 5, 0);
        sim.slow(sim.select(2), sim.select(0), ofMillis(100));
        GrpcClient.Flood flood = sim.grpc(sim.node(2)).flood("t", 120, 200);
        sim.run(ofMillis(650));
        sim.node(0).kill();
        sim.heal();
        sim.await("all answers", flood::hasEnded);
        assertThat(flood.accepted()).isEqualTo(120);
        if (!hasLog) {
            sim.node(2).kill();
        }
        sim.run(ofMinutes(3));

        sim.up(0).run(ofSeconds(20));

        List<MqttDevice> fleet = ids.stream().map(id -> sim.mqtt(0)).toList();
        IntStream.range(0, ids.size()).forEach(i -> fleet.get(i).connect(ids.get(i)));
        GrpcSubscription index = sim.grpc(sim.node(0)).subscribe(durable());
        sim.run(ofSeconds(15));
        assertThat(index.payloads()).hasSize(125);
        assertThat(fleet.stream().map(device -> device.texts().size()).distinct())
                .containsExactly(125);
    }

    @Test
    void shouldKeepTheSessionOfAConnectedDeviceWhoseCopyExpiresBehindAPartition() {
        Simulation sim = mesh(2).up();
        MqttDevice valve = sim.mqtt(0);
        valve.connect(MqttDevice.session("valve", ofSeconds(10)));
        valve.subscribe("t");

        sim.isolate(1);
        sim.run(ofSeconds(45));
        sim.heal();
        sim.awaitMesh();
        sim.run(ofSeconds(5));
        publish(sim.node(1), 0, 1, 0);
        sim.run(ofSeconds(1));

        assertThat(valve.texts()).containsExactly("0");
    }

    @ParameterizedTest(name = "clean start: {0}")
    @ValueSource(booleans = {false, true})
    void shouldSayThatASessionIsNewIfItsFirstFiltersWereOnALostDisk(boolean isClean) {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        MqttDevice pump = sim.mqtt(0);
        pump.connect(MqttDevice.session("pump", ofMinutes(60)).cleanSession(isClean));
        sim.isolate(1);
        pump.subscribe("t");

        sim.node(0).loseDisk();
        sim.heal();

        assertThat(sim.mqtt(1).connect("pump").isSessionPresent()).isFalse();
    }

    /** The CONNACK waits for the keeper, so the time for the first filters must not count from the CONNECT. */
    @Test
    void shouldAwaitTheFirstFiltersAfterALateConnack() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        sim.node(1).disk().setLatency(ofSeconds(2));
        MqttDevice pump = sim.mqtt(0);
        pump.connect("pump");
        sim.run(ofMillis(600));
        sim.isolate(1);
        pump.subscribe("t");

        sim.node(0).loseDisk();
        sim.node(1).disk().setLatency(ofMillis(1));
        sim.heal();
        sim.run(ofSeconds(30));

        assertThat(sim.mqtt(1).connect("pump").isSessionPresent()).isFalse();
    }

    @Test
    void shouldContinueTheSessionOfADeviceThatOnlyPublishes() {
        Simulation sim = mesh(2).up();
        MqttDevice meter = sim.mqtt(0);
        meter.connect("meter");
        meter.publish("t", "0");
        sim.run(ofSeconds(3));

        sim.node(0).loseDisk();

        assertThat(sim.mqtt(1).connect("meter").isSessionPresent()).isTrue();
    }

    @ParameterizedTest(name = "after a drain of the keeper: {0}")
    @ValueSource(booleans = {false, true})
    void shouldHaveADeviceSubscribeAgainIfItsMirrorIsOutdated(boolean drains) {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 5, 0);
        sim.node(1).kill();
        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve");
        valve.subscribe("added");

        sim.node(0).loseDisk();
        sim.up();
        sim.run(ofSeconds(5));
        if (drains) {
            sim.node(1).stop();
        }

        MqttDevice returned = sim.mqtt(0);
        assertThat(returned.connect("valve").isSessionPresent()).isFalse();
        sim.untilAsserted(() -> assertThat(returned.texts()).isEqualTo(numbers(0, 5)));
        returned.disconnect();
        assertThat(sim.mqtt(0).connect("valve").isSessionPresent()).isTrue();
    }

    @Test
    void shouldNotTakeAPublishForTheRepetitionOfOneInAnOutdatedMirror() {
        Simulation sim = mesh(2).up();
        MqttDevice meter = sim.mqtt(0);
        meter.connect("meter");
        meter.exchange(MqttDevice.message("t", "first", 2, 7).build(), MqttMessageType.PUBREC);
        sim.run(ofSeconds(3));
        sim.node(1).kill();
        meter.exchange(
                new MqttMessage(
                        new MqttFixedHeader(MqttMessageType.PUBREL, false, MqttQoS.AT_LEAST_ONCE, false, 0),
                        MqttMessageIdVariableHeader.from(7)),
                MqttMessageType.PUBCOMP);

        sim.node(0).loseDisk();
        sim.up();
        sim.run(ofSeconds(5));
        MqttDevice reader = sim.mqtt(0);
        reader.connect("reader");
        reader.subscribe("t");
        MqttDevice returned = sim.mqtt(0);
        returned.connect("meter");
        returned.exchange(MqttDevice.message("t", "second", 2, 7).build(), MqttMessageType.PUBREC);

        sim.untilAsserted(() -> assertThat(reader.texts()).containsExactly("second"));
    }

    @Test
    void shouldWaitOnceForAFrozenKeeper() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 1, 0);
        sim.node(1).pause().endAfter(ofSeconds(3));

        Duration before = sim.now();
        publish(sim.node(0), 1, 10, 0);
        assertThat(sim.now().minus(before)).isBetween(ofSeconds(1), ofSeconds(2));
        sim.run(ofSeconds(10));
        sim.node(0).loseDisk();

        assertGets(sim, 1, numbers(0, 10));
    }

    @Test
    void shouldCopyAgainWhenAFullKeeperHasRoom() {
        Simulation sim = mesh(2).up();
        leaveSessions(sim);
        sim.node(1).disk().setFull(true);
        sim.run(ofSeconds(2));
        publish(sim.node(0), 0, 50, 0);
        sim.await("the metric", () -> sim.node(0).metric("nexusd_sessions_single_disk") == 1);

        sim.node(1).disk().setFull(false);
        sim.await("a mirror", () -> sim.node(0).metric("nexusd_sessions_single_disk") == 0);
        sim.node(0).loseDisk();

        assertGets(sim, 1, numbers(0, 50));
    }

    @Test
    void shouldLeaveOneMirrorAfterRolloutsAndKills() {
        Simulation sim = mesh(3).up();
        leaveSessions(sim);
        publish(sim.node(0), 0, 100, 0);
        for (int node = 0; node < 3; node++) {
            sim.node(node).stop();
            sim.up(node);
            sim.node(node).kill();
            sim.up(node);
        }
        sim.run(ofSeconds(60));

        assertGets(sim, 0, numbers(0, 100));
        assertThat(sim.nodes().stream()
                        .mapToLong(node -> node.disk().rows(Table.SESSION_MIRRORS))
                        .sum())
                .isLessThan(20);
    }
}
