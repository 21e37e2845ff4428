package io.nexusd.codec;

import com.google.protobuf.ByteString;
import io.nexusd.model.CacheSlots;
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

    private final CacheSlots slots;
    private final Utf8String[] texts;

    public Utf8StringCache() {
        this(SLOTS);
    }

    /** Creates a cache with this number of slots, a power of two. */
    public Utf8StringCache(int slotCount) {
        slots = new CacheSlots(slotCount);
        texts = new Utf8String[slotCount];
    }

    private static int hash(byte[] bytes, int from, int to) {
        int length = to - from;
        long mixed = length;
        if (length < Long.BYTES) {
            for (int i = from; i < to; i++) {
                mixed = mixed << Byte.SIZE | Byte.toUnsignedLong(bytes[i]);
            }
        } else {
            // A longer string is not cached, so its beginning does not matter.
            for (int i = Math.max(from, to - MAX_BYTES); i < to - Long.BYTES; i += Long.BYTES) {
                mixed = Long.rotateLeft((mixed + (long) LONG.get(bytes, i)) * GOLDEN_RATIO, Integer.SIZE);
            }
            mixed += (long) LONG.get(bytes, to - Long.BYTES);
        }
        mixed *= GOLDEN_RATIO;
        return (int) (((mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO) >>> Integer.SIZE);
    }

    /** The string in a range of bytes, null when the bytes are not UTF-8. */
    public Utf8String get(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length == 0) {
            return Utf8String.EMPTY;
        }
        int hash = hash(bytes, from, to);
        int slot = slots.find(hash);
        if (slot != CacheSlots.NONE) {
            Utf8String cached = texts[slot];
            if (Arrays.equals(cached.utf8, 0, cached.utf8.length, bytes, from, to)) {
                return cached;
            }
        }
        String string = decode(bytes, from, to);
        slot = string == null || length > MAX_BYTES ? CacheSlots.NONE : slots.take(hash);
        Utf8String text = string == null ? null : new Utf8String(string, Arrays.copyOfRange(bytes, from, to));
        if (slot != CacheSlots.NONE) {
            texts[slot] = text;
        }
        return text;
    }

    /** Decodes a range of bytes without the cache; null when the bytes are not UTF-8. */
    public static String decode(byte[] bytes, int from, int to) {
        String string = new String(bytes, from, to - from, StandardCharsets.UTF_8);
        // Invalid bytes are decoded to this character, which may also be in the text.
        boolean suspect = string.indexOf(REPLACEMENT) >= 0;
        return suspect && !ByteString.copyFrom(bytes, from, to - from).isValidUtf8() ? null : string;
    }
}
