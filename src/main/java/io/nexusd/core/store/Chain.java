package io.nexusd.core.store;

import io.nexusd.core.memory.Heap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;

/**
 * Records in the order of their arrival, in blocks. A block is freed when its last record is released, so records that leave in order are
 * never copied. Where some stay, {@link #compact} moves them together without changing their order. Not thread-safe.
 */
final class Chain {
    /** Four such arrays with their headers fill the smallest region of G1. */
    private static final int MAX_BLOCK_BYTES = 256 * 1024 - 64;

    private static final int MIN_BLOCK_BYTES = 1024;

    /** A full chain has at least this many blocks, so that freeing one loses little. */
    private static final int BLOCKS_OF_LIMIT = 32;

    /** A block has room for at least this many of its records, which bounds the unused room at its end. */
    private static final int RECORDS_OF_BLOCK = 6;

    /** A new block is at most this part of the chain, so that a small chain stays small. */
    private static final int GROWTH_DIVISOR = 4;

    /** The most blocks that one compaction copies, which bounds its time. */
    private static final int MAX_COMPACTED = 16;

    /** Processors load cache lines in pairs. */
    private static final int TOUCH_STRIDE = 128;

    private static final int MAX_TOUCHED_BYTES = 64 * 1024;

    private static final int BLOCK_OVERHEAD_BYTES = 64;
    private static final int ARRAY_OVERHEAD_BYTES = 24;

    /** Notified of the records that a compaction has moved, in order and at most {@link Prefetch#MESSAGES} at a time. */
    @FunctionalInterface
    interface Mover {
        void onMoved(long[] from, long[] to, int count);
    }

    private final Records records;
    private final Mover mover;
    private final long[] movedFrom = new long[Prefetch.MESSAGES];
    private final long[] movedTo = new long[Prefetch.MESSAGES];

    /** Null while the chain is empty. */
    private Block first;

    private Block last;

    /** The place of {@link #advanceHand}; null for the first record. */
    private Block hand;

    private int handOffset;
    private int maxBlockBytes = MAX_BLOCK_BYTES;
    private long blockBytes;
    private long largeBytes;
    private long spareBytes;

    Chain(Records records, Mover mover) {
        this.records = records;
        this.mover = mover;
    }

    /** Chooses the size of new blocks for a chain of at most this size. */
    void sizeFor(long limitBytes) {
        maxBlockBytes = (int)
                Math.max(MIN_BLOCK_BYTES, Math.min(MAX_BLOCK_BYTES, Long.highestOneBit(limitBytes / BLOCKS_OF_LIMIT)));
    }

    /** The memory of all blocks and large contents. */
    long bytes() {
        return blockBytes + largeBytes;
    }

    /** By how much {@link #bytes} grows with content of this size. */
    long growth(int contentBytes) {
        int length = recordBytes(contentBytes);
        return (length == Records.STUB_BYTES ? memoryOfLarge(contentBytes) : 0)
                + (fits(length) ? 0 : nextBlockBytes(length) + BLOCK_OVERHEAD_BYTES);
    }

    /**
     * Appends a message, and returns its address.
     *
     * @param tail see {@link Packed#tail}
     * @param suffix follows the packed record
     */
    long append(int topic, Envelope message, byte[] tail, byte[] suffix) {
        int packedBytes = Packed.length(message, tail);
        int length = recordBytes(packedBytes + suffix.length);
        long address = allocate(length, topic);
        boolean isLarge = length == Records.STUB_BYTES;
        byte[] target = isLarge ? new byte[packedBytes + suffix.length] : last.array;
        int at = isLarge ? 0 : Records.offset(address) + Records.HEADER_BYTES;
        Packed.write(message, tail, target, at);
        if (suffix.length > 0) {
            System.arraycopy(suffix, 0, target, at + packedBytes, suffix.length);
        }
        if (isLarge) {
            attach(address, target);
        }
        return address;
    }

