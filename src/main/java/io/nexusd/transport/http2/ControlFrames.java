package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import java.nio.charset.StandardCharsets;

/** The HTTP/2 frames that a {@link ConnectionGuard} writes itself, and the recognition of those that pass it. */
final class ControlFrames {
    private static final int RESET_BYTES = Http2FrameScanner.HEADER_BYTES + Integer.BYTES;
    private static final int GOAWAY_BYTES = Http2FrameScanner.HEADER_BYTES + 2 * Integer.BYTES;
    private static final int TYPE_OFFSET = 3;

    private ControlFrames() {}

    static ByteBuf ping() {
        byte[] frame = new byte[Http2FrameScanner.HEADER_BYTES + Long.BYTES];
        frame[2] = Long.BYTES;
        frame[TYPE_OFFSET] = Http2FrameScanner.PING;
        return Unpooled.wrappedBuffer(frame);
    }

    /** A GOAWAY with ENHANCE_YOUR_CALM and a reason in ASCII. */
    static ByteBuf goAway(int lastStream, String reason) {
        byte[] debug = reason.getBytes(StandardCharsets.US_ASCII);
        return Unpooled.buffer(GOAWAY_BYTES + debug.length)
                .writeMedium(2 * Integer.BYTES + debug.length)
                .writeByte(Http2FrameScanner.GOAWAY)
                .writeByte(0)
                .writeInt(0)
                .writeInt(lastStream)
                .writeInt((int) Http2Error.ENHANCE_YOUR_CALM.code())
                .writeBytes(debug);
    }

    /** Whether the bytes are one RST_STREAM frame, if the protocol is HTTP/2. */
    static boolean isReset(ByteBuf bytes) {
        return isFrame(bytes, RESET_BYTES, Http2FrameScanner.RST_STREAM);
    }

    /** Whether the bytes are one GOAWAY frame without debug data, if the protocol is HTTP/2. */
    static boolean isGoAway(ByteBuf bytes) {
        return isFrame(bytes, GOAWAY_BYTES, Http2FrameScanner.GOAWAY);
    }

    private static boolean isFrame(ByteBuf bytes, int size, int type) {
        return bytes.readableBytes() == size && bytes.getByte(bytes.readerIndex() + TYPE_OFFSET) == type;
    }

    /** Whether such a frame has an error code other than NO_ERROR. The code is at its end. */
    static boolean hasError(ByteBuf frame) {
        return frame.getInt(frame.readerIndex() + frame.readableBytes() - Integer.BYTES) != 0;
    }
}
