package io.nexusd.transport.http2;

import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpServerRequest;

/** A distant sender sends one window in each round trip, and only half of it while Netty returns the window in halves. */
public final class WindowUpdates {
    private static final float PROMPT_RATIO = 7f / 8;

    private WindowUpdates() {}

    /** Gives a request the window of its connection, and returns it in small parts. To be called on the event loop of that connection. */
    public static void widen(HttpServerRequest request) {
        RequestStream.of(request).ifPresent(WindowUpdates::widen);
    }

    private static void widen(RequestStream open) {
        if (open.frames().decoder().flowController() instanceof DefaultHttp2LocalFlowController windows) {
            try {
                Http2Stream connection = open.frames().connection().connectionStream();
                windows.windowUpdateRatio(connection, PROMPT_RATIO);
                windows.windowUpdateRatio(open.stream(), PROMPT_RATIO);
                windows.incrementWindowSize(
                        open.stream(),
                        windows.initialWindowSize(connection) - windows.initialWindowSize(open.stream()));
            } catch (Http2Exception e) {
                open.channel().pipeline().fireExceptionCaught(e);
            }
        }
    }
}
