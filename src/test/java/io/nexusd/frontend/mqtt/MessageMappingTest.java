package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.nexusd.model.JobHeaders;
import org.junit.jupiter.api.Test;

class MessageMappingTest {
    @Test
    void shouldReadTheNameOfAnOptionInAnyCase() {
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.UserProperty("Nexusd-Delay-Ms", "5"));

        assertThat(MessageMapping.toMesh("a", new byte[0], 1, false, properties, "")
                        .headers())
                .containsEntry(JobHeaders.DELAY_MS, "5")
                .doesNotContainKey("Nexusd-Delay-Ms");
    }
}
