package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.sim.Seeds;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers come and go while their backlogs are nearly full. */
class FullMeshTest {
    private static final int JOB_BYTES = 130 * 1024;
    private static final int BACKLOG_JOBS = 24;

    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
    }

    static LongStream seeds() {
        return Seeds.of(60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @LongRun
    void shouldReplicateAllJobsThatFitIntoTheBacklogs(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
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

            assertThat(mesh.open()).as("open in round %d:%n%s", round, mesh).isEqualTo((long) size * jobsEach);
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

    @ParameterizedTest(name = "node {0} is killed, the jobs are done: {1}")
    @CsvSource({"0,false", "1,false", "0,true", "1,true"})
    void shouldKeepTheTwinsOfOrderedJobsAsCopiesWhileTheirHolderHasNoStandby(int killed, boolean areDone) {
        mesh.rules.backlogBytes = 10_000_000;
        List.of("a", "b").forEach(name -> mesh.server(name).jobBytes = 100_000);
        List<String> jobs = mesh.nodes.get(0).publish(10, JobHeaders.ORDER_KEY, "k");
        mesh.isolate(mesh.nodes.get(0));
        mesh.pass(5 * SECOND);
        mesh.roomBytes = 0;
        mesh.connect(mesh.nodes.get(0));
        mesh.pass(5 * SECOND);
        assertThat(mesh.open()).isEqualTo(jobs.size());
        List<String> done = new ArrayList<>(areDone ? mesh.nodes.get(0).work() : List.of());

        mesh.kill(mesh.nodes.get(killed));
        mesh.pass(5 * SECOND);
        done.addAll(mesh.nodes.get(0).work());

        assertThat(done).isEqualTo(jobs);
    }

    @Test
    void shouldNotEvictTheReplicasOfAnOwnerWhoseDeathIsNotNoticedYet() {
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        List.of("a", "b", "c", "d", "e").forEach(name -> mesh.server(name).jobBytes = JOB_BYTES);
        mesh.nodes.forEach(node -> node.publish(20));
        mesh.roomBytes = 41L * JOB_BYTES;
        MeshNode dead = mesh.nodes.get(0);
        MeshNode draining = mesh.nodes.get(4);
        dead.isFrozen = true;

        mesh.beginDrain(draining);
        draining.node.proceed(DrainPhase.LAST_ATTEMPT);
        draining.wake();
        mesh.pass(2 * SECOND);
        mesh.kill(dead);
        mesh.pass(5 * SECOND);

        assertThat(mesh.open()).isEqualTo(100);
    }

    /** The taker of the jobs has passed them on. Their owner has more now, and no member has the room to be its standby. */
    @ParameterizedTest(name = "the jobs are done: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepTwinsAsCopiesWhileTheirOwnerHasNoStandby(boolean areDone) {
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        MeshNode owner = mesh.server("a");
        MeshNode taker = mesh.server("b");
        owner.jobBytes = JOB_BYTES;
        List<String> jobs = owner.publish(5);
        mesh.isolate(owner);
        mesh.nodes.remove(owner);
        MeshNode heir = mesh.server("c");
        mesh.drain(taker);
        mesh.nodes.add(owner);
        owner.publish(5);

        mesh.roomBytes = 0;
        mesh.connect(owner);
        mesh.pass(5 * SECOND);
        assertThat(mesh.open()).isEqualTo(10);
        if (areDone) {
            assertThat(owner.work()).hasSize(10);
        }
        mesh.kill(owner);
        mesh.pass(5 * SECOND);

        assertThat(heir.work()).isEqualTo(areDone ? List.of() : jobs);
    }

    /** The draining node is the standby of neither victim. Its own standby has room for its jobs, in the place of their replicas. */
    @ParameterizedTest(name = "node {0} is killed")
    @ValueSource(ints = {1, 2})
    void shouldEvictNoReplicasForJobsThatAStandbyHas(int victim) {
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 2;
        List.of("a", "b", "c", "d").forEach(name -> mesh.server(name).jobBytes = JOB_BYTES);
        List<List<String>> jobs =
                mesh.nodes.stream().map(node -> node.publish(BACKLOG_JOBS - 2)).toList();
        MeshNode killed = mesh.nodes.get(victim);

        MeshNode draining = mesh.nodes.get(0);
        mesh.beginDrain(draining);
        mesh.pass(SECOND);
        assertThat(draining.node.open()).isZero();
        mesh.kill(draining, killed);

        assertThat(mesh.nodes.stream()
                        .flatMap(node -> node.node.store().all().stream())
                        .map(job -> job.message().messageId()))
                .containsAll(jobs.get(victim));
    }

    @Test
    void shouldOfferNoSurplusToASidecar() {
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 12 / 5;
        List.of("a", "b", "c").forEach(name -> mesh.server(name).jobBytes = JOB_BYTES);
        mesh.nodes.forEach(node -> node.publish(BACKLOG_JOBS - 2));
        MeshNode sidecar = mesh.sidecar("s");

        mesh.kill(mesh.nodes.get(0));
        mesh.pass(15 * SECOND);

        assertThat(sidecar.received.stream().filter(note -> note.hasSegments()).count())
                .isZero();
    }

    @ParameterizedTest(name = "ordered: {0}, the heir loses its disk: {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void shouldKeepTwoDisksWhenADrainingNodeHasNoRoomForReplicas(boolean isOrdered, boolean isLost) {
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

    @ParameterizedTest
    @ValueSource(ints = {BACKLOG_JOBS * 3 / 4, BACKLOG_JOBS, 2 * BACKLOG_JOBS})
    void shouldKeepOneOwnerOfFullBacklogsOnDisksAfterAPartition(int jobsEach) {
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
        mesh.rules.backlogBytes = 8L * JobFixture.JOB_BYTES;
        MeshNode lost = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        MeshNode crowded = mesh.withDisk("c");
        mesh.nodes.forEach(node -> node.publish(7));
        mesh.kill(lost, taker, crowded);
        mesh.restart(taker);
        MeshNode restarted = mesh.restart(crowded);
        restarted.effects.memoryBytes = 0;

        mesh.pass(65 * SECOND);

        assertThat(restarted.node.copyBytes()).isLessThan(10L * JobFixture.JOB_BYTES);
        assertThat(mesh.open()).isEqualTo(21);
    }

    @Test
    void shouldConfirmTheJobsOfADrainingNodeWhoseDiskFails() {
        MeshNode draining = mesh.withDisk("a");
        MeshNode heir = mesh.withDisk("b");
        draining.publish(5);
        draining.disk.failure = Optional.of("broken");

        mesh.beginDrain(draining);

        assertThat(draining.node.open()).isZero();
        assertThat(heir.node.open()).isEqualTo(5);
    }

    @Test
    void shouldReplicateAMoveAtAStandbyWithoutRoom() {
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplicateAMoveAtAFormerStandby(boolean areDone) {
        MeshNode owner = mesh.server("a");
        MeshNode former = mesh.server("b");
        List<String> jobs = owner.publish(5);
        mesh.roomBytes = 0;
        owner.submit("j/declined");

        owner.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));
        if (areDone) {
            owner.work(JobFixture.OTHER, Result.DONE);
        }
        mesh.kill(owner);

        assertThat(former.work(JobFixture.OTHER, Result.DONE)).isEqualTo(areDone ? List.of() : jobs);
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldKeepThePartialSnapshotOfAnOwnerThatHasEndedUnnoticed() {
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

    @Test
    void shouldMergeTheJobsThatATakerHasPassedOnWithThoseOfTheirOwner() {
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        MeshNode owner = mesh.server("a");
        MeshNode taker = mesh.server("b");
        owner.jobBytes = JOB_BYTES;
        owner.publish(6);
        mesh.isolate(owner);
        mesh.nodes.remove(owner);
        List<MeshNode> heirs = List.of(mesh.server("c"), mesh.server("d"));
        mesh.drain(taker);
        assertThat(heirs).anyMatch(heir -> heir.node.open() > 0);
        mesh.nodes.add(owner);
        mesh.connect(owner);

        mesh.pass(5 * SECOND);

        assertThat(mesh.open()).isEqualTo(6);
        assertThat(owner.work()).hasSize(6).doesNotHaveDuplicates();
        mesh.check();
    }

    @Test
    void shouldKeepOneOwnerOfJobsWithIdsWhenAServerJoinsDuringAPartition() {
        mesh.rules.maxIds = 100;
        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = mesh.rules.backlogBytes * 12 / 5;
        List.of("a", "b", "c").forEach(name -> mesh.server(name).jobBytes = JOB_BYTES);
        MeshNode holder = mesh.nodes.get(0);
        int jobsEach = BACKLOG_JOBS - 1;
        IntStream.range(0, jobsEach).forEach(id -> holder.publish(1, JobHeaders.DEDUP_ID, "id" + id));
        mesh.nodes.subList(1, 3).forEach(node -> node.publish(jobsEach));
        mesh.isolate(holder);
        mesh.nodes.remove(holder);
        mesh.pass(2 * SECOND);
        mesh.server("d");
        mesh.server("e");
        mesh.pass(10 * SECOND);

        mesh.nodes.add(holder);
        mesh.connect(holder);
        mesh.pass(25 * SECOND);

        assertThat(mesh.open()).isEqualTo(3L * jobsEach);
    }

    @Test
    void shouldAwaitTheDiskOfAHolderWhoseNewStandbyHadNoRoomForAllKeys() {
        mesh.rules.backlogBytes = 10_000_000;
        MeshNode holder = mesh.withDisk("a");
        holder.jobBytes = 100_000;
        List<String> jobs = new ArrayList<>(holder.publish(10, JobHeaders.ORDER_KEY, "k"));
        mesh.roomBytes = 300_000;
        MeshNode standby = mesh.withDisk("b");
        mesh.pass(3 * SECOND);
        mesh.kill(holder);
        mesh.roomBytes = Long.MAX_VALUE;

        List<Acceptance> later = standby.submit("j/later", JobHeaders.ORDER_KEY, "k");
        mesh.pass(3 * SECOND);
        List<String> done = new ArrayList<>(standby.work());
        mesh.restart(holder);
        jobs.add(standby.await(later).messageId());
        mesh.pass(10 * SECOND);
        done.addAll(standby.work());

        assertThat(done).isEqualTo(jobs);
    }

    @Test
    void shouldEvictNoCopiesForAFewKeys() {
        MeshNode holder = mesh.server("a");
        MeshNode owner = mesh.server("b");
        List<String> jobs = new ArrayList<>(owner.publish(5));
        mesh.pass(SECOND);
        MeshNode third = mesh.server("c");
        mesh.isolate(third);
        jobs.addAll(third.publish(1, JobHeaders.ORDER_KEY, "k"));
        jobs.addAll(holder.publish(1, JobHeaders.ORDER_KEY, "k"));
        mesh.roomBytes = holder.node.bytes() + holder.node.copyBytes() - 1;
        owner.isFrozen = true;
        mesh.connect(third);
        mesh.pass(SECOND);

        mesh.kill(owner);
        mesh.roomBytes = Long.MAX_VALUE;
        mesh.pass(10 * SECOND);

        assertThat(holder.work()).containsExactlyInAnyOrderElementsOf(jobs);
    }
}
