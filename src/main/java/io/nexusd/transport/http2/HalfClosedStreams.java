package io.nexusd.transport.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;

/** The streams of one connection that have a complete response and that the client does not end. Runs on the event loop of the connection. */
final class HalfClosedStreams {
    private final Http2ConnectionHandler http2;
    /** The property of a stream with the time at which it was first found. */
    private final Http2Connection.PropertyKey foundNs;

    HalfClosedStreams(Http2ConnectionHandler http2) {
        this.http2 = http2;
        foundNs = http2.connection().newKey();
    }

    /** Resets the streams that were found at least this long ago. */
    void reset(ChannelHandlerContext context, long timeoutNs, long nowNs) {
        List<Http2Stream> late = new ArrayList<>(0);
        try {
            http2.connection().forEachActiveStream(stream -> {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                    Long since = stream.getProperty(foundNs);
                    if (since == null) {
                        stream.setProperty(foundNs, nowNs);
                    } else if (nowNs - since >= timeoutNs) {
                        late.add(stream);
                    }
                }
                return true;
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException("streams could not be listed", e);
        }
        ChannelHandlerContext inner = context.pipeline().context(http2);
        late.forEach(stream -> http2.resetStream(inner, stream.id(), Http2Error.NO_ERROR.code(), inner.newPromise()));
        if (!late.isEmpty()) {
            inner.flush();
        }
    }
}
