package io.nexusd.core.jobs.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a copy knows of its own size and rows. {@link SegmentMergeTest} covers the merging. */
class SegmentTest extends JobFixture {
    private final SegmentMemory memory = new SegmentMemory();
    private final Segment segment =
            new Segment(new SegmentId(new Series(GROUP, "p1"), 3), new Assignment(1, SELF, Optional.empty()), memory);

    private void add(int slot) {
        segment.add(new Item(slot, 0, job()));
    }

    @Test
    void shouldChargeItsSetsRevisionsIndexAndErrors() {
        long empty = segment.overheadBytes(false);
        add(15);
        long page = 20 + 16 + 32 * 4;
        assertThat(segment.overheadBytes(false)).isEqualTo(empty + 24 + page);
        segment.update(15, 1, JobStatus.due(1, SECOND, "error", nowNs));
        long withStatus = empty + 24 + 3 * page + 32 * 4;
        assertThat(segment.overheadBytes(false)).isEqualTo(withStatus + "error".length());
        assertThat(segment.overheadBytes(true)).isEqualTo(withStatus + 640 + page);
        segment.end(15);
        assertThat(segment.overheadBytes(true)).isEqualTo(empty + 640 + 24);
    }

    @Test
    void shouldKeepNoArraysForTheJobsThatHaveEnded() {
        long empty = segment.overheadBytes(true);
        for (int slot = 0; slot < Segment.JOBS; slot++) {
            add(slot);
            segment.update(slot, 1, JobStatus.due(1, SECOND, "", nowNs));
        }
        long full = segment.overheadBytes(true);

        IntStream.range(0, Segment.JOBS - 1).forEach(segment::end);

        assertThat(segment.overheadBytes(true) - empty).isLessThan((full - empty) / 8);
        assertThat(segment.revision(Segment.JOBS - 1)).isOne();
        assertThat(segment.inMemory(Segment.JOBS - 1)).isNotNull();
    }

    @Test
    void shouldRememberTheMeanSizeOfJobsThatHaveLeftTheMemory() {
        assertThat(segment.jobBytes()).isZero();
        add(0);
        segment.add(new Item(1, 0, large(3)));
        assertThat(memory.bodyBytes).isEqualTo(bytes(4));
        segment.hold(1, null);
        assertThat(memory.bodyBytes).isEqualTo(bytes(1));
        assertThat(segment.addedBytes()).isEqualTo(bytes(4));
        assertThat(segment.jobBytes()).isEqualTo(bytes(2));
    }

    @Test
    void shouldCountTheOpenJobsThatItLacksOnceItsRowsAreRead() {
        add(0);
        add(5);
        segment.end(1);
        segment.end(100);
        assertThat(segment.missingJobs()).isEqualTo(3);
        segment.isRead = false;
        assertThat(segment.missingJobs()).isZero();
    }

    @Test
    void shouldDeleteOnlyRowsThatMayExist() {
        add(0);
        add(1);
        add(4);
        assertThat(segment.hasRows()).isFalse();
        segment.unwritten.clear(1);
        assertThat(List.of(segment.hasRows(), segment.isOnDisk())).containsExactly(true, false);
        IntStream.of(0, 1, 2).forEach(segment::end);
        segment.isRead = false;
        IntStream.of(3, 5).forEach(segment::end);
        assertThat(segment.obsolete.stream()).containsExactly(1, 3);
    }

    @Test
    void shouldJoinObsoleteRowsOnlyAcrossEndedJobs() {
        IntStream.range(0, 9).forEach(this::add);
        segment.unwritten.clear();
        IntStream.of(0, 2, 4, 8).forEach(segment::end);
        segment.obsolete.clear();
        assertThat(segment.obsoleteRuns().stream()).isEmpty();
        IntStream.of(1, 3, 6).forEach(segment::end);
        assertThat(segment.obsoleteRuns().stream()).containsExactly(1, 2, 3, 6);
    }

    @Test
    void shouldLeaveTrailingZerosOutOfItsDigest() {
        IntStream.range(0, 4).forEach(this::add);
        segment.update(1, 7, failed());
        assertThat(segment.digest().revisions()).containsExactly(0, 7);
        assertThat(segment.update(1, 7, JobStatus.NEW)).isFalse();
        segment.forget(1);
        assertThat(segment.digest().revisions()).isEmpty();
    }

    @Test
    void shouldIndexTheNumbersOfItsMessages() {
        JobCopy job = job();
        segment.add(new Item(0, 0, job));
        assertThat(segment.index().firstNumber()).isEqualTo(job.message().number());
        assertThat(segment.toString()).endsWith("bodies {0}, size 1");
    }
}
