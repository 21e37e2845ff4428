package io.nexusd.core.jobs.segment;

import io.nexusd.model.JobStatus;
import java.util.Arrays;
import java.util.BitSet;

/**
 * What a node needs in memory to choose among the jobs of a segment that are only on its disk. A job without options takes no memory here, a
 * delayed one four bytes, and an ordered one twelve. Not thread-safe.
 */
public final class SegmentIndex {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long FNV_OFFSET = 0xcbf2_9ce4_8422_2325L;
    private static final long FNV_PRIME = 0x100_0000_01b3L;

    private final BitSet failed = new BitSet(0);
    private final BitSet delayed = new BitSet(0);

    /** The lowest bits of the hashes of the keys. */
    private final BitSet keyBits = new BitSet(0);

    private int[] dueSeconds = {};
    private int[] keyHashes = {};
    private long[] orders = {};
    private long firstNumber = Long.MAX_VALUE;
    private long lastNumber = Long.MIN_VALUE;
    private long firstOrder = Long.MAX_VALUE;
    private long lastOrder;

    /** Two keys may have one hash, which only makes their owner read more. */
    public static int hash(String key) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * FNV_PRIME;
        }
        return Long.hashCode(hash);
    }

    /** The second of the monotonic clock that contains a time. */
    public static int second(long ns) {
        return (int) Math.floorDiv(ns, SECOND_NS);
    }

    /** The length to which an array grows for a slot. */
    static int lengthFor(int slot) {
        return Math.max(4, 2 * Integer.highestOneBit(slot));
    }

    void add(long messageNumber) {
        firstNumber = Math.min(firstNumber, messageNumber);
        lastNumber = Math.max(lastNumber, messageNumber);
    }

    void addOrdered(int slot, int keyHash, long order) {
        if (slot >= orders.length) {
            orders = Arrays.copyOf(orders, lengthFor(slot));
            keyHashes = Arrays.copyOf(keyHashes, orders.length);
        }
        orders[slot] = order;
        keyHashes[slot] = keyHash;
        keyBits.set(keyBit(keyHash));
        firstOrder = Math.min(firstOrder, order);
        lastOrder = Math.max(lastOrder, order);
    }

    void setStatus(int slot, JobStatus status) {
        failed.set(slot, status.isFailed());
        delayed.set(slot, status.phase() == JobStatus.Phase.DELAYED && !status.hasLease());
        if (delayed.get(slot)) {
            dueSeconds = slot < dueSeconds.length ? dueSeconds : Arrays.copyOf(dueSeconds, lengthFor(slot));
            dueSeconds[slot] = second(status.atNs());
        }
    }

    public boolean isFailed(int slot) {
        return failed.get(slot);
    }

    /** The {@link #second} in which a job is due; the least one if it is not delayed. */
    public int dueSecond(int slot) {
        return delayed.get(slot) ? dueSeconds[slot] : Integer.MIN_VALUE;
    }

    public int keyHash(int slot) {
        return slot < keyHashes.length ? keyHashes[slot] : 0;
    }

    public static int keyBit(int keyHash) {
        return keyHash & (Segment.JOBS - 1);
    }

    /** False if no job has a key with one of these {@linkplain #keyBit bits}. */
    public boolean mayHaveKeys(BitSet bits) {
        return keyBits.intersects(bits);
    }

    public long order(int slot) {
        return slot < orders.length ? orders[slot] : 0;
    }

    /** The range of the numbers of the messages that the segment has had. */
    public long firstNumber() {
        return firstNumber;
    }

    public long lastNumber() {
        return lastNumber;
    }

    /** The range of its order numbers. */
    public long firstOrder() {
        return firstOrder;
    }

    public long lastOrder() {
        return lastOrder;
    }

    long bytes() {
        return (long) Integer.BYTES * (dueSeconds.length + keyHashes.length) + (long) Long.BYTES * orders.length;
    }
}
