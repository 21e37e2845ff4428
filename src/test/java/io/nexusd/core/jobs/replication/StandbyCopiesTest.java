package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire.Copy;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyCopiesTest extends JobFixture {
    private static final NodeId OWNER = new NodeId("owner");
    private final StandbyCopies copies = new StandbyCopies(parts);
    private final JobCopy one = job();
    private final JobCopy other = job();
    private long limit = Long.MAX_VALUE;
    private long serial;

    private Copy.Builder next(IdTable.Entry... ids) {
        Copy.Builder note = Copy.newBuilder().setSerial(++serial).setVolume("v");
        return ids.length == 0 ? note : note.addIds(IdTable.encode("w", List.of(ids), 0, nowNs));
    }

    private Copy.Builder first(IdTable.Entry... ids) {
        return next(ids).setFirst(true);
    }

    private Copy.Builder outcome(JobCopy job, Result result, JobStatus status) {
        return next().addAllOutcomes(JobCodec.encodeOutcomes(List.of(new JobOutcome(job.id(), result, status)), nowNs)
                .getOutcomesList());
    }

    private boolean apply(Copy.Builder note, JobCopy... jobs) {
        return copies.apply(OWNER, note.build(), List.of(jobs), limit, nowNs);
    }

    private StoredReplicas head() {
        return RowStates.parse(disk.rows(Table.REPLICA_OWNERS).get(0), StoredReplicas.parser());
    }

    private int rows() {
        return disk.rows(Table.JOB_REPLICAS).size();
    }

    @Test
    void shouldFollowTheOwnerInMemoryAndOnDisk() {
        apply(first(), one, other);
        assertThat(head().getOwner()).isEqualTo("owner");
        assertThat(copies.ownersOfKeys()).isEmpty();
        apply(next(id(1, HOUR)).setStoredThrough(7), one);
        JobStatus retried = JobStatus.due(1, 0, "oops", 0);
        apply(outcome(one, Result.RETURNED, retried));
        apply(outcome(other, Result.DONE, JobStatus.NEW));
        assertThat(copies.bytes()).isEqualTo(JOB_BYTES + StoredCopies.ENTRY_BYTES + IdTable.ENTRY_BYTES + 152);
        assertThat(rows()).isEqualTo(2);
        assertThat(head().getThrough()).isEqualTo(7);
        assertThat(head().getHasKeys()).isTrue();
        assertThat(copies.ownersOfKeys()).containsExactly(OWNER);
        assertThat(copies.take(OWNER)).map(JobCopy::status).containsExactly(retried);
        assertThat(copies.bytes()).isZero();
        assertThat(rows()).isZero();
        assertThat(disk.rows(Table.REPLICA_OWNERS)).isEmpty();
    }

    @Test
    void shouldApplyOnlyTheRemovalsOfANoteAfterAGap() {
        apply(first(id(1, HOUR)));
        serial++;
        assertThat(apply(next(id(1, 0), id(2, HOUR)), one)).isFalse();
        assertThat(copies.bytes()).isZero();
        assertThat(copies.isAt(OWNER, 1)).isTrue();
    }

    @Test
    void shouldKeepOldCopiesUntilANewSnapshotIsComplete() {
        apply(first(id(1, HOUR), id(2, HOUR)), one, other);
        apply(first(id(1, HOUR)), one);
        assertThat(copies.count(OWNER)).isEqualTo(2);
        assertThat(copies.idBytes()).isEqualTo(256);
        assertThat(copies.has(OWNER, id(2, 0), nowNs)).isTrue();
        copies.tick(nowNs);
        assertThat(copies.idBytes()).isEqualTo(256);
        apply(next().setComplete(true));
        assertThat(copies.has(OWNER, other.id())).isFalse();
        assertThat(copies.has(OWNER, one.id())).isTrue();
        assertThat(copies.idBytes()).isEqualTo(128);
        assertThat(copies.has(OWNER, id(2, 0), nowNs)).isFalse();
    }

    @Test
    void shouldRefuseOnlyWhatIsNewBeyondTheLimit() {
        limit = 0;
        assertThat(apply(first(id(1, HOUR)).setStoredThrough(7), one)).isTrue();
        assertThat(apply(next(id(1, HOUR), id(3, 0)), one)).isTrue();
        assertThat(apply(next(id(2, HOUR)))).isFalse();
        serial--;
        assertThat(apply(next(), other)).isFalse();
        assertThat(copies.storedThrough(OWNER)).isEqualTo(7);
    }

    @Test
    void shouldGiveUpOutdatedCopiesForNewOnes() {
        limit = 0;
        apply(first().setStoredThrough(7), one);
        assertThat(apply(first(), other)).isTrue();
        assertThat(copies.count(OWNER)).isOne();
        assertThat(head().getThrough()).isZero();
    }

    @Test
    void shouldWriteWhatAFullDiskHasMissed() {
        apply(first(id(1, HOUR)).setStoredThrough(1), one);
        disk.full.add("");
        apply(next(), one);
        assertThat(copies.areStored(OWNER)).isTrue();
        apply(next(id(2, HOUR)).setStoredThrough(2), other);
        assertThat(copies.areStored(OWNER)).isFalse();
        assertThat(head().getThrough()).isOne();
        disk.full.clear();
        apply(next());
        assertThat(copies.areStored(OWNER)).isTrue();
        assertThat(rows()).isEqualTo(3);
        assertThat(head().getThrough()).isEqualTo(2);
    }

    @Test
    void shouldDeleteRowsOfIdsWhenTheLastHasEnded() {
        apply(first(id(1, MINUTE)));
        apply(next(id(2, SECOND)));
        assertAfter(MINUTE, () -> {
            copies.tick(nowNs);
            return rows() == 0;
        });
        assertThat(copies.bytes()).isZero();
    }

    @Test
    void shouldLeaveRowsToTheNextProcess() {
        apply(first(), ordered("k"));
        copies.leaveOnDisk(OWNER);
        assertThat(copies.bytes()).isZero();
        assertThat(rows()).isOne();
        assertThat(head().getHasKeys()).isTrue();
    }

    @Test
    void shouldEvictIdsLast() {
        apply(first(id(1, HOUR)).setStoredThrough(7), one);
        copies.evict(OWNER, 128);
        assertThat(copies.bytes()).isEqualTo(128);
        assertThat(head().getThrough()).isZero();
        copies.evict(OWNER, 127);
        assertThat(copies.bytes()).isZero();
    }

    @Test
    void shouldReplaceAJobOnlyTogetherWithItsSuccessor() {
        apply(first(), one);
        Copy.Builder note = next().addAllReplaced(
                        JobCodec.encodeOutcomes(List.of(new JobOutcome(one.id(), Result.DONE)), 0)
                                .getOutcomesList());
        limit = 0;
        assertThat(apply(note, other)).isFalse();
        assertThat(copies.has(OWNER, one.id())).isTrue();
        limit = Long.MAX_VALUE;
        apply(note, other);
        assertThat(copies.take(OWNER)).map(JobCopy::id).containsExactly(other.id());
    }

    @Test
    void shouldKeepTheCopiesOfHandedJobsUntilASnapshotHasEnded() {
        JobCopy handed = job();
        copies.keep(OWNER, List.of(handed));
        assertThat(copies.hasPartialSnapshot(OWNER)).isFalse();
        apply(first(), one);
        limit = 0;
        assertThat(apply(next(), other)).isFalse();
        assertThat(copies.hasPartialSnapshot(OWNER)).isTrue();

        copies.removeSnapshot(OWNER);

        assertThat(copies.count(OWNER)).isOne();
        assertThat(copies.has(OWNER, handed.id())).isTrue();
        assertThat(copies.expects(OWNER, Copy.newBuilder().setSerial(serial).build()))
                .isFalse();
        apply(first().setComplete(true));
        assertThat(copies.count(OWNER)).isZero();
    }
}
