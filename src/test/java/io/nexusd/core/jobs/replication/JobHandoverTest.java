package io.nexusd.core.jobs.replication;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.OwnedIds;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Pull;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobHandoverTest extends DispatchFixture {
    private static final KeyHolder HOLDER =
            KeyHolder.newBuilder().setGroup("w").setNode("peer").build();

    private List<Note> parcels(NodeId to) {
        handover.advance();
        return sentTo(to).stream().filter(note -> !note.hasInquire()).toList();
    }

    private List<Note> drainTo(NodeId heir) {
        peers.onDraining(SELF);
        return parcels(heir);
    }

    private List<Note> toHolder() {
        handover.sendTo(HOLDER);
        return parcels(peer);
    }

    private void answer(NodeId from, List<Note> parcels, boolean isTaken) {
        assertThat(parcels).isNotEmpty();
        parcels.forEach(note -> handover.onTookOver(
                from,
                Wire.Verdict.newBuilder()
                        .setSerial(
                                note.hasKeys()
                                        ? note.getKeys().getNote().getSerial()
                                        : note.getHanded().getSerial())
                        .setAccepted(isTaken)
                        .build()));
    }

    private int jobsIn(Note note) {
        return post.jobsIn(note).size();
    }

    @Test
    void shouldHandOverInParcelsOnlyDuringADrain() {
        List.of(300, 128, 128, 1).forEach(size -> admit(large(size)));
        assertThat(handover.advance()).isFalse();
        List<Note> parcels = drainTo(peer);
        assertThat(parcels).map(this::jobsIn).containsExactly(1, 2, 1);
        assertThat(parcels)
                .noneMatch(
                        note -> note.getHanded().getToDisk() || note.getHanded().getMayRun());
        assertThat(handover.advance()).isTrue();
        answer(peer, parcels, true);
        assertThat(handover.advance()).isFalse();
        assertThat(effects.forwarded).isEqualTo(4);
    }

    @Test
    void shouldSendAParcelAgainAfterAResetAndRecallADeclinedOne() {
        Job job = admit(job());
        admit(ordered("k"));
        peers.onRetiring();
        drainTo(peer);
        handover.onReset(peer);
        List<Note> again = parcels(peer);
        assertThat(again)
                .map(this::jobsIn, note -> note.getHanded().getToDisk())
                .containsExactly(tuple(1, true));
        answer(peer, again, false);
        assertThat(job.state()).isEqualTo(State.WAITING);
    }

    @Test
    void shouldHandOverRunningJobsLastAndPassOnTheirEnds() {
        Job job = leasedTo(SELF);
        assertThat(drainTo(peer)).isEmpty();
        handover.proceed(DrainPhase.HANDOVER);
        answerInquiry(peer);
        assertThat(parcels(peer)).isEmpty();
        answerInquiry(SELF, job);
        answer(peer, parcels(peer), true);
        assertThat(effects.forwarded).isZero();
        List<JobOutcome> outcomes = Stream.of(Result.RUNNING, Result.RETURNED, Result.DONE)
                .map(result -> new JobOutcome(job.id, result))
                .toList();
        handover.onReport(peer, outcomes);
        assertThat(sentTo(peer)).isEmpty();
        handover.onReport(new NodeId("worker"), outcomes);
        assertThat(decode(lastTo(peer).getReport())).map(JobOutcome::result).containsExactly(Result.DONE);
        admit(job());
        grants.onPull(peer, Pull.newBuilder().setGroup(GROUP).setJobs(1).build());
        assertThat(store.leasedTo(peer)).isEmpty();
    }

    @Test
    void shouldMoveJobsUpWithoutADrain() {
        NodeId above = TestPeers.add(peers, "disk", Rank.SERVER_WITH_DISK);
        for (int round = 0; round < 2; round++) {
            store.adopt(job(), false, peer);
            assertThat(handover.advance()).isTrue();
            List<Note> parcels = parcels(above);
            assertThat(sentTo(SELF)).hasSize(1);
            assertThat(parcels)
                    .allMatch(note ->
                            note.getHanded().getToDisk() && note.getHanded().getMayRun());
            answer(above, parcels, true);
            assertThat(handover.advance()).isFalse();
        }
        handover.onReport(peer, List.of());
        admit(ordered("k"));
        assertThat(parcels(above)).isEmpty();
    }

    @Test
    void shouldUseAnOldNodeOnlyForPlainJobsWhenTheOthersAreFull() {
        NodeId old = TestPeers.add(peers, "old", RELEASE_0_3);
        NodeId oldest = TestPeers.add(peers, "oldest", RELEASE_0_2);
        admit(job());
        admit(job(GROUP, delayed(HOUR)));
        assertThat(handover.suits(old)).isFalse();
        answer(peer, drainTo(peer), false);
        assertThat(parcels(old)).map(this::jobsIn).containsExactly(1);
        assertThat(handover.suits(oldest)).isFalse();
    }

    @Test
    void shouldHandOverToRelease02ThroughItsCopies() {
        TestPeers.remove(peers, peer);
        NodeId old = TestPeers.add(peers, "old", RELEASE_0_2);
        replication.standby().appoint(old);
        admit(job());
        assertThat(drainTo(old)).map(Note::getKindCase).containsExactly(Note.KindCase.COPY, Note.KindCase.TAKE_OVER);
        assertThat(replication.node()).isEmpty();
    }

    @Test
    void shouldSendBackOnlyRestingJobsWithoutAnOrder() {
        Job resting = admit(job());
        handover.sendBack(peer, List.of(resting, admit(ordered("k")), leasedTo(SELF)));
        assertThat(parcels(peer)).map(this::jobsIn).containsExactly(1);
        assertThat(resting.isLeaving()).isTrue();
    }

    @Test
    void shouldPassOverASlowHeirOnlyAtTheEndOfADrainWithoutADisk() {
        disk.isOn = false;
        handover.proceed(DrainPhase.LAST_ATTEMPT);
        assertThat(handover.isLost(peer, ns(MINUTE))).isFalse();
        server("other");
        assertThat(handover.isLost(peer, ns(SECOND))).isFalse();
        assertThat(handover.isLost(peer, ns(SECOND) + 1)).isTrue();
        disk.isOn = true;
        handover.proceed(DrainPhase.LAST_ATTEMPT);
        assertThat(handover.isLost(peer, ns(MINUTE))).isFalse();
    }

    @Test
    void shouldSendTheLastJobsOfADrainUrgentlyToAnHeirThatHasAnswered() {
        disk.isOn = false;
        admit(job());
        List<Note> first = drainTo(peer);
        answer(peer, first, true);
        NodeId untried = server("untried");
        pass(2 * SECOND);
        admit(job());

        handover.proceed(DrainPhase.TAKEOVER);

        assertThat(parcels(untried)).isEmpty();
        assertThat(parcels(peer))
                .singleElement()
                .matches(note -> note.getHanded().getUrgent());
        assertThat(first).noneMatch(note -> note.getHanded().getUrgent());
    }

    @Test
    void shouldSendTheLastJobsOfADrainToANeighbourWhoseSilenceWouldHaveShown() {
        disk.isOn = false;
        NodeId promoted = server("unwatched");
        TestPeers.setNeighbours(peers, peer);
        TestPeers.setNeighbours(peers, peer, promoted);
        admit(job());

        handover.proceed(DrainPhase.TAKEOVER);

        assertThat(drainTo(peer)).hasSize(1);
    }

    @Test
    void shouldUseASidecarOnlyAsTheLastResort() {
        disk.isOn = false;
        admit(job());
        handover.proceed(DrainPhase.LAST_ATTEMPT);
        answer(peer, drainTo(peer), false);
        pass(SECOND);
        answer(peer, parcels(peer), false);
        NodeId sidecar = TestPeers.add(peers, "sidecar", Rank.SIDECAR);
        disk.isOn = true;
        assertThat(parcels(sidecar)).isEmpty();
        disk.setFailing(true);
        assertThat(parcels(sidecar)).hasSize(1);
    }

    @Test
    void shouldGiveTheNextParcelToTheHeirWithFewerJobs() {
        NodeId other = server("q");
        handover.onTookOver(
                peer,
                Wire.Verdict.newBuilder()
                        .setAccepted(true)
                        .setOwnedBytes(bytes(9))
                        .build());
        admit(job());
        assertThat(drainTo(other)).hasSize(1);
    }

    @Test
    void shouldSendKeysToTheirHolderOnce() {
        Job job = admit(ordered("k"));
        IntStream.range(0, 2 * OwnedIds.PAGE).forEach(i -> store.ids().put(id(i, HOUR)));
        List<Note> parcels = toHolder();
        assertThat(parcels)
                .hasSize(3)
                .allMatch(note -> note.getKeys().getNote().getParcel().getMayRun());
        assertThat(job.isLeaving()).isTrue();
        answer(peer, parcels.subList(0, 2), true);
        assertThat(toHolder()).isEmpty();
        answer(peer, parcels.subList(2, 3), true);
        assertThat(handover.isSending("w")).isFalse();
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldPauseAfterTheHolderHasDeclined() {
        admit(ordered("k"));
        answer(peer, toHolder(), false);
        assertAfter(250, () -> !toHolder().isEmpty());
    }

    @Test
    void shouldAskTheWorkersBeforeItSendsRunningKeys() {
        peers.onDraining(SELF);
        Job job = admit(ordered("k"));
        admit(ordered("k"));
        store.claim(job, peer, 1, 0);
        handover.sendTo(HOLDER);
        answerInquiry(peer, job);
        assertThat(toHolder()).isEmpty();
        answerInquiry(SELF);
        assertThat(toHolder())
                .map(this::jobsIn, note -> note.getKeys().getNote().getParcel().getMayRun())
                .containsExactly(tuple(1, true), tuple(1, false));
    }

    @Test
    void shouldHandOverRunningJobsUnansweredAtTheEndOfADrainWithAFailingDisk() {
        leasedTo(server("silent"));
        disk.setFailing(true);
        handover.proceed(DrainPhase.HANDOVER);
        assertThat(drainTo(peer)).isEmpty();
        peers.onDraining(new NodeId("silent"));
        handover.proceed(DrainPhase.LAST_ATTEMPT);
        assertThat(parcels(peer)).hasSize(1);
    }

    @Test
    void shouldTakeTheLateAnswerOfAnHeirThatWasPassedOver() {
        disk.isOn = false;
        admit(job());
        List<Note> first = drainTo(peer);
        NodeId other = server("other");
        handover.proceed(DrainPhase.LAST_ATTEMPT);
        pass(2 * SECOND);
        assertThat(parcels(other)).hasSize(1);

        answer(peer, first, true);

        assertThat(handover.advance()).isFalse();
        assertThat(effects.forwarded).isOne();
    }

    @Test
    void shouldUrgeAnHeirOnceBeforeItIsPassedOver() {
        disk.isOn = false;
        admit(job());
        handover.proceed(DrainPhase.HANDOVER);
        assertThat(drainTo(peer)).hasSize(1);

        handover.proceed(DrainPhase.TAKEOVER);
        handover.proceed(DrainPhase.TAKEOVER);

        assertThat(parcels(peer))
                .map(this::jobsIn, note -> note.getHanded().getUrgent())
                .containsExactly(tuple(0, true));
    }

    @Test
    void shouldUrgeTheHolderOfKeysAtTheEndOfADrain() {
        disk.isOn = false;
        admit(ordered("k"));
        handover.proceed(DrainPhase.TAKEOVER);

        assertThat(toHolder())
                .map(this::jobsIn, note -> note.getHanded().getUrgent())
                .containsExactly(tuple(1, false), tuple(0, true));
    }
}
