package io.nexusd.core.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nexusd.codec.MemberCodec;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RanksTest {
    private final NotePeers peers = new NotePeers(new NodeId("self"), new MeshClock(() -> 0, 0), (to, note) -> {});

    @ParameterizedTest
    @EnumSource(Rank.class)
    void memberHasTheRankOfItsHello(Rank rank) {
        NodeId member = TestPeers.add(peers, "member", rank);
        NodeIdentity identity = peers.identity(member).orElseThrow();
        assertEquals(rank, peers.rank(member));
        assertEquals(identity, MemberCodec.identity(MemberCodec.hello(identity).build()));
    }

    @Test
    void releasedNodeHasADiskIfThisNodeHasOne() {
        NodeId released = TestPeers.add(peers, "released");
        assertTrue(peers.identity(released).orElseThrow().rank().isEmpty());
        assertEquals(Rank.SERVER, peers.rank(released));
        peers.setRole(Role.SERVER, true, Settings.Placement.RANKED);
        assertEquals(Rank.SERVER_WITH_DISK, peers.rank(released));
    }

    @Test
    void equalPlacementGivesAllTheRankOfThisNode() {
        peers.setRole(Role.SIDECAR, true, Settings.Placement.EQUAL);
        assertEquals(Rank.SIDECAR, peers.rank(peers.self()));
        assertEquals(Rank.SIDECAR, peers.rank(TestPeers.add(peers, "server", Rank.SERVER_WITH_DISK)));
    }
}
