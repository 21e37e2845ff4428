package io.nexusd.core.jobs.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.SubmittedJobs;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportedEndsTest extends JobFixture {
    private final NodeId owner = server("owner");
    private final ReportedEnds ends = new ReportedEnds(peers, post);
    private int reported;

    private static JobId jobId(long number) {
        return new JobId(GROUP, "origin", number);
    }

    /** Reports further ends, and returns the serials of the requests to confirm them. */
    private List<Long> report(int count) {
        IntStream.range(0, count)
                .forEach(i -> ends.add(owner, new JobOutcome(jobId(++reported), JobOutcome.Result.DONE)));
        ends.onSent(owner);
        return sentTo(owner).stream()
                .map(note -> note.getLeases().getNote().getSerial())
                .toList();
    }

    @Test
    void shouldAskForOneConfirmationAtATimeFrom2048Ends() {
        assertThat(report(0)).isEmpty();
        assertThat(report(2047)).isEmpty();
        assertThat(report(1)).containsExactly(1L);
        assertThat(report(2048)).isEmpty();
        ends.onFlushed(owner, 2, List.of());
        ends.onFlushed(SELF, 1, List.of());
        assertThat(ends.bytes(0)).isEqualTo(4096 * 112);
        ends.onFlushed(owner, 1, List.of());
        assertThat(ends.bytes(0)).isEqualTo(2048 * 112);
        assertThat(ends.untracked()).hasSize(2048).startsWith(jobId(2049));
        assertThat(report(0)).containsExactly(2L);
    }

    @Test
    void shouldKeepStoredEndsWhileTheirSubmissionMayBeRepeated() {
        SubmittedJobs range = SubmittedJobs.newBuilder()
                .setSourceHash("origin".hashCode())
                .setFirstNumber(5)
                .setLastNumber(6)
                .build();
        SubmittedJobs ofOther = range.toBuilder()
                .setSourceHash("other".hashCode())
                .setLastNumber(9)
                .build();
        ends.onFlushed(owner, report(2048).get(0), List.of(range, ofOther));
        ends.onFlushed(owner, report(2048).get(0), List.of(range));
        assertThat(ends.untracked()).containsExactly(jobId(5), jobId(6));
        assertThat(ends.bytes(1)).isEqualTo(112 + 32);

        ends.onFlushed(owner, report(2048).get(0), List.of(ofOther));
        assertThat(ends.bytes(0)).isZero();
    }

    @Test
    void shouldKeepTheEndsOfALostOwnerForTwoHours() {
        report(2);
        assertThat(ends.isOrphan(jobId(1))).isFalse();
        ends.onReset(owner);
        ends.onReset(owner);
        assertThat(List.of(jobId(1), jobId(3))).map(ends::isOrphan).containsExactly(true, false);
        assertThat(ends.bytes(0)).isEqualTo(2 * 112);
        assertBeyond(2 * HOUR, () -> ends.untracked().findAny().isEmpty());
    }

    @Test
    void shouldForgetOldOrphansWithTheNextOrphanOrConfirmation() {
        NodeId gone = new NodeId("gone");
        ends.add(gone, new JobOutcome(jobId(-1), JobOutcome.Result.DONE));
        pass(3 * HOUR);
        ends.add(gone, new JobOutcome(jobId(-2), JobOutcome.Result.DONE));
        assertThat(List.of(jobId(-1), jobId(-2))).map(ends::isOrphan).containsExactly(false, true);
        pass(3 * HOUR);
        ends.onFlushed(owner, report(2048).get(0), List.of());
        assertThat(ends.bytes(0)).isZero();
    }
}
