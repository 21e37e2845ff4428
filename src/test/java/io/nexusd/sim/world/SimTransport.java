package io.nexusd.sim.world;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.vertx.core.impl.transports.NioTransport;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Gives Vert.x the loops and TCP sockets of a host. There is no UDP, so neither multicast nor DNS. */
final class SimTransport extends NioTransport {
    private final Host host;

    SimTransport(Host host) {
        this.host = host;
    }

    @Override
    public EventLoopGroup eventLoopGroup(int type, int size, ThreadFactory threads, int ioRatio) {
        return new MultithreadEventLoopGroup(size, threads) {
            @Override
            protected EventLoop newChild(Executor executor, Object... arguments) {
                return new Loop(host, this, threads);
            }
        };
    }

    @Override
    public boolean supportsDomainSockets() {
        return false;
    }

    @Override
    public boolean supportFileRegion() {
        return false;
    }

    @Override
    public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
        return () -> new SocketChannel(host);
    }

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
        return () -> new ListenerChannel(host);
    }

    @Override
    public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
        return () -> {
            throw new UnsupportedOperationException("UDP is not simulated");
        };
    }
}
