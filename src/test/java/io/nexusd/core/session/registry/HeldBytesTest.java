package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeldBytesTest {
    @Test
    void shouldCutOnlyTheLargestHolders() {
        assertThat(HeldBytes.level(new long[] {900, 10, 500, 0}, 410)).isEqualTo(200);
        assertThat(HeldBytes.level(new long[] {900, 10, 100}, 410)).isEqualTo(300);
        assertThat(HeldBytes.level(new long[] {5, 5, 5}, 2)).isZero();
    }
}
