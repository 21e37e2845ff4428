package io.nexusd.core.jobs.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This node as the standby of a server of release 0.5, with the copies on its disk. */
class StoredCopiesTest extends CompatFixture {
    private final JobCopy first = job();
    private final JobCopy second = job();
    private NodeId owner;

    @BeforeEach
    void meetOwner() {
        start();
        owner = meet("b1", hello("vb"));
    }

    private Wire.Verdict store(Wire.Copy.Builder note, JobCopy... jobs) {
        return copy(owner, note.setVolume("vb"), jobs);
    }

    private Wire.Copy.Builder spilling(Wire.Copy.Builder note, JobCopy... jobs) {
        for (int i = 0; i < jobs.length; i++) {
            note.addSpilledTables(Table.SPILLED_JOBS.id()).addSpilledRows(10 + i);
        }
        return note.setSpilled(JobCodec.encode(List.of(jobs), nowNs));
    }

    /** Both nodes lose power, and the owner never returns. */
    private CompatFixture survivor() {
        CompatFixture next = restart();
        next.runAfter(rules.holderWaitMs);
        return next;
    }

    private StoredReplicas head() {
        assertThat(disk.rows(Table.REPLICA_OWNERS)).hasSize(1);
        return RowStates.parse(disk.rows(Table.REPLICA_OWNERS).get(0), StoredReplicas.parser());
    }

    @Test
    void shouldKeepJobsAndIdsThroughAPowerLossOfBothNodes() {
        JobCopy spilled = job(GROUP, JobStatus.due(2, 0, "oops", nowNs));
        IdTable.Entry early = id(1, HOUR);
        IdTable.Entry late = id(2, HOUR);
        assertThat(store(snapshot(1).addIds(encode(early)), first).getStored()).isTrue();
        assertThat(store(spilling(next(2), spilled).addIds(encode(late)), second)
                        .getStored())
                .isTrue();

        CompatFixture next = survivor();

        assertThat(next.owned()).isEqualTo(idsOf(first, second, spilled));
        assertThat(next.ownedJobs()).last().extracting(JobCopy::status).isEqualTo(spilled.status());
        assertThat(List.of(early, late)).allMatch(next::remembers);
    }

    @Test
    void shouldStoreEndsAndRetriesEvenOnAFullDisk() {
        store(snapshot(1), first, second);
        disk.full.add("");

        store(next(2).addAllOutcomes(done(first, job()))
                .addAllOutcomes(outcomes(Result.RETURNED, JobStatus.due(3, 0, "", nowNs), second)));

        assertThat(survivor().ownedJobs())
                .extracting(JobCopy::id, JobCopy::deliveries)
                .containsExactly(tuple(second.id(), 3));
    }

    @Test
    void shouldStoreASpilledJobUnderTheRowThatHintsName() {
        store(spilling(snapshot(1), first, second));

        hint(owner, 1, hintAbout(Table.SPILLED_JOBS).addRows(10));

        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(idsOf(second));
    }

    @Test
    void shouldSendTheReceiptBeforeTheCommitAndTheVerdictAfterIt() {
        receive(owner, Note.newBuilder().setCopy(snapshot(1).setVolume("vb").setReceipt(5)), first);
        assertThat(verdictsTo(owner))
                .containsExactly(Wire.Verdict.newBuilder().setReceipt(5).build());

        settle();
        assertThat(verdictsTo(owner))
                .containsExactly(Wire.Verdict.newBuilder()
                        .setSerial(1)
                        .setAccepted(true)
                        .setStored(true)
                        .build());
    }

    @Test
    void shouldNeitherAcknowledgeNorStoreADeclinedNote() {
        Wire.Verdict verdict = store(spilling(next(7), second).setReceipt(5), first);

        assertThat(verdict).isEqualTo(Wire.Verdict.newBuilder().setSerial(7).build());
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEmpty();
    }

    @Test
    void shouldNotCallCopiesStoredIfTheirCommitFails() {
        receive(owner, Note.newBuilder().setCopy(snapshot(1).setVolume("vb")), first);
        disk.setFailing(true);
        settle();

        assertThat(verdictsTo(owner))
                .containsExactly(
                        Wire.Verdict.newBuilder().setSerial(1).setAccepted(true).build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"vb", "vc"})
    void shouldStoreCopiesOnlyWhenTheirOwnerHasNamedItsVolume(String volume) {
        NodeId other = oldServer("c1");
        assertThat(copy(other, snapshot(1).setVolume(volume), first).getStored())
                .isFalse();
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEmpty();

        greet(other, hello(volume));
        assertThat(copy(other, next(2).setVolume(volume), second).getStored()).isTrue();
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(idsOf(first, second));
    }

