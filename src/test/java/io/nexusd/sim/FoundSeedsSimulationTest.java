package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.ReleaseRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds of random runs that have failed. A change of the timing can take a seed away from its fault, so a scenario is the better test. */
@Simulated
@ReleaseRun
class FoundSeedsSimulationTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(
            longs = {
                5039, 770_326, 770_525, 770_783, 770_806, 770_847, 771_094, 771_418, 771_571, 771_859, 772_016, 772_055,
                772_456, 772_483, 772_706, 772_837, 772_944, 771_186, 771_338, 772_211, 772_632, 772_696
            })
    void shouldKeepThePromises(long seed) {
        assertThat(new RandomRun(seed, RandomRun.Step.all()).run()).isEmpty();
    }
}
