package io.nexusd.mesh.gossip;

import io.nexusd.model.NodeId;
import java.util.List;

/** The subscriptions of a node of which none waits. */
final class NoWaits implements Confirmations.Waits {
    @Override
    public long awaitedRevision() {
        return 0;
    }

    @Override
    public List<NodeId> unconfirmed() {
        return List.of();
    }
}
