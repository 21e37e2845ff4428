package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnLagTest {
    private final OwnLag lag = new OwnLag();
    private long nowMs;

    OwnLagTest() {
        lag.onLinksRead();
        tickAfter(500);
    }

    private long tickAfter(long elapsedMs) {
        nowMs += elapsedMs;
        return lag.onTick(500, 1000, nowMs);
    }

    @Test
    void shouldRunAsBeforeAfterOneFreeze() {
        lag.onHeartbeat(nowMs);
        assertThat(tickAfter(60_000)).isEqualTo(59_500);
        lag.onLinksRead();

        assertThat(tickAfter(500)).isZero();
    }

    @Test
    void shouldRunSlowlyFromTheSecondDelayUntilItIsOnTimeAgain() {
        tickAfter(1600);
        assertThat(tickAfter(1600)).isEqualTo(1200);
        for (int i = 0; i < 9; i++) {
            assertThat(tickAfter(500)).isEqualTo(375);
        }

        assertThat(tickAfter(500)).isZero();
    }

    @Test
    void shouldRunSlowlyWhileOnlyTheLinksLag() {
        lag.onHeartbeat(nowMs);
        assertThat(tickAfter(500) + tickAfter(500)).isZero();

        assertThat(tickAfter(500)).isEqualTo(375);
    }
}
