package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.replication.SegmentSync.Report;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredServer;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WhereaboutsTest extends PartsFixture {
    private final NodeId peer = server("peer");
    private final Whereabouts whereabouts = new Whereabouts(state, null, rules);

    /** The tests set the state of segments directly, so all are counted again. */
    private Whereabouts whereabouts() {
        syncs.all().forEach(syncs::touch);
        return whereabouts;
    }

    private static Report report(SegmentSync sync, boolean hasMore) {
        return new Report(sync.segment.assignment(), 0, hasMore, true, true, false);
    }

    /** A copy whose owner has acknowledged all of it. */
    private SegmentSync acknowledged(NodeId replica) {
        SegmentSync sync = copy(peer, replica, 2);
        syncs.begin(sync, links.to(peer));
        sync.reports.put(peer, report(sync, false));
        return sync;
    }

    /** A segment of an earlier process, whose rows have yet to be read. */
    private SegmentSync unread(NodeId owner) {
        Segment earlier = copy(ORDERED, owner, null, 1).segment;
        table.flush();
        syncs.remove(earlier);
        new SegmentReader(table, disk, null).restore(disk.jobExtents());
        assertThat(earlier.isRead()).isFalse();
        return syncs.of(earlier);
    }

    private void awaitServer() {
        servers.restore(serverRow("d", StoredServer.newBuilder().setName("away").setPhase(StoredServer.Phase.ENDED)));
    }

    @Test
    void shouldCallOwnJobsMovingUntilTheyMayBeGranted() {
        SegmentSync sync = copy(SELF, null, 1);
        assertThat(whereabouts().isMoving(GROUP)).isTrue();
        assertThat(whereabouts().isMoving(OTHER)).isFalse();
        assertThat(whereabouts().keyedNames()).isEmpty();
        sync.isCleared = true;
        assertThat(whereabouts.isMoving(GROUP)).as("before it is counted again").isTrue();
        assertThat(whereabouts().isMoving(GROUP)).isFalse();
    }

    @Test
    void shouldCallReplicasMovingWhileTheirOwnerIsInDoubt() {
        SegmentSync sync = copy(peer, SELF, 1);
        assertThat(whereabouts().isMoving(GROUP)).isFalse();
        TestPeers.setLinked(peers, peer, false);
        assertThat(whereabouts().isMoving(GROUP)).isTrue();
        TestPeers.setLinked(peers, peer, true);
        sync.isInTransit = true;
        assertThat(whereabouts().isMoving(GROUP)).isTrue();
        sync.isInTransit = false;
        TestPeers.remove(peers, peer);
        assertThat(whereabouts().isMoving(GROUP)).isTrue();
        table.end(sync.segment, 0);
        assertThat(whereabouts().isMoving(GROUP)).isFalse();
    }

    @Test
    void shouldIgnoreAHeadInWhichThisNodeHasNoPart() {
        lackOneJob(copy(ORDERED, GONE, null, 0));
        assertThat(whereabouts().isMoving(GROUP)).isFalse();
        assertThat(whereabouts().keyedNames()).isEmpty();
        lackOneJob(copy(ORDERED, GONE, SELF, 0));
        assertThat(whereabouts().keyedNames()).containsExactly("w");
        assertThat(whereabouts().ordered("w").areHere()).isTrue();
        assertThat(whereabouts().ordered("w").owners()).isEmpty();
    }

    @Test
    void shouldSumUpTheOrderedSegmentsOfAName() {
        copy(ORDERED, peer, SELF, 2);
        assertThat(whereabouts().ordered("w"))
                .extracting(Whereabouts.Ordered::areHere, Whereabouts.Ordered::lastNumber, Whereabouts.Ordered::owners)
                .containsExactly(false, 11L, Set.of(peer));
        SegmentSync own = copy(ORDERED, SELF, null, 1);
        assertThat(whereabouts().ordered("w").areIncomplete()).isTrue();
        assertThat(whereabouts().ordered("w").isUnread()).isFalse();
        own.isCleared = true;
        assertThat(whereabouts().ordered("w"))
                .extracting(
                        Whereabouts.Ordered::areHere,
                        Whereabouts.Ordered::areIncomplete,
                        Whereabouts.Ordered::lastNumber)
                .containsExactly(true, false, 20L);
        table.end(own.segment, 0);
        assertThat(whereabouts().ordered("w"))
                .extracting(Whereabouts.Ordered::areHere, Whereabouts.Ordered::lastNumber, Whereabouts.Ordered::owners)
                .containsExactly(false, 20L, Set.of(peer));
    }

    @Test
    void shouldNotTrustTheLastNumberBeforeTheRowsAreRead() {
        unread(GONE);
        assertThat(whereabouts().ordered("w").isUnread()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent disk", "silent replica", "fuller copy"})
    void shouldAwaitMissingOrderedJobsThatMayYetCome(String source) {
        SegmentSync sync = copy(ORDERED, SELF, peer, 1);
        sync.isCleared = true;
        syncs.begin(sync, links.to(peer));
        lackOneJob(sync);
        assertThat(whereabouts().ordered("w").areIncomplete()).isFalse();
        pass(MINUTE);
        switch (source) {
            case "absent disk" -> awaitServer();
            case "silent replica" -> sync.isCompared = false;
            default -> sync.reports.put(peer, report(sync, true));
        }
        assertAfter(
                rules.holderWaitMs - MINUTE, () -> !whereabouts().ordered("w").areIncomplete());
    }

    @Test
    void shouldNameAnAbsentServerOnlyIfItMayHaveUncountedJobs() {
        awaitServer();
        SegmentSync own = copy(SELF, null, 1);
        lackOneJob(copy(peer, SELF, 1));
        assertThat(whereabouts().away()).isEmpty();
        links.setEnabled(false);
        assertThat(whereabouts().away()).containsExactly("away");
        links.setEnabled(true);
        lackOneJob(own);
        assertThat(whereabouts().away()).containsExactly("away");
    }

    @Test
    void shouldReportALossForTwentySecondsAfterARestart() {
        SegmentSync sync = copy(peer, SELF, 1);
        lackOneJob(sync);
        assertThat(whereabouts().hasLost(GROUP)).as("with a new directory").isFalse();
        servers.onRestored(true);
        assertThat(whereabouts().hasLost(OTHER)).isFalse();
        sync.reports.put(peer, report(sync, true));
        assertThat(whereabouts().hasLost(GROUP))
                .as("while another node has the job")
                .isFalse();
        sync.reports.put(peer, report(sync, false));
        assertAfter(20 * SECOND, () -> !whereabouts().hasLost(GROUP));
    }

    @Test
    void shouldReportALossOnlyOfJobsThatThisDirectoryShouldHave() {
        servers.onRestored(true);
        copy(SELF, null, 1);
        SegmentSync foreign = copy(peer, null, 1);
        lackOneJob(foreign);
        assertThat(whereabouts().hasLost(GROUP)).isFalse();
        foreign.isRestored = true;
        assertThat(whereabouts().hasLost(GROUP)).isTrue();
        assertThat(whereabouts().unownedJobs()).isOne();
    }

    @Test
    void shouldCountTheJobsThatTheirReplicaLacks() {
        SegmentSync own = copy(SELF, peer, 3);
        copy(peer, SELF, 7);
        syncs.begin(own, links.to(peer));
        assertThat(whereabouts().singleCopies()).isEmpty();
        own.setMissing(slots(0, 2));
        assertThat(whereabouts().singleCopies()).containsExactly(entry(GROUP, 2L));
        assertThat(whereabouts().unreplicatedBytes()).isEqualTo(bytes(2));
        peers.onDraining(peer);
        assertThat(whereabouts().onlyHere()).isEqualTo(3);
        assertThat(whereabouts().remaining()).isEqualTo(3);
    }

    @Test
    void shouldCountHandedOverJobsWhoseNewOwnerIsOutOfReach() {
        copy(peer, SELF, 2).isInTransit = true;
        copy(peer, SELF, 5);
        assertThat(whereabouts().onlyHere()).isZero();
        TestPeers.setLinked(peers, peer, false);
        assertThat(whereabouts().onlyHere()).isEqualTo(2);
    }

    @Test
    void shouldHaveReplicasOnlyWithTheJobsOfOthers() {
        copy(SELF, peer, 1);
        copy(peer, SELF, 0);
        assertThat(whereabouts().hasReplicas()).isFalse();
        copy(peer, SELF, 1);
        assertThat(whereabouts().hasReplicas()).isTrue();
    }

    @Test
    void shouldNotEndADrainWithOwnJobsOrUnsentEnds() {
        SegmentSync sync = copy(SELF, null, 1);
        assertThat(whereabouts().isHandedOver()).isFalse();
        table.end(sync.segment, 0);
        assertThat(whereabouts().isHandedOver()).isTrue();
        links.to(peer).areEndsDue = true;
        assertThat(whereabouts().isHandedOver()).isFalse();
        TestPeers.setLinked(peers, peer, false);
        assertThat(whereabouts().isHandedOver()).isTrue();
        syncs.onChanged(sync);
        assertThat(whereabouts().isHandedOver()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false, true",
        "false, false, false, false",
        "true, true, false, false",
        "true, false, true, false"
    })
    void shouldLeaveTheJobsOfAnAbsentOwnerOnlyOnADiskThatStays(
            boolean hasDisk, boolean fails, boolean retires, boolean mayLeave) {
        disk.isOn = hasDisk;
        copy(GONE, SELF, 1);
        disk.setFailing(fails);
        if (retires) {
            peers.onRetiring();
        }
        assertThat(whereabouts().isHandedOver()).isEqualTo(mayLeave);
    }

    @Test
    void shouldWaitUntilTheOwnerHasAllOfACopy() {
        SegmentSync replica = acknowledged(SELF);
        SegmentSync spare = acknowledged(null);
        assertThat(whereabouts().isHandedOver()).isTrue();
        replica.setMissing(slots(0));
        assertThat(whereabouts().isHandedOver()).isFalse();
        replica.setMissing(slots());
        spare.reports.put(peer, new Report(Assignment.UNKNOWN, 0, false, true, true, false));
        assertThat(whereabouts().isHandedOver()).isFalse();
        spare.reports.clear();
        assertThat(whereabouts().isHandedOver()).isFalse();
    }

    @Test
    void shouldWaitForAThirdDiskUnlessTheBacklogIsLarge() {
        SegmentSync sync = acknowledged(SELF);
        server("memory");
        assertThat(whereabouts().isHandedOver()).isTrue();
        withDisk("third");
        rules.backlogBytes = bytes(2);
        assertThat(whereabouts().isHandedOver()).isFalse();
        rules.backlogBytes--;
        assertThat(whereabouts().isHandedOver()).isTrue();
        disk.setFailing(true);
        assertThat(whereabouts().isHandedOver()).isFalse();
        disk.setFailing(false);
        rules.backlogBytes++;
        sync.reports.put(peer, new Report(sync.segment.assignment(), 0, false, true, true, true));
        assertThat(whereabouts().isHandedOver())
                .as("if the owner finds no room")
                .isTrue();
    }

    @Test
    void shouldKeepAReplicaInMemoryUntilItIsReplacedOrItsOwnerDrains() {
        disk.isOn = false;
        rules.backlogBytes = 1;
        acknowledged(null);
        assertThat(whereabouts().isHandedOver()).isTrue();
        acknowledged(SELF);
        assertThat(whereabouts().isHandedOver()).isFalse();
        peers.onDraining(peer);
        assertThat(whereabouts().isHandedOver()).isTrue();
    }

    @Test
    void shouldRetireOnlyWhenTheOwnerHasTheJobsOnItsDiskAndNoThirdDiskCanTakeThem() {
        SegmentSync sync = acknowledged(SELF);
        peers.onRetiring();
        assertThat(whereabouts().remaining()).isZero();
        sync.reports.put(peer, new Report(sync.segment.assignment(), 0, false, false, true, false));
        assertThat(whereabouts().remaining()).isEqualTo(2);
        sync.reports.put(peer, report(sync, false));
        withDisk("third");
        assertThat(whereabouts().remaining()).isEqualTo(2);
        links.setEnabled(false);
        assertThat(whereabouts().isHandedOver()).isTrue();
    }
}
