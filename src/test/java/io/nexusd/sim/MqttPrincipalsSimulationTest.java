package io.nexusd.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.nexusd.sim.load.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A principal asks for the MQTT client id of another, whose session is on the first node and has a message. */
@Simulated
class MqttPrincipalsSimulationTest {
    private static final String ID = "device";

    private static Simulation withSessionOf(MqttMessageBuilders.ConnectBuilder owner)
            throws IOException, NoSuchAlgorithmException {
        StringBuilder tokens = new StringBuilder();
        for (String name : List.of("owner", "stranger")) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(token(name));
            tokens.append(name + ": [sha256:" + HexFormat.of().formatHex(hash) + "]\n");
        }
        Path file = Files.createDirectories(Path.of("target", "simulation")).resolve("mqtt-tokens.yaml");
        Simulation sim = new Simulation(1, 4)
                .set("mqtt.port", 1883)
                .set("auth.tokens", Files.writeString(file, tokens).toAbsolutePath())
                .set("auth.tokens-in-clear", "always")
                .up();
        MqttDevice device = sim.mqtt(0);
        device.connect(owner);
        device.subscribe("cmd");
        device.disconnect();
        sim.node(0).client().publish("cmd", "private");
        sim.run(ofSeconds(1));
        return sim;
    }

    private static byte[] token(String name) {
        return ("the-token-of-the-" + name).getBytes(UTF_8);
    }

    private static MqttMessageBuilders.ConnectBuilder as(String name) {
        return MqttDevice.session(ID, ofHours(1)).username(name).password(token(name));
    }

    @Test
    void shouldRefuseItOnEveryNode() throws IOException, NoSuchAlgorithmException {
        Simulation sim = withSessionOf(as("owner"));
        for (int node = 0; node < 4; node++) {
            assertThat(sim.mqtt(node).connect(as("stranger")).connectReturnCode())
                    .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_NOT_AUTHORIZED_5);
        }

        MqttDevice owner = sim.mqtt(0);
        assertThat(owner.connect(as("owner")).isSessionPresent()).isTrue();
        sim.run(ofSeconds(1));
        assertThat(owner.texts()).containsExactly("private");
    }

    @Test
    void shouldGiveItTheIdOfAnAnonymousClientWithoutTheMessages() throws IOException, NoSuchAlgorithmException {
        Simulation sim = withSessionOf(MqttDevice.session(ID, ofHours(1)));
        MqttDevice stranger = sim.mqtt(2);

        assertThat(stranger.connect(as("stranger")).connectReturnCode())
                .isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        sim.run(ofSeconds(3));
        assertThat(stranger.texts()).isEmpty();
        assertThat(sim.nodes().stream().map(node -> (int) node.metric("nexusd_mqtt_sessions")))
                .containsExactly(0, 0, 1, 0);
    }
}
