package io.nexusd.core.routing;

import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The nodes for whose stored sessions a publish waits: other nodes, and this one for the sessions that are leaving it. Not thread-safe. */
final class StoringPeers {
    private final TopicTrie<NodeId> trie = new TopicTrie<>();
    private final Map<NodeId, List<String>> filtersByPeer = new HashMap<>();
    private final TopicTrie<String> leaving = new TopicTrie<>();
    private int leavingFilters;

    /** Null until a session leaves. */
    private NodeId self;

    private long bytes;

    /** Replaces the filters of a node, and returns those that have come or gone. */
    List<String> set(NodeId peer, List<String> filters) {
        List<String> before = of(peer);
        List<String> after = FilterLists.ordered(filters);
        bytes += Topic.memoryOfFilters(after) - Topic.memoryOfFilters(before);
        filtersByPeer.compute(peer, (id, old) -> after.isEmpty() ? null : after);
        return FilterLists.compare(before, after, gone -> trie.remove(gone, peer), added -> trie.add(added, peer));
    }

    List<String> of(NodeId peer) {
        return filtersByPeer.getOrDefault(peer, List.of());
    }

    /** Replaces the filters of a session that is leaving this node. */
    void changeLeaving(NodeId own, String key, List<String> added, List<String> removed) {
        self = own;
        removed.forEach(filter -> leaving.remove(filter, key));
        added.forEach(filter -> leaving.add(filter, key));
        leavingFilters += added.size() - removed.size();
        bytes += Topic.memoryOfFilters(added) - Topic.memoryOfFilters(removed);
    }

    void matchLeaving(String topic, Set<String> keys) {
        leaving.match(topic, keys);
    }

    List<NodeId> match(String topic) {
        if (filtersByPeer.isEmpty() && leavingFilters == 0) {
            return List.of();
        }
        Set<NodeId> matched = new LinkedHashSet<>();
        trie.match(topic, matched);
        if (leavingFilters > 0) {
            Set<String> keys = new LinkedHashSet<>();
            matchLeaving(topic, keys);
            if (!keys.isEmpty()) {
                matched.add(self);
            }
        }
        return List.copyOf(matched);
    }

    long bytes() {
        return bytes;
    }
}
