package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobProgress;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What servers wait for, and what they drop, when they return with their disks. */
class RestartMeshTest {
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
    }

    @Test
    void shouldAwaitTheReplicasOfAMissingNodeThatHasDoneItsJobs() {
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

    /** After an outage, the owner is killed as soon as another server has heard from it. The old standby has all jobs on its disk. */
    @Test
    void shouldNotBringBackWhatWasDeletedAfterAnIncompleteTakeover() {
        mesh.rules.backlogBytes = 10_000_000;
        MeshNode a = mesh.withDisk("a");
        MeshNode c = mesh.withDisk("c");
        a.jobBytes = 100_000;
        List<String> jobs = a.publish(10);
        MeshNode b = mesh.withDisk("b");
        mesh.kill(a, b, c);
        MeshNode taker = mesh.restart(b);
        MeshNode former = mesh.restart(c);
        mesh.afterInput = node -> taker.isFrozen |= !taker.segments().all().isEmpty();
        MeshNode owner = mesh.restart(a);
        mesh.pass(SECOND);
        mesh.afterInput = node -> {};
        mesh.kill(owner);
        taker.thaw();
        mesh.pass(10 * SECOND);

        JobProgress deleted = taker.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.DELETE)
                .addGroups(GROUP)
                .addIds(jobs.get(0)));
        assertThat(deleted.getChanged()).isEqualTo(1);

        mesh.pass(70 * SECOND);

        assertThat(former.work()).containsExactlyInAnyOrderElementsOf(jobs.subList(1, jobs.size()));
    }

    /** A member has named the other server, and a slow link delays their meeting. */
    @Test
    void shouldRunNoStoredJobBeforeMeetingANamedNode() {
        MeshNode first = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        first.publish(5);
        mesh.kill(first);
        mesh.pass(5 * SECOND);
        assertThat(taker.work()).hasSize(5);

        mesh.nodes.remove(taker);
        MeshNode returned = mesh.restart(first);
        returned.worker(GROUP, 5);
        mesh.pass(4 * SECOND);
        returned.peers.joining().onNamed(taker.id);
        mesh.pass(4 * SECOND);
        mesh.nodes.add(taker);
        mesh.connect(returned);
        mesh.pass(2 * SECOND);

        assertThat(returned.running()).isEmpty();
        assertThat(mesh.open()).isZero();
    }

    @ParameterizedTest(name = "the publisher is on the new node: {0}")
    @ValueSource(booleans = {false, true})
    void shouldAwaitTheStandbyOfAHolderWhoseDiskWasReplaced(boolean isOnReplacement) {
        MeshNode holder = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        MeshNode third = mesh.withDisk("c");
        String first = holder.publish(1, JobHeaders.ORDER_KEY, "k").get(0);
        mesh.kill(holder, standby);
        MeshNode replacement = mesh.withDisk("a");
        mesh.pass(isOnReplacement ? 10 * SECOND : 0);
        third.worker(GROUP, 1);

        (isOnReplacement ? replacement : third).submit("j/later", JobHeaders.ORDER_KEY, "k");
        mesh.pass(2 * SECOND);
        mesh.restart(standby);
        mesh.pass(10 * SECOND);

        assertThat(third.running()).containsExactly(first);
    }

    @Test
    void shouldDropOldReplicasWhoseOwnerIsTakenOverAfterTheRestart() {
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

    @Test
    void shouldDropTheReplicasOfANodeThatDrainedWhileItsStandbyWasKilled() {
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
        MeshNode first = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        first.publish(5);
        mesh.kill(first, standby);
        MeshNode second = mesh.restart(first);
        mesh.pass(62 * SECOND);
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

        assertThat(mesh.open()).isEqualTo(4);
    }

    @Test
    void shouldAskForARunningJobThatFollowsAnUnclaimedOneOnTheDisk() {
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

    @Test
    void shouldNotMoveARunningJobThatIsStillOnTheDisk() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode sidecar = mesh.sidecar("b");
        sidecar.worker(GROUP, 1);
        List<String> jobs = owner.publish(2);
        mesh.kill(owner);
        owner.disk.unreadable.add(Table.SEGMENT_JOBS);
        MeshNode back = mesh.restart(owner);

        List<JobProgress> answer = back.begin(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));
        owner.disk.unreadable.clear();

        assertThat(back.await(answer).getChanged()).isEqualTo(1);
        assertThat(sidecar.running()).containsExactly(jobs.get(0));
        assertThat(back.work(JobFixture.OTHER, Result.DONE)).containsExactly(jobs.get(1));
    }

    @Test
    void shouldAwaitAMissingHolderWhoseStandbyHasDrainedWithItsKeys() {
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
    void shouldWaitForOtherServersAfterASlowStart() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        owner.publish(5);
        mesh.kill(owner);
        assertThat(taker.work()).hasSize(5);
        mesh.nodes.remove(taker);
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.worker(GROUP, 5);

        mesh.startMs = 8 * SECOND;
        mesh.restart(owner);
        mesh.pass(2 * SECOND);

        assertThat(sidecar.running()).isEmpty();
    }

    @Test
    void shouldWaitForTheClaimsOfWorkersAfterASlowStart() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode ending = mesh.sidecar("ending");
        ending.worker(GROUP, 1);
        owner.publish(1);
        mesh.kill(owner, ending);
        MeshNode other = mesh.sidecar("other");
        other.worker(GROUP, 1);

        mesh.startMs = 8 * SECOND;
        mesh.restart(owner);
        mesh.pass(4 * SECOND);
        assertThat(other.running()).isEmpty();

        mesh.pass(10 * SECOND);
        assertThat(other.running()).hasSize(1);
    }

    @Test
    void shouldKeepTheReplicasOfJobsThatAFailingDiskLeavesToASidecar() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode standby = mesh.withDisk("b");
        MeshNode sidecar = mesh.sidecar("s");
        List<String> jobs = owner.publish(5);
        mesh.beginDrain(standby);
        owner.disk.failure = Optional.of("broken");
        mesh.beginDrain(owner);
        mesh.pass(SECOND);
        assertThat(sidecar.node.open()).isEqualTo(5);

        mesh.kill(owner, standby, sidecar);
        mesh.withDisk("a");
        MeshNode returned = mesh.restart(standby);
        mesh.pass(70 * SECOND);

        assertThat(returned.work()).containsExactlyInAnyOrderElementsOf(jobs);
    }

    /** The worker runs the first job on, and no disk has its lease. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldTheKeyOfAJobThatIsDeletedBeforeItsWorkerHasReturned(boolean isRead) {
        MeshNode owner = mesh.withDisk("a");
        List<String> jobs = owner.publish(2, JobHeaders.ORDER_KEY, "k");
        owner.worker(GROUP, 1);
        mesh.kill(owner);
        owner.disk.hangs = !isRead;
        MeshNode restarted = mesh.restart(owner);
        restarted.begin(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.DELETE)
                .addGroups(GROUP)
                .addIds(jobs.get(0)));
        owner.disk.hangs = false;
        restarted.worker(GROUP, 1);

        mesh.pass(20 * SECOND);
        assertThat(restarted.running()).isEmpty();

        mesh.pass(12 * SECOND);
        assertThat(restarted.running()).containsExactly(jobs.get(1));
    }

    /** The former owner keeps its rows while the taker has no other copy, and is not told which jobs end. */
    @Test
    void shouldGiveATakerTheTimeToRestartBeforeAdoptingTheRowsThatWereKeptForIt() {
        mesh.rules.declare("$share/l/later", "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        owner.publish(3);
        for (int i = 0; i < 50; i++) {
            taker.publish("later");
        }
        mesh.kill(owner, taker);

        mesh.rules.backlogBytes /= 4;
        MeshNode restoring = mesh.restart(taker);
        restoring.worker("$share/l/later", 0);
        MeshNode standby = mesh.withDisk("c");
        mesh.pass(30 * SECOND);
        mesh.restart(owner);
        assertThat(restoring.work()).hasSize(3);
        mesh.kill(standby);
        mesh.pass(8 * SECOND);
        mesh.kill(restoring);
        mesh.pass(8 * SECOND);

        MeshNode last = mesh.restart(restoring);
        mesh.pass(8 * SECOND);

        assertThat(last.work()).isEmpty();
    }

    @Test
    void shouldNotBringBackAnyOfManyJobsThatHaveEndedAtATaker() {
        mesh.rules.backlogBytes *= 8;
        mesh.rules.declare("$share/l/later", "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        owner.publish(300);
        owner.publish("later");
        mesh.kill(owner);
        assertThat(taker.work("$share/l/later", Result.DONE)).hasSize(1);
        assertThat(taker.work()).hasSize(300);

        MeshNode returned = mesh.restart(owner);
        mesh.pass(SECOND);

        assertThat(returned.work("$share/l/later", Result.DONE)).isEmpty();
        assertThat(returned.stored()).isZero();
    }

    /** The third server has taken over an earlier process of the owner, and knows nothing of its later jobs. */
    @Test
    void shouldKeepTheReplicasOfALaterProcessThatHadNotReadAllItsRows() {
        mesh.rules.declare("$share/l/later", "");
        MeshNode owner = mesh.withDisk("a");
        MeshNode taker = mesh.withDisk("b");
        MeshNode standby = mesh.withDisk("c");
        IntStream.range(0, 50).forEach(i -> owner.publish("later"));
        mesh.kill(standby);
        mesh.pass(SECOND);
        mesh.kill(owner);
        mesh.pass(SECOND);
        mesh.kill(taker);
        mesh.rules.backlogBytes /= 4;
        MeshNode later = mesh.restart(owner);
        MeshNode keeper = mesh.restart(standby);
        later.worker("$share/l/later", 0);
        List<String> jobs = later.publish(1);
        mesh.pass(30 * SECOND);
        mesh.kill(later, keeper);

        MeshNode survivor = mesh.restart(keeper);
        mesh.restart(taker);
        mesh.withDisk("a");
        mesh.pass(30 * SECOND);

        assertThat(survivor.work()).isEqualTo(jobs);
    }

    @Test
    void shouldAwaitAMissingDirectoryWhileAnotherOneIsReplaced() {
        MeshNode owner = mesh.withDisk("a");
        MeshNode stale = mesh.withDisk("b");
        List<String> jobs = owner.publish(3);
        MeshNode later = mesh.withDisk("c");
        mesh.pass(SECOND);
        mesh.kill(stale);
        mesh.pass(SECOND);
        assertThat(owner.work()).isEqualTo(jobs);
        List<String> open = owner.publish(2);
        mesh.kill(owner, later);

        MeshNode back = mesh.restart(stale);
        mesh.withDisk("a");
        mesh.pass(20 * SECOND);
        assertThat(back.work()).isEmpty();
        mesh.restart(later);
        mesh.pass(20 * SECOND);

        assertThat(back.work()).isEqualTo(open);
    }

    /** Both took over in a partition. One restarts and leaves the jobs to the other, which ends before they have a replica again. */
    @Test
    void shouldNotReportATakeoverWhoseJobsWereLeftToTheirOwner() {
        mesh.rules.backlogBytes = 10_000_000;
        MeshNode owner = mesh.withDisk("a");
        MeshNode first = mesh.withDisk("b");
        first.jobBytes = 100_000;
        List<String> jobs = first.publish(5);
        mesh.kill(first);
        mesh.pass(5 * SECOND);
        MeshNode second = mesh.restart(first);
        mesh.pass(5 * SECOND);
        mesh.isolate(owner);
        mesh.pass(5 * SECOND);
        mesh.nodes.remove(owner);
        mesh.kill(second);
        MeshNode third = mesh.restart(second);
        mesh.pass(10 * SECOND);
        assertThat(third.node.open()).isEqualTo(5);

        mesh.nodes.add(owner);
        mesh.roomBytes = 0;
        mesh.connect(owner);
        mesh.pass(SECOND);
        assertThat(mesh.open()).isEqualTo(5);
        mesh.kill(owner);
        mesh.roomBytes = Long.MAX_VALUE;
        MeshNode returned = mesh.restart(owner);
        mesh.pass(10 * SECOND);

        assertThat(returned.work()).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldKeepTheDelaysOfAStandbyWhoseClockWasAheadAtItsStart() {
        JobMesh pair = new JobMesh();
        pair.rules.declare(GROUP, "");
        MeshNode owner = pair.withDisk("a");
        MeshNode former = pair.withDisk("b");
        owner.jobBytes = 100_000;
        owner.publish(3, JobHeaders.DELAY_MS, String.valueOf(JobFixture.HOUR));
        pair.drain(former);
        former.disk.correctionMs = -2 * JobFixture.HOUR;
        MeshNode standby = pair.restart(former);
        pair.pass(JobFixture.SECOND);

        standby.disk.correctionMs = 0;
        standby.node.onClockStep(-2 * JobFixture.HOUR);
        pair.pass(JobFixture.SECOND);
        pair.drain(owner);

        assertThat(standby.work()).isEmpty();
        assertThat(standby.node.spilled())
                .as("jobs that are not read before their time")
                .isEqualTo(3);
        pair.skip(JobFixture.HOUR);
        pair.pass(5 * JobFixture.SECOND);
        assertThat(standby.work()).hasSize(3);
    }
}
