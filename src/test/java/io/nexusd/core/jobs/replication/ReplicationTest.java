package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.FakeVolumes;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.Replicator.Kept;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillPosition;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationTest extends JobFixture {
    private final NodeId peer = server("a");
    private final FakeVolumes volumes = new FakeVolumes();
    private final Replication replication = new Replication(peers, () -> store, () -> volumes, new Takeovers(disk));
    private final List<Kept> confirmed = new ArrayList<>();

    @BeforeEach
    void enable() {
        replication.setEnabled(true);
        volumes.members.add(peer);
    }

    private Job add(JobCopy copy) {
        Job job = admit(copy);
        replication.onAdded(job);
        return job;
    }

    private void addSpilled(long row, JobCopy job) {
        replication.onAdded(new Replica.Spilled(RunId.own(Table.SPILLED_JOBS, GROUP), row, job, SpillPosition.START));
    }

    private List<Copy> notes(NodeId to) {
        replication.advance();
        return sentTo(to).stream().filter(Note::hasCopy).map(Note::getCopy).toList();
    }

    private List<Copy> acknowledge(NodeId by, boolean isStored) {
        List<Copy> notes = notes(by);
        notes.forEach(note -> acknowledge(by, note, isStored));
        replication.advance();
        return notes;
    }

    private void acknowledge(NodeId by, Copy note, boolean isStored) {
        replication.onVerdict(
                by,
                Wire.Verdict.newBuilder()
                        .setSerial(note.getSerial())
                        .setAccepted(true)
                        .setStored(isStored)
                        .build());
    }

    private void synchronize() {
        add(job());
        acknowledge(peer, true);
    }

    private int jobsIn(Copy note) {
        return JobCodec.decode(note.getJobs(), nowNs).size();
    }

    @Test
    void shouldChooseAStandbyWithTheFirstJob() {
        replication.onAdded(new Replica.Barrier());
        assertThat(notes(peer)).isEmpty();
        assertThat(replication.copies()).isEqualTo(2);
        assertThat(replication.canCopy()).isTrue();
        add(job());
        replication.whenCopied(confirmed::add);
        assertThat(replication.advance()).isTrue();
        assertThat(replication.copies()).isOne();
        assertThat(replication.isStored()).isFalse();
        acknowledge(peer, true);
        assertThat(confirmed).containsExactly(Kept.ON_DISK);
        assertThat(replication.advance()).isFalse();
        assertThat(replication.isStored()).isTrue();
        assertThat(replication.copies()).isEqualTo(2);
    }

    @Test
    void shouldReleaseTheStandbyWhenTurnedOff() {
        synchronize();
        replication.setEnabled(false);
        assertThat(lastTo(peer).getDiscard()).isTrue();
        assertThat(replication.canCopy()).isFalse();
        assertThat(replication.canStore()).isFalse();
        replication.whenCopied(confirmed::add);
        replication.advance();
        assertThat(confirmed).containsExactly(Kept.NOWHERE);
    }

    @Test
    void shouldSendChangesOnlyOfJobsThatTheStandbyHas() {
        Job sent = add(job());
        acknowledge(peer, true);
        for (Job job : List.of(sent, add(job()))) {
            replication.onChanged(job, failed());
            store.transfer(job);
            replication.onRemoved(job);
        }
        assertThat(notes(peer)).map(Copy::getOutcomesCount, this::jobsIn).containsExactly(tuple(2, 0));
    }

    @Test
    void shouldDivideASnapshotAndStateOnlyRowsThatItCovers() {
        List.of(300, 128, 128, 1).forEach(size -> add(large(size)));
        assertThat(notes(peer))
                .map(this::jobsIn, Copy::getComplete, Copy::getStoredThrough)
                .containsExactly(tuple(1, false, 0L), tuple(2, false, 0L), tuple(1, true, 4L));
    }

    @Test
    void shouldStateRowsWhileItNeverCatchesUp() {
        IntStream.range(0, 9).forEach(i -> add(large(200)));
        List<Copy> window = notes(peer);

        IntStream.range(0, 3).forEach(i -> add(large(200)));
        window.forEach(note -> acknowledge(peer, note, true));
        assertThat(notes(peer)).map(Copy::getStoredThrough).containsExactly(9L, 0L, 0L, 12L);
    }

    @Test
    void shouldSendAnIdWithItsJob() {
        synchronize();
        add(large(300));
        IntStream.range(0, 7000).forEach(i -> replication.onAdded(id(i, HOUR)));
        assertThat(notes(peer))
                .map(note -> note.getIds(0).getEntriesCount() / 5)
                .containsExactly(1, 6554, 445);
    }

    @Test
    void shouldDivideSpilledJobsBySizeAndError() {
        synchronize();
        List.of(300, 128, 128, 128).forEach(size -> addSpilled(size, large(size)));
        addSpilled(1, new JobCopy(GROUP, large(127).message(), JobStatus.due(1, 0, "x".repeat(400), 0)));
        assertThat(notes(peer)).map(Copy::getSpilledRowsCount).containsExactly(1, 2, 1, 1);
    }

    @Test
    void shouldResendSpilledJobsAndReportWhereTheyAre() {
        synchronize();
        addSpilled(1, job());
        acknowledge(peer, true);
        addSpilled(2, job());
        notes(peer);
        addSpilled(3, job());
        replication.standby().onReset(peer);
        acknowledge(peer, true);
        addSpilled(4, job());
        acknowledge(peer, false);
        TestPeers.remove(peers, peer);
        replication.advance();
        addSpilled(5, job());
        replication.advance();
        replication.advance();
        assertThat(volumes.answers)
                .containsExactly("1 to a", "2 resent to a", "3 resent to a", "4 to none", "5 to none");
    }

    @Test
    void shouldNotCountADiskThatHasMissedASpilledJob() {
        synchronize();
        volumes.members.clear();
        addSpilled(1, job());
        replication.whenCopied(confirmed::add);
        acknowledge(peer, true);
        assertThat(volumes.answers).containsExactly("1 to none");
        add(job());
        replication.whenCopied(confirmed::add);
        acknowledge(peer, true);
        assertThat(confirmed).containsExactly(Kept.IN_MEMORY, Kept.ON_DISK);
    }

    @Test
    void shouldProceedOnAReceipt() {
        synchronize();
        add(job());
        replication.whenReceived(() -> confirmed.add(Kept.IN_MEMORY));
        long receipt = notes(peer).get(0).getReceipt();
        assertThat(confirmed).isEmpty();
        replication.onVerdict(
                peer, Wire.Verdict.newBuilder().setReceipt(receipt).build());
        replication.release();
        assertThat(confirmed).hasSize(1);
    }

    @Test
    void shouldAnswerOnceWhetherOrNotTheStandbyLags() {
        add(job());
        replication.whenCopiedOrLagging(confirmed::add);
        replication.advance();
        assertBeyond(3 * SECOND, () -> replication.advance() && !confirmed.isEmpty());
        acknowledge(peer, true);
        add(job());
        replication.whenCopiedOrLagging(confirmed::add);
        acknowledge(peer, true);
        assertThat(confirmed).containsExactly(Kept.NOWHERE, Kept.ON_DISK);
    }

    @Test
    void shouldProbeAStandbyWhoseDiskHasFailed() {
        add(job());
        acknowledge(peer, false);
        assertThat(replication.canStore()).isFalse();
        replication.tick();
        replication.tick();
        assertThat(acknowledge(peer, true)).hasSize(1);
        assertThat(replication.canStore()).isTrue();
        replication.tick();
        assertThat(notes(peer)).isEmpty();
    }

    @Test
    void shouldPreferAnotherStandbyForAMinute() {
        add(job());
        acknowledge(peer, false);
        NodeId other = server("b");
        replication.tick();
        assertThat(replication.node()).contains(other);
        assertAfter(MINUTE, () -> {
            replication.tick();
            return replication.canStore();
        });
    }

    @Test
    void shouldStayWithADrainingStandbyWhileItHasTheOnlyOtherDisk() {
        NodeId other = server("b");
        peers.onDraining(peer);
        synchronize();
        assertThat(replication.node()).contains(peer);
        volumes.members.add(other);
        replication.advance();
        assertThat(replication.node()).contains(other);
    }

    @Test
    void shouldReleaseALostStandbyWhenItsJobsAreDone() {
        Job job = add(job());
        acknowledge(peer, true);
        TestPeers.setLinked(peers, peer, false);
        add(job());
        replication.advance();
        assertThat(sentTo(peer)).isEmpty();
        store.transfer(job);
        replication.advance();
        assertThat(lastTo(peer).getDiscard()).isTrue();
    }

    @Test
    void shouldChooseAStandbyInADrainOnlyForPublishers() {
        peers.onDraining(SELF);
        add(job());
        assertThat(notes(peer)).isEmpty();
        replication.whenCopied(confirmed::add);
        assertThat(notes(peer)).hasSize(1);
        replication.leave(SELF);
        assertThat(replication.node()).isPresent();
        replication.leave(peer);
        assertThat(replication.node()).isEmpty();
    }

    @Test
    void shouldKeepJobsWithOptionsFromAnOldStandby() {
        TestPeers.remove(peers, peer);
        NodeId old = TestPeers.add(peers, "old", RELEASE_0_3);
        add(job());
        add(ordered("k"));
        add(job(GROUP, delayed(HOUR)));
        assertThat(notes(old)).map(this::jobsIn, Copy::getStoredThrough).containsExactly(tuple(1, 0L));
        assertThat(replication.keepsOptions()).isFalse();
    }

    @Test
    void shouldLeaveAnOldStandbyInAnotherZoneForTheFirstId() {
        TestPeers.place(peers, "self", "east", 0);
        NodeId old = TestPeers.place(peers, "old", "west", RELEASE_0_3);
        add(job());
        replication.advance();
        assertThat(replication.node()).contains(old);
        replication.onAdded(id(1, HOUR));
        assertThat(replication.node()).contains(peer);
    }

    @ParameterizedTest
    @CsvSource({"256, 0, t", "256, 1, a", "257, 0, a"})
    void shouldRebalanceOnlyASmallSnapshot(int jobs, int ids, String chosen) {
        synchronize();
        admit(jobs - 1, GROUP);
        store.ids().put(id(1, ids));
        server("t");
        replication.tick();
        assertThat(replication.node()).contains(new NodeId(chosen));
    }

    @Test
    void shouldSendRemovalsToAFormerStandby() {
        Job job = add(job());
        synchronize();
        TestPeers.setLinked(peers, peer, false);
        replication.advance();
        List.of(job, add(job())).forEach(replication::onRemoved);
        assertThat(notes(peer)).map(Copy::getOutcomesCount).containsExactly(1);
    }

    @Test
    void shouldLeaveASilentFormerStandbyItsReplicasOfSpilledJobs() {
        Job job = add(job());
        synchronize();
        TestPeers.setLinked(peers, peer, false);
        replication.advance();

        replication.onStowing(
                new Replica.Spilled(RunId.own(Table.SPILLED_JOBS, GROUP), 1, job.copy(), SpillPosition.START));
        replication.onRemoved(job);

        assertThat(notes(peer)).isEmpty();
    }

    @Test
    void shouldNotResendASpilledJobWhoseRowIsGone() {
        synchronize();
        addSpilled(1, job());
        addSpilled(2, job());
        notes(peer);
        replication.onLoaded(job().id(), new SpillRow(RunId.own(Table.SPILLED_JOBS, GROUP), 1), 0);
        replication.standby().onReset(peer);
        assertThat(notes(peer)).flatMap(Copy::getSpilledRowsList).containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"5, 3, b", "3, 5, a"})
    void shouldReleaseTheShorterOfTwoDeclinedSnapshots(int first, int second, String released) {
        add(job());
        declineKeeping(peer, first);
        NodeId other = server("b");
        declineKeeping(other, second);
        assertThat(Stream.of(peer, other)
                        .filter(member -> sentTo(member).stream().anyMatch(Note::getDiscard)))
                .containsExactly(new NodeId(released));
    }

    @Test
    void shouldTurnToADrainingDiskWhenTheOthersDecline() {
        NodeId other = server("b");
        volumes.members.add(other);
        peers.onDraining(peer);
        add(job());
        replication.whenCopied(confirmed::add);
        assertThat(notes(other)).isNotEmpty();

        replication.onVerdict(other, Wire.Verdict.getDefaultInstance());
        acknowledge(peer, true);

        assertThat(confirmed).containsExactly(Kept.ON_DISK);
    }

    @Test
    void shouldKeepDeclinedReplicasThatAreFewerThanReleasedOnes() {
        add(job());
        declineKeeping(peer, 5);
        NodeId other = server("b");
        replication.onVerdict(
                other,
                Wire.Verdict.newBuilder()
                        .setSerial(notes(other).get(0).getSerial())
                        .setAccepted(true)
                        .build());
        add(job());

        declineKeeping(other, 1);

        assertThat(sentTo(peer)).anyMatch(Note::getDiscard);
        assertThat(sentTo(other)).noneMatch(Note::getDiscard);
    }

    @Test
    void shouldKeepTheReplicasThatConfirmationsHaveCountedBesideALongerPart() {
        synchronize();
        add(job());
        declineKeeping(peer, 1);

        declineKeeping(server("b"), 5);

        assertThat(sentTo(peer)).noneMatch(Note::getDiscard);
    }

    @Test
    void shouldKeepTheShorterPartAtAMemberThatHasHandedJobsOverSince() {
        add(job());
        declineKeeping(peer, 3);
        assertThat(replication.leaveCopiesIfSingle(peer, List.of(job()))).isTrue();
        declineKeeping(server("b"), 5);

        assertThat(sentTo(peer)).noneMatch(Note::getDiscard);
    }

    private void declineKeeping(NodeId member, int jobs) {
        replication.onVerdict(
                member,
                Wire.Verdict.newBuilder()
                        .setSerial(notes(member).get(0).getSerial())
                        .setKeptJobs(jobs)
                        .build());
    }
}
