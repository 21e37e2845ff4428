package io.nexusd.core.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A block of a log: messages in the order of their arrival, and an index of their runs. A run is consecutive messages on one topic.
 * Eviction and searches read the index instead of the records, which have long left the processor's cache. The index grows from the end of
 * the array towards the records, and an entry is:
 *
 * <pre>
 * int32 slot of the topic, int32 end of the last record, int32 number of records, int64 number of the last message
 * </pre>
 *
 * <p>Messages leave from the front. Not thread-safe.
 */
final class Batch {
    static final int RUN_BYTES = 20;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int END_AT = 4;
    private static final int COUNT_AT = 8;
    private static final int NUMBER_AT = 12;

    /** The filter of topics has a bit for this many bytes of the array, which is about ten for a small message. */
    private static final int BYTES_OF_BIT = 32;

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    final int slot;
    byte[] array;
    /** The end of the last record. */
    int size;

    /** The offset of the first record that has not left, and its run. */
    int start;

    int firstRun;

    /** The number of entries, with those that have left. */
    int runs;

    /** The size of the contents that have not left. */
    long contentBytes;

    /** The number of records with large content. */
    int large;

    /** A Bloom filter of the topics of the first {@link #filteredRuns} runs. Null until somebody searches. */
    private long[] filter;

    private int filteredRuns;

    Batch(int slot, byte[] array) {
        this.slot = slot;
        this.array = array;
    }

    long address(int offset) {
        return (long) slot << Integer.SIZE | offset;
    }

    /** The memory of a batch with an array of this length, once it has been searched. */
    static long memory(int arrayBytes) {
        return BlockSizes.memoryOfBlock(arrayBytes) + (long) filterWords(arrayBytes) * Long.BYTES;
    }

    private static int filterWords(int arrayBytes) {
        return 1 + arrayBytes / (BYTES_OF_BIT * Long.SIZE);
    }

    /** The size of the longest record that fits. */
    int room() {
        return entryAt(runs) - size;
    }

    /** Indexes the record that was written at {@link #size}. Large content begins a run, so that it can be evicted alone. */
    void add(int topic, int length, long number) {
        boolean isLarge = length == Records.STUB_BYTES;
        int last = runs - 1;
        boolean continues = !isLarge && last >= firstRun && topic(last) == topic && lastNumber(last) < number;
        int at = entryAt(continues ? last : runs++);
        size += length;
        large += isLarge ? 1 : 0;
        INT.set(array, at, topic);
        INT.set(array, at + END_AT, size);
        INT.set(array, at + COUNT_AT, continues ? count(last) + 1 : 1);
        LONG.set(array, at + NUMBER_AT, number);
    }

    /** Drops the first records of the first run, which end at this offset. */
    void removeFirst(int count, int end) {
        start = end;
        if (end == end(firstRun)) {
            firstRun++;
        } else {
            INT.set(array, entryAt(firstRun) + COUNT_AT, count(firstRun) - count);
        }
    }

    boolean isEmpty() {
        return firstRun == runs;
    }

    int topic(int run) {
        return (int) INT.get(array, entryAt(run));
    }

    int start(int run) {
        return run == firstRun ? start : end(run - 1);
    }

    int end(int run) {
        return (int) INT.get(array, entryAt(run) + END_AT);
    }

    int count(int run) {
        return (int) INT.get(array, entryAt(run) + COUNT_AT);
    }

    long lastNumber(int run) {
        return (long) LONG.get(array, entryAt(run) + NUMBER_AT);
    }

    private int entryAt(int run) {
        return array.length - (run + 1) * RUN_BYTES;
    }

    /** Replaces the array by one without room. Addresses stay valid. */
    void trim() {
        int indexBytes = runs * RUN_BYTES;
        byte[] trimmed = new byte[size + indexBytes];
        System.arraycopy(array, 0, trimmed, 0, size);
        System.arraycopy(array, array.length - indexBytes, trimmed, size, indexBytes);
        array = trimmed;
        filter = null;
    }

    /** False if it has no message on a topic with one of these slots. */
    boolean mayHave(int[] topics) {
        if (filter == null) {
            filter = new long[filterWords(array.length)];
            filteredRuns = firstRun;
        }
        for (; filteredRuns < runs; filteredRuns++) {
            int bit = bitOf(topic(filteredRuns));
            filter[bit / Long.SIZE] |= 1L << bit;
        }
        for (int topic : topics) {
            int bit = bitOf(topic);
            if ((filter[bit / Long.SIZE] & 1L << bit) != 0) {
                return true;
            }
        }
        return false;
    }

    private int bitOf(int topic) {
        return (int) ((Integer.toUnsignedLong(topic * GOLDEN_RATIO) * filter.length * Long.SIZE) >>> Integer.SIZE);
    }
}
