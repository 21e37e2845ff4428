package io.nexusd.storage;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Row numbers that are not negative, as ranges that neither overlap nor touch. Not thread-safe. */
final class NumberSet {
    static final long NONE = -1;

    private final NavigableMap<Long, Long> lastByFirst = new TreeMap<>();

    /** Adds the numbers from one to another, both included. */
    void add(long from, long to) {
        long first = Math.max(0, from);
        long last = to;
        if (first > last) {
            return;
        }
        Map.Entry<Long, Long> near = lastByFirst.floorEntry(last == Long.MAX_VALUE ? last : last + 1);
        for (; near != null && near.getValue() >= first - 1; near = lastByFirst.lowerEntry(near.getKey())) {
            first = Math.min(first, near.getKey());
            last = Math.max(last, near.getValue());
            lastByFirst.remove(near.getKey());
        }
        lastByFirst.put(first, last);
    }

    /** The least member from a number on, or {@link #NONE}. */
    long next(long from) {
        Map.Entry<Long, Long> before = lastByFirst.floorEntry(from);
        if (before != null && before.getValue() >= from) {
            return from;
        }
        Long after = lastByFirst.higherKey(from);
        return after == null ? NONE : after;
    }

    boolean contains(long number) {
        return next(number) == number;
    }

    boolean intersects(long from, long to) {
        long next = next(from);
        return next != NONE && next <= to;
    }

    /** The last number of each range, by its first. */
    Map<Long, Long> ranges() {
        return Collections.unmodifiableMap(lastByFirst);
    }
}
