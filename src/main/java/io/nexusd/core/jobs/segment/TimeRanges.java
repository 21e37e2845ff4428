package io.nexusd.core.jobs.segment;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Values that each cover a range of times, such as those with which the message ids of a segment begin. A search
 * visits only the values whose range is near the wanted time. Not thread-safe.
 */
public final class TimeRanges<T> {
    /** Times less than 2<sup>level</sup> ms from the first one. The level bounds how far back a search looks. */
    public record Range(int level, long firstMs, long serial) {
        /** The serial tells equal ranges apart, and is positive. */
        public static Range of(long firstMs, long lastMs, long serial) {
            return new Range(Long.SIZE - Long.numberOfLeadingZeros(lastMs - firstMs), firstMs, serial);
        }
    }

    private final NavigableMap<Range, T> byRange = new TreeMap<>(Comparator.comparingInt(Range::level)
            .thenComparingLong(Range::firstMs)
            .thenComparingLong(Range::serial));

    public void put(Range range, T value) {
        byRange.put(range, value);
    }

    public void remove(Range range) {
        byRange.remove(range);
    }

    /** Passes on each value whose range has a time, and some whose range ends shortly before that time. */
    public void forEachNear(long timeMs, Consumer<T> action) {
        for (Range next = firstFrom(0); next != null; next = firstFrom(next.level() + 1)) {
            Range from = new Range(next.level(), timeMs - (1L << next.level()), 0);
            Range to = new Range(next.level(), timeMs + 1, 0);
            byRange.subMap(from, to).values().forEach(action);
        }
    }

    private Range firstFrom(int level) {
        return byRange.ceilingKey(new Range(level, Long.MIN_VALUE, 0));
    }
}
