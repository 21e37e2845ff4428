package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.KnownFailure;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

@Simulated
class PowerLossSimulationTest {
    /**
     * The power fails before the lease is on a disk. Other workers return sooner than the one that runs the job. A restarted server only counts
     * workers, and cannot tell new ones from those that return.
     */
    @Test
    @KnownFailure("runs of the ordered job")
    void shouldKeepAnOrderedJobWithAWorkerThatReturnsLate() {
        Simulation sim = new Simulation(1, 5).declare("workers", "jobs/#");
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.select(3, 4).forEach(sidecar -> sidecar.set("node.role", "sidecar"));
        sim.up();
        Worker slow = sim.worker("workers", "jobs/#", 0, 3, 4).takes(ofSeconds(25));
        sim.run(ofSeconds(2));
        sim.publisher(0).with(job -> job.orderKey("key")).publish("jobs/mail", 1);
        sim.awaitClosely("the start of the job", () -> !slow.started().isEmpty());

        sim.nodes().forEach(SimNode::vanish);
        sim.run(ofMillis(1300));
        sim.select(0, 1, 2).forEach(SimNode::start);
        sim.await("the first server", sim.node(0)::isStarted);
        Worker other = sim.worker("workers", "jobs/#", 0);
        sim.await("the end of the job", () -> !slow.done().isEmpty());

        assertThat(other.started()).as("further runs of the ordered job").isEmpty();
    }
}
