package io.nexusd.transport.connect;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.nexusd.model.MonotonicClock;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;

/**
 * The time and the number of bytes of the reads from a connection. Every byte is a sign of life: a part of a long message, a message on
 * another stream, or an HTTP/2 window update, which acknowledges received data. Bytes in the buffers of this host do not count. Used on
 * the event loop of the connection.
 */
public final class ConnectionActivity {
    private static final String NAME = "connection-activity";
    private static final int PING_FRAME_BYTES = 17;
    private static final int FRAME_TYPE_OFFSET = 3;
    private static final int PING_FRAME_TYPE = 6;

    private long lastReadMonoMs;
    private long bytesRead;

    private ConnectionActivity() {}

    /** Returns the activity of a connection, counted from the first call on. To be called on the event loop of the connection. */
    public static ConnectionActivity of(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        if (channel == null) {
            throw new IllegalArgumentException("the connection has no channel: " + connection.getClass());
        }
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(NAME) instanceof Reads reads) {
            return reads.activity;
        }
        Reads reads = new Reads(new ConnectionActivity());
        NettyChannels.addOutermost(channel, NAME, reads);
        return reads.activity;
    }

    /** The time of the last read in monotonic milliseconds; 0 before the first one. */
    public long lastReadMonoMs() {
        return lastReadMonoMs;
    }

    /** The number of bytes read. */
    public long bytesRead() {
        return bytesRead;
    }

    private static final class Reads extends ChannelInboundHandlerAdapter {
        private final ConnectionActivity activity;

        Reads(ConnectionActivity activity) {
            this.activity = activity;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object read) {
            if (!isPing(read)) {
                activity.lastReadMonoMs = MonotonicClock.nowMs();
            }
            if (read instanceof ByteBuf bytes) {
                activity.bytesRead += bytes.readableBytes();
            }
            context.fireChannelRead(read);
        }

        /** A PING frame alone, or its answer, shows only that the transport of the peer works; its event loops may be blocked. */
        private static boolean isPing(Object read) {
            return read instanceof ByteBuf bytes
                    && bytes.readableBytes() == PING_FRAME_BYTES
                    && bytes.getByte(bytes.readerIndex() + FRAME_TYPE_OFFSET) == PING_FRAME_TYPE;
        }
    }
}
