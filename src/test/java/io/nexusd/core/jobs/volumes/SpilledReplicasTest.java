package io.nexusd.core.jobs.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillPosition;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The copying of spilled jobs that lack a replica, and the hints about their removal. */
class SpilledReplicasTest extends JobFixture {
    private static final RunId RUN = RunId.own(Table.SPILLED_JOBS, GROUP);
    private final NodeId peer = server("a");
    private final VolumeTable table = new VolumeTable(parts);
    private final Volume volume = table.onMet(peer, "v");
    private final ReplicaRows rows = new ReplicaRows(parts);
    private final Backfill backfill = new Backfill(store, table, rows);
    private final List<Long> purges = new ArrayList<>();
    private final HintLog log = new HintLog(parts, table, rows, purges::add);
    private final HintReader reader = new HintReader(parts);
    private final List<JobCopy> jobs = spill(9, GROUP, JobStatus.NEW);

    @BeforeEach
    void greet() {
        volume.row.setHasReplicas(true);
        volume.hello = VolumeHello.newBuilder().setKnowsYou(true).build();
        standby.added.clear();
    }

    private List<Long> copyAll() {
        readPages(false, () -> backfill.advance(() -> true));
        assertThat(backfill.isComplete()).isTrue();
        return standby.added.stream()
                .map(each -> ((Replica.Spilled) each).row())
                .toList();
    }

    private void copyPage() {
        backfill.advance(() -> true);
        readPages(false, () -> {});
    }

    private static SpillPosition row(long row) {
        return new SpillPosition(row, 0);
    }

    private List<Hints> sentHints() {
        readPages(false, log::advance);
        return sentTo(peer).stream().map(note -> note.getVolumes().getHints()).toList();
    }

    private List<Long> apply(Hint.Builder hint) {
        reader.add(
                volume,
                Hints.newBuilder()
                        .addHints(hint.setTable(Table.SPILLED_JOBS.id())
                                .setGroup(GROUP)
                                .setTaken(true))
                        .setThrough(5)
                        .build());
        assertThat(reader.advance()).isTrue();
        readPages(false, reader::advance);
        assertThat(reader.advance()).isFalse();
        assertThat(lastTo(peer).getVolumes().getApplied()).isEqualTo(5);
        return disk.rows(Table.SPILLED_JOBS).stream().map(Row::number).toList();
    }

    @Test
    void shouldCopyOnlyTheRowsThatWereNotStored() {
        backfill.onStored(row(2), volume);
        backfill.onNotStored(row(5));
        backfill.onNotStored(row(3));
        backfill.onStored(row(9), volume);
        assertThat(backfill.remaining(RUN)).isEqualTo(3);
        assertThat(copyAll()).containsExactly(3L, 4L, 5L);
        assertThat(disk.reads).hasSize(1);
        assertThat(table.own.getCopiedRow()).isEqualTo(9);
    }

    @Test
    void shouldContinueFromTheStoredPosition() {
        spill(5, GROUP, delayed(HOUR));
        standby.added.clear();
        table.own.setCopiedRow(9).setCopiedDelayed(3);
        backfill.begin();
        assertThat(backfill.remaining(RunId.own(Table.DELAYED_JOBS, GROUP))).isEqualTo(2);
        assertThat(copyAll()).hasSize(2);
        assertThat(disk.reads).hasSize(3);
        backfill.copyDelayedAfter(4);
        assertThat(table.own.getCopiedDelayed()).isEqualTo(4);
        assertThat(copyAll()).hasSize(3);
    }

    @Test
    void shouldCountDownAndRepeatALostPage() {
        backfill.replace(volume);
        assertThat(backfill.isReplacing(volume)).isTrue();
        copyPage();
        backfill.replace(volume);
        assertThat(backfill.remaining(RUN)).isEqualTo(6);
        standby.lags = true;
        copyPage();
        backfill.onNotStored(SpillPosition.START);
        standby.catchUp();
        assertThat(backfill.remaining(RUN)).isEqualTo(6);
        table.store(volume);
        assertThat(copyAll()).hasSize(12);
        assertThat(backfill.isReplacing(volume)).isFalse();
        assertThat(disk.rows(Table.VOLUMES))
                .noneMatch(
                        stored -> RowStates.parse(stored, StoredVolume.parser()).getHasReplicas());
    }

    @Test
    void shouldBeginAgainForAFurtherLoss() {
        backfill.begin();
        copyPage();
        backfill.replace(volume);
        assertThat(backfill.remaining(RUN)).isEqualTo(9);
        assertThat(copyAll()).hasSize(12);
    }

    @Test
    void shouldSendHintsAPageAtATime() {
        AtomicBoolean isLearned = new AtomicBoolean();
        log.onMoved(RUN, List.of(1L), volume);
        LongStream.range(0, 3).forEach(row -> log.onRemovedThrough(RUN, row));
        log.onRemovedThrough(RUN, Long.MAX_VALUE);
        log.whenLearned(() -> isLearned.set(true));
        assertThat(volume.lastTakenHint).isZero();
        for (long through : List.of(3L, 4L)) {
            assertThat(sentHints()).map(Hints::getThrough).containsExactly(through);
            assertThat(isLearned).isFalse();
            assertThat(purges).isEmpty();
            log.onApplied(volume, through);
        }
        assertThat(sentHints()).isEmpty();
        assertThat(isLearned).isTrue();
        assertThat(purges).hasSize(1);
    }

    @Test
    void shouldSendHintsAtTheTickAfterAFailedCommit() {
        log.onRemovedThrough(RUN, 1);
        log.advance();
        disk.setFailing(true);
        disk.answer();
        disk.setFailing(false);
        assertThat(sentHints()).isEmpty();
        log.tick();
        assertThat(sentHints()).hasSize(1);
        assertThat(log.areLearned(1)).isFalse();
        peers.onDraining(peer);
        assertThat(log.areLearned(1)).isTrue();
    }

    @Test
    void shouldRemoveATakenRowOnlyIfItHasTheSameJob() {
        assertThat(apply(Hint.newBuilder()
                        .addAllRows(List.of(1L, 3L, 7L))
                        .addAllNumbers(List.of(
                                jobs.get(0).id().number(), 5L, jobs.get(6).id().number()))))
                .hasSize(7)
                .doesNotContain(1L, 7L);
        assertThat(disk.reads).hasSize(2);
        assertThat(effects.balance).isEqualTo(7);
    }

    @Test
    void shouldKeepJobsThatWerePublishedAfterAPurge() {
        assertThat(apply(Hint.newBuilder()
                        .setThroughRow(Long.MAX_VALUE)
                        .setPublishedThrough(jobs.get(6).id().number())))
                .containsExactly(8L, 9L);
    }

    @Test
    void shouldKeepReplicasForHalfAMinuteWhileNoStandbyTakesTheJobsInMemory() {
        admit(job());
        standby.kept = Replicator.Kept.NOWHERE;
        standby.isDeclining = true;
        log.onRemovedThrough(RUN, 1);
        assertThat(sentHints()).isEmpty();
        assertAfter(30 * SECOND, () -> {
            log.tick();
            return !sentHints().isEmpty();
        });
    }
}
