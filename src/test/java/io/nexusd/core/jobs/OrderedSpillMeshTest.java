package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListedJob;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Twenty jobs with one key, most of them spilled, while their holder and its volumes change. */
class OrderedSpillMeshTest {
    private final JobMesh mesh = new JobMesh();
    private MeshNode holder;
    private MeshNode standby;
    private List<String> ids;

    @BeforeEach
    void spill() {
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JOB_BYTES;
        holder = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        ids = new ArrayList<>(holder.publish(20, ORDER_KEY, "k"));
        mesh.pass(SECOND);
        assertThat(holder.node.store().spilled()).isGreaterThan(8);
    }

    private List<String> work(MeshNode at, String group, int seconds) {
        at.worker(group, 4);
        List<String> done = new ArrayList<>();
        for (int i = 0; i < 50 * seconds; i++) {
            assertThat(at.running().size()).isLessThan(2);
            if (!at.running().isEmpty()) {
                done.add(at.end(Result.DONE, 0));
            }
            mesh.pass(20);
        }
        return done;
    }

    private void assertRunInOrder(MeshNode at, String group) {
        assertThat(work(at, group, 3)).isEqualTo(ids);
        assertThat(mesh.open()).isZero();
        mesh.check();
        for (MeshNode each : mesh.nodes) {
            assertThat(each.waits).isFalse();
            assertThat(each.replicas()).isZero();
            assertThat(each.stored()).isZero();
        }
    }

    @Test
    void shouldRunThemInOrderAndForgetTheSpill() {
        assertThat(holder.figures().getBlocked()).isEqualTo(19);
        assertThat(standby.replicas()).isEqualTo(20);

        assertRunInOrder(standby, GROUP);
    }

    @Test
    void shouldNeitherAskNorReadWhileThereIsNoRoom() {
        standby.received.clear();
        holder.disk.reads.clear();
        mesh.pass(4 * SECOND);
        assertThat(standby.received).isEmpty();
        assertThat(holder.disk.reads).isEmpty();
    }

    @Test
    void shouldLetAnotherKeyPassAStuckOne() {
        standby.worker(GROUP, 2);
        List<String> other = holder.publish(1, ORDER_KEY, "other");
        mesh.pass(2 * SECOND);
        assertThat(standby.running()).containsExactly(ids.get(0), other.get(0));
        assertThat(holder.node.store().spilled()).isGreaterThan(8);
    }

    @Test
    void shouldReadNoJobAfterAHandoverThatNoWorkerCanHave() {
        MeshNode app = mesh.sidecar("app");
        app.worker(GROUP, 1);
        standby.disk.unreadable.add(Table.SEGMENT_REPLICAS);

        mesh.drain(holder);

        assertThat(standby.node.store().backlog().of(GROUP).doubtful())
                .as("the running job alone")
                .isOne();
        standby.disk.unreadable.clear();
        mesh.pass(2 * SECOND);
        assertThat(app.end(Result.DONE, 0)).isEqualTo(ids.get(0));
        assertThat(app.running()).containsExactly(ids.get(1));
    }

    @Test
    void shouldServeTheKeysInADrainUntilTheSuccessorHasTheJobs() {
        MeshNode app = mesh.sidecar("app");
        app.worker(GROUP, 1);
        mesh.kill(standby);
        holder.disk.unreadable.add(Table.SEGMENT_JOBS);
        MeshNode successor = mesh.withDisk("c");

        mesh.beginDrain(holder);
        holder.node.proceed(DrainPhase.HANDOVER);
        app.end(Result.DONE, 0);

        assertThat(app.running()).containsExactly(ids.get(1));
        holder.disk.unreadable.clear();
        mesh.drain(holder);
        app.end(Result.DONE, 0);
        assertThat(app.running()).containsExactly(ids.get(2));
        assertThat(successor.node.open()).isEqualTo(18);
    }

    @Test
    void shouldMergeTheRowsOfTwoHolders() {
        mesh.drain(holder);
        ids.addAll(standby.publish(10, ORDER_KEY, "k"));
        assertRunInOrder(mesh.restart(holder), GROUP);
    }

