package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A minute of starvation in a simulated mesh of three servers and 197 sidecars. */
@Simulated
@Tag("load")
@LongRun
class LargeMeshStarvationIT {
    @Test
    void shouldRecoverAndRemoveNoSidecar() {
        // A server has a link from most sidecars, so at this speed it is silent for most of the minute.
        assertThat(StarvationSimulationTest.starve(200, 32, 16)).isSubsetOf("n0", "n1", "n2");
    }
}
