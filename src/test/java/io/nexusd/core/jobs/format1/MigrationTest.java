package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.RecordedEffects.Moved;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The jobs that a directory of format 1 has for its own node. */
class MigrationTest extends Format1Fixture {
    @BeforeEach
    void writeDirectory() {
        writeProcess(GENERATION, "");
    }

    private static long row(long generation, long count) {
        return (generation << 40) + count;
    }

    private List<Wire.Returned> questionsTo(NodeId member) {
        return notesTo(member, Note::hasReturned).stream()
                .map(Note::getReturned)
                .toList();
    }

    private void answer(NodeId member, Wire.Succeeded.Builder taken) {
        run();
        List<Wire.Returned> questions = questionsTo(member);
        assertThat(questions).hasSize(1);
        receive(
                member,
                Note.newBuilder().setSucceeded(taken.setId(questions.get(0).getId())));
        run();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOBS", "ORDERED_JOBS", "SPILLED_JOBS", "DELAYED_JOBS", "FAILED_JOBS"})
    void shouldMoveAllJobsIntoSegmentsWithTheirIdsAndOrder(Table table) {
        List<String> ids = writeJobs(table, GROUP, 7);
        start();
        run();

        assertThat(owned()).isEqualTo(ids);
        assertThat(inSegments()).isEqualTo(ids);
        assertThat(disk.rows(table)).isEmpty();
        assertThat(effects.moves).extracting(Moved::move).containsOnly(Move.MIGRATED);
        assertThat(effects.moves.stream().mapToLong(Moved::jobs).sum()).isEqualTo(7);
    }

    @Test
    void shouldLeaveNoTraceOfFormat1() {
        writeJobs(Table.DELAYED_JOBS, GROUP, 1);
        disk.put(Table.DELAYED_COUNT, "", 0, RowStates.encode(1), null);
        start();
        assertThat(older.wasUsed()).isTrue();
        run();

        assertThat(disk.rows(Table.PROCESSES)).isEmpty();
        assertThat(disk.rows(Table.DELAYED_COUNT)).isEmpty();
        assertThat(restart().older.wasUsed()).isFalse();
    }

    @Test
    void shouldMigrateADirectoryWithoutJobsAtOnce() {
        writeProcess(GENERATION, "self1");
        NodeId member = diskServer("b1");
        start();
        run();

        assertThat(questionsTo(member)).isEmpty();
        assertThat(disk.rows(Table.PROCESSES)).isEmpty();
    }

    @Test
    void shouldNotTouchTheDiskAfterTheMigration() {
        writeVolumes(ownVolume());
        writeJobs(Table.JOBS, GROUP, 1);
        start();
        meet("b1", hello("vb"));
        run();
        int writes = disk.writes;
        int reads = disk.reads.size();

        tick();

        assertThat(disk.writes).isEqualTo(writes);
        assertThat(disk.reads).hasSize(reads);
        assertThat(older.advance()).isFalse();
    }

    @Test
    void shouldBeginWithTheJobsThatAreNeededFirst() {
        String failed = writeJob(Table.FAILED_JOBS, GROUP, 1);
        String delayed = writeJob(Table.DELAYED_JOBS, GROUP, 1);
        String spilled = writeJob(Table.SPILLED_JOBS, GROUP, 1);
        String ordered = writeJob(Table.ORDERED_JOBS, GROUP, 1);
        String loaded = writeJob(Table.JOBS, GROUP, 1);
        start();
        run();

        assertThat(owned()).containsExactly(loaded, ordered, spilled, delayed, failed);
    }

    @Test
    void shouldNotLetALargeGroupDelayAnother() {
        List<String> large = writeJobs(Table.JOBS, GROUP, 9);
        String small = writeJob(Table.SPILLED_JOBS, OTHER, 1);
        start();
        run();

        assertThat(owned()).containsSubsequence(large.get(2), small, large.get(3));
    }

    @Test
    void shouldAskTheWorkersOnlyForJobsThatWereInMemory() {
        writeJob(Table.JOBS, GROUP, 1);
        writeJob(Table.SPILLED_JOBS, GROUP, 2);
        start();
        run();

        assertThat(store.all()).extracting(Job::state).containsExactly(Job.State.UNCERTAIN, Job.State.WAITING);
        assertThat(store.segments().needsInquiry()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"SPILLED_JOBS, 9", "JOBS, 17"})
    void shouldKeepABacklogThatExceedsTheMemoryOnTheDisk(Table table, int maxInMemory) {
        rules.backlogBytes = bytes(8);
        List<String> ids = writeJobs(table, GROUP, 30);
        start();
        run();

        assertThat(owned()).hasSizeBetween(8, maxInMemory);
        assertThat(inSegments()).isEqualTo(ids);
    }

    @Test
    void shouldMergeTwoRowsOfOneJob() {
        Envelope message = message();
        writeJob(Table.JOBS, GROUP, 1, RowStates.encode(1), message);
        writeJob(Table.SPILLED_JOBS, GROUP, 2, RowStates.encode(3), message);
        start();
        run();

        assertThat(stored(GROUP)).extracting(JobCopy::deliveries).containsExactly(3);
    }

    @Test
    void shouldCountADamagedRowAndGoOn() {
        String before = writeJob(Table.JOBS, GROUP, 1);
        disk.put(Table.JOBS, GROUP, 2, Bytes.EMPTY, null);
        String after = writeJob(Table.JOBS, GROUP, 3);
        start();
        run();

        assertThat(inSegments()).containsExactly(before, after);
        assertThat(effects.events).containsExactly("damaged 1");
        assertThat(disk.rows(Table.JOBS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void shouldContinueAfterAKill(int turns) {
        List<String> ids = new ArrayList<>(writeJobs(Table.JOBS, GROUP, 5));
        ids.addAll(writeJobs(Table.SPILLED_JOBS, GROUP, 4));
        start();
        for (int turn = 0; turn < turns; turn++) {
            replication.release();
            older.advance();
            disk.answer();
        }

        Format1Fixture next = restart();
        next.run();

        assertThat(next.inSegments()).isEqualTo(ids);
        assertThat(JOB_TABLES)
                .allSatisfy(table -> assertThat(next.jobsIn(table)).isEmpty());
    }

    @Test
    void shouldReadTheNextPageOnlyWhenTheReplicaHasTheLast() {
        List<String> ids = writeJobs(Table.SPILLED_JOBS, GROUP, 7);
        standby.join(Rank.SERVER_WITH_DISK);
        standby.lags = true;
        start();
        run();
        assertThat(owned()).isEqualTo(ids.subList(0, 3));

        standby.lags = false;
        run();
        assertThat(owned()).isEqualTo(ids);
    }

    @Test
    void shouldRepeatAFailedReadAtTheNextTick() {
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        disk.unreadable.add(Table.JOBS);
        start();
        run();
        assertThat(disk.reads).hasSize(1);
        assertThat(older.isMigrating()).isTrue();

        disk.unreadable.clear();
        tick();
        assertThat(owned()).isEqualTo(ids);
    }

    @Test
    void shouldPauseWhileTheDiskFails() {
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        start();
        disk.setFailing(true);
        run();
        assertThat(disk.reads).isEmpty();
        assertThat(older.advance()).isFalse();

        disk.setFailing(false);
        run();
        assertThat(owned()).isEqualTo(ids);
    }

    @Test
    void shouldLeaveTheRowsToTheNextProcessUnlessTheNodeRetires() {
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        start();
        peers.onDraining(SELF);
        run();
        assertThat(jobsIn(Table.JOBS)).isEqualTo(ids);

        peers.onRetiring();
        run();
        assertThat(owned()).isEqualTo(ids);
    }

    @Test
    void shouldReadNoJobBeforeTheNodeServes() {
        writeJobs(Table.JOBS, GROUP, 1);
        restore();
        join();
        run();

        assertThat(disk.reads).isEmpty();
        assertThat(groups.get(GROUP))
                .as("the group, which takes new jobs meanwhile")
                .isNotNull();
    }

    @Test
    void shouldTellOperatorsThatJobsAreNotCountedYet() {
        writeJobs(Table.SPILLED_JOBS, GROUP, 1);
        start();
        assertThat(older.isMigrating()).isTrue();
        assertThat(older.isMigrating(GROUP)).isTrue();
        assertThat(older.isMigrating(OTHER)).isFalse();
        assertThat(older.away()).containsExactly("self");

        run();
        assertThat(older.isMigrating()).isFalse();
        assertThat(older.isMigrating(GROUP)).isFalse();
        assertThat(older.away()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"JOBS, true", "ORDERED_JOBS, true", "SPILLED_JOBS, false", "FAILED_JOBS, false"})
    void shouldHoldOrderedJobsBackWhileEarlierOnesMayBeInRows(Table table, boolean mayBeOrdered) {
        writeJobs(table, GROUP, 1);
        start();
        assertThat(older.hasOrderedRows("w")).isEqualTo(mayBeOrdered);
        assertThat(older.hasOrderedRows("o")).isFalse();

        run();
        assertThat(older.hasOrderedRows("w")).isFalse();
    }

    @Test
    void shouldAskTheMembersAboutItsFormerProcessesOnce() {
        writeProcess(1, "self1");
        writeProcess(2, "self2");
        writeJobs(Table.JOBS, GROUP, 1);
        NodeId member = diskServer("b1");
        NodeId former = diskServer("self2");
        start();
        run();

        assertThat(questionsTo(member))
                .singleElement()
                .satisfies(question -> assertThat(question.getOwnersList()).containsExactly("self1", "self2"));
        assertThat(questionsTo(former)).isEmpty();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldDropTheJobsThatAStandbyHasTakenOver() {
        writeProcess(GENERATION, "self2");
        List<String> ids = writeJobs(Table.JOBS, GROUP, 4);
        String spilled = writeJob(Table.SPILLED_JOBS, GROUP, 1);
        NodeId first = diskServer("b1");
        NodeId second = diskServer("c1");
        start();

        answer(first, Wire.Succeeded.newBuilder().setThrough(2));
        assertThat(owned()).isEmpty();
        answer(second, Wire.Succeeded.newBuilder().setThrough(1));

        assertThat(owned()).containsExactly(ids.get(2), ids.get(3), spilled);
        assertThat(disk.rows(Table.JOBS)).isEmpty();
        assertThat(effects.moves.stream().mapToLong(Moved::jobs).sum()).isEqualTo(3);
    }

    @Test
    void shouldKeepTheRowsThatTheLastProcessHadNotLoadedYet() {
        writeProcess(GENERATION, "self2");
        String unloaded = writeJob(Table.JOBS, GROUP, row(1, 1));
        writeJob(Table.JOBS, GROUP, row(2, 1));
        writeJob(Table.JOBS, GROUP, row(2, 2));
        String uncopied = writeJob(Table.JOBS, GROUP, row(2, 3));
        NodeId member = diskServer("b1");
        start();

        answer(member, Wire.Succeeded.newBuilder().setOwnThrough(row(2, 2)));

        assertThat(owned()).containsExactly(unloaded, uncopied);
    }

    @Test
    void shouldDropTheJobsThatAMemberNamesAsInherited() {
        writeProcess(GENERATION, "self2");
        JobCopy inherited = job();
        writeJob(Table.SPILLED_JOBS, GROUP, 1, Bytes.EMPTY, inherited.message().unpack());
        String other = writeJob(Table.SPILLED_JOBS, GROUP, 2);
        NodeId member = diskServer("b1");
        start();

        answer(
                member,
                Wire.Succeeded.newBuilder()
                        .addAllInherited(JobCodec.encodeOutcomes(
                                        List.of(new JobOutcome(inherited.id(), Result.DONE, JobStatus.NEW)), nowNs)
                                .getOutcomesList()));

        assertThat(owned()).containsExactly(other);
    }

    @Test
    void shouldDropTheRowsThatThisDirectoryHasTakenOverItself() {
        writeProcess(GENERATION, "self2");
        disk.put(Table.TAKEOVERS, "self2", 0, RowStates.encode(1), null);
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        NodeId member = diskServer("b1");
        start();

        answer(member, Wire.Succeeded.newBuilder());

        assertThat(owned()).containsExactly(ids.get(1));
    }

    @Test
    void shouldKeepAllJobsIfAMemberStaysSilent() {
        writeProcess(GENERATION, "self2");
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        diskServer("b1");
        start();
        run();
        assertThat(older.advance()).as("asks for a timer").isTrue();
        disk.setFailing(true);
        assertThat(older.advance()).as("asks for a timer while the disk fails").isTrue();
        disk.setFailing(false);

        assertAfter(5 * SECOND, () -> {
            run();
            return owned().equals(ids);
        });
    }

    @Test
    void shouldGiveAFormerStandbyTimeToDial() {
        writeProcess(GENERATION, "self2");
        List<String> ids = writeJobs(Table.JOBS, GROUP, 2);
        start();

        assertAfter(5 * SECOND, () -> {
            run();
            return owned().equals(ids);
        });
    }
}
