package io.nexusd.core.jobs.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.RecordedEffects.Moved;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The jobs that a draining node of an older release hands to this one. */
class OlderHandoverTest extends CompatFixture {
    private final JobCopy first = job();
    private final JobCopy second = job();

    private static Wire.Handed.Builder parcel() {
        return Wire.Handed.newBuilder().setSerial(7);
    }

    private boolean hand(NodeId owner, Wire.Handed.Builder parcel, JobCopy... jobs) {
        receive(owner, Note.newBuilder().setHanded(parcel), jobs);
        settle();
        List<Note> answers = notesTo(owner, Note::hasTookOver);
        assertThat(answers).extracting(note -> note.getTookOver().getSerial()).containsExactly(7L);
        return answers.get(0).getTookOver().getAccepted();
    }

    private NodeId ownerBesideMemory() {
        become(Rank.SERVER);
        return member("b1", RELEASE_0_5, Rank.SERVER);
    }

    @Test
    void shouldConfirmAParcelOnlyAfterItsCommit() {
        NodeId owner = oldServer("b1");
        disk.hangs = true;
        receive(owner, Note.newBuilder().setHanded(parcel().setToDisk(true)), first, second);
        settle();
        assertThat(notesTo(owner, Note::hasTookOver)).isEmpty();

        disk.hangs = false;
        assertThat(inSegments()).isEqualTo(idsOf(first, second));
        assertThat(notesTo(owner, Note::hasTookOver))
                .extracting(Note::getTookOver)
                .containsExactly(Wire.Verdict.newBuilder()
                        .setSerial(7)
                        .setAccepted(true)
                        .setOwnedBytes(bytes(2))
                        .build());
        assertThat(effects.moves).containsExactly(new Moved(Move.RECEIVED, "b", 2));
    }

    @Test
    void shouldNotDoubleTheJobsOfARepeatedParcel() {
        NodeId owner = oldServer("b1");

        assertThat(hand(owner, parcel(), first)).isTrue();
        assertThat(hand(owner, parcel(), first)).isTrue();

        assertThat(inSegments()).isEqualTo(idsOf(first));
    }

    @Test
    void shouldAskTheWorkersAboutJobsThatMayRun() {
        NodeId owner = oldServer("b1");
        JobCopy leased = job(GROUP, JobStatus.leased(1, new JobStatus.Lease(5, 30_000), "", nowNs));

        hand(owner, parcel(), first, leased);
        hand(owner, parcel().setMayRun(true), second);

        assertThat(store.all())
                .extracting(Job::state)
                .containsExactly(Job.State.WAITING, Job.State.UNCERTAIN, Job.State.UNCERTAIN);
    }

    @Test
    void shouldNotReviveAHandedJobFromItsCopy() {
        NodeId owner = oldServer("b1");
        copy(owner, snapshot(1), first, second);
        hand(owner, parcel(), first);
        store.end(store.get(first.id()));

        remove(owner);

        assertThat(owned()).isEqualTo(idsOf(second));
    }

    @Test
    void shouldRefuseJobsDuringItsOwnDrain() {
        peers.onDraining(SELF);

        assertThat(hand(oldServer("b1"), parcel(), first)).isFalse();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldRefuseTheSurplusOfANodeThatStays() {
        NodeId owner = oldServer("b1");

        assertThat(hand(owner, parcel().setSurplus(true), first)).isFalse();
        assertThat(owned()).isEmpty();
        assertThat(peers.isDraining(owner)).isFalse();
    }

    @Test
    void shouldTakeNoJobFromANodeThatIsNoMember() {
        receive(new NodeId("b1"), Note.newBuilder().setHanded(parcel()), first);

        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldTakeJobsBesideAFailingDiskOnlyAsALastResort() {
        NodeId owner = oldServer("b1");
        disk.setFailing(true);

        assertThat(hand(owner, parcel(), first)).isFalse();
        assertThat(hand(owner, parcel().setLastResort(true), second)).isTrue();
        assertThat(owned()).isEqualTo(idsOf(second));
    }

    @Test
    void shouldNotConfirmAParcelWhoseCommitFails() {
        NodeId owner = oldServer("b1");
        receive(owner, Note.newBuilder().setHanded(parcel()), first);
        disk.setFailing(true);
        settle();

        assertThat(notesTo(owner, Note::hasTookOver))
                .extracting(note -> note.getTookOver().getAccepted())
                .containsExactly(false);
    }

    @Test
    void shouldRefuseJobsThatNeedADiskWithoutOne() {
        assertThat(hand(ownerBesideMemory(), parcel().setToDisk(true).setLastResort(true), first))
                .isFalse();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldTakeJobsAsFarAsRoomAndReserveAllow() {
        NodeId owner = ownerBesideMemory();

        older.setRoom(JOB_BYTES, JOB_BYTES - 1);
        assertThat(hand(owner, parcel(), first, second)).isFalse();
        assertThat(owned()).isEmpty();
        older.setRoom(JOB_BYTES, JOB_BYTES);
        assertThat(hand(owner, parcel(), first, second)).isTrue();
        assertThat(owned()).isEqualTo(idsOf(first, second));
    }

    @Test
    void shouldNeedNoRoomForJobsThatItHasCopiesOf() {
        NodeId owner = ownerBesideMemory();
        copy(owner, snapshot(1), first);
        older.setRoom(-1, 0);

        assertThat(hand(owner, parcel(), first)).isTrue();
    }

    @Test
    void shouldNeedNoMemoryForJobsThatGoToItsDisk() {
        older.setRoom(0, 0);

        assertThat(hand(oldServer("b1"), parcel(), first)).isTrue();
    }

    @Test
    void shouldKeepNothingForRelease04AsASidecarOfServers() {
        become(Rank.SIDECAR);
        NodeId owner = TestPeers.add(peers, "old", RELEASE_0_4);
        assertThat(hand(owner, parcel(), first)).as("without a server").isTrue();

        newServer("s1");

        assertThat(hand(owner, parcel().setDraining(true), second)).isFalse();
        assertThat(copy(owner, snapshot(1), second).getAccepted()).isFalse();
        assertThat(owned()).isEqualTo(idsOf(first));
    }

    @Test
    void shouldTakeTheJobsOfAServerAsASidecar() {
        become(Rank.SIDECAR);

        assertThat(hand(oldServer("b1"), parcel(), first)).isTrue();
    }

    @Test
    void shouldTakeTheJobsOfAnotherSidecarOnlyIfThatDrains() {
        become(Rank.SIDECAR);
        newServer("s1");
        NodeId owner = member("b1", RELEASE_0_5, Rank.SIDECAR);

        assertThat(hand(owner, parcel(), first)).isFalse();
        assertThat(hand(owner, parcel().setDraining(true), first)).isTrue();
    }
}
