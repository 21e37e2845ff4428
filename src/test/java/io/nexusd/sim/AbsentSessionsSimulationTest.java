package io.nexusd.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.proto.admin.DismissNodeRequest;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A publish is not confirmed while a stored session that wants it runs on no node, or on one that the publisher's node does not wait for. */
@Simulated
@LongRun
class AbsentSessionsSimulationTest {

    /** Servers, followed by sidecars. None runs yet. */
    private static Simulation mesh(int servers, int sidecars) {
        Simulation sim = new Simulation(1, servers + sidecars).set("mqtt.port", 1883);
        sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        sim.nodes().subList(servers, servers + sidecars).forEach(node -> node.set("node.role", "sidecar"));
        return sim;
    }

    /** Leaves the session of a device whose topic is its id. */
    private static void leaveDevice(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        device.connect(MqttDevice.session(id, ofDays(2)));
        device.subscribe(id);
        device.disconnect();
    }

    private static Simulation withValve(Simulation sim, int node) {
        leaveDevice(sim, node, "valve");
        sim.run(ofSeconds(2));
        return sim;
    }

    /** Connects without waiting for the answer. */
    private static MqttDevice wake(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        device.send(MqttDevice.session(id, ofDays(2)).build());
        return device;
    }

    private static void assertConfirmed(SimNode node, String topic) {
        assertThat(node.client().publish(topic, "open").getSuccess()).isTrue();
    }

    private static void assertUnconfirmed(SimNode node, String topic, String remedy) {
        assertThatThrownBy(() -> node.client().publish(topic, "lost"))
                .hasMessageContainingAll("UNAVAILABLE", "unconfirmed", remedy);
    }

    private static void assertOpens(Simulation sim, MqttDevice device) {
        sim.run(ofSeconds(30));
        assertThat(device.texts()).containsExactly("open");
    }

    private static void end(SimNode node, String how) {
        switch (how) {
            case "kill" -> node.kill();
            case "stop" -> node.stop();
            default -> node.vanish();
        }
    }

    private static void dismiss(SimNode through, String name) {
        DismissNodeResponse response = through.client()
                .admin(
                        "DismissNode",
                        DismissNodeRequest.newBuilder().setName(name).build(),
                        DismissNodeResponse.parser());
        assertThat(response.getFound()).isTrue();
    }

    /** The only server that has a mirror of the first one loses it, after the first one has ended. */
    private static Simulation withoutMirror() {
        Simulation sim = withValve(mesh(2, 1).up(), 0);
        sim.node(0).kill();
        sim.node(1).loseDisk();
        sim.up(1).run(ofMinutes(6));
        return sim;
    }

    @ParameterizedTest(name = "from node {0} to {1}, through {2} after {3} ms")
    @CsvSource({"0,1,2,300", "0,1,2,405", "0,1,2,500", "0,1,2,900", "0,3,2,500", "3,1,2,500", "0,1,0,500", "3,0,3,500"})
    void shouldWaitForASessionThatFollowsItsClient(int from, int to, int through, int afterMs) {
        Simulation sim = withValve(mesh(2, 2).up(), from);
        assertConfirmed(sim.node(through), "other");
        sim.slow(sim.select(to), sim.select(from, through), ofMillis(400));

        MqttDevice valve = wake(sim, to, "valve");
        sim.run(ofMillis(afterMs));
        assertConfirmed(sim.node(through), "valve");
        sim.node(through).vanish();

        assertOpens(sim, valve);
    }

    @Test
    void shouldWaitForASessionThatFollowsItsClientFromADrainToASidecar() {
        Simulation sim = withValve(mesh(2, 2).up(), 0);
        assertConfirmed(sim.node(2), "other");
        sim.slow(sim.select(3), sim.select(2), ofMillis(700));
        sim.node(1).disk().setFull(true);
        sim.run(ofSeconds(2));
        sim.node(0).drain();
        sim.run(ofSeconds(2));
        sim.node(1).disk().setFull(false);

        MqttDevice valve = wake(sim, 3, "valve");
        sim.await("the session", () -> !valve.packets(MqttMessageType.CONNACK).isEmpty());
        assertConfirmed(sim.node(2), "valve");
        sim.node(2).vanish();

        assertOpens(sim, valve);
    }

    @Test
    void shouldChargeASessionWhileItIsOnItsWay() {
        Simulation sim = withValve(mesh(2, 0).up(), 0);
        sim.node(0).client().publish("valve", " ".repeat(500_000));
        sim.slow(sim.select(0), sim.select(1), ofSeconds(1));

        wake(sim, 1, "valve");
        sim.run(ofMillis(2500));
        assertThat(queuedBytes(sim.node(0))).isGreaterThan(500_000);

        sim.run(ofSeconds(30));
        assertThat(sim.nodes()).allSatisfy(node -> assertThat(queuedBytes(node)).isLessThan(10_000));
    }

