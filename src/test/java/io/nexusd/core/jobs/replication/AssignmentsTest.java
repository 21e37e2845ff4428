package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Rank;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.ServerGreeting;
import io.nexusd.proto.jobs.StoredServer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a node claims a segment, and when it gives one away. */
class AssignmentsTest extends OwnerFixture {
    private boolean isOwned() {
        review();
        return !ownership.segments.isEmpty();
    }

    /** Gives this node a copy under an assignment that does not name it. */
    private SegmentId spare(Peer owner, Peer replica) {
        SegmentId id = replicate(owner, 2);
        owner.give(head(id, assignment(2, owner.id, replica.id), 2), List.of());
        run();
        return id;
    }

    @Test
    void shouldTakeOverFromARemovedOwnerAndCopyTheJobs() {
        Peer owner = peer("owner");
        Peer other = peer("other");
        replicate(owner, 2);
        assertThat(isOwned()).isFalse();
        owner.leave();
        run();
        assertThat(ownership.events).containsExactly("owned 0");
        assertThat(holders(ownership.segments.get(0))).isEqualTo("self other");
        assertThat(other.jobs()).isEqualTo(2);
        assertThat(replication.advance()).as("whether anything waits").isFalse();
    }

    @Test
    void shouldGrantNothingForFiveSecondsWhileAServerInReachIsSilent() {
        Peer owner = peer("owner");
        peer("replica");
        Peer witness = peer("witness", Rank.SERVER);
        replicate(owner, 1);
        witness.isSilent = true;
        owner.leave();
        run();
        assertThat(replication.advance()).isTrue();
        assertAfter(5 * SECOND, this::isOwned);
    }

    @Test
    void shouldGrantNothingForASecondAfterAFreeze() {
        Peer owner = peer("owner");
        replicate(owner, 1);
        pass(3 * SECOND);
        freezes.onActive();
        owner.leave();
        assertAfter(SECOND, () -> !freezes.onActive() && isOwned());
    }

    @Test
    void shouldExpectAnOwnerThatItHasOnlyHeardOfForFiveSeconds() {
        peer("other").give(head(nextSegment(PLAIN), assignment(1, GONE, SELF), 1), jobs(PLAIN, 1));
        run();
        assertThat(replication.advance()).isTrue();
        assertAfter(5 * SECOND, this::isOwned);
    }

    @Test
    void shouldLeaveTheTakeoverToTheReplica() {
        Peer owner = peer("owner");
        Peer replica = peer("replica");
        spare(owner, replica);
        owner.leave();
        assertThat(isOwned()).isFalse();
        replica.leave();
        assertThat(isOwned()).isTrue();
    }

    @Test
    void shouldClaimAHeadWithoutJobsOnlyAsItsReplica() {
        Peer owner = peer("owner");
        owner.give(head(nextSegment(PLAIN), assignment(1, owner.id, null), 1), List.of());
        owner.give(head(nextSegment(PLAIN), assignment(1, owner.id, SELF), 1), List.of());
        owner.give(head(nextSegment(PLAIN), assignment(1, owner.id, SELF), 1, 0), List.of());
        owner.leave();
        run();
        assertThat(ownership.events).containsExactly("owned 1");
    }

    @ParameterizedTest
    @CsvSource({"HANDOVER, false, false", "HANDOVER, true, true", "TAKEOVER, false, true"})
    void shouldTakeOverInADrainFromAnOwnerOutOfReachOnceItHasEndedOrTimeIsShort(
            DrainPhase phase, boolean isRefused, boolean takesOver) {
        Peer owner = peer("owner");
        replicate(owner, 1);
        TestPeers.setLinked(peers, owner.id, false);
        if (isRefused) {
            TestPeers.refuse(peers, owner.id);
        }
        assertThat(isOwned()).isFalse();
        drain(phase);
        assertThat(isOwned()).isEqualTo(takesOver);
    }

    @ParameterizedTest
    @CsvSource({"HANDOVER, false", "TAKEOVER, true"})
    void shouldTakeOverLateInADrainFromAnOwnerThatIsSilentForFiveSeconds(DrainPhase phase, boolean takesOver) {
        Peer owner = peer("owner");
        replicate(owner, 1);
        owner.isSilent = true;
        drain(phase);
        tick();
        nowNs += ns(5 * SECOND) - 1;
        assertThat(isOwned()).isFalse();
        nowNs++;
        assertThat(isOwned()).isEqualTo(takesOver);
    }

