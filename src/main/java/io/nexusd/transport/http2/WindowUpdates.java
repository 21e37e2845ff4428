package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpServerRequest;

/** Netty returns the window of a stream in halves, so a distant sender can use only half of it in each round trip. */
public final class WindowUpdates {
    private static final float PROMPT_RATIO = 7f / 8;

    private WindowUpdates() {}

    /** Returns the window of a request in small parts from now on. To be called on the event loop of its connection. */
    public static void sendPromptly(HttpServerRequest request) {
        Channel channel = NettyChannels.of(request.connection());
        Http2ConnectionHandler frames =
                channel == null ? null : channel.pipeline().get(Http2ConnectionHandler.class);
        Http2Stream stream = frames == null ? null : frames.connection().stream((int) request.streamId());
        if (stream != null && frames.decoder().flowController() instanceof DefaultHttp2LocalFlowController windows) {
            try {
                windows.windowUpdateRatio(stream, PROMPT_RATIO);
            } catch (Http2Exception e) {
                channel.pipeline().fireExceptionCaught(e);
            }
        }
    }
}
