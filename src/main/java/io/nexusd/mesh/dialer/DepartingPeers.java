package io.nexusd.mesh.dialer;

import io.nexusd.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Members that have left and whose queues are still draining. A member that rejoins in the meantime, for example after a change of its
 * cluster, keeps its queue. Bounded by the number of members. Not thread-safe.
 *
 * @param <L> the type of links
 */
final class DepartingPeers<L> {
    /** One departure. Compared by identity, so that a later departure of the same node is another one. */
    static final class Departure<L> {
        private final L link;

        private Departure(L link) {
            this.link = link;
        }
    }

    private final Map<NodeId, Departure<L>> departures = new HashMap<>();

    /**
     * A member has left.
     *
     * @param link the link to it, null when there is none
     */
    Departure<L> left(NodeId id, L link) {
        Departure<L> departure = new Departure<>(link);
        departures.put(id, departure);
        return departure;
    }

    /** The queue has drained or the time for it has passed. Returns whether the node has not rejoined since. */
    boolean complete(NodeId id, Departure<L> departure) {
        return departures.remove(id, departure);
    }

    /**
     * A node has joined. Returns whether its link dates from before its departure: the remote side believes that this node has left, so
     * the link must be replaced.
     *
     * @param link the current link to it, null when there is none
     */
    boolean rejoinedOverOldLink(NodeId id, L link) {
        Departure<L> departure = departures.remove(id);
        return departure != null && link != null && departure.link == link;
    }
}
