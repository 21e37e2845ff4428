package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A publish that a stored session wants is confirmed when the disks of that session have it, whichever node took it. */
@Simulated
@LongRun
class RemoteCommitSimulationTest {
    /** Servers, followed by sidecars. */
    private static Simulation mesh(int servers, int sidecars) {
        return planned(servers, sidecars).up();
    }

    private static Simulation planned(int servers, int sidecars) {
        Simulation sim = new Simulation(1, servers + sidecars).set("mqtt.port", 1883);
        sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        sim.nodes().subList(servers, servers + sidecars).forEach(node -> node.set("node.role", "sidecar"));
        return sim;
    }

    private static SubscribeRequest.Builder durable() {
        return GrpcClient.awaiting("t").setDurable("index").setAcceptPositions(true);
    }

    private static void leaveDurable(Simulation sim, int node) {
        GrpcClient client = sim.grpc(sim.node(node));
        client.subscribe(durable());
        client.kill();
        sim.run(ofSeconds(2));
    }

    private static Duration timeOfPublish(Simulation sim, int node, String topic) {
        Duration begun = sim.now();
        assertThat(sim.node(node).client().publish(topic, "x").getSuccess()).isTrue();
        return sim.now().minus(begun);
    }

    private static void assertUnconfirmed(GrpcClient publisher, String payload) {
        assertThatThrownBy(() -> publisher.publish("t", payload))
                .hasMessageContainingAll("UNAVAILABLE", "unconfirmed", "'n0'");
    }

    @ParameterizedTest(name = "of a subscription on node {0}")
    @ValueSource(ints = {0, 3})
    void shouldKeepWhatWasConfirmedRightBeforeAPowerLoss(int home) {
        Simulation sim = mesh(2, 2);
        leaveDurable(sim, home);
        sim.select(0, 1).forEach(server -> server.disk().setLatency(ofMillis(50)));
        sim.slow(sim.select(2), sim.select(0, 1, 3), ofMillis(100));

        sim.node(2).client().publishNumbers("t", 0, 5);
        sim.nodes().forEach(SimNode::vanish);
        sim.heal();
        sim.up(0, 1);

        assertThat(sim.grpc(sim.node(1)).subscribe(durable()).awaitMessages(5).payloads())
                .isEqualTo(numbers(0, 5));
    }

    /** The former holder waits for the takeover of the new one, which must not wait for the former holder in turn. */
    @ParameterizedTest(name = "full mesh up to {0} nodes")
    @ValueSource(ints = {32, 2})
    void shouldConfirmAgainWhenTheNewHolderOfASessionIsKilledBeforeItHasReadTheLogs(int fullMeshLimit) {
        Simulation sim = new Simulation(1, 4)
                .set("data.dir", "data")
                .set("mesh.full-mesh-limit", fullMeshLimit)
                .up();
        sim.node(2).client().publish("t", "before");
        leaveDurable(sim, 0);
        sim.slow(sim.select(2), sim.select(1), ofMillis(800));
        sim.grpc(sim.node(1)).trySubscribe(durable());
        sim.run(ofMillis(300));

        sim.node(1).kill();
        sim.heal();
        sim.up(1).run(ofSeconds(10));

        sim.node(2).client().publishNumbers("t", 0, 5);
        assertThat(sim.grpc(sim.node(3)).subscribe(durable()).awaitMessages(5).payloads())
                .isEqualTo(numbers(0, 5));
    }

    @Test
    void shouldKeepThatForADeviceToo() {
        Simulation sim = mesh(1, 1);
        MqttDevice absent = sim.mqtt(0);
        absent.connect("valve");
        absent.subscribe("t");
        absent.disconnect();
        MqttDevice sensor = sim.mqtt(1);
        sensor.connect("sensor");
        sim.run(ofSeconds(2));
        sim.node(0).disk().setLatency(ofMillis(200));

        sensor.publish("t", "open");
        sim.nodes().forEach(SimNode::vanish);
        sim.up(0);

        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve");
        sim.untilAsserted(() -> assertThat(valve.texts()).containsExactly("open"));
    }

    @Test
    void shouldLetOtherTopicsWaitForNoDisk() {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);
        GrpcSubscription plain = sim.grpc(sim.node(0)).subscribe(GrpcClient.awaiting("other"));
        sim.node(0).disk().setLatency(ofSeconds(2));
        sim.grpc(sim.node(1)).flood("t", 200, 100);
        sim.run(ofMillis(500));

