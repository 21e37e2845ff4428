package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendWindowTest {
    private static final long SECOND_NS = 1_000_000_000L;

    @ParameterizedTest
    @CsvSource({"5, 20", "100, 100", "5000, 1024"})
    void shouldHoldWhatTheClientHandlesInASecond(int perSecond, int size) {
        SendWindow window = new SendWindow(0);
        for (long i = 0; i < 3L * perSecond; i++) {
            window.onAcknowledged(i * SECOND_NS / perSecond);
        }
        assertThat(window.size(3 * SECOND_NS)).isEqualTo(size);
        assertThat(window.size(5 * SECOND_NS)).isEqualTo(SendWindow.MIN);
    }
}
