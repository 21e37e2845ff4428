package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job keeps one owner when a fault interrupts its move to another node, table or group. */
class OneOwnerMeshTest {
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
    }

    @Test
    void shouldMergeJobsWhoseTakerHasEndedDuringThePartition() {
        MeshNode origin = mesh.server("a");
        MeshNode taker = mesh.server("b");
        mesh.server("c");
        origin.publish(5);
        mesh.isolate(origin);
        mesh.pass(SECOND);
        assertThat(taker.node.open()).isEqualTo(5);
        mesh.kill(taker);
        mesh.pass(SECOND);

        mesh.connect(origin);
        mesh.pass(SECOND);

        assertThat(mesh.open()).isEqualTo(5);
        mesh.check();
    }

    @ParameterizedTest(name = "with disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOwnerWhenAnOwnerIsKilledBeforeItReleasesItsFormerStandby(boolean hasDisks) {
        MeshNode owner = hasDisks ? mesh.withDisk("a") : mesh.server("a");
        MeshNode former = hasDisks ? mesh.withDisk("b") : mesh.server("b");
        MeshNode next = hasDisks ? mesh.withDisk("c") : mesh.server("c");
        List<String> jobs = owner.publish(5);
        changeStandbyUnanswered(owner, former, next);

        mesh.disconnect(owner);
        mesh.kill(owner);

        assertThat(mesh.open()).isEqualTo(5);
        assertThat(next.work()).isEqualTo(jobs);
    }

    @Test
    void shouldKeepTheStoredReplicasOfAFormerStandbyIfTheNextOneCouldNotStoreThem() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode former = mesh.withDisk("b");
        MeshNode next = mesh.withDisk("c");
        List<String> jobs = owner.publish(5);
        next.disk.full.addAll(List.of(GROUP, ""));
        changeStandbyUnanswered(owner, former, next);

        mesh.disconnect(owner);
        mesh.kill(owner, next);

        assertThat(former.work()).isEqualTo(jobs);
    }

    private void changeStandbyUnanswered(MeshNode owner, MeshNode former, MeshNode next) {
        next.isFrozen = true;
        TestPeers.setLinked(owner.peers, former.id, false);
        owner.wake();
        owner.isFrozen = true;
        next.thaw();
    }

    @Test
    void shouldKeepOneOwnerWhenAnHeirIsKilledBeforeItsAnswer() {
        MeshNode draining = mesh.withDisk("a");
        MeshNode heir = mesh.withDisk("b");
        MeshNode standby = mesh.withDisk("c");
        MeshNode next = mesh.withDisk("d");
        draining.publish(5);

        MeshNode busy = mesh.sidecar("s");
        busy.worker(GROUP, 1);
        assertThat(busy.running()).hasSize(1);
        heir.disk.hangs = true;
        mesh.beginDrain(draining);
        standby.disk.full.add(GROUP);

        mesh.kill(heir);
        mesh.pass(SECOND);

        assertThat(mesh.open()).isEqualTo(5);
        assertThat(standby.figures().getWaiting()).isEqualTo(4);
        assertThat(next.work()).hasSize(4).doesNotHaveDuplicates().doesNotContainAnyElementsOf(busy.running());
    }

    @ParameterizedTest(name = "it is done: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOwnerOfAJobThatLeftTheSpillWithoutAReplica(boolean isDone) {
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(10);

        standby.isFrozen = true;
        assertThat(owner.work()).hasSize(8);
        mesh.pass(SECOND);
        mesh.kill(owner);
        standby.thaw();
        standby.worker(GROUP, 0);
        mesh.pass(2 * SECOND);
        if (isDone) {
            MeshNode sidecar = mesh.sidecar("s");
            // The ends at the owner have not reached the standby.
            assertThat(sidecar.work()).hasSize(10);
            mesh.kill(sidecar);
        }

        mesh.restart(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(isDone ? 0 : 2);
    }

    @ParameterizedTest(name = "its disk is full: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMergeJobsWithIdsAfterAFreezeOfTheirOwner(boolean isFull) {
        MeshNode owner = mesh.withDisk("a");
        mesh.withDisk("b");
        owner.publish(1, JobHeaders.DEDUP_ID, "x");
        owner.isFrozen = true;
        mesh.isolate(owner);
        mesh.pass(7 * SECOND);
        if (isFull) {
            owner.disk.full.add(GROUP);
        }

        owner.thaw();
        mesh.connect(owner);
        if (isFull) {
            owner.disk.full.clear();
            mesh.pass(3 * SECOND);
        }

        assertThat(mesh.open()).isEqualTo(1);
    }

    @ParameterizedTest(name = "with the verb {0}")
    @EnumSource(names = {"MOVE", "RETRY"})
    void shouldStartNoSuccessorThatAKillCouldUndo(JobCommand.Verb verb) {
        MeshNode owner = mesh.withDisk("a");
        List<String> jobs = owner.publish(1);
        JobCommand.Builder command = JobCommand.newBuilder().setVerb(verb).addGroups(GROUP);
        if (verb == JobCommand.Verb.MOVE) {
            command.addTargets(JobFixture.OTHER);
        } else {
            owner.work(GROUP, Result.FAILED);
            command.setState(JobState.STATE_FAILED);
        }
        owner.worker(verb == JobCommand.Verb.MOVE ? JobFixture.OTHER : GROUP, 1);
        owner.disk.hangs = true;

        owner.begin(command);
        mesh.pass(SECOND);
        assertThat(owner.running()).isEmpty();

        owner.disk.hangs = false;
        mesh.pass(SECOND);
        assertThat(owner.running()).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "with the verb {0}")
    @EnumSource(names = {"MOVE", "RETRY"})
    void shouldStoreNoSuccessorThatTheStandbyLacks(JobCommand.Verb verb) {
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(1);
        owner.work(GROUP, Result.FAILED);
        owner.worker(JobFixture.OTHER, 0);
        JobCommand.Builder command =
                JobCommand.newBuilder().setVerb(verb).addGroups(GROUP).setState(JobState.STATE_FAILED);
        standby.isFrozen = true;

        owner.begin(verb == JobCommand.Verb.MOVE ? command.addTargets(JobFixture.OTHER) : command);
        mesh.pass(SECOND);
        mesh.kill(owner);
        standby.thaw();
        mesh.restart(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(1);
    }

    @Test
    void shouldRetryNoJobThatItsFormerOwnerMayRecall() {
        MeshNode heir = mesh.withDisk("a");
        mesh.withDisk("b");
        MeshNode draining = mesh.withDisk("c");
        draining.publish(1);
        draining.work(GROUP, Result.FAILED);
        heir.disk.hangs = true;
        mesh.beginDrain(draining);
        assertThat(heir.node.open()).isEqualTo(1);

        heir.begin(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.RETRY)
                .addGroups(GROUP)
                .setState(JobState.STATE_FAILED));
        mesh.pass(100);
        mesh.kill(heir);
        mesh.drain(draining);

        assertThat(mesh.open()).isEqualTo(1);
    }

    @ParameterizedTest(name = "with the verb {0}")
    @EnumSource(names = {"MOVE", "RETRY"})
    void shouldStoreNoSuccessorThatTheDiskOfTheStandbyLacks(JobCommand.Verb verb) {
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(1);
        owner.work(GROUP, Result.FAILED);
        owner.worker(JobFixture.OTHER, 0);
        JobCommand.Builder command =
                JobCommand.newBuilder().setVerb(verb).addGroups(GROUP).setState(JobState.STATE_FAILED);
        standby.disk.hangs = true;

        owner.begin(verb == JobCommand.Verb.MOVE ? command.addTargets(JobFixture.OTHER) : command);
        mesh.pass(100);
        mesh.kill(owner, standby);
        standby.disk.hangs = false;
        mesh.restart(standby);
        mesh.withDisk("c");
        mesh.pass(120 * SECOND);
        assertThat(mesh.open()).isEqualTo(1);
        mesh.restart(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(1);
    }

    @Test
    void shouldKeepARowOfAJobThatMovesTwiceBeforeItsStandbyAnswers() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(1);
        owner.worker(JobFixture.OTHER, 0);
        JobCommand.Builder move = JobCommand.newBuilder().setVerb(JobCommand.Verb.MOVE);
        standby.disk.hangs = true;
        owner.begin(move.clone().addGroups(GROUP).addTargets(JobFixture.OTHER));
        mesh.pass(100);
        owner.begin(move.clone().addGroups(JobFixture.OTHER).addTargets(GROUP));
        mesh.afterInput = node -> assertThat(owner.disk.bodies()).hasSize(1);

        mesh.pass(100);
        standby.disk.hangs = false;
        mesh.pass(SECOND);

        mesh.afterInput = node -> {};
        assertThat(owner.work()).hasSize(1);
    }

    @Test
    void shouldKeepOneOwnerOfJobsThatHaveSpilledBeforeAndAfterATakeover() {
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(8);
        standby.disk.hangs = true;
        owner.work(GROUP, Result.FAILED);
        assertThat(owner.node.spilled()).isPositive();
        mesh.kill(owner, standby);
        standby.disk.hangs = false;
        MeshNode taker = mesh.restart(standby);
        mesh.pass(70 * SECOND);
        assertThat(taker.work(GROUP, Result.FAILED)).hasSize(8);

        mesh.restart(owner);
        mesh.pass(10 * SECOND);
        taker.run(JobCommand.newBuilder().setVerb(JobCommand.Verb.RETRY).addGroups(GROUP));
        mesh.pass(5 * SECOND);

        assertThat(taker.work()).hasSize(8).doesNotHaveDuplicates();
    }

    @ParameterizedTest(name = "the heir returns instead of the former owner: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOwnerOfJobsThatAnHeirHasSpilledBeforeItWasKilled(boolean returns) {
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode heir = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        heir.publish(8);
        MeshNode draining = mesh.withDisk("c");
        draining.publish(5);
        mesh.afterInput = node -> heir.isFrozen |= heir.node.open() > 8;
        mesh.beginDrain(draining);
        assertThat(heir.node.open()).isEqualTo(13);

        mesh.disconnect(heir);
        mesh.pass(SECOND);
        List<String> done = new ArrayList<>(standby.work());
        mesh.kill(heir, draining);
        mesh.restart(returns ? heir : draining);
        mesh.pass(70 * SECOND);

        done.addAll(standby.work());
        assertThat(done).hasSize(13).doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepOneOwnerOfLoadedJobsWhoseSpilledReplicasAreAtAFormerStandby() {
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode owner = mesh.withDisk("a");
        MeshNode former = mesh.withDisk("c");
        owner.publish(10);
        mesh.withDisk("b");
        mesh.pass(2 * SECOND);
        former.isFrozen = true;
        assertThat(owner.work()).hasSize(8);
        mesh.pass(3 * SECOND);
        assertThat(owner.work()).hasSize(2);

        former.discardNotesOf(owner);
        mesh.nodes.remove(owner);
        former.thaw();
        mesh.disconnect(owner);
        mesh.kill(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldNotCarryOutAMoveThatHasWaitedThroughAFreeze() {
        MeshNode frozen = mesh.server("a");
        MeshNode taker = mesh.server("b");
        List<String> jobs = frozen.publish(5);
        frozen.isFrozen = true;
        JobProgress progress = taker.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));
        assertThat(progress.getSilentNodesList()).containsExactly("a");
        mesh.pass(2 * SECOND);

        frozen.thaw();
        mesh.pass(2 * SECOND);

        assertThat(taker.work()).containsExactlyElementsOf(jobs);
    }

    @Test
    void shouldKeepOneOwnerWhenADrainingStandbyTakesOverAheadOfItsSuccessor() {
        MeshNode owner = mesh.server("a");
        MeshNode draining = mesh.server("b");
        MeshNode successor = mesh.server("c");
        MeshNode heir = mesh.server("d");
        owner.publish(5);
        draining.isFrozen = true;
        mesh.beginDrain(draining);
        // Its release has not arrived.
        draining.discardNotesOf(owner);
        mesh.nodes.remove(owner);
        mesh.nodes.forEach(node -> TestPeers.refuse(node.peers, owner.id));
        TestPeers.setLinked(draining.peers, successor.id, false);
        draining.isFrozen = false;
        mesh.drain(draining);
        mesh.pass(SECOND);
        heir.run(JobCommand.newBuilder().setVerb(JobCommand.Verb.DELETE).addGroups(GROUP));

        mesh.kill(owner);

        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldMergeTwinsThatHaveMovedOnBothSidesOfAPartitionWhenTheirTurnCame() {
        MeshNode holder = mesh.server("a");
        MeshNode standby = mesh.server("b");
        List<String> jobs = holder.publish(3, JobHeaders.ORDER_KEY, "k");
        holder.worker(GROUP, 1);
        holder.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));
        mesh.isolate(holder);
        holder.end(Result.DONE, 0);
        mesh.pass(60 * SECOND);
        assertThat(standby.work()).containsExactly(jobs.get(0));

        mesh.connect(holder);
        mesh.pass(5 * SECOND);

        assertThat(holder.work(JobFixture.OTHER, Result.DONE)).isEqualTo(jobs.subList(1, 3));
    }

    @Test
    void shouldAwaitTheClaimsOfWorkersWhoseNodeFallsSilentDuringTheInquiry() {
        MeshNode owner = mesh.server("a");
        MeshNode standby = mesh.server("b");
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.worker(GROUP, 0);
        List<String> jobs = owner.publish(1);
        sidecar.isFrozen = true;
        mesh.kill(owner);
        standby.worker(GROUP, 1);
        mesh.pass(SECOND);

        mesh.disconnect(sidecar);
        mesh.pass(6 * SECOND);
        assertThat(standby.running()).isEmpty();

        mesh.pass(3 * SECOND);
        assertThat(standby.running()).isEqualTo(jobs);
    }

    @Test
    void shouldTellAReturningServerOfTheJobsThatASidecarHasEndedInItsPlace() {
        MeshNode draining = mesh.server("a");
        MeshNode away = mesh.server("b");
        MeshNode sidecar = mesh.sidecar("s");
        draining.publish(3);
        mesh.isolate(away);
        mesh.beginDrain(draining);
        draining.node.proceed(DrainPhase.LAST_ATTEMPT);
        mesh.pass(2 * SECOND);
        mesh.kill(draining);
        mesh.pass(10 * SECOND);
        JobCommand.Builder delete =
                JobCommand.newBuilder().setVerb(JobCommand.Verb.DELETE).addGroups(GROUP);
        assertThat(sidecar.run(delete).getChanged()).isEqualTo(3);
        mesh.pass(2 * SECOND);
        assertThat(away.node.open()).isEqualTo(3);

        mesh.connect(away);
        mesh.pass(10 * SECOND);

        assertThat(away.work()).isEmpty();
    }

    @Test
    void shouldAskAgainWhatHasRunWhileItAwaitedClaims() {
        MeshNode owner = mesh.server("a");
        MeshNode standby = mesh.server("b");
        MeshNode sidecar = mesh.sidecar("s");
        owner.worker(GROUP, 0);
        sidecar.worker(GROUP, 0);
        List<String> jobs = owner.publish(1);
        standby.lose(owner);
        owner.lose(standby);
        mesh.pass(SECOND);
        assertThat(sidecar.work()).isEqualTo(jobs);

        mesh.pass(10 * SECOND);

        assertThat(standby.work()).isEmpty();
    }
}
