package io.nexusd.core.routing;

import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The other nodes whose stored sessions want a topic. Not thread-safe. */
final class StoringPeers {
    private final TopicTrie<NodeId> trie = new TopicTrie<>();
    private final Map<NodeId, List<String>> filtersByPeer = new HashMap<>();
    private long bytes;

    /** Replaces the filters of a node, and returns those that have come or gone. */
    List<String> set(NodeId peer, List<String> filters) {
        List<String> before = filtersByPeer.getOrDefault(peer, List.of());
        List<String> after = FilterLists.ordered(filters);
        bytes += Topic.memoryOfFilters(after) - Topic.memoryOfFilters(before);
        filtersByPeer.compute(peer, (id, old) -> after.isEmpty() ? null : after);
        return FilterLists.compare(before, after, gone -> trie.remove(gone, peer), added -> trie.add(added, peer));
    }

    List<NodeId> match(String topic) {
        if (filtersByPeer.isEmpty()) {
            return List.of();
        }
        Set<NodeId> matched = new LinkedHashSet<>();
        trie.match(topic, matched);
        return List.copyOf(matched);
    }

    long bytes() {
        return bytes;
    }
}
