package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.Stored;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerLinkTest extends HeadFixture {
    private final NodeId peer = server("peer");
    private final PeerLink link = new PeerLink(peers, peer);
    private final List<Stored> answers = new ArrayList<>();

    /** Sends a comparison, and returns its serial. */
    private long ask(boolean isQuestion) {
        link.send(Compare.newBuilder(), isQuestion, answers::add);
        return lastTo(peer).getSegments().getNote().getSerial();
    }

    private void state(Stored.Builder answer) {
        link.onStored(ask(false), answer.build());
    }

    private static Stored owning(long bytes) {
        return Stored.newBuilder().setOwnedBytes(bytes).build();
    }

    @Test
    void shouldNumberItsRequestsAndTakeTheirAnswersInOrder() {
        assertThat(List.of(ask(false), ask(false))).containsExactly(1L, 2L);
        assertThat(link.onStored(2, owning(2))).as("an answer behind a gap").isFalse();
        assertThat(link.openRequests()).isEqualTo(2);
        assertThat(link.onStored(1, owning(1))).isTrue();
        assertThat(link.onStored(1, owning(7))).as("a repeated answer").isTrue();
        assertThat(link.onStored(2, owning(2))).isTrue();
        assertThat(link.onStored(3, owning(7))).as("an answer to nothing").isTrue();
        assertThat(answers).containsExactly(owning(1), owning(2));
    }

    @Test
    void shouldPassAReceiptOnlyToItsMerge() {
        List<String> receipts = new ArrayList<>();
        link.send(Merge.newBuilder(), List.of(), () -> receipts.add("first"), answers::add);
        link.send(Merge.newBuilder(), List.of(), () -> receipts.add("second"), answers::add);
        link.onReceived(2);
        link.onReceived(3);
        assertThat(receipts).containsExactly("second");
        assertThat(link.isComparing()).isFalse();
    }

    @Test
    void shouldCompareUntilItsQuestionsAreAnsweredOrGivenUp() {
        ask(false);
        assertThat(link.isComparing()).isFalse();
        ask(true);
        link.onStored(1, owning(0));
        assertThat(link.isComparing()).isTrue();
        link.reset();
        assertThat(link.isComparing()).isFalse();
        assertThat(answers).containsExactly(owning(0), null);
        link.isGreetingDue = true;
        assertThat(link.isComparing()).isTrue();
    }

    @Test
    void shouldLowerTheOwnedBytesOnlyWithTheLastAnswer() {
        link.ownedBytes = 500;
        ask(false);
        ask(false);
        link.onStored(1, owning(100));
        assertThat(link.ownedBytes).isEqualTo(500);
        link.onStored(2, owning(200));
        assertThat(link.ownedBytes).isEqualTo(200);
    }

    @Test
    void shouldCountTheSilenceFromTheFirstRequestOrTheLastAnswer() {
        pass(MINUTE);
        assertThat(link.silentNs()).isZero();
        ask(false);
        pass(SECOND);
        ask(false);
        assertThat(link.silentNs()).isEqualTo(ns(SECOND));
        link.onStored(1, owning(0));
        assertAfter(2 * SECOND, () -> !link.isFit());
        assertAfter(8 * SECOND, () -> !link.answers());
    }

    @Test
    void shouldExpectAnswersWithinAQuarterOfASecondAtTheEndOfADrain() {
        link.isHurried = true;
        ask(false);
        assertAfter(250, () -> !link.isResponsive());
    }

    @Test
    void shouldExpectNothingOfANodeOutOfReach() {
        TestPeers.setLinked(peers, peer, false);
        assertThat(List.of(link.answers(), link.isResponsive(), link.isFit())).containsOnly(false);
    }

    @ParameterizedTest
    @CsvSource({"false, 99, false", "false, 100, true", "true, 0, true"})
    void shouldExpectRoomASecondAfterARefusalIfTheNodeStatesSome(boolean hasDiskRoom, long roomBytes, boolean hasRoom) {
        state(Stored.newBuilder().setHasDiskRoom(hasDiskRoom).setRoomBytes(roomBytes));
        assertThat(link.sinceDeclinedNs()).isEqualTo(ns(10 * SECOND));
        link.onOffered(100, false);
        pass(SECOND);
        assertThat(link.hasRoom()).isFalse();
        nowNs++;
        assertThat(link.hasRoom()).isEqualTo(hasRoom);
        link.onOffered(100, true);
        assertThat(link.hasRoom()).isTrue();
        assertThat(link.sinceDeclinedNs()).isEqualTo(ns(SECOND) + 1);
    }

    @Test
    void shouldProbeANodeThatIsSlowOrFull() {
        assertThat(link.needsProbe()).isFalse();
        state(Stored.newBuilder().setSlow(true));
        assertThat(List.of(link.needsProbe(), link.isResponsive(), link.isFit()))
                .containsExactly(true, true, false);
        state(Stored.newBuilder());
        link.onOffered(1, false);
        assertThat(link.needsProbe()).isTrue();
    }

    @Test
    void shouldProbeADrainingNodeUntilItSaysThatItRetires() {
        peers.onDraining(peer);
        assertThat(link.needsProbe()).isTrue();
        assertThat(link.keepsSingleCopies()).isFalse();
        state(Stored.newBuilder().setRetiring(true).setSingleCopies(true));
        assertThat(link.needsProbe()).isFalse();
        assertThat(link.keepsSingleCopies()).isTrue();
    }

    @Test
    void shouldProbeADiskWithoutRoom() {
        PeerLink stored = new PeerLink(peers, withDisk("disk"));
        assertThat(List.of(stored.hasDiskRoom(), stored.needsProbe())).containsExactly(true, false);
        stored.send(Compare.newBuilder(), false, answers::add);
        stored.onStored(1, Stored.getDefaultInstance());
        assertThat(List.of(stored.hasDiskRoom(), stored.needsProbe())).containsExactly(false, true);
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, 0, false, false",
        "true, false, 0, false, true",
        "true, false, -1, false, false",
        "true, true, 0, false, false",
        "false, false, 0, true, true"
    })
    void shouldTakeARefusalForALackOfRoomUnlessItHasAnotherReason(
            boolean needsDisk, boolean hasDiskRoom, long spareBytes, boolean statesDigest, boolean keepsRoom) {
        MergeDraft draft = new MergeDraft(link);
        draft.addIds(List.of(id(1, MINUTE), id(2, MINUTE)), nowNs);
        draft.merge.setNeedsDisk(needsDisk);
        draft.send(answers::add);
        Stored.Builder answer = Stored.newBuilder()
                .setDeclined(true)
                .setHasDiskRoom(hasDiskRoom)
                .setRoomBytes(2L * IdTable.ENTRY_BYTES + spareBytes);
        if (statesDigest) {
            answer.addDigestsBuilder();
        }
        link.onStored(1, answer.build());
        assertThat(link.hasRoom()).isEqualTo(keepsRoom);
        assertThat(answers).containsExactly(answer.build());
    }

    @Test
    void shouldLearnNothingOfTheRoomFromAMergeWithoutJobsAndIds() {
        link.onOffered(100, false);
        new MergeDraft(link).send(answers::add);
        link.onStored(1, Stored.getDefaultInstance());
        assertThat(link.hasRoom()).isFalse();
    }
}
