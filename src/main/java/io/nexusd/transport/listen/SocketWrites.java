package io.nexusd.transport.listen;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractCoalescingBufferQueue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.http2.Bypassable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the bytes of a connection to its socket in pieces, each after the last one has left. Netty copies whatever it is given to direct
 * memory, so a message for a thousand slow clients would otherwise be copied a thousand times at once. What waits here stays on the heap,
 * shared among connections. A write that fails closes the connection. Runs on the event loop of the connection, in front of the encryption.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The listener of each piece handles its failure.
public final class SocketWrites extends ChannelDuplexHandler implements Bypassable {
    /** The sizes of a piece while full sockets hold less than their quota, less than one and a half times that, and more. */
    private static final int PIECE_BYTES = 128 * 1024;

    private static final int SMALLER_PIECE_BYTES = 16 * 1024;
    private static final int SMALLEST_PIECE_BYTES = 2 * 1024;

    /** The quota as a part of the memory limit. */
    private static final int QUOTA_DIVISOR = 16;

    /** Joins buffers by copying them into one that a socket can write. */
    private static final class Waiting extends AbstractCoalescingBufferQueue {
        Waiting(Channel channel) {
            super(channel, 4);
        }

        @Override
        protected ByteBuf composeFirst(ByteBufAllocator allocator, ByteBuf first, int pieceBytes) {
            return compose(allocator, allocator.ioBuffer(pieceBytes), first);
        }

        @Override
        protected ByteBuf compose(ByteBufAllocator allocator, ByteBuf piece, ByteBuf next) {
            piece.writeBytes(next);
            next.release();
            return piece;
        }

        @Override
        protected ByteBuf removeEmptyValue() {
            return Unpooled.EMPTY_BUFFER;
        }
    }

    private final MemoryBudget budget;

    /** The pieces of all connections that their sockets have not taken. */
    private final AtomicLong stuckBytes;

    private ChannelHandlerContext ctx;
    private Waiting waiting;
    /** A small write that is the only one since the last flush, and so needs no queue; otherwise null. */
    private ByteBuf single;

    private ChannelPromise singleWritten;

    /** Whether a piece is on its way, so that the next one has to wait. */
    private boolean isBusy;

    private boolean isStuck;
    private final ChannelFutureListener closeOnFailure = done -> {
        if (!done.isSuccess()) {
            waiting.releaseAndFailAll(ctx, done.cause());
            ctx.close();
        }
    };

    SocketWrites(MemoryBudget budget, AtomicLong stuckBytes) {
        this.budget = budget;
        this.stuckBytes = stuckBytes;
    }

    /** Completes when everything that was flushed to a connection has left this process. To be called on its event loop. */
    public static Future<Void> sent(Channel channel) {
        if (!(channel.pipeline().get(NettyChannels.SOCKET_WRITES) instanceof SocketWrites writes) || !writes.isBusy) {
            return Future.succeededFuture();
        }
        Promise<Void> sent = Promise.promise();
        writes.waiting.add(Unpooled.EMPTY_BUFFER, (ChannelFuture done) -> sent.complete(null, done.cause()));
        return sent.future();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
        waiting = new Waiting(context.channel());
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (single == null
                && !isBusy
                && waiting.isEmpty()
                && bytes.capacity() <= SMALLEST_PIECE_BYTES
                && bytes.isReadable()) {
            single = bytes;
            singleWritten = promise.unvoid();
            return;
        }
        queueSingle();
        queue(bytes, promise);
    }

    private void queueSingle() {
        if (single != null) {
            queue(takeSingle(), singleWritten);
        }
    }

    private ByteBuf takeSingle() {
        ByteBuf taken = single;
        single = null;
        return taken;
    }

    private void queue(ByteBuf written, ChannelPromise promise) {
        ByteBuf bytes = written;
        if (bytes.isDirect() && bytes.isReadable() && (isStuck || pieceBytes() < PIECE_BYTES)) {
            ByteBuf direct = bytes;
            bytes = Unpooled.copiedBuffer(direct);
            direct.release();
        }
        waiting.add(bytes, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (isBusy) {
            return;
        }
        isBusy = true;
        try {
            if (single != null) {
                writePiece(takeSingle(), singleWritten.addListener(closeOnFailure));
            }
            while (!isStuck && !waiting.isEmpty()) {
                ChannelPromise written = ctx.newPromise().addListener(closeOnFailure);
                writePiece(waiting.remove(ctx.alloc(), pieceBytes(), written), written);
            }
        } finally {
            isBusy = isStuck;
        }
    }

    private void writePiece(ByteBuf piece, ChannelPromise written) {
        int bytes = piece.readableBytes();
        ctx.writeAndFlush(piece, written);
        if (!written.isDone()) {
            isStuck = true;
            stuckBytes.addAndGet(bytes);
            written.addListener(done -> {
                stuckBytes.addAndGet(-bytes);
                isStuck = false;
                isBusy = false;
                flush(ctx);
            });
        }
    }

    private int pieceBytes() {
        long quota = budget.limit() / QUOTA_DIVISOR;
        long stuck = stuckBytes.get();
        return stuck < quota ? PIECE_BYTES : stuck < quota + quota / 2 ? SMALLER_PIECE_BYTES : SMALLEST_PIECE_BYTES;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        failWaiting();
        context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        failWaiting();
    }

    private void failWaiting() {
        queueSingle();
        if (!waiting.isEmpty()) {
            waiting.releaseAndFailAll(ctx, new ClosedChannelException());
        }
    }
}
