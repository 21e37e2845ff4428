package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LinkUp;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.mesh.gossip.MembershipEvent.IdentityChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.MembersFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Removed;
import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.telemetry.Meters.Sync;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemberTableTest {
    private static final NodeId SELF = new NodeId("self");
    private static final int INTERVAL_MS = 1_000;
    private static final int TIMEOUT_MS = 5_000;
    private static final long TICK_MS = 500;
    private static final NodeIdentity A = node("a", "alpha", "10.0.0.1", 2);
    private static final NodeIdentity B = node("b", "beta", "10.0.0.2", 2);

    private final GossipNode node =
            new GossipNode(node("self", "", "10.0.0.99", 2), new NoWaits(), new SplittableRandom(1));
    private final Members members = node.members();
    private final MemberTable table = node.table();

    MemberTableTest() {
        node.configure(INTERVAL_MS, TIMEOUT_MS, 32, 0);
    }

    private static NodeIdentity node(String id, String name, String host, int protocol) {
        return new NodeIdentity(new NodeId(id), "c", name, new Endpoint(host, 5671), 5672, protocol, "1", 1);
    }

    private static LinkUp up(NodeIdentity peer, long hash) {
        return new LinkUp(peer, peer.mesh(), hash);
    }

    private static Heartbeat beacon(NodeIdentity peer, long hash, boolean leaving) {
        return new Heartbeat(peer.id(), "c", peer.mesh(), 0, hash, 0, 0, peer.protocolVersion(), leaving);
    }

    private static HeartbeatReceived heartbeat(NodeIdentity peer, long hash, boolean leaving, long membersHash) {
        return heartbeat(peer, hash, leaving, membersHash, 0);
    }

    private static HeartbeatReceived heartbeat(
            NodeIdentity peer, long hash, boolean leaving, long membersHash, int intervalMs) {
        return new HeartbeatReceived(
                beacon(peer, hash, leaving), membersHash, OptionalLong.empty(), OptionalLong.empty(), intervalMs, 0, 0);
    }

    private List<MembershipEvent> hear(NodeIdentity peer, long hash, long nowMonoMs) {
        return table.onHeartbeat(heartbeat(peer, hash, false, members.hash()), nowMonoMs, 0);
    }

    private List<MembershipEvent> passTime(long fromMonoMs, long toMonoMs) {
        List<MembershipEvent> events = new ArrayList<>();
        for (long now = fromMonoMs; now <= toMonoMs; now += TICK_MS) {
            events.addAll(node.tick(TICK_MS, now));
        }
        return events;
    }

    @Test
    void shouldAddALinkedNodeAndFetchItsInterest() {
        assertThat(table.onLinkUp(up(A, 7), 0, 0))
                .containsExactly(new Joined(A), new InterestFetchDue(A.id(), Sync.LINK_UP));
        assertThat(table.onInterestFetched(new NodeInterest(A.id(), List.of("x"), 7), 1, 1))
                .containsExactly(new InterestChanged(A.id(), List.of("x")));
        assertThat(hear(A, 7, 2)).isEmpty();
    }

    @Test
    void shouldNotFetchAnEmptyInterest() {
        assertThat(table.onLinkUp(up(A, 0), 0, 0))
                .containsExactly(new Joined(A), new InterestChanged(A.id(), List.of()));
    }

    @Test
    void shouldFetchAgainWhenTheHashChangedDuringAFetch() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(hear(A, 8, 1)).containsExactly(new InterestFetchDue(A.id(), Sync.HASH_CHANGED));
        assertThat(hear(A, 9, 2)).as("one fetch at a time").isEmpty();
        assertThat(table.onInterestFetched(new NodeInterest(A.id(), List.of("x"), 8), 3, 3))
                .containsExactly(
                        new InterestChanged(A.id(), List.of("x")), new InterestFetchDue(A.id(), Sync.HASH_CHANGED));
        assertThat(table.onInterestFetched(new NodeInterest(A.id(), List.of("y"), 9), 4, 4))
                .containsExactly(new InterestChanged(A.id(), List.of("y")));
    }

    @Test
    void shouldAcceptReportsAboutARejoinedNodeAfterItIsLost() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.onHeartbeat(heartbeat(A, 0, true, members.hash()), 10, 0);
        KnownMember report = new KnownMember(A.id(), "alpha", A.mesh());
        assertThat(table.onMembersFetched(new KnownMembers(List.of(report)), 20))
                .as("outdated report about a node that left")
                .isEmpty();
        NodeIdentity back = new NodeIdentity(A.id(), "c", "alpha", A.mesh(), A.appPort(), A.protocolVersion(), "1", 2);
        table.onLinkUp(up(back, 0), 30, 0);
        table.onLinkDown(A.id());
        assertThat(passTime(30, 30 + TIMEOUT_MS)).anyMatch(Removed.class::isInstance);
        assertThat(table.onMembersFetched(new KnownMembers(List.of(report)), 31 + TIMEOUT_MS))
                .containsExactly(new Learned(report));
    }

    @Test
    void shouldRepeatAFailedFetchAtTheNextHeartbeat() {
        table.onLinkUp(up(A, 8), 0, 0);
        table.onInterestFetchFailed(A.id());
        assertThat(hear(A, 8, 1)).containsExactly(new InterestFetchDue(A.id(), Sync.HASH_CHANGED));
    }

    @Test
    void shouldBackOffBetweenFailedFetches() {
        table.onLinkUp(up(A, 8), 0, 0);
        long now = 1;
        long longestWaitMs = 0;
        for (int failures = 1; failures <= 12; failures++) {
            members.find(A.id()).orElseThrow().interestFetches().failed(false, now);
            table.onInterestFetchFailed(A.id());
            long failedAt = now;
            while (hear(A, 8, now).isEmpty()) {
                now += 10;
            }
            longestWaitMs = now - failedAt;
            assertThat(longestWaitMs).isLessThanOrEqualTo(30_010);
        }
        assertThat(longestWaitMs).isGreaterThanOrEqualTo(15_000);
        table.onInterestFetchFailed(A.id());
        assertThat(table.onLinkUp(up(A, 8), now, 0))
                .as("a new link")
                .contains(new InterestFetchDue(A.id(), Sync.LINK_UP));
    }

    @Test
    void shouldCountActivityFromTheTimeWhenItWasSeen() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(passTime(0, 2_000)).isEmpty();
        assertThat(table.onActivity(A.id(), 400, 2_400, 2_400)).isEmpty();
        assertThat(passTime(2_500, 4_000)).isEmpty();
        assertThat(passTime(4_500, 6_500)).containsExactly(new SuspicionChanged(A, true, 2_500));
        assertThat(passTime(7_000, 7_000)).containsExactly(new Removed(A, RemovalReason.DEAD, Optional.empty()));
    }

    @Test
    void shouldReplaceTheWholeInterest() {
        table.onLinkUp(up(A, 1), 0, 0);
        table.onInterestFetched(new NodeInterest(A.id(), List.of("x", "y"), 1), 0, 0);
        table.onLinkDown(A.id());
        assertThat(table.onLinkUp(up(A, 2), 10, 10)).containsExactly(new InterestFetchDue(A.id(), Sync.LINK_UP));
        assertThat(table.onInterestFetched(new NodeInterest(A.id(), List.of("z"), 2), 11, 11))
                .containsExactly(new InterestChanged(A.id(), List.of("z")));
    }

    @Test
    void shouldSuspectAfterTwoIntervalsAndRemoveAfterTheTimeout() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(passTime(TICK_MS, 2_000)).isEmpty();
        assertThat(passTime(2_500, 4_500)).containsExactly(new SuspicionChanged(A, true, 2_500));
        assertThat(hear(A, 0, 4_600)).containsExactly(new SuspicionChanged(A, false, 0));
        List<MembershipEvent> end = passTime(5_000, 12_000);
        assertThat(end).last().isEqualTo(new Removed(A, RemovalReason.DEAD, Optional.empty()));
        assertThat(node.views()).isEmpty();
    }

    @Test
    void shouldKeepAMemberThatSendsOnlyMessages() {
        table.onLinkUp(up(A, 0), 0, 0);
        for (long now = TICK_MS; now <= 20_000; now += TICK_MS) {
            assertThat(table.onActivity(A.id(), 0, now, now)).isEmpty();
            assertThat(node.tick(TICK_MS, now)).isEmpty();
        }
        assertThat(table.onActivity(B.id(), 0, 20_000, 20_000)).isEmpty();
    }

    @Test
    void shouldIgnoreTheSilenceOfItsOwnPause() {
        table.onLinkUp(up(A, 0), 0, 0);
        node.tick(TICK_MS, 500);
        // Paused for ten seconds; the heartbeats of that time are read after this tick.
        assertThat(node.tick(TICK_MS, 10_500)).isEmpty();
        assertThat(hear(A, 0, 10_501)).isEmpty();
    }

    @Test
    void shouldRemoveALeavingNodeAndIgnoreOutdatedReports() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(table.onHeartbeat(heartbeat(A, 0, true, 0), 10, 10))
                .containsExactly(new Removed(A, RemovalReason.LEFT, Optional.empty()));
        assertThat(hear(A, 0, 20)).isEmpty();
        assertThat(table.onLinkUp(up(A, 0), 30, 30)).isEmpty();
        assertThat(table.onMembersFetched(new KnownMembers(List.of(new KnownMember(A.id(), "", A.mesh()))), 40))
                .isEmpty();
    }

    @Test
    void shouldWaitLongerForAMemberWithALongerInterval() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.onHeartbeat(heartbeat(A, 0, false, members.hash(), 4_000), 0, 0);
        assertThat(passTime(500, 8_000)).isEmpty();
        assertThat(passTime(8_500, 11_500)).hasSize(1).first().isInstanceOf(MembershipEvent.SuspicionChanged.class);
        assertThat(passTime(12_000, 12_000)).containsExactly(new Removed(A, RemovalReason.DEAD, Optional.empty()));
    }

    @Test
    void shouldReplaceARestartedNodeAtTheSameEndpoint() {
        table.onLinkUp(up(A, 0), 0, 0);
        NodeIdentity restarted = node("a2", "other-name", "10.0.0.1", 2);
        assertThat(table.onLinkUp(up(restarted, 0), 10, 10))
                .startsWith(new Removed(A, RemovalReason.REPLACED, Optional.of(restarted.id())), new Joined(restarted));
    }

    @Test
    void shouldReplaceAMovedNodeOnceItsLinkIsBroken() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.onLinkDown(A.id());
        NodeIdentity moved = node("a2", "alpha", "10.0.0.77", 2);
        assertThat(table.onPeerConnected(new PeerConnected(moved, "10.0.0.77", 0), 10, 10))
                .containsExactly(new Removed(A, RemovalReason.REPLACED, Optional.of(moved.id())), new Joined(moved));
    }

    @Test
    void shouldKeepTwoLiveNodesWithTheSameName() {
        table.onLinkUp(up(A, 0), 0, 0);
        NodeIdentity namesake = node("n", "alpha", "10.0.0.3", 2);
        assertThat(table.onLinkUp(up(namesake, 0), 100, 100))
                .doesNotContain(new Removed(A, RemovalReason.REPLACED, Optional.of(namesake.id())));
        hear(A, 0, 900);
        hear(namesake, 0, 900);
        passTime(500, 2_500);
        assertThat(node.views()).hasSize(2);
    }

    @Test
    void shouldReplaceASilentNamesake() {
        table.onLinkUp(up(A, 0), 0, 0);
        NodeIdentity moved = node("a2", "alpha", "10.0.0.77", 2);
        table.onLinkUp(up(moved, 0), 100, 100);
        List<MembershipEvent> events = new ArrayList<>();
        for (long now = 500; now <= 2_000; now += TICK_MS) {
            hear(moved, 0, now);
            events.addAll(node.tick(TICK_MS, now));
        }
        assertThat(events).contains(new Removed(A, RemovalReason.REPLACED, Optional.of(moved.id())));
    }

    @Test
    void shouldKeepTwoLiveNodesWithTheSameNameAndAddress() {
        NodeIdentity copy = node("copy", "alpha", "10.0.0.1", 2);
        Endpoint elsewhere = new Endpoint("10.0.0.2", 5671);
        table.onPeerConnected(new PeerConnected(A, "10.0.0.1", 0), 0, 0);
        assertThat(table.onPeerConnected(new PeerConnected(copy, "10.0.0.2", 0), 100, 100))
                .startsWith(new Removed(A, RemovalReason.REPLACED, Optional.of(copy.id())));
        // The replaced instance is still alive.
        assertThat(hear(A, 0, 1_000)).contains(new Joined(A), new MembershipEvent.Conflict(A, copy));
        List<MembershipEvent> later = new ArrayList<>();
        for (long now = 1_500; now <= 60_000; now += TICK_MS) {
            later.addAll(table.onLinkUp(up(A, 0), now, now));
            later.addAll(table.onLinkUp(new LinkUp(copy, elsewhere, 0), now, now));
            later.addAll(table.onPeerConnected(new PeerConnected(A, "10.0.0.1", 0), now, now));
            later.addAll(table.onPeerConnected(new PeerConnected(copy, "10.0.0.2", 0), now, now));
            hear(A, 0, now);
            hear(copy, 0, now);
            later.addAll(node.tick(TICK_MS, now));
        }
        assertThat(later).noneMatch(event -> event instanceof Removed || event instanceof MembershipEvent.Conflict);
        assertThat(node.views()).hasSize(2);
    }

    @Test
    void shouldKeepALinkedNodeWhenItsNameAndAddressAreUsedByAnother() {
        NodeIdentity copy = node("copy", "alpha", "10.0.0.1", 2);
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(table.onPeerConnected(new PeerConnected(copy, "10.0.0.2", 0), 100, 100))
                .containsExactly(new Joined(copy));
        assertThat(hear(A, 0, 1_000)).containsExactly(new MembershipEvent.Conflict(A, copy));
        assertThat(hear(A, 0, 2_000)).isEmpty();
    }

    @Test
    void shouldReplaceARestartedNodeWhenItsOldLinkBreaks() {
        NodeIdentity restarted = node("a2", "alpha", "10.0.0.1", 2);
        table.onLinkUp(up(A, 0), 0, 0);
        table.onPeerConnected(new PeerConnected(restarted, "10.0.0.1", 0), 100, 100);
        assertThat(table.onLinkDown(A.id()))
                .containsExactly(new Removed(A, RemovalReason.REPLACED, Optional.of(restarted.id())));
    }

    @Test
    void shouldKeepNodesWithTheSameBridgeAddress() {
        NodeIdentity one = node("one", "one", "172.17.0.1", 2);
        NodeIdentity two = node("two", "two", "172.17.0.1", 2);
        table.onLinkUp(new LinkUp(one, new Endpoint("10.0.0.1", 5671), 0), 0, 0);
        table.onLinkDown(one.id());
        assertThat(table.onPeerConnected(new PeerConnected(two, "10.0.0.2", 0), 100, 100))
                .containsExactly(new Joined(two));
    }

    @Test
    void shouldDescribeAMemberWithTheEndpointAtWhichItAnswered() {
        NodeIdentity one = node("one", "one", "172.17.0.1", 2);
        table.onPeerConnected(new PeerConnected(one, "10.0.0.1", 0), 0, 0);
        assertThat(members.descriptions().get(0).observed()).containsExactly(new Endpoint("10.0.0.1", 5671));
        table.onLinkUp(new LinkUp(one, new Endpoint("10.0.0.3", 5671), 0), 0, 0);
        assertThat(members.descriptions().get(0).observed()).containsExactly(new Endpoint("10.0.0.3", 5671));
    }

    @Test
    void shouldFetchTheMembersOfAPeerWithAnotherHash() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(table.onHeartbeat(heartbeat(A, 0, false, 123), 5_000, 0)).contains(new MembersFetchDue(A.id()));
        assertThat(table.onHeartbeat(heartbeat(A, 0, false, 124), 5_100, 0))
                .as("not at every heartbeat")
                .isEmpty();
        KnownMember known = new KnownMember(B.id(), "beta", B.mesh());
        KnownMembers report = new KnownMembers(
                List.of(new KnownMember(SELF, "", A.mesh()), new KnownMember(A.id(), "alpha", A.mesh()), known));
        assertThat(table.onMembersFetched(report, 5_200)).containsExactly(new Learned(known));
    }

    @Test
    void shouldLearnOfAnUnknownNodeFromItsHeartbeat() {
        assertThat(hear(B, 0, 10)).containsExactly(new Learned(new KnownMember(B.id(), "", B.mesh())));
    }

    @Test
    void shouldComputeTheSameHashOnAllNodes() {
        Members otherMembers = new Members(A.id());
        MemberTable other = new MemberTable(otherMembers, A.id(), INTERVAL_MS, TIMEOUT_MS);
        NodeIdentity selfIdentity = node("self", "s", "10.0.0.5", 2);
        table.onLinkUp(up(A, 0), 0, 0);
        table.onLinkUp(up(B, 0), 0, 0);
        other.onLinkUp(up(B, 0), 0, 0);
        assertThat(members.hash()).isNotEqualTo(otherMembers.hash());
        other.onLinkUp(up(selfIdentity, 0), 0, 0);
        assertThat(members.hash()).isEqualTo(otherMembers.hash());

        // The hash changes with every removal, whatever its reason.
        table.onHeartbeat(heartbeat(B, 0, true, 0), 1, 1);
        assertThat(members.hash()).isNotEqualTo(otherMembers.hash());
        other.dismiss(B.id());
        assertThat(members.hash()).isEqualTo(otherMembers.hash());
        long before = otherMembers.hash();
        NodeIdentity restarted = node("b2", "self-2", "10.0.0.5", 2);
        other.onLinkUp(up(restarted, 0), 2, 2);
        assertThat(otherMembers.hash()).isNotEqualTo(before);
    }

    @Test
    void shouldReplaceALoopbackAddressInDescriptions() {
        NodeIdentity local = node("l", "l", "127.0.0.1", 2);
        table.onLinkUp(new LinkUp(local, new Endpoint("10.0.0.8", 5671), 0), 0, 0);
        assertThat(members.descriptions())
                .extracting(KnownMember::mesh)
                .containsExactly(new Endpoint("10.0.0.8", 5671));
    }

    @Test
    void shouldReportAChangedNameOrAddress() {
        table.onLinkUp(up(A, 0), 0, 0);
        NodeIdentity renamed = node("a", "omega", "10.0.0.9", 2);
        assertThat(table.onPeerConnected(new PeerConnected(renamed, "10.0.0.9", 0), 1, 1))
                .containsExactly(new IdentityChanged(A, renamed));
        assertThat(node.views().get(0).peer()).isEqualTo(renamed);
        assertThat(table.onPeerConnected(new PeerConnected(renamed, "10.0.0.9", 0), 2, 2))
                .isEmpty();
    }

    @Test
    void shouldReadmitANodeThatReturnsWithALaterStartTime() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.onHeartbeat(heartbeat(A, 0, true, 0), 1, 1);
        assertThat(table.onLinkUp(up(A, 0), 2, 2)).as("outdated identity").isEmpty();
        NodeIdentity again = new NodeIdentity(
                A.id(), A.clusterId(), A.name(), A.mesh(), A.appPort(), A.protocolVersion(), A.version(), 2);
        assertThat(table.onLinkUp(up(again, 0), 3, 3)).contains(new Joined(again));
    }

    @Test
    void shouldRemoveAllMembersWhenLeavingTheCluster() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.onLinkUp(up(B, 0), 0, 0);
        assertThat(table.removeAll())
                .hasSize(2)
                .allMatch(event -> event instanceof Removed removed && removed.reason() == RemovalReason.LEFT);
        assertThat(node.views()).isEmpty();
        assertThat(table.onLinkUp(up(A, 0), 1, 1))
                .as("this node left, not the peer")
                .contains(new Joined(A));
    }

    @Test
    void shouldReadmitARemovedPeerWhenItConnects() {
        table.onLinkUp(up(A, 0), 0, 0);
        assertThat(table.dismiss(A.id())).hasSize(1);
        assertThat(table.dismiss(A.id())).isEmpty();
        assertThat(table.onPeerConnected(new PeerConnected(A, "10.0.0.1", 0), 1, 1))
                .containsExactly(new Joined(A));
    }

    @Test
    void shouldApplyChangedTimes() {
        table.onLinkUp(up(A, 0), 0, 0);
        table.setTimes(100, 400);
        List<MembershipEvent> events = new ArrayList<>();
        for (long now = 0; now <= 500; now += 50) {
            events.addAll(node.tick(50, now));
        }
        assertThat(events).anyMatch(SuspicionChanged.class::isInstance).anyMatch(Removed.class::isInstance);
    }
}
