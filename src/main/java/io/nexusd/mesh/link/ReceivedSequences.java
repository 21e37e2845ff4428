package io.nexusd.mesh.link;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.Map;

/**
 * The last sequence number received from each node. Independent of the links, so that messages that are sent again after a link broke
 * are recognized. Remembers the nodes heard last, up to a limit. Not thread-safe.
 */
final class ReceivedSequences {
    private final Map<NodeId, Long> last;

    ReceivedSequences(int limit) {
        last = BoundedMap.leastRecentlyUsed(limit);
    }

    /** The last number received from the node, 0 for none. */
    long last(NodeId node) {
        return last.getOrDefault(node, 0L);
    }

    /** The number of messages at the start of a batch that were received before. */
    int duplicates(NodeId node, long firstSequence, int count) {
        return (int) Math.max(0, Math.min(count, last(node) - firstSequence + 1));
    }

    /**
     * Records a batch. Numbers of messages that the sender has dropped are missing.
     *
     * @return the number of messages at its start that were received before
     */
    int record(NodeId node, long firstSequence, int count) {
        int duplicates = duplicates(node, firstSequence, count);
        if (duplicates < count) {
            last.put(node, firstSequence + count - 1);
        }
        return duplicates;
    }
}
