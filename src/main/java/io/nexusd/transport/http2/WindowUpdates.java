package io.nexusd.transport.http2;

import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Exception;
import io.vertx.core.http.HttpServerRequest;

/** Netty returns the window of a stream in halves, so a distant sender can use only half of it in each round trip. */
public final class WindowUpdates {
    private static final float PROMPT_RATIO = 7f / 8;

    private WindowUpdates() {}

    /** Returns the window of a request in small parts from now on. To be called on the event loop of its connection. */
    public static void sendPromptly(HttpServerRequest request) {
        RequestStream.of(request).ifPresent(WindowUpdates::sendPromptly);
    }

    private static void sendPromptly(RequestStream open) {
        if (open.frames().decoder().flowController() instanceof DefaultHttp2LocalFlowController windows) {
            try {
                windows.windowUpdateRatio(open.stream(), PROMPT_RATIO);
            } catch (Http2Exception e) {
                open.channel().pipeline().fireExceptionCaught(e);
            }
        }
    }
}
