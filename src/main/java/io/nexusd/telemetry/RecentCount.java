package io.nexusd.telemetry;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The number of events in the last five minutes, to the nearest ten seconds. It needs no timer. Thread-safe. */
public final class RecentCount {
    public static final long WINDOW_MS = 300_000;

    private static final long SLOT_MS = 10_000;
    private static final int SLOTS = (int) (WINDOW_MS / SLOT_MS);
    private static final int COUNT_BITS = 36;
    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;

    /** Each has the number of its period above its count, so that one atomic step can reuse it. The number lasts for 42 years. */
    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    private final long startMs;
    private volatile long lastMs;

    /** Begins to count. All times are monotonic milliseconds. */
    RecentCount(long startMs) {
        this.startMs = startMs;
        this.lastMs = startMs - WINDOW_MS;
    }

    void add(long events, long nowMs) {
        long period = (nowMs - startMs) / SLOT_MS;
        slots.accumulateAndGet(
                (int) (period % SLOTS),
                (period << COUNT_BITS) | Math.min(events, COUNT_MASK),
                (slot, added) -> (slot >>> COUNT_BITS) == (added >>> COUNT_BITS) ? slot + (added & COUNT_MASK) : added);
        lastMs = nowMs;
    }

    public long sum(long nowMs) {
        long oldest = (nowMs - startMs) / SLOT_MS - SLOTS + 1;
        long sum = 0;
        for (int i = 0; i < SLOTS; i++) {
            long slot = slots.get(i);
            sum += (slot >>> COUNT_BITS) >= oldest ? slot & COUNT_MASK : 0;
        }
        return sum;
    }

    /** The age of the latest event that still counts. */
    public OptionalLong lastAgoMs(long nowMs) {
        return sum(nowMs) == 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, nowMs - lastMs));
    }
}
