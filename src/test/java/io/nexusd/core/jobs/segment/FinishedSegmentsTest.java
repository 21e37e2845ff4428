package io.nexusd.core.jobs.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.FakeDisk;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.segment.Series.Kind;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.FinishedSeries;
import java.util.List;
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

    @Test
    void shouldKeepOneRecordForAllGroupsAndKindsOfABlock() {
        List<Kind> kinds = List.of(Kind.values());
        List<SegmentId> segments = IntStream.range(0, 3000)
                .mapToObj(i -> new SegmentId(Series.inBlock("$share/g" + i + "/j", 7, kinds.get(i % 3), 0), i))
                .toList();
        segments.stream().skip(1).forEach(finished::add);

        assertThat(segments).filteredOn(finished::contains).isEqualTo(segments.subList(1, 3000));
        assertThat(finished.contains(new SegmentId(Series.inBlock(GROUP, 8, Kind.PLAIN, 0), 1)))
                .isFalse();
        assertThat(disk.rows(Table.FINISHED_SEGMENTS)).hasSize(1);
        assertThat(finished.bytes()).isEqualTo(400);
    }

    /** Release 0.6 takes each series of a block for one with numbers of its own. */
    @Test
    void shouldJoinTheRowsThatAnOlderReleaseHasWrittenForTheSeriesOfABlock() {
        List<SegmentId> segments = List.of(
                new SegmentId(Series.inBlock(GROUP, 7, Kind.PLAIN, 0), 0),
                new SegmentId(Series.inBlock(OTHER, 7, Kind.ORDERED, 0), 1));
        for (SegmentId id : segments) {
            FinishedSeries row = stated(id.index(), 0).toBuilder()
                    .setGroup(id.series().group())
                    .setSeries(id.series().name())
                    .setChangedMs(disk.rowMs())
                    .build();
            disk.put(Table.FINISHED_SEGMENTS, id.series().key(), 0, Bytes.wrap(row.toByteArray()), null);
        }
        disk.rows(Table.FINISHED_SEGMENTS).forEach(finished::restore);
        finished.onRestored();

        FinishedSegments next = new FinishedSegments(disk, clock);
        assertThat(disk.rows(Table.FINISHED_SEGMENTS)).hasSize(1).allSatisfy(next::restore);
        assertThat(segments).allMatch(next::contains);
    }
}
