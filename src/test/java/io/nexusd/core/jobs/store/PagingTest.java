package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.Hint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that are on disk alone: their rows, their return, and their due times. */
class PagingTest extends JobFixture {
    private static final RunId RUN = RunId.own(Table.SPILLED_JOBS, GROUP);
    private final List<Long> pageEnds = new ArrayList<>();
    private final RowVisitor takesEvenRows = new RowVisitor() {
        @Override
        public boolean take(JobCopy job, long row) {
            return row % 2 == 0;
        }

        @Override
        public void onPage(long lastRow) {
            pageEnds.add(lastRow);
        }
    };

    private List<JobId> load() {
        readPages(true, () -> {});
        return store.all().stream().map(job -> job.id).toList();
    }

    private boolean advance() {
        return paging.advance(run -> true, (table, key) -> false);
    }

    private void findRows(int count) {
        for (int row = 1; row <= count; row++) {
            disk.put(Table.JOBS, GROUP, row, Bytes.EMPTY, message());
        }
        paging.setGeneration(1);
        disk.extents(Table.JOBS, "").forEach(paging::restore);
    }

    @Test
    void shouldKeepEachStatusInARow() {
        ReplicaRows rows = new ReplicaRows(parts);
        for (JobStatus status : List.of(
                JobStatus.NEW,
                JobStatus.due(3, 0, "", 0),
                JobStatus.due(2, 0, "oops", 0),
                delayed(HOUR),
                JobStatus.failed(4, DAY, "größe", nowNs),
                JobStatus.leased(2, new JobStatus.Lease(-7, 9000), "oops", nowNs),
                JobStatus.NEW.started().with(new JobStatus.Lease(0, 5)))) {
            rows.put("key", 1, new JobCopy(GROUP, job().message(), status, "shop"));
            pass(1);
            assertThat(rows.job(disk.rows(Table.JOB_REPLICAS).get(0)))
                    .extracting(JobCopy::group, JobCopy::status, JobCopy::principal)
                    .containsExactly(GROUP, status, "shop");
        }
    }

    @Test
    void shouldNameADamagedRow() {
        assertThatThrownBy(() ->
                        RowStates.parse(new Row(Table.HINTS, "k", 1, Bytes.utf8("x"), Optional.empty()), Hint.parser()))
                .hasMessageContaining("'k' of HINTS is damaged");
    }

    @Test
    void shouldReturnJobsInOrderAndDeleteTheirRows() {
        List<JobCopy> jobs = spill(7, GROUP, JobStatus.NEW);
        assertThat(paging.isDrained()).isFalse();
        assertThat(load()).isEqualTo(jobs.stream().map(JobCopy::id).toList());
        assertThat(disk.rows(Table.SPILLED_JOBS)).isEmpty();
        assertThat(disk.rows(Table.JOBS)).hasSize(7);
        assertThat(disk.reads).containsExactly(8192, 8192, 8192);
        assertThat(paging.isDrained()).isTrue();
        assertThat(store.hasInherited()).isFalse();
    }

    @Test
    void shouldEndARunWithJobsThatAreNotCommittedYet() {
        spill(2, GROUP, JobStatus.NEW);
        advance();
        store.admitSpilled(job());
        disk.answer();
        assertThat(store.all()).hasSize(3);
        assertThat(store.spilled()).isZero();
        assertThat(disk.rows(Table.SPILLED_JOBS)).isEmpty();
    }

    @Test
    void shouldRepeatAFailedReadAtTheNextTick() {
        spill(2, GROUP, JobStatus.NEW);
        readPages(false, () -> {});
        advance();
        disk.setFailing(true);
        disk.answer();
        disk.setFailing(false);
        assertThat(load()).isEmpty();
        store.tick();
        assertThat(load()).hasSize(2);
    }

