package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.Located;
import io.nexusd.mesh.gossip.MembershipEvent.NeighboursChanged;
import io.nexusd.mesh.gossip.MembershipEvent.Send;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.GossipFrame.InterestChange;
import io.nexusd.proto.mesh.GossipFrame.InterestPage;
import io.nexusd.proto.mesh.GossipFrame.InterestRequest;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A node with two members, which is the limit of its full mesh. */
class GossipNodeTest {
    private static final NodeIdentity SELF = identity("self", "c");
    private static final NodeIdentity A = identity("a", "c");
    private static final NodeIdentity B = identity("b", "c");
    private static final NodeIdentity C = identity("c", "c");

    private final GossipNode node = new GossipNode(SELF, new NoWaits(), new SplittableRandom(1));
    private long nowMs = 1_000_000;

    GossipNodeTest() {
        node.configure(1_000, 5_000, 3, nowMs);
        node.onPeerConnected(new PeerConnected(A, "", 0), nowMs, 0);
        node.onPeerConnected(new PeerConnected(B, "", 0), nowMs, 0);
    }

    private static NodeIdentity identity(String name, String cluster) {
        return new NodeIdentity(new NodeId(name), cluster, name, new Endpoint(name, 5671), 0, 2, "", 1)
                .withRole(Settings.Role.SERVER, false);
    }

    private static Rumour alive(NodeIdentity identity, long incarnation) {
        return Rumours.alive(identity, incarnation, 0, List.of());
    }

    private List<MembershipEvent> hear(Rumour... rumours) {
        return node.onRumours(A.id(), List.of(rumours), nowMs, 0);
    }

    private static List<Rumour> sent(List<MembershipEvent> events) {
        return events.stream()
                .filter(Send.class::isInstance)
                .flatMap(event -> ((Send) event).rumours().stream())
                .toList();
    }

    /** Lets time pass in which the first two members are heard, and returns its events. */
    private List<MembershipEvent> pass(int durationMs) {
        List<MembershipEvent> events = new ArrayList<>();
        for (int i = 0; i < durationMs / 500; i++) {
            nowMs += 500;
            events.addAll(hear());
            events.addAll(node.onRumours(B.id(), List.of(), nowMs, 0));
            events.addAll(node.tick(500, nowMs));
        }
        return events;
    }

    @Test
    void shouldBeSparseBeforeTheMemberThatMakesItSoIsAnnounced() {
        assertThat(hear(alive(C, 1)))
                .extracting(event -> (Object) event.getClass())
                .startsWith(NeighboursChanged.class, Located.class, Joined.class);
    }

    @Test
    void shouldSendNoRumoursInAFullMesh() {
        List<MembershipEvent> events = new ArrayList<>(node.onLocalInterest(interest(SELF.id(), "x"), nowMs));
        events.addAll(pass(5_000));

        assertThat(sent(events)).isEmpty();
    }

    private static NodeInterest interest(NodeId id, String filter) {
        return new NodeInterest(id, List.of(filter), Crc64.ofLines(List.of(filter)), 1);
    }

    @Test
    void shouldDialAndAwaitAMemberThatComesWhileAnotherLeaves() {
        assertThat(hear(alive(C, 1), Rumours.left(B.id(), 1)))
                .contains(new Learned(new KnownMember(C.id(), "c", C.mesh())));
        pass(2_000);
        assertThat(node.members().contains(C.id())).isTrue();
    }

    @Test
    void shouldBelieveOnlyMembersAndOnlyOfItsCluster() {
        node.onRumours(new NodeId("stranger"), List.of(alive(C, 1), Rumours.left(B.id(), 1)), nowMs, 0);
        hear(alive(identity("foreign", "other"), 1));
        assertThat(node.members().all()).extracting(RemoteMember::identity).containsExactly(A, B);
    }

    @Test
    void shouldFollowAVerdictOnlyAfterTheMemberHadTimeToRefuteIt() {
        hear(alive(C, 1), alive(identity("d", "c"), 1), Rumours.dead(C.id(), 1));
        pass(2_000);
        hear(alive(C, 2));
        pass(2_000);
        assertThat(node.members().contains(C.id())).isTrue();

        hear(Rumours.suspect(C.id(), 2, A.id()), Rumours.dead(C.id(), 2));
        assertThat(node.members().contains(C.id())).isTrue();
        pass(3_000);
        assertThat(node.members().contains(C.id())).isFalse();
        assertThat(sent(hear(alive(C, 2)))).contains(Rumours.dead(C.id(), 2));
        assertThat(hear(alive(C, 3))).contains(new Joined(C));
    }

    @Test
    void shouldPullAnInterestWhoseDifferenceGivesAnotherHash() {
        NodeId id = C.id();
        hear(alive(C, 1), Rumours.interestOffer(id, 1));
        hear(Rumour.newBuilder()
                .setInterestPage(InterestPage.newBuilder()
                        .setInstanceUuid(id.value())
                        .setRevision(1)
                        .setHash(Crc64.ofLines(List.of("x")))
                        .addAllFilters(List.of("x")))
                .build());
        assertThat(hear(Rumour.newBuilder()
                        .setInterestChange(InterestChange.newBuilder()
                                .setInstanceUuid(id.value())
                                .setFromRevision(1)
                                .setRevision(2)
                                .setHash(Crc64.ofLines(List.of("y")))
                                .addAllAdded(List.of("y"))
                                .addAllRemoved(List.of("x")))
                        .build()))
                .contains(new InterestChanged(id, List.of("y")));

        List<MembershipEvent> events = hear(Rumour.newBuilder()
                .setInterestChange(InterestChange.newBuilder()
                        .setInstanceUuid(id.value())
                        .setFromRevision(2)
                        .setRevision(3)
                        .setHash(42)
                        .addAllAdded(List.of("z")))
                .build());
        assertThat(events).noneMatch(InterestChanged.class::isInstance);
        assertThat(sent(events))
                .containsExactly(Rumour.newBuilder()
                        .setInterestRequest(InterestRequest.newBuilder().setInstanceUuid(id.value()))
                        .build());
    }
}
