package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.Restarted;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentTableTest extends SegmentFixture {
    private static final NodeId PEER = new NodeId("peer");

    @Test
    void shouldOrderAssignmentsByEpochOwnerAndReplica() {
        assertThat(List.of(
                        Assignment.UNKNOWN,
                        new Assignment(1, PEER, Optional.of(SELF)),
                        OWN,
                        new Assignment(1, SELF, Optional.of(PEER)),
                        OWN.next(PEER, Optional.empty())))
                .isSorted()
                .satisfies(all -> assertThat(new TreeSet<>(all)).hasSize(5));
        assertThatThrownBy(() -> OWN.next(PEER, Optional.of(PEER))).hasMessageContaining("is also the replica");
    }

    @Test
    void shouldDeleteTheRowsOfAJobInTheCommitOfItsEnd() {
        Segment segment = written(0, 2);
        table.update(segment, 0, 1, failed());
        table.end(segment, 0);
        assertThat(disk.rows(Table.SEGMENT_JOBS)).hasSize(3);
        commit();
        assertThat(disk.rows(Table.SEGMENT_JOBS)).hasSize(1);
        assertThat(restart().table.get(segment.id).hasEnded(0)).isTrue();
    }

    @Test
    void shouldKeepAJobInMemoryUntilItHasARow() {
        Segment segment = written(0, 0);
        int slot = table.admit(segment, job());
        table.uncache(segment, slot);
        table.update(segment, slot, 1, failed());
        assertThat(table.bodyBytes()).isEqualTo(JOB_BYTES);
        assertThat(disk.rows(Table.SEGMENT_JOBS)).isEmpty();
        table.write(segment, slot);
        table.uncache(segment, slot);
        assertThat(table.bodyBytes()).isZero();
        assertThat(restart().jobs()).singleElement().matches(job -> job.status().isFailed());
    }

    @Test
    void shouldFinishOnlyAClosedSegmentAndLeaveOneRow() {
        Segment segment = written(0, 1);
        table.end(segment, 0);
        assertThat(List.of(segment.hasOpenJobs(), segment.isFinished())).containsOnly(false);
        table.close(segment);
        assertThat(segment.isFinished()).isTrue();
        table.finish(segment);
        assertThat(table.get(segment.id)).isNull();
        assertThat(restart().table.finished().contains(segment.id)).isTrue();
        assertThat(List.of(Table.SEGMENTS, Table.SEGMENT_JOBS))
                .allMatch(each -> disk.rows(each).isEmpty());
    }

    @Test
    void shouldReleaseTheJobsOfOneSegmentWithoutEndingThem() {
        Segment released = written(0, 2);
        written(1, 1);
        table.release(released);
        assertThat(released.hasJobs()).isFalse();
        Restarted next = restart();
        assertThat(next.table.get(released.id).missingJobs()).isEqualTo(2);
        assertThat(next.jobs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWriteWhatAFullDiskHasMissed(boolean isOwner) {
        Segment segment = table.obtain(new SegmentId(SERIES, 0), OWN.next(isOwner ? SELF : PEER, Optional.empty()));
        disk.full.add("");
        table.merge(segment, new Item(0, 0, job()), false);
        assertThat(table.writeOverflow()).isEmpty();
        assertThat(segment.digest().isOnDisk()).isFalse();
        disk.full.clear();
        assertThat(table.writeOverflow()).containsExactly(segment);
        assertThat(table.writeOverflow()).isEmpty();
        assertThat(disk.rows(Table.SEGMENT_REPLICAS)).hasSize(1);
        assertThat(table.bodyBytes()).isEqualTo(isOwner ? JOB_BYTES : 0);
    }

    @ParameterizedTest
    @CsvSource({"true, 30", "false, 1"})
    void shouldForgetOldEndsButNoJob(boolean hasDisk, int days) {
        disk.isOn = hasDisk;
        Segment kept = written(0, 1);
        Segment empty = written(1, 0);
        table.finish(written(2, 0));
        assertBeyond(days * DAY, () -> table.expire().contains(empty));
        assertThat(table.all()).containsExactly(kept);
        assertThat(table.finished().isEmpty()).isTrue();
        assertThat(disk.rows(Table.FINISHED_SEGMENTS)).isEmpty();
    }

    @Test
    void shouldKeepTheAgeOfEndsThroughARestart() {
        written(0, 0);
        table.finish(written(1, 0));
        pass(29 * DAY);
        SegmentTable next = restart().table;
        assertThat(next.finished().changedWithin(ns(29 * DAY) - 1)).isEmpty();
        assertBeyond(DAY, () -> !next.expire().isEmpty());
        assertThat(next.finished().isEmpty()).isTrue();
    }
}
