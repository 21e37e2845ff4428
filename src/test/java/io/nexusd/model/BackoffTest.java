package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(100, 500);

    @Test
    void shouldDoubleTheWaitsUpToTheLongestAndStartAgain() {
        for (long ceilingMs : new long[] {100, 200, 400, 500, 500}) {
            assertThat(backoff.nextMs()).isBetween(ceilingMs / 2, ceilingMs);
        }
        backoff.reset();
        assertThat(backoff.nextMs()).isBetween(50L, 100L);
    }

    @Test
    void shouldNotOverflow() {
        assertThat(backoff.ceilingMs(62)).isEqualTo(500);
    }
}
