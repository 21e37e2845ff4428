package io.nexusd.core.jobs.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.FakeStandby;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyState;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyHoldersTest extends JobFixture {
    private final NodeId peer = server("peer");
    private final FakeOlderKeys older = new FakeOlderKeys();
    private boolean hasUnconfirmed;
    private final KeyHolders holders = new KeyHolders(parts, name -> hasUnconfirmed, older);
    private KeyClaim claim;

    private static final class FakeOlderKeys implements Format1Keys {

        @Override
        public boolean hasOrderedRows(String name) {
            return false;
        }

        @Override
        public boolean awaitsOrderedJobs(String name) {
            return false;
        }

        @Override
        public boolean awaitsIds(KeyClaim claim) {
            return false;
        }
    }

    @BeforeEach
    void begin() {
        join();
        group(GROUP);
        claim = holders.claim("w");
    }

    private static KeyHolder.Builder heldBy(String node, long epoch) {
        return KeyHolder.newBuilder().setGroup("w").setNode(node).setEpoch(epoch);
    }
    /** A publish looks for the holder, and all members give the same answer. Returns whether they were asked. */
    private boolean inquire(KeyState.Builder answer) {
        holders.find(claim);
        holders.advance();
        long poll = claim.poll;
        peers.reachable()
                .forEach(member -> holders.onNote(
                        member,
                        KeyHolders.note(
                                claim, KeyNote.newBuilder().setSerial(poll).setState(answer))));
        holders.advance();
        return poll != 0;
    }

    private boolean inquire() {
        return inquire(KeyState.newBuilder());
    }

    private void becomeHolder() {
        inquire();
        inquire();
        assertThat(holders.find(claim)).contains(SELF);
        sentTo(peer);
    }

    /** What this node answers to an inquiry. */
    private KeyState stateFor(NodeId asking) {
        holders.onNote(
                asking, KeyHolders.note(claim, KeyNote.newBuilder().setSerial(1).setInquiry(true)));
        return lastTo(asking).getKeys().getNote().getState();
    }

    @Test
    void shouldAdoptOnlyHigherClaims() {
        for (KeyHolder.Builder stated :
                List.of(heldBy("a", 2), heldBy("b", 2), heldBy("b", 2).setRevision(1))) {
            assertThat(claim.adopt(stated.build(), nowNs)).isTrue();
            assertThat(claim.adopt(stated.build(), nowNs)).isFalse();
        }
        assertThat(claim.adopt(heldBy("z", 1).setRevision(9).build(), nowNs)).isFalse();
    }

    @Test
    void shouldInquireAtOnceWhenAnotherNodeHasPassedItsKeysOn() {
        KeyState.Builder hasKeys = KeyState.newBuilder().setHasKeys(true);
        holders.learn(heldBy(SELF.value(), 1).build());
        assertThat(inquire(hasKeys)).isTrue();
        assertThat(inquire(hasKeys)).isFalse();

        holders.onNote(peer, KeyHolders.note(claim, KeyNote.newBuilder()));

        assertThat(inquire()).isTrue();
    }

    @Test
    void shouldTellAnInquiringHolderWhenTheKeysHaveLeft() {
        hasUnconfirmed = true;
        holders.learn(heldBy("peer", 1).build());
        assertThat(stateFor(peer).getHasKeys()).isTrue();
        holders.advance();
        assertThat(sentTo(peer)).isEmpty();

        hasUnconfirmed = false;
        holders.advance();

        assertThat(sentTo(peer)).hasSize(1);
    }

    @Test
    void shouldBackOffWhileAnotherNodeHasTheKeys() {
        KeyState.Builder hasKeys = KeyState.newBuilder().setHasKeys(true);
        inquire(hasKeys);
        for (int ms : List.of(10, 20, 40, 80, 160, 320, 640, 640)) {
            assertAfter(ms, () -> inquire(hasKeys));
        }
        assertThat(holders.advance()).isTrue();
        assertThat(holders.problem(claim)).contains("out of reach;");
        holders.tick();
        assertThat(holders.advance()).isFalse();
    }

    @Test
    void shouldLeaveTheClaimForASecondToANodeWithMoreOrderedJobs() {
        holders.learn(heldBy("dead", 1).build());
        store.ids().put(id(1, HOUR));
        KeyState.Builder hasMore = KeyState.newBuilder().setHasOrderedJobs(true).addOrderedBodies(90_000);
        inquire(hasMore);
        for (int ms : List.of(10, 20, 40, 80, 160, 320, 640)) {
            assertThat(holders.isOwn(claim)).isFalse();
            assertAfter(ms, () -> inquire(hasMore));
        }
        assertThat(holders.isOwn(claim)).isTrue();
    }

    @Test
    void shouldClaimAboveAnEpochFromAFastClockAndWaitForAllKeys() {
        long epoch = clock.next() + ns(DAY);
        holders.learn(heldBy("dead", epoch).build());
        store.ids().put(id(1, HOUR));
        inquire(KeyState.newBuilder().setHasKeys(true));
        assertThat(sentTo(peer)).map(note -> note.getKeys().getNote()).anyMatch(note -> !note.hasInquiry());
        assertThat(claim.holder().getEpoch()).isEqualTo(epoch + 1);
        inquire(KeyState.newBuilder().setHasKeys(true));
        assertThat(claim.isReady()).isFalse();
        assertThat(effects.events).isEmpty();
    }

    @Test
    void shouldNotClaimWhileAMemberStillSeesTheHolder() {
        inquire(KeyState.newBuilder().addSources("unknown"));
        assertThat(holders.isOwn(claim)).isFalse();
        pass(10);
        inquire(KeyState.newBuilder().addSources("self").addSources("peer"));
        assertThat(holders.isOwn(claim)).isTrue();
    }

    @Test
    void shouldNameTheRunningHolder() {
        holders.learn(heldBy("ended", 1).build());
        assertThat(stateFor(peer).getSourcesList()).isEmpty();
        holders.learn(heldBy("peer", 2).build());
        assertThat(stateFor(peer).getSourcesList()).containsExactly("peer");
    }

    @Test
    void shouldEndAnInquiryWhoseAnswerMayBeLost() {
        holders.find(claim);
        holders.advance();
        holders.onChanged(peer, true);
        holders.advance();
        assertThat(claim.poll).isZero();
        assertThat(holders.isOwn(claim)).isFalse();
    }

    @Test
    void shouldHandItsIdsToAHigherClaimOnceItsJobsAreConfirmed() {
        becomeHolder();
        Job job = admit(ordered("k"));
        store.ids().put(id(1, HOUR));
        hasUnconfirmed = true;
        standby.join(Rank.SERVER);
        holders.learn(heldBy(FakeStandby.ID.value(), Long.MAX_VALUE).build());
        store.advanceKeys();
        assertThat(job.state()).isEqualTo(State.BLOCKED);
        assertThat(holders.advance()).isTrue();
        assertThat(sentTo(FakeStandby.ID)).isEmpty();
        hasUnconfirmed = false;
        holders.advance();
        assertThat(stateFor(peer).getHasKeys()).isTrue();
        assertThat(holders.hasIdsToHandOver()).isTrue();
        settle();
        assertThat(standby.merges).anyMatch(merge -> merge.getOnlyCopy() && merge.getIdsCount() == 1);
        assertThat(stateFor(peer).getHasKeys()).isFalse();
        assertThat(holders.hasIdsToHandOver()).isFalse();
    }

    @Test
    void shouldStateOrderedJobsApartFromIds() {
        admit(ordered("k", 7));
        assertThat(stateFor(peer))
                .extracting(KeyState::getHasKeys, KeyState::getHasOrderedJobs, KeyState::getLastNumbersList)
                .containsExactly(false, true, List.of(7L));
    }

    @Test
    void shouldLookAgainWhenTheHolderEnds() {
        holders.learn(heldBy("peer", 1).build());
        holders.advance();
        hasUnconfirmed = true;
        holders.onChanged(peer, false);
        TestPeers.remove(peers, peer);
        assertThat(holders.advance()).isTrue();
    }

    @Test
    void shouldFindTheHolderOfAdoptedIds() {
        store.ids().put(new IdTable.Entry("o", new UUID(1, 1), 1, 1, nowNs + 1));
        holders.tick();
        assertThat(holders.bytes()).isEqualTo(1500);
    }

    @Test
    void shouldStateItsClaimToANewMemberAndThenToAll() {
        becomeHolder();
        NodeId added = server("new");
        holders.onChanged(added, true);
        assertThat(sentTo(added)).hasSize(1);
        holders.tick();
        holders.tick();
        assertThat(sentTo(peer)).hasSize(1);
    }

    @Test
    void shouldStateItsClaimToANewSidecarAlone() {
        becomeHolder();
        NodeId added = TestPeers.add(peers, "new", Rank.SIDECAR);
        holders.onChanged(added, true);
        holders.tick();
        assertThat(sentTo(added)).hasSize(1);
        assertThat(sentTo(peer)).isEmpty();
    }

    @Test
    void shouldCheckItsClaimASecondAfterAFreeze() {
        becomeHolder();
        Job job = admit(ordered("k"));

        assertThat(claim.isReady()).isTrue();
        holders.onFrozen();
        store.advanceKeys();
        assertThat(job.state()).isEqualTo(State.BLOCKED);
        assertThat(holders.advance()).isTrue();
        assertAfter(SECOND, this::inquire);
    }

    @Test
    void shouldAppointItsStandbyInADrain() {
        becomeHolder();
        standby.join(Rank.SERVER_WITH_DISK);
        peers.onDraining(SELF);
        holders.advance();
        assertThat(claim.holder())
                .extracting(KeyHolder::getNode, KeyHolder::getPredecessor)
                .containsExactly("standby", "self");
    }

    @Test
    void shouldVisitFewClaimsInEachTurnOfADrainAndPassAllOnAtOnce() {
        IntStream.range(0, 1000)
                .forEach(group ->
                        holders.learn(heldBy("self", 1).setGroup("g" + group).build()).isComplete = true);
        peers.onDraining(peer);
        peers.onDraining(SELF);
        holders.advance();

        assertThat(new Visits(holders).during(holders::advance))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(500));
        assertThat(holders.claims()).filteredOn(holders::isOwn).hasSize(1000);

        standby.join(Rank.SERVER_WITH_DISK);
        holders.advance();

        assertThat(holders.claims()).noneMatch(holders::isOwn);
    }

    @Test
    void shouldVisitFewClaimsWhileADrainWaitsForIds() {
        IntStream.range(0, 1000).forEach(group -> holders.claim("g" + group));
        holders.learn(heldBy("peer", 1).setGroup("g999").build());
        hasUnconfirmed = true;
        assertThat(holders.hasIdsToHandOver()).isTrue();

        assertThat(new Visits(holders).during(holders::hasIdsToHandOver))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(10));

        holders.learn(heldBy("dead", 2).setGroup("g999").build());
        holders.learn(heldBy("peer", 1).setGroup("g0").build());
        assertThat(holders.hasIdsToHandOver())
                .as("a claim that was passed before")
                .isTrue();
        hasUnconfirmed = false;
        assertThat(holders.hasIdsToHandOver()).isFalse();
    }

    @Test
    void shouldAskOnlyTheSidecarThatHeldTheKeys() {
        NodeId former = TestPeers.add(peers, "former", Rank.SIDECAR);
        NodeId other = TestPeers.add(peers, "other", Rank.SIDECAR);
        holders.learn(heldBy("self", 1).setPredecessor("former").build());
        holders.advance();
        assertThat(sentTo(former)).hasSize(1);
        assertThat(sentTo(other)).isEmpty();
    }

    @Test
    void shouldStoreItsClaimAndForgetAnEndedGroup() {
        becomeHolder();
        holders.tick();
        KeyHolders next = new KeyHolders(parts, name -> false, older);
        disk.rows(Table.KEY_HOLDERS).forEach(next::restore);
        assertThat(next.claim("w").holder()).isEqualTo(claim.holder());
        groups.remove(group(GROUP));
        holders.tick();
        assertThat(disk.rows(Table.KEY_HOLDERS)).isEmpty();
        assertThat(holders.advance()).isFalse();
    }

    @Test
    void shouldAcceptJobsBeforeItOwnsAllOrderedOnesAndStartThemAfterwards() {
        Job job = admit(ordered("k", 5));
        inquire();
        inquire(KeyState.newBuilder().setHasOrderedJobs(true).addLastNumbers(70));
        store.advanceKeys();
        assertThat(claim.isReady()).isTrue();
        assertThat(store.keyQueues().nextNumber(1)).isEqualTo(71);
        assertThat(job.state()).isEqualTo(State.BLOCKED);
        pass(SECOND);
        inquire();
        readPages(store::advanceKeys);
        assertThat(job.state()).isEqualTo(State.WAITING);
    }
}
