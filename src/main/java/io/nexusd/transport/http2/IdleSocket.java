package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundHandler;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.concurrent.FastThreadLocal;
import io.nexusd.transport.TurnLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * Writes lone or large data straight to the socket of a plaintext connection on which nothing else waits. Such a write needs no buffer, task or promise,
 * and its caller need not track it. Runs on the event loop of the connection.
 */
final class IdleSocket {
    /** Fits a full batch of a link. */
    static final int MAX_BYTES = 192 * 1024;

    /** Small until the first large write, which a quiet node never has. */
    private static final FastThreadLocal<ByteBuffer> FRAMES = new FastThreadLocal<>() {
        @Override
        protected ByteBuffer initialValue() {
            return ByteBuffer.allocateDirect(DataFrames.size(DirectWrites.MAX_JOINED_BYTES));
        }
    };

    private final SocketChannel socket;
    private final TurnLoop loop;

    /** Null for a connection that this side has opened. */
    private final Bypassable.Guard guard;

    private final LoneWrites lone = new LoneWrites();

    /** The last write through the pipeline, until it is known to have left; then null. */
    private ChannelFuture queued;

    private long queuedTurn;

    private IdleSocket(Channel channel, SocketChannel socket, TurnLoop loop) {
        this.socket = socket;
        this.loop = loop;
        guard = channel.pipeline().get(Bypassable.Guard.class);
        // Stands for unknown earlier writes, and never succeeds.
        queued = channel.voidPromise();
    }

    /** Returns null if a handler has to see what HTTP/2 writes, as that of TLS does. */
    static IdleSocket of(Channel channel) {
        boolean isPlain = channel.pipeline().toMap().values().stream()
                .takeWhile(handler -> !(handler instanceof Http2ConnectionHandler))
                .filter(ChannelOutboundHandler.class::isInstance)
                .allMatch(Bypassable.class::isInstance);
        return isPlain
                        && channel.eventLoop() instanceof TurnLoop loop
                        && channel.unsafe() instanceof NioUnsafe nio
                        && nio.ch() instanceof SocketChannel socket
                ? new IdleSocket(channel, socket, loop)
                : null;
    }

    /** Notes a write through the pipeline. */
    void onQueued(ChannelFuture write) {
        queued = write;
        queuedTurn = loop.turn();
    }

    /** Whether the next write is to be made here. To be called once for each. */
    boolean takesNext(int bytes) {
        // In the turn of its own write, Netty may call back before it has finished the frame or updated the windows.
        if (queued != null && queuedTurn != loop.turn() && queued.isSuccess()) {
            queued = null;
        }
        boolean isWorthACall = bytes > DirectWrites.MAX_JOINED_BYTES ? bytes <= MAX_BYTES : lone.next(loop.turn());
        return isWorthACall && queued == null && (guard == null || !guard.isClosing());
    }

    /** Writes data, and returns the part of its frames that the socket has not taken; null for none. That part shares the data. */
    ByteBuf write(int streamId, ByteBuf data) {
        if (FRAMES.get().capacity() < DataFrames.size(data.readableBytes())) {
            FRAMES.set(ByteBuffer.allocateDirect(DataFrames.size(MAX_BYTES)));
        }
        ByteBuffer frames = DataFrames.copy(streamId, data, FRAMES.get());
        if (guard != null) {
            guard.onSent(frames.limit());
        }
        try {
            // The update of the windows may have woken another stream, whose frames come first.
            if (queued == null) {
                socket.write(frames);
            }
        } catch (IOException e) {
            // Netty meets the failure when it writes the rest, and closes the connection.
        }
        return frames.hasRemaining() ? DataFrames.share(streamId, data).skipBytes(frames.position()) : null;
    }
}
