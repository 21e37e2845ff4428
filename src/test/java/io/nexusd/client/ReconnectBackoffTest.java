package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReconnectBackoffTest {
    /** Returns the largest value, so that the limits are visible. */
    private static final RandomGenerator LARGEST = new RandomGenerator() {
        @Override
        public long nextLong() {
            return Long.MAX_VALUE;
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }
    };

    @Test
    void shouldTryAllAddressesBeforeItWaits() {
        ReconnectBackoff backoff = new ReconnectBackoff(3, 5000, LARGEST);
        assertThat(delays(backoff, 8)).containsExactly(0, 0, 0, 100, 0, 0, 200, 0);
    }

    @Test
    void shouldDoubleTheWaitUpToItsLimit() {
        ReconnectBackoff backoff = new ReconnectBackoff(1, 500, LARGEST);
        assertThat(delays(backoff, 6)).containsExactly(0, 100, 200, 400, 500, 500);
        backoff.reset();
        assertThat(delays(backoff, 2)).containsExactly(0, 100);
    }

    @Test
    void shouldWaitBrieflyWhileTheOutageIsShort() {
        ReconnectBackoff backoff = new ReconnectBackoff(1, 5000, LARGEST);
        delays(backoff, 10);
        assertThat(backoff.nextDelayMs(500)).isEqualTo(100);
        assertThat(backoff.nextDelayMs(4000)).isEqualTo(500);
    }

    private static long[] delays(ReconnectBackoff backoff, int attempts) {
        return LongStream.range(0, attempts)
                .map(i -> backoff.nextDelayMs(Long.MAX_VALUE))
                .toArray();
    }
}
