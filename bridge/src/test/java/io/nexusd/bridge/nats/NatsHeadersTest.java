package io.nexusd.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import io.nats.client.support.IncomingHeadersProcessor;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NatsHeadersTest {
    private final NatsHeaders headers = new NatsHeaders();

    /** Reads the headers as the client library of NATS does. */
    private Headers read() {
        byte[] encoded = headers.getSerialized();
        assertThat(encoded).hasSize(headers.serializedLength());
        return new IncomingHeadersProcessor(encoded).getHeaders();
    }

    private Map<String, String> data() {
        return NatsHeaders.parse(read().getSerialized()).data();
    }

    @Test
    void shouldBeReadableForOtherClients() throws Exception {
        headers.append("unit", "C");
        headers.append("nexusd-topic", "sensors/kitchen: 1");
        headers.append("empty", "");

        Headers read = read();
        assertThat(read.getFirst("unit")).isEqualTo("C");
        assertThat(read.getFirst("nexusd-topic")).isEqualTo("sensors/kitchen: 1");
        assertThat(read.getFirst("empty")).isEmpty();
        assertThat(read.size()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"café/1+1=2 *%41", "two\r\nlines", " spaces ", "\u0000", "😀", "UTF-8''caf%C3%A9", "a+b"})
    void shouldKeepEveryValue(String value) throws Exception {
        headers.append("unit", value);
        headers.append("next", "1");

        assertThat(data()).containsEntry("unit", value).containsEntry("next", "1");
    }

    @Test
    void shouldWriteOtherCharactersInAStandardForm() throws Exception {
        headers.append("nexusd-topic", "café/1 2");

        assertThat(new String(headers.getSerialized(), StandardCharsets.US_ASCII))
                .isEqualTo("NATS/1.0\r\nnexusd-topic*:UTF-8''caf%C3%A9%2F1%202\r\n\r\n");
    }

    @Test
    void shouldHoldMoreThanItsInitialMemory() throws Exception {
        String value = "x".repeat(1000);
        for (int i = 0; i < 20; i++) {
            headers.append("name-" + i, value);
        }
        assertThat(read().getFirst("name-19")).isEqualTo(value);
    }

    @Test
    void shouldLeaveOutTheHeadersOfNatsItself() throws Exception {
        headers.append("Nats-Msg-Id", "1");
        headers.append("unit", "C");

        assertThat(data()).containsOnlyKeys("unit");
        assertThat(NatsHeaders.parse(new byte[0]).data()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "two words",
                "a:b",
                "größe",
                "a\n",
                "Nats-Rollup",
                "X-Nats-Rollup",
                "KV-Operation",
                "nexusd-key",
                "a*",
                "nexusd-header-a"
            })
    void shouldKeepEveryNameAsData(String name) {
        headers.appendData(name, "UTF-8''Nats-Rollup: all");

        assertThat(headers.getSerialized()).asString().doesNotContain("Nats-", "KV-Operation");
        assertThat(data()).containsOnly(Map.entry(name, "UTF-8''Nats-Rollup: all"));
    }

    @Test
    void shouldLeaveValuesOfOtherClientsAsTheyAre() {
        Headers foreign = new Headers().put("a*", "UTF-8''%zz").put("b*", "plain");

        assertThat(NatsHeaders.parse(foreign.getSerialized()).data())
                .containsEntry("a", "%zz")
                .containsEntry("b*", "plain");
    }
}
