package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Journal;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** MQTT clients connect to random nodes, often to several at once, while nodes drain and are cut off. Even seeds have a sparse mesh. */
@Simulated
@LongRun
class RoamingSimulationTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    /** Too large for one piece of a transfer. */
    private static final int MESSAGES = 300;

    private static final Duration STEP = ofMillis(20);

    /** A connection that acknowledges nothing, so that its session keeps all messages. */
    private record Attempt(String id, MqttDevice device) {
        boolean isAnswered() {
            return !device.packets(MqttMessageType.CONNACK).isEmpty();
        }

        boolean isAccepted() {
            return device.packets(MqttMessageType.CONNACK).stream()
                    .anyMatch(packet ->
                            ((MqttConnAckMessage) packet).variableHeader().connectReturnCode()
                                    == MqttConnectReturnCode.CONNECTION_ACCEPTED);
        }
    }

    private final List<Attempt> attempts = new ArrayList<>();
    private Simulation sim;
    private Random random;

    static LongStream seeds() {
        return Seeds.of(2);
    }

    /** Starts a mesh whose first node has a session with messages for each id. */
    private void start(long seed) {
        random = Seeds.random(seed);
        sim = new Simulation(seed, seed % 2 == 0 ? 7 : 4)
                .set("mqtt.port", 1883)
                .set("mesh.full-mesh-limit", 4)
                .up();
        for (String id : IDS) {
            MqttDevice device = sim.mqtt(0);
            device.connect(id);
            device.subscribe("cmd");
            device.disconnect();
        }
        GrpcClient.numbers(0, MESSAGES)
                .forEach(number -> sim.node(0).client().publish("cmd", number + " ".repeat(1000)));
    }

    private Attempt connect(int node, String id, boolean isClean) {
        sim.note("connect " + id + (isClean ? " clean" : "") + " at n" + node);
        MqttDevice device = sim.mqtt(node);
        device.stopAcknowledging();
        device.send(MqttDevice.session(id, ofHours(1)).cleanSession(isClean).build());
        Attempt attempt = new Attempt(id, device);
        attempts.add(attempt);
        return attempt;
    }

    /** A node to which a load balancer sends clients. */
    private int anyNode() {
        int[] serving = IntStream.range(0, sim.nodes().size())
                .filter(i -> sim.node(i).isStarted()
                        && !sim.node(i).isPaused()
                        && !sim.node(i).isDraining())
                .toArray();
        return serving[random.nextInt(serving.length)];
    }

    private String anyId() {
        return IDS.get(random.nextInt(IDS.size()));
    }

    private void connectSome(Duration time) {
        for (long step = 0; step < time.dividedBy(STEP); step++) {
            if (random.nextInt(15) == 0) {
                connect(anyNode(), anyId(), false);
            }
            sim.run(STEP);
        }
    }

    /** Checks that there are as many sessions as ids, and that each id has one. Returns the connections that have found them. */
    private List<MqttDevice> assertOneSessionEach() {
        assertThat(sim.nodes().stream()
                        .filter(SimNode::isUp)
                        .mapToDouble(node -> node.metric("nexusd_mqtt_sessions"))
                        .sum())
                .isEqualTo(IDS.size());
        List<MqttDevice> devices = new ArrayList<>();
        for (String id : IDS) {
            MqttDevice device = sim.mqtt(anyNode());
            assertThat(device.connect(id).isSessionPresent())
                    .as("session of %s", id)
                    .isTrue();
            devices.add(device);
        }
        return devices;
    }

    private void assertWholeSessions() {
        List<MqttDevice> devices = assertOneSessionEach();
        sim.run(ofSeconds(2));
        devices.forEach(device -> assertThat(device.texts()).isEqualTo(GrpcClient.numbers(0, MESSAGES)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepOneWholeSessionWhileClientsMoveAndNodesDrain(long seed) {
        start(seed);
        for (int round = 0; round < 3; round++) {
            connectSome(ofSeconds(3));
            sim.run(ofSeconds(2));
            SimNode leaving = sim.node(anyNode()).drain();
            while (leaving.isUp()) {
                connectSome(ofMillis(200));
            }
            assertThat(leaving.log()).noneMatch(line -> line.startsWith("ERROR"));
            leaving.start();
            sim.awaitMesh();
        }
        sim.run(ofSeconds(10));

        assertThat(attempts)
                .allMatch(attempt -> attempt.isAnswered() || !attempt.device().isOpen());
        assertThat(sim.world.journal().lines()).noneMatch(RoamingSimulationTest::isUndecided);
        assertWholeSessions();
    }

    private static boolean isUndecided(Journal.Line line) {
        return line.text().contains("the node that may have the session does not answer");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveOneSessionAfterAPartition(long seed) {
        start(seed);
        sim.isolate(0).endAfter(ofSeconds(12));
        connectSome(ofSeconds(11));
        sim.run(ofSeconds(20));

        assertOneSessionEach();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveOneOfSimultaneousConnectionsWhileNodesPauseAndLinksBreak(long seed) {
        start(seed);
        for (int round = 0; round < 4; round++) {
            for (int step = 0; step < 300; step++) {
                disturb();
                sim.run(STEP);
            }
            for (int second = 0; second < 30; second++) {
                retryRefused();
                sim.run(ofSeconds(1));
            }
            assertThat(attempts.stream()
                            .filter(attempt -> attempt.device().isOpen())
                            .map(Attempt::id))
                    .doesNotHaveDuplicates();
            assertOneSessionEach();
            attempts.clear();
        }
    }

    private void disturb() {
        int dice = random.nextInt(200);
        if (dice < 30) {
            connect(anyNode(), anyId(), random.nextBoolean());
        } else if (dice == 30
                && sim.nodes().stream().filter(node -> !node.isPaused()).count() > 1) {
            sim.node(anyNode()).pause().endAfter(ofMillis(random.nextInt(9_000)));
        } else if (dice == 31) {
            SimNode from = sim.node(anyNode());
            List<SimNode> others = Members.others(sim, from);
            sim.cutOneWay(List.of(from), List.of(others.get(random.nextInt(others.size()))))
                    .endAfter(ofMillis(random.nextInt(9_000)));
        }
    }

    private void retryRefused() {
        List<Attempt> refused = attempts.stream()
                .filter(attempt -> attempt.isAnswered() && !attempt.isAccepted())
                .toList();
        attempts.removeAll(refused);
        refused.stream().map(Attempt::id).distinct().forEach(id -> connect(anyNode(), id, false));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNotLetAClaimFromBeforeAPauseEndALaterConnection(long seed) {
        start(seed);
        Duration pause = ofSeconds(4L + random.nextInt(12));
        // The cut holds the question of the node back until it runs again.
        sim.isolate(1).endAfter(pause);
        Attempt earlier = connect(1, "a", random.nextBoolean());
        sim.run(STEP);
        sim.node(1).pause().endAfter(pause);
        sim.run(ofSeconds(3));
        Attempt later = connect(2, "a", random.nextBoolean());
        sim.run(ofSeconds(30));

        assertThat(later.isAccepted() && later.device().isOpen()).isTrue();
        assertThat(earlier.device().isOpen()).isFalse();
        assertThat(sim.node(2).metric("nexusd_mqtt_sessions")).isEqualTo(1);
        assertOneSessionEach();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldWaitForTheSessionOfANodeThatIsOutOfReachForAMoment(long seed) {
        start(seed);
        sim.isolate(0).endAfter(ofMillis(3_500));
        sim.run(ofSeconds(random.nextInt(3)));
        Attempt asking = connect(1, "a", false);
        sim.run(ofSeconds(12));

        assertThat(asking.isAccepted()).isTrue();
        assertWholeSessions();
    }

    @Test
    void shouldNotBeginASecondSessionOnANodeThatDrainsWhileItAsks() {
        start(1);
        sim.slow(sim.select(0), sim.select(1), ofMillis(300));
        Attempt asking = connect(1, "a", false);
        sim.run(STEP);
        sim.node(1).stop();
        sim.run(ofSeconds(3));

        assertThat(asking.isAccepted()).isFalse();
        assertWholeSessions();
    }
}