        Duration begun = sim.now();
        timeOfPublish(sim, 1, "other");
        plain.awaitMessages(1);

        assertThat(sim.now().minus(begun)).isLessThan(ofSeconds(1));
        assertThat(timeOfPublish(sim, 1, "t")).isGreaterThanOrEqualTo(ofSeconds(2));
    }

    @Test
    void shouldWaitNoLongerWhenTheSessionHasEnded() {
        Simulation sim = mesh(1, 1);
        MqttDevice device = sim.mqtt(0);
        device.connect("valve");
        device.subscribe("t");
        device.disconnect();
        sim.run(ofSeconds(1));
        sim.mqtt(0).connect(MqttDevice.session("valve", Duration.ZERO).cleanSession(true));
        sim.run(ofSeconds(2));

        sim.node(0).kill();

        timeOfPublish(sim, 1, "t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop", "vanish"})
    void shouldReportAPublishAsUnconfirmedWhileNoServerIsInReach(String how) {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);
        GrpcSubscription live = sim.grpc(sim.node(1)).subscribe(GrpcClient.awaiting("t"));
        GrpcClient publisher = sim.node(1).client();

        switch (how) {
            case "kill" -> sim.node(0).kill();
            case "stop" -> sim.node(0).stop();
            default -> sim.node(0).vanish();
        }
        assertUnconfirmed(publisher, "0");
        sim.run(ofSeconds(40));
        assertUnconfirmed(publisher, "1");
        assertThat(publisher.publish("other", "x").getSuccess()).isTrue();
        assertThat(live.awaitMessages(2).payloads()).isEqualTo(numbers(0, 2));

        sim.up(0).awaitMesh();
        sim.run(ofSeconds(2));
        timeOfPublish(sim, 1, "t");
    }

    @Test
    void shouldSoonConfirmAgainIfNoDiskCanReturnWithTheSession() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", 1883).up();
        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve");
        valve.subscribe("t");
        valve.disconnect();
        sim.run(ofSeconds(2));

        sim.node(0).kill();
        sim.run(ofSeconds(40));

        assertThat(sim.node(1).client().publish("t", "x").getSuccess()).isTrue();
    }

    @Test
    void shouldSilenceNoDeviceOfVersion3Meanwhile() {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);
        MqttDevice sensor = sim.mqtt(1);
        sensor.connect(
                MqttDevice.session("sensor", Duration.ZERO).cleanSession(true).protocolVersion(MqttVersion.MQTT_3_1_1));
        sim.node(0).kill();

        assertThat(sensor.publish("t", "open").fixedHeader().messageType()).isEqualTo(MqttMessageType.PUBACK);
        assertThat(sensor.isOpen()).isTrue();
    }

    @Test
    void shouldReportAPublishAsUnconfirmedWhileTheDiskOfTheSessionFails() {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);

        sim.node(0).disk().setFailing(true);
        assertUnconfirmed(sim.node(1).client(), "0");

        sim.node(0).disk().setFailing(false);
        sim.run(ofSeconds(10));
        timeOfPublish(sim, 1, "t");
    }

    @ParameterizedTest(name = "{0} of node {1}")
    @CsvSource({"kill,0", "vanish,0", "pause,0", "drain,0", "kill,3", "vanish,3", "drain,3"})
    void shouldKeepWhatIsConfirmedDuringATakeoverWhenThePublishersNodeIsKilled(String how, int home) {
        Simulation sim = mesh(2, 2);
        leaveDurable(sim, home);
        timeOfPublish(sim, 2, "t");
        sim.select(0, 1).forEach(server -> server.disk().setLatency(ofMillis(200)));
        switch (how) {
            case "kill" -> sim.node(home).kill();
            case "vanish" -> sim.node(home).vanish();
            case "pause" -> sim.node(home).pause();
            default -> {
                sim.node(home).drain();
                sim.run(ofMillis(100));
            }
        }

        timeOfPublish(sim, 2, "t");
        sim.node(2).vanish();

        GrpcSubscription index = sim.grpc(sim.node(1)).subscribe(durable());
        sim.run(ofSeconds(60));
        assertThat(index.payloads()).containsExactly("x", "x");
    }

    @ParameterizedTest(name = "through node {0}")
    @ValueSource(ints = {2, 3})
    void shouldFailNoPublishInARollout(int node) {
        Simulation sim = mesh(3, 1);
        leaveDurable(sim, 0);
        GrpcClient.Flood flood = sim.grpc(sim.node(node)).flood("t", 3000, 1000);

        for (int server : List.of(0, 1, 0)) {
            sim.node(server).stop();
            sim.up(server).awaitMesh();
        }

        sim.await("all answers", flood::hasEnded);
        assertThat(flood.accepted()).isEqualTo(3000);
        assertThat(sim.grpc(sim.node(1))
                        .subscribe(durable())
                        .awaitMessages(3000)
                        .payloads())
                .hasSize(3000);
    }

    @Test
    void shouldWaitOnceForAServerWithoutAMirrorAndKeepTheMessagesInTheLog() {
        Simulation sim = mesh(2, 1);
        leaveDurable(sim, 0);
        sim.node(0).kill();
        sim.node(1).loseDisk();
        sim.up(1);
        sim.run(ofSeconds(10));

        assertUnconfirmed(sim.node(2).client(), "0");
        Duration begun = sim.now();
        assertUnconfirmed(sim.node(2).client(), "1");
        assertThat(sim.now().minus(begun)).isLessThan(ofMillis(100));
        sim.run(ofMinutes(3));
        sim.up(0).awaitMesh();
        sim.run(ofSeconds(5));

        timeOfPublish(sim, 2, "t");
        GrpcSubscription index = sim.grpc(sim.node(0)).subscribe(durable());
        sim.run(ofSeconds(5));
        assertThat(index.payloads()).containsExactly("0", "1", "x");
    }

    /** Leaves node 2 without a link to node 0. */
    private static Fault breakLink(Simulation sim) {
        Fault fault = sim.blockDials(sim.select(2), sim.select(0));
        sim.resetConnections(sim.node(2), sim.node(0));
        sim.run(ofMillis(100));
        return fault;
    }

    @Test
    void shouldConfirmWhatALinkHasDroppedOnlyWhenTheSessionsHaveReadItFromTheLog() {
        Simulation sim = planned(2, 1).set("mesh.outbound-queue-limit", 100).up();
        // So many sessions need several round trips to read the log.
        List<String> ids = numbers(0, 60);
        for (String id : ids) {
            MqttDevice device = sim.mqtt(0);
            device.connect(id);
            device.subscribe("t");
            device.disconnect();
        }
        sim.run(ofSeconds(2));
        sim.slow(sim.select(2), sim.select(0), ofMillis(50));
        Fault broken = breakLink(sim);
        GrpcClient.Flood flood = sim.grpc(sim.node(2)).flood("t", 150, 1000);
        sim.run(ofMillis(500));

        broken.end();
        sim.awaitClosely("all answers", flood::hasEnded);
        assertThat(sim.node(2).log()).anyMatch(line -> line.contains("outbound queue is full"));
        sim.node(2).vanish();

        assertThat(flood.accepted()).isEqualTo(150);
        List<MqttDevice> fleet = ids.stream().map(id -> sim.mqtt(0)).toList();
        IntStream.range(0, ids.size()).forEach(i -> fleet.get(i).connect(ids.get(i)));
        sim.run(ofSeconds(60));
        assertThat(fleet.stream().map(device -> device.texts().size()).distinct())
                .containsExactly(150);
    }

    @ParameterizedTest(name = "a log of {0} bytes")
    @ValueSource(ints = {0, 2048})
    void shouldNotConfirmWhatALinkHasDroppedAndTheLogHasEvicted(int logBytes) {
        Simulation sim = planned(2, 1)
                .set("mesh.outbound-queue-limit", 20)
                .set("history.log-bytes", logBytes)
                .up();
        leaveDurable(sim, 0);
        MqttDevice sensor = sim.mqtt(2);
        sensor.connect("sensor");
        breakLink(sim).endAfter(ofSeconds(1));

        for (int id = 1; id <= 100; id++) {
            sensor.send(MqttDevice.message("t", String.valueOf(id), 1, id).build());
        }
        sim.await("all answers", () -> sensor.packets(MqttMessageType.PUBACK).size() == 100);

        List<String> confirmed = sensor.packets(MqttMessageType.PUBACK).stream()
                .map(packet -> (MqttPubReplyMessageVariableHeader) packet.variableHeader())
                .filter(answer -> answer.reasonCode() == 0)
                .map(answer -> String.valueOf(answer.messageId()))
                .toList();
        GrpcSubscription index = sim.grpc(sim.node(0)).subscribe(durable());
        sim.run(ofSeconds(5));
        assertThat(index.payloads()).hasSizeBetween(1, 99).containsAll(confirmed);
        timeOfPublish(sim, 2, "t");
    }

    @Test
    void shouldConfirmTheNextPublishAfterOneThatHasExpiredOnItsWay() {
        Simulation sim = mesh(2, 1);
        leaveDurable(sim, 0);
        GrpcClient publisher = sim.node(2).client();
        breakLink(sim).endAfter(ofSeconds(1));

        var _ = catchThrowable(
                () -> publisher.publish(GrpcClient.message("t", "0").setTtlMs(200)));
        sim.run(ofSeconds(10));

        timeOfPublish(sim, 2, "t");
    }

    @Test
    void shouldConfirmTheNextPublishAfterOneThatALinkHasDropped() {
        Simulation sim = planned(2, 1)
                .set("mesh.outbound-queue-limit", 20)
                .set("delivery.backpressure-policy", "drop-newest")
                .up();
        leaveDurable(sim, 0);
        breakLink(sim).endAfter(ofSeconds(1));

        GrpcClient.Flood flood = sim.grpc(sim.node(2)).flood("t", 30, 1000);
        sim.await("all answers", flood::hasEnded);
        sim.run(ofSeconds(10));

        timeOfPublish(sim, 2, "t");
    }

    @Test
    void shouldNotWaitForAMessageThatHasExpiredOnItsWay() {
        Simulation sim = mesh(2, 1);
        leaveDurable(sim, 0);
        GrpcClient publisher = sim.node(2).client();
        breakLink(sim).endAfter(ofSeconds(1));
        Duration begun = sim.now();

        publisher.publish(GrpcClient.message("t", "0").setTtlMs(200));

        assertThat(sim.now().minus(begun)).isLessThan(ofSeconds(5));
    }

    @Test
    void shouldReportAPublishWithReceiptsAsUnconfirmedWhileNoServerIsInReach() {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);
        sim.node(0).kill();
        sim.run(ofSeconds(40));

        assertThatThrownBy(() -> sim.node(1)
                        .client()
                        .publish(GrpcClient.message("t", "0").setWaitFor(WaitFor.WAIT_DELIVERED)))
                .hasMessageContainingAll("UNAVAILABLE", "unconfirmed", "'n0'");
    }

    @Test
    void shouldShowOperatorsNoMark() {
        Simulation sim = mesh(1, 1);
        leaveDurable(sim, 0);

        assertThat(sim.node(1).view("/peerz").encode()).contains("\"t\"").doesNotContain("$stored");
        assertThat(sim.node(0).metric("nexusd_active_topics")).isEqualTo(1);
    }

    @ParameterizedTest(name = "through node {0}")
    @ValueSource(ints = {1, 2})
    void shouldReportAPublishAsUnconfirmedWhileASidecarHasItsSessionOnlyInMemory(int node) {
        Simulation sim = mesh(1, 2);
        GrpcSubscription index = sim.grpc(sim.node(1)).subscribe(durable());
        MqttDevice sensor = sim.mqtt(node);
        sensor.connect(
                MqttDevice.session("sensor", Duration.ZERO).cleanSession(true).protocolVersion(MqttVersion.MQTT_3_1_1));
        sim.node(0).kill();
        sim.run(ofSeconds(10));

        assertThatThrownBy(() -> sim.node(node).client().publish("t", "0"))
                .hasMessageContainingAll("UNAVAILABLE", "unconfirmed", "start a server");
        assertThat(sensor.publish("t", "1").fixedHeader().messageType()).isEqualTo(MqttMessageType.PUBACK);
        timeOfPublish(sim, node, "other");

        assertThat(index.awaitMessages(2).payloads()).isEqualTo(numbers(0, 2));
        assertThat(sensor.isOpen()).isTrue();
        sim.up(0).awaitMesh();
        sim.run(ofSeconds(2));
        timeOfPublish(sim, node, "t");
    }
}
