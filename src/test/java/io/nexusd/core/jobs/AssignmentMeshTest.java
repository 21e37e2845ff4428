package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.model.Copies;
import io.nexusd.model.JobOutcome.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes own and keep a segment as three servers with disks come and go. */
class AssignmentMeshTest {
    private final JobMesh mesh = new JobMesh();
    private MeshNode owner;
    private MeshNode replica;
    private MeshNode third;
    private List<String> jobs;

    @BeforeEach
    void publish() {
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JOB_BYTES;
        owner = mesh.withDisk("a");
        replica = mesh.withDisk("b");
        jobs = new ArrayList<>(owner.publish(4));
        third = mesh.withDisk("c");
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private static Assignment assignment(MeshNode at) {
        return at.segments().all().iterator().next().assignment();
    }

    private void assertAssigned(MeshNode expectedOwner, MeshNode expectedReplica) {
        mesh.pass(2 * SECOND);
        for (MeshNode each : List.of(expectedOwner, expectedReplica)) {
            assertThat(assignment(each))
                    .extracting(Assignment::owner, Assignment::replica)
                    .containsExactly(expectedOwner.id, Optional.of(expectedReplica.id));
        }
        assertThat(mesh.open()).isEqualTo(jobs.size());
        for (MeshNode each : mesh.nodes) {
            assertThat(each.stored())
                    .as("the jobs of %s", each.id)
                    .isEqualTo(assignment(expectedOwner).names(each.id) ? jobs.size() : 0);
        }
    }

    @Test
    void shouldCopyNothingForANewServerAndKeepNoReplicaInMemory() {
        assertAssigned(owner, replica);
        assertThat(assignment(owner).epoch()).isOne();
        assertThat(replica.node.copyBytes()).isZero();
    }

    @Test
    void shouldLetTheReplicaTakeOverAndTheFormerOwnerDeleteItsJobs() {
        mesh.kill(owner);
        assertAssigned(replica, third);
        MeshNode back = mesh.restart(owner);
        assertAssigned(replica, third);
        assertThat(back.jobsReceived()).isZero();
    }

    @Test
    void shouldReplaceALostReplica() {
        mesh.kill(replica);
        assertAssigned(owner, third);
    }

    @Test
    void shouldKeepAReplicaThatIsSilentWhileNobodyWaits() {
        replica.isFrozen = true;
        mesh.pass(4 * SECOND);
        assertThat(third.stored()).isZero();
        replica.thaw();
        assertAssigned(owner, replica);
    }

    @Test
    void shouldConfirmAtAnotherServerWhileTheReplicaIsSilent() {
        owner.publish(1);
        MeshNode partner = third.stored() == 0 ? replica : third;
        partner.isFrozen = true;
        assertThat(owner.publish("j/1").copies()).isEqualTo(new Copies(2, 2));
        partner.thaw();
    }

    @Test
    void shouldHandOverToTheReplicaWithoutSendingItAJob() {
        replica.received.clear();
        mesh.drain(owner);
        assertThat(replica.jobsReceived()).isZero();
        assertAssigned(replica, third);
    }

    @Test
    void shouldReplaceADrainingReplicaBeforeItLeaves() {
        mesh.beginDrain(replica);
        assertAssigned(owner, third);
        assertThat(replica.node.isHandedOver()).isTrue();
    }

    @Test
    void shouldLeaveTheSegmentsOfAFailingDiskToTheReplica() {
        owner.disk.setFailing(true);
        mesh.pass(2 * SECOND);
        assertThat(replica.node.open()).isEqualTo(4);
        owner.disk.setFailing(false);
        assertAssigned(replica, assignment(replica).names(third.id) ? third : owner);
    }

    @Test
    void shouldMoveTheReplicaFromMemoryToADisk() {
        mesh.kill(replica, third);
        MeshNode withoutDisk = mesh.server("d");
        assertThat(withoutDisk.copies()).isEqualTo(4);
        assertAssigned(owner, mesh.restart(third));
        assertThat(withoutDisk.copies()).isZero();
    }

    @Test
    void shouldAgreeOnOneOwnerAfterAPartitionAndKeepTheEndsOfBothSides() {
        mesh.isolate(owner);
        for (MeshNode side : List.of(owner, replica)) {
            side.node.members().remove(side.worker(GROUP, side.equals(owner) ? 1 : 2));
            List<String> running = side.running();
            running.subList(0, running.size() - 1).forEach(any -> side.end(Result.RETURNED, 0));
            jobs.remove(side.end(Result.DONE, 0));
        }
        mesh.connect(owner);
        assertThat(jobs).hasSize(2);
        assertAssigned(replica, third);
        assertThat(owner.work()).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldGrantNothingUntilTheServersInReachHaveCompared() {
        third.isFrozen = true;
        mesh.kill(owner);
        mesh.pass(4 * SECOND);
        assertThat(replica.work()).isEmpty();
        third.thaw();
        assertThat(replica.work()).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "the replica returns: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCopyALargeBacklogAgainOnlyAfterAMinute(boolean returns) {
        mesh.kill(third);
        jobs.addAll(owner.publish(20));
        third = mesh.restart(third);
        mesh.kill(replica);
        mesh.pass(58 * SECOND);
        assertThat(third.stored()).isLessThanOrEqualTo(8);
        MeshNode next = returns ? mesh.restart(replica) : third;
        mesh.pass(2 * SECOND);
        assertAssigned(owner, next);
        assertThat(next.jobsReceived()).isEqualTo(returns ? 0 : 24);
    }

    @ParameterizedTest(name = "at the owner: {0}, the table: {1}")
    @CsvSource({"true, SEGMENT_JOBS", "true, SEGMENTS", "false, SEGMENT_REPLICAS", "false, SEGMENTS"})
    void shouldRestoreRowsThatARebuiltDatabaseHasLost(boolean isOwner, Table table) {
        MeshNode damaged = isOwner ? owner : replica;
        damaged.disk.lose(table, row -> true);
        damaged.node.replication().onDiskRepaired();
        damaged.wake();
        assertAssigned(owner, replica);
        assertThat(damaged.disk.rows(table)).isNotEmpty();
    }

    @Test
    void shouldRunJobsWhoseHeadsAreLostOnBothDisks() {
        mesh.kill(owner, replica);
        List.of(owner, replica).forEach(each -> each.disk.lose(Table.SEGMENTS, row -> true));
        List.of(owner, replica).forEach(mesh::restart);
        mesh.pass(10 * SECOND);
        assertThat(third.work()).isEqualTo(jobs);
    }

    @Test
    void shouldFinishAnIdleSegmentEverywhere() {
        owner.work();
        mesh.pass(70 * SECOND);
        assertThat(mesh.nodes)
                .allMatch(each -> each.segments().all().isEmpty()
                        && !each.segments().finished().isEmpty());
    }
}
