package io.nexusd.sim;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.nexusd.sim.world.Host;
import java.net.InetSocketAddress;

/** Opens connections for the clients that are written directly on Netty. */
final class Dial {
    private Dial() {}

    static ChannelFuture begin(Host host, String ip, int port, ChannelHandler... handlers) {
        return host.call(() -> new Bootstrap()
                .group(host.loop())
                .channelFactory(host.transport().implementation().channelFactory(false))
                .disableResolver()
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(handlers);
                    }
                })
                .connect(new InetSocketAddress(ip, port)));
    }

    static Channel await(Simulation sim, Host host, String ip, int port, ChannelHandler... handlers) {
        ChannelFuture connected = begin(host, ip, port, handlers);
        sim.await("a connection to " + ip + ":" + port, connected::isDone);
        if (!connected.isSuccess()) {
            throw new AssertionError("no connection to " + ip + ":" + port, connected.cause());
        }
        return connected.channel();
    }
}
