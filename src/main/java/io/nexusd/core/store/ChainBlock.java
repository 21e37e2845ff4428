package io.nexusd.core.store;

/** A block, and its place in a {@link Chain}. */
final class ChainBlock extends Block {
    /** Null at the ends of the chain. */
    ChainBlock previous;

    ChainBlock next;

    /** The size of the records that were not released. */
    int liveBytes;

    /** The room after the last record, if it is large enough for any record and no longer gets new ones; otherwise 0. */
    int gapBytes;

    ChainBlock(int slot, byte[] array) {
        super(slot, array);
    }

    /** What a compaction would gain here. */
    int spareBytes() {
        return size - liveBytes + gapBytes;
    }
}
