package io.nexusd.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket08FrameDecoder;

/** Keeps incomplete input on the heap, for which the budget is made. Direct memory is much smaller, and all sockets need it. */
public final class HeapInput {
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private HeapInput() {}

    /** Returns the bytes of both buffers, and takes both for good. */
    public static ByteBuf join(ByteBuf pending, ByteBuf next) {
        return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(
                HEAP, pending.isReadable() ? keep(pending) : pending, next);
    }

    /** Returns the bytes of a buffer on the heap, and takes it for good. */
    public static ByteBuf keep(ByteBuf bytes) {
        if (!bytes.isDirect()) {
            return bytes;
        }
        ByteBuf copy = HEAP.heapBuffer(bytes.readableBytes()).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /** Applies this to the frames of a WebSocket that has just been opened. */
    public static void useForFrames(Channel channel) {
        WebSocket08FrameDecoder decoder = channel.pipeline().get(WebSocket08FrameDecoder.class);
        // A closed channel has no handlers.
        if (decoder != null) {
            decoder.setCumulator((allocator, pending, next) -> join(pending, next));
        }
    }
}
