package io.nexusd.sim.world;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Netty's view of a {@link Socket}. */
@SuppressWarnings("FutureReturnValueIgnored") // The promises of the callers report the results.
final class SocketChannel extends AbstractChannel implements DuplexChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int PACKET_BYTES = 64 * 1024;
    private static final long FIRST_SYN_RETRY_NS = 1000 * World.MS;

    private final Host host;
    private final SocketOptions config = new SocketOptions(this);

    /** Null until it connects. */
    private Socket socket;

    private boolean isOpen = true;
    private boolean isConnected;
    private boolean isOutputShutdown;
    private boolean wantsRead;
    private boolean isSelected;

    SocketChannel(Host host) {
        super(null);
        this.host = host;
    }

    SocketChannel(ListenerChannel listener, Host host, Socket accepted) {
        super(listener);
        this.host = host;
        socket = accepted;
        isConnected = true;
    }

    private void select() {
        if (!isSelected && isRegistered()) {
            isSelected = true;
            ((Loop) eventLoop()).onSocket(this::onSelected);
        }
    }

    private void onSelected() {
        isSelected = false;
        if (isActive()) {
            ((SocketUnsafe) unsafe()).resumeWriting();
        }
        if (!isActive() || !wantsRead) {
            return;
        }
        byte[] bytes = socket.read();
        if (bytes != null) {
            wantsRead = false;
            for (int total = 0;
                    bytes != null;
                    bytes = total < PACKET_BYTES && config.isAutoRead() ? socket.read() : null) {
                total += bytes.length;
                pipeline().fireChannelRead(alloc().heapBuffer(bytes.length).writeBytes(bytes));
            }
            pipeline().fireChannelReadComplete();
        } else if (socket.hasEnded || socket.isReset) {
            if (!socket.hasEnded) {
                pipeline().fireExceptionCaught(new SocketException("Connection reset"));
            }
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        wantsRead = true;
        socket.onReady = this::select;
        if (!socket.received.isEmpty() || socket.hasEnded || socket.isReset) {
            select();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
        if (socket.isReset) {
            throw new IOException("Broken pipe");
        }
        ((Loop) eventLoop()).host.socketWrites++;
        socket.onReady = this::select;
        while (!waiting.isEmpty() && socket.room() > 0) {
            int limit = Math.min(socket.room(), PACKET_BYTES);
            ByteBuf packet = Unpooled.buffer(0, limit);
            waiting.forEachFlushedMessage(message -> {
                ByteBuf bytes = (ByteBuf) message;
                packet.writeBytes(
                        bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), packet.maxWritableBytes()));
                return packet.maxWritableBytes() > 0;
            });
            if (packet.isReadable()) {
                socket.write(Arrays.copyOf(packet.array(), packet.readableBytes()));
            }
            waiting.removeBytes(packet.readableBytes());
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        if (socket != null && config.resetsAtClose) {
            socket.reset();
        } else if (socket != null) {
            socket.close();
        }
    }

    @Override
    protected void doShutdownOutput() {
        isOutputShutdown = true;
        socket.shutdownOutput();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress wanted) {}

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen && isConnected;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof Loop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return isConnected ? socket.local : null;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return isConnected ? socket.remote : null;
    }

    @Override
    public boolean isInputShutdown() {
        return !isActive();
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown || !isActive();
    }

    @Override
    public boolean isShutdown() {
        return !isActive();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        eventLoop().execute(() -> ((SocketUnsafe) unsafe()).shutdownOutput(promise));
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        return promise.setFailure(new UnsupportedOperationException("not simulated"));
    }

    @Override
    public ChannelFuture shutdown() {
        return close();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        return close(promise);
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    private final class SocketUnsafe extends AbstractUnsafe {
        void resumeWriting() {
            flush0();
        }

        @Override
        public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
            if (!ensureOpen(promise)) {
                return;
            }
            InetSocketAddress remote = (InetSocketAddress) to;
            host.dials++;
            host.dialedNs.put(remote.getAddress().getHostAddress(), host.world.nowNs());
            socket = new Socket(
                    host,
                    new InetSocketAddress(host.address, host.world.network().freePort()),
                    remote);
            int limitMs = config.getConnectTimeoutMillis();
            if (limitMs > 0) {
                var timer = eventLoop()
                        .schedule(
                                () -> fail(
                                        promise,
                                        new ConnectTimeoutException(
                                                "connection timed out after " + limitMs + " ms: " + to)),
                                limitMs,
                                TimeUnit.MILLISECONDS);
                promise.addListener(done -> timer.cancel(false));
            }
            closeFuture().addListener(closed -> promise.tryFailure(new ClosedChannelException()));
            sendSyn(promise, FIRST_SYN_RETRY_NS);
        }

        private void sendSyn(ChannelPromise promise, long retryNs) {
            Network network = host.world.network();
            var target = socket.remote.getAddress();
            host.world.after(network.latencyNs(host.address, target, 0), () -> {
                ListenerChannel listener = network.listener(target, socket.remote.getPort());
                if (promise.isDone() || !host.isAlive()) {
                    return;
                }
                if (!network.canDial(host.address, target)) {
                    host.world.after(retryNs, () -> sendSyn(promise, 2 * retryNs));
                } else if (listener == null) {
                    host.world.after(
                            network.latencyNs(target, host.address, 0),
                            () -> ((Loop) eventLoop())
                                    .onSocket(() -> fail(
                                            promise, new ConnectException("Connection refused: " + socket.remote))));
                } else {
                    listener.accept(socket).send(() -> ((Loop) eventLoop()).onSocket(() -> onConnected(promise)));
                }
            });
        }

        private void onConnected(ChannelPromise promise) {
            if (isOpen) {
                isConnected = true;
                promise.trySuccess();
                pipeline().fireChannelActive();
            }
        }

        private void fail(ChannelPromise promise, Exception cause) {
            if (promise.tryFailure(cause)) {
                close(voidPromise());
            }
        }
    }
}
