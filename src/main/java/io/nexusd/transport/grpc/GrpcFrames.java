package io.nexusd.transport.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.Unpooled;
import io.nexusd.transport.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The gRPC framing of messages over HTTP/2: one byte for compression (always 0 here), four for the length, then the message.
 * Several frames may follow each other in one write.
 */
public final class GrpcFrames {
    /** The size of the prefix of each message. */
    public static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /**
     * The largest HTTP/2 frame that is accepted, 16 KiB by default: a batch of 64 KiB in one frame is split and copied less often. The other
     * side can make a connection buffer as much.
     */
    public static final int HTTP2_FRAME_BYTES = 128 * 1024;

    private GrpcFrames() {}

    /** Encodes a message as one frame. */
    public static Buffer frame(MessageLite message) {
        int size = message.getSerializedSize();
        byte[] frame = new byte[PREFIX_BYTES + size];
        writePrefix(frame, 0, size);
        CodedOutputStream out = CodedOutputStream.newInstance(frame, PREFIX_BYTES, size);
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("a message did not fit its own size", e);
        }
        return wrap(frame);
    }

    /** Returns a buffer that shares these bytes, which must not change afterwards. Nothing can be appended to it. */
    public static Buffer wrap(byte[] frames) {
        return wrap(frames, 0, frames.length);
    }

    /** Returns a buffer that shares the bytes from {@code from} to {@code to}, exclusive; as {@link #wrap(byte[])}. */
    public static Buffer wrap(byte[] frames, int from, int to) {
        return NettyBuffers.toVertx(Unpooled.wrappedBuffer(frames, from, to - from));
    }

    /** Writes the prefix of a message of this size. */
    public static void writePrefix(byte[] target, int offset, int size) {
        target[offset] = 0;
        target[offset + 1] = (byte) (size >>> 24);
        target[offset + 2] = (byte) (size >>> 16);
        target[offset + 3] = (byte) (size >>> 8);
        target[offset + 4] = (byte) size;
    }

    /** Percent-encodes a status text for the {@code grpc-message} trailer. */
    static String encodeText(String text) {
        StringBuilder encoded = new StringBuilder(text.length() + 16);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b >= ' ' && b <= '~' && b != '%') {
                encoded.append((char) b);
            } else {
                encoded.append('%')
                        .append(Character.toUpperCase(Character.forDigit((b >> 4) & 0xF, 16)))
                        .append(Character.toUpperCase(Character.forDigit(b & 0xF, 16)));
            }
        }
        return encoded.toString();
    }

    /** Decodes the result of {@link #encodeText}. Invalid escapes are left as they are. */
    static String decodeText(String encoded) {
        if (encoded.indexOf('%') < 0) {
            return encoded;
        }
        byte[] decoded = new byte[encoded.length()];
        int length = 0;
        for (int i = 0; i < encoded.length(); i++) {
            char c = encoded.charAt(i);
            int high = c == '%' && i + 2 <= encoded.length() - 1 ? Character.digit(encoded.charAt(i + 1), 16) : -1;
            int low = high >= 0 ? Character.digit(encoded.charAt(i + 2), 16) : -1;
            if (low >= 0) {
                decoded[length++] = (byte) (high << 4 | low);
                i += 2;
            } else {
                decoded[length++] = (byte) c;
            }
        }
        return new String(decoded, 0, length, StandardCharsets.UTF_8);
    }
}
