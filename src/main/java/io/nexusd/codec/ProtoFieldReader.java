package io.nexusd.codec;

/**
 * A cursor over the fields of an encoded protobuf message, which creates no objects. It stops at groups and at malformed bytes; the
 * caller then falls back to the generated parser, which accepts the message or names the error. One instance serves one message after
 * another. Not thread-safe.
 */
public final class ProtoFieldReader {
    /** Wire type of integers, see the encoding of protocol buffers. */
    public static final int VARINT = 0;

    /** Wire type of strings, bytes and messages. */
    public static final int LENGTH_DELIMITED = 2;

    private static final byte[] NOTHING = new byte[0];
    private static final int FIXED64 = 1;
    private static final int FIXED32 = 5;
    private static final int MAX_VARINT_BITS = 64;

    private byte[] bytes = NOTHING;
    private int position;
    private int end;
    private int number;
    private int wireType;
    private long value;
    private int start;
    private boolean wellFormed = true;

    /** Starts with another message: the bytes from {@code from} to {@code to}, exclusive. */
    public ProtoFieldReader reset(byte[] message, int from, int to) {
        // Most messages are parts of one array, and the garbage collector makes it expensive to set a reference.
        if (bytes != message) {
            bytes = message;
        }
        position = from;
        end = to;
        wellFormed = true;
        return this;
    }

    /** Moves to the next field; false at the end of the message and at malformed bytes. */
    public boolean next() {
        if (position >= end || !wellFormed) {
            return false;
        }
        long tag = varint();
        number = (int) (tag >>> 3);
        wireType = (int) tag & 7;
        if (number <= 0 || tag >>> 32 != 0) {
            wellFormed = false;
        }
        start = position;
        switch (wireType) {
            case VARINT -> value = varint();
            case LENGTH_DELIMITED -> {
                long length = varint();
                start = position;
                skip(length);
            }
            case FIXED64 -> skip(Long.BYTES);
            case FIXED32 -> skip(Integer.BYTES);
            default -> wellFormed = false;
        }
        return wellFormed;
    }

    /** Moves to the next number of a packed field; false at the end and at malformed bytes. */
    public boolean nextNumber() {
        if (position >= end || !wellFormed) {
            return false;
        }
        value = varint();
        return wellFormed;
    }

    /** Moves past all fields; returns whether they are well-formed. */
    public boolean skipAll() {
        while (position < end && wellFormed) {
            next();
        }
        return wellFormed;
    }

    /** Moves past all numbers of a packed field; returns whether they are well-formed. */
    public boolean skipAllNumbers() {
        while (position < end && wellFormed) {
            nextNumber();
        }
        return wellFormed;
    }

    /** Releases the array. */
    public void release() {
        reset(NOTHING, 0, 0);
    }

    /** Whether no malformed or unsupported field was found so far. */
    public boolean isWellFormed() {
        return wellFormed;
    }

    public int number() {
        return number;
    }

    /** Whether the field has this number and this wire type. */
    public boolean is(int fieldNumber, int type) {
        return number == fieldNumber && wireType == type;
    }

    /** The wire type of the field, such as {@link #VARINT}. */
    public int wireType() {
        return wireType;
    }

    /** The value of an integer field. */
    public long value() {
        return value;
    }

    /** The offset of the content of a message, string or bytes. */
    public int start() {
        return start;
    }

    /** The end of the field, exclusive. */
    public int end() {
        return position;
    }

    /** The length in bytes of the content of a message, string or bytes. */
    public int length() {
        return position - start;
    }

    private void skip(long count) {
        if (count < 0 || count > end - position) {
            wellFormed = false;
        } else {
            position += (int) count;
        }
    }

    private long varint() {
        if (position < end && bytes[position] >= 0) {
            return bytes[position++];
        }
        long result = 0;
        for (int shift = 0; shift < MAX_VARINT_BITS && position < end; shift += 7) {
            byte b = bytes[position++];
            result |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return result;
            }
        }
        wellFormed = false;
        return 0;
    }
}