    @ParameterizedTest
    @CsvSource({"false, false, true", "false, true, false", "true, false, false"})
    void shouldTakeOverInADrainWhatWouldEndWithThisNode(boolean hasDisk, boolean hasReplicaAll, boolean takesOver) {
        if (!hasDisk) {
            removeDisk();
        }
        Peer owner = peer("owner");
        Peer replica = peer("replica");
        SegmentId id = spare(owner, replica);
        owner.isSilent = true;
        replica.bodiesOf(id).set(0, hasReplicaAll ? 2 : 1);
        owner.leave();
        tick();
        assertThat(isOwned()).isFalse();
        drain(DrainPhase.HANDOVER);
        assertThat(isOwned()).isEqualTo(takesOver);
    }

    @Test
    void shouldAskEachSecondOnlyForCopiesThatItMayRelease() {
        Peer owner = peer("owner");
        Peer replica = peer("replica");
        replicate(owner, 1);
        spare(owner, replica);
        owner.takeDigests();
        replica.takeDigests();
        review();
        tick();
        assertThat(List.of(owner.takeDigests(), replica.takeDigests())).containsExactly(1, 1);
    }

    @Test
    void shouldNotRepeatAQuestionForANodeThatIsSilentForASecond() {
        Peer owner = peer("owner");
        spare(owner, peer("replica"));
        owner.takeDigests();
        owner.isSilent = true;
        tick();
        nowNs += ns(SECOND) - 1;
        tick();
        nowNs++;
        tick();
        owner.isSilent = false;
        run();
        assertThat(owner.takeCompares()).map(Compare::getDigestsCount).containsExactly(1, 1, 0);
    }

    @Test
    void shouldTellAFormerReplicaThatItIsReplaced() {
        Peer first = peer("first");
        Segment segment = own(1);
        peer("second");
        first.drain();
        run();
        assertThat(holders(segment)).isEqualTo("self second");
        assertThat(first.heads.get(segment.id).assignment()).isEqualTo(segment.assignment());
    }

    @Test
    void shouldHandOverInADrainOnlyWhenTheLeasesAreRecorded() {
        peer("heir");
        Segment segment = own(2);
        ownership.mayHandOver = false;
        drain(DrainPhase.HANDOVER);
        assertThat(ownership.events).containsExactly("owned 0", "disowned 0");
        assertThat(holders(segment)).isEqualTo("self heir");
        drain(DrainPhase.LAST_ATTEMPT);
        assertThat(holders(segment)).isEqualTo("heir");
        assertThat(replication.whereabouts().isHandedOver()).isTrue();
    }

    @Test
    void shouldGrantAgainIfTheHeirIsLost() {
        Peer heir = peer("heir");
        own(2);
        ownership.mayHandOver = false;
        drain(DrainPhase.HANDOVER);
        heir.leave();
        run();
        assertThat(ownership.events).containsExactly("owned 0", "disowned 0", "owned 0");
    }

    @Test
    void shouldGoOnGrantingUntilTheHeirHasAllJobs() {
        Segment segment = own(2);
        Peer heir = peer("heir");
        heir.fill();
        drain(DrainPhase.HANDOVER);
        assertThat(segment.assignment().owner()).isEqualTo(SELF);
        assertThat(ownership.events).containsExactly("owned 0");
        assertThat(peers.hasJobsToSend()).isTrue();
    }

    @Test
    void shouldHandOverToAHigherRank() {
        removeDisk();
        Segment segment = own(2);
        Peer superior = peer("superior", Rank.SERVER_WITH_DISK);
        run();
        assertThat(holders(segment)).isEqualTo("superior");
        assertThat(superior.jobs()).isEqualTo(2);
        assertThat(peers.hasJobsToSend()).isFalse();
    }

    @Test
    void shouldStayTheReplicaOfAnHeirOfALowerRank() {
        removeDisk();
        Segment segment = own(2);
        peer("sidecar", Rank.SIDECAR);
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("sidecar self");
    }

    @Test
    void shouldHandOverTheOrderedSegmentsOfANameTogetherUnlessTheyArePinned() {
        Segment first = own(ORDERED, 1);
        Segment second = own(ORDERED, 1);
        Segment plain = own(1);
        Peer holder = peer("holder");
        replication.setHolders(name -> Optional.of(holder.id).filter(any -> name.equals("w")));
        ownership.isPinned = true;
        review();
        assertThat(List.of(first, second)).map(OwnerFixture::holders).containsOnly("self holder");
        ownership.isPinned = false;
        review();
        assertThat(List.of(first, second, plain))
                .map(OwnerFixture::holders)
                .containsExactly("holder self", "holder self", "self holder");
    }

