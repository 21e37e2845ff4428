package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Removes the zone from an authority such as {@code [fe80::1%eth0]:5671}, which Vert.x would refuse. A client may
 * send it to link-local addresses.
 */
public final class ZonedAuthorities extends Http2FrameListenerDecorator {
    private static final Pattern ZONED = Pattern.compile("^(\\[[^%\\]]*)%[^\\]]*");

    private ZonedAuthorities(Http2FrameListener next) {
        super(next);
    }

    /** Applies to the requests of a connection that was accepted on a link-local address. */
    public static void accept(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        if (channel != null
                && channel.localAddress() instanceof InetSocketAddress local
                && local.getAddress().isLinkLocalAddress()) {
            Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
            if (http2 != null) {
                http2.decoder()
                        .frameListener(new ZonedAuthorities(http2.decoder().frameListener()));
            }
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        if (headers.authority() != null) {
            headers.authority(ZONED.matcher(headers.authority()).replaceFirst("$1"));
        }
        super.onHeadersRead(context, streamId, headers, streamDependency, weight, isExclusive, padding, isLast);
    }
}
