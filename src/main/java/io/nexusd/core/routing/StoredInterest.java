package io.nexusd.core.routing;

import io.nexusd.core.roaming.SessionRoutes;
import io.nexusd.core.roaming.StoredPromise;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.StoredFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The marks of stored sessions in the interest of this node. Those of a session that follows its client stay until all nodes wait for its new
 * holder. Does no I/O. Not thread-safe.
 */
final class StoredInterest implements SessionRoutes {

    private final NodeId self;
    private final RouteTable routes;
    private final BiConsumer<List<String>, List<String>> changeInterest;
    private final Map<Long, String> keyByHandle = new HashMap<>();
    private final Map<String, Long> handleByKey = new HashMap<>();
    private final Map<String, List<String>> keptByKey = new HashMap<>();

    /** Creates the marks, and passes the added and the removed ones to {@code changeInterest}. */
    StoredInterest(NodeId self, RouteTable routes, BiConsumer<List<String>, List<String>> changeInterest) {
        this.self = self;
        this.routes = routes;
        this.changeInterest = changeInterest;
    }

    /** A subscription belongs to the stored session with a key. */
    void add(long handle, String key) {
        keyByHandle.put(handle, key);
        handleByKey.put(key, handle);
    }

    void remove(long handle) {
        Optional.ofNullable(keyByHandle.remove(handle)).ifPresent(key -> handleByKey.remove(key, handle));
    }

    /** The filters of a subscription have changed. */
    void onChanged(long handle, List<String> added, List<String> removed) {
        if (keyByHandle.containsKey(handle)) {
            changeMarks(added, removed);
        }
    }

    private void changeMarks(List<String> added, List<String> removed) {
        changeInterest.accept(StoredFilter.marksOf(added), StoredFilter.marksOf(removed));
    }

    /** Whether the confirmation of a publish may wait for a stored session, on this node or another. */
    boolean mayStore(Envelope message) {
        if (keyByHandle.isEmpty() && routes.storedFilterBytes() == 0) {
            return false;
        }
        RouteTable.Route route = routes.route(message.topic());
        if (!route.storing().isEmpty() && StoredPromise.covers(message)) {
            return true;
        }
        for (Long handle : route.subscriptions()) {
            if (keyByHandle.containsKey(handle)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void match(String topic, Set<String> keys) {
        for (Long handle : routes.subscriptions(topic)) {
            Optional.ofNullable(keyByHandle.get(handle)).ifPresent(keys::add);
        }
        routes.matchLeaving(topic, keys);
    }

    @Override
    public Set<String> keys() {
        return handleByKey.keySet();
    }

    @Override
    public boolean keep(String key) {
        List<String> filters = handleByKey.containsKey(key) ? routes.interestOf(handleByKey.get(key)) : List.of();
        if (!filters.isEmpty()) {
            replace(key, filters);
        }
        return keptByKey.containsKey(key);
    }

    @Override
    public void drop(String key) {
        replace(key, List.of());
    }

    private void replace(String key, List<String> filters) {
        List<String> before = keptByKey.getOrDefault(key, List.of());
        keptByKey.compute(key, (same, old) -> filters.isEmpty() ? null : filters);
        routes.changeLeaving(self, key, filters, before);
        changeMarks(filters, before);
    }
}
