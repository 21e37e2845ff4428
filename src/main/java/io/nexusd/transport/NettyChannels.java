package io.nexusd.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.lang.reflect.Field;

/** Access to the Netty channel behind an HTTP connection, which Vert.x offers only in internal classes. */
public final class NettyChannels {
    /** The name of the TLS handler in a pipeline, which Vert.x uses for clients too. */
    public static final String SSL = "ssl";

    /** A client's connection is wrapped by one that hides the channel. */
    private static final Field WRAPPED = wrapped();

    private NettyChannels() {}

    /** Returns the channel; null for a connection that has none, as tests make them. */
    public static Channel of(HttpConnection connection) {
        Object actual = connection;
        if (connection instanceof UnpooledHttpClientConnection) {
            try {
                actual = WRAPPED.get(connection);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("the field was made accessible", e);
            }
        }
        return actual instanceof ConnectionBase base ? base.channel() : null;
    }

    /** Adds a handler that reads first and writes last of those that see the bytes of HTTP. With TLS, it is behind the encryption. */
    public static void addOutermost(Channel channel, String name, ChannelHandler handler) {
        if (channel.pipeline().get(SSL) == null) {
            channel.pipeline().addFirst(name, handler);
        } else {
            channel.pipeline().addAfter(SSL, name, handler);
        }
    }

    private static Field wrapped() {
        try {
            Field actual = UnpooledHttpClientConnection.class.getDeclaredField("actual");
            actual.setAccessible(true);
            return actual;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("this version of Vert.x wraps connections in another way", e);
        }
    }
}
