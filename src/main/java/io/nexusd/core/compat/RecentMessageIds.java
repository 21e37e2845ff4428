package io.nexusd.core.compat;

import io.nexusd.model.BoundedMap;
import java.util.Set;

/** The most recent message ids, by which duplicates are detected. Not thread-safe. */
public final class RecentMessageIds {
    private final Set<String> ids;

    /** Creates an empty set that keeps the given number of ids. */
    public RecentMessageIds(int limit) {
        ids = BoundedMap.newSet(limit);
    }

    public boolean contains(String id) {
        return ids.contains(id);
    }

    /** Adds an id; true if it was not in the set. An empty id identifies no message and is always new. */
    public boolean isNew(String id) {
        return id.isEmpty() || ids.add(id);
    }
}
