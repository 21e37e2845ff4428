package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreezesTest {
    private long nowNs = 7_000_000_000L;
    private final Freezes freezes = new Freezes(new MeshClock(() -> nowNs, 0));

    private boolean wasFrozenAfter(long ms) {
        nowNs += ms * 1_000_000;
        return freezes.onActive();
    }

    @Test
    void shouldThawForASecondAfterMoreThanTwoTicksWithoutActivity() {
        assertThat(wasFrozenAfter(2500)).isFalse();
        assertThat(freezes.isThawing()).isFalse();
        assertThat(wasFrozenAfter(2501)).isTrue();
        assertThat(wasFrozenAfter(999)).isFalse();
        assertThat(freezes.isThawing()).isTrue();
        assertThat(wasFrozenAfter(1)).isFalse();
        assertThat(freezes.isThawing()).isFalse();
    }
}
