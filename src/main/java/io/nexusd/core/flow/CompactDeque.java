package io.nexusd.core.flow;

import java.util.ArrayDeque;

/** A deque that knows the memory of its array, and gives it back after a burst. An {@link ArrayDeque} only grows. Not thread-safe. */
public final class CompactDeque<E> {
    /** A reference, and the room by which the array grows. */
    private static final int SLOT_BYTES = 6;

    private static final int MIN_SLOTS = 16;

    private ArrayDeque<E> elements = new ArrayDeque<>(1);
    private int peak;

    public void add(E element) {
        elements.add(element);
        peak = Math.max(peak, elements.size());
    }

    /** The elements, to read and to remove. Valid until {@link #compact}. */
    @SuppressWarnings("NonApiType") // Calls through an interface would cost time for each message.
    public ArrayDeque<E> view() {
        return elements;
    }

    public long arrayBytes() {
        return peak <= MIN_SLOTS ? 0 : (long) SLOT_BYTES * peak;
    }

    /** Replaces an array of which more than a quarter is unused. */
    public void compact() {
        if (peak > MIN_SLOTS && elements.size() < peak - peak / 4) {
            elements = new ArrayDeque<>(elements);
            peak = elements.size();
        }
    }
}
