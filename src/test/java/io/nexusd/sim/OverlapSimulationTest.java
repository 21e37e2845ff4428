package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.memory.Heap;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs through a fault that falls into the recovery from another one. */
@Simulated
class OverlapSimulationTest {
    private static final int LARGE_BYTES = 64 * 1024;

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void shouldKeepADelayWhenTheClockIsSetDuringAFailover(int hours) {
        Simulation sim = new Simulation(1, 3).declare("w", "j").up();
        sim.publisher(0).with(job -> job.dedupId("first")).publish("j", 1).awaitConfirmed();
        Worker worker = sim.worker("w", "j", 1);
        sim.run(ofSeconds(1));

        sim.node(0).kill();
        sim.publisher(1).with(job -> job.dedupId("late").delay(ofSeconds(20))).publish("j", 1);
        sim.run(ofSeconds(1));
        sim.node(1).stepWallClock(ofHours(hours));

        sim.run(ofSeconds(18));
        assertThat(worker.done()).hasSize(1);
        sim.checkNothingLost();
    }

    @Test
    void shouldReplicateADoubledBacklogOnceTheKilledNodeIsBack() {
        Simulation sim = new Simulation(1, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        for (int node = 0; node < 3; node++) {
            int jobs = (int) (sim.node(node).daemon().backlogBytes() * 85 / 100 / LARGE_BYTES);
            sim.publisher(node).publish("j", jobs, LARGE_BYTES).awaitConfirmed();
        }

        for (SimNode node : sim.nodes()) {
            node.kill();
            sim.run(ofSeconds(7));
            node.start();
            sim.run(ofSeconds(25));
        }

        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }
}