    private static double queuedBytes(SimNode node) {
        return node.metric("nexusd_memory_held_bytes", "holder", "queues");
    }

    @Test
    void shouldConfirmForAFleetOfWhichSomeDeviceIsAlwaysMoving() {
        Simulation sim = mesh(2, 1).up();
        for (int i = 0; i < 20; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("d" + i);
            device.subscribe("all");
        }
        sim.slow(sim.select(0), sim.select(1), ofMillis(100));

        GrpcClient.Flood flood = sim.grpc(sim.node(2)).flood("all", 3000, 1000);
        for (int move = 0; move < 300 && !flood.hasEnded(); move++) {
            wake(sim, (1 + move / 20) % 2, "d" + move % 20);
            sim.run(ofMillis(100));
        }

        assertThat(flood.accepted()).isEqualTo(3000);
    }

    @Test
    void shouldNotReadTheLogAgainForAllSleepingDevicesWheneverOneWakes() {
        Simulation sim = mesh(2, 2).up();
        int fleet = 300;
        for (int i = 0; i < fleet; i++) {
            leaveDevice(sim, 0, "d/" + i);
            sim.node(2).client().publish("d/" + i, "first");
        }
        sim.slow(sim.select(2), sim.select(1), ofMillis(100));
        sim.node(0).kill();
        sim.await("the takeover", () -> sim.node(1).metric("nexusd_mqtt_sessions") == fleet);

        GrpcClient.Flood flood = sim.grpc(sim.node(2)).flood("d/" + (fleet - 1), 1000, 200);
        for (int i = 0; i < fleet - 1 && !flood.hasEnded(); i++) {
            wake(sim, 3, "d/" + i);
            sim.run(ofMillis(100));
        }

        assertThat(flood.accepted()).isEqualTo(1000);
    }

