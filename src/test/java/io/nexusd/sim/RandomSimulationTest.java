package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first seeds of {@code scripts/nexusd-simulate}. */
@Simulated
@LongRun
class RandomSimulationTest {
    static final int SEEDS = 12;

    static LongStream seeds() {
        return Seeds.of(SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepThePromisesUnderOverlappingFaults(long seed) {
        assertThat(new RandomRun(seed, RandomRun.Step.all()).run()).isEmpty();
    }
}
