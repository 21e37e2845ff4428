package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.RecordedEffects.Moved;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.VolumeHello;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicas that a directory of format 1 has for another volume: one of a job in memory, and four of spilled jobs. */
class FoundReplicasTest extends Format1Fixture {
    private final List<String> ids = new ArrayList<>();

    @BeforeEach
    void writeReplicas() {
        writeVolumes(ownVolume(), volume("vb", "b"));
        write(
                Table.REPLICA_OWNERS,
                "k",
                0,
                replicasOf("b1", "vb").setThrough(40).putTakeovers("x1", 7));
        ids.add(writeReplica("k", 1));
        ids.addAll(writeJobs(Table.JOB_REPLICAS, spillKey("vb", Table.SPILLED_JOBS), 4));
    }

    private void writeIds(long row, IdTable.Entry id) {
        write(Table.REPLICA_OWNERS, "k", 0, replicasOf("b1", "vb").setHasKeys(true));
        write(Table.JOB_REPLICAS, "k/ids", row, IdTable.encode("w", List.of(id), disk.rowMs(), nowNs).toBuilder());
    }

    private boolean adopts() {
        run();
        return !owned().isEmpty();
    }

    private void replaceVolume() {
        meet("b2", hello("new"));
    }

    private void assertDeleted() {
        assertThat(disk.rows(Table.JOB_REPLICAS)).isEmpty();
        assertThat(disk.rows(Table.REPLICA_OWNERS)).isEmpty();
    }

    @Test
    void shouldAdoptTheJobsOfAServerThatReturnsWithANewDirectory() {
        start();
        replaceVolume();
        run();

        assertThat(owned()).isEqualTo(ids);
        assertThat(inSegments()).isEqualTo(ids);
        assertThat(store.select(Job::mayRun))
                .extracting(job -> job.message().messageId())
                .containsExactly(ids.get(0));
        assertThat(effects.moves).contains(new Moved(Move.TAKEN_OVER, "b", 1));
        assertDeleted();
    }

    @Test
    void shouldAdoptOnlyTheReplicasOfTheLostVolume() {
        write(Table.VOLUMES, "va", 0, volume("va", "a"));
        write(Table.REPLICA_OWNERS, "j", 0, replicasOf("a1", "va"));
        List<String> others =
                List.of(writeReplica("j", 1), writeJob(Table.JOB_REPLICAS, spillKey("va", Table.SPILLED_JOBS), 1));
        start();
        meet("a2", hello("va"));
        replaceVolume();
        run();

        assertThat(owned()).isEqualTo(ids);
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(others);
        assertThat(disk.rows(Table.HINTS)).extracting(Row::key).containsOnly("vb");
    }

    @Test
    void shouldGoOnAfterADamagedReplica() {
        disk.put(Table.JOB_REPLICAS, "k", 2, Bytes.EMPTY, null);
        start();
        replaceVolume();
        run();

        assertThat(owned()).isEqualTo(ids);
    }

    @Test
    void shouldAdoptTheJobsOfAServerThatStaysAway() {
        start();

        assertAfter(rules.holderWaitMs, this::adopts);
    }

    @Test
    void shouldGiveAServerAMinuteToRestart() {
        rules.holderWaitMs = 0;
        write(Table.VOLUMES, "vb", 0, ended(volume("vb", "b"), 0));
        start();

        assertAfter(MINUTE, this::adopts);
    }

    @Test
    void shouldWaitOnlyBrieflyForAServerThatEndedLongAgo() {
        write(Table.VOLUMES, "vb", 0, ended(volume("vb", "b"), 55 * SECOND));
        start();

        assertAfter(5 * SECOND, this::adopts);
    }

    @Test
    void shouldCountTheAbsenceFromTheLastMeeting() {
        write(Table.VOLUMES, "vb", 0, ended(volume("vb", "b"), HOUR));
        start();
        NodeId server = meet("b2", hello("vb"));
        runAfter(HOUR);
        remove(server);

        assertAfter(rules.holderWaitMs, this::adopts);
    }

    @Test
    void shouldTellAReturningVolumeWhichOfItsJobsWereAdopted() {
        List<Long> numbers = disk.rows(Table.JOB_REPLICAS).stream()
                .skip(1)
                .map(row -> row.message().orElseThrow().number())
                .toList();
        start();
        runAfter(HOUR);

        Format1Fixture next = restart();
        NodeId server = next.meet("b2", hello("vb"));
        next.run();

        List<Hints> notes = next.hintsTo(server);
        assertThat(notes)
                .flatExtracting(Hints::getHintsList)
                .containsExactly(
                        hintAbout(Table.SPILLED_JOBS)
                                .setTaken(true)
                                .addAllRows(List.of(1L, 2L, 3L))
                                .addAllNumbers(numbers.subList(0, 3))
                                .build(),
                        hintAbout(Table.SPILLED_JOBS)
                                .setTaken(true)
                                .addRows(4)
                                .addNumbers(numbers.get(3))
                                .build());
        assertThat(next.hellosTo(server))
                .last()
                .extracting(VolumeHello::getTakenThrough)
                .isEqualTo(notes.get(0).getThrough());
        assertThat(next.askAbout(server, "b1").getThrough()).isEqualTo(40);
        assertThat(next.askAbout(server, "x1").getThrough()).isEqualTo(7);
    }

