package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.sim.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers come and go while their backlogs are nearly full. */
class FullMeshTest {
    private static final int JOB_BYTES = 130 * 1024;
    private static final int BACKLOG_JOBS = 24;

    static LongStream seeds() {
        return Seeds.of(60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldReplicateAllJobsThatFitIntoTheBacklogs(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 12 / 5;
        int size = random.nextInt(3, 6);
        int jobsEach = random.nextInt(BACKLOG_JOBS / 2, BACKLOG_JOBS);
        IntStream.range(0, size).forEach(i -> mesh.server("n" + random.nextInt(1000)).jobBytes = JOB_BYTES);
        mesh.nodes.forEach(node -> node.publish(jobsEach));

        for (int round = 0; round < 4; round++) {
            MeshNode absent = mesh.nodes.get(random.nextInt(mesh.nodes.size()));
            if (round == 0 && seed % 2 == 0) {
                mesh.isolate(absent);
                mesh.pass(SECOND);
                mesh.connect(absent);
            } else {
                mesh.kill(absent);
            }
            mesh.pass(random.nextLong(7 * SECOND));
            if (size * jobsEach >= mesh.nodes.size() * BACKLOG_JOBS || random.nextBoolean()) {
                mesh.server("n" + random.nextInt(1000));
            }
            mesh.pass(5 * SECOND);

            assertThat(mesh.open()).isEqualTo((long) size * jobsEach);
            assertThat(mesh.nodes.stream().map(each -> each.node.copies()))
                    .as(
                            "jobs and replicas: %s",
                            mesh.nodes.stream()
                                    .map(each -> each.node.open() + "+" + each.node.copyBytes() / JOB_BYTES)
                                    .toList())
                    .containsOnly(2);
        }
        mesh.check();
    }

    @Test
    void shouldMergeJobsWhoseTakerHasEndedDuringThePartition() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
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

    @Test
    void shouldOfferNoSurplusToASidecar() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 12 / 5;
        List.of("a", "b", "c").forEach(name -> mesh.server(name).jobBytes = JOB_BYTES);
        mesh.nodes.forEach(node -> node.publish(BACKLOG_JOBS - 2));
        MeshNode sidecar = mesh.sidecar("s");

        mesh.kill(mesh.nodes.get(0));
        mesh.pass(15 * SECOND);

        assertThat(sidecar.received.stream().filter(note -> note.hasHanded()).count())
                .isZero();
    }

    @ParameterizedTest(name = "ordered: {0}, the heir loses its disk: {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void shouldKeepTwoDisksWhenADrainingNodeHasNoRoomForReplicas(boolean isOrdered, boolean isLost) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode draining = mesh.withDisk("a");
        MeshNode heir = mesh.withDisk("b");
        List<String> jobs = isOrdered ? draining.publish(5, JobHeaders.ORDER_KEY, "k") : draining.publish(5);
        draining.disk.full.add("");
        mesh.beginDrain(draining);
        mesh.pass(3 * SECOND);
        mesh.kill(draining);
        draining.disk.full.clear();
        mesh.pass(SECOND);

        if (isLost) {
            mesh.kill(heir);
            mesh.withDisk("b");
        }
        MeshNode returned = mesh.restart(draining);
        mesh.pass(70 * SECOND);

        assertThat(mesh.open()).isEqualTo(5);
        assertThat(returned.work()).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldKeepOneOwnerWhenAnHeirIsKilledBeforeItsAnswer() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode draining = mesh.withDisk("a");
        MeshNode heir = mesh.withDisk("b");
        MeshNode standby = mesh.withDisk("c");
        MeshNode next = mesh.withDisk("d");
        draining.publish(5);
        heir.disk.hangs = true;
        mesh.beginDrain(draining);
        MeshNode busy = mesh.sidecar("s");
        busy.worker(GROUP, 1);
        assertThat(busy.running()).hasSize(1);
        standby.disk.full.add(GROUP);

        mesh.kill(heir);
        mesh.pass(SECOND);

        assertThat(next.node.open()).isEqualTo(5);
        assertThat(standby.figures().getWaiting()).isEqualTo(4);
        assertThat(next.work()).hasSize(4).doesNotHaveDuplicates().doesNotContainAnyElementsOf(busy.running());
    }

    @Test
    void shouldAwaitTheReplicasOfAMissingNodeThatHasDoneItsJobs() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode first = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        MeshNode standby = mesh.withDisk("c");
        first.publish(5);
        mesh.kill(first);
        mesh.pass(5 * SECOND);
        assertThat(taker.work()).hasSize(5);
        mesh.kill(taker, standby);

        MeshNode returned = mesh.restart(first);
        returned.worker(GROUP, 5);
        mesh.pass(4 * SECOND);
        mesh.restart(standby);
        mesh.pass(8 * SECOND);

        assertThat(returned.running()).isEmpty();
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldAwaitTheStandbyOfAHolderWhoseDiskWasReplaced() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode holder = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        MeshNode third = mesh.withDisk("c");
        String first = holder.publish(1, JobHeaders.ORDER_KEY, "k").get(0);
        mesh.kill(holder, standby);
        mesh.withDisk("a");
        third.worker(GROUP, 1);

        third.submit("j/later", JobHeaders.ORDER_KEY, "k");
        mesh.pass(2 * SECOND);
        mesh.restart(standby);
        mesh.pass(10 * SECOND);

        assertThat(third.running()).containsExactly(first);
    }

