package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.FakeStandby;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.model.Rank;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenSegmentsTest extends JobFixture {
    private SegmentId segmentOf(JobCopy job) {
        return admit(job).place().segment().id;
    }

    @ParameterizedTest
    @CsvSource({"512, 1024", "4096, 256"})
    void shouldLimitTheNumberAndTheSizeOfTheJobs(int jobBytes, int jobs) {
        Supplier<JobCopy> next = () -> new JobCopy(GROUP, Packed.of(messageOfSize(jobBytes)), JobStatus.NEW);
        assertThat(Stream.generate(next).limit(jobs).map(job -> segmentOf(job).index()))
                .containsOnly(0);
        assertThat(segmentOf(next.get()).index()).isOne();
    }

    @Test
    void shouldGiveEachGroupAndItsOrderedJobsASeries() {
        assertThat(Stream.of(job(), ordered("k"), job(OTHER, JobStatus.NEW))
                        .map(job -> segmentOf(job).series()))
                .doesNotHaveDuplicates()
                .map(Series::isOrdered)
                .containsExactly(false, true, false);
    }

    @Test
    void shouldCloseASegmentWithoutOpenJobsAfterAnIdleMinute() {
        Segment segment = admit(job()).place().segment();
        replication.tick();
        pass(MINUTE - 1);
        admit(job());
        store.select(any -> true).forEach(store::end);
        replication.tick();
        assertAfter(MINUTE, () -> {
            replication.tick();
            return segment.hasEnded(2);
        });
        assertThat(segmentOf(job())).isEqualTo(new SegmentId(segment.id.series(), 1));
    }

    @Test
    void shouldBeginASegmentForANewPartner() {
        admit(job());
        standby.join(Rank.SERVER);
        Segment next = admit(job()).place().segment();
        assertThat(next.id.index()).isOne();
        assertThat(next.assignment().replica()).contains(FakeStandby.ID);
    }
}
