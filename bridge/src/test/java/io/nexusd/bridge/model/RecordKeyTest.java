package io.nexusd.bridge.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordKeyTest {
    @ParameterizedTest
    @CsvSource({
        "topic, a/b/c",
        "source, node-1",
        "correlation, 42",
        "header:room, hall",
        "header:other, ''",
        "level:2, b",
        "level:4, ''",
        "none, ''",
    })
    void shouldTakeTheKeyFromTheMessage(String text, String expected) {
        RecordKey key = RecordKey.of(text);
        assertThat(key.keyOf("a/b/c", "node-1", "42", Map.of("room", "hall"))).isEqualTo(expected);
        assertThat(key).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Topic", "header", "header:", "level:0", "level:33", "level:x", "none:1", "partition"})
    void shouldRefuseAnUnknownKey(String text) {
        assertThatThrownBy(() -> RecordKey.of(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
