package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobCommand;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that were confirmed with two disks change their owner or standby, and then one disk is destroyed. */
class SecondDiskTest {
    private static final long NO_ROOM = -1;
    private static final int LARGE_BYTES = 256 * 1024;

    private final JobMesh mesh = new JobMesh();
    private MeshNode owner;
    private MeshNode standby;
    private List<String> jobs;

    @BeforeEach
    void publish() {
        mesh.rules.declare(GROUP, "");
        owner = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        jobs = owner.publish(5);
    }

    private MeshNode replaceDisk(MeshNode node) {
        mesh.kill(node);
        return mesh.withDisk(node.identity.name());
    }

    private void assertEachRunsOnce() {
        mesh.pass(70 * SECOND);
        assertThat(mesh.open()).isEqualTo(jobs.size());
        assertThat(mesh.nodes.get(0).work()).containsExactlyInAnyOrderElementsOf(jobs);
        mesh.check();
    }

    @ParameterizedTest(name = "the taker loses its disk: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepRowsThatWereTakenOverWhileTheirDiskFails(boolean isLost) {
        mesh.kill(owner);
        owner.disk.setFailing(true);
        mesh.roomBytes = NO_ROOM;
        MeshNode back = mesh.restart(owner);
        mesh.pass(10 * SECOND);

        if (isLost) {
            replaceDisk(standby);
        }
        back.disk.setFailing(false);
        mesh.roomBytes = Long.MAX_VALUE;

        assertEachRunsOnce();
    }

    @Test
    void shouldKeepRowsThatWereTakenOverOnAFullDisk() {
        mesh.kill(owner);
        owner.disk.full.add("");
        MeshNode back = mesh.restart(owner);
        mesh.pass(10 * SECOND);
        assertThat(back.node.open()).isZero();

        mesh.kill(back, standby);
        mesh.withDisk("b");
        mesh.restart(back);

        assertEachRunsOnce();
    }

    @ParameterizedTest(name = "its memory is full too: {0}")
    @ValueSource(booleans = {false, true})
    void shouldStoreMovedJobsOnTheFullDiskOfAStandby(boolean lacksMemory) {
        mesh.rules.declare(JobFixture.OTHER, "");
        mesh.pass(2 * SECOND);
        standby.disk.full.add("");
        mesh.roomBytes = lacksMemory ? NO_ROOM : Long.MAX_VALUE;
        owner.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.MOVE)
                .addGroups(GROUP)
                .addTargets(JobFixture.OTHER));

        mesh.kill(owner, standby);
        standby.disk.full.clear();
        mesh.roomBytes = Long.MAX_VALUE;
        mesh.withDisk("a");
        mesh.restart(standby);
        mesh.pass(70 * SECOND);

        assertThat(mesh.nodes.get(0).work(JobFixture.OTHER, Result.DONE)).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @ParameterizedTest(name = "it fails: {0}")
    @ValueSource(booleans = {false, true})
    void shouldStoreJobsThatLeaveTheMemoryOnTheRefusingDiskOfAStandby(boolean fails) {
        mesh.rules.backlogBytes = 5L * JobFixture.JOB_BYTES;
        mesh.nodes.forEach(each -> each.node.setRules(mesh.rules.get()));
        standby.disk.full.add("");
        standby.disk.setFailing(fails);
        owner.work(GROUP, Result.FAILED);
        mesh.pass(2 * SECOND);
        assertThat(owner.node.spilled()).isPositive();

        mesh.kill(owner);
        standby.disk.full.clear();
        standby.disk.setFailing(false);
        MeshNode taker = mesh.withDisk("a");
        mesh.pass(70 * SECOND);
        taker.run(JobCommand.newBuilder().setVerb(JobCommand.Verb.RETRY).addGroups(GROUP));

        assertEachRunsOnce();
    }

    @ParameterizedTest(name = "it fails: {0}")
    @ValueSource(booleans = {false, true})
    void shouldStayWithADrainingStandbyWhileTheNextOneCannotStore(boolean fails) {
        MeshNode broken = mesh.withDisk("c");
        broken.disk.full.add("");
        broken.disk.setFailing(fails);
        mesh.beginDrain(standby);
        mesh.pass(3 * SECOND);

        mesh.kill(standby, owner, broken);
        broken.disk.full.clear();
        broken.disk.setFailing(false);
        mesh.withDisk("a");
        mesh.restart(standby);
        mesh.restart(broken);

        assertEachRunsOnce();
    }

    /** The standby has taken the jobs over during a partition, and is their heir when the owner returns draining. */
    private void drainOwnerWithoutRoomForReplicas() {
        mesh.isolate(owner);
        mesh.roomBytes = NO_ROOM;
        owner.peers.onDraining(owner.id);
        owner.meet(standby);
        standby.meet(owner);
        mesh.beginDrain(owner);
    }

    @ParameterizedTest(name = "the heir loses its disk: {0}")
    @ValueSource(booleans = {false, true})
    void shouldLeaveRowsWithADrainingOwnerWhoseHeirIsNoLongerItsStandby(boolean isLost) {
        drainOwnerWithoutRoomForReplicas();
        mesh.pass(3 * SECOND);
        mesh.kill(owner);
        mesh.roomBytes = Long.MAX_VALUE;

        if (isLost) {
            replaceDisk(standby);
        }
        mesh.restart(owner);

        assertEachRunsOnce();
    }

    @Test
    void shouldLeaveRowsWithADrainingOwnerWhenItsOnlyHeirDrainsToo() {
        drainOwnerWithoutRoomForReplicas();
        mesh.pass(2 * SECOND);
        mesh.beginDrain(standby);
        mesh.pass(2 * SECOND);
        mesh.kill(owner, standby);
        mesh.roomBytes = Long.MAX_VALUE;

        mesh.withDisk("b");
        mesh.restart(owner);

        assertEachRunsOnce();
    }

    /** The row waits behind a repair that exceeds the window, or for the next standby. */
    @ParameterizedTest(name = "it is purged: {0}")
    @ValueSource(booleans = {false, true})
    void shouldLeaveNoReplicaOfARowThatIsRemovedOnItsWayToANewStandby(boolean isPurged) {
        JobStore store = owner.node.store();
        mesh.rules.backlogBytes = 64L * LARGE_BYTES;
        mesh.nodes.forEach(each -> each.node.setRules(mesh.rules.get()));
        owner.jobBytes = LARGE_BYTES;
        owner.publish(10);
        MeshNode third = mesh.withDisk("c");
        mesh.pass(2 * SECOND);
        boolean isFirst = standby.replicas() > 0;
        MeshNode next = isFirst ? third : standby;
        standby.isFrozen = true;
        third.isFrozen = true;

        store.admit(
                new JobCopy(GROUP, Packed.of(owner.message("j/spilled")), JobStatus.NEW), JobStore.Entry.AT_ONCE, true);
        if (isPurged) {
            store.purge(GROUP, Removal.DELETED);
        }
        mesh.kill(isFirst ? standby : third);
        mesh.pass(SECOND);
        next.thaw();

        assertThat(owner.work()).hasSize(isPurged ? 0 : 16);
        mesh.pass(3 * SECOND);
        assertThat(next.replicas()).isZero();
    }
}
