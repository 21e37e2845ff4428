package io.nexusd.core.session.storage;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How many pages refer to each message on the disk. The messages of a page mostly have consecutive numbers, so the counts are kept for spans
 * of numbers. Does no I/O. Not thread-safe.
 */
final class BodyCounts {

    private static final int SPAN_BYTES = 96;

    /** Gets the numbers from one to another, both included. */
    @FunctionalInterface
    interface Numbers {
        void accept(long first, long last);
    }

    private record Span(long last, int pages, long bytesEach) {}

    private final NavigableMap<Long, Span> byFirst = new TreeMap<>();
    private long bodyBytes;

    /** Adds a reference to some messages. Those that had none count with the given size, rounded so that similar spans can join. */
    void hold(long first, long last, long averageBytes) {
        long step = Math.max(1, Long.highestOneBit(averageBytes) / 8);
        long bytesEach = Math.ceilDiv(averageBytes, step) * step;
        cutBefore(first);
        cutBefore(last + 1);
        for (long next = first; next <= last; next = byFirst.get(next).last() + 1) {
            Span span = byFirst.get(next);
            if (span == null) {
                Long following = byFirst.higherKey(next);
                span = new Span(following == null ? last : Math.min(last, following - 1), 0, bytesEach);
                bodyBytes += (span.last() - next + 1) * bytesEach;
            }
            byFirst.put(next, new Span(span.last(), span.pages() + 1, span.bytesEach()));
        }
        joinAt(last + 1);
        joinAt(first);
    }

    private void joinAt(long number) {
        Span span = byFirst.get(number);
        Map.Entry<Long, Span> lower = byFirst.lowerEntry(number);
        if (span != null
                && lower != null
                && lower.getValue().equals(new Span(number - 1, span.pages(), span.bytesEach()))) {
            byFirst.put(lower.getKey(), byFirst.remove(number));
        }
    }

    /** Undoes {@link #hold}, and passes on the messages that have lost their last reference. */
    void release(long first, long last, Numbers unused) {
        cutBefore(first);
        cutBefore(last + 1);
        for (long next = first; next <= last; ) {
            Span span = byFirst.remove(next);
            if (span.pages() > 1) {
                byFirst.put(next, new Span(span.last(), span.pages() - 1, span.bytesEach()));
            } else {
                bodyBytes -= (span.last() - next + 1) * span.bytesEach();
                unused.accept(next, span.last());
            }
            next = span.last() + 1;
        }
    }

    private void cutBefore(long number) {
        Map.Entry<Long, Span> lower = byFirst.lowerEntry(number);
        if (lower != null && lower.getValue().last() >= number) {
            Span span = lower.getValue();
            byFirst.put(lower.getKey(), new Span(number - 1, span.pages(), span.bytesEach()));
            byFirst.put(number, span);
        }
    }

    boolean isHeld(long number) {
        Map.Entry<Long, Span> floor = byFirst.floorEntry(number);
        return floor != null && floor.getValue().last() >= number;
    }

    /** The highest number that has a reference; 0 for none. */
    long last() {
        return byFirst.isEmpty() ? 0 : byFirst.lastEntry().getValue().last();
    }

    /** Passes on all positive numbers without a reference. */
    void forEachGap(Numbers gap) {
        long next = 1;
        for (Map.Entry<Long, Span> span : byFirst.entrySet()) {
            if (next < span.getKey()) {
                gap.accept(next, span.getKey() - 1);
            }
            next = span.getValue().last() + 1;
        }
        gap.accept(next, Long.MAX_VALUE);
    }

    /** The size of the messages on the disk, each counted once. */
    long bodyBytes() {
        return bodyBytes;
    }

    long heldBytes() {
        return (long) SPAN_BYTES * byFirst.size();
    }
}
