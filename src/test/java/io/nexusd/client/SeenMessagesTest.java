package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeenMessagesTest {
    private final SeenMessages seen = new SeenMessages();

    @Test
    void shouldRecognizeRepeatedMessagesDuringAReplayOnly() {
        seen.add("m1");
        assertThat(seen.isRepeated("m1")).isFalse();
        seen.beginReplay();
        assertThat(seen.isRepeated("m1")).isTrue();
        assertThat(seen.isRepeated("m2")).isFalse();
        seen.endReplay();
        assertThat(seen.isRepeated("m1")).isFalse();
    }

    @Test
    void shouldRememberTheLastMessagesOfALongStream() {
        for (int i = 0; i < 10_000; i++) {
            seen.add("m" + i);
        }
        seen.beginReplay();
        for (int i = 10_000 - 4096; i < 10_000; i++) {
            assertThat(seen.isRepeated("m" + i)).isTrue();
        }
    }
}
