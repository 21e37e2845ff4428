package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Stores;
import java.util.Collection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Simulated
class ScaledBoundsSimulationTest {
    private static final int JOBS = 100;

    /** The node of a worker remembers 16,384 finished jobs. */
    @ParameterizedTest
    @CsvSource({"1, 100", "256, 64"})
    void shouldDivideABoundOfTheDaemon(int divisor, int remembered) {
        Simulation sim = new Simulation(1, 1).scaleDown(divisor).up();
        Worker worker = sim.worker("workers", "jobs/#", 0);

        sim.publisher(0).publish("jobs/mail", JOBS).awaitConfirmed();
        sim.check();

        Object leases = Stores.of(sim.node(0).daemon().host, "Leases").orElseThrow();
        assertThat(worker.done()).hasSize(JOBS);
        assertThat((Collection<?>) Stores.field(leases, "completed")).hasSize(remembered);
    }
}
