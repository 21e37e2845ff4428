package io.nexusd.core.jobs.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.RecordedEffects.Moved;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This node as the standby of an older owner, with the copies in memory. */
class StandbyCopiesTest extends CompatFixture {
    private final JobCopy first = job();
    private final JobCopy second = job();
    private final JobCopy third = job();
    private NodeId owner;

    @BeforeEach
    void meetOwner() {
        become(Rank.SERVER);
        owner = member("b1", RELEASE_0_5, Rank.SERVER);
    }

    private List<String> inherited() {
        remove(owner);
        return owned();
    }

    private void tell(Wire.Takeovers.Builder note) {
        receive(new NodeId("c1"), Note.newBuilder().setTakeovers(note));
    }

    private boolean takeOver(long serial) {
        receive(owner, Note.newBuilder().setTakeOver(serial));
        settle();
        List<Note> answers = notesTo(owner, Note::hasTookOver);
        assertThat(answers).extracting(note -> note.getTookOver().getSerial()).containsExactly(serial);
        return answers.get(0).getTookOver().getAccepted();
    }

    @Test
    void shouldRunTheOpenJobsOfAnOwnerOnlyAfterItsDeath() {
        assertThat(copy(owner, snapshot(1), first, second).getAccepted()).isTrue();
        assertThat(copy(owner, next(2).addAllOutcomes(done(second)), third).getAccepted())
                .isTrue();
        assertThat(owned()).isEmpty();

        assertThat(inherited()).isEqualTo(idsOf(first, third));
        assertThat(store.all()).extracting(Job::state).containsOnly(Job.State.UNCERTAIN);
        assertThat(effects.moves).containsExactly(new Moved(Move.TAKEN_OVER, "b", 2));
        assertThat(older.copyBytes()).isZero();
    }

    @Test
    void shouldInheritTheLastStatusOfAJob() {
        JobStatus retried = JobStatus.due(2, MINUTE, "oops", nowNs);
        copy(owner, snapshot(1), first);
        copy(owner, next(2).addAllOutcomes(outcomes(Result.RETURNED, retried, first, second)));
        assertThat(older.copyBytes()).isEqualTo(JOB_BYTES + 3 * "oops".length());

        assertThat(inherited()).isEqualTo(idsOf(first));
        assertThat(store.get(first.id()).status()).isEqualTo(retried);
    }

    @Test
    void shouldDeclineJobsAfterAGapButApplyTheEnds() {
        copy(owner, snapshot(1), first, second);

        assertThat(copy(owner, next(3).addAllOutcomes(done(first)), third).getAccepted())
                .isFalse();

        assertThat(inherited()).isEqualTo(idsOf(second));
    }

    @Test
    void shouldDeclineASequenceWithoutItsBeginning() {
        assertThat(copy(owner, next(1), first).getAccepted()).isFalse();
        assertThat(inherited()).isEmpty();
    }

    @Test
    void shouldDeclineOnlyNewJobsWithoutRoom() {
        older.setRoom(bytes(2) - 1, bytes(10));
        assertThat(copy(owner, snapshot(1), first, second).getAccepted()).isFalse();
        older.setRoom(bytes(2), 0);
        assertThat(copy(owner, snapshot(2), first, second).getAccepted()).isTrue();
        older.setRoom(-1, 0);
        assertThat(copy(owner, snapshot(3), first, second).getAccepted()).isTrue();

        assertThat(older.copyBytes()).isEqualTo(bytes(2));
    }

    @Test
    void shouldKeepEarlierCopiesDuringANewSnapshot() {
        copy(owner, snapshot(1), first, second);
        copy(owner, next(5).setFirst(true), third);

        assertThat(inherited()).isEqualTo(idsOf(first, second, third));
    }

