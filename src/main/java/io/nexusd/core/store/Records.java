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
 * <p>Large content has an array of its own, which never changes. Its record has the slot of that array and the number of the message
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
    private final Slots<byte[]> large = new Slots<>();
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

    /** Leaves the arrays of freed blocks to the garbage collector. */
    void dropSpareArrays() {
        spare.clear();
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
        int packedBytes = Packed.length(message, tail);
        boolean isLarge = length(array, at) == STUB_BYTES;
        byte[] target = isLarge ? new byte[packedBytes] : array;
        int offset = isLarge ? 0 : at + HEADER_BYTES;
        Packed.write(message, tail, target, offset);
        return isLarge ? attach(array, at, target) : 0;
    }

    /** Completes the record of large content, and returns the memory of that. */
    private long attach(byte[] array, int at, byte[] content) {
        INT.set(array, at + HEADER_BYTES, large.add(content));
        LONG.set(array, at + HEADER_BYTES + Integer.BYTES, Packed.numberAt(content, 0));
        return BlockSizes.memoryOfLarge(content.length);
    }

    /** Removes and returns the large content of a record. */
    byte[] detach(byte[] array, int at) {
        int slot = (int) INT.get(array, at + HEADER_BYTES);
        byte[] content = large.get(slot);
        large.remove(slot);
        return content;
    }

    /** The content of a record, valid until the store changes. */
    Bytes view(long address) {
        byte[] array = block(address).array;
        int at = offset(address);
        int length = length(array, at);
        return length == STUB_BYTES
                ? Bytes.wrap(large.get((int) INT.get(array, at + HEADER_BYTES)))
                : Bytes.wrap(array, at + HEADER_BYTES, length - HEADER_BYTES);
    }

    /** The content of a record, valid for good. */
    Bytes copy(long address) {
        Bytes content = view(address);
        boolean isLarge = content.offset() == 0;
        return isLarge ? content : Bytes.copyOf(content.array(), content.offset(), content.offset() + content.size());
    }

    /** The size of the content of a record. */
    int contentBytes(long address) {
        int length = length(block(address).array, offset(address));
        return length == STUB_BYTES ? view(address).size() : length - HEADER_BYTES;
    }
}
