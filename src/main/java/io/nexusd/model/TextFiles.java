package io.nexusd.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Turns the bytes of a file of configuration or credentials into text. */
public final class TextFiles {
    private static final int UTF_16_MARK = 0xFE;

    private TextFiles() {}

    /** Decodes UTF-8 with or without a byte order mark, and UTF-16 with one, which Windows PowerShell writes. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        // UTF-8 has neither 0xFE nor 0xFF, with which the marks of UTF-16 begin.
        boolean isUtf16 = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= UTF_16_MARK;
        String text = (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
