package io.nexusd.transport.listen;

import io.netty.bootstrap.ServerBootstrapConfig;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.http2.CancelledCalls;
import io.nexusd.transport.http2.ConnectionGuard;
import io.nexusd.transport.http2.SingleReads;
import io.nexusd.transport.http2.UnauthenticatedLimits;
import io.nexusd.transport.tls.PeerCertificates;
import io.nexusd.transport.tls.TlsContexts;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The handler of accepted connections of one listening socket. It limits their number and adds the handlers that come before HTTP: the
 * {@link ConnectionGuard}, and TLS where it is on. Runs on the event loop that accepts; connections are closed on others.
 */
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    /** Unused connections are closed while more than nine tenths of the allowed number are open. */
    private static final int FREE_PART = 10;

    private static final int CHECKED_AT_ONCE = 8;

    /** The memory of an idle connection, and what TLS adds, most of it outside of the heap. */
    private static final int HTTP_BYTES = 12 * 1024;

    private static final int MQTT_BYTES = 4 * 1024;
    private static final int TLS_BYTES = 16 * 1024;

    private final GuardedTransport shared;
    private final ListenerRole role;
    private final String section;
    private final FirstLoop firstLoop;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger encrypted = new AtomicInteger();
    private final AtomicLong accepted = new AtomicLong();
    private final AddressCounts addresses = new AddressCounts();
    /** The open connections, the oldest first. */
    private final ConcurrentNavigableMap<Long, ConnectionGuard> guards = new ConcurrentSkipListMap<>();
    /** The last connection that was checked for use. */
    private long lastChecked;

    /** Null until the socket is made. */
    private volatile Channel socket;

    ConnectionAcceptor(GuardedTransport shared, ListenerRole role, ServerBootstrapConfig config) {
        this.firstLoop = new FirstLoop(config);
        this.shared = shared;
        this.role = role;
        this.section = role.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        socket = ctx.channel();
    }

    /** Closes the socket, and none of its connections. May be called on any thread. */
    void stopAccepting() {
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (open.get() == 0) {
            shared.closed(this);
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Channel channel = (Channel) message;
        int most = shared.limits().maxPerPort();
        int now = open.incrementAndGet();
        if (isNearlyFull()) {
            makeRoom();
        }
        Optional<String> exceeded =
                addresses.add(channel.remoteAddress(), shared.limits().of(role), section);
        if (now > most) {
            exceeded = Optional.of("more than " + most + " connections (connections.max-per-port)");
        }
        int bytes = role == ListenerRole.MQTT ? MQTT_BYTES : HTTP_BYTES;
        // Operators and peers get in whatever applications hold.
        Optional<String> noMemory =
                exceeded.isEmpty() && isForApplications() ? shared.memoryProblem(bytes) : Optional.empty();
        if (exceeded.isPresent() || noMemory.isPresent()) {
            open.decrementAndGet();
            addresses.remove(channel.remoteAddress());
            shared.closed(
                    channel, exceeded.isPresent() ? Closed.TOO_MANY : Closed.MEMORY, exceeded.orElseGet(noMemory::get));
            channel.unsafe().closeForcibly();
            return;
        }
        long number = accepted.incrementAndGet();
        SocketAddress from = channel.remoteAddress();
        channel.closeFuture().addListener(closed -> {
            open.decrementAndGet();
            addresses.remove(from);
            guards.remove(number);
            if (open.get() == 0 && !ctx.channel().isOpen()) {
                shared.closed(this);
            }
        });
        charge(channel, bytes);
        shared.probeWhenIdle(channel);
        SingleReads.apply(channel);
        addHandlers(channel, number);
        if (firstLoop.takes(now)) {
            firstLoop.serve(channel);
        } else {
            ctx.fireChannelRead(message);
            firstLoop.onAssigned(channel);
        }
    }

    private boolean isForApplications() {
        return role == ListenerRole.APP || role == ListenerRole.MQTT;
    }

    private void charge(Channel channel, int bytes) {
        shared.budget().charge(Holder.CONNECTIONS, bytes);
        channel.closeFuture().addListener(closed -> shared.budget().charge(Holder.CONNECTIONS, -bytes));
    }

    private void addHandlers(Channel channel, long number) {
        if (role != ListenerRole.MQTT) {
            addHttpGuard(channel, number);
        }
        if (isForApplications()) {
            channel.pipeline().addFirst(NettyChannels.SOCKET_WRITES, shared.newSocketWrites());
        }
        TlsContexts.Listener tls = shared.tls().of(role);
        if (tls.mode() != TlsMode.OFF && !PeerCertificates.isUnixSocket(channel)) {
            channel.pipeline().addFirst(new TlsGate(shared, this, tls));
        }
    }

    private void addHttpGuard(Channel channel, long number) {
        ConnectionGuard guard = new ConnectionGuard(shared, role, self -> guards.put(number, self));
        channel.pipeline().addFirst(CancelledCalls.INSTANCE);
        channel.pipeline().addFirst(ConnectionGuard.NAME, guard);
        if (role == ListenerRole.APP) {
            UnauthenticatedLimits.apply(channel, guard);
        }
    }

    /** Closes open connections that changed settings of TLS do not allow. May be called on any thread. */
    void onTlsChanged(TlsContexts changed) {
        TlsContexts.Listener tls = changed.of(role);
        guards.values().forEach(guard -> guard.judge(tls));
    }

    ListenerRole role() {
        return role;
    }

    /** The number of open connections with or without TLS. May be called on any thread. */
    int connections(boolean withTls) {
        int encryptedNow = encrypted.get();
        return withTls ? encryptedNow : Math.max(0, open.get() - encryptedNow);
    }

    /** A client has completed its TLS handshake. */
    void onEncrypted(Channel channel) {
        encrypted.incrementAndGet();
        charge(channel, TLS_BYTES);
        channel.closeFuture().addListener(closed -> encrypted.decrementAndGet());
    }

    private boolean isNearlyFull() {
        int most = shared.limits().maxPerPort();
        return open.get() > most - most / FREE_PART;
    }

    /** Closes unused ones among a few connections, the oldest first. Their clients connect again for the next call. */
    private void makeRoom() {
        for (int i = 0; i < CHECKED_AT_ONCE; i++) {
            Map.Entry<Long, ConnectionGuard> next = guards.higherEntry(lastChecked);
            if (next == null) {
                lastChecked = 0;
                return;
            }
            lastChecked = next.getKey();
            next.getValue()
                    .closeIfUnused(this::isNearlyFull, "no call, and nearly connections.max-per-port connections");
        }
    }
}
