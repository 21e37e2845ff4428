package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.nexusd.transport.http2.Http2FrameScanner.Protocol;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The refusal of a client without TLS on a port that requires it, in the protocol of the client. An HTTP/2 client gets the reason once it has
 * made a call, which then fails. Clients repeat a call that the server has not seen, on one new connection after the other. Runs on the event
 * loop of the connection.
 */
public final class PlaintextRefusal extends ChannelInboundHandlerAdapter {
    public static final String REASON = "this port requires TLS";

    private static final int INADEQUATE_SECURITY = 0xc;
    /** Greater than the id of any call, so that the client takes all of them for processed. */
    private static final int LAST_STREAM = Integer.MAX_VALUE;
    /** The time for a client to read the reason and to close the connection. */
    private static final int READ_REASON_MS = 1000;

    private final Http2FrameScanner frames = new Http2FrameScanner();
    private boolean isGreeted;
    private boolean isRefused;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!isRefused) {
            frames.read(bytes);
        }
        bytes.release();
        if (isRefused) {
            return;
        }
        if (frames.protocol() == Protocol.HTTP_1) {
            refuse(ctx, http1Refusal());
        } else if (frames.lastStream() > 0) {
            refuse(ctx, isGreeted ? goAway() : Unpooled.wrappedBuffer(settings(), goAway()));
        } else if (frames.protocol() == Protocol.HTTP_2 && !isGreeted) {
            isGreeted = true;
            ctx.writeAndFlush(settings());
        }
    }

    /** Sends the reason, and discards what the client still sends: closing at once could discard the reason. */
    private void refuse(ChannelHandlerContext ctx, ByteBuf reason) {
        isRefused = true;
        ctx.writeAndFlush(reason).addListener(sent -> {
            if (sent.isSuccess() && ctx.channel() instanceof DuplexChannel channel) {
                channel.shutdownOutput();
                ctx.executor().schedule(() -> ctx.close(), READ_REASON_MS, TimeUnit.MILLISECONDS);
            } else {
                ctx.close();
            }
        });
    }

    private static ByteBuf http1Refusal() {
        return Unpooled.copiedBuffer(
                "HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\ncontent-length: " + (REASON.length() + 1)
                        + "\r\nconnection: close\r\n\r\n" + REASON + "\n",
                StandardCharsets.US_ASCII);
    }

    /** Empty SETTINGS, with which a server has to begin. */
    private static ByteBuf settings() {
        return Unpooled.buffer(Http2FrameScanner.HEADER_BYTES)
                .writeMedium(0)
                .writeByte(Http2FrameScanner.SETTINGS)
                .writeByte(0)
                .writeInt(0);
    }

    private static ByteBuf goAway() {
        byte[] reason = REASON.getBytes(StandardCharsets.US_ASCII);
        return Unpooled.buffer(Http2FrameScanner.HEADER_BYTES + 2 * Integer.BYTES + reason.length)
                .writeMedium(2 * Integer.BYTES + reason.length)
                .writeByte(Http2FrameScanner.GOAWAY)
                .writeByte(0)
                .writeInt(0)
                .writeInt(LAST_STREAM)
                .writeInt(INADEQUATE_SECURITY)
                .writeBytes(reason);
    }
}
