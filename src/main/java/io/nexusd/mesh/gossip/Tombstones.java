package io.nexusd.mesh.gossip;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.Map;

/**
 * The nodes that announced their departure a short time ago. Outdated information about them, which is still in transit, does not
 * make them members again. Bounded. Not thread-safe.
 */
final class Tombstones {
    private final long keepMs;
    private final Map<NodeId, Departure> departures;

    /**
     * A departure.
     *
     * @param startedAtMs start time of the instance that left, by its own clock
     * @param hasRejoined whether the node has joined again since, with a later start time
     */
    private record Departure(long leftMonoMs, long startedAtMs, boolean hasRejoined) {}

    Tombstones(int limit, long keepMs) {
        this.keepMs = keepMs;
        this.departures = new BoundedMap<>(limit);
    }

    /**
     * Adds a node.
     *
     * @param startedAtMs when it started or last changed its cluster, by its own clock
     */
    void add(NodeId id, long startedAtMs, long nowMonoMs) {
        departures.put(id, new Departure(nowMonoMs, startedAtMs, false));
    }

    /** The node has joined again. If it is lost later, what other members report about it counts again. */
    void rejoined(NodeId id) {
        departures.computeIfPresent(id, (key, left) -> new Departure(left.leftMonoMs, left.startedAtMs, true));
    }

    /** Whether reports of other members about the node are outdated: it left a short time ago and has not rejoined. */
    boolean covers(NodeId id, long nowMonoMs) {
        return isKept(id, nowMonoMs) && !departures.get(id).hasRejoined;
    }

    /** Whether an identity that the node itself has stated is outdated: it started before the departure. */
    boolean covers(NodeId id, long startedAtMs, long nowMonoMs) {
        return isKept(id, nowMonoMs) && startedAtMs <= departures.get(id).startedAtMs;
    }

    private boolean isKept(NodeId id, long nowMonoMs) {
        Departure departure = departures.get(id);
        if (departure != null && nowMonoMs - departure.leftMonoMs >= keepMs) {
            departures.remove(id);
            return false;
        }
        return departure != null;
    }
}
