package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.HeapInput;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** MQTT in the binary messages of a WebSocket, on any path. Web pages need an allowed origin, as on the application port. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which the connection notices.
final class WebSocketTunnel extends ChannelDuplexHandler {
    private static final String CODEC = "http";
    private static final String AGGREGATOR = "http-request";

    private final Wire wire;
    private long pendingBytes;
    private boolean isOpen;

    private WebSocketTunnel(Wire wire) {
        this.wire = wire;
    }

    /** Adds the handlers of a WebSocket behind the one that has read the beginning of a request. */
    static WebSocketTunnel after(ChannelHandlerContext reader, Wire wire) {
        WebSocketTunnel tunnel = new WebSocketTunnel(wire);
        reader.pipeline()
                .addAfter(reader.name(), CODEC, new HttpServerCodec())
                .addAfter(CODEC, AGGREGATOR, new HttpObjectAggregator(0))
                .addAfter(AGGREGATOR, null, tunnel);
        return tunnel;
    }

    void onBytes(int bytes) {
        pendingBytes += bytes;
    }

    /** About the size of the incomplete frame; it lacks what came with the end of the previous one. */
    long pendingBytes() {
        return pendingBytes;
    }

    /** The last thing to write. */
    Object end() {
        return isOpen ? new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE) : Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        pendingBytes = 0;
        try {
            if (message instanceof FullHttpRequest request) {
                onRequest(ctx, request);
            } else if (message instanceof BinaryWebSocketFrame || message instanceof ContinuationWebSocketFrame) {
                ctx.fireChannelRead(((WebSocketFrame) message).content().retain());
            } else if (message instanceof PingWebSocketFrame ping) {
                wire.answer(new PongWebSocketFrame(ping.content().copy()));
            } else if (message instanceof CloseWebSocketFrame) {
                wire.onEndOfInput();
            } else if (!(message instanceof PongWebSocketFrame)) {
                throw new Violation(Reason.MALFORMED, "a WebSocket message is text; MQTT needs binary ones");
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onRequest(ChannelHandlerContext ctx, FullHttpRequest request) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        List<String> allowed = wire.node().settings().app().http().corsOrigins();
        if (origin != null
                && !allowed.contains("*")
                && !allowed.contains(origin)
                && !isOwn(origin, request.headers())) {
            refuse(
                    HttpResponseStatus.FORBIDDEN,
                    "web pages of " + SafeText.excerpt(origin)
                            + " may not use this node; add this origin to app.http.cors-origins");
            return;
        }
        WebSocketDecoderConfig frames = WebSocketDecoderConfig.newBuilder()
                .maxFramePayloadLength(wire.node().maxPacketBytes())
                .build();
        try {
            new WebSocketServerHandshaker13(request.uri(), "mqtt,mqttv3.1", frames).handshake(ctx.channel(), request);
            HeapInput.useForFrames(ctx.channel());
            isOpen = true;
        } catch (WebSocketHandshakeException e) {
            refuse(HttpResponseStatus.BAD_REQUEST, "this port serves MQTT, and HTTP only to open a WebSocket for it");
        }
    }

    /**
     * Some libraries send what they dial as their origin. No page has the address of this port as its origin. One whose name was pointed at
     * this host may have the name, but browsers always send a User-Agent.
     */
    private boolean isOwn(String origin, HttpHeaders headers) {
        InetSocketAddress local = (InetSocketAddress) wire.channel().localAddress();
        String authority = origin.substring(origin.lastIndexOf('/') + 1);
        return (authority.equals(headers.get(HttpHeaderNames.HOST)) && !headers.contains(HttpHeaderNames.USER_AGENT))
                || authority.equals(local.getAddress().getHostAddress() + ":" + local.getPort())
                || (local.getAddress().isLoopbackAddress() && authority.equals("localhost:" + local.getPort()));
    }

    private void refuse(HttpResponseStatus status, String text) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(text + "\n", StandardCharsets.UTF_8));
        HttpUtil.setContentLength(response, response.content().readableBytes());
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8");
        wire.report(Closed.PROTOCOL, text);
        wire.close(response);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ctx.write(isOpen && message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message, promise);
    }
}
