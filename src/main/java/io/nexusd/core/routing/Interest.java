package io.nexusd.core.routing;

import io.nexusd.bus.Interests.InterestRevision;
import io.nexusd.bus.Interests.LocalInterest;
import io.nexusd.model.Crc64;
import io.nexusd.model.InterestMarks;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Utf8Order;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The interest of this node: its distinct filters, shared ones included, with the number of local subscriptions of each. Not thread-safe. */
final class Interest {
    private final TreeMap<String, Integer> subscriptionsByFilter = new TreeMap<>(Utf8Order.INSTANCE);
    private long revision;
    private int marks;

    /** Adds a subscription to a filter; true if the filter is new. */
    boolean add(String filter) {
        return changed(filter, 1, subscriptionsByFilter.merge(filter, 1, Integer::sum) == 1);
    }

    /** Removes a subscription from a filter; true if it was the last one. */
    boolean remove(String filter) {
        return changed(
                filter,
                -1,
                subscriptionsByFilter.computeIfPresent(filter, (f, count) -> count == 1 ? null : count - 1) == null);
    }

    private boolean changed(String filter, int difference, boolean isChanged) {
        marks += isChanged && InterestMarks.isMark(filter) ? difference : 0;
        revision += isChanged ? 1 : 0;
        return isChanged;
    }

    boolean hasAll(List<String> filters) {
        return subscriptionsByFilter.keySet().containsAll(filters);
    }

    LocalInterest snapshot() {
        List<String> filters = List.copyOf(subscriptionsByFilter.keySet());
        return new LocalInterest(filters, Crc64.ofLines(filters), revision);
    }

    /** The number of changes of the set of filters so far. */
    InterestRevision revision() {
        return new InterestRevision(revision);
    }

    /** The number of subscriptions by filter, where a shared filter counts for its filter. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new HashMap<>();
        subscriptionsByFilter.forEach((filter, count) -> {
            if (!InterestMarks.isMark(filter)) {
                counts.merge(SharedFilter.filterOf(filter), count, Integer::sum);
            }
        });
        return Map.copyOf(counts);
    }

    /** The number of filters, without the marks. */
    int size() {
        return subscriptionsByFilter.size() - marks;
    }
}