    @Test
    void shouldCatchUpWhenAFullDiskHasRoomAgain() {
        IdTable.Entry id = id(1, HOUR);
        store(snapshot(1).setStoredThrough(1), first);
        assertThat(head()).isEqualTo(replicasOf("b1", "vb").setThrough(1).build());
        disk.full.add("");

        Wire.Verdict verdict = store(
                next(2).setStoredThrough(2)
                        .addIds(encode(id))
                        .setTakeovers(Wire.Takeovers.newBuilder().putThroughByOwner("x1", 4)),
                second);
        assertThat(verdict.getAccepted()).isTrue();
        assertThat(verdict.getStored()).isFalse();
        assertThat(disk.rows(Table.JOB_REPLICAS)).hasSize(1);
        assertThat(head().getThrough()).as("covers no job without a row").isLessThan(2);

        disk.full.clear();
        assertThat(store(next(3)).getStored()).isTrue();
        assertThat(head())
                .isEqualTo(replicasOf("b1", "vb")
                        .setThrough(2)
                        .setHasKeys(true)
                        .putTakeovers("x1", 4)
                        .build());
        CompatFixture next = survivor();
        assertThat(next.owned()).isEqualTo(idsOf(first, second));
        assertThat(next.remembers(id)).isTrue();
    }

    @Test
    void shouldSpillOntoAFullDiskOnlyInThePlaceOfACopy() {
        store(snapshot(1), first);
        disk.full.add("");

        assertThat(store(spilling(next(2), first, second)).getStored()).isFalse();
        store(next(3).addAllOutcomes(done(first)));

        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(idsOf(first));
    }

    @Test
    void shouldWriteOneRowForOneJob() {
        store(snapshot(1).addIds(encode(id(1, HOUR))), first);
        int writes = disk.writes;

        store(next(2), second);

        assertThat(disk.writes).isEqualTo(writes + 1);
        assertThat(older.copyBytes()).isEqualTo(2 * (JOB_BYTES + 64) + IdTable.ENTRY_BYTES);
    }

    @Test
    void shouldNotLetTheRowsOfEndedIdsGrowWithoutBound() {
        store(snapshot(1).addIds(encode(id(1, HOUR))));
        RememberedIds ended = encode(
                LongStream.range(2, 1002).mapToObj(number -> id(number, 0)).toArray(IdTable.Entry[]::new));
        Wire.Copy.Builder note = next(2).addIds(encode(id(2, 0)));
        Stream.generate(() -> ended).limit(100).forEach(note::addIds);
        store(note);
        assertThat(disk.rows(Table.JOB_REPLICAS)).hasSize(102);

        store(next(3).addIds(encode(id(2, 0))));

        assertThat(disk.rows(Table.JOB_REPLICAS)).hasSize(1);
        assertThat(survivor().remembers(id(1, HOUR))).isTrue();
    }

    @Test
    void shouldKeepOnlyTheSpilledRowsOfAnOwnerThatHasAnotherStandby() {
        store(spilling(snapshot(1), second).addIds(encode(id(1, HOUR))), first);

        receive(owner, Note.newBuilder().setDiscard(true));

        assertThat(disk.rows(Table.JOB_REPLICAS))
                .extracting(Row::key)
                .containsExactly(spillKey("vb", Table.SPILLED_JOBS));
        assertThat(disk.rows(Table.REPLICA_OWNERS)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void shouldYieldOnlyToAStandbyThatHasADiskToo(boolean isStoredThere, int left) {
        store(snapshot(1), first);

        receive(
                oldServer("c1"),
                Note.newBuilder()
                        .setTakeovers(Wire.Takeovers.newBuilder()
                                .setDrained("b1")
                                .setReplicatedThrough(2)
                                .setStored(isStoredThere)));

        assertThat(jobsIn(Table.JOB_REPLICAS)).hasSize(left);
    }

    @Test
    void shouldDeleteTheCopiesOfADeadOwnerOnlyWhenTheyAreInSegments() {
        store(snapshot(1).setStoredThrough(9), first);

        remove(owner);
        assertThat(jobsIn(Table.JOB_REPLICAS)).isEqualTo(idsOf(first));
        run();

        assertThat(jobsIn(Table.JOB_REPLICAS)).isEmpty();
        assertThat(inSegments()).isEqualTo(idsOf(first));
        CompatFixture next = restart();
        assertThat(next.askAbout(next.oldServer("b2"), "b1").getThrough()).isEqualTo(9);
    }

    @Test
    void shouldAdoptTheSpilledJobsOfADeadOwnerAfterTheWait() {
        store(spilling(snapshot(1), first));
        tick();

        remove(owner);

        assertAfter(rules.holderWaitMs, () -> {
            tick();
            return owned().equals(idsOf(first));
        });
    }

    @Test
    void shouldClaimNoRowOfAnOwnerWhileItsOwnDiskFails() {
        store(snapshot(1).setStoredThrough(9), first);
        disk.setFailing(true);

        assertThat(askAbout(oldServer("b2"), "b1").getThrough()).isZero();
    }

    @Test
    void shouldNotReviveWithdrawnIdsAfterAPowerLoss() {
        IdTable.Entry withdrawn = id(1, HOUR);
        IdTable.Entry omitted = id(2, HOUR);
        IdTable.Entry kept = id(3, HOUR);
        store(snapshot(1).addIds(encode(withdrawn, omitted, kept)));

        store(snapshot(5).addIds(encode(withdrawn, kept)));
        store(next(9).addIds(encode(id(1, 0))));

        assertThat(List.of(withdrawn, omitted, kept))
                .filteredOn(survivor()::remembers)
                .containsExactly(kept);
    }
}
