package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.JobFixture.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.Restarted;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentReaderTest extends SegmentFixture {
    private static Predicate<Row> row(int slot, boolean isStatus) {
        return row -> SegmentRows.slotOf(row) == slot && SegmentRows.isStatus(row) == isStatus;
    }

    private static Segment first(Restarted next) {
        return next.table.get(new SegmentId(SERIES, 0));
    }

    @Test
    void shouldReportEachSegmentWhenTheScanHasPassedIt() {
        written(0, 4);
        written(1, 4);
        Restarted next = new Restarted(clock, disk);
        next.reader.advance();
        assertThat(disk.reads).isEmpty();
        assertThat(first(next).digest().isRead()).isFalse();
        assertThat(first(next).missingJobs()).isZero();
        next.reader.start();
        for (int segments : List.of(0, 1, 1, 2)) {
            assertThat(next.reader.isScanning()).isTrue();
            next.reader.advance();
            next.reader.advance();
            disk.answer();
            assertThat(next.events).hasSize(segments);
        }
        assertThat(next.reader.isScanning()).isFalse();
        assertThat(next.table.all()).allMatch(segment -> segment.isRead() && segment.jobs() == 4);
        assertThat(next.table.bodyBytes()).isZero();
    }

    @Test
    void shouldLetTheSeriesTakeTurns() {
        written(0, 9);
        Segment other = table.obtain(new SegmentId(Series.of(OTHER, 1, Series.Kind.ORDERED), 7), OWN);
        table.merge(other, new Item(0, 0, new JobCopy(OTHER, ordered("k", 42).message(), JobStatus.NEW)), true);
        Restarted next = restart();
        assertThat(next.events).containsExactly("read 7", "read 0");
        SegmentIndex index = next.table.get(other.id).index();
        assertThat(index.order(0)).isEqualTo(42);
        assertThat(index.keyHash(0)).isEqualTo(SegmentIndex.hash("k"));
    }

    @Test
    void shouldRepeatAFailedScanAtTheNextTick() {
        written(0, 1);
        disk.unreadable.add(Table.SEGMENT_JOBS);
        Restarted next = restart();
        disk.unreadable.clear();
        next.scan();
        assertThat(first(next).isRead()).isFalse();
        next.reader.tick();
        next.scan();
        assertThat(next.jobs()).hasSize(1);
    }

    @Test
    void shouldFindTheJobsOfALostHead() {
        written(0, 2);
        disk.lose(Table.SEGMENTS, row -> true);
        Restarted next = restart();
        assertThat(next.events).containsExactly("read 0");
        assertThat(first(next).assignment()).isEqualTo(Assignment.UNKNOWN);
        assertThat(next.jobs()).hasSize(2);
    }

    @Test
    void shouldDeleteRowsThatReturnAfterTheirEnd() {
        Segment open = written(0, 2);
        Segment finished = written(1, 1);
        List<Row> rows = disk.rows(Table.SEGMENT_JOBS);
        table.end(open, 0);
        table.finish(finished);
        commit();
        rows.forEach(disk::put);
        assertThat(restart().jobs()).hasSize(1);
        assertThat(disk.bodies()).hasSize(1);
    }

    @Test
    void shouldDeleteTheRowOfAJobThatEndsDuringTheScan() {
        written(0, 5);
        Restarted next = new Restarted(clock, disk);
        next.reader.start();
        next.reader.advance();
        disk.answer();
        List.of(0, 4).forEach(slot -> next.table.end(first(next), slot));
        next.table.flush();
        next.scan();
        assertThat(first(next).bodies().stream()).containsExactly(1, 2, 3);
        assertThat(disk.bodies()).hasSize(3);
    }

    @Test
    void shouldCountRowsThatAreLostOrDamagedBeforeTheStartAsMissing() {
        table.update(written(0, 3), 0, 1, failed());
        Row damaged = disk.bodies().get(1);
        disk.lose(Table.SEGMENT_JOBS, row(0, false));
        disk.put(damaged.table(), damaged.key(), damaged.number(), Bytes.wrap(new byte[0]), null);
        Segment found = first(restart());
        assertThat(found.missingJobs()).isEqualTo(2);
        assertThat(found.head().ended().isEmpty()).isTrue();
    }

    @Test
    void shouldForgetABodyThatIsLostLaterWithoutEndingItsJob() {
        Digest whole = written(0, 3).digest();
        Restarted next = restart();
        disk.lose(Table.SEGMENT_JOBS, row(1, false));
        assertThat(next.read(first(next))).map(Item::slot).containsExactly(0, 2);
        assertThat(next.events).endsWith("damaged 1");
        assertThat(first(next).head()).isEqualTo(whole.head());
        assertThat(table.get(whole.head().id()).missingFrom(first(next).digest()).stream())
                .containsExactly(1);
    }

    @Test
    void shouldFallBackToTheStatusInTheBodyWhenALaterOneIsLost() {
        table.update(written(0, 1), 0, 7, failed());
        Restarted next = restart();
        assertThat(first(next).index().isFailed(0)).isTrue();
        disk.lose(Table.SEGMENT_JOBS, row(0, true));
        assertThat(next.jobs()).map(JobCopy::status).containsExactly(JobStatus.NEW);
        assertThat(first(next).revision(0)).isZero();
        assertThat(next.events).endsWith("damaged 1");
    }

    @Test
    void shouldRewriteHeadsAndCachedJobsAfterARepairOfTheDatabase() {
        written(0, 2);
        Restarted next = restart();
        next.table.cache(first(next), next.read(first(next)).get(0));
        List.of(Table.SEGMENTS, Table.SEGMENT_JOBS).forEach(each -> disk.lose(each, row -> true));
        next.reader.checkAll();
        next.scan();
        next.table.flush();
        assertThat(next.events).endsWith("damaged 2");
        Segment found = first(restart());
        assertThat(found.assignment()).isEqualTo(OWN);
        assertThat(found.bodies().stream()).containsExactly(0);
    }

    @Test
    void shouldLeaveOutJobsThatEndOrChangeDuringARead() {
        written(0, 3);
        Restarted next = restart();
        List<Item> items = new ArrayList<>();
        next.reader.read(first(next), first(next).bodies(), found -> items.addAll(found.orElseThrow()));
        next.table.end(first(next), 0);
        next.table.update(first(next), 1, 1, failed());
        disk.answer();
        assertThat(items).map(Item::slot).containsExactly(2);
        assertThat(next.events).containsExactly("read 0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeNoFailureForDamage(boolean isOfCommit) {
        written(0, 1);
        Restarted next = restart();
        disk.setFailing(isOfCommit);
        disk.unreadable.add(Table.SEGMENT_JOBS);
        List<Optional<List<Item>>> replies = new ArrayList<>();
        next.reader.read(first(next), first(next).bodies(), replies::add);
        disk.answer();
        assertThat(replies).containsExactly(Optional.empty());
        assertThat(first(next).has(0)).isTrue();
    }

    @Test
    void shouldAnswerFromMemoryAtOnce() {
        Segment segment = written(0, 0);
        table.admit(segment, job());
        List<Item> items = new ArrayList<>();
        new SegmentReader(table, disk, null)
                .read(segment, segment.bodies(), found -> items.addAll(found.orElseThrow()));
        assertThat(items).hasSize(1);
    }
}
