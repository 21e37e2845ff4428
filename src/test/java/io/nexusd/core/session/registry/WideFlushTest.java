package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WideFlushTest {
    private final WideFlush flush = new WideFlush();

    @Test
    void shouldWaitOnlyWhileBatchesArrive() {
        flush.onQueued(200, 1, 0);
        assertThat(flush.waits(200, 0)).isTrue();
        flush.onQueued(200, 1, 1);
        assertThat(flush.waits(400, 1)).isTrue();
        flush.onQueued(1, 1, 2);
        assertThat(flush.waits(401, 2)).isFalse();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one message for many, 1, 1000, 1000, 0",
        "few sessions, 70, 1, 10, 0",
        "full writes, 800, 1, 100, 0",
        "too late, 200, 1, 200, 25"
    })
    void shouldNotWait(String reason, int messages, int subscribers, int sessions, long afterMs) {
        flush.onQueued(messages, subscribers, 0);
        assertThat(flush.waits(sessions, afterMs * 1_000_000)).as(reason).isFalse();
    }

    @Test
    void shouldNotWaitWhileRoomIsShort() {
        flush.onQueued(200, 1, 0);
        flush.hurry();
        assertThat(flush.waits(200, 0)).isFalse();
        flush.onQueued(200, 1, 1);
        assertThat(flush.waits(200, 1)).isTrue();
    }
}
