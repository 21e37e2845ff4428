package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncsTest extends PartsFixture {
    private final PeerLink peer = links.to(server("peer"));
    private final PeerLink third = links.to(server("third"));
    private final SegmentId unknown = new SegmentId(PLAIN, 99);

    /** A segment with two jobs that this node grants, and whose replica has both. */
    private SegmentSync owned() {
        SegmentSync sync = copy(SELF, peer.node, 2);
        syncs.begin(sync, peer);
        sync.isCleared = true;
        syncs.isReviewDue = false;
        return sync;
    }

    private static Head ending(SegmentSync sync, int... slots) {
        return head(sync.segment.id, sync.segment.assignment(), sync.segment.size(), slots);
    }

    @Test
    void shouldCountTheJobsThatStayWithThisNode() {
        owned();
        owned().heir = peer.node;
        copy(peer.node, SELF, 5);
        assertThat(syncs.ownedBytes()).isEqualTo(bytes(2));
    }

    @Test
    void shouldMoveAllThatIsDueToANewTarget() {
        SegmentSync sync = owned();
        sync.unconfirmed.set(1);
        syncs.onChanged(sync);
        syncs.onMissing(sync);
        assertThat(List.of(peer.changed, peer.behind, syncs.open)).containsOnly(Set.of(sync));
        syncs.retarget(sync, third);
        assertThat(List.of(peer.changed, peer.behind)).containsOnly(Set.of());
        assertThat(List.of(third.changed, third.unasked)).containsOnly(Set.of(sync));
        assertThat(sync.missing()).isEqualTo(slots(0, 1));
        assertThat(sync.unsent).isEqualTo(slots(1));
        assertThat(sync.isCompared).isFalse();
        assertThat(sync.generation).isOne();
    }

    @Test
    void shouldForgetARemovedSegmentEverywhere() {
        SegmentSync sync = owned();
        syncs.onChanged(sync);
        syncs.remove(sync.segment);
        syncs.remove(sync.segment);
        assertThat(ownership.events).containsExactly("disowned 0");
        assertThat(syncs.all()).isEmpty();
        assertThat(List.of(syncs.open, peer.changed)).containsOnly(Set.of());
    }

    @Test
    void shouldPassAnEndOnToTheTargetUnlessItCameFromThere() {
        SegmentSync sync = owned();
        syncs.merge(peer, ending(sync, 0), false);
        assertThat(peer.changed).isEmpty();
        assertThat(syncs.isReviewDue).isTrue();
        syncs.merge(third, ending(sync, 1), false);
        assertThat(peer.changed).containsExactly(sync);
        syncs.announce();
        syncs.merge(third, ending(sync, 1), false);
        syncs.announce();
        assertThat(ownership.events).containsExactly("merged 0");
    }

    @Test
    void shouldReviewAReplicaOnlyWhenItIsFinished() {
        SegmentSync sync = copy(peer.node, SELF, 2);
        syncs.isReviewDue = false;
        syncs.merge(peer, ending(sync, 0), false);
        assertThat(syncs.isReviewDue).isFalse();
        syncs.merge(peer, Head.finished(sync.segment.id), false);
        assertThat(syncs.isReviewDue).isTrue();
    }

    @Test
    void shouldStopGrantingUnderAHigherAssignment() {
        SegmentSync sync = owned();
        syncs.merge(peer, ending(sync, 0), false);
        syncs.merge(third, head(sync.segment.id, assignment(3, third.node, null), 2), false);
        syncs.announce();
        assertThat(ownership.events).containsExactly("disowned 0");
        assertThat(sync.target).isNull();
    }

    @ParameterizedTest
    @CsvSource({"peer, false, 0", "self, false, 5000", "gone, true, 5000"})
    void shouldExpectAnOwnerThatIsNoMemberForFiveSeconds(String owner, boolean isRestored, long waitMs) {
        SegmentSync sync = copy(GONE, null, 1);
        sync.isRestored = true;
        pass(MINUTE);
        syncs.merge(third, head(sync.segment.id, assignment(3, new NodeId(owner), null), 1), false);
        assertThat(sync.isRestored).isEqualTo(isRestored);
        assertThat(sync.ownerExpectedUntilNs).isEqualTo(nowNs + ns(waitMs));
    }

    @ParameterizedTest
    @CsvSource({"peer, self, true", "third, self, false", "peer, third, false"})
    void shouldSkipTheComparisonOnlyForANewReplicaFromItsOwner(String owner, String replica, boolean isCompared) {
        Head head = head(unknown, assignment(1, new NodeId(owner), new NodeId(replica)), 3);
        assertThat(syncs.merge(peer, head, false)).isNull();
        SegmentSync sync = syncs.merge(peer, head, true);
        assertThat(sync.segment.size()).isEqualTo(3);
        assertThat(sync.isCompared).isEqualTo(isCompared);
        assertThat(sync.target).isEqualTo(isCompared ? peer : null);
    }

    @Test
    void shouldExpectTheUnknownOwnerOfANewSegment() {
        assertThat(syncs.merge(peer, head(unknown, assignment(1, GONE, SELF), 1), true).ownerExpectedUntilNs)
                .isEqualTo(nowNs + ns(5 * SECOND));
    }

    @Test
    void shouldKeepTheDigestOfAnotherNodesSegmentOnlyForItsEnds() {
        Assignment foreign = assignment(1, peer.node, third.node);
        assertThat(syncs.onDigest(peer, digest(head(unknown, foreign, 1)).build(), false))
                .isNull();
        assertThat(syncs.onDigest(peer, digest(head(unknown, foreign, 1, 0)).build(), false)
                        .segment
                        .hasEnded(0))
                .isTrue();
    }

    @Test
    void shouldRepairWhatTheTargetLacksExceptTheJobsOnTheirWay() {
        SegmentSync sync = owned();
        sync.unconfirmed.set(1);
        syncs.onDigest(
                peer, digest(ending(sync)).setOnDisk(false).setLacksRoom(true).build(), true);
        assertThat(sync.reports.get(peer.node))
                .isEqualTo(new SegmentSync.Report(sync.segment.assignment(), 2, false, false, false, true));
        assertThat(sync.missing()).isEqualTo(slots(0));
        assertThat(sync.isTargetOnDisk).isFalse();
        assertThat(peer.behind).containsExactly(sync);
        assertThat(peer.changed).isEmpty();
    }

    @Test
    void shouldSendTheHeadToATargetThatLacksAnEnd() {
        SegmentSync sync = owned();
        table.end(sync.segment, 0);
        syncs.onDigest(peer, digest(ending(sync), 0, 1).build(), true);
        assertThat(peer.changed).containsExactly(sync);
        assertThat(sync.reports.get(peer.node).hasMore()).isFalse();
        assertThat(sync.isAcknowledgedBy(peer.node)).isFalse();
    }

    @Test
    void shouldCountOnlyTheHeadOfANodeThatHasNotReadItsRows() {
        SegmentSync sync = owned();
        syncs.onDigest(peer, digest(ending(sync)).setUnread(true).build(), true);
        assertThat(sync.reports.get(peer.node))
                .isEqualTo(new SegmentSync.Report(sync.segment.assignment(), 0, true, true, false, false));
        assertThat(sync.isCompared).isFalse();
    }

    @Test
    void shouldNoteTheFurtherJobsOfAThirdNodeWithoutChangingTheTarget() {
        SegmentSync sync = owned();
        syncs.onDigest(
                third,
                digest(head(sync.segment.id, assignment(1, third.node, null), 3), 2)
                        .build(),
                true);
        syncs.announce();
        assertThat(sync.reports.get(third.node).hasMore()).isTrue();
        assertThat(sync.missing()).isEqualTo(slots());
    }

    @ParameterizedTest
    @CsvSource({"self, 0", "third, 1"})
    void shouldTellTheStoreIfAnotherNodeMayHaveGrantedJobs(String owner, int events) {
        SegmentSync sync = owned();
        syncs.onDigest(
                third,
                digest(head(sync.segment.id, assignment(1, new NodeId(owner), null), 2))
                        .build(),
                true);
        syncs.announce();
        assertThat(ownership.events).hasSize(events);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "false, true, 2", "true, false, 2"})
    void shouldIgnoreAnAnswerThatTheMergesOfTheOwnerHaveOvertaken(boolean isAnswer, boolean isCompared, int missing) {
        SegmentSync sync = copy(peer.node, SELF, 2);
        syncs.begin(sync, peer);
        sync.isCompared = isCompared;
        syncs.onDigest(peer, digest(ending(sync)).build(), isAnswer);
        assertThat(sync.missing().cardinality()).isEqualTo(missing);
    }

    @Test
    void shouldAllocateNoMapOfPartialCopiesForASegmentThatHasNone() {
        SegmentSync moved = owned();
        syncs.retarget(moved, third);
        assertThat(moved.partialCopies).isSameAs(owned().partialCopies);
    }
}
