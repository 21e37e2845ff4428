package io.nexusd.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentCountTest {
    private static final long START_MS = -5_000_000;

    private final RecentCount count = new RecentCount(START_MS);

    @Test
    void shouldForgetEventsAfterFiveMinutes() {
        assertThat(count.lastAgoMs(START_MS)).isEmpty();
        count.add(3, START_MS + 1_000);
        count.add(4, START_MS + 2_000);
        count.add(10, START_MS + 100_000);
        assertThat(count.sum(START_MS + 299_000)).isEqualTo(17);
        assertThat(count.sum(START_MS + 301_000)).isEqualTo(10);
        assertThat(count.lastAgoMs(START_MS + 301_000)).hasValue(201_000);
        assertThat(count.sum(START_MS + 401_000)).isZero();
        assertThat(count.lastAgoMs(START_MS + 401_000)).isEmpty();
    }

    @Test
    void shouldNotAddToWhatASlotHadYearsBefore() {
        long laterMs = START_MS + 1_000_000 * RecentCount.WINDOW_MS;
        count.add(5, START_MS);
        count.add(2, laterMs);
        assertThat(count.sum(laterMs)).isEqualTo(2);
    }
}
