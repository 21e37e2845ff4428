package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;

/** The encoding of HTTP/2 DATA frames without flags. */
final class DataFrames {
    /** The payload that every peer accepts in a frame. */
    private static final int FRAME_BYTES = Http2CodecUtil.MAX_FRAME_SIZE_LOWER_BOUND;

    private DataFrames() {}

    /** The size of the frames for this much data. */
    static int size(int dataBytes) {
        return dataBytes + (dataBytes + FRAME_BYTES - 1) / FRAME_BYTES * Http2CodecUtil.FRAME_HEADER_LENGTH;
    }

    static ByteBuf writeHeader(ByteBuf target, int streamId, int payloadBytes) {
        return target.writeInt(lengthAndType(payloadBytes)).writeByte(0).writeInt(streamId);
    }

    /** Replaces the content of a buffer by the frames for some data, and returns it ready to be read. */
    static ByteBuffer copy(int streamId, ByteBuf data, ByteBuffer target) {
        target.clear();
        for (int at = data.readerIndex(); at < data.writerIndex(); at += FRAME_BYTES) {
            int bytes = Math.min(FRAME_BYTES, data.writerIndex() - at);
            target.limit(target.position() + Http2CodecUtil.FRAME_HEADER_LENGTH + bytes);
            data.getBytes(at, target.putInt(lengthAndType(bytes)).put((byte) 0).putInt(streamId));
        }
        return target.flip();
    }

    /** Returns the same frames as {@link #copy}, as a view of the data. */
    static ByteBuf share(int streamId, ByteBuf data) {
        CompositeByteBuf frames = Unpooled.compositeBuffer(Integer.MAX_VALUE);
        for (int at = data.readerIndex(); at < data.writerIndex(); at += FRAME_BYTES) {
            int bytes = Math.min(FRAME_BYTES, data.writerIndex() - at);
            frames.addComponent(
                    true, writeHeader(Unpooled.buffer(Http2CodecUtil.FRAME_HEADER_LENGTH), streamId, bytes));
            frames.addComponent(true, Unpooled.unreleasableBuffer(data.slice(at, bytes)));
        }
        return frames;
    }

    private static int lengthAndType(int payloadBytes) {
        return (payloadBytes << Byte.SIZE) | Http2FrameTypes.DATA;
    }
}
