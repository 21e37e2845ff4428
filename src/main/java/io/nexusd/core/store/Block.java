package io.nexusd.core.store;

/** Consecutive records in one array, and its place in a {@link Chain}. */
final class Block {
    final Chain chain;
    final int slot;
    final byte[] array;

    /** Null at the ends of the chain. */
    Block previous;

    Block next;

    /** The end of the last record. */
    int size;

    /** The size of the records that were not released. */
    int liveBytes;

    /** The room after the last record, if it is large enough for any record and no longer gets new ones; otherwise 0. */
    int gapBytes;

    Block(Chain chain, int slot, byte[] array) {
        this.chain = chain;
        this.slot = slot;
        this.array = array;
    }

    /** What a compaction would gain here. */
    int spareBytes() {
        return size - liveBytes + gapBytes;
    }

    long address(int offset) {
        return (long) slot << Integer.SIZE | offset;
    }
}
