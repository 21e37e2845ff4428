package io.nexusd.sim;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

@Simulated
class JobLogSimulationTest {
    private static final int JOBS = 60;

    @Test
    void shouldCountTheTakeoverAndTheRepairOfJobsInMemoryAndOnDisk() {
        Simulation sim = new Simulation(1, 3)
                .set("data.dir", "data")
                .set("jobs.backlog-bytes", 10_000)
                .declare("workers", "jobs/#")
                .up();
        sim.publisher(0).publish("jobs/mail", JOBS).awaitConfirmed();
        sim.run(ofSeconds(2));
        assertThat(jobsIn(sim, "second copy of jobs restored on=n")).isZero();

        sim.node(0).loseDisk();
        sim.run(ofSeconds(10));
        assertThat(jobsIn(sim, "jobs taken over from=n0 ")).isEqualTo(JOBS);

        sim.run(ofMinutes(2));
        assertThat(jobsIn(sim, "second copy of jobs restored on=n")).isEqualTo(JOBS);
    }

    @Test
    void shouldCountTheRepairAfterTheLossOfAStandby() {
        Simulation sim = new Simulation(1, 3)
                .set("data.dir", "data")
                .set("jobs.backlog-bytes", 10_000)
                .declare("workers", "jobs/#")
                .up(0, 1);
        sim.publisher(0).publish("jobs/mail", JOBS).awaitConfirmed();
        sim.up(2);

        sim.node(1).loseDisk();
        sim.run(ofMinutes(2));

        assertThat(jobsIn(sim, "second copy of jobs restored on=n2 ")).isEqualTo(JOBS);
    }

    private static long jobsIn(Simulation sim, String lineStart) {
        return sim.nodes().stream()
                .flatMap(node -> node.log().stream())
                .filter(line -> line.startsWith("INFO " + lineStart))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf('=') + 1)))
                .sum();
    }
}
