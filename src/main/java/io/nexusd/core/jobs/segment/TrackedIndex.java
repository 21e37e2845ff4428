package io.nexusd.core.jobs.segment;

import java.util.UUID;
import java.util.function.IntConsumer;

/**
 * Finds the tracked jobs or the outcomes of one segment by their ids, with four bytes for each. An id begins with the time of its publish, so
 * the range of these times rules out most segments. Two ids may have one hash, which only costs a read. Not thread-safe.
 */
final class TrackedIndex {
    /** The object, and its entries in {@link TrackedSegments}. */
    private static final int INDEX_BYTES = 224;

    private static final int TIME_SHIFT = 16;

    /** What an index keeps of an id. The hash is never 0. */
    record Key(long timeMs, int hash) {
        static Key of(String id) {
            UUID parsed = UUID.fromString(id);
            return new Key(parsed.getMostSignificantBits() >>> TIME_SHIFT, parsed.hashCode() | 1);
        }
    }

    /** Its keys in {@link TrackedSegments}; null before it is there. Only outcomes have an expiry. */
    TimeRanges.Range range;

    TrackedSegments.Expiry expiry;

    private final SlotNumbers hashes = SlotNumbers.ofInts();
    private long firstMs = Long.MAX_VALUE;
    private long lastMs = Long.MIN_VALUE;
    private int size;

    void add(int slot, Key key) {
        size += has(slot) ? 0 : 1;
        hashes.set(slot, key.hash());
        firstMs = Math.min(firstMs, key.timeMs());
        lastMs = Math.max(lastMs, key.timeMs());
    }

    void remove(int slot) {
        size -= has(slot) ? 1 : 0;
        hashes.set(slot, 0);
    }

    boolean has(int slot) {
        return hashes.get(slot) != 0;
    }

    boolean isEmpty() {
        return size == 0;
    }

    TimeRanges.Range range(long serial) {
        return TimeRanges.Range.of(firstMs, lastMs, serial);
    }

    /** Passes on the slots that may have an id. */
    void find(Key key, IntConsumer action) {
        if (firstMs <= key.timeMs() && key.timeMs() <= lastMs) {
            hashes.forEachInt(key.hash(), action);
        }
    }

    long bytes() {
        return INDEX_BYTES + hashes.bytes();
    }
}
