package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.FakeDisk;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.replication.Durability.Outcome;
import io.nexusd.core.jobs.replication.Durability.Scope;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.ServerGreeting;
import io.nexusd.sim.world.Stores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the replication sends for the changes of the store, and when it stops waiting. */
class ReplicationTest extends ScriptedMeshFixture {
    private final List<Outcome> outcomes = new ArrayList<>();

    private Job confirm(JobCopy copy) {
        Job job = admit(copy);
        replication.durability().await(Scope.ADDITIONS, outcomes::add);
        run();
        return job;
    }

    private boolean hasOutcome() {
        run();
        return !outcomes.isEmpty();
    }

    private Peer met(String name) {
        Peer peer = peer(name);
        run();
        peer.requests.clear();
        return peer;
    }

    private static List<Integer> jobsPerMerge(Peer peer) {
        return peer.merges().stream()
                .map(merge -> merge.getPartsList().stream()
                        .mapToInt(SegmentPart::getSlotsCount)
                        .sum())
                .toList();
    }

    private List<IdTable.Entry> ids(int count) {
        return IntStream.range(0, count).mapToObj(number -> id(number, HOUR)).toList();
    }

    private void finish(Peer from) {
        from.give(Head.finished(nextSegment(PLAIN)), List.of());
        run();
    }

    private static int finishedSeries(Peer peer) {
        return peer.takeCompares().stream().mapToInt(Compare::getFinishedCount).sum();
    }

    @ParameterizedTest
    @CsvSource({"SIDECAR, NOWHERE, 1", "SERVER, IN_MEMORY, 2", "SERVER_WITH_DISK, ON_DISK, 2"})
    void shouldStateWhereJobsAreAndWouldBeKept(Rank rank, Kept kept, int copies) {
        peer("peer", rank);
        run();
        replication.durability().await(Scope.ADDITIONS, outcomes::add);
        confirm(job());
        assertThat(outcomes).map(Outcome::replica).containsExactly(kept, kept);
        assertThat(replication.copies()).isEqualTo(copies);
        assertThat(replication.isOnTwoDisks()).isEqualTo(kept == Kept.ON_DISK);
    }

    @Test
    void shouldNotBeOnTwoDisksWhileAJobIsOnItsWay() {
        Peer replica = met("replica");
        replicate(replica, 1);
        replication.onReset(replica.id);
        assertThat(replication.isOnTwoDisks())
                .as("with the replica of another owner")
                .isTrue();
        run();
        confirm(job());
        assertThat(replication.isOnTwoDisks()).isTrue();
        admit(job());
        assertThat(replication.isOnTwoDisks()).isFalse();
    }

