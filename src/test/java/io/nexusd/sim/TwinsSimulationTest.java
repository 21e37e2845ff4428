package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar loses the owner of its jobs before the answer, and submits them again on its own side of a partition. */
@Simulated
@LongRun
class TwinsSimulationTest {
    private static final int JOBS = 3;
    private static final int FIRST_OWNER = 0;
    private static final int SECOND_OWNER = 1;
    private static final int SIDECAR = 2;

    private Simulation sim;
    private Publisher publisher;

    @BeforeEach
    void startFirstOwner() {
        sim = new Simulation(1, 3).declare("workers", "jobs");
        sim.select(FIRST_OWNER, SECOND_OWNER).forEach(server -> server.set("data.dir", "data"));
        sim.node(SIDECAR).set("node.role", "sidecar");
        sim.up(FIRST_OWNER, SIDECAR).run(ofSeconds(3));
        publisher = sim.publisher(SIDECAR);
    }

    private void admitTwice() {
        sim.cutOneWay(sim.select(FIRST_OWNER), sim.select(SECOND_OWNER, SIDECAR));
        publisher.publish("jobs", JOBS);
        sim.run(ofMillis(100));
        sim.isolate(FIRST_OWNER);
        sim.node(SECOND_OWNER).start();
        publisher.awaitConfirmed();
        sim.run(ofSeconds(10));
    }

    /** No memory of a process can then tell what has happened. */
    private void restartAndHeal() {
        sim.nodes().forEach(SimNode::vanish);
        sim.heal();
        sim.nodes().forEach(SimNode::start);
        sim.awaitMesh().run(ofSeconds(10));
    }

    private long runsAtBothServers() {
        Worker first = sim.worker("workers", "jobs", FIRST_OWNER).takes(ofSeconds(1));
        Worker second = sim.worker("workers", "jobs", SECOND_OWNER).takes(ofSeconds(1));
        sim.run(ofSeconds(60));
        return (long) first.started().size() + second.started().size();
    }

    @ParameterizedTest(name = "after a restart: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRunOneOfTwoOpenAdmissions(boolean restarts) {
        // Both owners then grant the jobs at the same moment, to different nodes.
        publisher.with(job -> job.delay(ofSeconds(60)));
        admitTwice();
        if (restarts) {
            restartAndHeal();
        } else {
            sim.heal();
            sim.awaitMesh().run(ofSeconds(10));
        }

        assertThat(runsAtBothServers()).isEqualTo(JOBS);
        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "at server {0}")
    @ValueSource(ints = {FIRST_OWNER, SECOND_OWNER})
    void shouldNotRepeatAJobThatOneSideHasDone(int server) {
        admitTwice();
        Worker worker = sim.worker("workers", "jobs", server);
        sim.run(ofSeconds(5));
        worker.application().close();
        int done = worker.done().size();
        restartAndHeal();

        assertThat(done).isPositive();
        assertThat(runsAtBothServers()).isEqualTo(JOBS - done);
        sim.checkNothingLost();
    }

    /** Lets the jobs fail at a server, and returns their number. */
    private int failAt(int server) {
        return new JobDesk(sim, server)
                .work(JobDesk.worker("workers", "jobs"), AckRequest.newBuilder().setGiveUp(true))
                .size();
    }

    @ParameterizedTest(name = "{0} at server {1}")
    @CsvSource({"RetryJobs, 0", "RetryJobs, 1", "DeleteJobs, 0", "DeleteJobs, 1"})
    void shouldNotRetryAJobAgainThatAnOperatorHasEndedOnOneSide(String action, int server) {
        admitTwice();
        int failed = failAt(server);
        failAt(1 - server);
        JobDesk desk = new JobDesk(sim, server);
        desk.act(action, JobDesk.all("workers").setState(JobState.STATE_FAILED));
        desk.take("workers", "jobs");
        restartAndHeal();

        desk.act("RetryJobs", JobDesk.all("workers"));

        assertThat(failed).isPositive();
        assertThat(runsAtBothServers()).isEqualTo(JOBS - failed);
        assertThat(desk.group("workers").getFailed()).isZero();
    }

    @Test
    void shouldRetryOneOfTwoAdmissionsThatHaveFailed() {
        admitTwice();
        assertThat(List.of(failAt(FIRST_OWNER), failAt(SECOND_OWNER))).doesNotContain(0);
        restartAndHeal();

        new JobDesk(sim, FIRST_OWNER).act("RetryJobs", JobDesk.all("workers"));

        assertThat(runsAtBothServers()).isEqualTo(JOBS);
    }

    @Test
    void shouldNotRepeatAJobThatWasDoneBeforeItsOwnerMissedTheSidecar() {
        Worker worker = sim.worker("workers", "jobs", FIRST_OWNER);
        sim.run(ofSeconds(1));
        admitTwice();
        worker.application().close();
        int done = worker.done().size();
        restartAndHeal();

        assertThat(done).isPositive();
        assertThat(runsAtBothServers()).isEqualTo(JOBS - done);
        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "with workers on the servers: {0}")
    @ValueSource(booleans = {true, false})
    void shouldNotRepeatAJobWhoseEndManyOthersHaveFollowed(boolean onServers) {
        sim = new Simulation(1, 5).scaleDown(512).declare("workers", "jobs");
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.select(3, 4).forEach(sidecar -> sidecar.set("node.role", "sidecar"));
        sim.up(0, 1, 3, 4).run(ofSeconds(3));
        List<Worker> workers = (onServers ? List.of(0, 1) : List.of(4))
                .stream().map(node -> sim.worker("workers", "jobs", node)).toList();
        publisher = sim.publisher(3);
        publisher.publish("jobs", 1).awaitConfirmed();

        sim.cutOneWay(sim.select(0, 1), sim.select(3));
        publisher.publish("jobs", JOBS);
        sim.run(ofMillis(100));
        sim.node(2).start();
        sim.publisher(0).every(ofMillis(10), "jobs");
        publisher.awaitConfirmed();
        sim.run(ofSeconds(5));

        assertThat(workers.stream().flatMap(worker -> worker.started().stream()))
                .containsAll(publisher.publications())
                .doesNotHaveDuplicates();
    }
}
