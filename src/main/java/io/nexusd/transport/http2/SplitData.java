package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Turns a DATA frame that spans several reads into one frame for each read. The HTTP/2 decoder would copy these reads together, and hold them
 * in direct memory meanwhile. Frames with flags stay whole. Not thread-safe.
 */
final class SplitData {
    private int stream;
    private int missingBytes;

    /** Whether the next read continues a frame that was cut. */
    boolean isOpen() {
        return missingBytes > 0;
    }

    /** Returns the header that the decoder needs before such a read. */
    ByteBuf headerFor(ByteBuf next) {
        int bytes = Math.min(missingBytes, next.readableBytes());
        missingBytes -= bytes;
        return DataFrames.writeHeader(Unpooled.buffer(Http2FrameScanner.HEADER_BYTES), stream, bytes);
    }

    /**
     * Shortens an incomplete DATA frame that begins in scanned bytes, so that it ends with them.
     *
     * @param maxFrameBytes a larger frame is left for the decoder to refuse
     */
    void cut(ByteBuf scanned, Http2FrameScanner frames, int maxFrameBytes) {
        int arrived = frames.incompleteDataBytes();
        int headerAt = scanned.writerIndex() - arrived - Http2FrameScanner.HEADER_BYTES;
        if (arrived > 0 && headerAt >= scanned.readerIndex() && scanned.getUnsignedMedium(headerAt) <= maxFrameBytes) {
            stream = frames.stream();
            missingBytes = scanned.getUnsignedMedium(headerAt) - arrived;
            scanned.setMedium(headerAt, arrived);
        }
    }
}
