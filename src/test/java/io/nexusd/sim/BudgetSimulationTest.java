package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.memory.Heap;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

/** The smallest memory budget, with full backlogs and a fault. */
@Simulated
class BudgetSimulationTest {
    @Test
    void shouldGiveUpTheFirstPublishesWhenCopiesOfJobsNeedTheirRoom() {
        Simulation sim = new Simulation(1, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        for (int i = 0; i < 3; i++) {
            sim.publisher(i).publish("j", 150, 64 * 1024).awaitConfirmed();
        }

        sim.isolate(0).last(ofSeconds(8));
        Worker worker = sim.worker("w", "j", 1);

        sim.checkNothingLost();
        assertThat(worker.done()).hasSizeGreaterThanOrEqualTo(450);
    }

    @Test
    void shouldKeepConfirmedCopiesOnAStandbyThatHasNoRoomForMore() {
        Simulation sim = new Simulation(1, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        for (int i = 0; i < 3; i++) {
            sim.publisher(i).publish("j", 165, 64 * 1024).awaitConfirmed();
        }

        // Its standby owns two backlogs from now on, for which the third node has no room.
        sim.node(0).kill();
        sim.run(ofSeconds(30));
        SimNode fuller =
                sim.node(sim.node(1).metric("nexusd_jobs_backlog") > sim.node(2).metric("nexusd_jobs_backlog") ? 1 : 2);
        fuller.kill();
        Worker worker = sim.worker("w", "j", 1, 2);
        sim.run(ofSeconds(30));

        assertThat(worker.done())
                .filteredOn(job -> job.origin == fuller.daemon())
                .hasSize(165);
    }
}
