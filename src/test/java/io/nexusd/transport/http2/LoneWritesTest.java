package io.nexusd.transport.http2;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoneWritesTest {
    private final LoneWrites writes = new LoneWrites();
    private long turn;

    @Test
    void shouldNotBeMisledByAnOccasionalHeartbeat() {
        for (int i = 0; i < 1000; i++) {
            int count = i % 50 == 0 ? 2 : 1;
            assertThat(loneInTurnOf(count)).isEqualTo(count);
        }
    }

    @Test
    void shouldJoinWritesDuringAFloodOnly() {
        assertThat(loneInTurnOf(100)).isLessThan(5);
        assertThat(IntStream.range(0, 1000).map(i -> loneInTurnOf(100)).sum()).isZero();
        assertThat(IntStream.range(0, 100).map(i -> loneInTurnOf(1)).sum()).isGreaterThan(60);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 8, 9, 16, 33, 65})
    void shouldAddAtMostOneSystemCallInEightTurns(int turnsPerBurst) {
        for (int burst : new int[] {2, 3, 100}) {
            int calls = 0;
            for (int i = 0; i < 8000; i++) {
                int count = i % turnsPerBurst == 0 ? burst : 1;
                int lone = loneInTurnOf(count);
                calls += lone + (lone < count ? 1 : 0);
            }
            assertThat(calls).isLessThan(9010);
        }
    }

    private int loneInTurnOf(int count) {
        turn++;
        return IntStream.range(0, count).map(i -> writes.next(turn) ? 1 : 0).sum();
    }
}
