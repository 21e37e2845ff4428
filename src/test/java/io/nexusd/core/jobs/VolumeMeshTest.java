package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.JobOutcome;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backlog of 20 jobs, 12 of them spilled, and 4 spilled delayed ones, while volumes come and go. */
class VolumeMeshTest {
    private MeshNode owner;
    private MeshNode standby;
    private List<String> ids;
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JOB_BYTES;
        owner = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        ids = new ArrayList<>(owner.publish(20));
        owner.publish(4, DELAY_MS, Long.toString(100 * DAY));
        mesh.pass(SECOND);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private long replicas() {
        return mesh.nodes.stream().mapToLong(MeshNode::replicas).sum();
    }

    private void assertTwoCopies() {
        assertThat(mesh.open()).isEqualTo(ids.size() + 4);
        assertThat(replicas()).isEqualTo(mesh.open());
        assertThat(mesh.nodes).allMatch(each -> each.node.unreplicated() == 0);
        mesh.check();
    }

    private void assertEachRunsOnce(MeshNode at) {
        assertThat(at.work()).containsExactlyInAnyOrderElementsOf(ids);
        ids.clear();
        assertThat(mesh.open()).isEqualTo(4);
    }

    @Test
    void shouldRemoveTheReplicasOfJobsThatAreDone() {
        assertTwoCopies();
        assertThat(owner.figures())
                .extracting(Figures::getWaiting, Figures::getDelayed, Figures::getOnNoDisk)
                .containsExactly(24L, 4L, 0L);
        assertEachRunsOnce(standby);
        assertTwoCopies();
        assertThat(mesh.nodes).allMatch(each -> each.stored() == 4);
    }

    @Test
    void shouldNeitherWriteNorSendNorPollWhileIdle() {
        mesh.pass(SECOND);
        for (MeshNode each : mesh.nodes) {
            each.disk.writes = 0;
            each.received.clear();
        }
        mesh.pass(3 * SECOND);
        assertThat(mesh.nodes).allMatch(each -> each.disk.writes == 0 && each.received.isEmpty() && !each.waits);
    }

    @Test
    void shouldNotBringBackJobsThatRanWhileTheirOwnerWasAway() {
        mesh.kill(owner);
        assertThat(standby.node.unreplicated()).isPositive().isEqualTo(standby.node.spilled());
        assertThat(standby.figures().getSingleCopy()).isEqualTo(24);
        assertEachRunsOnce(standby);
        MeshNode back = mesh.restart(owner);
        assertEachRunsOnce(back);
        assertTwoCopies();
    }

    @Test
    void shouldKeepEndsThroughARestart() {
        mesh.kill(owner);
        assertEachRunsOnce(standby);
        mesh.kill(standby);
        mesh.restart(standby);
        assertEachRunsOnce(mesh.restart(owner));
    }

    @Test
    void shouldNotBringBackPurgedJobs() {
        mesh.kill(owner);
        standby.census(Census.newBuilder().setAction(Action.PURGE));
        mesh.restart(owner);
        assertThat(mesh.open() + replicas()).isZero();
    }

    @Test
    void shouldCopyOnlyWhatAReturningStandbyLacks() {
        mesh.kill(standby);
        assertThat(owner.node.unreplicated()).isEqualTo(16);
        ids.addAll(owner.publish(5));
        MeshNode back = mesh.restart(standby);
        mesh.pass(SECOND);
        assertThat(back.jobsReceived()).isEqualTo(5);
        assertTwoCopies();
    }

    @Test
    void shouldCopyDelayedJobsThatFollowAPurge() {
        mesh.kill(standby);
        owner.census(Census.newBuilder().setAction(Action.PURGE));
        ids = owner.publish(8);
        owner.publish(4, DELAY_MS, "9000000");
        mesh.restart(standby);
        mesh.pass(SECOND);
        assertTwoCopies();
    }

