package io.nexusd.core.replay;

import io.nexusd.model.Topic;
import java.util.List;

/** The messages of this node that a stored session has asked for, and that the origin log no longer has. */
public record StoredGap(List<String> filters, long after, long through) {
    public StoredGap {
        filters = List.copyOf(filters);
    }

    public boolean includes(String topic, long number) {
        return number > after && number <= through && filters.stream().anyMatch(filter -> Topic.matches(filter, topic));
    }
}