    @Test
    void shouldNotBringBackWhatTheStandbyHasRun() {
        mesh.kill(holder);
        assertThat(work(standby, GROUP, 3)).isEqualTo(ids);
        ids.clear();
        assertRunInOrder(mesh.restart(holder), GROUP);
    }

    @Test
    void shouldKeepTheOrderThroughAnOutage() {
        mesh.kill(holder, standby);
        mesh.restart(holder);
        assertRunInOrder(mesh.restart(standby), GROUP);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestoreTheSecondCopyOfALostVolume(boolean isHolder) {
        mesh.kill(isHolder ? holder : standby);
        MeshNode empty = mesh.withDisk(isHolder ? "a" : "b");
        mesh.pass(3 * SECOND);
        assertThat(empty.figures().getSingleCopy()).isZero();
        mesh.kill(isHolder ? standby : holder);
        assertThat(work(empty, GROUP, 3)).isEqualTo(ids);
    }

    @Test
    void shouldMoveThemOffARetiringVolume() {
        MeshNode third = mesh.withDisk("c");
        holder.peers.onRetiring();
        mesh.drain(holder);
        assertThat(holder.node.open()).isZero();
        assertThat(work(third, GROUP, 3)).isEqualTo(ids);
    }

    @Test
    void shouldNotWaitForAReplicaThatCannotReadItsRows() {
        mesh.drain(holder);
        MeshNode back = mesh.restart(holder);
        mesh.pass(SECOND);
        ids.addAll(standby.publish(3, ORDER_KEY, "k"));
        back.disk.setFailing(true);
        assertThat(work(standby, GROUP, 2)).isEqualTo(ids);
    }

    @Test
    void shouldListAndMoveThemInOrder() {
        assertThat(standby.run(JobCommand.newBuilder()
                                .setVerb(Verb.SHOW)
                                .addGroups(GROUP)
                                .setLimit(30))
                        .getListedList())
                .map(ListedJob::getView)
                .allMatch(view -> view.getContent().getHeadersCount() == 2)
                .map(JobView::getId)
                .isEqualTo(ids);
        for (boolean isDry : List.of(true, false)) {
            assertThat(standby.run(JobCommand.newBuilder()
                            .setVerb(Verb.MOVE)
                            .addGroups(GROUP)
                            .addTargets(OTHER)
                            .setDryRun(isDry)))
                    .extracting(JobProgress::getChanged, JobProgress::getSilentNodesCount)
                    .containsExactly(20L, 0);
        }
        assertRunInOrder(standby, OTHER);
    }

    @Test
    void shouldMoveThemAllWhileTheirStandbyTakesOver() {
        MeshNode third = mesh.withDisk("c");
        mesh.pass(SECOND);
        // The standby does not claim the group while a member has yet to see the holder end.
        mesh.nodes.remove(holder);
        standby.lose(holder);
        mesh.pass(100);

        List<JobProgress> answer = standby.begin(
                JobCommand.newBuilder().setVerb(Verb.MOVE).addGroups(GROUP).addTargets(OTHER));
        mesh.pass(100);
        third.lose(holder);

        assertThat(standby.await(answer).getChanged()).isEqualTo(20);
        assertRunInOrder(standby, OTHER);
    }

    @Test
    void shouldPurgeThem() {
        standby.census(Census.newBuilder().setAction(Action.PURGE));
        ids = holder.publish(2, ORDER_KEY, "k");
        assertRunInOrder(standby, GROUP);
    }

    @Test
    void shouldFetchBesideASidecarThatHasHeldTheKeys() {
        JobMesh own = new JobMesh();
        own.rules.declare(JobFixture.GROUP, "");
        own.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode last = own.server("a");
        MeshNode sidecar = own.sidecar("s");
        last.publish(1, JobHeaders.ORDER_KEY, "k");
        own.drain(last);
        MeshNode server = own.withDisk("b");
        own.pass(2 * JobFixture.SECOND);
        server.publish(40, JobHeaders.ORDER_KEY, "k");
        assertThat(server.node.store().spilled()).isPositive();

        for (int i = 0; i < 40 && own.open() > 0; i++) {
            sidecar.work();
            own.pass(JobFixture.SECOND);
        }

        assertThat(own.open()).isZero();
    }
}