    /** Appends the content of a record of another chain, and returns its address. Large content is not copied. */
    long append(int topic, Bytes content) {
        boolean isLarge = content.offset() == 0;
        long address = allocate(isLarge ? Records.STUB_BYTES : Records.HEADER_BYTES + content.size(), topic);
        if (isLarge) {
            attach(address, content.array());
        } else {
            content.copyTo(last.array, Records.offset(address) + Records.HEADER_BYTES);
        }
        return address;
    }

    private void attach(long address, byte[] content) {
        records.attach(address, content);
        largeBytes += memoryOfLarge(content.length);
    }

    private static long memoryOfLarge(int contentBytes) {
        return Heap.ofArray(contentBytes) + ARRAY_OVERHEAD_BYTES;
    }

    private int recordBytes(int contentBytes) {
        return contentBytes > maxBlockBytes / RECORDS_OF_BLOCK - Records.HEADER_BYTES
                ? Records.STUB_BYTES
                : Records.HEADER_BYTES + contentBytes;
    }

    private boolean fits(int length) {
        return last != null && last.array.length - last.size >= length;
    }

    private int nextBlockBytes(int length) {
        long wanted = Math.max(Math.max(MIN_BLOCK_BYTES, blockBytes / GROWTH_DIVISOR), 2L * RECORDS_OF_BLOCK * length);
        return (int) Math.max(length, Math.min(maxBlockBytes, Long.highestOneBit(wanted)));
    }

    private long allocate(int length, int topic) {
        if (!fits(length)) {
            addBlock(nextBlockBytes(length));
        }
        int at = last.size;
        Records.begin(last.array, at, length, topic);
        last.size += length;
        last.liveBytes += length;
        return last.address(at);
    }

    private void addBlock(int bytes) {
        Block block = records.newBlock(this, bytes);
        blockBytes += bytes + BLOCK_OVERHEAD_BYTES;
        block.previous = last;
        if (last == null) {
            first = block;
        } else {
            last.next = block;
        }
        last = block;
    }

    /** Removes a record. */
    void release(long address) {
        Block block = records.block(address);
        int at = Records.offset(address);
        int length = Records.length(block.array, at);
        if (length == Records.STUB_BYTES) {
            largeBytes -= memoryOfLarge(records.detach(block.array, at).length);
        }
        Records.markReleased(block.array, at);
        block.liveBytes -= length;
        spareBytes += length;
        if (block.liveBytes == 0) {
            free(block);
        }
    }

    private void free(Block block) {
        spareBytes -= block.spareBytes();
        blockBytes -= block.array.length + BLOCK_OVERHEAD_BYTES;
        if (block == hand) {
            hand = block.next;
            handOffset = 0;
        }
        if (block.previous == null) {
            first = block.next;
        } else {
            block.previous.next = block.next;
        }
        if (block.next == null) {
            last = block.previous;
            if (last != null) {
                setGap(last);
            }
        } else {
            block.next.previous = block.previous;
        }
        records.free(block);
    }

    private void setGap(Block block) {
        int room = block.array.length - block.size;
        int gap = block != last && room > block.array.length / RECORDS_OF_BLOCK ? room : 0;
        spareBytes += gap - block.gapBytes;
        block.gapBytes = gap;
    }

    /**
     * Moves records together, where that is cheapest, if more than this part of the blocks is spare.
     *
     * @return whether a block was freed
     */
    boolean compact(int divisor) {
        // A large first block that empties in order would otherwise be filled again and again.
        if (spareBytes <= blockBytes / divisor || spareBytes <= Math.max(first.array.length, 2L * last.array.length)) {
            return false;
        }
        Block start = Compaction.start(first, last, MAX_COMPACTED);
        Block target = start;
        Block source = start;
        for (int count = 0; source != null && count < MAX_COMPACTED; count++, source = source.next) {
            if (source == hand) {
                hand = start;
                handOffset = 0;
            }
            target = slide(source, target);
            if (source.size == 0) {
                free(source);
                return true;
            }
        }
        return false;
    }

