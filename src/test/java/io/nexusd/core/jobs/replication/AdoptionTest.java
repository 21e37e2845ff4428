package io.nexusd.core.jobs.replication;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Handed;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdoptionTest extends DispatchFixture {
    private static final long PLENTY = 1L << 40;
    private final JobCopy job = job();

    private Wire.Verdict copy(NodeId owner, Copy.Builder note, JobCopy... jobs) {
        adoption.onCopy(
                owner, note.setSerial(1).setFirst(true).setComplete(true).build(), List.of(jobs), bytes(4), PLENTY);
        disk.answer();
        return lastTo(owner).getCopied();
    }

    private boolean copy(NodeId owner, JobCopy... jobs) {
        return copy(owner, Copy.newBuilder().setStoredThrough(7), jobs).getAccepted();
    }

    private Wire.Verdict hand(Handed.Builder parcel, long roomBytes, JobCopy... jobs) {
        adoption.onHanded(peer, parcel.build(), List.of(jobs), roomBytes);
        return tookOver();
    }

    private Wire.Verdict tookOver() {
        disk.answer();
        Note answer = lastTo(peer);
        assertThat(answer.hasTookOver()).isTrue();
        return answer.getTookOver();
    }

    private boolean takes(long roomBytes, JobCopy... jobs) {
        return hand(Handed.newBuilder(), roomBytes, jobs).getAccepted();
    }

    private void askAboutPeer(NodeId successor) {
        adoption.onReturned(
                successor,
                Note.newBuilder()
                        .setReturned(Wire.Returned.newBuilder().addOwners("peer"))
                        .build());
        disk.answer();
    }

    private RememberedIds ids(int count) {
        return IdTable.encode(
                "w", IntStream.range(0, count).mapToObj(i -> id(i, HOUR)).toList(), 0, nowNs);
    }

    private List<Boolean> takesKeys(KeyParcel.Builder parcel, long roomBytes) {
        List<Boolean> replies = new ArrayList<>();
        adoption.onKeys(peer, parcel.setIds(ids(3)).build(), List.of(job), roomBytes, replies::add);
        disk.answer();
        return replies;
    }

    @Test
    void shouldKeepTwoAndAQuarterBacklogsBesidesIds() {
        copy(peer, Copy.newBuilder().addIds(ids(3)), large(9));
        assertThat(copy(server("b"), job())).isTrue();
        assertThat(copy(server("c"), job())).isFalse();
        assertThat(adoption.copiedIds("w", id(1, 0).digest())).hasSize(1);
        pass(HOUR);
        adoption.tick(rules.backlogBytes);
        assertThat(adoption.copyBytes()).isEqualTo(bytes(10));
    }

    @Test
    void shouldKeepSubmittedJobsBeyondASmallBacklog() {
        copy(peer, large(10));
        NodeId owner = server("b");

        assertThat(copy(owner, job())).isFalse();
        assertThat(copy(owner, Copy.newBuilder().setReceipt(1), job()).getAccepted())
                .isTrue();
        assertThat(copy(owner, job())).isTrue();
        adoption.onDiscard(peer);
        copy(peer, large(10));
        assertThat(copy(owner, job())).isFalse();
    }

    @Test
    void shouldNeedAnotherStandbyUnlessItsDiskIsTheOnlyOther() {
        copy(peer);
        assertThat(adoption.keepsNeededCopies(owner -> true)).isFalse();
        copy(peer, job);
        assertThat(adoption.keepsNeededCopies(owner -> false)).isTrue();
        assertThat(copy(peer, Copy.newBuilder().setVolume("v"), job).getStored())
                .isTrue();
        assertThat(adoption.keepsNeededCopies(owner -> false)).isFalse();
        assertThat(adoption.keepsNeededCopies(owner -> true)).isTrue();
        TestPeers.setLinked(peers, peer, false);
        assertThat(adoption.keepsNeededCopies(owner -> false)).isTrue();
    }

    @Test
    void shouldSendAReceiptBeforeTheCommit() {
        disk.hangs = true;
        assertThat(copy(peer, Copy.newBuilder().setVolume("v").setReceipt(9), job)
                        .getReceipt())
                .isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({"DEAD, 1", "REPLACED, 1", "LEFT, 1", "DISMISSED, 0"})
    void shouldAdoptTheJobsOfAnOwnerThatHasEnded(RemovalReason reason, int adopted) {
        copy(peer, job);
        assertThat(adoption.hasCopy(job.id())).isTrue();
        assertThat(adoption.hasCopy(job().id())).isFalse();
        adoption.onDown(peer, reason);
        assertThat(store.all()).hasSize(adopted);
        assertThat(sentTo(SELF)).hasSize(adopted);
        assertThat(adoption.hasAdopted(peer)).isEqualTo(adopted == 1);
        assertThat(adoption.copyBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveKeylessJobsBackToAnOwnerThatIsAlive(boolean staysStandby) {
        JobCopy keyed = job(DEDUP_ID, "1");
        copy(peer, job, keyed);
        adoption.onDown(peer, RemovalReason.DEAD);
        if (staysStandby) {
            copy(peer, job);
        } else {
            adoption.onDiscard(peer);
        }
        assertThat(store.all()).map(kept -> kept.id).containsExactly(keyed.id());
        assertThat(disk.rows(Table.TAKEOVERS)).isEmpty();
    }

    @Test
    void shouldAdoptEarlyInADrain() {
        NodeId silent = server("silent");
        List.of(peer, silent, server("alive")).forEach(owner -> copy(owner, job()));
        TestPeers.refuse(peers, peer);
        TestPeers.setLinked(peers, silent, false);
        adoption.adoptFromEnded();
        assertThat(store.all()).isEmpty();
        peers.onDraining(SELF);
        adoption.adoptFromEnded();
        assertThat(store.all()).hasSize(1);
        adoption.adoptFromSilent();
        assertThat(store.all()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"7, true, 0", "7, false, 1", "0, true, 1"})
    void shouldLeaveStoredJobsToTheirDrainedOwnerWhileDrainingItself(long through, boolean isDraining, int adopted) {
        copy(peer, Copy.newBuilder().setStoredThrough(through), job);
        peers.onDraining(peer);
        peers.onDraining(isDraining ? SELF : peer);
        adoption.onDown(peer, RemovalReason.LEFT);
        assertThat(store.all()).hasSize(adopted);
        assertThat(adoption.copyBytes()).isZero();
    }

    @Test
    void shouldReportATakeoverOnlyOnceItIsCommitted() {
        NodeId successor = server("next");
        askAboutPeer(successor);
        copy(peer, job);
        disk.setFailing(true);
        askAboutPeer(successor);
        disk.setFailing(false);
        askAboutPeer(successor);
        assertThat(sentTo(successor))
                .filteredOn(Note::hasSucceeded)
                .map(note -> note.getSucceeded().getThrough())
                .containsExactly(0L, 0L, 7L);
        adoption.onDiscard(peer);
        assertThat(store.all()).hasSize(1);
    }

    @Test
    void shouldReportATakeoverToAHigherRankOnceTheJobsHaveMovedUp() {
        copy(peer, job);
        NodeId above = TestPeers.add(peers, "disk", Rank.SERVER_WITH_DISK);
        askAboutPeer(above);
        adoption.passOnTakeovers();
        assertThat(sentTo(above)).noneMatch(Note::hasSucceeded);
        store.transfer(store.get(job.id()));
        adoption.passOnTakeovers();
        adoption.passOnTakeovers();
        assertThat(sentTo(above))
                .map(Note::getKindCase)
                .containsExactly(Note.KindCase.SUCCEEDED, Note.KindCase.TAKEOVERS);
    }

    @Test
    void shouldLeaveItsTakeoversToAnHeirWithADisk() {
        peers.onDraining(SELF);
        adoption.passOnTakeovers();
        takeovers.add(peer, 7);
        disk.isOn = false;
        adoption.passOnTakeovers();
        assertThat(sentTo(peer)).isEmpty();
        disk.isOn = true;
        adoption.passOnTakeovers();
        Takeovers ofHeir = new Takeovers(disk);
        ofHeir.addAll(lastTo(peer).getTakeovers());
        assertThat(ofHeir.through(List.of(peer))).isEqualTo(7);
        adoption.passOnTakeovers();
        assertThat(sentTo(peer)).isEmpty();

        takeovers.add(new NodeId("later"), 3);
        adoption.passOnTakeovers();
        assertThat(lastTo(peer).getTakeovers().getThroughByOwnerMap()).containsEntry("later", 3L);
    }

    @Test
    void shouldRememberTheLatestTakeovers() {
        takeovers.add(peer, 0);
        assertThat(disk.writes).isOne();
        IntStream.rangeClosed(0, 1024).forEach(i -> takeovers.add(new NodeId("n" + i), 1));
        assertThat(disk.rows(Table.TAKEOVERS)).map(Row::key).hasSize(1024).doesNotContain("n0");
    }

    @Test
    void shouldNeedRoomOnlyForUnknownJobs() {
        assertThat(takes(JOB_BYTES - 1, job())).isFalse();
        assertThat(takes(JOB_BYTES, job())).isTrue();
        copy(peer, job);
        assertThat(takes(-1, job)).isTrue();
        assertThat(adoption.copyBytes()).isZero();
        assertThat(takes(-1, new JobCopy(GROUP, job.message(), failed()))).isTrue();
        assertThat(store.failed(GROUP)).isOne();
    }

    @Test
    void shouldEvictNoReplicasOfAnotherDrainingNode() {
        NodeId draining = server("draining");
        copy(draining, job, job(), job());
        peers.onDraining(draining);

        assertThat(takes(0, large(2))).isFalse();
        assertThat(adoption.copyBytes()).isEqualTo(bytes(3));
    }

    @Test
    void shouldEvictTheFewestReplicasFirstButNotThoseOfTheSender() {
        NodeId many = server("many");
        NodeId few = server("few");
        copy(many, job, job(), job());
        copy(few, job());
        copy(peer, job());
        assertThat(takes(0, large(6))).isFalse();
        assertThat(takesInPlaceOf(few, bytes(1), large(2))).isTrue();
        assertThat(sentTo(many)).isEmpty();
        assertThat(takesInPlaceOf(many, 0, large(2))).isTrue();
        assertThat(adoption.hasCopy(job.id())).isTrue();
        assertThat(takes(0, large(2))).isFalse();
        assertThat(adoption.copyBytes()).isEqualTo(bytes(2));
    }

    private boolean takesInPlaceOf(NodeId owner, long roomBytes, JobCopy handed) {
        adoption.onHanded(peer, Handed.getDefaultInstance(), List.of(handed), roomBytes);
        disk.answer();
        assertThat(sentTo(peer)).noneMatch(Note::hasTookOver);
        adoption.onCounted(owner, lastTo(owner).getCensus().getId());
        assertThat(lastTo(owner).getCopied().getAccepted()).isFalse();
        return tookOver().getAccepted();
    }

    @ParameterizedTest(name = "they are a surplus: {0}")
    @ValueSource(booleans = {true, false})
    void shouldEvictTheReplicasOfAnotherOwnerIfTheFirstIsSilent(boolean isSurplus) {
        NodeId silent = server("silent");
        copy(silent, job);
        copy(server("other"), job(), job());
        adoption.onHanded(peer, Handed.newBuilder().setSurplus(isSurplus).build(), List.of(job()), 0);

        TestPeers.setLinked(peers, silent, false);
        adoption.tick(PLENTY);
        adoption.onCounted(new NodeId("other"), Evictions.QUESTION_ID);

        assertThat(tookOver().getAccepted()).isTrue();
        assertThat(adoption.hasCopy(job.id())).isTrue();
        assertThat(adoption.copyBytes()).isEqualTo(bytes(2));
    }

    @Test
    void shouldDeclineAJobThatItIsSendingItself() {
        store.send(admit(job));
        assertThat(takes(PLENTY, job)).isFalse();
    }

    @Test
    void shouldDeclineJobsThatItCannotKeep() {
        disk.full.add(GROUP);
        assertThat(hand(Handed.newBuilder().setToDisk(true), PLENTY, job).getAccepted())
                .isFalse();
        disk.setFailing(true);
        assertThat(takes(PLENTY, job)).isFalse();
        disk.setFailing(false);
        peers.onDraining(SELF);
        assertThat(takes(PLENTY, job)).isFalse();
        assertThat(store.all()).isEmpty();
    }

    @Test
    void shouldKeepNothingForAnEqualAsASidecarOfServers() {
        becomeSidecar();
        server("above");
        assertThat(copy(peer, job)).isFalse();
        assertThat(takes(PLENTY, job)).isFalse();
    }

    @Test
    void shouldSpillHandedJobsBeyondTheBacklogExceptLeasedOnes() {
        admit(63, GROUP);
        assertThat(hand(Handed.newBuilder().setToDisk(true), 0, job, job(), job(), job(GROUP, lease(1, 5)))
                        .getOwnedBytes())
                .isEqualTo(bytes(67));
        assertThat(store.spilled()).isEqualTo(2);
    }

    @Test
    void shouldSpillHandedDelayedJobsBeyondTheirShare() {
        admit(49, GROUP, delayed(HOUR));
        admit(20, GROUP);
        takes(PLENTY, job, job(GROUP, delayed(HOUR)));
        assertThat(store.spilled(Table.DELAYED_JOBS, GROUP)).isOne();
        assertThat(store.get(job.id())).isNotNull();
    }

    @Test
    void shouldSpillStoredReplicasWhenMemoryIsShort() {
        admit(64, GROUP);
        effects.memoryBytes = bytes(80);
        adoption.adoptStored(List.of(job));
        adoption.adoptStored(List.of(job()));
        assertThat(store.spilled()).isOne();
        assertThat(store.get(job.id()).state()).isEqualTo(State.UNCERTAIN);
    }

    @Test
    void shouldAwaitTheClaimsOfStoredOrderedJobsWhileAnyMemoryIsLeft() {
        admit(64, GROUP);
        JobCopy first = ordered("k");
        JobCopy second = ordered("l");
        effects.memoryBytes = store.memory() + Job.bytes(first.message());

        adoption.adoptStored(List.of(first, second));

        assertThat(store.get(first.id()).state()).isEqualTo(State.UNCERTAIN);
        assertThat(store.get(second.id()).state())
                .as("one that must be free to spill")
                .isEqualTo(State.BLOCKED);
    }

    @Test
    void shouldNotWaitForALaggingStandbyWhileTheSenderDrains() {
        standby.lags = true;
        assertThat(takesKeys(KeyParcel.newBuilder(), PLENTY)).isEmpty();
        peers.onDraining(peer);
        assertThat(takesKeys(KeyParcel.newBuilder(), PLENTY)).containsExactly(true);
    }

    @Test
    void shouldTakeKeysIfThoseWithoutReplicasFit() {
        copy(peer, Copy.newBuilder().addIds(ids(1)));
        TestPeers.setLinked(peers, peer, false);
        disk.isOn = false;
        assertThat(takesKeys(KeyParcel.newBuilder().setToDisk(true), PLENTY)).containsExactly(false);
        assertThat(takesKeys(KeyParcel.newBuilder(), JOB_BYTES + 255)).containsExactly(false);
        assertThat(takesKeys(KeyParcel.newBuilder(), JOB_BYTES + 256)).containsExactly(true);
        assertThat(store.memory()).isEqualTo(JOB_BYTES + 3 * 128);
    }

    @Test
    void shouldTakeOverFromRelease02OnlyWithAllItsNotes() {
        copy(peer, job);
        adoption.onTakeOver(peer, 2);
        assertThat(tookOver().getAccepted()).isFalse();
        adoption.onTakeOver(peer, 1);
        assertThat(tookOver().getOwnedBytes()).isEqualTo(JOB_BYTES);
    }

    @Test
    void shouldAnswerTheLastAttemptOfADrainWithoutAwaitingItsStandby() {
        standby.lags = true;

        assertThat(hand(Handed.newBuilder().setUrgent(true), PLENTY, job()).getAccepted())
                .isTrue();
    }

    @Test
    void shouldMergeJobsThatItHasAlthoughItsDiskIsFull() {
        JobCopy known = job();
        admit(known);
        disk.full.add(GROUP);

        assertThat(hand(Handed.newBuilder().setToDisk(true), PLENTY, known).getAccepted())
                .isTrue();
        assertThat(hand(Handed.newBuilder().setToDisk(true), PLENTY, known, job())
                        .getAccepted())
                .isFalse();
    }

    @Test
    void shouldAnswerEarlierParcelsOnceWhenTheirSenderIsOutOfTime() {
        standby.lags = true;
        adoption.onHanded(peer, Handed.newBuilder().setSerial(7).build(), List.of(job()), PLENTY);
        disk.answer();
        assertThat(sentTo(peer)).noneMatch(Note::hasTookOver);

        for (int i = 0; i < 2; i++) {
            adoption.onHanded(peer, Handed.newBuilder().setUrgent(true).build(), List.of(), PLENTY);
            disk.answer();
        }

        assertThat(sentTo(peer))
                .filteredOn(note -> note.getTookOver().getAccepted())
                .map(note -> note.getTookOver().getSerial())
                .containsExactly(7L, 0L, 0L);
    }

    @Test
    void shouldSpillTheJobsOfARepeatedParcelOnce() {
        admit(64, GROUP);
        JobCopy[] parcel = {job(), job()};

        hand(Handed.newBuilder().setToDisk(true).setDraining(true), 0, parcel);
        hand(Handed.newBuilder().setToDisk(true).setDraining(true), 0, parcel);

        assertThat(store.spilled()).isEqualTo(2);
    }

    @Test
    void shouldRememberAnIncompleteTakeoverUntilItsOwnerReturns() {
        adoption.onCopy(peer, Copy.newBuilder().setSerial(1).setFirst(true).build(), List.of(job), bytes(4), PLENTY);
        adoption.onDown(peer, RemovalReason.DEAD);
        assertThat(adoption.hasAdoptedInPart(peer)).isTrue();

        adoption.onUp(peer);

        assertThat(adoption.hasAdoptedInPart(peer)).isFalse();
    }
}
