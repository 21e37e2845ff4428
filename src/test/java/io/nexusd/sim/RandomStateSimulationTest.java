package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random runs in which clients also hold present values and follow maps. {@link RandomSimulationTest} judges the other subsystems. */
@Simulated
@LongRun
class RandomStateSimulationTest {
    private static final int SEEDS = 8;

    static LongStream seeds() {
        return Seeds.of(SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldEndWithMapsOfTheLiveClientsAndTheNewestValues(long seed) {
        assertThat(new RandomRun(seed, RandomRun.Step.all()).withSharedState().run())
                .filteredOn(violation -> violation.startsWith(Subsystem.RETAINED.label()))
                .isEmpty();
    }
}
