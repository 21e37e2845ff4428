package io.nexusd.codec;

import com.google.protobuf.WireFormat;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Writes protobuf fields with numbers below 16 into byte arrays that are large enough. Each method returns the offset after its field. */
public final class ProtoFieldWriter {
    /** The encoded size of a fixed64 field. */
    public static final int FIXED64_BYTES = 1 + Long.BYTES;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private ProtoFieldWriter() {}

    /** The encoded size of an integer, without a tag. */
    public static int varintBytes(long value) {
        // Not by Long.numberOfLeadingZeros, which is fast only after the second compiler of the JVM.
        int bytes = 1;
        for (long left = value >>> 7; left != 0; left >>>= 7) {
            bytes++;
        }
        return bytes;
    }

    /** The encoded size of a string, bytes or message field with a content of this length. */
    public static int delimitedBytes(int length) {
        return length + (length < 0x80 ? 2 : 1 + varintBytes(length));
    }

    /** Writes an integer without a tag. */
    public static int varint(byte[] target, int offset, long value) {
        int at = offset;
        long left = value;
        while ((left & ~0x7FL) != 0) {
            target[at++] = (byte) (left & 0x7F | 0x80);
            left >>>= 7;
        }
        target[at++] = (byte) left;
        return at;
    }

    /** Writes an integer field. */
    public static int number(byte[] target, int offset, int field, long value) {
        target[offset] = (byte) (field << 3 | ProtoFieldReader.VARINT);
        return varint(target, offset + 1, value);
    }

    /** Writes a fixed64 field. */
    public static int fixed64(byte[] target, int offset, int field, long value) {
        target[offset] = (byte) (field << 3 | WireFormat.WIRETYPE_FIXED64);
        LONG.set(target, offset + 1, value);
        return offset + FIXED64_BYTES;
    }

    /** Writes tag and length of a string, bytes or message field. */
    public static int delimiter(byte[] target, int offset, int field, int length) {
        target[offset] = (byte) (field << 3 | ProtoFieldReader.LENGTH_DELIMITED);
        return varint(target, offset + 1, length);
    }

    /** Writes a string field with ASCII content. */
    @SuppressWarnings("deprecation") // The only copy of a string into an existing array.
    public static int ascii(byte[] target, int offset, int field, String content) {
        int at = delimiter(target, offset, field, content.length());
        content.getBytes(0, content.length(), target, at);
        return at + content.length();
    }

    /** Writes a string or bytes field. */
    public static int bytes(byte[] target, int offset, int field, byte[] content) {
        int at = delimiter(target, offset, field, content.length);
        System.arraycopy(content, 0, target, at, content.length);
        return at + content.length;
    }
}
