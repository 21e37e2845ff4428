package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.model.NodeIdentity;
import java.util.List;
import java.util.OptionalInt;

/**
 * The membership table of one member.
 *
 * @param problem the reason why it could not be fetched, empty when it was
 * @param isPartial whether {@code peers} has only its neighbours, as in a sparse mesh
 * @param members the number of other members that it knows, if it has stated it
 */
public record MeshView(
        NodeIdentity node, String problem, List<PeerView> peers, boolean isPartial, OptionalInt members) {
    public MeshView {
        peers = List.copyOf(peers);
    }

    /** A whole table, or none. */
    public MeshView(NodeIdentity node, String problem, List<PeerView> peers) {
        this(node, problem, peers, false, problem.isEmpty() ? OptionalInt.of(peers.size()) : OptionalInt.empty());
    }

    static MeshView partial(NodeIdentity node, List<PeerView> neighbours, OptionalInt members) {
        return new MeshView(node, "", neighbours, true, members);
    }

    static MeshView of(Peers table) {
        return new MeshView(table.self(), "", table.peers());
    }

    static MeshView failed(NodeIdentity node, String problem) {
        return new MeshView(node, problem, List.of());
    }
}
