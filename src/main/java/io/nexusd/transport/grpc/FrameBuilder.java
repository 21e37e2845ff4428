package io.nexusd.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.transport.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A builder of the bytes of one write, from front to back. Short messages are copied into one array. Of a long message the head, which is
 * nearly all of it, is shared instead, so that it is copied only once more, to the socket. Field numbers have to be below 16. Not
 * thread-safe.
 */
public final class FrameBuilder {
    /** Below this size, sharing costs more than copying: Netty merges the parts of each HTTP/2 frame in a new array. */
    private static final int MIN_SHARED_BYTES = 32 * 1024;

    private final byte[] copied;
    private final FrameArrays arrays;

    private int at;
    /** The start of the copied bytes that are not in the list of parts yet. */
    private int open;
    /** Null until a head is shared. */
    private List<ByteBuf> parts;

    /**
     * Creates a builder.
     *
     * @param size the number of bytes that will be written
     * @param sharedBytes the number of these bytes that are shared, see {@link #sharedBytes}
     * @param arrays the pool of the array
     */
    public FrameBuilder(int size, int sharedBytes, FrameArrays arrays) {
        // Frames with shared heads would keep these alive in the pool.
        this.arrays = sharedBytes == 0 ? arrays : FrameArrays.NONE;
        copied = this.arrays.take(size - sharedBytes);
    }

    /** The number of bytes of a message that are shared. */
    public static int sharedBytes(EncodedEnvelope message) {
        return sharedBytes(message.head());
    }

    /** The number of bytes of a head that are shared. */
    public static int sharedBytes(byte[] head) {
        return head.length < MIN_SHARED_BYTES ? 0 : head.length;
    }

    /** Writes the gRPC prefix of a message of this size. */
    public void prefix(int messageBytes) {
        GrpcFrames.writePrefix(copied, at, messageBytes);
        at += GrpcFrames.PREFIX_BYTES;
    }

    /** Writes a numeric field. */
    public void number(int field, long value) {
        at = ProtoFieldWriter.number(copied, at, field, value);
    }

    /** Writes tag and length of a string, bytes or message field. */
    public void delimiter(int field, int length) {
        at = ProtoFieldWriter.delimiter(copied, at, field, length);
    }

    /** Writes raw bytes. */
    public void bytes(byte[] content) {
        System.arraycopy(content, 0, copied, at, content.length);
        at += content.length;
    }

    /** Writes a fixed64 field. */
    public void fixed64(int field, long value) {
        at = ProtoFieldWriter.fixed64(copied, at, field, value);
    }

    /** Writes the content of a message. */
    public void message(EncodedEnvelope message) {
        head(message.head());
        if (message.tail().length > 0) {
            bytes(message.tail());
        }
    }

    /** Writes the head of a message. */
    public void head(byte[] head) {
        if (sharedBytes(head) > 0) {
            share(head);
        } else {
            bytes(head);
        }
    }

    /** Returns all bytes. Nothing can be written afterwards. */
    public Buffer toBuffer() {
        if (parts == null) {
            Buffer frames = GrpcFrames.wrap(copied, 0, at);
            arrays.onBuilt(copied, frames);
            return frames;
        }
        close();
        return NettyBuffers.toVertx(new CompositeByteBuf(
                UnpooledByteBufAllocator.DEFAULT, false, parts.size(), parts.toArray(ByteBuf[]::new)));
    }

    private void share(byte[] head) {
        close();
        parts.add(Unpooled.wrappedBuffer(head));
    }

    private void close() {
        if (parts == null) {
            parts = new ArrayList<>();
        }
        if (at > open) {
            parts.add(Unpooled.wrappedBuffer(copied, open, at - open));
            open = at;
        }
    }
}
