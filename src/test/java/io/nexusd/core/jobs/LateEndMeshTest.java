package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Tracked;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker acknowledges a job that has failed, and the job gets another owner. */
class LateEndMeshTest {
    private static final String[] TRACKED = {
        JobHeaders.KEEP_MS, Long.toString(HOUR), JobHeaders.TRACKED_BY, Tracked.digest("shop")
    };

    private final JobMesh mesh = new JobMesh();
    private MeshNode owner;
    private MeshNode replica;
    private MeshNode app;
    private long lease;

    private void failAJob(boolean isTracked) {
        mesh.rules.declare(GROUP, "");
        owner = mesh.withDisk("a");
        replica = mesh.withDisk("b");
        app = mesh.sidecar("app");
        mesh.pass(SECOND);
        owner.publish(1, isTracked ? TRACKED : new String[0]);
        app.worker(GROUP, 1);
        lease = app.effects.leases.getFirst().id();
        app.end(Result.FAILED, 0);
        mesh.pass(SECOND);
        assertThat(app.figures().getFailed()).isOne();
    }

    private void acknowledge() {
        app.node.onReported(new Jobs.Reported(Map.of(), List.of(new Jobs.LeaseEnd(lease, Result.DONE, 1, 0, ""))));
        app.wake();
    }

    @AfterEach
    void assertDone() {
        mesh.pass(10 * SECOND);
        assertThat(app.figures().getFailed()).isZero();
        assertThat(mesh.open()).isZero();
        mesh.check();
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldEndAJobThatIsAcknowledgedAfterAFailover(boolean isTracked) {
        failAJob(isTracked);
        mesh.kill(owner);
        mesh.pass(10 * SECOND);

        acknowledge();
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldEndAJobThatIsAcknowledgedAfterARollout(boolean isTracked) {
        failAJob(isTracked);
        for (MeshNode server : List.of(owner, replica)) {
            mesh.drain(server);
            mesh.restart(server);
            mesh.pass(10 * SECOND);
        }

        acknowledge();
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldEndAJobThatIsAcknowledgedWhileItsFormerOwnerDrains(boolean isTracked) {
        failAJob(isTracked);
        mesh.beginDrain(owner);
        mesh.pass(3 * SECOND);

        acknowledge();
        mesh.drain(owner);
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldEndAJobWhoseOwnerIsKilledWithTheAcknowledgement(boolean isTracked) {
        failAJob(isTracked);
        owner.isFrozen = true;

        acknowledge();
        mesh.kill(owner);
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldEndAJobThatIsAcknowledgedWhileNoServerRuns(boolean isTracked) {
        failAJob(isTracked);
        mesh.kill(owner, replica);

        acknowledge();
        mesh.restart(owner);
        mesh.restart(replica);
    }
}
