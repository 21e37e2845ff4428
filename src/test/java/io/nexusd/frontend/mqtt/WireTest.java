package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import io.nexusd.telemetry.Meters;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** The answers that a client does not read. */
class WireTest {
    @Test
    void shouldCountEachFilterOfAnUnreadAnswer() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(1, 2));
        Wire wire = new Wire(
                new MqttNode(
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        new MqttMeters(new Meters(new SimpleMeterRegistry()))),
                channel);
        PacketWriter writer = new PacketWriter(wire);

        writer.unsubAck(1, Collections.nCopies(2000, Reason.NO_SUBSCRIPTION));
        assertThat(wire.isReading()).isTrue();
        writer.unsubAck(2, Collections.nCopies(2000, Reason.NO_SUBSCRIPTION));
        assertThat(wire.isReading()).isFalse();
        wire.flush();
        channel.finishAndReleaseAll();
    }
}
