package io.nexusd.core.store;

/** Chooses the sizes of the blocks and records of a log, and says how much memory they take. Not thread-safe. */
final class BlockSizes {
    /** A block has room for at least this many of its records, which bounds the unused room at its end. */
    private static final int RECORDS_OF_BLOCK = 6;

    /** Four such arrays with their headers fill the smallest region of G1. */
    private static final int MAX_BLOCK_BYTES = 256 * 1024 - 64;

    private static final int MIN_BLOCK_BYTES = 1024;

    /** The limit holds at least this many blocks, so that freeing one loses little. */
    private static final int BLOCKS_OF_LIMIT = 32;

    /** A new block has at most a quarter of the size of all earlier blocks, so that a small store stays small. */
    private static final int GROWTH_DIVISOR = 4;

    private static final int BLOCK_OVERHEAD_BYTES = 64;

    private int maxBlockBytes = MAX_BLOCK_BYTES;

    /** Chooses the size of new blocks for at most this much memory. */
    void setLimit(long limitBytes) {
        maxBlockBytes = (int)
                Math.max(MIN_BLOCK_BYTES, Math.min(MAX_BLOCK_BYTES, Long.highestOneBit(limitBytes / BLOCKS_OF_LIMIT)));
    }

    /** The length of the record of this content; {@link Records#STUB_BYTES} if it is large. */
    int ofRecord(int contentBytes) {
        return contentBytes > maxBlockBytes / RECORDS_OF_BLOCK - Records.HEADER_BYTES
                ? Records.STUB_BYTES
                : Records.HEADER_BYTES + contentBytes;
    }

    /** The length of the array of a block that follows others of this size, and begins with a record of this length. */
    int ofBlock(long earlierBytes, int length) {
        long wanted =
                Math.max(Math.max(MIN_BLOCK_BYTES, earlierBytes / GROWTH_DIVISOR), 2L * RECORDS_OF_BLOCK * length);
        return (int) Math.max(length, Math.min(maxBlockBytes, Long.highestOneBit(wanted)));
    }

    /** Whether a block has more room than filling it with records can leave. */
    static boolean isGap(int roomBytes, int arrayBytes) {
        return roomBytes > arrayBytes / RECORDS_OF_BLOCK;
    }

    static long memoryOfBlock(int arrayBytes) {
        return (long) arrayBytes + BLOCK_OVERHEAD_BYTES;
    }
}
