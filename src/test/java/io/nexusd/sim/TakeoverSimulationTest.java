package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.sim.load.Simulated;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Things that happen while a new owner compares its copy with the other servers. */
@Simulated
class TakeoverSimulationTest {
    /** The draining server keeps asking the other one about its replicas, so some answer is always open. */
    @Test
    void shouldHandOverInheritedJobsOverASlowLink() {
        Simulation sim = new Simulation(1, 3).declare("workers", "jobs");
        sim.up(1, 2).publisher(2).publish("jobs", 10).awaitConfirmed();
        Fault cut = sim.cut(sim.select(0), sim.select(2));
        sim.node(0).start();
        sim.run(ofSeconds(10));
        sim.publisher(0).publish("jobs", 10).awaitConfirmed();
        sim.slow(sim.select(1), sim.select(2), ofMillis(225));

        sim.node(1).drain();
        sim.run(ofMillis(2));
        sim.node(0).kill();
        cut.end();
        sim.await("the end of the drain", () -> !sim.node(1).isUp());

        Worker worker = sim.worker("workers", "jobs", 2);
        sim.checkNothingLost();
        assertThat(worker.done()).hasSize(20);
    }

    @Test
    void shouldLeaveAFailedJobAloneWhileAllServersDrain() {
        Simulation sim = new Simulation(1, 2).declare("workers", "jobs").up();
        JobDesk desk = new JobDesk(sim, 0);
        desk.put("jobs", 1);
        desk.fail("workers", "jobs");
        sim.node(1).drain();
        sim.run(ofMillis(20));
        sim.node(0).drain();
        sim.run(ofMillis(20));

        ActionResult result = desk.act("RetryJobs", JobDesk.all("workers").setState(JobState.STATE_FAILED));

        assertThat(result.getJobs()).isZero();
        assertThat(result.getComplete()).isFalse();
    }

    /** The replica has the job, and puts the repeated submission off until the third server has answered it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldRepeatASubmissionOnlyAtTheServerThatHasIt(int seed) {
        Simulation sim = new Simulation(seed, 4).declare("workers", "jobs");
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data").disk().setLatency(ofMillis(100)));
        sim.node(3).set("node.role", "sidecar");
        sim.up().run(ofSeconds(5));
        Publisher publisher = sim.publisher(3).publish("jobs", 1).awaitConfirmed();
        sim.run(ofSeconds(2));
        SimNode owner = sim.select(0, 1, 2).stream()
                .filter(server -> server.metric("nexusd_jobs_backlog") > 0)
                .findAny()
                .orElseThrow();

        publisher.publish("jobs", 1);
        sim.run(Duration.ofMillis(5));
        owner.loseDisk().start();
        publisher.awaitConfirmed();
        sim.run(ofSeconds(15));

        assertThat(sim.select(0, 1, 2).stream().mapToDouble(server -> server.metric("nexusd_jobs_backlog")).sum()).isEqualTo(2);
    }
}
