package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.ScheduledFuture;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.transport.listen.GuardedTransport;
import java.util.concurrent.TimeUnit;

/**
 * The ways in which a {@link ConnectionGuard} closes its connection: at once, after a GOAWAY with the reason, or after the open calls. Reports
 * each close with its reason. Runs on the event loop of the connection.
 */
public final class ConnectionCloser {
    /** The time for a client to read the reason before its connection is reset. */
    private static final int READ_REASON_MS = 5_000;

    private final GuardedTransport shared;
    private final ChannelHandlerContext ctx;
    private ScheduledFuture<?> reset;
    private boolean isClosing;
    private boolean hasSentReason;

    /** Creates the closer of an open connection. The context is that of the guard. */
    ConnectionCloser(GuardedTransport shared, ChannelHandlerContext ctx) {
        this.shared = shared;
        this.ctx = ctx;
    }

    /** Whether the connection is being closed, so that nothing is read or written any more. */
    boolean isClosing() {
        return isClosing;
    }

    /**
     * Records a GOAWAY frame before it is written.
     *
     * @return whether to write it. One without an error after one with an error would hide the reason from the client
     */
    boolean admitsGoAway(ByteBuf frame) {
        if (ControlFrames.hasError(frame)) {
            hasSentReason = true;
            return true;
        }
        return !hasSentReason;
    }

    /** Closes later if the client was sent a reason, because a close with unread bytes is a reset, which makes it discard the reason. */
    void close(ChannelPromise promise) {
        if (hasSentReason && !isClosing) {
            isClosing = true;
            closeAfter(ctx.writeAndFlush(Unpooled.EMPTY_BUFFER));
            ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
        } else {
            ctx.close(promise);
        }
    }

    /** Closes the connection without sending what is still buffered. */
    void abort(Closed reason, String text) {
        shared.closed(ctx.channel(), reason, text);
        isClosing = true;
        reset(ctx.channel());
    }

    /** Closes the connection after a frame with the reason. */
    void closeAfter(ByteBuf lastFrame, Closed reason, String text) {
        isClosing = true;
        shared.closed(ctx.channel(), reason, text);
        closeAfter(ctx.writeAndFlush(lastFrame));
    }

    /** Closes the connection after everything that was written. */
    void closeAfterAnswer() {
        isClosing = true;
        closeAfter(ctx.writeAndFlush(Unpooled.EMPTY_BUFFER));
    }

    private void closeAfter(ChannelFuture lastWrite) {
        lastWrite.addListener(written -> {
            if (ctx.channel() instanceof DuplexChannel duplex) {
                duplex.shutdownOutput();
            }
        });
        reset = ctx.executor().schedule(() -> reset(ctx.channel()), READ_REASON_MS, TimeUnit.MILLISECONDS);
    }

    /** Closes an idle connection. The HTTP/2 handler sends GOAWAY first, because the close passes all handlers. */
    void closeIdle(String text) {
        shared.closed(ctx.channel(), Closed.IDLE, text);
        ctx.channel().close();
    }

    /** Closes the connection even if calls are open, after a GOAWAY. */
    void closeNow() {
        // The first close passes the HTTP/2 handler, which sends GOAWAY and waits for open calls. The second one does
        // not wait.
        ctx.channel().close();
        ctx.close();
    }

    /** The connection is closed. */
    void onClosed() {
        if (reset != null) {
            reset.cancel(false);
        }
    }

    /** Closes a channel and discards the bytes that the kernel has not sent. */
    public static void reset(Channel channel) {
        if (!channel.isOpen()) {
            return;
        }
        if (channel instanceof DuplexChannel) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        channel.pipeline().firstContext().close();
    }
}
