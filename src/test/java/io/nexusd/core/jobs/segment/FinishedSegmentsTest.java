package io.nexusd.core.jobs.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.FakeDisk;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.proto.jobs.FinishedSeries;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FinishedSegmentsTest extends JobFixture {
    private static final Series SERIES = new Series(GROUP, "p1");

    private final FinishedSegments finished = new FinishedSegments(disk, clock);

    private static SegmentId segment(int index) {
        return new SegmentId(SERIES, index);
    }

    /** What another node states of a segment that it has finished some time ago. */
    private FinishedSeries stated(int index, long agoMs) {
        FinishedSegments other = new FinishedSegments(new FakeDisk(() -> 0), clock);
        other.add(segment(index));
        return other.changedWithin(0).get(0).toBuilder().setChangedMs(-agoMs).build();
    }

    private static long ageMs(FinishedSegments segments) {
        return -segments.changedWithin(Long.MAX_VALUE).get(0).getChangedMs();
    }

    @Test
    void shouldUniteWhatNodesHaveFinishedAndStoreOnlyNews() {
        finished.add(segment(0));
        assertThat(finished.merge(stated(2, 0))).containsExactly(2);
        assertThat(finished.merge(stated(2, 0))).isEmpty();
        assertThat(disk.writes).isEqualTo(2);
        assertThat(IntStream.range(0, 3).mapToObj(index -> finished.contains(segment(index))))
                .containsExactly(true, false, true);
        assertThat(finished.contains(new SegmentId(new Series(OTHER, "p1"), 0))).isFalse();
    }

    @Test
    void shouldDateASeriesByItsLatestNews() {
        finished.merge(stated(0, HOUR));
        assertThat(ageMs(finished)).isEqualTo(HOUR);
        finished.merge(stated(1, DAY));
        assertThat(ageMs(finished)).isEqualTo(HOUR);
        finished.merge(stated(2, MINUTE));
        finished.merge(stated(2, 0));
        assertThat(ageMs(finished)).isEqualTo(MINUTE);
    }

    @Test
    void shouldKeepTheAgeOfASeriesThroughARestart() {
        finished.merge(stated(7, HOUR));
        pass(DAY);
        FinishedSegments next = new FinishedSegments(disk, clock);
        disk.rows(Table.FINISHED_SEGMENTS).forEach(next::restore);
        assertThat(next.contains(segment(7))).isTrue();
        assertThat(ageMs(next)).isEqualTo(DAY + HOUR);
    }

    @Test
    void shouldStateOnlyRecentChanges() {
        finished.add(segment(0));
        assertBeyond(5 * SECOND, () -> finished.changedWithin(ns(5 * SECOND)).isEmpty());
    }

    @Test
    void shouldForgetAnIdleSeriesWithItsRow() {
        finished.add(segment(0));
        finished.add(new SegmentId(new Series(OTHER, "p1"), 0));
        assertThat(finished.bytes()).isEqualTo(800);
        assertBeyond(DAY, () -> {
            finished.expire(ns(DAY));
            return disk.rows(Table.FINISHED_SEGMENTS).isEmpty();
        });
        assertThat(finished.isEmpty()).isTrue();
    }

    @Test
    void shouldStateConsecutiveSegmentsAsOneRange() {
        IntStream.range(0, 200).forEach(index -> finished.add(segment(index)));
        assertThat(finished.changedWithin(0).get(0).getIndexes().size()).isLessThan(20);
    }
}
