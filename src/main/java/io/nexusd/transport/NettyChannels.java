package io.nexusd.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;
import io.vertx.core.net.impl.ConnectionBase;

/** Access to the Netty channel behind an HTTP connection, which Vert.x offers only in internal classes. */
public final class NettyChannels {
    /** The name of the TLS handler in a pipeline, which Vert.x uses for clients too. */
    public static final String SSL = "ssl";

    /** The name of the handler that passes bytes to the socket of an application. It follows that of TLS. */
    public static final String SOCKET_WRITES = "socket-writes";

    private NettyChannels() {}

    /** Returns the channel; null for a connection that has none, as tests make them. */
    public static Channel of(HttpConnection connection) {
        // A client's connection is wrapped by one that hides the channel.
        Object actual = connection instanceof UnpooledHttpClientConnection wrapper ? wrapper.unwrap() : connection;
        return actual instanceof ConnectionBase base ? base.channel() : null;
    }

    /** Sends GOAWAY and closes a channel. An ordinary close would wait for the open calls. To be called on the event loop of the channel. */
    @SuppressWarnings("FutureReturnValueIgnored") // The close future of the channel has the result.
    public static void closeWithOpenCalls(Channel channel) {
        channel.close();
        if (channel.isOpen()) {
            channel.pipeline().firstContext().close();
        }
    }

    /** Adds a handler that reads first and writes last of those that see the bytes of HTTP. With TLS, it is behind the encryption. */
    public static void addOutermost(Channel channel, String name, ChannelHandler handler) {
        if (channel.pipeline().get(SOCKET_WRITES) != null) {
            channel.pipeline().addAfter(SOCKET_WRITES, name, handler);
        } else if (channel.pipeline().get(SSL) == null) {
            channel.pipeline().addFirst(name, handler);
        } else {
            channel.pipeline().addAfter(SSL, name, handler);
        }
    }
}
