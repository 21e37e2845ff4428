package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.Stored;
import org.junit.jupiter.api.Test;

class PeerLinksTest extends PartsFixture {
    private void state(NodeId node, Stored.Builder answer) {
        links.to(node).send(Compare.newBuilder(), false, any -> {});
        links.to(node).onStored(lastTo(node).getSegments().getNote().getSerial(), answer.build());
        links.reconsider();
    }

    private NodeId partnerWithout(NodeId full) {
        links.to(full).onOffered(1, false);
        links.reconsider();
        return links.partner() == null ? null : links.partner().node;
    }

    @Test
    void shouldPreferADiskToSpeedAndSpeedToNothing() {
        NodeId slowMemory = server("a");
        NodeId memory = server("b");
        NodeId slowDisk = withDisk("c");
        NodeId fastDisk = withDisk("d");
        state(slowMemory, Stored.newBuilder().setSlow(true));
        state(slowDisk, Stored.newBuilder().setSlow(true).setHasDiskRoom(true));
        assertThat(links.partner().node).isEqualTo(fastDisk);
        assertThat(partnerWithout(fastDisk)).isEqualTo(slowDisk);
        assertThat(partnerWithout(slowDisk)).isEqualTo(memory);
        assertThat(partnerWithout(memory)).isEqualTo(slowMemory);
        assertThat(partnerWithout(slowMemory)).isNull();
    }

    @Test
    void shouldKeepItsPartnerUntilItReconsiders() {
        NodeId first = server("b");
        assertThat(links.partner().node).isEqualTo(first);
        NodeId better = withDisk("a");
        assertThat(links.partner().node).isEqualTo(first);
        links.remove(links.to(first));
        assertThat(links.partner().node).isEqualTo(better);
        links.setEnabled(false);
        assertThat(links.partner()).isNull();
        assertThat(links.isEnabled()).isFalse();
    }

    @Test
    void shouldChangeToAStartingServerOnlyAfterFiveSeconds() {
        NodeId running = withDisk("b");
        assertThat(links.partner().node).isEqualTo(running);
        assertAfter(5 * SECOND, () -> !peers.hasJustJoined(running));

        NodeId starting = withDisk("a");

        assertAfter(5 * SECOND, () -> {
            links.reconsider();
            return links.partner().node.equals(starting);
        });
    }

    @Test
    void shouldKeepLinksOnlyToMembers() {
        NodeId sidecar = TestPeers.add(peers, "sidecar", Rank.SIDECAR);
        assertThat(links.to(new NodeId("stranger"))).isNull();
        assertThat(links.peek(sidecar).node).isEqualTo(sidecar);
        assertThat(links.find(sidecar)).isNull();
        assertThat(links.to(sidecar)).isSameAs(links.peek(sidecar));
        assertThat(links.isServer(sidecar)).isFalse();
        links.to(server("server"));
        assertThat(links.bytes()).isEqualTo(1200);
    }

    @Test
    void shouldAskNeighboursDisksAndLinkedServersInASparseMesh() {
        NodeId neighbour = server("neighbour");
        NodeId linked = server("linked");
        NodeId stored = withDisk("disk");
        server("stranger");
        links.to(linked);
        TestPeers.setNeighbours(peers, neighbour, TestPeers.add(peers, "sidecar", Rank.SIDECAR));
        assertThat(links.witnesses()).map(link -> link.node).containsExactly(neighbour, linked, stored);
    }

    @Test
    void shouldWaitFiveSecondsForTheAnswerOfANodeInReach() {
        NodeId peer = server("peer");
        links.to(peer).send(Compare.newBuilder(), true, any -> {});
        TestPeers.setLinked(peers, peer, false);
        assertThat(links.isComparing()).isFalse();
        TestPeers.setLinked(peers, peer, true);
        assertAfter(5 * SECOND, () -> !links.isComparing());
    }

    @Test
    void shouldWaitForANodeThatIsArriving() {
        PeerLink link = links.to(arriving("peer"));
        assertThat(links.isComparing()).isFalse();
        link.isGreetingDue = true;
        assertAfter(5 * SECOND, () -> !links.isComparing());
    }
}
