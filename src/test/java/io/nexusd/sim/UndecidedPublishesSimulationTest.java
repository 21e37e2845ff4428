package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session changes its node, or that node is killed, while a QoS 2 packet of its client has no answer. */
@Simulated
class UndecidedPublishesSimulationTest {
    private static Simulation mesh() {
        return new Simulation(1, 3).set("mqtt.port", 1883).set("data.dir", "data");
    }

    private static MqttDevice subscribed(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        device.connect(id);
        device.subscribe(id);
        sim.run(ofSeconds(2));
        return device;
    }

    private static MqttMessage publish(String topic) {
        return MqttDevice.message(topic, "for " + topic, 2, 7).build();
    }

    @Test
    void shouldMoveTwoSessionsThatPublishToEachOther() {
        Simulation sim = mesh().up();
        MqttDevice a = subscribed(sim, 0, "a");
        MqttDevice b = subscribed(sim, 1, "b");
        List<MqttDevice> moved = List.of(sim.mqtt(2), sim.mqtt(2));
        sim.slow(sim.select(0), sim.select(1), ofMillis(200));
        sim.slow(sim.select(1), sim.select(0), ofMillis(200));
        a.send(publish("b"));
        b.send(publish("a"));
        sim.run(ofMillis(20));

        moved.get(0).send(MqttDevice.session("a", ofHours(1)).build());
        moved.get(1).send(MqttDevice.session("b", ofHours(1)).build());
        sim.run(ofSeconds(4));

        assertThat(moved).allMatch(device -> device.isOpen() && device.texts().size() == 1);
        moved.get(0).exchange(publish("b"), MqttMessageType.PUBREC);
        moved.get(1).exchange(publish("a"), MqttMessageType.PUBREC);
        sim.run(ofSeconds(2));
        assertThat(moved).map(MqttDevice::texts).containsExactly(List.of("for a"), List.of("for b"));
    }

    @Test
    void shouldPublishOnceIfADrainMeetsASlowJob() {
        Simulation sim = mesh().declare("g", "t").up();
        GrpcSubscription live = sim.node(2).client().subscribe(GrpcClient.awaiting("t"));
        MqttDevice first = subscribed(sim, 0, "a");
        sim.select(1, 2).forEach(node -> node.disk().setLatency(ofMillis(600)));
        first.send(publish("t"));
        sim.run(ofMillis(20));

        sim.node(0).stop();

        MqttDevice second = sim.mqtt(1);
        assertThat(second.connect("a").isSessionPresent()).isTrue();
        second.exchange(publish("t"), MqttMessageType.PUBREC);
        sim.run(ofSeconds(2));
        assertThat(live.payloads()).containsExactly("for t");
    }

    @ParameterizedTest(name = "with a session on another node: {0}")
    @ValueSource(booleans = {false, true})
    void shouldStoreAPacketIdWithTheLocalCopyOnlyIfNoOtherNodeIsAwaited(boolean hasRemote) {
        Simulation sim = mesh().up();
        subscribed(sim, 0, "t").disconnect();
        MqttDevice remote = subscribed(sim, 1, "remote");
        remote.subscribe(hasRemote ? "t" : "other");
        sim.node(2).client().subscribe(GrpcClient.awaiting("t"));
        MqttDevice first = subscribed(sim, 0, "a");
        sim.cut(sim.select(0), sim.select(1, 2));
        first.send(publish("t"));
        sim.run(ofMillis(200));

        sim.nodes().forEach(SimNode::kill);
        sim.heal();
        sim.up().run(ofSeconds(10));
        MqttDevice second = sim.mqtt(0);
        assertThat(second.connect("a").isSessionPresent()).isTrue();
        second.exchange(publish("t"), MqttMessageType.PUBREC);
        MqttDevice local = sim.mqtt(0);
        local.connect("t");
        MqttDevice returned = sim.mqtt(1);
        returned.connect("remote");
        sim.run(ofSeconds(5));

        if (hasRemote) {
            assertThat(returned.texts()).contains("for t");
            assertThat(local.texts()).contains("for t");
        } else {
            assertThat(local.texts()).containsExactly("for t");
        }
    }

    @Test
    void shouldStoreNoPacketIdBeforeItsJob() {
        Simulation sim = mesh().declare("g", "t").up();
        subscribed(sim, 0, "t").disconnect();
        MqttDevice first = subscribed(sim, 0, "a");
        sim.select(1, 2).forEach(node -> node.disk().setLatency(ofMillis(600)));
        first.send(publish("t"));
        sim.run(ofMillis(200));
        assertThat(first.packets(MqttMessageType.PUBREC)).isEmpty();

        sim.nodes().forEach(SimNode::kill);
        sim.up().run(ofSeconds(10));
        GrpcSubscription live = sim.node(0).client().subscribe(GrpcClient.awaiting("t"));
        MqttDevice second = sim.mqtt(0);
        assertThat(second.connect("a").isSessionPresent()).isTrue();
        second.exchange(publish("t"), MqttMessageType.PUBREC);

        // The job was unconfirmed, so the repetition is a new message.
        sim.untilAsserted(() -> assertThat(live.payloads()).containsExactly("for t"));
    }
}
