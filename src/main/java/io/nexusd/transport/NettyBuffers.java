package io.nexusd.transport;

import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/** Conversion between the buffers of Vert.x and Netty without a copy, which Vert.x offers only in internal classes. */
public final class NettyBuffers {
    private NettyBuffers() {}

    /** Returns a buffer that shares the bytes; nothing can be appended to it. */
    public static Buffer toVertx(ByteBuf bytes) {
        return BufferInternal.buffer(bytes);
    }

    /** Returns the bytes of a buffer, shared with it. */
    public static ByteBuf toNetty(Buffer buffer) {
        return ((BufferInternal) buffer).getByteBuf();
    }

    /** Returns the bytes of a buffer themselves, not a view. The caller must not move their indexes. */
    public static ByteBuf borrow(Buffer buffer) {
        return ((BufferInternal) buffer).unwrap();
    }
}
