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
import java.util.function.BiFunction;

/**
 * The blocks of a store, and the layout of their records. An address is the slot of a block and an offset in it. A record is:
 *
 * <pre>
 * int32 length, int32 slot of the topic or -1 once released, int32 index in the history of the topic
 * the content, which begins with a {@link Packed} record
 * </pre>
 *
 * <p>Large content has an array of its own, which never changes. Its record has the slot of that array and the number of the message
 * instead. Not thread-safe.
 */
final class Records {
    /** The address of no record. */
    static final long NONE = -1;

    static final int HEADER_BYTES = 12;

    /** The length of the record of large content. Any other record is longer. */
    static final int STUB_BYTES = HEADER_BYTES + Integer.BYTES + Long.BYTES;

    static final int RELEASED = -1;

    static final byte[] NO_SUFFIX = new byte[0];

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int TOPIC_AT = 4;
    private static final int HISTORY_INDEX_AT = 8;

    /** A full store frees a block just before it needs one, so a few suffice. */
    private static final int MAX_SPARE_ARRAYS = 4;

    private final Slots<Block> blocks = new Slots<>();
    private final Slots<byte[]> large = new Slots<>();
    private final Deque<byte[]> spare = new ArrayDeque<>();

    /** Creates a block from its slot and an array of this length. */
    <B extends Block> B newBlock(int bytes, BiFunction<Integer, byte[], B> constructor) {
        B block = constructor.apply(blocks.next(), takeArray(bytes));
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

    void free(Block block) {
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

    Block block(long address) {
        return blocks.get((int) (address >>> Integer.SIZE));
    }

    static int offset(long address) {
        return (int) address;
    }

    static void begin(byte[] array, int at, int length, int topic) {
        INT.set(array, at, length);
        INT.set(array, at + TOPIC_AT, topic);
    }

    static int length(byte[] array, int at) {
        return (int) INT.get(array, at);
    }

    static int topic(byte[] array, int at) {
        return (int) INT.get(array, at + TOPIC_AT);
    }

    static void markReleased(byte[] array, int at) {
        INT.set(array, at + TOPIC_AT, RELEASED);
    }

    /** The number of a message in the log of its origin, also of a released one. */
    static long number(byte[] array, int at) {
        return Packed.numberAt(array, at + HEADER_BYTES);
    }

    int topic(long address) {
        return topic(block(address).array, offset(address));
    }

    long number(long address) {
        return number(block(address).array, offset(address));
    }

    /** Meaningless unless the history has the record. */
    int historyIndex(long address) {
        return (int) INT.get(block(address).array, offset(address) + HISTORY_INDEX_AT);
    }

    void setHistoryIndex(long address, int index) {
        INT.set(block(address).array, offset(address) + HISTORY_INDEX_AT, index);
    }

    /**
     * Completes a record that was begun with a message. Returns the memory of its large content, or 0.
     *
     * @param tail see {@link Packed#tail}
     * @param suffix follows the packed record
     */
    long write(byte[] array, int at, Envelope message, byte[] tail, byte[] suffix) {
        int packedBytes = Packed.length(message, tail);
        boolean isLarge = length(array, at) == STUB_BYTES;
        byte[] target = isLarge ? new byte[packedBytes + suffix.length] : array;
        int offset = isLarge ? 0 : at + HEADER_BYTES;
        Packed.write(message, tail, target, offset);
        if (suffix.length > 0) {
            System.arraycopy(suffix, 0, target, offset + packedBytes, suffix.length);
        }
        return isLarge ? attach(array, at, target) : 0;
    }

    /** Completes the record of large content, and returns the memory of that. */
    long attach(byte[] array, int at, byte[] content) {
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
