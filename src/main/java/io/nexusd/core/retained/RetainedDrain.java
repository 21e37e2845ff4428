package io.nexusd.core.retained;

import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import java.util.Optional;

/**
 * Every node fetches the retained messages and tombstones by itself. Only a node that retires gives the others time for that, because its disk
 * may have the only copies. {@link RetainedHandover} makes sure of the messages.
 */
public final class RetainedDrain implements Drainable {
    /** Peers whose retained messages differ say so in each heartbeat, so these are equal after some quiet seconds. */
    private static final long QUIET_NS = 5_000_000_000L;
    /** They never are while they change all the time. A peer with room has fetched what it lacked within this time. */
    private static final long LIMIT_NS = 30_000_000_000L;

    private final NotePeers peers;
    private long beganNs;
    private long differedNs;

    public RetainedDrain(NotePeers peers) {
        this.peers = peers;
    }

    public void onPeerDiffers(NodeId peer) {
        if (!peers.placement().isBelow(peer) && peers.clock().nowNs() - differedNs < QUIET_NS) {
            differedNs = peers.clock().nowNs();
        }
    }

    @Override
    public void handOver(int withinMs) {
        beganNs = peers.clock().nowNs();
        differedNs = beganNs;
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        long nowNs = peers.clock().nowNs();
        return Optional.of("the other nodes to fetch the retained messages")
                .filter(text -> peers.isRetiring() && nowNs - differedNs < QUIET_NS && nowNs - beganNs < LIMIT_NS);
    }
}
