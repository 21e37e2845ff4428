package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids and ordered jobs while their holder changes. */
class KeyMeshTest {
    private MeshNode holder;
    private MeshNode standby;
    private List<String> ordered;
    private String withId;
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
        holder = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        withId = holder.publish("j/1", DEDUP_ID, "1").messageId();
        holder.work();
        ordered = standby.publish(5, ORDER_KEY, "k");
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private void assertKept(MeshNode at) {
        assertThat(at.publish("j/1", DEDUP_ID, "1").messageId()).isEqualTo(withId);
        mesh.pass(SECOND);
        assertThat(at.work()).isEqualTo(ordered);
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldKeepThemAtTheFirstNode() {
        assertKept(standby);
        assertThat(holder.effects.events).containsExactly("holding w");
        assertThat(standby.effects.events).isEmpty();
        assertThat(mesh.nodes).noneMatch(each -> each.waits);
    }

    /** A member has named the holder, and a slow link delays their meeting. */
    @Test
    void shouldNotClaimThemBeforeMeetingANamedNode() {
        mesh.nodes.clear();
        MeshNode late = mesh.withDisk("c");
        late.peers.joining().onNamed(holder.id);
        var answer = late.submit("j/1", DEDUP_ID, "1");
        mesh.pass(4 * SECOND);
        mesh.nodes.addAll(List.of(holder, standby));
        mesh.connect(late);

        assertThat(late.await(answer).messageId()).isEqualTo(withId);
    }

    @Test
    void shouldKeepThemThroughAKill() {
        mesh.kill(holder);
        assertKept(mesh.restart(holder));
    }

    @Test
    void shouldKeepThemThroughADrain() {
        mesh.drain(holder);
        assertKept(standby);
    }

    @Test
    void shouldKeepTheLeaseOfAHandedJobWhoseWorkerIsOnASilentNode() {
        MeshNode silent = mesh.sidecar("s");
        silent.worker(GROUP, 1);
        silent.isFrozen = true;
        mesh.disconnect(silent);
        mesh.drain(holder);
        standby.worker(GROUP, 1);

        mesh.pass(25 * SECOND);
        assertThat(standby.running()).isEmpty();

        mesh.pass(15 * SECOND);
        assertThat(standby.running()).containsExactly(ordered.get(0));
    }

    @Test
    void shouldKeepThemThroughAPartition() {
        mesh.isolate(holder);
        mesh.pass(SECOND);
        mesh.connect(holder);
        assertKept(holder);
    }

    @Test
    void shouldKeepThemThroughAnOutage() {
        mesh.kill(holder, standby);
        mesh.restart(holder);
        assertKept(mesh.restart(standby));
    }

    @Test
    void shouldKeepThemWhenTheHoldersVolumeIsLost() {
        mesh.kill(holder, standby);
        mesh.restart(standby);
        assertKept(mesh.withDisk("a"));
    }

    @Test
    void shouldKeepThemOnDiskRatherThanMoveDown() {
        mesh.kill(standby);
        MeshNode lower = mesh.server("c");
        mesh.beginDrain(holder);
        mesh.pass(SECOND);
        assertThat(lower.node.open()).isZero();
        mesh.kill(holder);
        mesh.restart(holder);
        assertKept(lower);
    }

    @Test
    void shouldMoveThemUpAgain() {
        mesh.kill(standby);
        MeshNode lower = mesh.server("c");
        mesh.kill(holder);
        mesh.pass(SECOND);
        MeshNode higher = mesh.withDisk("d");
        mesh.pass(SECOND);
        assertThat(higher.node.open()).isEqualTo(5);
        assertKept(lower);
    }

    @Test
    void shouldNameTheDirectoryThatASidecarWaitsFor() {
        MeshNode third = mesh.withDisk("c");
        mesh.pass(SECOND);
        mesh.kill(holder, standby, third);
        mesh.restart(third);
        assertThat(mesh.sidecar("s")
                        .publish("j/1", DEDUP_ID, "1")
                        .refusal()
                        .orElseThrow()
                        .reason())
                .contains("data directory of");
    }

    @ParameterizedTest(name = "the restarted member asks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldAwaitTheOnlyDirectoryWithTheIdsAlthoughAMemberHasRestarted(boolean asksRestarted) {
        MeshNode third = mesh.withDisk("c");
        MeshNode fourth = mesh.withDisk("d");
        mesh.pass(SECOND);
        mesh.kill(holder, standby);
        mesh.withDisk("b");
        mesh.pass(10 * SECOND);
        mesh.kill(fourth);
        MeshNode restarted = mesh.restart(fourth);
        mesh.pass(20 * SECOND);
        MeshNode asking = asksRestarted ? restarted : third;

        asking.submit("j/1", DEDUP_ID, "1");
        mesh.pass(10 * SECOND);
        mesh.restart(holder);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isEqualTo(5);
    }

    @Test
    void shouldForgetIdsEverywhereAfterTheirWindow() {
        holder.work();
        mesh.skip(5 * MINUTE);
        assertThat(holder.node.bytes() + standby.node.copyBytes()).isZero();
        assertThat(standby.disk.rows(Table.JOB_IDS)).isEmpty();
        assertThat(holder.publish("j/1", DEDUP_ID, "1").isDuplicate()).isFalse();
    }

    @Test
    void shouldFreeTheIdOfAJobThatAnotherNodeDeletes() {
        standby.node
                .store()
                .admit(
                        new JobCopy(
                                GROUP,
                                Packed.of(standby.message("j/1", DEDUP_ID, "1").withId(withId)),
                                JobStatus.NEW),
                        JobStore.Entry.AT_ONCE,
                        false);
        standby.census(Census.newBuilder().setAction(Action.PURGE));
        assertThat(holder.publish("j/1", DEDUP_ID, "1").isDuplicate()).isFalse();
    }

    @Test
    void shouldKeepThemUntilAnOpenPublishIsConfirmed() {
        holder.work();
        holder.disk.hangs = true;
        List<Acceptance> answer = standby.submit("j/1", ORDER_KEY, "k");
        mesh.beginDrain(holder);
        assertThat(answer).isEmpty();
        assertThat(holder.node.isHandedOver()).isFalse();
        holder.disk.hangs = false;
        ordered = List.of(standby.await(answer).messageId());
        assertKept(standby);
    }

    @Test
    void shouldChooseNoHolderBeforeTheStandbyHasTakenOver() {
        MeshNode third = mesh.withDisk("c");
        holder.isFrozen = true;
        third.lose(holder);
        List<Acceptance> answer = third.submit("j/1", DEDUP_ID, "1");
        mesh.pass(SECOND);
        assertThat(answer).isEmpty();
        mesh.kill(holder);
        assertThat(third.await(answer).messageId()).isEqualTo(withId);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepCopiesOfWhatTheLastServerHandsToASidecarWhileItDrains(boolean isOrdered) {
        JobMesh own = new JobMesh();
        own.rules.declare(GROUP, "");
        MeshNode last = own.server("a");
        MeshNode sidecar = own.sidecar("s");
        List<String> jobs = isOrdered ? last.publish(3, ORDER_KEY, "k") : last.publish(3);
        own.beginDrain(last);
        last.node.proceed(DrainPhase.HANDOVER);
        own.pass(2 * SECOND);
        assertThat(last.node.open()).isZero();
        sidecar.worker(GROUP, 1);
        assertThat(sidecar.end(Result.DONE, 0)).isEqualTo(jobs.get(0));

        own.kill(sidecar);
        MeshNode next = own.server("b");
        own.pass(40 * SECOND);

        assertThat(next.work()).isEqualTo(jobs.subList(1, 3));
    }

    @Test
    void shouldNotGoOnWithoutTheIdsThatADrainingStandbyLeavesOnItsDisk() {
        MeshNode third = mesh.withDisk("c");
        mesh.pass(SECOND);
        mesh.kill(holder, standby, third);
        MeshNode draining = mesh.restart(standby);
        MeshNode returned = mesh.restart(holder);
        mesh.beginDrain(draining);
        mesh.kill(returned);
        mesh.pass(6 * SECOND);

        assertThat(draining.publish("j/1", DEDUP_ID, "1")
                        .refusal()
                        .orElseThrow()
                        .reason())
                .contains("deduplication ids");
    }

    @Test
    void shouldAwaitTheDiskOfAHolderThatHadGivenUpItsStandby() {
        standby.isFrozen = true;
        TestPeers.setLinked(holder.peers, standby.id, false);
        holder.wake();
        List<String> jobs = new ArrayList<>(ordered);
        jobs.addAll(holder.publish(1, ORDER_KEY, "k"));
        // The standby learns that there is a further job, but has no room for it.
        mesh.roomBytes = 0;
        standby.disk.full.add("");
        standby.thaw();
        TestPeers.setLinked(holder.peers, standby.id, true);
        holder.wake();
        mesh.pass(100);
        mesh.kill(holder);
        mesh.roomBytes = Long.MAX_VALUE;
        standby.disk.full.clear();
        List<Acceptance> later = standby.submit("j/later", ORDER_KEY, "k");
        mesh.pass(10 * SECOND);
        List<String> done = new ArrayList<>(standby.work());

        mesh.restart(holder);
        jobs.add(standby.await(later).messageId());
        mesh.pass(10 * SECOND);
        done.addAll(standby.work());

        assertThat(done).isEqualTo(jobs);
    }
}
