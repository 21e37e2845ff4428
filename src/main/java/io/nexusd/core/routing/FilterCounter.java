package io.nexusd.core.routing;

import io.nexusd.model.TopicTrie;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.TopicInterest;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Counts messages by filter: the sum over the topics that a filter matches. */
final class FilterCounter {
    private FilterCounter() {}

    /**
     * Counts messages and finds the filters that match a retained message.
     *
     * @param received by topic, the number of its messages
     * @param retained topics with a retained message
     */
    static GetTopicsResponse count(GetTopicsResponse filters, Map<String, Long> received, Collection<String> retained) {
        TopicTrie<String> trie = new TopicTrie<>();
        filters.getTopicsList().stream()
                .map(TopicInterest::getFilter)
                .distinct()
                .forEach(filter -> trie.add(filter, filter));
        Map<String, Long> messages = new HashMap<>();
        Set<String> matched = new HashSet<>();
        received.forEach((topic, count) -> {
            matched.clear();
            trie.match(topic, matched);
            matched.forEach(filter -> messages.merge(filter, count, Long::sum));
        });
        Set<String> held = new HashSet<>();
        retained.forEach(topic -> trie.match(topic, held));
        GetTopicsResponse.Builder counted = filters.toBuilder();
        for (TopicInterest.Builder row : counted.getTopicsBuilderList()) {
            row.setRetained(held.contains(row.getFilter()));
            if (row.getSubscriptions() > 0) {
                row.setMessages(messages.getOrDefault(row.getFilter(), 0L));
            }
        }
        return counted.build();
    }
}
