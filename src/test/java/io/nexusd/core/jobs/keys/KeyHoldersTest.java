package io.nexusd.core.jobs.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.FakeVolumes;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Takeovers;
import io.nexusd.core.jobs.store.Horizon;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyState;
import io.nexusd.proto.jobs.StoredKeyHolder;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyHoldersTest extends JobFixture {
    private final NodeId peer = server("peer");
    private final FakeKeys keys = new FakeKeys();
    private final Replication replication = new Replication(peers, () -> store, FakeVolumes::new, new Takeovers(disk));
    private final KeyHolders holders = new KeyHolders(parts, replication, rules, keys);
    private KeyClaim claim;

    private static final class FakeKeys implements KeyHolders.Keys {
        private boolean has;
        private boolean areOnDisk;
        private boolean isLoading;
        private boolean isStranded;
        private Optional<NodeId> successor = Optional.empty();
        private final Set<String> receivers = new HashSet<>();

        @Override
        public boolean expectsDirectory() {
            return false;
        }

        @Override
        public boolean has(String group) {
            return has;
        }

        @Override
        public boolean isLeaving(String group) {
            return false;
        }

        @Override
        public boolean areOnDisk(String group) {
            return areOnDisk;
        }

        @Override
        public boolean isLoading() {
            return isLoading;
        }

        @Override
        public List<NodeId> replicated() {
            return List.of();
        }

        @Override
        public boolean areIncomplete(NodeId holder) {
            return false;
        }

        @Override
        public boolean isWrittenOff(NodeId process) {
            return true;
        }

        @Override
        public boolean wereAdopted(NodeId holder) {
            return false;
        }

        @Override
        public boolean areWithheld(NodeId holder) {
            return false;
        }

        @Override
        public Optional<NodeId> successor(NodeId process) {
            return successor;
        }

        @Override
        public boolean isStranded(String process) {
            return isStranded;
        }

        @Override
        public List<String> dismissed() {
            return List.of();
        }

        @Override
        public void handOver(KeyHolder holder) {
            receivers.add(holder.getNode());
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
        peers.reachable().forEach(member -> holders.onState(member, poll, answer.build()));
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

    private StoredKeyHolder row() {
        return RowStates.parse(disk.rows(Table.KEY_HOLDERS).get(0), StoredKeyHolder.parser());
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
    void shouldClaimAboveAnEpochFromAFastClockAndWaitForAllKeys() {
        long epoch = clock.next() + ns(DAY);
        holders.learn(heldBy("dead", epoch).build());
        keys.has = true;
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
    void shouldNameTheMemberThatHasTheDirectoryOfTheHolder() {
        holders.learn(heldBy("ended", 1).build());
        keys.successor = Optional.of(peer);

        assertThat(holders.state(claim).getProcessesList()).containsExactly("ended");
        assertThat(holders.state(claim).getSourcesList()).containsExactly("peer");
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
    void shouldHandItsKeysToAHigherClaim() {
        becomeHolder();
        Job job = admit(ordered("k"));
        keys.has = true;
        holders.learn(heldBy("peer", Long.MAX_VALUE).build());
        store.advanceKeys();
        assertThat(job.state()).isEqualTo(State.BLOCKED);
        assertThat(holders.advance()).isTrue();
        assertThat(keys.receivers).containsExactly("peer");
        assertThat(holders.state(claim))
                .isEqualTo(KeyState.newBuilder()
                        .setHasKeys(true)
                        .setKnewHolder(true)
                        .addSources("peer")
                        .build());
        disk.isOn = false;
        assertThat(holders.state(claim).getKnewHolder()).isFalse();
        keys.has = false;
        assertThat(holders.advance()).isFalse();
    }

    @Test
    void shouldLookAgainWhenTheHolderEnds() {
        holders.learn(heldBy("peer", 1).build());
        holders.advance();
        keys.has = true;
        holders.onChanged(peer, false);
        TestPeers.remove(peers, peer);
        assertThat(holders.advance()).isTrue();
    }

    @Test
    void shouldFindTheHolderOfAdoptedIds() {
        store.ids().put(new IdTable.Entry("o", new UUID(1, 1), 1, 1, nowNs + 1));
        holders.tick();
        assertThat(holders.bytes()).isEqualTo(1400);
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
    void shouldWaitTenMinutesForTheDirectoriesOfAHolderThatNoneSawEnd() {
        holders.learn(heldBy("a1", 1)
                .putDirectories("a1", "a")
                .putDirectories("b1", "b")
                .putDirectories("peer", "peer")
                .build());
        inquire(KeyState.newBuilder().addProcesses("b1"));
        pass(10 * MINUTE - SECOND);
        inquire();
        assertThat(holders.isOwn(claim)).isFalse();
        assertThat(effects.events).singleElement().asString().contains("directory of a;");
        pass(SECOND);
        inquire();
        assertThat(holders.isOwn(claim)).isTrue();
    }

    @Test
    void shouldNameTheDirectoryOfItsStandby() {
        NodeId withDisk = TestPeers.add(peers, "old", RELEASE_0_4);
        becomeHolder();
        replication.standby().appoint(withDisk);
        holders.advance();
        assertThat(lastTo(peer).getKeys().getNote().getHolder().getDirectoriesMap())
                .containsOnlyKeys("self", "old");
        replication.standby().appoint(peer);
        holders.advance();
        assertThat(row().getHolder().getDirectoriesMap()).containsOnlyKeys("self");
    }

    @Test
    void shouldAppointItsStandbyInADrain() {
        TestPeers.add(peers, "old", RELEASE_0_3);
        NodeId chosen = server("q");
        becomeHolder();
        replication.standby().appoint(chosen);
        peers.onDraining(SELF);
        holders.advance();
        assertThat(claim.holder())
                .extracting(KeyHolder::getNode, KeyHolder::getPredecessor, KeyHolder::getDirectoriesCount)
                .containsExactly("q", "self", 1);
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
    void shouldReclaimAGroupOnlyWithTwoCopies() {
        holders.learn(heldBy("peer", 1).build());
        assertThat(holders.reclaim(claim, peer)).isFalse();
        replication.setEnabled(true);
        assertThat(holders.reclaim(claim, server("other"))).isFalse();
        assertThat(holders.reclaim(claim, peer)).isTrue();
    }

    @Test
    void shouldNoteOrderedRowsAndForgetAnEndedGroup() {
        becomeHolder();
        admit(ordered("k"));
        assertThat(row().getHasOrderedJobs()).isTrue();
        holders.tick();
        assertThat(row().getHasOrderedJobs()).isTrue();
        store.remove(GROUP, Removal.DELETED);
        holders.tick();
        assertThat(row().getHasOrderedJobs()).isFalse();
        groups.remove(group(GROUP));
        holders.tick();
        assertThat(disk.rows(Table.KEY_HOLDERS)).isEmpty();
        assertThat(holders.advance()).isFalse();
    }

    @Test
    void shouldBeginOnlyWhenItsStoredJobsAreLoaded() {
        holders.restore("", StoredKeyHolder.newBuilder().addProcesses("earlier").build());
        holders.restore(
                "w",
                StoredKeyHolder.newBuilder()
                        .setHolder(heldBy("earlier", 1))
                        .setHasOrderedJobs(true)
                        .build());
        holders.onRestored();
        assertThat(row().getProcessesList()).containsExactly("self", "earlier");
        assertThat(holders.state(claim).getProcessesList()).containsExactly("earlier");
        keys.areOnDisk = true;
        keys.isLoading = true;
        inquire();
        inquire();
        assertThat(claim.isReady()).isFalse();
        assertThat(holders.isRestoring("w")).isTrue();
        assertThat(claim.isRestoring()).isTrue();
        keys.areOnDisk = false;
        pass(10);
        inquire();
        assertThat(claim.isReady()).isTrue();
        assertThat(holders.isRestoring("w")).isFalse();
    }

    @Test
    void shouldTakeSpilledGroupsFromAHolderThatWouldNotFetchThem() {
        TestPeers.add(peers, "old", RELEASE_0_4);
        holders.learn(heldBy("old", 1).build());
        holders.setSpilled(GROUP, true);
        becomeHolder();
        assertThat(store.horizons().get(GROUP).through()).isEqualTo(Horizon.UNKNOWN);
    }

    @Test
    void shouldAwaitAPredecessorThatHasLeftTheKeysOnItsDisk() {
        holders.learn(heldBy(SELF.value(), 1)
                .setPredecessor("gone")
                .putDirectories("gone", "old")
                .build());
        inquire(KeyState.newBuilder().setHasKeys(true));
        keys.isStranded = true;

        nowNs += 1_000_000_000L;
        inquire();
        assertThat(claim.isReady()).isFalse();
        assertThat(holders.problem(claim)).contains("are in the data directory of old");

        keys.isStranded = false;
        nowNs += 1_000_000_000L;
        inquire();
        assertThat(claim.isReady()).isTrue();
    }
}