    @Test
    void shouldCountTheBytesOfAPrincipalInMemoryAndOnDisk() {
        IntStream.range(0, 5)
                .forEach(i -> store.admitSpilled(new JobCopy(GROUP, job().message(), JobStatus.NEW, "shop")));
        disk.answer();
        assertThat(store.bytesOf("shop")).isEqualTo(bytes(5));
        advance();
        disk.answer();
        assertThat(store.spilled()).isEqualTo(2);
        assertThat(store.bytesOf("shop")).isEqualTo(bytes(5));
        store.purge(GROUP, Removal.DELETED);
        assertThat(store.bytesOf("shop")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountARowWithoutAMessageAsUnreadable(boolean isVisited) {
        spill(1, GROUP, JobStatus.NEW);
        disk.put(Table.SPILLED_JOBS, GROUP, 1, Bytes.EMPTY, null);
        disk.answer();
        store.visit(RUN, isVisited ? 0 : 1, takesEvenRows);
        readPages(!isVisited, () -> {});
        assertThat(effects.removed).isEqualTo(Map.of(Removal.UNREADABLE, 1L));
        assertThat(store.has(GROUP)).isFalse();
        assertThat(disk.rows(Table.SPILLED_JOBS)).isEmpty();
    }

    @Test
    void shouldRemoveTheRowsThatAVisitorTakes() {
        spill(5, GROUP, JobStatus.NEW);
        List.of(0, 3, 5).forEach(row -> store.visit(RUN, row, takesEvenRows));
        store.visit(RunId.own(Table.FAILED_JOBS, GROUP), 0, takesEvenRows);
        readPages(false, () -> {});
        assertThat(pageEnds).containsExactly(3L, 5L, 0L, 0L);
        assertThat(disk.rows(Table.SPILLED_JOBS)).map(Row::number).containsExactly(1L, 3L, 5L);
        assertThat(store.spilled(RUN)).isEqualTo(3);
        assertThat(disk.reads).containsOnly(8192);
    }

    @Test
    void shouldTellVisitorsOfAFailedDisk() {
        spill(1, GROUP, JobStatus.NEW);
        store.visit(RUN, 0, takesEvenRows);
        store.visit(RUN, 0, takesEvenRows);
        advance();
        disk.setFailing(true);
        load();
        assertThat(pageEnds).containsExactly(-1L, -1L);
    }

    @Test
    void shouldServeVisitorsAndWorkersInTurns() {
        spill(9, GROUP, JobStatus.NEW);
        store.visit(RUN, 8, takesEvenRows);
        store.visit(RUN, 8, takesEvenRows);
        for (int loaded : List.of(0, 3, 3, 6)) {
            advance();
            disk.answer();
            assertThat(store.all()).hasSize(loaded);
        }
    }

    @Test
    void shouldLoadFoundJobsFirstExceptThoseTakenOver() {
        findRows(5);
        JobCopy later = spill(1, GROUP, JobStatus.NEW).get(0);
        assertThat(store.spilled(GROUP)).isEqualTo(6);
        assertThat(paging.dropTaken(2, 0, List.of())).isTrue();
        assertThat(load()).hasSize(4).endsWith(later.id());
        assertThat(store.isRestoring()).isFalse();
        assertThat(effects.balance).isEqualTo(4);
        assertThat(disk.rows(Table.JOBS)).hasSize(4);
        assertThat(paging.dropTaken(4, 0, List.of())).isTrue();
        assertThat(paging.dropTaken(5, 0, List.of())).isFalse();
        assertThat(load()).containsExactly(later.id());
    }

    @Test
    void shouldKeepARunningJobThatWasTakenOver() {
        findRows(1);
        store.claim(store.get(load().get(0)), SELF, 1, 0);
        assertThat(paging.dropTaken(1, 0, List.of())).isTrue();
    }

    @Test
    void shouldPurgeFoundRowsButNotThoseOfRunningJobs() {
        findRows(5);
        advance();
        disk.answer();
        store.resolve(job -> true);
        store.select(job -> true).forEach(job -> store.lease(job, SELF, 0));
        store.lease(admit(job()), SELF, 0);
        spill(2, GROUP, delayed(HOUR));
        spill(1, GROUP, failed());
        store.purge(GROUP, Removal.DELETED);
        assertThat(disk.rows(Table.JOBS)).hasSize(4);
        assertThat(disk.rows(Table.DELAYED_JOBS)).isEmpty();
        assertThat(effects.removed).isEqualTo(Map.of(Removal.DELETED, 4L));
        store.remove(GROUP, Removal.DELETED);
        assertThat(store.has(GROUP)).isFalse();
        assertThat(disk.rows(Table.JOBS)).isEmpty();
        assertThat(effects.removed).isEqualTo(Map.of(Removal.DELETED, 5L));
    }

    @Test
    void shouldLoadAJobOnceThatWasAlsoAdopted() {
        findRows(1);
        store.adopt(store.rows().job(disk.rows(Table.JOBS).get(0)), false, null);
        assertThat(load()).hasSize(1);
        assertThat(effects.balance).isOne();
        assertThat(disk.rows(Table.JOBS)).hasSize(1);
    }

    @Test
    void shouldHaveAGroupWithSpilledJobsOfAnyKind() {
        for (JobStatus status : List.of(JobStatus.NEW, failed(), delayed(HOUR))) {
            spill(1, GROUP, status);
            assertThat(store.has(GROUP)).isTrue();
            store.remove(GROUP, Removal.DELETED);
        }
    }

    @Test
    void shouldReadDelayedJobsOnlyShortlyBeforeTheyAreDue() {
        spill(1, GROUP, delayed(65 * SECOND));
        spill(1, GROUP, delayed(64 * SECOND));
        spill(1, GROUP, delayed(MINUTE));
        assertAfter(56 * SECOND, () -> !paging.isDrained());
        assertThat(advance()).isTrue();
        assertThat(paging.isDrained()).isFalse();
        assertThat(load()).hasSize(2);
        assertThat(advance()).isFalse();
        assertAfter(5 * SECOND, () -> load().size() == 3);
        assertThat(disk.reads).hasSize(2);
    }

    @Test
    void shouldReadLargerPagesWhileWholePagesAreDue() {
        rules.backlogBytes = bytes(1024);
        spill(3, GROUP, delayed(SECOND));
        spill(1, GROUP, delayed(2 * SECOND));
        spill(1, GROUP, delayed(HOUR));
        load();
        pass(HOUR);
        assertThat(advance()).isFalse();
        load();
        assertThat(disk.reads).containsExactly(32 * 1024, 128 * 1024, 32 * 1024);
    }

    @Test
    void shouldLoadADueJobIntoAFullBacklog() {
        admit(64, OTHER);
        spill(1, GROUP, delayed(2 * SECOND));
        assertAfter(2 * SECOND, () -> load().size() == 65);
    }

    @Test
    void shouldReadDelayedJobsAgainASecondAfterAFailure() {
        spill(1, GROUP, delayed(SECOND));
        advance();
        disk.setFailing(true);
        disk.answer();
        assertThat(advance()).isFalse();
        disk.setFailing(false);
        assertAfter(SECOND, () -> !load().isEmpty());
    }

    @Test
    void shouldLeaveDelayedJobsThatWerePinnedDuringTheRead() {
        spill(1, GROUP, delayed(SECOND));
        AtomicBoolean mayLoad = new AtomicBoolean(true);
        paging.advance(run -> mayLoad.get(), (table, key) -> false);
        mayLoad.set(false);
        disk.answer();
        assertThat(store.spilled()).isOne();
    }

    @Test
    void shouldLoadTheNextHourForADrainAndAllForARetirement() {
        spill(1, GROUP, delayed(HOUR));
        spill(1, GROUP, delayed(DAY));
        peers.onDraining(SELF);
        assertThat(load()).hasSize(1);
        assertThat(paging.isDrained()).isTrue();
        peers.onRetiring();
        assertThat(load()).hasSize(2);
    }

    @Test
    void shouldNumberDelayedRowsBeyondThoseOfAnUncountedCommit() {
        spill(2, GROUP, delayed(HOUR));
        paging.restoreDelayedCount(disk.rows(Table.DELAYED_COUNT).get(0));
        spill(2, GROUP, delayed(HOUR));
        assertThat(store.rows().position().delayedCount()).isEqualTo(4 + (1 << 20));
    }

    @ParameterizedTest
    @EnumSource(names = {"SPILLED_JOBS", "DELAYED_JOBS"})
    void shouldKnowTheRowsBetweenTwoPositions(Table table) {
        JobStatus status = table == Table.DELAYED_JOBS ? delayed(HOUR) : JobStatus.NEW;
        spill(2, GROUP, status);
        SpillPosition from = store.rows().position();
        spill(2, GROUP, status);
        SpillPosition to = store.rows().position();
        spill(1, GROUP, status);
        assertThat(disk.rows(table))
                .map(row -> from.precedes(table, row.number(), job(), to))
                .containsExactly(false, false, true, true, false);
    }

    @Test
    void shouldDoubtFoundJobsUntilTheWorkersWereAskedOnce() {
        findRows(5);
        advance();
        disk.answer();
        assertThat(store.all()).isNotEmpty().allMatch(Job::mayRun);
        assertThat(store.doubts().takeNeedForInquiry()).isTrue();

        store.resolve(job -> true);
        load();

        assertThat(store.all()).hasSize(5).noneMatch(Job::mayRun);
        assertThat(store.doubts().takeNeedForInquiry()).isFalse();
    }

    @Test
    void shouldChargeShedJobsAndShedNoMoreUntilTheStandbyHasThem() {
        for (int i = 0; i < 128; i++) {
            store.adopt(job(), false, null);
        }
        standby.lags = true;
        paging.onDeclined();

        load();
        assertThat(store.spilled()).isBetween(1L, 33L);
        assertThat(store.memory()).isEqualTo(bytes(128));

        standby.catchUp();
        load();
        assertThat(store.spilled()).isEqualTo(64);
        assertThat(store.memory()).isEqualTo(bytes(64));
    }

    @Test
    void shouldOfferALoadedJobOnlyWhenTheStandbyKnowsOfTheLoad() {
        spill(1, GROUP, JobStatus.NEW);
        standby.lags = true;

        assertThat(load()).hasSize(1);
        assertThat(store.queue(GROUP).availableFor(SELF)).isZero();

        standby.catchUp();
        assertThat(store.queue(GROUP).availableFor(SELF)).isOne();
    }

    @Test
    void shouldOfferALoadedJobOnlyAfterTheCommit() {
        spill(1, GROUP, JobStatus.NEW);
        readPages(true, () -> disk.hangs = !store.isEmpty());
        assertThat(store.queue(GROUP).availableFor(SELF)).isZero();

        disk.hangs = false;
        load();
        assertThat(store.queue(GROUP).availableFor(SELF)).isOne();
    }

    @Test
    void shouldDropANamedJobOnlyFromTheRowOfAnEarlierProcess() {
        findRows(2);
        List<JobId> found = load();
        JobCopy later = spill(1, GROUP, JobStatus.NEW).get(0);
        assertThat(paging.dropTaken(0, 0, List.of(found.get(1), later.id()))).isTrue();
        assertThat(load()).containsExactly(found.get(0), later.id());
        assertThat(paging.bytes()).isPositive();
        store.tick();
        assertThat(paging.bytes()).isZero();
    }

    @Test
    void shouldLoadNoRowOfAnInheritedJobThatHasEnded() {
        List<JobCopy> jobs = spill(2, GROUP, JobStatus.NEW);
        store.adopt(jobs.get(0), false, null);
        store.drop(store.get(jobs.get(0).id()), Removal.DELETED);

        assertThat(load()).containsExactly(jobs.get(1).id());
        assertThat(store.spilled()).isZero();
    }

    @Test
    void shouldKeepAFoundJobThatItsTakerHasGivenBackIntoTheSpill() {
        findRows(1);
        JobId found = load().get(0);
        store.admitSpilled(store.get(found).copy());
        disk.answer();
        load();

        paging.dropTaken(1, 0, List.of());

        assertThat(load()).containsExactly(found);
        assertThat(disk.rows(Table.JOBS)).hasSize(1);
    }
}