    @Test
    void shouldDropOldReplicasWhoseOwnerIsTakenOverAfterTheRestart() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode former = mesh.withDisk("b");
        MeshNode standby = mesh.withDisk("c");
        owner.publish(5);
        mesh.kill(former);
        mesh.pass(SECOND);
        mesh.nodes.remove(owner);
        mesh.restart(former);

        mesh.kill(owner);
        mesh.withDisk("a");
        mesh.pass(10 * SECOND);

        assertThat(standby.node.open()).isEqualTo(5);
        assertThat(mesh.open()).isEqualTo(5);
    }

    @ParameterizedTest(name = "it is done: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOwnerOfAJobThatLeftTheSpillWithoutAReplica(boolean isDone) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        owner.publish(10);
        standby.node.onNote(owner.id, Note.newBuilder().setDiscard(true).build());
        standby.isFrozen = true;
        assertThat(owner.work()).hasSize(8);
        mesh.pass(SECOND);
        mesh.kill(owner);
        standby.thaw();
        standby.worker(GROUP, 0);
        mesh.pass(2 * SECOND);
        if (isDone) {
            MeshNode sidecar = mesh.sidecar("s");
            assertThat(sidecar.work()).hasSize(2);
            mesh.kill(sidecar);
        }

        mesh.restart(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(isDone ? 0 : 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {BACKLOG_JOBS * 3 / 4, BACKLOG_JOBS, 2 * BACKLOG_JOBS})
    void shouldKeepOneOwnerOfFullBacklogsOnDisksAfterAPartition(int jobsEach) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 12 / 5;
        List.of("a", "b").forEach(name -> mesh.withDisk(name).jobBytes = JOB_BYTES);
        mesh.nodes.forEach(node -> node.publish(jobsEach));
        mesh.isolate(mesh.nodes.get(0));
        mesh.pass(SECOND);

        mesh.connect(mesh.nodes.get(0));
        mesh.pass(25 * SECOND);

        assertThat(mesh.open()).isEqualTo(2L * jobsEach);
        assertThat(mesh.nodes.stream().mapToLong(MeshNode::replicas).sum()).isEqualTo(2L * jobsEach);
        assertThat(mesh.nodes.get(0).work()).hasSize(2 * jobsEach).doesNotHaveDuplicates();
    }

    @Test
    void shouldHaveADoubledBacklogSpilledWhoseReplicasKeepOwnRowsOut() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode lost = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        MeshNode crowded = mesh.withDisk("c");
        mesh.nodes.forEach(node -> node.publish(7));
        mesh.kill(lost, taker, crowded);
        mesh.restart(taker);
        MeshNode restarted = mesh.restart(crowded);
        restarted.effects.memoryBytes = 0;

        mesh.pass(15 * SECOND);

        assertThat(restarted.node.copyBytes()).isLessThan(10L * JobFixture.JOB_BYTES);
        assertThat(mesh.open()).isEqualTo(21);
    }

    @Test
    void shouldConfirmTheJobsOfADrainingNodeWhoseDiskFails() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode draining = mesh.withDisk("a");
        MeshNode heir = mesh.withDisk("b");
        draining.publish(5);
        draining.disk.failure = Optional.of("broken");

        mesh.beginDrain(draining);

        assertThat(draining.node.open()).isZero();
        assertThat(heir.node.open()).isEqualTo(5);
    }

    @ParameterizedTest(name = "its disk is full: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMergeJobsWithIdsAfterAFreezeOfTheirOwner(boolean isFull) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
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

    @Test
    void shouldDropTheReplicasOfANodeThatDrainedWhileItsStandbyWasKilled() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode draining = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        mesh.withDisk("c");
        draining.publish(5);
        standby.isFrozen = true;
        mesh.beginDrain(draining);
        mesh.kill(standby);
        mesh.drain(draining);

        mesh.restart(standby);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(5);
    }

    @ParameterizedTest(name = "it returns: {0}")
    @ValueSource(booleans = {false, true})
    void shouldAwaitTheRestartOfAnOwnerThatHasRunSinceItsReplicas(boolean returns) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode first = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        first.publish(5);
        mesh.kill(first, standby);
        MeshNode second = mesh.restart(first);
        mesh.pass(7 * SECOND);
        long worker = second.worker(GROUP, 1);
        second.node.members().remove(worker);
        second.end(Result.DONE, 0);
        mesh.roomBytes = -1;
        mesh.restart(standby);
        mesh.kill(second);
        mesh.roomBytes = Long.MAX_VALUE;
        mesh.pass(10 * SECOND);

        if (returns) {
            mesh.restart(second);
        }
        mesh.pass(60 * SECOND);

        assertThat(mesh.open()).isEqualTo(returns ? 4 : 5);
    }

    @Test
    void shouldReplicateAMoveAtAStandbyWithoutRoom() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        List<String> jobs = owner.publish(5);
        mesh.roomBytes = 0;

        owner.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));
        mesh.kill(owner);

        assertThat(standby.work(JobFixture.OTHER, Result.DONE)).containsExactlyElementsOf(jobs);
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldKeepThePartialSnapshotOfAnOwnerThatHasEndedUnnoticed() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        MeshNode silent = mesh.server("a");
        silent.jobBytes = JOB_BYTES;
        List<String> jobs = silent.publish(BACKLOG_JOBS - 2);
        mesh.roomBytes = mesh.rules.backlogBytes / 2;
        MeshNode standby = mesh.server("b");
        long replicaBytes = standby.node.copyBytes();
        assertThat(replicaBytes).isBetween(1L, (jobs.size() - 1L) * JOB_BYTES);

        silent.isFrozen = true;
        MeshNode other = mesh.server("c");
        other.lose(silent);
        other.jobBytes = JOB_BYTES;
        other.publish(3);
        mesh.pass(SECOND);
        mesh.kill(silent);

        assertThat(standby.node.store().all())
                .filteredOn(job -> jobs.contains(job.message().messageId()))
                .hasSizeGreaterThanOrEqualTo((int) (replicaBytes / JOB_BYTES));
    }

    @ParameterizedTest(name = "with the verb {0}")
    @EnumSource(names = {"MOVE", "RETRY"})
    void shouldStartNoSuccessorThatAKillCouldUndo(JobCommand.Verb verb) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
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

    @Test
    void shouldAskForARunningJobThatFollowsAnUnclaimedOneOnTheDisk() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode ending = mesh.sidecar("ending");
        MeshNode staying = mesh.sidecar("staying");
        ending.worker(GROUP, 30);
        owner.publish(30);
        staying.worker(GROUP, 1);
        List<String> running = owner.publish(1);
        assertThat(staying.running()).isEqualTo(running);
        owner.disk.powerOff();
        mesh.kill(owner, ending);

        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode back = mesh.restart(owner);
        mesh.pass(15 * SECOND);

        assertThat(back.work()).hasSize(30).doesNotContainAnyElementsOf(running);
    }

    @ParameterizedTest(name = "the heir returns: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOwnerOfJobsThatAnHeirHasSpilledBeforeItWasKilled(boolean returns) {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode heir = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        heir.publish(8);
        MeshNode draining = mesh.withDisk("c");
        draining.publish(5);
        mesh.afterInput = node -> heir.isFrozen |=
                heir.node.open() > 8 && heir.disk.rows(Table.SPILLED_JOBS).size() == 5;
        mesh.beginDrain(draining);
        assertThat(heir.node.open()).isEqualTo(13);
        assertThat(draining.node.open()).isEqualTo(5);

        mesh.disconnect(heir);
        mesh.pass(SECOND);
        assertThat(standby.work()).hasSize(5);
        mesh.kill(heir, draining);
        if (returns) {
            mesh.restart(heir);
        }
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(8);
    }

    @Test
    void shouldAwaitAMissingHolderWhoseStandbyHasDrainedWithItsKeys() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        MeshNode holder = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        MeshNode third = mesh.withDisk("c");
        String first = holder.publish(1, JobHeaders.ORDER_KEY, "k").get(0);
        mesh.kill(holder, standby, third);
        MeshNode leaving = mesh.restart(standby);
        MeshNode staying = mesh.restart(third);
        mesh.drain(leaving);

        staying.worker(GROUP, 1);
        staying.submit("j/later", JobHeaders.ORDER_KEY, "k");
        mesh.pass(10 * SECOND);
        mesh.restart(holder);
        mesh.restart(leaving);
        mesh.pass(10 * SECOND);

        assertThat(staying.running()).containsExactly(first);
    }

    @Test
    void shouldKeepOneOwnerOfLoadedJobsWhoseSpilledReplicasAreAtAFormerStandby() {
        JobMesh mesh = new JobMesh();
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode owner = mesh.withDisk("a");
        MeshNode former = mesh.withDisk("c");
        owner.publish(10);
        mesh.withDisk("b");
        mesh.pass(2 * SECOND);
        former.isFrozen = true;
        assertThat(owner.work()).hasSize(10);

        former.discardNotesOf(owner);
        mesh.nodes.remove(owner);
        former.thaw();
        mesh.disconnect(owner);
        mesh.kill(owner);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isZero();
    }
}
