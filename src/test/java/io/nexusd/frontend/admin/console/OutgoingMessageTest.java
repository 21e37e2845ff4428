package io.nexusd.frontend.admin.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.views.PublishBody;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutgoingMessageTest {
    @Test
    void shouldReadAllFields() {
        PublishBody message = OutgoingMessage.of(Buffer.buffer("""
                {"topic": "a/b", "text": "21 °C", "content_type": "text/plain", "retain": true, "ttl_ms": 60000,
                 "correlation_id": "7", "headers": {"unit": "C"}, "wait_ms": 100}
                """));
        assertThat(message.getTopic()).isEqualTo("a/b");
        assertThat(OutgoingMessage.payload(message).toUtf8String()).isEqualTo("21 °C");
        assertThat(message.getContentType()).isEqualTo("text/plain");
        assertThat(message.getRetain()).isTrue();
        assertThat(message.getTtlMs()).isEqualTo(60_000);
        assertThat(message.getCorrelationId()).isEqualTo("7");
        assertThat(message.getHeadersMap()).isEqualTo(Map.of("unit", "C"));
        assertThat(message.getWaitMs()).isEqualTo(100);
    }

    @Test
    void shouldReadABinaryPayload() {
        PublishBody message = OutgoingMessage.of(Buffer.buffer("{\"topic\": \"a\", \"payload\": \"AP8=\"}"));
        assertThat(OutgoingMessage.payload(message).size()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                          | not a JSON object",
                "[1]                                         | not a JSON object",
                "{\"topic\": \"a\"                           | not a JSON object",
                "{}                                          | no topic",
                "{\"topic\": 7}                              | field 'topic' must be a string",
                "{\"topic\": \"a\", \"tpic\": 1}             | field 'tpic' is unknown",
                "{\"topic\": \"a\", \"text\":\"\", \"payload\":\"\"} | both text and payload",
                "{\"topic\": \"a\", \"payload\": \"*\"}      | not in Base64",
                "{\"topic\": \"a\", \"retain\": \"yes\"}     | field 'retain' must be true or false",
                "{\"topic\": \"a\", \"ttl_ms\": -1}          | ttl_ms is -1",
                "{\"topic\": \"a\", \"ttl_ms\": 1.5}         | field 'ttl_ms' must be an integer",
                "{\"topic\": \"a\", \"wait_ms\": 60001}      | wait_ms is 60001",
                "{\"topic\": \"a\", \"headers\": {\"b\": 1}} | field 'headers.b' must be a string",
                "{\"topic\": \"\\ud800\"}                    | surrogate"
            })
    void shouldNameTheFieldThatBreaksARule(String body, String problem) {
        assertThatThrownBy(() -> OutgoingMessage.payload(OutgoingMessage.of(Buffer.buffer(body))))
                .isInstanceOfSatisfying(
                        GrpcStatusException.class,
                        e -> assertThat(ApiException.of(e).status()).isEqualTo(400))
                .hasMessageContaining(problem);
    }
}
