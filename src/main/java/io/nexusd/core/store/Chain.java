package io.nexusd.core.store;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;

/**
 * The records that only the history has, in the order of their arrival, in blocks. A block is freed when its last record is released, so records that leave in order are
 * never copied. Where some stay, {@link #compact} moves them together without changing their order. Not thread-safe.
 */
final class Chain {
    /** The most blocks that one compaction copies, which bounds its time. */
    private static final int MAX_COMPACTED = 16;

    /** Notified of the records that a compaction has moved, in order and at most {@link Prefetch#MESSAGES} at a time. */
    @FunctionalInterface
    interface Mover {
        void onMoved(long[] from, long[] to, int count);
    }

    private final Records records;
    private final Mover mover;
    private final BlockSizes sizes = new BlockSizes();
    private final long[] movedFrom = new long[Prefetch.MESSAGES];
    private final long[] movedTo = new long[Prefetch.MESSAGES];

    /** Null while the chain is empty. */
    private ChainBlock first;

    private ChainBlock last;

    private long blockBytes;
    private long largeBytes;
    private long spareBytes;

    Chain(Records records, Mover mover) {
        this.records = records;
        this.mover = mover;
    }

    /** Chooses the size of new blocks for a chain of at most this size. */
    void sizeFor(long limitBytes) {
        sizes.setLimit(limitBytes);
    }

    /** The memory of all blocks and large contents. */
    long bytes() {
        return blockBytes + largeBytes;
    }

    /**
     * Appends a message, and returns its address.
     *
     * @param tail see {@link Packed#tail}
     * @param suffix follows the packed record
     */
    long append(int topic, Envelope message, byte[] tail, byte[] suffix) {
        long address = allocate(sizes.ofRecord(Packed.length(message, tail) + suffix.length), topic);
        largeBytes += records.write(last.array, Records.offset(address), message, tail, suffix);
        return address;
    }

    /** Appends the content of a record of the log, and returns its address. Large content is not copied. */
    long append(int topic, Bytes content) {
        boolean isLarge = content.offset() == 0;
        long address = allocate(isLarge ? Records.STUB_BYTES : Records.HEADER_BYTES + content.size(), topic);
        if (isLarge) {
            largeBytes += records.attach(last.array, Records.offset(address), content.array());
        } else {
            content.copyTo(last.array, Records.offset(address) + Records.HEADER_BYTES);
        }
        return address;
    }

    private long allocate(int length, int topic) {
        if (last == null || last.array.length - last.size < length) {
            addBlock(sizes.ofBlock(blockBytes, length));
        }
        int at = last.size;
        Records.begin(last.array, at, length, topic);
        last.size += length;
        last.liveBytes += length;
        return last.address(at);
    }

    private void addBlock(int bytes) {
        ChainBlock block = records.newBlock(bytes, ChainBlock::new);
        blockBytes += BlockSizes.memoryOfBlock(bytes);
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
        ChainBlock block = (ChainBlock) records.block(address);
        int at = Records.offset(address);
        int length = Records.length(block.array, at);
        if (length == Records.STUB_BYTES) {
            largeBytes -= BlockSizes.memoryOfLarge(records.detach(block.array, at).length);
        }
        Records.markReleased(block.array, at);
        block.liveBytes -= length;
        spareBytes += length;
        if (block.liveBytes == 0) {
            free(block);
        }
    }

    private void free(ChainBlock block) {
        spareBytes -= block.spareBytes();
        blockBytes -= BlockSizes.memoryOfBlock(block.array.length);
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

    private void setGap(ChainBlock block) {
        int room = block.array.length - block.size;
        int gap = block != last && BlockSizes.isGap(room, block.array.length) ? room : 0;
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
        ChainBlock start = Compaction.start(first, last, MAX_COMPACTED);
        ChainBlock target = start;
        ChainBlock source = start;
        for (int count = 0; source != null && count < MAX_COMPACTED; count++, source = source.next) {
            target = slide(source, target);
            if (source.size == 0) {
                free(source);
                return true;
            }
        }
        return false;
    }

    /** Moves the records of a block to the end of an earlier one or to its own start. Returns the block that has the last of them. */
    private ChainBlock slide(ChainBlock source, ChainBlock firstTarget) {
        int end = source.size;
        spareBytes -= source.size - source.liveBytes;
        source.size = 0;
        source.liveBytes = 0;
        ChainBlock target = firstTarget;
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
}
