package io.nexusd.core.retained;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Whether this node has the retained messages of its mesh, so that it may say that a topic has none. It has them when it has compared its
 * messages with those of each neighbouring server since the link to that server last began. Does no I/O. Not thread-safe.
 */
final class RetainedCatchUp {
    private final NotePeers peers;
    private final RetainedSync sync;

    /** Whether this node has ever got the messages, from its disk or from a peer. */
    private boolean hasSource;

    private boolean hasCaughtUp;

    RetainedCatchUp(NotePeers peers, RetainedSync sync) {
        this.peers = peers;
        this.sync = sync;
    }

    void onLoaded() {
        hasSource = true;
    }

    /** The reason why this node may lack messages; empty if it has caught up. */
    Optional<String> lag() {
        if (!peers.joining().isSettled(false)) {
            return Optional.of("it is still joining");
        }
        if (peers.placement().lacksServer()) {
            return Optional.of("it is a sidecar, and no server is in reach");
        }
        List<NodeId> sources = sources();
        hasSource |= sources.stream().anyMatch(sync::isCompared);
        if (!hasSource && peers.joining().isMissingItsMesh()) {
            return Optional.of("it has not reached any of its peers");
        }
        Optional<NodeId> awaited = sources.stream().filter(this::isAwaited).findFirst();
        hasCaughtUp |= awaited.isEmpty();
        hasSource |= hasCaughtUp;
        return awaited.map(source -> "it is still fetching them from " + peers.name(source));
    }

    /** The neighbours with which this node can compare now, and has to. */
    List<NodeId> due() {
        return sources().stream()
                .filter(source -> isAwaited(source) && peers.isReachable(source) && !peers.isArriving(source))
                .toList();
    }

    /** Whether a comparison could bring all messages again. */
    boolean canCompare() {
        return sources().stream().anyMatch(peers::isReachable);
    }

    /** One broken neighbour does not stop the reads of a node that has another source. */
    private boolean isAwaited(NodeId source) {
        boolean isBroken = sync.keepsFailing(source) || !(peers.isReachable(source) || peers.isArriving(source));
        return !sync.isCompared(source) && !(isBroken && hasSource);
    }

    /** A single server without a disk gets its messages back from the caches of the sidecars. */
    private List<NodeId> sources() {
        List<NodeId> neighbours = peers.neighbours();
        List<NodeId> servers = neighbours.stream()
                .filter(neighbour -> !peers.placement().isSidecar(neighbour) && !peers.isRestricted(neighbour))
                .toList();
        boolean isServer = !peers.placement().isSidecar(peers.self()) && !peers.isRestricted(peers.self());
        return servers.isEmpty() && isServer && !hasCaughtUp ? neighbours : servers;
    }
}
