package io.nexusd.core.jobs.store;

import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.SpillFetch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The order number up to which no job under one shared filter is spilled, on any node. Later jobs in memory must not run. A key that takes
 * too much memory is parked: it gets a horizon of its own, and the others move on. Does no I/O. Not thread-safe.
 */
public final class Horizon {
    /** Below all order numbers. */
    public static final long UNKNOWN = 0;

    public static final long END = Long.MAX_VALUE;

    public final String group;
    public final String name;

    private final Map<String, Long> parked = new LinkedHashMap<>();
    private long through = END;
    /** Null while no fetch is open. */
    private SpillFetch fetch;
    /** How far the open fetch can raise a horizon, since it may miss the jobs that are spilled meanwhile. */
    private long ceiling;

    Horizon(String group) {
        this.group = group;
        name = SharedFilter.nameOf(group);
    }

    /** That of the keys that are not parked. */
    public long through() {
        return through;
    }

    long of(String key) {
        return Math.min(through, parked.getOrDefault(key, END));
    }

    /** The lowest of all keys. */
    public long lowest() {
        return parked.values().stream().reduce(through, Math::min);
    }

    Set<String> parked() {
        return parked.keySet();
    }

    void park(String key) {
        parked.putIfAbsent(key, through);
    }

    boolean hides(OrderKey order) {
        return order.number() > of(order.key());
    }

    boolean isFetching(OrderKey order) {
        return fetch != null && fetch.getAfter() < order.number() && order.number() <= fetch.getThrough();
    }

    void onSpilled(OrderKey order) {
        long before = order.number() - 1;
        boolean isParked = parked.computeIfPresent(order.key(), (key, own) -> Math.min(own, before)) != null;
        through = isParked ? through : Math.min(through, before);
        if (fetch != null && fetch.getOnly() == isParked) {
            ceiling = Math.min(ceiling, before);
        }
    }

    /** Rows have turned up that may have any number. */
    public void reset() {
        through = UNKNOWN;
        ceiling = UNKNOWN;
        parked.clear();
    }

    public void begin(SpillFetch begun) {
        fetch = begun;
        ceiling = END;
    }

    /** Ends the open fetch, after which no node has a wanted job up to a number. */
    void end(long clearThrough) {
        long reached = Math.min(clearThrough, ceiling);
        if (fetch.getOnly()) {
            fetch.getKeysList().forEach(key -> parked.computeIfPresent(key, (same, own) -> Math.max(own, reached)));
        } else {
            through = Math.max(through, reached);
        }
        parked.values().removeIf(own -> own >= through);
        fetch = null;
    }
}
