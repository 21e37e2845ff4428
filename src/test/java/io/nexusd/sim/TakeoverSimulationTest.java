package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Things that happen while a new owner compares its copy with the other servers. */
@Simulated
@LongRun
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

    /** The owner has named another replica just before its end, and only the former replica has the jobs. */
    @Test
    void shouldHandOverTheOnlyCopyIfTheNamedReplicaLacksIt() {
        Simulation sim = new Simulation(1, 3).declare("workers", "jobs").set("discovery.peer-timeout-ms", 20_000);
        sim.up(0, 1).publisher(0).publish("jobs", 10).awaitConfirmed();
        sim.node(2).start();
        sim.awaitMesh().run(ofSeconds(2));
        sim.slow(sim.select(0), sim.select(2), ofMillis(200));

        sim.node(1).drain();
        sim.run(ofMillis(50));
        sim.node(0).vanish();
        sim.await("the end of the drain", () -> !sim.node(1).isUp());

        Worker worker = sim.worker("workers", "jobs", 2);
        sim.await("the jobs", () -> worker.done().size() == 10);
        sim.checkNothingLost();
    }

    /** Only the replica knows that the worker has lost its node. The worker notices that at its next ping. */
    @Test
    void shouldNotHandOverAJobBeforeItsWorkerCanClaimIt() {
        Simulation sim = new Simulation(1, 2).declare("workers", "jobs").up();
        Worker slow = sim.worker("workers", "jobs", 0).takes(ofSeconds(15));
        sim.run(ofSeconds(1));
        sim.publisher(0).publish("jobs", 1);
        sim.awaitClosely("the start of the job", () -> !slow.started().isEmpty());
        sim.run(ofMillis(2));

        sim.node(0).vanish();
        sim.node(1).drain();
        sim.run(ofMillis(500));
        sim.node(0).start();
        sim.await("the start of the server", sim.node(0)::isStarted);
        Worker other = sim.worker("workers", "jobs", 0);
        sim.await("the end of the job", () -> !slow.done().isEmpty());

        assertThat(other.started()).isEmpty();
    }

    /** The sidecar reaches neither the owner nor its replica, and repeats the submission at a server that reaches both. */
    @Test
    void shouldAskTheWorkersAboutARepeatedSubmission() {
        Simulation sim = new Simulation(1, 4).declare("workers", "jobs");
        sim.node(3).set("node.role", "sidecar");
        sim.up(0, 1, 3);
        Worker first = sim.worker("workers", "jobs", 0);
        Publisher publisher = sim.publisher(3).publish("jobs", 1).awaitConfirmed();
        sim.run(ofSeconds(2));
        sim.cutOneWay(sim.select(0, 1), sim.select(3));

        publisher.publish("jobs", 1);
        sim.run(ofMillis(100));
        sim.node(2).start();
        Worker second = sim.worker("workers", "jobs", 2);
        publisher.awaitConfirmed();
        sim.run(ofSeconds(10));

        assertThat(first.started()).isEqualTo(publisher.publications());
        assertThat(second.started()).isEmpty();
    }

    /** The sidecar loses the key owner before its answer, and repeats the submission on the other side. */
    @Test
    void shouldRetryAJobOnceThatBothSidesOfAPartitionHaveAdmitted() {
        Simulation sim = new Simulation(1, 3).declare("workers", "jobs");
        // Most failed jobs are on the disk alone, where no twin is known.
        sim.set("jobs.backlog-bytes", 20_000);
        sim.select(0, 1).forEach(server -> server.set("data.dir", "data").disk().setLatency(ofMillis(20)));
        sim.node(2).set("node.role", "sidecar");
        sim.up().run(ofSeconds(3));
        sim.publisher(0).with(job -> job.orderKey("first")).publish("jobs", 1).awaitConfirmed();
        new JobDesk(sim, 0).take("workers", "jobs");
        Publisher publisher = sim.publisher(2);
        publisher.with(job -> job.orderKey("key" + publisher.publications().size()));
        publisher.publish("jobs", 20, 1000).awaitConfirmed();
        Fault between = sim.cutOneWay(sim.select(0), sim.select(1, 2));

        publisher.publish("jobs", 1, 1000).awaitConfirmed();
        sim.run(ofSeconds(15));
        List.of(0, 1).forEach(side -> new JobDesk(sim, side).fail("workers", "jobs"));
        between.end();
        sim.run(ofSeconds(15));
        new JobDesk(sim, 0).act("RetryJobs", JobDesk.all("workers").setState(JobState.STATE_FAILED));

        Worker worker = sim.worker("workers", "jobs", 0);
        sim.run(ofSeconds(10));
        assertThat(worker.started()).hasSize(21);
    }

    /** The former replica drains, and the node that was to replace it is out of reach. */
    @Test
    void shouldLeaveAFailedJobAloneWhoseSuccessorWouldHaveFewerCopies() {
        Simulation sim = new Simulation(1, 3).declare("workers", "jobs").up(0, 1);
        JobDesk desk = new JobDesk(sim, 0);
        desk.put("jobs", 1);
        desk.fail("workers", "jobs");
        sim.node(2).start();
        sim.awaitMesh().run(ofSeconds(2));
        // A running job keeps the draining server in the mesh.
        sim.worker("others", "other", 1).takes(ofSeconds(20));
        sim.publisher(1).publish("other", 1).awaitConfirmed();
        sim.cut(sim.select(0), sim.select(2));
        sim.node(1).drain();
        sim.run(ofSeconds(3));

        ActionResult result = desk.act("RetryJobs", JobDesk.all("workers").setState(JobState.STATE_FAILED));

        assertThat(result.getJobs()).isZero();
        assertThat(result.getComplete()).isFalse();
    }

    /** The replica has the job, and puts the repeated submission off until the third server has answered it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldRepeatASubmissionOnlyAtTheServerThatHasIt(int seed) {
        Simulation sim = new Simulation(seed, 4).declare("workers", "jobs");
        sim.select(0, 1, 2)
                .forEach(server -> server.set("data.dir", "data").disk().setLatency(ofMillis(100)));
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

        assertThat(sim.select(0, 1, 2).stream()
                        .mapToDouble(server -> server.metric("nexusd_jobs_backlog"))
                        .sum())
                .isEqualTo(2);
    }

    /** The sidecar has kept the job while the only server restarted, and its copy stays. */
    @Test
    void shouldRetryAJobOfWhichASidecarHasACopy() {
        Simulation sim = new Simulation(1, 2).declare("workers", "jobs");
        sim.node(1).set("node.role", "sidecar");
        sim.up();
        JobDesk desk = new JobDesk(sim, 1);
        desk.put("jobs", 1);
        desk.fail("workers", "jobs");
        sim.node(0).stop();
        sim.node(0).start();
        sim.awaitMesh().run(ofSeconds(10));

        ActionResult result = desk.act("RetryJobs", JobDesk.all("workers").setState(JobState.STATE_FAILED));

        assertThat(result.getJobs()).isOne();
    }

    /** The drain ends before the distant server has answered, so the new owner never grants the jobs. */
    @Test
    void shouldPassOnTheOnlyCopyWithoutWaitingForADistantServer() {
        Simulation sim = new Simulation(1, 4).declare("workers", "jobs").set("delivery.drain-timeout-ms", 2000);
        sim.up(0, 1).publisher(0).publish("jobs", 10).awaitConfirmed();
        sim.select(2, 3).forEach(SimNode::start);
        sim.awaitMesh().run(ofSeconds(2));
        sim.slow(sim.select(3), sim.select(0, 1, 2), ofSeconds(1));
        sim.run(ofSeconds(5));

        sim.node(0).kill();
        sim.node(1).drain();
        sim.await("the end of the drain", () -> !sim.node(1).isUp());
        sim.heal();

        Worker worker = sim.worker("workers", "jobs", 2);
        sim.await("the jobs", () -> worker.done().size() == 10);
        sim.checkNothingLost();
    }
}
