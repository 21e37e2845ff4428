package io.nexusd.core.store;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * The blocks of a store, and the layout of their records. An address is the slot of a block and an offset in it. A record is:
 *
 * <pre>
 * int32 length
 * the content, which begins with a {@link Packed} record
 * </pre>
 *
 * <p>Large content lies in {@link LargeContents}. Its record has the slot of the content and the number of the message
 * instead. Not thread-safe.
 */
final class Records {

    static final int HEADER_BYTES = 4;

    /** The length of the record of large content. Any other record is longer. */
    static final int STUB_BYTES = HEADER_BYTES + Integer.BYTES + Long.BYTES;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** A full store frees a block just before it needs one, so a few suffice. */
    private static final int MAX_SPARE_ARRAYS = 4;

    private final Slots<Batch> blocks = new Slots<>();
    private final LargeContents large = new LargeContents();
    private final Deque<byte[]> spare = new ArrayDeque<>();

    /** Creates a block with an array of this length. */
    Batch newBlock(int bytes) {
        Batch block = new Batch(blocks.next(), takeArray(bytes));
        blocks.add(block);
        return block;
    }

    private byte[] takeArray(int bytes) {
        for (Iterator<byte[]> lastFirst = spare.descendingIterator(); lastFirst.hasNext(); ) {
            byte[] array = lastFirst.next();
            if (array.length == bytes) {
                lastFirst.remove();
                return array;
            }
        }
        return new byte[bytes];
    }

    void free(Batch block) {
        blocks.remove(block.slot);
        if (spare.size() == MAX_SPARE_ARRAYS) {
            spare.removeFirst();
        }
        spare.addLast(block.array);
    }

    /** Leaves the arrays of freed blocks and contents to the garbage collector. */
    void dropSpareArrays() {
        spare.clear();
        large.dropSparePages();
    }

    Batch block(long address) {
        return blocks.get((int) (address >>> Integer.SIZE));
    }

    static int offset(long address) {
        return (int) address;
    }

    static void begin(byte[] array, int at, int length) {
        INT.set(array, at, length);
    }

    static int length(byte[] array, int at) {
        return (int) INT.get(array, at);
    }

    /** The number of a message in the log of its origin. */
    static long number(byte[] array, int at) {
        return Packed.numberAt(array, at + HEADER_BYTES);
    }

    long number(long address) {
        return number(block(address).array, offset(address));
    }

    /**
     * Completes a record that was begun with a message. Returns the memory of its large content, or 0.
     *
     * @param tail see {@link Packed#tail}
     */
    long write(byte[] array, int at, Envelope message, byte[] tail) {
        if (length(array, at) != STUB_BYTES) {
            Packed.write(message, tail, array, at + HEADER_BYTES);
            return 0;
        }
        int contentBytes = Packed.length(message, tail);
        int slot = large.add(contentBytes, Packed.head(message, tail), message.payload(), Bytes.wrap(tail));
        INT.set(array, at + HEADER_BYTES, slot);
        LONG.set(array, at + HEADER_BYTES + Integer.BYTES, message.number());
        return LargeContents.memory(contentBytes);
    }

    /** Removes the large content of a record. */
    void removeLarge(byte[] array, int at) {
        large.remove(largeSlot(array, at));
    }

    private static int largeSlot(byte[] array, int at) {
        return (int) INT.get(array, at + HEADER_BYTES);
    }

    /** The content of a record. */
    Bytes copy(long address) {
        byte[] array = block(address).array;
        int at = offset(address);
        int length = length(array, at);
        return length == STUB_BYTES
                ? large.copy(largeSlot(array, at))
                : Bytes.copyOf(array, at + HEADER_BYTES, at + length);
    }

    /** The size of the content of a record. */
    int contentBytes(long address) {
        byte[] array = block(address).array;
        int length = length(array, offset(address));
        return length == STUB_BYTES ? large.size(largeSlot(array, offset(address))) : length - HEADER_BYTES;
    }
}
