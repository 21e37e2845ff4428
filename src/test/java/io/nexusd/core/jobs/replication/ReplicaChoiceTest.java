package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.SegmentNote;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which node becomes the replica or the heir of an owned segment. */
class ReplicaChoiceTest extends OwnerFixture {
    /** Adds a server that has the first jobs of a segment, and has said so. */
    private Peer having(String name, Rank rank, Segment segment, int jobs) {
        Peer peer = peer(name, rank);
        peer.bodiesOf(segment.id).set(0, jobs);
        peer.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .addDigests(digest(
                                                segment.head(),
                                                IntStream.range(0, jobs).toArray())
                                        .setOnDisk(rank == Rank.SERVER_WITH_DISK))),
                List.of());
        return peer;
    }

    private void probe(Peer peer) {
        replication.onReset(peer.id);
        run();
    }

    @Test
    void shouldPreferADiskAndThenTheNodeThatLacksTheLeast() {
        Segment segment = own(3);
        having("a", Rank.SERVER_WITH_DISK, segment, 1);
        having("b", Rank.SERVER, segment, 3);
        having("c", Rank.SERVER_WITH_DISK, segment, 2);
        run();
        assertThat(holders(segment)).isEqualTo("self c");
    }

    @Test
    void shouldPreferAnotherHostToANodeThatLacksLess() {
        Segment segment = own(3);
        TestPeers.locate(peers, new NodeIdentity(SELF, "c", "self", new Endpoint("near", 1), 0, 2, "", 1));
        having("near", Rank.SERVER_WITH_DISK, segment, 3);
        having("far", Rank.SERVER_WITH_DISK, segment, 0);
        run();
        assertThat(holders(segment)).isEqualTo("self far");
    }

    @Test
    void shouldKeepAFullDiskThatHasAllJobs() {
        Peer full = peer("full");
        Segment segment = own(2);
        full.fill();
        probe(full);
        peer("empty");
        run();
        assertThat(holders(segment)).isEqualTo("self full");
    }

    @ParameterizedTest(name = "room for {0} bytes here, and for {1} at the replica")
    @CsvSource({"0, 9000000, replica self", "0, 1000, self replica", "9000000, 9000000, self replica"})
    void shouldHandOverASegmentForWhoseMissingJobsOnlyAnotherServerHasRoom(long own, long other, String expected) {
        removeDisk();
        peer("replica").state.setRoomBytes(other);
        Segment segment = own(PLAIN, 3, jobs(PLAIN, 1));
        replication.setRoom(own, 0);
        pass(3 * SECOND);
        review();
        assertThat(holders(segment)).isEqualTo(expected);
    }

    @Test
    void shouldMoveAReplicaFromMemoryToADisk() {
        peer("memory", Rank.SERVER);
        Segment segment = own(2);
        assertThat(holders(segment)).isEqualTo("self memory");
        assertThat(replication.isOnTwoDisks()).isFalse();
        peer("disk");
        run();
        assertThat(holders(segment)).isEqualTo("self disk");
        assertThat(replication.isOnTwoDisks()).isTrue();
    }

    @Test
    void shouldReplaceASlowReplicaOnlyIfSomethingWaitsForIt() {
        Peer slow = peer("slow");
        Segment segment = own(2);
        peer("fast");
        slow.state.setSlow(true);
        probe(slow);
        assertThat(holders(segment)).isEqualTo("self slow");
        replication.end(segment, 0);
        review();
        assertThat(holders(segment)).isEqualTo("self fast");
    }

    @Test
    void shouldKeepADrainingReplicaForLackOfAnother() {
        Peer replica = peer("replica");
        Segment segment = own(1);
        replica.drain();
        run();
        assertThat(holders(segment)).isEqualTo("self replica");
        replication.setEnabled(false);
        run();
        assertThat(holders(segment)).isEqualTo("self");
    }

    @Test
    void shouldGiveTheHeadsToAServerWithoutRoom() {
        Peer full = peer("full");
        full.fill();
        run();
        assertThat(List.of(own(1), own(1))).map(OwnerFixture::holders).containsOnly("self full");
        assertThat(full.jobs()).isZero();
        assertThat(replication.isOnTwoDisks()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, replica", "false, self replica"})
    void shouldLeaveAFailingDiskForAReplicaWithRoom(boolean hasRoom, String holders) {
        Peer replica = peer("replica");
        Segment plain = own(1);
        Segment ordered = own(ORDERED, 1);
        replica.state.setHasDiskRoom(hasRoom);
        probe(replica);
        disk.setFailing(true);
        review();
        assertThat(List.of(plain, ordered)).map(OwnerFixture::holders).containsExactly(holders, "self replica");
    }

    @ParameterizedTest
    @CsvSource({"65536, 0, 0", "65535, 0, 1", "1, 20480, 0", "1, 20479, 1", "1, 0, 2"})
    void shouldShareMoreThanHalfOfABacklogInMemoryWithTheReplica(
            long backlogBytes, long replicaBytes, long handedOver) {
        removeDisk();
        Peer replica = peer("replica");
        replica.state.setOwnedBytes(replicaBytes);
        List<Segment> segments = Stream.generate(() -> own(8)).limit(4).toList();
        rules.backlogBytes = backlogBytes;
        replication.review();
        replication.advance();
        assertThat(segments.stream()
                        .filter(segment -> holders(segment).equals("replica self"))
                        .count())
                .isEqualTo(handedOver);
    }

    @Test
    void shouldHandASegmentAfterTwoSecondsToAFitServerThatHasAllItsJobs() {
        Segment segment = own(PLAIN, 3, jobs(PLAIN, 1));
        Peer slow = having("a", Rank.SERVER_WITH_DISK, segment, 3);
        slow.state.setSlow(true);
        having("b", Rank.SERVER_WITH_DISK, segment, 1);
        having("c", Rank.SERVER_WITH_DISK, segment, 3);
        run();
        assertAfter(2 * SECOND, () -> {
            review();
            return !segment.assignment().owner().equals(SELF);
        });
        assertThat(holders(segment)).isEqualTo("c self");
    }

    @Test
    void shouldAskEachSecondOnlyTheServersThatHaveMissingJobs() {
        Segment segment = own(ORDERED, 2, jobs(ORDERED, 1));
        Peer fuller = having("fuller", Rank.SERVER, segment, 2);
        Peer equal = having("equal", Rank.SERVER, segment, 1);
        run();
        fuller.takeDigests();
        equal.takeDigests();
        pass(MINUTE);
        tick();
        assertThat(List.of(fuller.takeDigests(), equal.takeDigests())).containsExactly(1, 0);
        assertThat(segment.assignment().owner()).isEqualTo(SELF);
    }

    @Test
    void shouldSpreadTheSegmentsOfADrainOverEightHeirs() {
        removeDisk();
        replication.setEnabled(false);
        List<Segment> segments = Stream.generate(() -> own(1)).limit(9).toList();
        IntStream.range(0, 9).forEach(i -> peer("h" + i));
        drain(DrainPhase.HANDOVER);
        assertThat(segments)
                .map(OwnerFixture::holders)
                .containsExactly("h0", "h1", "h2", "h3", "h4", "h5", "h6", "h7", "h0");
    }

    @Test
    void shouldChooseAnHeirWithRoomOnItsDiskThatLacksTheLeast() {
        replication.setEnabled(false);
        Segment segment = own(3);
        Peer full = having("a", Rank.SERVER_WITH_DISK, segment, 3);
        full.state.setHasDiskRoom(false).setOnDisk(false);
        having("b", Rank.SERVER_WITH_DISK, segment, 1);
        having("c", Rank.SERVER_WITH_DISK, segment, 2);
        run();
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("c");
    }

    @Test
    void shouldNotMoveStoredJobsToALowerRank() {
        peer("memory", Rank.SERVER);
        Segment segment = own(1);
        drain(DrainPhase.LAST_ATTEMPT);
        assertThat(holders(segment)).isEqualTo("self memory");
    }

    @ParameterizedTest
    @CsvSource({"16, HANDOVER, true", "16, TAKEOVER, false", "17, STREAMS, true", "17, HANDOVER, false"})
    void shouldWaitForALostServerWhileTheRestOfTheDrainSufficesForASidecar(
            int mebibytes, DrainPhase phase, boolean waits) {
        removeDisk();
        peer("lost").leave();
        Segment segment = own(PLAIN, mebibytes, Collections.nCopies(mebibytes, large(1024)));
        peer("sidecar", Rank.SIDECAR).isSilent = true;
        drain(phase);
        assertThat(holders(segment)).isEqualTo(waits ? "self" : "self sidecar");
    }

    @Test
    void shouldTurnFromAFullServerToASidecarInTheLastAttempt() {
        removeDisk();
        Segment segment = own(1);
        peer("full").fill();
        peer("sidecar", Rank.SIDECAR);
        drain(DrainPhase.TAKEOVER);
        assertThat(holders(segment)).isEqualTo("self full");
        drain(DrainPhase.LAST_ATTEMPT);
        assertThat(holders(segment)).isEqualTo("sidecar self");
    }

    @Test
    void shouldGiveTheKeysToTheNodeWithTheMostJobsAndElseToThePartner() {
        replication.setEnabled(false);
        Segment segment = own(ORDERED, 3);
        NodeId few = having("a", Rank.SERVER_WITH_DISK, segment, 1).id;
        NodeId many = having("b", Rank.SERVER_WITH_DISK, segment, 2).id;
        replication.setEnabled(true);
        assertThat(replication.whereabouts().bestHolder("w", List.of(few, many)))
                .contains(many);
        run();
        assertThat(replication.whereabouts().bestHolder("other", List.of(many, few)))
                .contains(few);
    }

    @Test
    void shouldLeaveOutAnHeirThatIsSilent() {
        replication.setEnabled(false);
        Segment segment = own(1);
        peer("a").isSilent = true;
        peer("b");
        run();
        pass(2 * SECOND);
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("b");
    }

    @Test
    void shouldStayWithAFullReplicaUnlessItDrains() {
        Peer preferred = peer("a");
        Peer last = peer("b");
        List.of(preferred, last).forEach(Peer::fill);
        run();
        TestPeers.setLinked(peers, preferred.id, false);
        Segment segment = own(1);
        TestPeers.setLinked(peers, preferred.id, true);
        review();
        assertThat(holders(segment)).isEqualTo("self b");
        last.drain();
        run();
        assertThat(holders(segment)).isEqualTo("self a");
    }

    @Test
    void shouldNotHandOverToAnEqualReplicaWhenItIsOutranked() {
        removeDisk();
        peer("equal");
        Segment segment = own(1);
        peer("superior", Rank.SERVER_WITH_DISK).fill();
        run();
        assertThat(segment.assignment().owner()).isEqualTo(SELF);
    }

    @Test
    void shouldHandOverToAReplicaWithAllJobsIfTheHigherRankIsFull() {
        removeDisk();
        peer("replica");
        Segment segment = own(1);
        peer("superior", Rank.SERVER_WITH_DISK).fill();
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("replica");
    }

    @Test
    void shouldPassOverAnHeirThatDeclinesTheJobs() {
        removeDisk();
        replication.setEnabled(false);
        Segment segment = own(1);
        peer("a").fill();
        peer("b");
        drain(DrainPhase.HANDOVER);
        assertThat(holders(segment)).isEqualTo("b");
    }

    @Test
    void shouldStayWithAnHeirThatIsGettingTheJobs() {
        replication.setEnabled(false);
        Segment segment = own(1);
        peer("b").isSilent = true;
        drain(DrainPhase.HANDOVER);
        having("a", Rank.SERVER_WITH_DISK, segment, 1);
        run();
        assertThat(holders(segment)).isEqualTo("self b");
    }
}
