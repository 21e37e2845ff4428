package io.nexusd.junit.daemon;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.vertx.core.impl.transports.NioTransport;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The ordinary transport of Vert.x, whose outbound connections to single ports can be cut. Thread-safe. */
final class CuttableTransport extends NioTransport {
    private final Set<Integer> cutPorts = ConcurrentHashMap.newKeySet();
    private final Set<OutboundChannel> open = ConcurrentHashMap.newKeySet();

    /** Resets the connections to a port, and lets new ones fail. */
    void cut(int port) {
        cutPorts.add(port);
        open.stream().filter(channel -> channel.port == port).forEach(OutboundChannel::reset);
    }

    /** Allows connections to all ports again. */
    void heal() {
        cutPorts.clear();
    }

    @Override
    public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
        return domainSocket ? super.channelFactory(true) : OutboundChannel::new;
    }

    private final class OutboundChannel extends NioSocketChannel {
        private volatile int port;

        @Override
        protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
            port = ((InetSocketAddress) remote).getPort();
            // Before the check, so that a cut at the same time finds the channel.
            open.add(this);
            closeFuture().addListener(closed -> open.remove(this));
            if (cutPorts.contains(port)) {
                throw new ConnectException("the link to port " + port + " is cut");
            }
            return super.doConnect(remote, local);
        }

        void reset() {
            config().setSoLinger(0);
            // A message that is published after the cut must not find the connection open.
            close().awaitUninterruptibly();
        }
    }
}
