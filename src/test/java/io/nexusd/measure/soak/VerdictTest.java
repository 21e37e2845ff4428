package io.nexusd.measure.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.measure.Ledger;
import io.nexusd.measure.Ledger.Promise;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The soak fails for what it is meant to find. */
class VerdictTest {
    @Test
    void shouldMissOnlyConfirmedMessages() {
        assertThat(balance(Promise.ONCE_IN_ORDER, 0, 1).isKept()).isTrue();
        assertThat(balance(Promise.AT_LEAST_ONCE, 0, 2).lost()).isEqualTo(1);
        assertThat(balance(Promise.AT_LEAST_ONCE, 0, 2).isKept()).isFalse();
    }

    @Test
    void shouldAllowRepeatsAndOvertakingOnlyWhereThePromiseDoes() {
        assertThat(balance(Promise.AT_LEAST_ONCE, 1, 0, 1).isKept()).isTrue();
        assertThat(balance(Promise.ONCE_IN_ORDER, 0, 1, 1).isKept()).isFalse();
        assertThat(balance(Promise.ONCE_IN_ORDER, 1, 0).isKept()).isFalse();
    }

    @Test
    void shouldCountExcusedLossesAndRepeatsWithAnotherIdApart() {
        Ledger ledger = new Ledger("test", Promise.AT_LEAST_ONCE, 1);
        IntStream.range(0, 4).forEach(number -> ledger.onResult(number, true));
        ledger.excuse(0);
        ledger.excuse(1);
        for (String id : List.of("first", "first", "other")) {
            ledger.receiver(0).add(0);
            ledger.receiver(0).identify(0, id);
        }

        assertThat(ledger.balance()).isEqualTo(new Ledger.Balance("test", Promise.AT_LEAST_ONCE, 4, 0, 2, 1, 2, 1, 0));
    }

    @Test
    void shouldNotPassWithoutTraffic() {
        assertThat(new Ledger("none", Promise.AT_LEAST_ONCE, 1).balance().isKept())
                .isFalse();
    }

    @Test
    void shouldTellALeakFromCachesThatFill() {
        assertThat(isFlat(10, 30, 40, 41, 39, 42, 40, 41)).isTrue();
        assertThat(isFlat(40, 42, 44, 46, 48, 50, 52, 54)).isFalse();
    }

    /** Messages 0 and 1 are confirmed, and 2 has failed. */
    private static Ledger.Balance balance(Promise promise, int... received) {
        Ledger ledger = new Ledger("test", promise, 1);
        ledger.onResult(0, true);
        ledger.onResult(1, true);
        ledger.onResult(2, false);
        IntStream.of(received).forEach(number -> ledger.receiver(0).add(number, "topic", number));
        return ledger.balance();
    }

    private static boolean isFlat(double... samplesMb) {
        MemoryTrend trend = new MemoryTrend("test");
        DoubleStream.of(samplesMb).forEach(trend::add);
        return trend.isFlat();
    }
}
