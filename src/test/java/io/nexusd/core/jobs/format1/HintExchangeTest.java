package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.VolumeHello;
import io.nexusd.proto.jobs.VolumeNote;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HintExchangeTest extends Format1Fixture {
    @BeforeEach
    void writeDirectory() {
        writeVolumes(ownVolume(), volume("vb", "b").setHasReplicas(true));
    }

    private List<Long> confirmationsTo(NodeId server) {
        return volumeNotesTo(server, VolumeNote.KindCase.APPLIED).stream()
                .map(VolumeNote::getApplied)
                .toList();
    }

    private static Hint.Builder taken(Table table) {
        return hintAbout(table).setTaken(true);
    }

    /** The hint about spilled rows of this directory, as they are now. */
    private Hint.Builder takenRows(Long... numbers) {
        Hint.Builder hint = taken(Table.SPILLED_JOBS);
        disk.rows(Table.SPILLED_JOBS).stream()
                .filter(row -> List.of(numbers).contains(row.number()))
                .forEach(row -> hint.addRows(row.number())
                        .addNumbers(row.message().orElseThrow().number()));
        return hint;
    }

    private void writeHints(int count) {
        LongStream.rangeClosed(1, count)
                .forEach(number -> write(
                        Table.HINTS, "vb", number, hintAbout(Table.SPILLED_JOBS).addRows(number)));
    }

    /** Starts beside a server that has hints about jobs of this directory, up to the number 9. */
    private NodeId startBesideTaker() {
        start();
        NodeId server = meet("b1", hello("vb").setTakenThrough(9));
        run();
        return server;
    }

    @Test
    void shouldNotMigrateTheJobsThatAnotherVolumeHasTaken() {
        List<String> ids = writeJobs(Table.SPILLED_JOBS, GROUP, 8);
        NodeId server = startBesideTaker();

        hint(server, 8, takenRows(2L, 4L, 5L, 8L));
        run();
        assertThat(owned()).isEmpty();
        hint(server, 9, takenRows(6L), takenRows(1L));
        run();

        assertThat(owned()).containsExactly(ids.get(2), ids.get(6));
        assertThat(confirmationsTo(server)).containsExactly(8L, 9L);
    }

    @Test
    void shouldApplyHintsThatCameUnannouncedBeforeItMigrates() {
        List<String> ids = writeJobs(Table.SPILLED_JOBS, GROUP, 5);
        start();

        hint(meet("b1", hello("vb")), 1, takenRows(1L), takenRows(2L));
        run();

        assertThat(owned()).isEqualTo(ids.subList(2, 5));
    }

    @Test
    void shouldReadOnlyThePagesThatAHintNames() {
        writeJobs(Table.SPILLED_JOBS, GROUP, 30);
        NodeId server = startBesideTaker();

        hint(server, 1, takenRows(10L, 12L, 20L, 22L));
        run();

        assertThat(jobsIn(Table.SPILLED_JOBS)).hasSize(26);
        assertThat(disk.reads).hasSize(2);
    }

    @Test
    void shouldKeepAnotherJobInARowThatAHintNames() {
        writeJobs(Table.SPILLED_JOBS, GROUP, 1);
        Hint.Builder hint = takenRows(1L);
        String afterSnapshot = writeJob(Table.SPILLED_JOBS, GROUP, 1);

        hint(startBesideTaker(), 9, hint);
        run();

        assertThat(owned()).containsExactly(afterSnapshot);
    }

    @Test
    void shouldKeepAnOrderedJobThatWasSpilledAgain() {
        writeJob(Table.ORDERED_JOBS, GROUP, 1, Bytes.EMPTY, message("nexusd-spill-count", "4"));
        String again = writeJob(Table.ORDERED_JOBS, GROUP, 2, Bytes.EMPTY, message("nexusd-spill-count", "6"));

        hint(
                startBesideTaker(),
                9,
                taken(Table.ORDERED_JOBS).addRows(1).addNumbers(4).addRows(2).addNumbers(5));
        run();

        assertThat(owned()).containsExactly(again);
    }

    @Test
    void shouldDropARangeOfRowsExceptThosePublishedLater() {
        List<String> ids = writeJobs(Table.SPILLED_JOBS, GROUP, 6);
        Envelope last = message();
        writeJob(Table.SPILLED_JOBS, GROUP, 1, Bytes.EMPTY, last);
        String later = writeJob(Table.SPILLED_JOBS, GROUP, 2);

        hint(startBesideTaker(), 9, taken(Table.SPILLED_JOBS).setThroughRow(5).setPublishedThrough(last.number()));
        run();

        assertThat(owned()).containsExactly(later, ids.get(5));
    }

    @Test
    void shouldConfirmAHintAboutRowsThatAreGone() {
        NodeId server = startBesideTaker();

        hint(server, 9, taken(Table.SPILLED_JOBS).addRows(3).addNumbers(3));
        run();

        assertThat(confirmationsTo(server)).containsExactly(9L);
    }

    @Test
    void shouldConfirmHintsOnlyAfterTheirCommit() {
        NodeId server = startBesideTaker();
        hint(server, 9, hintAbout(Table.SPILLED_JOBS).addRows(1));
        disk.hangs = true;
        run();
        disk.setFailing(true);
        disk.hangs = false;
        run();
        assertThat(confirmationsTo(server)).isEmpty();

        disk.setFailing(false);
        run();
        assertThat(confirmationsTo(server)).containsExactly(9L);
    }

    @Test
    void shouldApplyTheHintsOfAServerThatHasLeftMeanwhile() {
        List<String> ids = writeJobs(Table.SPILLED_JOBS, GROUP, 2);
        NodeId server = startBesideTaker();

        hint(server, 9, takenRows(1L));
        remove(server);
        run();

        assertThat(owned()).containsExactly(ids.get(1));
    }

    @Test
    void shouldDeleteTheReplicasOfJobsThatTheirOwnerHasRemoved() {
        List<String> ids = writeJobs(Table.JOB_REPLICAS, spillKey("vb", Table.SPILLED_JOBS), 6);
        String own = writeJob(Table.SPILLED_JOBS, GROUP, 1);
        NodeId server = startBesideTaker();

        hint(
                server,
                9,
                hintAbout(Table.SPILLED_JOBS).setThroughRow(2),
                hintAbout(Table.SPILLED_JOBS).addRows(4).addRows(6));
        run();

        assertThat(jobsIn(Table.JOB_REPLICAS)).containsExactly(ids.get(2), ids.get(4));
        assertThat(owned()).containsExactly(own);
    }

    @Test
    void shouldSendStoredHintsOnePageAtATime() {
        writeHints(4);
        NodeId server = startBesideTaker();
        tick();
        assertThat(hintsTo(server))
                .extracting(Hints::getHintsCount, Hints::getThrough)
                .containsExactly(tuple(3, 3L));

        confirmHints(server, 3);
        run();
        assertThat(hintsTo(server))
                .extracting(Hints::getHintsCount, Hints::getThrough)
                .containsExactly(tuple(1, 4L));
        assertThat(disk.rows(Table.HINTS)).extracting(Row::number).containsExactly(4L);

        confirmHints(server, 4);
        tick();
        assertThat(disk.rows(Table.HINTS)).isEmpty();
        assertThat(disk.reads).hasSize(2);
    }

    @Test
    void shouldSendHintsAsSoonAsTheReceiverKnowsThisVolume() {
        writeHints(1);
        start();
        NodeId server = meet("b1", hello("vb").setKnowsYou(false));
        run();
        assertThat(hintsTo(server)).isEmpty();

        greet(server, hello("vb"));
        run();
        assertThat(hintsTo(server)).hasSize(1);
    }

    @Test
    void shouldRepeatHintsThatMayBeLost() {
        writeHints(1);
        NodeId server = startBesideTaker();
        List<Hints> first = hintsTo(server);

        older.onReset(server);
        tick();
        assertThat(hintsTo(server)).hasSize(1).isEqualTo(first);

        remove(server);
        NodeId restarted = meet("b2", hello("vb"));
        run();
        assertThat(hintsTo(restarted)).isEqualTo(first);
    }

    @Test
    void shouldKeepHintsForAServerThatLeavesWhileTheyAreRead() {
        writeHints(1);
        start();
        remove(meet("b1", hello("vb")));
        run();

        NodeId restarted = meet("b2", hello("vb"));
        run();

        assertThat(hintsTo(restarted)).hasSize(1);
    }

    @Test
    void shouldAnnounceItsHintsAboutJobsOfTheReceiverUntilTheyAreApplied() {
        write(Table.HINTS, "vb", 1, taken(Table.SPILLED_JOBS));
        write(Table.HINTS, "vb", 2, hintAbout(Table.SPILLED_JOBS));
        NodeId server = startBesideTaker();
        assertThat(hellosTo(server)).extracting(VolumeHello::getTakenThrough).containsExactly(0L, 1L);

        confirmHints(server, 1);
        tick();
        assertThat(hellosTo(server)).extracting(VolumeHello::getTakenThrough).containsExactly(0L);
    }

    @Test
    void shouldReleaseTheOldReplicasOnlyWhenTheSegmentsAreOnASecondDisk() {
        writeJob(Table.JOBS, GROUP, 1);
        writeJob(Table.SPILLED_JOBS, GROUP, 2);
        write(Table.VOLUMES, "vc", 0, ended(volume("vc", "c"), SECOND));
        start();
        NodeId server = meet("b1", hello("vb"));
        run();
        tick();
        assertThat(owned()).hasSize(2);
        assertThat(hintsTo(server)).isEmpty();
        assertThat(disk.rows(Table.HINTS)).extracting(Row::key).containsExactly("vb");

        standby.join(Rank.SERVER_WITH_DISK);
        run();
        tick();

        assertThat(hintsTo(server))
                .flatExtracting(Hints::getHintsList)
                .containsExactly(hintAbout(Table.SPILLED_JOBS)
                        .setThroughRow(Long.MAX_VALUE)
                        .build());
    }

    @Test
    void shouldNotOverwriteAHintWhoseNumberIsAheadOfTheClock() {
        long ahead = clock.next() + ns(DAY);
        write(Table.HINTS, "vb", ahead, taken(Table.SPILLED_JOBS));
        writeJob(Table.SPILLED_JOBS, GROUP, 1);
        start();
        meet("b1", hello("vb"));
        run();

        assertThat(disk.rows(Table.HINTS)).extracting(Row::number).containsExactly(ahead, ahead + 1);
    }

    @Test
    void shouldKeepHintsForAnAbsentVolumeUntilItIsReplaced() {
        writeHints(1);
        start();
        runAfter(DAY);
        tick();
        assertThat(disk.rows(Table.HINTS)).hasSize(1);

        meet("b1", hello("new"));
        tick();
        assertThat(disk.rows(Table.HINTS)).isEmpty();
        assertThat(disk.rows(Table.VOLUMES)).extracting(Row::key).containsExactly("");
    }
}
