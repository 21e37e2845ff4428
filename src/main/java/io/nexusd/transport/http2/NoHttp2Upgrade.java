package io.nexusd.transport.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.List;

/**
 * Removes the header that asks for an upgrade to HTTP/2 from HTTP/1 requests, because the {@link ConnectionGuard} could not read the frames
 * of an upgraded connection. gRPC clients need no upgrade: they begin with HTTP/2. Reports the requests, and the frames of WebSockets, to the
 * guard.
 */
final class NoHttp2Upgrade extends ChannelInboundHandlerAdapter {
    private final ConnectionGuard guard;

    NoHttp2Upgrade(ConnectionGuard guard) {
        this.guard = guard;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request) {
            List<String> protocols = request.headers().getAll(HttpHeaderNames.UPGRADE);
            if (!protocols.isEmpty() && !isWebSocket(protocols)) {
                request.headers().remove(HttpHeaderNames.UPGRADE);
            }
            guard.onHttp1Request();
        }
        if (message instanceof WebSocketFrame frame && !guard.admits(frame instanceof PingWebSocketFrame)) {
            frame.release();
            return;
        }
        if (message instanceof LastHttpContent) {
            guard.onHttp1RequestEnd();
        }
        ctx.fireChannelRead(message);
    }

    private static boolean isWebSocket(List<String> protocols) {
        return protocols.size() == 1 && HttpHeaderValues.WEBSOCKET.contentEqualsIgnoreCase(protocols.get(0));
    }
}
