package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;

/** Netty's objects behind a request of HTTP/2. */
record RequestStream(Channel channel, Http2ConnectionHandler frames, Http2Stream stream) {
    /** Empty for another protocol, and once the stream is closed. */
    static Optional<RequestStream> of(HttpServerRequest request) {
        Channel channel = NettyChannels.of(request.connection());
        Http2ConnectionHandler frames =
                channel == null ? null : channel.pipeline().get(Http2ConnectionHandler.class);
        Http2Stream stream = frames == null ? null : frames.connection().stream((int) request.streamId());
        return stream == null ? Optional.empty() : Optional.of(new RequestStream(channel, frames, stream));
    }
}
