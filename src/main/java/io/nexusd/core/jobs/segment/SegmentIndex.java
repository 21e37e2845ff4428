package io.nexusd.core.jobs.segment;

import io.nexusd.model.JobStatus;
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
    private final BitSet attempted = new BitSet(0);

    /** The lowest bits of the hashes of the keys. */
    private final BitSet keyBits = new BitSet(0);

    private final SlotNumbers dueSeconds = SlotNumbers.ofInts();
    private final SlotNumbers keyHashes = SlotNumbers.ofInts();
    private final SlotNumbers orders = SlotNumbers.ofLongs();
    private final SlotNumbers lateHolders = SlotNumbers.ofLongs();
    private long firstNumber = Long.MAX_VALUE;
    private long lastNumber = Long.MIN_VALUE;
    private long firstOrder = Long.MAX_VALUE;
    private long lastOrder;

    /** No delayed job is due before this second. */
    private int firstDueSecond = Integer.MAX_VALUE;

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

    void add(long messageNumber) {
        firstNumber = Math.min(firstNumber, messageNumber);
        lastNumber = Math.max(lastNumber, messageNumber);
    }

    void addOrdered(int slot, int keyHash, long order) {
        orders.set(slot, order);
        keyHashes.set(slot, keyHash);
        keyBits.set(keyBit(keyHash));
        firstOrder = Math.min(firstOrder, order);
        lastOrder = Math.max(lastOrder, order);
    }

    void setStatus(int slot, JobStatus status) {
        failed.set(slot, status.isFailed());
        attempted.set(slot, status.deliveries() > 0);
        delayed.set(slot, status.phase() == JobStatus.Phase.DELAYED && !status.hasLease());
        dueSeconds.set(slot, delayed.get(slot) ? second(status.atNs()) : 0);
        firstDueSecond = delayed.get(slot) ? Math.min(firstDueSecond, dueSecond(slot)) : firstDueSecond;
    }

    /** Whether a job is due at another time than this index says, beyond rounding. */
    boolean differs(int slot, JobStatus status) {
        boolean isDelayed = status.phase() == JobStatus.Phase.DELAYED && !status.hasLease();
        return isDelayed ? Math.abs((long) second(status.atNs()) - dueSecond(slot)) > 1 : delayed.get(slot);
    }

    void remove(int slot) {
        setStatus(slot, JobStatus.NEW);
        orders.set(slot, 0);
        keyHashes.set(slot, 0);
        lateHolders.set(slot, 0);
    }

    void setLateHolder(int slot, long holder) {
        lateHolders.set(slot, holder);
    }

    public long lateHolder(int slot) {
        return lateHolders.get(slot);
    }

    /** Whether a worker has had a job. */
    public boolean wasAttempted(int slot) {
        return attempted.get(slot);
    }

    /** Removes the failed, the delayed and the attempted jobs from a set of slots. */
    public void retainNew(BitSet slots) {
        slots.andNot(attempted);
        slots.andNot(failed);
        slots.andNot(delayed);
    }

    public boolean hasFailed() {
        return !failed.isEmpty();
    }

    public boolean isFailed(int slot) {
        return failed.get(slot);
    }

    /** The {@link #second} in which a job is due; the least one if it is not delayed. */
    public int dueSecond(int slot) {
        return delayed.get(slot) ? (int) dueSeconds.get(slot) : Integer.MIN_VALUE;
    }

    /** No delayed job is due before this second. */
    int firstDueSecond() {
        return firstDueSecond;
    }

    /** The delayed jobs that are due before a second. It takes no time while there is none. */
    public BitSet dueBefore(int second) {
        BitSet due = new BitSet(0);
        if (firstDueSecond < second) {
            delayed.stream().filter(slot -> dueSecond(slot) < second).forEach(due::set);
            firstDueSecond = delayed.stream().map(this::dueSecond).min().orElse(Integer.MAX_VALUE);
        }
        return due;
    }

    public int keyHash(int slot) {
        return (int) keyHashes.get(slot);
    }

    public static int keyBit(int keyHash) {
        return keyHash & (Segment.JOBS - 1);
    }

    /** False if no job has a key with one of these {@linkplain #keyBit bits}. */
    public boolean mayHaveKeys(BitSet bits) {
        return keyBits.intersects(bits);
    }

    public long order(int slot) {
        return orders.get(slot);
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
        return dueSeconds.bytes() + keyHashes.bytes() + orders.bytes() + lateHolders.bytes();
    }
}
