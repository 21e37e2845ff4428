package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.JobOutcome.Result;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs that follow each other closely, one at a time, with a worker on another node. */
class SingleJobsMeshTest {
    private final JobMesh mesh = new JobMesh();
    private MeshNode owner;
    private MeshNode standby;
    private MeshNode app;

    @BeforeEach
    void start() {
        mesh.rules.declare(GROUP, "");
        owner = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        app = mesh.sidecar("app");
        mesh.pass(MINUTE);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private void run(int jobs) {
        for (int i = 0; i < jobs; i++) {
            String id = owner.publish(1).getFirst();
            assertThat(app.end(Result.DONE, 0)).isEqualTo(id);
        }
    }

    /** Runs a job, and returns the number of turns that the node of the worker has taken until its start. */
    private int inputsOfAppUntilStart() {
        int[] inputs = {0};
        boolean[] hasStarted = {false};
        mesh.afterInput = node -> {
            inputs[0] += node.equals(app) && !hasStarted[0] ? 1 : 0;
            hasStarted[0] = !app.running().isEmpty();
        };
        owner.publish(1);
        app.end(Result.DONE, 0);
        return inputs[0];
    }

    @Test
    void shouldCommitEachEndWithTheNextJob() {
        app.worker(GROUP, 4);
        run(1);
        int ofOwner = owner.disk.commits;
        int ofStandby = standby.disk.commits;

        run(20);

        assertThat(List.of(owner.disk.commits - ofOwner, standby.disk.commits - ofStandby))
                .containsOnly(20);
    }

    @Test
    void shouldCommitTheLastEndWithoutAnotherJob() {
        app.worker(GROUP, 4);
        run(3);
        mesh.pass(20);
        assertThat(owner.stored() + standby.stored()).isZero();
    }

    @Test
    void shouldCommitAnEndAtOnceIfNoOtherNodeKeepsIt() {
        owner.worker(GROUP, 4);
        owner.publish(1);
        owner.end(Result.DONE, 0);
        assertThat(owner.stored() + standby.stored()).isZero();
    }

    @Test
    void shouldNotRepeatAJobWhoseEndWasDeferredWhenItsOwnerIsKilled() {
        app.worker(GROUP, 4);
        run(3);
        assertThat(standby.stored()).isOne();

        mesh.kill(owner);
        mesh.pass(MINUTE);

        assertThat(app.running()).isEmpty();
        assertThat(standby.stored()).isZero();
    }

    @Test
    void shouldGrantFrequentJobsWithoutAnOffer() {
        app.worker(GROUP, 4);
        assertThat(inputsOfAppUntilStart()).isEqualTo(2);
        run(1);
        assertThat(inputsOfAppUntilStart()).isOne();

        mesh.pass(SECOND);

        assertThat(mesh.nodes).noneMatch(each -> each.waits);
        assertThat(inputsOfAppUntilStart()).isEqualTo(2);
    }

    @Test
    void shouldKeepTheLastCreditOfAWorkerForAnyOwner() {
        app.worker(GROUP, 1);
        run(3);
        List<String> elsewhere = standby.publish(1);
        assertThat(app.running()).isEqualTo(elsewhere);
    }

    @Test
    void shouldLetNodesTakeTurnsWithFrequentJobs() {
        app.worker(GROUP, 4);
        run(3);
        MeshNode other = standby;
        other.worker(GROUP, 4);
        int ofOther = 0;
        for (int i = 0; i < 20; i++) {
            owner.publish(1);
            ofOther += other.running().size();
            (other.running().isEmpty() ? app : other).end(Result.DONE, 0);
        }
        assertThat(ofOther).isEqualTo(10);
    }

    @Test
    void shouldNotGrantAJobToAWorkerThatHasLeftWhileItsPullWaited() {
        long worker = app.worker(GROUP, 4);
        run(3);
        app.node.members().remove(worker);
        app.wake();

        List<String> ids = owner.publish(1);

        assertThat(standby.work()).isEqualTo(ids);
    }
}
