package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.MessageIds;
import io.nexusd.model.PresentValues;
import java.util.Map;

/** Retained messages and present values for tests. */
final class TestValues {
    private TestValues() {}

    static Envelope message(String topic, long timestampMs) {
        return sized(topic, timestampMs, 1024);
    }

    /** A message that takes exactly this much memory, which has to be a multiple of eight. */
    static Envelope sized(String topic, long timestampMs, int memoryBytes) {
        int overhead = withPayload(topic, timestampMs, memoryBytes).memoryBytes() - memoryBytes;
        Envelope message = withPayload(topic, timestampMs, memoryBytes - overhead);
        assertThat(message.memoryBytes()).isEqualTo(memoryBytes);
        return message;
    }

    static Envelope withPayload(String topic, long timestampMs, int payloadBytes) {
        return Envelopes.unencoded(
                Envelopes.of(topic + timestampMs, topic, "x".repeat(payloadBytes), timestampMs, Envelope.NEVER));
    }

    /** The value of a client at a host. Without a payload, it is the request to withdraw that value. */
    static Envelope present(String host, String client, String topic, String payload, long timestampMs) {
        String id = PresentValues.valueId(new MessageIds().next(timestampMs));
        return new Envelope(
                id,
                topic,
                Bytes.utf8(payload),
                "",
                timestampMs,
                host,
                true,
                "",
                0,
                Map.of(PresentValues.HOLDER_ID, client),
                Envelope.NEVER);
    }
}