    @Test
    void shouldWaitForASubscriptionThatFinishesItsMessagesInADrain() {
        Simulation sim = mesh(2, 1).up();
        GrpcClient busy = sim.grpc(sim.node(0));
        busy.subscribe(
                Visits.named("index", "t").setAckMode(AckMode.ACK_EXPLICIT).setAckTimeoutMs(60_000));
        assertConfirmed(sim.node(2), "t");
        sim.node(0).drain();
        sim.run(ofSeconds(2));

        assertThat(sim.node(2).client().publish("t", "late").getSuccess()).isTrue();
        sim.node(2).vanish();
        sim.run(ofSeconds(20));
        busy.kill();

        GrpcSubscription index = sim.grpc(sim.node(1)).subscribe(Visits.named("index", "t"));
        sim.run(ofSeconds(60));
        assertThat(index.payloads()).containsExactly("open", "late");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop", "vanish"})
    void shouldTellANewSidecarOfTheSessionsOfTheOnlyServer(String how) {
        Simulation sim = withValve(mesh(1, 2).up(0, 1), 0);
        end(sim.node(0), how);
        sim.run(ofSeconds(30));

        sim.node(2).start();
        sim.run(ofSeconds(10));

        assertUnconfirmed(sim.node(2), "valve", "start a server");
        assertConfirmed(sim.node(2), "other");
        sim.up(0).awaitMesh();
        assertConfirmed(sim.node(2), "valve");
    }

    @ParameterizedTest(name = "{0} of node {1}, {2} s before")
    @CsvSource({"kill,0,0", "vanish,0,0", "kill,0,6", "vanish,3,0"})
    void shouldWaitForATakeoverOnANodeThatHasNeverMetTheHolder(String how, int holder, int seconds) {
        Simulation sim = withValve(mesh(2, 2).up(0, 1, 3), holder);
        sim.node(1).disk().setLatency(ofSeconds(2));
        end(sim.node(holder), how);
        sim.run(ofSeconds(seconds));

        sim.node(2).peers(1).start();
        sim.await("the start", sim.node(2)::isStarted);
        assertConfirmed(sim.node(2), "valve");
        sim.node(2).vanish();
        sim.node(1).disk().setLatency(ofMillis(1));

        assertOpens(sim, wake(sim, 1, "valve"));
    }

    @Test
    void shouldKnowTheSessionsOfAnAbsentServerFromItsMirrorAfterAPowerLoss() {
        Simulation sim = withValve(mesh(2, 1).up(), 0);
        sim.nodes().forEach(SimNode::vanish);

        sim.up(1, 2);

        assertUnconfirmed(sim.node(1), "valve", "'n0'");
        assertUnconfirmed(sim.node(2), "valve", "'n0'");
        assertConfirmed(sim.node(2), "other");
    }

    @Test
    void shouldContinueTheSessionsOfADismissedServerFromAnOutdatedMirror() {
        Simulation sim = withValve(mesh(2, 1).up(), 0);
        sim.nodes().forEach(SimNode::vanish);
        sim.up(1, 2).run(ofSeconds(30));

        dismiss(sim.node(1), "n0");

        assertConfirmed(sim.node(2), "valve");
        sim.node(2).vanish();
        assertOpens(sim, wake(sim, 1, "valve"));
    }

    @Test
    void shouldConfirmNothingForAServerWithoutAMirrorUntilItIsDismissed() {
        Simulation sim = withoutMirror();

        assertUnconfirmed(sim.node(2), "valve", "DismissNode");
        dismiss(sim.node(1), "n0");

        assertConfirmed(sim.node(2), "valve");
    }

    @Test
    void shouldRecognizeADirectoryThatReturnsUnderAnotherName() {
        Simulation sim = withValve(mesh(1, 1).up(), 0);
        sim.node(0).kill();

        sim.node(0).set("node.name", "renamed");
        sim.up(0).awaitMesh();

        assertConfirmed(sim.node(1), "valve");
    }

    @Test
    void shouldTellALateNodeOfATakeoverThatPrecedesARestart() {
        Simulation sim = withValve(mesh(2, 1).up(), 0);
        Fault pause = sim.node(2).pause();
        sim.node(0).kill();
        sim.run(ofSeconds(20));
        sim.node(1).kill();
        sim.node(1).start();
        sim.run(ofSeconds(20));

        pause.end();
        sim.run(ofSeconds(20));

        assertConfirmed(sim.node(2), "valve");
    }

    @Test
    void shouldConfirmNothingWhileASidecarAndItsKeeperAreAway() {
        Simulation sim = withValve(mesh(2, 2).up(0, 2, 3), 3);
        sim.up(1).awaitMesh();
        sim.select(0, 3).forEach(SimNode::vanish);
        sim.run(ofMinutes(6));

        assertUnconfirmed(sim.node(2), "valve", "'n3'");

        sim.up(0).run(ofSeconds(10));
        assertConfirmed(sim.node(2), "valve");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop"})
    void shouldFailOnlyThePublishesOfASessionForWhichNoServerHasMemory(String how) {
        Simulation sim = mesh(2, 1);
        // Its share of the disk leaves it no room for pages.
        sim.node(1).set("memory.limit-bytes", 32 << 20).set("data.max-bytes", 32 << 20);
        withValve(sim.up(), 0);
        for (String radar : GrpcClient.numbers(100, 106)) {
            leaveDevice(sim, 1, radar);
            sim.node(1).client().publish(radar, " ".repeat(450_000));
        }
        List<String> cameras = GrpcClient.numbers(0, 18);
        for (String camera : cameras) {
            leaveDevice(sim, 0, camera);
            sim.node(0).client().publish(camera, " ".repeat(450_000));
        }

        end(sim.node(0), how);
        sim.run(ofMinutes(6));

        assertThat(cameras.stream()
                        .flatMap(camera -> Stream.ofNullable(
                                catchThrowable(() -> sim.node(2).client().publish(camera, "x")))))
                .isNotEmpty()
                .hasSizeLessThan(cameras.size())
                .allSatisfy(failure -> assertThat(failure).hasMessageContainingAll("unconfirmed", "memory"));
        assertConfirmed(sim.node(2), "valve");
    }

    @Test
    void shouldConfirmNothingForASessionThatADrainLeavesOnItsOnlyDisk() {
        Simulation sim = mesh(2, 1).up();
        sim.node(1).disk().setFull(true);
        sim.run(ofSeconds(2));
        withValve(sim, 0);

        sim.node(0).stop();
        sim.node(1).disk().setFull(false);
        sim.run(ofSeconds(30));

        assertUnconfirmed(sim.node(2), "valve", "'n0'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop"})
    @ReleaseRun
    void shouldLetAPublishWaitForItsOwnSessionsAndNotForAllOfALongTakeover(String how) {
        Simulation sim = mesh(2, 1).up();
        int fleet = 1500;
        for (int i = 0; i < fleet; i++) {
            leaveDevice(sim, 0, "d" + i);
        }
        sim.run(ofSeconds(2));
        sim.node(1).disk().setLatency(ofMillis(1200));

        end(sim.node(0), how);
        List<String> last = List.of("d" + (fleet - 1), "d" + (fleet - 200));
        last.forEach(topic -> assertConfirmed(sim.node(2), topic));
        sim.node(2).vanish();

        sim.node(1).disk().setLatency(ofMillis(1));
        last.forEach(id -> assertOpens(sim, wake(sim, 1, id)));
    }
}
