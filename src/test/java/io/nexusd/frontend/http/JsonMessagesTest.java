package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonMessagesTest {
    private final JsonMessages encoder = new JsonMessages();

    /** An application that restores a message chooses its id, and must not get the content of another message with it. */
    @Test
    void shouldNotConfuseMessagesWithTheSameId() {
        assertThat(encoded("secret/a", "1")).contains("secret/a", "\"payload\":\"1\"");
        assertThat(encoded("public/a", "2"))
                .contains("public/a", "\"payload\":\"2\"")
                .doesNotContain("secret");
    }

    @Test
    void shouldAddTheExtentOfAGapToItsWarning() {
        JsonMessages.Named event =
                JsonMessages.encode(new StreamEvent.Other("", new Notice.Gap(Loss.NODE_LOST, "n1", 5, 9)));

        assertThat(event.name()).isEqualTo("backpressure_warning");
        assertThat(event.fields().getString("reason")).isEqualTo("gap");
        assertThat(event.fields().getJsonObject("gap"))
                .isEqualTo(JsonObject.of("reason", "node_lost", "source_node_id", "n1", "from_ms", 5L, "until_ms", 9L));
    }

    private String encoded(String topic, String payload) {
        Envelope envelope = new Envelope(
                "id", topic, Bytes.utf8(payload), "", 1, "n", false, "", 0, Map.of(), Envelope.expiry(0, 0));
        return encoder.encode(new StreamEvent.Message("e", envelope, Kind.LIVE, 0, 0), JsonMessages.Payload.AUTO);
    }
}
