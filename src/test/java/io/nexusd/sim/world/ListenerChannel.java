package io.nexusd.sim.world;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.EventLoop;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** A listening socket. */
final class ListenerChannel extends AbstractServerChannel {
    private final Host host;
    private final ChannelConfig config = new SocketOptions(this);

    /** Null until it is bound. */
    private InetSocketAddress local;

    private boolean isOpen = true;

    ListenerChannel(Host host) {
        this.host = host;
    }

    /** Accepts a connection in the kernel, and returns its end there. */
    Socket accept(Socket dialing) {
        Socket accepted = dialing.acceptedBy(host);
        ((Loop) eventLoop()).onSocket(() -> {
            if (isOpen) {
                pipeline().fireChannelRead(new SocketChannel(this, host, accepted));
                pipeline().fireChannelReadComplete();
            } else {
                accepted.reset();
            }
        });
        return accepted;
    }

    @Override
    protected void doBind(SocketAddress address) throws BindException {
        InetSocketAddress wanted = (InetSocketAddress) address;
        int port = wanted.getPort() == 0 ? host.world.network().freePort() : wanted.getPort();
        if (host.listeners.putIfAbsent(port, this) != null) {
            throw new BindException("Address already in use");
        }
        local = new InetSocketAddress(wanted.getAddress(), port);
    }

    @Override
    protected void doClose() {
        isOpen = false;
        if (local != null) {
            host.listeners.remove(local.getPort(), this);
        }
    }

    @Override
    protected void doBeginRead() {}

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen && local != null;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof Loop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }
}