    @Test
    void shouldLeaveSpilledJobsOnBothDisksInADrain() {
        mesh.drain(owner);
        assertThat(List.of(owner.stored(), standby.stored())).containsOnly(24L);
        assertThat(standby.away()).isEmpty();
        mesh.restart(owner);
        mesh.pass(SECOND);
        assertTwoCopies();
        assertEachRunsOnce(standby);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestoreTheSecondCopyAtOnceForAReplacedVolume(boolean isOwner) {
        mesh.kill(isOwner ? owner : standby);
        MeshNode empty = mesh.withDisk(isOwner ? "a" : "b");
        mesh.pass(SECOND);
        assertTwoCopies();
        mesh.kill(isOwner ? standby : owner);
        assertThat(empty.away()).isEmpty();
        assertEachRunsOnce(empty);
    }

    @Test
    void shouldRestoreTheSecondCopyAfterAMinuteAndRemoveAThird() {
        MeshNode third = mesh.withDisk("c");
        mesh.kill(standby);
        mesh.skip(58 * SECOND);
        assertThat(third.replicas()).isEqualTo(8);
        mesh.pass(2 * SECOND);
        assertTwoCopies();
        mesh.restart(standby);
        mesh.pass(SECOND);
        assertTwoCopies();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveTwoCopiesBehindWhenItRetires(boolean isOwner) {
        MeshNode third = mesh.withDisk("c");
        MeshNode retiring = isOwner ? owner : standby;
        retiring.peers.onRetiring();
        mesh.pass(SECOND);
        mesh.drain(retiring);
        mesh.pass(SECOND);
        assertTwoCopies();
        assertEachRunsOnce(third);
    }

    @Test
    void shouldNotRetireWhileAnOwnerReliesOnIt() {
        mesh.withDisk("c");
        mesh.pass(SECOND);
        assertThat(standby.node.open()).isZero();
        standby.peers.onRetiring();
        assertThat(standby.node.open()).isEqualTo(24);
        assertThat(standby.node.isHandedOver()).isFalse();
    }

    @Test
    void shouldCopyNothingAfterAnOutageOfBoth() {
        mesh.kill(owner, standby);
        mesh.restart(owner);
        MeshNode back = mesh.restart(standby);
        mesh.pass(2 * SECOND);
        assertThat(back.jobsReceived()).isZero();
        assertTwoCopies();
        assertEachRunsOnce(back);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueWithEitherVolumeAfterAnOutage(boolean isOwner) {
        mesh.kill(owner, standby);
        MeshNode first = mesh.restart(isOwner ? owner : standby);
        mesh.sidecar("s");
        mesh.pass(54 * SECOND);
        assertThat(first.work()).isEmpty();
        assertThat(first.census(Census.newBuilder()).silent()).containsExactly(isOwner ? "b" : "a");
        mesh.pass(7 * SECOND);
        assertEachRunsOnce(first);
        assertEachRunsOnce(mesh.restart(isOwner ? standby : owner));
        mesh.pass(SECOND);
        assertTwoCopies();
    }

    @Test
    void shouldWaitForAVolumeThatHasRunLater() {
        mesh.drain(owner);
        assertEachRunsOnce(standby);
        mesh.kill(standby);
        MeshNode back = mesh.restart(owner);
        mesh.skip(MINUTE);
        assertThat(back.work()).isEmpty();
        assertThat(back.away()).containsExactly("b");
        assertEachRunsOnce(mesh.restart(standby));
    }

    @Test
    void shouldDiscardFoundReplicasThatAnotherNodeHasAdopted() {
        MeshNode third = mesh.withDisk("c");
        mesh.kill(standby);
        mesh.kill(owner);
        assertThat(third.away()).containsExactlyInAnyOrder("a", "b");
        mesh.restart(standby);
        mesh.skip(11 * MINUTE);
        mesh.pass(SECOND);
        assertEachRunsOnce(third);
    }

    @Test
    void shouldNameAVolumeThatDrainedWithSingleCopies() {
        standby.disk.full.addAll(List.of("", GROUP));
        owner.publish(3);
        assertThat(standby.replicas()).isEqualTo(24);
        mesh.beginDrain(owner);
        mesh.kill(owner, standby);
        MeshNode back = mesh.restart(standby);
        mesh.pass(70 * SECOND);
        assertThat(back.away()).containsExactly("a");
    }

    @Test
    void shouldCatchUpWhenTheStandbysDiskRecovers() {
        standby.disk.setFailing(true);
        ids.addAll(owner.publish(7));
        standby.disk.setFailing(false);
        mesh.pass(2 * SECOND);
        assertTwoCopies();
    }

    @Test
    void shouldAnswerAnOrderWhenAnotherVolumeHasIt() {
        MeshNode third = mesh.withDisk("c");
        standby.disk.hangs = true;
        third.disk.hangs = true;

        assertThat(third.census(Census.newBuilder().setAction(Action.PURGE)).silent())
                .containsExactlyInAnyOrder("a", "b", "c");

        standby.disk.hangs = false;
        third.disk.hangs = false;
        mesh.settle();
        assertThat(replicas()).isZero();
    }

    @Test
    void shouldSendLostEndsAgain() {
        mesh.isolate(standby);
        owner.work();
        standby.disk.hangs = true;
        mesh.connect(standby);
        owner.isFrozen = true;
        standby.disk.hangs = false;
        mesh.settle();
        mesh.reset(owner, standby);
        assertThat(standby.stored()).isEqualTo(4);
    }

    @Test
    void shouldChangeSpilledJobsOnBothVolumes() {
        assertThat(standby.run(JobCommand.newBuilder()
                                .setVerb(Verb.DELETE)
                                .addGroups(GROUP)
                                .setState(JobState.STATE_WAITING))
                        .getChanged())
                .isEqualTo(20);
        ids.clear();
        assertTwoCopies();
    }

    @Test
    void shouldBeginABackupAsANewVolume() {
        mesh.kill(standby);
        standby.disk.lose(Table.SERVERS, row -> row.key().isEmpty());
        MeshNode back = mesh.restart(standby);
        mesh.pass(2 * SECOND);
        assertThat(back.node.replication().servers().directory()).isEqualTo(back.id.value());
        assertTwoCopies();
    }

    @Test
    void shouldForgetAVolumeAndItsSegmentsAfterAMonth() {
        mesh.kill(owner);
        standby.census(Census.newBuilder().setAction(Action.PURGE));
        mesh.skip(29 * DAY);
        assertThat(standby.disk.rows(Table.SERVERS)).anyMatch(row -> row.key().equals(owner.id.value()));
        assertThat(standby.disk.rows(Table.SEGMENTS)).isNotEmpty();
        mesh.skip(2 * DAY);
        assertThat(standby.disk.rows(Table.SERVERS)).noneMatch(row -> row.key().equals(owner.id.value()));
        assertThat(standby.disk.rows(Table.SEGMENTS)).isEmpty();
    }

    @Test
    void shouldNotAdoptStoredReplicasOfJobsThatEndedBeforeAllRowsWereRead() {
        mesh.rules.backlogBytes = 64L * JOB_BYTES;
        mesh.nodes.forEach(each -> each.node.setRules(mesh.rules.get()));
        owner.work();
        ids = new ArrayList<>(owner.publish(40));
        mesh.kill(owner, standby);
        mesh.rules.backlogBytes = 8L * JOB_BYTES;
        MeshNode back = mesh.restart(owner);
        back.worker(GROUP, 1);
        MeshNode survivor = mesh.restart(standby);
        mesh.pass(7 * SECOND);
        ids.remove(back.end(JobOutcome.Result.DONE, 0));
        mesh.kill(back);
        mesh.pass(9 * SECOND);
        assertEachRunsOnce(survivor);
    }
}
