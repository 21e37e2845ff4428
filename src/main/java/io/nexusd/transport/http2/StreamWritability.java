package io.nexusd.transport.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;

/**
 * Compares every stream of an HTTP/2 connection with its flow control window when the connection can write again. Netty omits that if the
 * connection could not write for a moment only: the queues of TLS and of the socket report both changes later, and then nothing seems to have changed. A
 * stream whose window was enlarged in that moment would never write again.
 */
final class StreamWritability extends ChannelInboundHandlerAdapter {
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Http2Exception {
        context.fireChannelWritabilityChanged();
        Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
        if (http2 != null && context.channel().isWritable()) {
            Http2RemoteFlowController windows = http2.encoder().flowController();
            // The size does not change, but setting it compares all streams.
            windows.initialWindowSize(windows.initialWindowSize());
        }
    }
}