    @Test
    void shouldDropTheCopiesThatACompleteSnapshotLacks() {
        copy(owner, snapshot(1), first, second);
        copy(owner, next(5).setFirst(true), second);
        copy(owner, next(6).setComplete(true), third);

        assertThat(older.copyBytes()).isEqualTo(bytes(2));
        assertThat(inherited()).isEqualTo(idsOf(second, third));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepEitherAJobOrItsSuccessor(boolean hasRoom) {
        copy(owner, snapshot(1), first);
        older.setRoom(hasRoom ? JOB_BYTES : 0, 0);

        copy(owner, next(2).addAllReplaced(done(first)), second);

        assertThat(inherited()).isEqualTo(idsOf(hasRoom ? second : first));
    }

    @Test
    void shouldForgetTheCopiesOfAnOwnerThatHasAnotherStandby() {
        copy(owner, snapshot(1), first);

        receive(owner, Note.newBuilder().setDiscard(true));

        assertThat(inherited()).isEmpty();
    }

    @Test
    void shouldKeepNothingForANodeThatIsNoMember() {
        remove(owner);

        receive(owner, Note.newBuilder().setCopy(snapshot(1)), first);

        assertThat(older.copyBytes()).isZero();
    }

    @Test
    void shouldInheritTheIdsThatHaveNotEnded() {
        IdTable.Entry brief = id(1, SECOND);
        IdTable.Entry lasting = id(2, MINUTE);
        copy(owner, snapshot(1).addIds(encode(brief, lasting)), first);
        assertThat(older.copyBytes()).isEqualTo(JOB_BYTES + 2 * IdTable.ENTRY_BYTES);

        pass(SECOND);
        tick();
        assertThat(older.copyBytes()).isEqualTo(JOB_BYTES + IdTable.ENTRY_BYTES);

        remove(owner);
        assertThat(remembers(brief)).isFalse();
        assertThat(remembers(lasting)).isTrue();
    }

    @Test
    void shouldNotReplaceAnIdByAnEarlierOne() {
        IdTable.Entry later = store.ids().put(id(1, HOUR));
        copy(owner, snapshot(1).addIds(encode(id(1, MINUTE))));

        remove(owner);

        assertThat(store.ids().get("w", later.digest())).isEqualTo(later);
    }

    @Test
    void shouldNameTheOwnersWhoseKeysItHasCopiesOf() {
        NodeId withIds = member("c1", RELEASE_0_5, Rank.SERVER);
        NodeId withOrder = member("d1", RELEASE_0_5, Rank.SERVER);
        assertThat(older.replicatedOwners()).isEmpty();

        copy(owner, snapshot(1), first);
        copy(withIds, snapshot(1).addIds(encode(id(1, MINUTE))), second);
        copy(withOrder, snapshot(1), ordered("k"), third);

        assertThat(older.replicatedOwners()).containsExactly(withIds, withOrder);
    }

    @Test
    void shouldKnowWhichSubmissionsAnOwnerHasTaken() {
        UUID sidecar = new UUID(3, 4);
        copy(owner, snapshot(1).addIds(encode(new IdTable.Entry(IdTable.MARKS, sidecar, 7, 0, nowNs + ns(MINUTE)))));

        assertThat(older.hasMark(sidecar, 7)).isTrue();
        assertThat(older.hasMark(sidecar, 8)).isFalse();
        assertThat(older.hasMark(new UUID(3, 5), 1)).isFalse();
        assertThat(older.replicatedOwners()).isEmpty();
    }

    @Test
    void shouldTakeOverOnlySilentOwnersAtTheEndOfItsDrain() {
        copy(owner, snapshot(1), first);
        copy(member("c1", RELEASE_0_5, Rank.SERVER), snapshot(1), second);
        TestPeers.setLinked(peers, owner, false);

        older.onDrainEnding();

        assertThat(owned()).isEqualTo(idsOf(first));
    }

    @Test
    void shouldTakeAllJobsOfRelease02OnlyIfItHasEveryCopy() {
        assertThat(takeOver(1)).isFalse();
        copy(owner, snapshot(1), first);
        assertThat(takeOver(2)).isFalse();
        assertThat(owned()).isEmpty();

        assertThat(takeOver(1)).isTrue();
        assertThat(owned()).isEqualTo(idsOf(first));
    }

    @Test
    void shouldTakeNoJobsOfRelease02DuringItsOwnDrain() {
        copy(owner, snapshot(1), first);
        peers.onDraining(SELF);

        assertThat(takeOver(1)).isFalse();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldDropTheCopiesOfJobsThatHaveAnotherOwner() {
        copy(owner, snapshot(1), first, second);

        tell(Wire.Takeovers.newBuilder().setDrained("x1").addAllHanded(done(second)));
        tell(Wire.Takeovers.newBuilder().setDrained("b1").addAllHanded(done(first)));

        assertThat(inherited()).isEqualTo(idsOf(second));
    }

    @ParameterizedTest
    @CsvSource({"5, 6, 0", "5, 5, 1", "0, 6, 1"})
    void shouldLeaveTheJobsToAStandbyWithLaterCopies(long serial, long serialThere, int inherited) {
        copy(owner, snapshot(serial), first);

        tell(Wire.Takeovers.newBuilder().setDrained("b1").setReplicatedThrough(serialThere));

        assertThat(inherited()).hasSize(inherited);
    }

    @Test
    void shouldTakeOverWhenTheNextProcessOfAnOwnerAsks() {
        copy(
                owner,
                snapshot(1)
                        .setStoredThrough(9)
                        .setTakeovers(Wire.Takeovers.newBuilder().putThroughByOwner("x1", 4)),
                first);
        copy(owner, next(2), second);
        NodeId restarted = member("b2", RELEASE_0_5, Rank.SERVER);

        assertThat(askAbout(restarted, "b0", "b1").getThrough()).isEqualTo(9);
        assertThat(owned()).isEqualTo(idsOf(first, second));
        assertThat(askAbout(restarted, "x1").getThrough()).isEqualTo(4);
        assertThat(askAbout(restarted, "y1").getThrough()).isZero();
    }

    @Test
    void shouldLeaveItsRowsToAnOldServerWhoseDiskIsSaferThanThisMemory() {
        copy(owner, snapshot(1).setStoredThrough(9), first);

        assertThat(askAbout(oldServer("b2"), "b1").getThrough()).isZero();
        assertThat(askAbout(newServer("b3"), "b1").getThrough()).isEqualTo(9);
    }

    @Test
    void shouldPassOnTheHighestTakeoverThatItWasTold() {
        String process = "p".repeat(NodeId.MAX_LENGTH);
        tell(Wire.Takeovers.newBuilder()
                .putThroughByOwner(process, 5)
                .putThroughByOwner("own-" + process.substring(4), 8));
        tell(Wire.Takeovers.newBuilder().putThroughByOwner(process, 3).putThroughByOwner("x1", 0));

        assertThat(askAbout(owner, process))
                .extracting(Wire.Succeeded::getThrough, Wire.Succeeded::getOwnThrough)
                .containsExactly(5L, 8L);
        assertThat(older.copyBytes()).isEqualTo(2 * 160);
    }

    /** The retry of a failed publish would otherwise count as a duplicate of a job that does not exist. */
    @Test
    void shouldForgetAWithdrawnIdWithItsJobEvenIfItDeclinesTheNote() {
        IdTable.Entry withdrawn = id(1, MINUTE);
        IdTable.Entry declined = id(2, MINUTE);
        IdTable.Entry repeated = id(3, MINUTE);
        copy(owner, snapshot(1).addIds(encode(withdrawn, repeated)), first);
        older.setRoom(0, 0);

        copy(owner, next(2).addAllOutcomes(done(first)).addIds(encode(id(1, 0), declined, repeated)), second);

        assertThat(inherited()).isEmpty();
        assertThat(List.of(withdrawn, declined, repeated))
                .filteredOn(this::remembers)
                .containsExactly(repeated);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldForgetTheIdsThatASnapshotLacksWhenItIsComplete(boolean isComplete) {
        IdTable.Entry withdrawn = id(1, MINUTE);
        IdTable.Entry repeated = id(2, MINUTE);
        copy(owner, snapshot(1).addIds(encode(withdrawn, repeated)), first, second);

        copy(owner, next(5).setFirst(true).addIds(encode(repeated)));
        copy(owner, next(6).setComplete(isComplete), second);
        remove(owner);

        assertThat(remembers(withdrawn)).isEqualTo(!isComplete);
        assertThat(remembers(repeated)).isTrue();
    }
}
