package io.nexusd.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Creates received messages for tests. */
final class ReceivedMessages {
    private ReceivedMessages() {}

    static ReceivedMessage live(String topic, String id, long sequence) {
        return of(ReceivedMessage.Kind.LIVE, topic, id, sequence);
    }

    static ReceivedMessage of(ReceivedMessage.Kind kind, String topic, String id, long sequence) {
        return new ReceivedMessage(
                kind,
                new MessageFields(
                        id,
                        topic,
                        id.getBytes(StandardCharsets.UTF_8),
                        "",
                        1,
                        "node",
                        "",
                        Map.of(),
                        0,
                        0,
                        false,
                        0,
                        sequence),
                Acknowledger.NONE);
    }

    static ReceivedMessage of(Message message) {
        return new ReceivedMessage(
                ReceivedMessage.Kind.LIVE,
                new MessageFields(
                        "id",
                        message.topic(),
                        message.payload(),
                        message.contentType(),
                        1,
                        "node",
                        message.correlationId(),
                        message.headers(),
                        0,
                        0,
                        message.isRetained(),
                        message.ttlMs(),
                        0),
                Acknowledger.NONE);
    }
}
