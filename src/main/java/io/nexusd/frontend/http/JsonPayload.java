package io.nexusd.frontend.http;

import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.model.Bytes;
import io.nexusd.transport.http.ProtoJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * Encodes a large payload as a field of a JSON object, into one array of the exact size. As text it can take six times its size, and the
 * strings and buffers of a JSON library would hold several copies of that.
 */
final class JsonPayload {
    private static final byte[] TEXT_NAME = ascii("\"payload\":\"");
    private static final byte[] BASE64_NAME = ascii("\"payload" + ProtoJson.BASE64 + "\":\"");

    /** By character, up to the backslash. */
    private static final byte[][] ESCAPES =
            IntStream.rangeClosed(0, '\\').mapToObj(JsonPayload::escape).toArray(byte[][]::new);

    /** A multiple of three, so that only the last piece has padding. */
    private static final int BASE64_PIECE_BYTES = 3 * 4096;

    private JsonPayload() {}

    /** Returns name and value: text if that is wanted and the payload is valid UTF-8, otherwise base64. */
    static Bytes field(Bytes payload, boolean wantsText) {
        boolean isText = wantsText && EnvelopeEncoder.toProto(payload).isValidUtf8();
        return Bytes.wrap(
                (isText ? text(payload) : base64(payload)).put((byte) '"').array());
    }

    private static ByteBuffer text(Bytes payload) {
        byte[] array = payload.array();
        int end = payload.offset() + payload.size();
        int size = TEXT_NAME.length + 1;
        for (int i = payload.offset(); i < end; i++) {
            size += isPlain(array[i]) ? 1 : ESCAPES[array[i]].length;
        }
        ByteBuffer json = ByteBuffer.allocate(size).put(TEXT_NAME);
        int copied = payload.offset();
        // The spare room beside the closing quote is for escapes that are still to come.
        for (int i = copied; json.remaining() > end - copied + 1; i++) {
            if (!isPlain(array[i])) {
                json.put(array, copied, i - copied).put(ESCAPES[array[i]]);
                copied = i + 1;
            }
        }
        return json.put(array, copied, end - copied);
    }

    private static byte[] escape(int character) {
        int index = "\"\\\b\t\n\f\r".indexOf(character);
        return ascii(
                index >= 0
                        ? "\\" + "\"\\btnfr".charAt(index)
                        : "\\u" + HexFormat.of().withUpperCase().toHexDigits((char) character));
    }

    private static boolean isPlain(byte next) {
        return next < 0 || (next >= ' ' && next != '"' && next != '\\');
    }

    private static ByteBuffer base64(Bytes payload) {
        ByteBuffer json = ByteBuffer.allocate(BASE64_NAME.length + (payload.size() + 2) / 3 * 4 + 1);
        json.put(BASE64_NAME);
        for (int at = 0; at < payload.size(); at += BASE64_PIECE_BYTES) {
            int bytes = Math.min(BASE64_PIECE_BYTES, payload.size() - at);
            json.put(Base64.getEncoder().encode(ByteBuffer.wrap(payload.array(), payload.offset() + at, bytes)));
        }
        return json;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
