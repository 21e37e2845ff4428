package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;

/** How the HTTP connections of this program write: with few system calls, and without streams that stop. */
public final class ConnectionWrites {
    /** Writes after which a turn flushes before its end. */
    private static final int MAX_WRITES = 256;

    private static final String CONSOLIDATION = "flush-consolidation";
    private static final String WRITABILITY = "stream-writability";

    private ConnectionWrites() {}

    /**
     * Applies to all writes of a connection from now on; further calls have no effect. Joins the flushes of one turn of the event loop into
     * one system call, while Vert.x alone flushes after every write that no read has caused. No write waits for longer than the rest of the
     * turn.
     */
    public static void apply(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        if (channel != null && channel.pipeline().get(CONSOLIDATION) == null) {
            NettyChannels.addOutermost(channel, CONSOLIDATION, new FlushConsolidationHandler(MAX_WRITES, true));
            if (channel.pipeline().get(NettyChannels.SSL) != null
                    || channel.pipeline().get(NettyChannels.SOCKET_WRITES) != null) {
                NettyChannels.addOutermost(channel, WRITABILITY, new StreamWritability());
            }
        }
    }

    /** Flushes before the end of the turn. To be called on the event loop, after {@link #apply}. */
    public static void flushNow(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        ChannelHandlerContext consolidation =
                channel == null ? null : channel.pipeline().context(CONSOLIDATION);
        if (consolidation != null) {
            channel.flush();
            consolidation.flush();
        }
    }
}
