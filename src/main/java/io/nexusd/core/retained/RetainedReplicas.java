package io.nexusd.core.retained;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Retained.Change;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Delays the confirmation of retained publishes until a second disk has them, beside that of this node or of its keeper. If no other server
 * can store them, one disk has to do, so these requests never fail. Lives on the event loop of the router.
 */
final class RetainedReplicas {
    /** A server that takes longer is passed over, if another one can store the messages. */
    private static final long LAG_NS = 1_000_000_000L;

    private final class Copy extends RetainedRequests.Request {
        /** The keeper, and the servers that have refused or lagged. */
        private final Set<NodeId> unsuitable;

        private long askedNs;

        Copy(Set<NodeId> unsuitable) {
            requests.super();
            this.unsuitable = unsuitable;
        }

        @Override
        void onAnswer(NodeId from, RetainedStored answer) {
            if (answer.getRefusal().isEmpty()) {
                end(null);
            } else if (from.equals(server)) {
                passOver();
            }
        }

        @Override
        void advance() {
            if (server != null && peers.clock().nowNs() - askedNs > LAG_NS && hasAlternative()) {
                passOver();
            }
            if (lacksServer()) {
                askedNs = peers.clock().nowNs();
                ask(choose(unsuitable));
            }
            if (server == null || ageNs() > NotePeers.PATIENCE_NS) {
                end(null);
            }
        }

        private void passOver() {
            avoided = server;
            unsuitable.add(server);
            server = null;
        }

        private boolean hasAlternative() {
            return peers.standby(member -> isSuitable(member, unsuitable) && !member.equals(server))
                    .isPresent();
        }
    }

    private final NotePeers peers;
    private final RetainedRequests requests;

    /** The server that has lagged or refused last; null for none. */
    private NodeId avoided;

    RetainedReplicas(NotePeers peers, RetainedRequests requests) {
        this.peers = peers;
        this.requests = requests;
    }

    /** Adds a request to a new burst if a server can be its replica, and returns that server. */
    Optional<NodeId> beginBurst(Optional<NodeId> keeper) {
        Set<NodeId> unsuitable = new HashSet<>(0);
        keeper.ifPresent(unsuitable::add);
        Optional<NodeId> replica = choose(unsuitable);
        replica.ifPresent(any -> requests.include(new Copy(unsuitable)));
        return replica;
    }

    /** Completes when a further server has committed these versions, or none can. */
    Future<Void> copy(List<Change> versions, Set<NodeId> unsuitable) {
        Copy copy = new Copy(unsuitable);
        copy.versions.addAll(versions);
        return requests.open(copy);
    }

    private Optional<NodeId> choose(Set<NodeId> unsuitable) {
        return peers.standby(member -> isSuitable(member, unsuitable) && !member.equals(avoided))
                .or(() -> peers.standby(member -> isSuitable(member, unsuitable)));
    }

    private boolean isSuitable(NodeId member, Set<NodeId> unsuitable) {
        return peers.placement().hasDisk(member) && !unsuitable.contains(member);
    }
}
