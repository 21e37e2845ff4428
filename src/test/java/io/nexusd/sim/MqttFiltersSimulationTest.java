package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.nexusd.sim.load.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Filters of MQTT clients that overlap, or are wider than their rights. */
@Simulated
class MqttFiltersSimulationTest {
    private static MqttProperties property(int type, int value) {
        MqttProperties properties = new MqttProperties();
        properties.add(new IntegerProperty(type, value));
        return properties;
    }

    @Test
    void shouldWithholdDeniedMessagesOfAWideFilter(@TempDir Path directory) throws IOException {
        Path rules = Files.writeString(directory.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], deny: [subscribe], topics: ['home/alarm/#']}
                  - {who: [anonymous], allow: [subscribe], topics: ['home/#']}
                  - {who: [anonymous], allow: [publish, retain], topics: ['#']}
                """);
        Simulation sim = new Simulation(1, 1).set("mqtt.port", 1883).set("acl.file", rules);
        sim.applicationNetwork = "127.";
        GrpcClient client = sim.up().node(0).client();
        List<String> topics = List.of("home/alarm/code", "home/light", "office/light");
        topics.forEach(topic ->
                client.publish(GrpcClient.message(topic, "kept " + topic).setRetain(true)));
        MqttDevice device = sim.mqtt(0);
        device.connect("device");
        device.subscribe("#");
        topics.forEach(topic -> client.publish(topic, topic));
        sim.run(ofSeconds(1));

        assertThat(device.texts()).containsExactly("kept home/light", "home/light");
        for (String refused : List.of("office/#", "home/alarm/+", "$share/g/#")) {
            assertThat(((MqttSubAckMessage) device.subscribe(refused)).payload().reasonCodes())
                    .containsExactly(0x80);
        }
    }

    @Test
    void shouldSendOnePacketForEachIdentifierToAClientLikeNodeRed() {
        Simulation sim = new Simulation(2, 1).set("mqtt.port", 1883).up();
        MqttDevice device = sim.mqtt(0);
        device.connect(MqttDevice.session("red", ofSeconds(0))
                .properties(property(MqttProperties.REQUEST_RESPONSE_INFORMATION, 1)));
        for (int id = 1; id <= 2; id++) {
            device.exchange(
                    MqttMessageBuilders.subscribe()
                            .messageId(id)
                            .addSubscription(MqttQoS.AT_LEAST_ONCE, id == 1 ? "home/switch" : "home/#")
                            .properties(property(MqttProperties.SUBSCRIPTION_IDENTIFIER, id))
                            .build(),
                    MqttMessageType.SUBACK);
        }
        sim.node(0).client().publish("home/switch", "on");
        sim.run(ofSeconds(1));

        assertThat(device.packets(MqttMessageType.PUBLISH))
                .map(packet -> ((MqttPublishMessage) packet)
                        .variableHeader().properties().getProperties(MqttProperties.SUBSCRIPTION_IDENTIFIER).stream()
                                .map(id -> String.valueOf(id.value()))
                                .toList())
                .containsExactly(List.of("1"), List.of("2"));
    }
}
