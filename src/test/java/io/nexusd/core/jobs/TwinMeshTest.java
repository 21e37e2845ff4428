package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar loses both servers that have its job before the answer, and submits the job to a third one after it has run. */
@LongRun
class TwinMeshTest {
    private static final String SHOP = Tracked.digest("shop");
    private static final String[] TRACKED = {JobHeaders.KEEP_MS, Long.toString(HOUR), JobHeaders.TRACKED_BY, SHOP};

    /** More than the node of a worker remembers. */
    private static final int LATER_ENDS = 16_400;

    private static final int LATER_RESULTS = 5400;

    private final JobMesh mesh = new JobMesh();
    private MeshNode sidecar;
    private MeshNode owner;
    private MeshNode replica;
    private String[] headers;
    private List<Acceptance> answer;

    @BeforeEach
    void start() {
        mesh.rules.declare(GROUP, "");
        List<MeshNode> servers = List.of(mesh.withDisk("a"), mesh.withDisk("b"));
        sidecar = mesh.sidecar("s");
        int first = sidecar.peers.placement().owners("w").indexOf(servers.get(0).id);
        owner = servers.get(first);
        replica = servers.get(1 - first);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private void submitWithoutAnswer(boolean isTracked) {
        headers = isTracked ? TRACKED : new String[0];
        owner.isFrozen = true;
        answer = sidecar.submit("j/1", headers);
        sidecar.isFrozen = true;
        owner.thaw();
    }

    /** Returns the id of the first job. */
    private String runItAndManyOthers(MeshNode server, MeshNode runner, boolean isTracked) {
        long worker = runner.worker(GROUP, 1);
        String id = runner.end(Result.DONE, 0);
        for (int i = 0; i < (isTracked ? LATER_RESULTS : LATER_ENDS); i++) {
            server.publish(1, headers);
            runner.end(Result.DONE, 0);
        }
        runner.node.members().remove(worker);
        runner.wake();
        return id;
    }

    private void assertNoSecondRun(String id, boolean isTracked) {
        MeshNode third = mesh.withDisk("c");
        sidecar.thaw();
        assertThat(sidecar.await(answer).messageId()).isEqualTo(id);
        mesh.pass(SECOND);

        assertThat(third.work()).isEmpty();
        assertThat(mesh.open()).isZero();
        if (isTracked) {
            List<TrackedState> states = new ArrayList<>();
            third.node
                    .tracking()
                    .lookUp(
                            JobQuestion.newBuilder()
                                    .setId(id)
                                    .setPublisher(SHOP)
                                    .build(),
                            states::add);
            third.wake();
            assertThat(third.await(states).getStage()).isEqualTo(TrackedState.Stage.DONE);
        }
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatAJobThatItsFirstOwnerHasRun(boolean isTracked) {
        submitWithoutAnswer(isTracked);
        sidecar.lose(owner);
        sidecar.lose(replica);

        assertNoSecondRun(runItAndManyOthers(owner, owner, isTracked), isTracked);
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatAJobThatHasRunElsewhereBeforeItsFirstOwnerEnded(boolean isTracked) {
        submitWithoutAnswer(isTracked);
        String id = runItAndManyOthers(owner, mesh.sidecar("worker"), isTracked);
        mesh.kill(owner);
        sidecar.lose(replica);
        assertNoSecondRun(id, isTracked);
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatAJobThatTheReplicaOfItsFirstOwnerHasRun(boolean isTracked) {
        submitWithoutAnswer(isTracked);
        mesh.kill(owner);
        sidecar.lose(replica);
        mesh.pass(8 * SECOND);

        assertNoSecondRun(runItAndManyOthers(replica, replica, isTracked), isTracked);
    }
}