    @Test
    void shouldSplitNewJobsIntoMergesOfAboutAMebibyte() {
        Peer replica = met("replica");
        rules.backlogBytes = 1L << 30;
        admit(job(OTHER, JobStatus.NEW));
        IntStream.range(0, 5).forEach(i -> admit(large(512)));
        replication.durability().await(Scope.ADDITIONS, outcomes::add);
        run();
        assertThat(jobsPerMerge(replica)).containsExactly(3, 2, 1);
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK);
    }

    @Test
    void shouldSendIdsBehindTheJobsWithOnePageInEachMerge() {
        Peer replica = met("replica");
        admit(job());
        replication.ids().putAll("w", ids(IdStore.PAGE + 1));
        run();
        assertThat(jobsPerMerge(replica)).containsExactly(1, 0);
        assertThat(replica.merges()).map(Merge::getIdsCount).containsExactly(1, 1);
    }

    @Test
    void shouldCollectEndsWhileEightRequestsAreOpenButNotNewJobs() {
        Peer replica = met("replica");
        List<Job> jobs = admit(10, GROUP);
        run();
        replica.isSilent = true;
        for (Job job : jobs) {
            store.end(job);
            run();
        }
        assertThat(sentTo(replica.id)).hasSize(8);
        admit(job());
        run();
        assertThat(sentTo(replica.id)).hasSize(1);
    }

    @Test
    void shouldSendAStatusOnceAndOnlyApartFromItsJob() {
        Peer replica = met("replica");
        Place place = admit(job()).place();
        replication.update(place.segment(), place.slot(), failed());
        run();
        replication.update(place.segment(), place.slot(), delayed(HOUR));
        run();
        confirm(job());
        assertThat(replica.merges())
                .map(merge -> merge.getParts(0).getStatusesCount())
                .containsExactly(0, 1, 0);
    }

    @Test
    void shouldWriteASubmittedJobOnTheReceiptOfTheReplica() {
        Peer replica = met("replica");
        Job job = store.admit(job(), JobStore.Entry.UNWRITTEN, false);
        replication.durability().awaitReplicaFirst(() -> store.writeRow(job), outcomes::add);
        replica.isSilent = true;
        run();
        SegmentNote merge = lastTo(replica.id).getSegments().getNote();
        assertThat(merge.getMerge().getWantsReceipt()).isTrue();
        assertThat(disk.bodies()).isEmpty();
        replica.send(SegmentNote.newBuilder().setSerial(merge.getSerial()).setReceived(true), List.of());
        assertThat(hasOutcome()).isFalse();
        assertThat(disk.bodies()).hasSize(1);
    }

    @Test
    void shouldGiveUpOnASilentReplicaAfterTenSeconds() {
        met("replica").isSilent = true;
        confirm(job());
        assertAfter(10 * SECOND, this::hasOutcome);
        assertThat(outcomes).containsExactly(new Outcome(Kept.NOWHERE, true, Optional.empty()));
    }

    @Test
    void shouldTurnToAnotherServerAfterTwoSecondsOfSilence() {
        met("a").isSilent = true;
        met("b");
        confirm(job());
        pass(1985);
        assertThat(hasOutcome()).isFalse();
        pass(15);
        assertThat(hasOutcome()).isTrue();
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK);
    }

    @Test
    void shouldTurnToAnotherServerWithIdsAfterTwoSecondsOfSilence() {
        met("a").isSilent = true;
        Peer other = met("b");
        replication.ids().putAll("w", ids(1));
        run();
        pass(2 * SECOND);
        run();
        assertThat(other.merges()).map(Merge::getIdsCount).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKnowWhetherAReplicaMayHaveAJobThatItHasNotTaken(boolean hasFailed) {
        Peer replica = met("replica");
        replica.isFull = !hasFailed;
        replica.state.setFailed(hasFailed);
        confirm(job());
        assertThat(outcomes).containsExactly(new Outcome(Kept.NOWHERE, hasFailed, Optional.empty()));
        assertThat(replication.whereabouts().singleCopies()).containsExactly(entry(GROUP, 1L));
    }

    @Test
    void shouldSendNoJobToAFullReplicaUntilAProbeFindsRoom() {
        Peer replica = met("replica");
        replica.fill();
        confirm(job());
        confirm(job());
        assertThat(jobsPerMerge(replica)).containsOnlyOnce(1);
        replica.isFull = false;
        replica.state.setHasDiskRoom(true);
        pass(2 * SECOND);
        tick();
        assertThat(replica.jobs()).isEqualTo(2);
        assertThat(replication.copies()).isEqualTo(2);
    }

    @Test
    void shouldWaitFiveSecondsForAServerThatIsArriving() {
        replication.onUp(arriving("peer"));
        confirm(job());
        assertThat(replication.canCopy()).isTrue();
        assertAfter(5 * SECOND, this::hasOutcome);
        assertThat(replication.canCopy()).isFalse();
    }

    private Peer lostReplica() {
        Peer replica = met("replica");
        confirm(job());
        outcomes.clear();
        TestPeers.setLinked(peers, replica.id, false);
        tick();
        return replica;
    }

    @Test
    void shouldWaitFiveSecondsForALostReplicaOnlyIfAPublishRequiresIt() {
        lostReplica();
        confirm(job());
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.NOWHERE);
        outcomes.clear();

        replication.durability().requireReplica();
        confirm(job());
        assertThat(replication.canCopy()).isTrue();
        assertAfter(5 * SECOND, this::hasOutcome);
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.NOWHERE);
        assertThat(replication.canCopy()).isFalse();
        assertThat(replication.durability().isReplicaRequired()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"has ended", "is removed", "drains", "has a draining owner"})
    void shouldNotWaitForALostReplicaThat(String event) {
        Peer replica = lostReplica();
        replication.durability().requireReplica();
        confirm(job());
        assertThat(outcomes).isEmpty();

        switch (event) {
            case "has ended" -> TestPeers.refuse(peers, replica.id);
            case "is removed" -> TestPeers.remove(peers, replica.id);
            case "drains" -> peers.onDraining(replica.id);
            default -> drain(DrainPhase.PUBLISHES);
        }

        assertThat(hasOutcome()).isTrue();
    }

    @Test
    void shouldRepeatTheJobsOfALostMergeWhenALaterOneIsAnswered() {
        Peer replica = met("replica");
        admit(job());
        replication.advance();
        sentTo(replica.id);
        confirm(job());
        assertThat(replica.jobs()).isEqualTo(2);
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK);
    }

    @Test
    void shouldRepeatTheIdsOfALostMerge() {
        Peer replica = met("replica");
        replication.ids().putAll("w", ids(1));
        replication.advance();
        sentTo(replica.id);
        replication.onReset(replica.id);
        run();
        assertThat(replica.merges()).map(Merge::getIdsCount).containsExactly(1);
        assertThat(replication.isEmpty()).isFalse();
    }

    @Test
    void shouldSendAJobAgainForARepeatedConfirmation() {
        Peer replica = met("replica");
        store.confirmAgain(confirm(job()));
        replication.durability().await(Scope.ADDITIONS, outcomes::add);
        replica.isSilent = true;
        run();
        assertThat(outcomes).hasSize(1);
        replica.isSilent = false;
        run();
        assertThat(jobsPerMerge(replica)).containsExactly(1, 1);
        assertThat(outcomes).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplyOnceWhetherAHolderHasAllPagesOfIds(boolean isFull) {
        Peer holder = met("holder");
        holder.isFull = isFull;
        List<Boolean> replies = new ArrayList<>();
        replication.sendIds(holder.id, ids(IdStore.PAGE + 1), replies::add);
        run();
        assertThat(holder.merges()).map(Merge::getOnlyCopy).containsExactly(true, true);
        assertThat(replies).containsExactly(!isFull);
    }

    @Test
    void shouldSendAHolderAllIdsOfAGroupAFewPagesAtATime() {
        Peer holder = met("holder");
        replication.ids().merge("w", ids(IdBacklog.WINDOW * IdStore.PAGE + 1));
        List<Boolean> replies = new ArrayList<>();
        replication.sendAllIds(holder.id, "w", replies::add);
        assertThat(((PeerLinks) Stores.field(replication, "links"))
                        .find(holder.id)
                        .openRequests())
                .isEqualTo(IdBacklog.WINDOW);
        run();
        assertThat(holder.merges()).hasSize(IdBacklog.WINDOW + 1);
        assertThat(replies).containsExactly(true);
    }

    @Test
    void shouldFailTheIdsForAHolderThatLeaves() {
        Peer holder = met("holder");
        List<Boolean> replies = new ArrayList<>();
        replication.sendIds(holder.id, ids(1), replies::add);
        holder.leave();
        assertThat(replies).containsExactly(false);
    }

    @Test
    void shouldGreetOnlyDisksAndAgainWhenOneOfThemHasLeft() {
        Peer stored = peer("disk");
        Peer memory = peer("memory", Rank.SERVER);
        Peer leaving = peer("leaving");
        replicate(memory, 1);
        replication.onReset(memory.id);
        leaving.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .setGreeting(ServerGreeting.newBuilder().setDirectory("d"))),
                List.of());
        run();
        leaving.leave();
        run();
        assertThat(stored.takeCompares())
                .filteredOn(Compare::hasGreeting)
                .map(compare -> compare.getGreeting().getEndedCount())
                .containsExactly(0, 1);
        assertThat(memory.takeCompares()).isNotEmpty().noneMatch(Compare::hasGreeting);
    }

    @Test
    void shouldTellOtherDisksOfFinishedSegmentsAtEachFifthTick() {
        Peer stored = met("disk");
        Peer memory = peer("memory", Rank.SERVER);
        pass(SECOND);
        finish(memory);
        List<Integer> told = new ArrayList<>();
        for (int ticks = 0; ticks < 10; ticks++) {
            pass(SECOND);
            tick();
            told.add(finishedSeries(stored));
        }
        assertThat(told).containsExactly(0, 0, 0, 0, 1, 0, 0, 0, 0, 0);
        assertThat(finishedSeries(memory)).isZero();
    }

    @Test
    void shouldLeaveAllItsEndsToAServerInADrain() {
        removeDisk();
        Peer heir = met("heir");
        finish(heir);
        heir.give(head(nextSegment(PLAIN), assignment(1, GONE, null), 1, 0), List.of());
        drain(DrainPhase.STREAMS);
        assertThat(heir.takeCompares()).isEmpty();
        drain(DrainPhase.HANDOVER);
        drain(DrainPhase.HANDOVER);
        assertThat(heir.takeCompares())
                .map(Compare::getFinishedCount, Compare::getDigestsCount)
                .containsExactly(tuple(1, 0), tuple(0, 1));
    }

    @ParameterizedTest
    @CsvSource({"1, 15", "40, 120"})
    void shouldPollInADrainLessOftenTheMoreSegmentsItHas(int segments, long pauseMs) {
        Peer owner = met("owner");
        IntStream.range(0, segments).forEach(i -> replicate(owner, 1));
        drain(DrainPhase.HANDOVER);
        tick();
        owner.takeDigests();
        assertAfter(pauseMs, () -> {
            run();
            return owner.takeDigests() == segments;
        });
    }

    @Test
    void shouldRecoverFromAFreezeWhenTheServersHaveAnswered() {
        Peer peer = met("peer");
        replication.onThawed();
        assertThat(replication.advance()).as("without segments").isFalse();
        confirm(job());
        peer.takeDigests();
        replication.onThawed();
        assertThat(replication.isRecovering()).isTrue();
        assertThat(replication.advance()).isTrue();
        run();
        assertThat(peer.takeDigests()).isOne();
        assertThat(replication.isRecovering()).isFalse();
    }

    @Test
    void shouldRecoverForASecondWhenARemovedServerReturns() {
        confirm(job());
        met("peer").leave();
        met("new");
        assertThat(replication.isRecovering()).isFalse();
        peer("sidecar", Rank.SIDECAR).leave();
        peer("sidecar", Rank.SIDECAR);
        assertThat(replication.isRecovering()).isFalse();
        met("peer");
        assertAfter(SECOND, () -> !replication.isRecovering());
    }

    @Test
    void shouldReplaceJobsOnlyIfTheirOtherCopyCanGetTheSuccessors() {
        Peer replica = met("replica");
        Segment segment = confirm(job()).place().segment();
        Peer draining = peer("draining");
        draining.bodiesOf(segment.id).set(0);
        draining.drain();
        run();
        assertThat(replication.mayReplace(segment)).isTrue();
        replica.drain();
        run();
        assertThat(replication.mayReplace(segment)).isTrue();
        replica.leave();
        run();
        assertThat(replication.mayReplace(segment)).isFalse();
        draining.bodies.clear();
        replication.onReset(draining.id);
        run();
        assertThat(replication.mayReplace(segment)).isTrue();
    }

    @Test
    void shouldCountOnlyFastDisksWithRoomAsFit() {
        Peer first = met("first");
        peer("memory", Rank.SERVER);
        assertThat(replication.hasTwoFitServers()).isFalse();
        assertThat(replication.isLessSafe(first.id)).isFalse();
        met("second");
        assertThat(replication.hasTwoFitServers()).isTrue();
        first.state.setSlow(true).setSingleCopies(true);
        replication.onReset(first.id);
        run();
        assertThat(replication.hasTwoFitServers()).isFalse();
        assertThat(replication.isLessSafe(first.id)).isTrue();
        replication.setEnabled(false);
        assertThat(replication.isLessSafe(first.id)).isFalse();
    }

    @Test
    void shouldChargeItsLinksServersAndHeads() {
        Peer owner = met("owner");
        assertThat(replication.overheadBytes()).isEqualTo(600);
        owner.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .setGreeting(ServerGreeting.newBuilder().setDirectory("d"))),
                List.of());
        replicate(owner, 1);
        assertThat(replication.overheadBytes()).isEqualTo(600 + 400 + 2070 + 700);
        admit(job());
        assertThat(replication.overheadBytes()).isEqualTo(600 + 400 + 2 * 2070 + 640 + 700 + 200);
    }

    @Test
    void shouldForgetAnOldHeadWithoutJobs() {
        Peer owner = met("owner");
        owner.give(head(nextSegment(PLAIN), assignment(1, owner.id, SELF), 1), List.of());
        run();
        pass(31 * DAY);
        tick();
        assertThat(replication.isEmpty()).isTrue();
        owner.leave();
        run();
        assertThat(disk.rows(Storage.Table.SEGMENTS)).isEmpty();
    }

    @Test
    void shouldEndTheJobsOfASegmentThatAnotherNodeHasFinished() {
        Peer replica = met("replica");
        SegmentId id = confirm(job()).place().segment().id;
        SegmentTable other = new SegmentTable(replica.id, clock, new FakeDisk(() -> 0));
        other.finish(other.obtain(id, Assignment.UNKNOWN));
        replica.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .addAllFinished(other.finished().changedWithin(0))),
                List.of());
        run();
        assertThat(store.all()).isEmpty();
        assertThat(disk.bodies()).isEmpty();
    }

    @Test
    void shouldPassOnAStatusFromAThirdNodeToTheReplica() {
        Peer replica = met("a");
        Peer third = met("b");
        Job job = confirm(job());
        SegmentPart.Builder part = SegmentPart.newBuilder()
                .setHead(SegmentCodec.encode(job.place().segment().head()))
                .addStatuses(SegmentCodec.encode(7, failed(), 0, nowNs).setSlot(0));
        third.send(SegmentNote.newBuilder().setMerge(Merge.newBuilder().addParts(part)), List.of());
        run();
        assertThat(job.place().segment().index().isFailed(0)).isTrue();
        assertThat(replica.merges())
                .flatMap(Merge::getPartsList)
                .flatMap(SegmentPart::getRevisionsList)
                .containsExactly(0L, 7L);
    }

    @Test
    void shouldCloseItsOpenSegmentsInADrain() {
        Peer heir = met("heir");
        Segment done = confirm(job(OTHER, JobStatus.NEW)).place().segment();
        List.copyOf(store.all()).forEach(store::end);
        Segment open = confirm(job()).place().segment();
        drain(DrainPhase.HANDOVER);
        assertThat(done.isFinished()).isTrue();
        assertThat(heir.heads.get(open.id).assignment().owner()).isEqualTo(heir.id);
        assertThat(heir.heads.get(open.id).ended().cardinality()).isEqualTo(Segment.JOBS - 1);
    }

    @Test
    void shouldHandOverNoSegmentWithAnUnconfirmedJob() {
        met("heir").isSilent = true;
        Segment segment = confirm(job()).place().segment();
        drain(DrainPhase.HANDOVER);
        assertThat(segment.assignment().owner()).isEqualTo(SELF);
        assertThat(replication.advance()).isTrue();
    }

    @Test
    void shouldCopyAJobThatHasLeftTheMemoryBeforeItWasSent() {
        Peer replica = met("replica");
        spill(job());
        run();
        assertThat(replica.jobs()).isOne();
        assertThat(replication.isOnTwoDisks()).isTrue();
    }

    @Test
    void shouldNotBeOnTwoDisksOnceTheReplicaKeepsAJobInMemory() {
        Peer replica = met("replica");
        replica.state.setOnDisk(false);
        confirm(job());
        replica.state.setOnDisk(true);
        confirm(job());
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.IN_MEMORY, Kept.ON_DISK);
        assertThat(replication.isOnTwoDisks()).isFalse();
    }

    @Test
    void shouldGiveASuccessorToTheDrainingReplicaOfItsPredecessor() {
        Peer replica = met("replica");
        Job predecessor = confirm(job());
        replica.drain();
        run();
        store.admitSuccessor(job(OTHER, JobStatus.NEW), predecessor.place(), false);
        run();
        assertThat(replica.merges())
                .flatMap(Merge::getPartsList)
                .flatMap(SegmentPart::getPredecessorsList)
                .hasSize(1);
    }

    @Test
    void shouldWaitForNothingBesideAFitReplicaOrWhenIdle() {
        Peer replica = met("replica");
        assertThat(replication.advance()).isFalse();
        replica.isSilent = true;
        admit(job());
        run();
        assertThat(replication.advance()).isFalse();
        pass(2 * SECOND);
        assertThat(replication.advance()).isTrue();
    }

    @Test
    void shouldGiveANewDiskAllEndsThatItRemembers() {
        finish(met("first"));
        pass(DAY);
        Peer later = peer("later");
        run();
        assertThat(finishedSeries(later)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"TAKEOVER, a", "LAST_ATTEMPT, b"})
    void shouldLeaveAPartnerThatIsSilentForAQuarterOfASecondOnlyInTheLastAttempt(DrainPhase phase, String replica) {
        met("a").isSilent = true;
        met("b");
        Segment segment = confirm(job()).place().segment();
        pass(250);
        replication.proceed(phase);
        run();
        assertThat(segment.assignment().replica()).contains(new NodeId(replica));
    }

    @Test
    void shouldTellTheOwnerWhenAReplicaHasMovedFromMemoryToTheDisk() {
        Peer owner = met("owner");
        disk.full.add("");
        replicate(owner, 1);
        disk.full.clear();
        tick();
        assertThat(owner.takeCompares())
                .flatMap(Compare::getDigestsList)
                .map(SegmentDigest::getOnDisk)
                .containsOnly(true);
    }

    @Test
    void shouldNotCallItsRowsStoredWhileTheDiskFails() {
        Peer owner = met("owner");
        replicate(owner, 1);
        disk.setFailing(true);
        replication.onReset(owner.id);
        run();
        assertThat(owner.takeCompares())
                .flatMap(Compare::getDigestsList)
                .map(SegmentDigest::getOnDisk)
                .containsOnly(false);
    }

    @Test
    void shouldSendASuccessorToAFullReplica() {
        Peer replica = met("replica");
        Job predecessor = confirm(job());
        replica.fill();
        confirm(job());
        replica.requests.clear();
        store.admitSuccessor(job(OTHER, JobStatus.NEW), predecessor.place(), false);
        run();
        assertThat(jobsPerMerge(replica)).contains(1);
    }

    @Test
    void shouldCloseAnIdleSegmentOnlyWhenItsJobsHaveEnded() {
        Job job = confirm(job());
        Segment segment = job.place().segment();
        tick();
        pass(MINUTE);
        tick();
        assertThat(segment.hasEnded(1)).isFalse();
        store.end(job);
        tick();
        assertThat(segment.hasEnded(1)).isTrue();
    }

    @Test
    void shouldNotWaitForIdsThatNoPartnerCanTake() {
        replication.ids().putAll("w", ids(1));
        replication.durability().await(Scope.ADDITIONS, outcomes::add);
        run();
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.NOWHERE);
    }

    @Test
    void shouldGiveTheHeldIdsToAPartnerThatComesLater() {
        replication.ids().setHeld("w", true);
        replication.ids().putAll("w", ids(1));
        run();
        Peer partner = peer("partner");
        run();
        assertThat(partner.merges()).map(Merge::getIdsCount).containsExactly(1);
    }

    @Test
    void shouldSayInADrainWhetherJobsAreYetToBeSent() {
        confirm(job());
        drain(DrainPhase.STREAMS);
        assertThat(peers.hasJobsToSend()).isTrue();
        met("heir");
        assertThat(peers.hasJobsToSend()).isFalse();
    }
}
