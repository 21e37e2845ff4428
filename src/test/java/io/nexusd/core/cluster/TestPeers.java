package io.nexusd.core.cluster;

import io.nexusd.bus.Gossip;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import java.util.Set;

/** Changes a table of peers as membership and links do. */
public final class TestPeers {
    private TestPeers() {}

    /** Adds a member that is linked and has greeted. */
    public static NodeId add(NotePeers peers, String name) {
        NodeId id = new NodeId(name);
        peers.onUp(new NodeIdentity(id, "c", name, new Endpoint(name, 5671), 0, 2, "", 1));
        peers.setLinked(id, true);
        peers.onGreeted(id);
        return id;
    }

    /** Adds a current member of a rank that is linked and has greeted. */
    public static NodeId add(NotePeers peers, String name, Rank rank) {
        NodeId id = new NodeId(name);
        peers.onUp(new NodeIdentity(id, "c", name, new Endpoint(name, 5671), 0, 2, "", 1)
                .withRole(
                        rank == Rank.SIDECAR ? Settings.Role.SIDECAR : Settings.Role.SERVER,
                        rank == Rank.SERVER_WITH_DISK));
        peers.setLinked(id, true);
        peers.onGreeted(id);
        return id;
    }

    /** Puts the node of the table, or a member, into a zone. */
    public static NodeId place(NotePeers peers, String name, String zone) {
        NodeId id = new NodeId(name);
        NodeIdentity node = new NodeIdentity(id, "c", name, new Endpoint(name, 5671), 0, 2, "", 1, "", zone);
        if (id.equals(peers.self())) {
            peers.locate(node);
        } else {
            peers.onUp(node);
            peers.setLinked(id, true);
            peers.onGreeted(id);
        }
        return id;
    }

    /** A member has reloaded its configuration with another name. */
    public static void rename(NotePeers peers, NodeId member, String name) {
        peers.onChanged(new NodeIdentity(member, "c", name, new Endpoint(name, 5671), 0, 2, "", 1));
    }

    /** Removes a member. */
    public static void remove(NotePeers peers, NodeId member) {
        peers.onDown(member);
    }

    public static void setLinked(NotePeers peers, NodeId member, boolean isLinked) {
        peers.setLinked(member, isLinked);
    }
    /** The host of a member refuses connections. */
    public static void refuse(NotePeers peers, NodeId member) {
        peers.setLinked(member, false);
        peers.setRefused(member, true);
    }
    /** Adds a member that is linked and has greeted. */
    public static void meet(NotePeers peers, NodeIdentity member) {
        peers.onUp(member);
        peers.setLinked(member.id(), true);
        peers.onGreeted(member.id());
    }

    /** Makes the mesh sparse. */
    public static void setNeighbours(NotePeers peers, NodeId... neighbours) {
        peers.setNeighbours(new Gossip.Neighbours(true, Set.of(neighbours)));
    }

    /** Tells a table the name and place of its own node. */
    public static void locate(NotePeers peers, NodeIdentity own) {
        peers.locate(own);
    }

    public static void setIdle(NotePeers peers, NodeId member) {
        peers.onIdle(member);
    }
}