    @Test
    void shouldSendThoseHintsBeforeTheAdoptedJobsHaveAReplica() {
        start();
        runAfter(HOUR);

        NodeId server = meet("b2", hello("vb"));
        run();

        assertThat(hintsTo(server)).flatExtracting(Hints::getHintsList).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void shouldContinueAnAdoptionAfterAKill(int turns) {
        start();
        pass(HOUR);
        for (int turn = 0; turn < turns; turn++) {
            replication.release();
            older.advance();
            disk.answer();
        }

        Format1Fixture next = restart();
        next.runAfter(HOUR);

        assertThat(next.inSegments()).isEqualTo(ids);
        assertThat(next.jobsIn(Table.JOB_REPLICAS)).isEmpty();
    }

    @Test
    void shouldNotTakeAFailedSearchForAnEmptyOne() {
        disk.delete(Table.REPLICA_OWNERS, "k", 0, 0);
        start();
        replaceVolume();
        older.advance();
        disk.setFailing(true);
        run();

        disk.setFailing(false);
        tick();

        assertThat(owned()).isEqualTo(ids.subList(1, 5));
    }

    @Test
    void shouldHoldKeysBackUntilThoseOfALostVolumeAreAdopted() {
        IdTable.Entry id = id(1, MINUTE);
        writeIds(2, id);
        write(Table.VOLUMES, "vb", 0, ended(volume("vb", "b"), 0));
        start();
        KeyClaim claim = holders.claim("w");
        assertThat(older.awaitsIds(claim)).isFalse();
        assertThat(older.awaitsOrderedJobs("w")).isFalse();

        replaceVolume();
        assertThat(older.awaitsIds(claim)).isTrue();
        assertThat(older.awaitsOrderedJobs("w")).isTrue();

        run();
        assertThat(older.awaitsIds(claim)).isFalse();
        assertThat(older.awaitsOrderedJobs("w")).isFalse();
        assertAfter(MINUTE, () -> !remembers(id));
        assertDeleted();
    }

    @Test
    void shouldNotHoldIdsBackForALostVolumeThatHadNone() {
        write(Table.VOLUMES, "va", 0, ended(volume("va", "a"), 0));
        write(Table.REPLICA_OWNERS, "j", 0, replicasOf("a1", "va").setHasKeys(true));
        start();
        replaceVolume();

        assertThat(older.awaitsIds(holders.claim("w"))).isFalse();
    }

    @Test
    void shouldKeepAllReplicasWhileTheirOwnerMayNeedThem() {
        start();
        meet("b2", hello("vb"));
        runAfter(DAY);
        tick();

        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(ids);
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldDeleteAllReplicasWhenTheSegmentsOfTheirOwnerAreOnTwoDisks() {
        writeIds(2, id(1, MINUTE));
        start();
        NodeId server = diskServer("b2");
        greet(server, hello("vb"));
        run();
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(ids);

        greet(server, hello("vb").setReplicated(true));
        run();
        assertDeleted();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldMakeRoomForTheSegmentsOfTheirOwnerOnAFullDisk() {
        disk.full.add("");
        start();
        greet(diskServer("b2"), hello("vb"));
        run();

        assertDeleted();
    }

    @Test
    void shouldDeleteTheReplicasOfAVolumeThatWasForgotten() {
        write(Table.REPLICA_OWNERS, "j", 0, replicasOf("a1", "forgotten"));
        writeReplica("j", 1);
        start();

        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(ids);
        assertThat(disk.rows(Table.REPLICA_OWNERS)).extracting(Row::key).containsExactly("k");
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "true, false, 5", "false, true, 5"})
    void shouldLeaveTheJobsToABackupOnlyIfThisDirectoryIsABackupToo(
            boolean isBackup, boolean isOtherBackup, int adopted) {
        if (isBackup) {
            disk.delete(Table.VOLUMES, "", 0, 0);
        }
        start();
        greet(diskServer("b2"), hello("new").setRestored(isOtherBackup));
        run();

        assertThat(owned()).hasSize(adopted);
        assertDeleted();
    }

    /** The retry of a failed publish would otherwise count as a duplicate of a job that does not exist. */
    @Test
    void shouldNotAdoptAnIdThatItsOwnerHasWithdrawn() {
        IdTable.Entry withdrawn = id(1, MINUTE);
        IdTable.Entry retried = id(2, MINUTE);
        writeIds(2, withdrawn);
        writeIds(3, retried);
        writeIds(4, id(2, 0));
        writeIds(5, id(1, 0));
        writeIds(6, retried);
        start();
        replaceVolume();
        run();

        assertThat(remembers(withdrawn)).isFalse();
        assertThat(remembers(retried)).isTrue();
        assertDeleted();
    }

    @Test
    void shouldRepeatAFailedReadOfIds() {
        IdTable.Entry id = id(1, MINUTE);
        disk.delete(Table.JOB_REPLICAS, "k", 1, 1);
        writeIds(2, id);
        start();
        replaceVolume();
        older.advance();
        // The rows of jobs are read, and the disk fails before those of ids are.
        disk.whenCommitted(committed -> disk.whenCommitted(read -> disk.unreadable.add(Table.JOB_REPLICAS)));
        run();
        assertThat(disk.reads).hasSize(2);

        disk.unreadable.clear();
        tick();

        assertThat(remembers(id)).isTrue();
    }
}