    /** Moves the records of a block to the end of an earlier one or to its own start. Returns the block that has the last of them. */
    private Block slide(Block source, Block firstTarget) {
        int end = source.size;
        spareBytes -= source.size - source.liveBytes;
        source.size = 0;
        source.liveBytes = 0;
        Block target = firstTarget;
        int moved = 0;
        int at = 0;
        while (at < end) {
            int length = Records.length(source.array, at);
            if (Records.topic(source.array, at) != Records.RELEASED) {
                while (target.array.length - target.size < length) {
                    setGap(target);
                    target = target.next;
                }
                if (target != source || target.size != at) {
                    System.arraycopy(source.array, at, target.array, target.size, length);
                    movedFrom[moved] = source.address(at);
                    movedTo[moved] = target.address(target.size);
                    if (++moved == movedTo.length) {
                        mover.onMoved(movedFrom, movedTo, moved);
                        moved = 0;
                    }
                }
                target.size += length;
                target.liveBytes += length;
            }
            at += length;
        }
        mover.onMoved(movedFrom, movedTo, moved);
        setGap(target);
        return target;
    }

    /** The address of the first record, {@link Records#NONE} if the chain is empty. */
    long firstRecord() {
        return recordFrom(first, 0);
    }

    /** The address of the record after one that is not released, or {@link Records#NONE}. */
    long recordAfter(long address) {
        Block block = records.block(address);
        int at = Records.offset(address);
        return recordFrom(block, at + Records.length(block.array, at));
    }

    /** The address of the first record above a number, or {@link Records#NONE}. The numbers of the chain must ascend. */
    long recordAbove(long number) {
        Block block = last;
        while (block != first && Records.number(block.array, 0) > number) {
            block = block.previous;
        }
        long address = recordFrom(block, 0);
        while (address != Records.NONE && records.number(address) <= number) {
            address = recordAfter(address);
        }
        return address;
    }

    /** Returns one record after the other, and the first one again after the last. The chain must not be empty. */
    long advanceHand() {
        long address = recordFrom(hand, handOffset);
        address = address == Records.NONE ? firstRecord() : address;
        Block block = records.block(address);
        if (block != hand) {
            hand = block;
        }
        handOffset = Records.offset(address) + Records.length(block.array, Records.offset(address));
        return address;
    }

    /** Makes {@link #advanceHand} continue with the first record. */
    void rewindHand() {
        hand = null;
        handOffset = 0;
    }

    /** Reads about this many bytes from the hand on, unless records are so large that few lines have a header. See {@link Prefetch}. */
    long touchAtHand(long bytes) {
        long read = 0;
        if (hand != null && bytes <= MAX_TOUCHED_BYTES) {
            byte[] array = hand.array;
            int end = (int) Math.min(hand.size, handOffset + bytes);
            for (int at = handOffset; at < end; at += TOUCH_STRIDE) {
                read += array[at];
            }
        }
        return read;
    }

    /** Fills an array with the addresses that {@link #advanceHand} will return next from its block, and returns their number. */
    int recordsAtHand(long[] addresses) {
        int count = 0;
        for (int at = handOffset;
                hand != null && at < hand.size && count < addresses.length;
                at += Records.length(hand.array, at)) {
            if (Records.topic(hand.array, at) != Records.RELEASED) {
                addresses[count++] = hand.address(at);
            }
        }
        return count;
    }

    private static long recordFrom(Block start, int offset) {
        int at = offset;
        for (Block block = start; block != null; block = block.next, at = 0) {
            for (; at < block.size; at += Records.length(block.array, at)) {
                if (Records.topic(block.array, at) != Records.RELEASED) {
                    return block.address(at);
                }
            }
        }
        return Records.NONE;
    }
}
