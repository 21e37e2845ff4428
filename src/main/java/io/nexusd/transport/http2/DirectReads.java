package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.nexusd.transport.EventLoops;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.BooleanSupplier;

/**
 * Passes the data of requests from the buffers of Netty to their readers. Vert.x would copy each frame into a new array first. Frames that
 * a reader is not ready for, and the last one, take the way through Vert.x. Runs on the event loop of the connection.
 */
public final class DirectReads extends Http2FrameListenerDecorator {
    private record Reader(BooleanSupplier isReady, Handler<ByteBuf> onData) {}

    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;

    private DirectReads(Http2ConnectionHandler frames) {
        super(frames.decoder().frameListener());
        connection = frames.connection();
        key = connection.newKey();
    }

    /**
     * Applies to the further frames of a request. To be called in one of its handlers.
     *
     * @param isReady whether the reader takes data now, and has taken all that Vert.x has received
     * @param onData gets bytes that are valid until it returns
     */
    public static void apply(HttpServerRequest request, BooleanSupplier isReady, Handler<ByteBuf> onData) {
        RequestStream.of(request).ifPresent(open -> {
            Http2ConnectionHandler frames = open.frames();
            DirectReads reads =
                    frames.decoder().frameListener() instanceof DirectReads present ? present : new DirectReads(frames);
            frames.decoder().frameListener(reads);
            open.stream().setProperty(reads.key, new Reader(isReady, EventLoops.inPresentContext(onData)));
        });
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        Reader reader = stream == null || isLast ? null : stream.getProperty(key);
        if (reader == null || !reader.isReady().getAsBoolean()) {
            return super.onDataRead(context, streamId, data, padding, isLast);
        }
        int consumed = data.readableBytes() + padding;
        reader.onData().handle(data);
        return consumed;
    }
}
