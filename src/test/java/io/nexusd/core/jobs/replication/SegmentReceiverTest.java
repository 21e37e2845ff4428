package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.Stored;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which merges a node takes, and what it answers. */
class SegmentReceiverTest extends JobFixture {
    private final NodeId owner = server("owner");
    private final JobCopy job = job();
    private Assignment assignment = new Assignment(2, owner, Optional.of(SELF));

    private Merge.Builder merge(int slot) {
        Head head = new Head(
                new SegmentId(Series.of(GROUP, 1, Series.Kind.PLAIN), 0),
                assignment,
                slot + 1,
                new BitSet(),
                new BitSet());
        return Merge.newBuilder()
                .addParts(SegmentPart.newBuilder()
                        .setHead(SegmentCodec.encode(head))
                        .addSlots(slot)
                        .addRevisions(0));
    }

    private void receive(Merge.Builder merge) {
        replication.onNote(owner, SegmentNote.newBuilder().setMerge(merge).build(), List.of(job));
    }

    private Stored answer(Merge.Builder merge) {
        receive(merge);
        disk.answer();
        return lastTo(owner).getSegments().getNote().getStored();
    }

    @Test
    void shouldSendAReceiptBeforeTheCommitAndTheAnswerAfterIt() {
        replication.setRoom(0, 0);
        receive(merge(0).setWantsReceipt(true));
        assertThat(sentTo(owner))
                .singleElement()
                .matches(note -> note.getSegments().getNote().getReceived());
        disk.answer();
        assertThat(lastTo(owner).getSegments().getNote().getStored())
                .extracting(Stored::getDeclined, Stored::getOnDisk, Stored::getHasDiskRoom)
                .containsExactly(false, true, true);
        assertThat(disk.bodies()).hasSize(1);
        assertThat(replication.bodyBytes()).isZero();
    }

    @Test
    void shouldReportAFailedCommit() {
        receive(merge(0));
        disk.setFailing(true);
        disk.answer();
        assertThat(lastTo(owner).getSegments().getNote().getStored().getFailed())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1024, 0, false, true", "1023, 1, false, false", "24, 1000, true, true", "-1, 1024, true, false"})
    void shouldUseTheReserveOnlyForOnlyCopies(long roomBytes, long reserveBytes, boolean isOnlyCopy, boolean isTaken) {
        disk.isOn = false;
        replication.setRoom(roomBytes, reserveBytes);
        assertThat(answer(merge(0).setOnlyCopy(isOnlyCopy)).getDeclined()).isEqualTo(!isTaken);
        assertThat(replication.bodyBytes()).isEqualTo(isTaken ? JOB_BYTES : 0);
    }

    @Test
    void shouldNeedRoomOnlyForUnknownJobs() {
        disk.isOn = false;
        answer(merge(0));
        replication.setRoom(-1, 0);
        assertThat(answer(merge(0)).getDeclined()).isFalse();
        assertThat(answer(merge(1)).getDeclined()).isTrue();
    }

    @Test
    void shouldKeepAJobInMemoryBesideAFullDiskUnlessItNeedsADisk() {
        disk.full.add("");
        assertThat(answer(merge(0).setNeedsDisk(true)).getDeclined()).isTrue();
        assertThat(answer(merge(0)))
                .extracting(Stored::getDeclined, Stored::getOnDisk, Stored::getHasDiskRoom)
                .containsOnly(false);
        disk.full.clear();
        replication.tick();
        assertThat(disk.bodies()).hasSize(1);
    }

    @Test
    void shouldDeclineJobsOfAnEarlierAssignmentAndStateTheLaterOne() {
        Merge.Builder earlier = merge(0);
        assignment = assignment.next(owner, Optional.of(server("other")));
        assertThat(answer(merge(0)).getDeclined()).isTrue();
        Stored answer = answer(earlier);
        assertThat(answer.getDeclined()).isTrue();
        assertThat(SegmentCodec.decode(answer.getDigests(0)).head().assignment())
                .isEqualTo(assignment);
        assertThat(disk.bodies()).isEmpty();
    }
}
