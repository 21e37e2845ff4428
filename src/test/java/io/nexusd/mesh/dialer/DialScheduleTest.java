package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DialScheduleTest {
    private final DialSchedule backoff = new DialSchedule(3, 2_000, 60_000, new SplittableRandom(1));

    @Test
    void shouldStartTheFirstAttemptsAtAFixedInterval() {
        assertThat(backoff.nextAttemptMonoMs(1, 10_000, 10_500)).isEqualTo(12_000);
        assertThat(backoff.nextAttemptMonoMs(2, 12_000, 12_001)).isEqualTo(14_000);
    }

    @Test
    void shouldNotWaitAfterAnAttemptThatTookLongerThanTheInterval() {
        assertThat(backoff.nextAttemptMonoMs(1, 10_000, 15_000)).isEqualTo(15_000);
    }

    @Test
    void shouldThenGrowWithFullJitterUpToTheMaximum() {
        assertThat(backoff.ceilingMs(3)).isEqualTo(4_000);
        assertThat(backoff.ceilingMs(4)).isEqualTo(8_000);
        assertThat(backoff.ceilingMs(8)).isEqualTo(60_000);
        assertThat(backoff.ceilingMs(1_000_000)).isEqualTo(60_000);
        long least = Long.MAX_VALUE;
        long most = 0;
        for (int i = 0; i < 10_000; i++) {
            long waitMs = backoff.nextAttemptMonoMs(10, 0, 0);
            least = Math.min(least, waitMs);
            most = Math.max(most, waitMs);
        }
        assertThat(least).isLessThan(1_000);
        assertThat(most).isBetween(59_000L, 60_000L);
    }

    @Test
    void shouldEndTheFixedIntervalAfterTheRetryCount() {
        assertThat(backoff.endsFixedInterval(2)).isFalse();
        assertThat(backoff.endsFixedInterval(3)).isTrue();
        assertThat(backoff.endsFixedInterval(4)).isFalse();
        assertThat(backoff.isPastFixedInterval(4)).isTrue();
    }
}
