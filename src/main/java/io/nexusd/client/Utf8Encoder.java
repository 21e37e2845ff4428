package io.nexusd.client;

import io.nexusd.codec.Utf8StringCache.Utf8String;
import java.nio.charset.StandardCharsets;

/**
 * An encoder with a cache for strings that are repeated, such as topics. It has a fixed number of slots; a new string replaces the one in its slot.
 * May be used on any thread: the entries are immutable, and one that another thread has replaced is encoded again.
 */
final class Utf8Encoder {
    private static final int SLOTS = 4096;
    /** Longer strings are not cached. */
    private static final int MAX_CHARS = 256;

    private final Utf8String[] slots = new Utf8String[SLOTS];

    /** Encodes a string. The result must not be changed. */
    byte[] cached(String text) {
        if (text.isEmpty()) {
            return Utf8String.EMPTY.utf8();
        }
        int slot = text.hashCode() & SLOTS - 1;
        Utf8String known = slots[slot];
        if (known != null && known.string().equals(text)) {
            return known.utf8();
        }
        Utf8String encoded = Utf8String.of(text);
        if (text.length() <= MAX_CHARS) {
            slots[slot] = encoded;
        }
        return encoded.utf8();
    }

    /** Encodes a string that is not expected again. */
    static byte[] encode(String text) {
        return text.isEmpty() ? Utf8String.EMPTY.utf8() : text.getBytes(StandardCharsets.UTF_8);
    }
}
