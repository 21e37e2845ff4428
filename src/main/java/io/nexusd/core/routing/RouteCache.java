package io.nexusd.core.routing;

import io.nexusd.core.routing.RouteTable.Route;
import io.nexusd.core.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The routes of the topics of a store. Equal routes are kept once, and the store keeps a key of the route with each topic. So the number of
 * topics does not matter, and a message needs no further lookup. Not thread-safe.
 */
final class RouteCache {
    /** Room for a route of its own for each of the default number of subscriptions. */
    private static final int MAX_BYTES = 2 * 1024 * 1024;

    private static final int ROUTE_BYTES = 128;
    private static final int RECEIVER_BYTES = 32;

    /** A full cache starts again after this many misses for each of its routes, since some may no longer be used. */
    private static final int MISSES_OF_ROUTE = 16;

    private final Store store;
    private List<Route> routes = new ArrayList<>();
    private Map<Route, Long> keys = new HashMap<>();

    /** The key of the first route. Lower ones are outdated. */
    private long firstKey = 1;

    private long bytes;
    private long missesWhileFull;

    RouteCache(Store store) {
        this.store = store;
    }

    /** Null if the route of the topic is not cached. */
    Route get(String topic) {
        long key = store.routeKey(topic);
        return key < firstKey ? null : routes.get((int) (key - firstKey));
    }

    /** Caches a route, if the store has the topic and there is room. */
    void put(String topic, Route route) {
        if (!store.has(topic)) {
            return;
        }
        Long key = keys.get(route);
        if (key != null) {
            store.setRouteKey(topic, key);
        } else if (bytes < MAX_BYTES) {
            store.setRouteKey(topic, add(route));
        } else if (++missesWhileFull > (long) MISSES_OF_ROUTE * routes.size()) {
            clear();
        }
    }

    private long add(Route route) {
        long key = firstKey + routes.size();
        routes.add(route);
        keys.put(route, key);
        long receivers = (long) route.subscriptions().size()
                + route.peers().size()
                + route.sharedFilters().size();
        bytes += ROUTE_BYTES + RECEIVER_BYTES * receivers;
        return key;
    }

    void remove(String topic) {
        if (store.has(topic)) {
            store.setRouteKey(topic, 0);
        }
    }

    void clear() {
        firstKey += routes.size();
        routes = new ArrayList<>();
        keys = new HashMap<>();
        bytes = 0;
        missesWhileFull = 0;
    }

    boolean isEmpty() {
        return routes.isEmpty();
    }
}
