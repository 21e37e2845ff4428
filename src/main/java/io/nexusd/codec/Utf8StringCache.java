package io.nexusd.codec;

import com.google.protobuf.ByteString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A cache of strings that are repeated in a stream, such as topics, by their bytes, so that each is decoded once. It has a fixed
 * number of slots; a new string replaces the one in its slot after a few attempts. Not thread-safe.
 */
public final class Utf8StringCache {
    private static final int SLOTS = 64;

    private static final int REPLACED_ONE_IN = 17;

    /** Longer strings are not cached. */
    private static final int MAX_BYTES = 256;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final char REPLACEMENT = '\uFFFD';

    /**
     * A string with its UTF-8. Equal strings from one cache are mostly the same instance.
     *
     * @param utf8 never changed
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Utf8String(String string, byte[] utf8) {
        public static final Utf8String EMPTY = new Utf8String("", new byte[0]);

        /** Encodes a string. */
        public static Utf8String of(String string) {
            return new Utf8String(string, string.getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Utf8String[] slots;
    private int conflicts;

    public Utf8StringCache() {
        this(SLOTS);
    }

    /** Creates a cache with this number of slots, a power of two. */
    public Utf8StringCache(int slotCount) {
        slots = new Utf8String[slotCount];
    }

    /** Hashes the end and the middle, where topics mostly differ. */
    private static int hash(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length < Long.BYTES) {
            int hash = 0;
            for (int i = from; i < to; i++) {
                hash = 31 * hash + bytes[i];
            }
            return hash;
        }
        long end = (long) LONG.get(bytes, to - Long.BYTES);
        long middle = (long) LONG.get(bytes, from + (length - Long.BYTES) / 2);
        long mixed = (end * GOLDEN_RATIO + middle + length) * GOLDEN_RATIO;
        return (int) (((mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO) >>> Integer.SIZE);
    }

    /** The string in a range of bytes, null when the bytes are not UTF-8. */
    public Utf8String get(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length == 0) {
            return Utf8String.EMPTY;
        }
        int slot = hash(bytes, from, to) & (slots.length - 1);
        Utf8String cached = slots[slot];
        if (cached != null && Arrays.equals(cached.utf8, 0, cached.utf8.length, bytes, from, to)) {
            return cached;
        }
        String string = decode(bytes, from, to);
        if (string == null) {
            return null;
        }
        Utf8String text = new Utf8String(string, Arrays.copyOfRange(bytes, from, to));
        // With more strings than slots, each replacement would only keep another young object alive.
        if (length <= MAX_BYTES && (cached == null || ++conflicts % REPLACED_ONE_IN == 0)) {
            slots[slot] = text;
        }
        return text;
    }

    /** Whether the cache keeps this instance. */
    public boolean has(Utf8String text) {
        return text.equals(slots[hash(text.utf8, 0, text.utf8.length) & (slots.length - 1)]);
    }

    /** Decodes a range of bytes without the cache; null when the bytes are not UTF-8. */
    public static String decode(byte[] bytes, int from, int to) {
        String string = new String(bytes, from, to - from, StandardCharsets.UTF_8);
        // Invalid bytes are decoded to this character, which may also be in the text.
        boolean suspect = string.indexOf(REPLACEMENT) >= 0;
        return suspect && !ByteString.copyFrom(bytes, from, to - from).isValidUtf8() ? null : string;
    }
}
