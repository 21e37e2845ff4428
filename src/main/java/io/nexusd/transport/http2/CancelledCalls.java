package io.nexusd.transport.http2;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;

/**
 * Discards the errors of responses to calls that the client has cancelled. They concern one stream, but Vert.x would close the connection,
 * and with it all other calls. Has no state.
 */
@Sharable
public final class CancelledCalls extends ChannelInboundHandlerAdapter {
    public static final CancelledCalls INSTANCE = new CancelledCalls();

    private CancelledCalls() {}

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(Http2CodecUtil.getEmbeddedHttp2Exception(cause) instanceof Http2Exception.StreamException)) {
            ctx.fireExceptionCaught(cause);
        }
    }
}
