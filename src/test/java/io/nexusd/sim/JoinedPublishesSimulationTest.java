package io.nexusd.sim;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The publishes of different clients that a node reads in one turn. */
@Simulated
class JoinedPublishesSimulationTest {
    @ParameterizedTest
    @ValueSource(strings = {"job", "retained", "session/0", "session/1"})
    void shouldConfirmPlainPublishesWhileOthersWaitForADisk(String topic) {
        Simulation sim = new Simulation(1, 2)
                .set("mqtt.port", 1883)
                .set("data.dir", "data")
                .declare("workers", "job")
                .up();
        for (int node = 0; node < 2; node++) {
            MqttDevice stored = sim.mqtt(node);
            stored.connect("stored" + node);
            stored.subscribe("session/" + node);
        }
        GrpcSubscription subscriber = sim.node(1).client().subscribe("plain");
        List<MqttDevice> devices = IntStream.range(0, 4)
                .mapToObj(i -> connected(sim, "device" + i))
                .toList();
        List<MqttDevice> waiting = List.of(devices.get(0), devices.get(2));
        List<MqttDevice> plain = List.of(devices.get(1), devices.get(3));
        sim.run(ofSeconds(2));

        sim.nodes().forEach(node -> node.disk().stall());
        Fault pause = sim.node(0).pause();
        for (MqttDevice device : devices) {
            device.send(MqttDevice.message(plain.contains(device) ? "plain" : topic, "x", 1, 1)
                    .retained(waiting.contains(device) && "retained".equals(topic))
                    .build());
            sim.run(ofMillis(5));
        }
        pause.end();
        sim.run(ofMillis(500));

        assertThat(subscriber.payloads()).hasSize(2);
        plain.forEach(JoinedPublishesSimulationTest::assertConfirmed);
        waiting.forEach(device -> assertThat(device.packets(PUBACK)).isEmpty());

        sim.nodes().forEach(node -> node.disk().resume());
        sim.untilAsserted(() -> waiting.forEach(JoinedPublishesSimulationTest::assertConfirmed));
    }

    private static MqttDevice connected(Simulation sim, String clientId) {
        MqttDevice device = sim.mqtt(0);
        device.connect(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .cleanSession(true));
        return device;
    }

    private static void assertConfirmed(MqttDevice device) {
        assertThat(device.packets(PUBACK))
                .extracting(packet -> ((MqttPubReplyMessageVariableHeader) packet.variableHeader()).reasonCode())
                .containsExactly((byte) 0);
    }
}