    @Test
    void shouldNotGiveAHolderTheLaterJobsFirst() {
        Segment first = own(ORDERED, 1);
        Segment second = own(ORDERED, 1);
        Peer holder = peer("holder");
        holder.isFull = true;
        holder.bodiesOf(second.id).set(0);
        replication.setHolders(name -> Optional.of(holder.id));
        replication.advance();
        holder.isSilent = true;
        review();
        assertThat(List.of(first, second))
                .map(segment -> segment.assignment().owner())
                .containsOnly(SELF);
    }

    @Test
    void shouldKeepOrderedJobsInADrainAsTheirHolderUntilTheLastAttempt() {
        peer("heir");
        Segment segment = own(ORDERED, 1);
        replication.setHolders(name -> Optional.of(SELF));
        drain(DrainPhase.TAKEOVER);
        assertThat(holders(segment)).isEqualTo("self heir");
        drain(DrainPhase.LAST_ATTEMPT);
        assertThat(holders(segment)).isEqualTo("heir");
    }

    @Test
    void shouldForgetAFinishedSegment() {
        Peer replica = peer("replica");
        Segment segment = own(1);
        replica.give(Head.finished(segment.id), List.of());
        run();
        assertThat(ownership.events).endsWith("disowned 0");
        assertThat(replication.isEmpty()).isTrue();
    }

    @Test
    void shouldRecordThatItHasPeersBeforeAnotherNodeGetsJobs() {
        own(1);
        assertThat(disk.rows(Storage.Table.SERVERS)).noneMatch(row -> row.key().isEmpty());
        peer("replica");
        run();
        assertThat(disk.rows(Storage.Table.SERVERS))
                .filteredOn(row -> row.key().isEmpty())
                .map(row -> RowStates.parse(row, StoredServer.parser()).getHasPeers())
                .containsExactly(true);
    }

    @Test
    void shouldCompareWithAnOwnerOnlyIfItHasAPartInTheSegment() {
        Peer owner = peer("owner");
        Peer other = peer("other");
        run();
        other.give(head(nextSegment(PLAIN), assignment(1, owner.id, other.id), 1), List.of());
        run();
        assertThat(owner.takeDigests()).isZero();
        other.give(head(nextSegment(PLAIN), assignment(1, owner.id, SELF), 1), List.of());
        run();
        assertThat(owner.takeDigests()).isOne();
    }

    @Test
    void shouldNotWaitInADrainForJobsThatOnlyItsFailingDiskHas() {
        Segment segment = own(1);
        disk.setFailing(true);
        Peer heir = peer("heir");
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("heir");
        assertThat(heir.jobs()).isZero();
        disk.setFailing(false);
        tick();
        assertThat(heir.jobs()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, self holder", "true, other"})
    void shouldWaitForASlowHolderUnlessItDrains(boolean drains, String holders) {
        Peer other = peer("other");
        Segment segment = own(ORDERED, 1);
        Peer holder = peer("holder");
        holder.isSilent = true;
        run();
        pass(2 * SECOND);
        replication.setHolders(name -> Optional.of(holder.id));
        if (drains) {
            peers.onDraining(SELF);
        }
        review();
        assertThat(holders(segment)).isEqualTo(holders);
        assertThat(other.jobs()).isOne();
    }

    @Test
    void shouldAskAReplicaThatIsReadingItsRowsAgainEachSecond() {
        Peer replica = peer("replica");
        replica.isReading = true;
        own(1);
        replica.isReading = false;
        review();
        assertThat(replica.jobs()).isZero();
        tick();
        assertThat(replica.jobs()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"2048, false, 2", "2047, false, 0", "2047, true, 2"})
    void shouldNotCopyALargeBacklogForADrainingDiskThatWillReturn(long backlogBytes, boolean retires, int copied) {
        rules.backlogBytes = backlogBytes;
        Peer first = peer("first");
        first.state.setRetiring(retires);
        first.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .setGreeting(ServerGreeting.newBuilder().setDirectory("d"))),
                List.of());
        own(2);
        Peer second = peer("second");
        first.drain();
        run();
        assertThat(second.jobs()).isEqualTo(copied);
    }

    @Test
    void shouldBeginAnewOnlyIfTheRemovedMemberWasTheReplica() {
        Peer replica = peer("replica");
        Segment segment = own(1);
        Peer other = peer("other");
        run();
        replica.takeDigests();
        other.leave();
        run();
        assertThat(replica.takeDigests()).isZero();
        replica.leave();
        assertThat(replication.whereabouts().onlyHere()).isOne();
        run();
        assertThat(holders(segment)).isEqualTo("self");
    }
}
