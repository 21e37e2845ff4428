package io.nexusd.core.jobs.groups;

import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.TopicTrie;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The groups that collect jobs, by topic.  Not thread-safe. */
final class GroupIndex {
    private static final int CACHED_TOPICS = 4096;

    /** The groups with one filter. */
    private static final class OfFilter {
        private final Set<Group> groups = new LinkedHashSet<>();
    }

    private final Map<String, OfFilter> byFilter = new HashMap<>();
    private final TopicTrie<OfFilter> filters = new TopicTrie<>();
    private final Map<String, List<OfFilter>> byTopic = BoundedMap.leastRecentlyUsed(CACHED_TOPICS);

    void put(Group group) {
        OfFilter of = byFilter.computeIfAbsent(group.shared.filter(), filter -> {
            OfFilter added = new OfFilter();
            filters.add(filter, added);
            byTopic.clear();
            return added;
        });
        of.groups.add(group);
    }

    void remove(Group group) {
        OfFilter of = byFilter.get(group.shared.filter());
        if (of != null && of.groups.remove(group) && of.groups.isEmpty()) {
            byFilter.remove(group.shared.filter());
            filters.remove(group.shared.filter(), of);
            byTopic.clear();
        }
    }

    List<Group> matching(String topic) {
        if (byFilter.isEmpty()) {
            return List.of();
        }
        List<Group> found = new ArrayList<>(1);
        for (OfFilter of : byTopic.computeIfAbsent(topic, this::match)) {
            found.addAll(of.groups);
        }
        return Collections.unmodifiableList(found);
    }

    private List<OfFilter> match(String topic) {
        Set<OfFilter> matched = new LinkedHashSet<>();
        filters.match(topic, matched);
        return List.copyOf(matched);
    }
}
