package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;

/**
 * Assembles HTTP/2 frames that come in several reads, as batches of 64 KiB do, without copying the reads together: the buffer of each read is kept
 * until the frame is complete. For clients only. A hostile client could make a server keep a buffer for every byte.
 */
public final class FrameAssembly {
    private FrameAssembly() {}

    /** Applies to all frames that a connection receives from now on. */
    public static void apply(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        Http2ConnectionHandler frames =
                channel == null ? null : channel.pipeline().get(Http2ConnectionHandler.class);
        if (frames != null) {
            frames.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        }
    }
}
