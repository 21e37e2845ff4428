package io.nexusd.transport.listen;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.telemetry.SecurityMeters;
import io.nexusd.transport.TurnLoop;
import io.nexusd.transport.http2.ConnectionCloser;
import io.nexusd.transport.http2.RequestMemory;
import io.nexusd.transport.tls.TlsContexts;
import io.nexusd.transport.tls.TlsHandshakes;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.transport.Transport;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Vert.x transport whose servers accept guarded connections: each gets a {@code ConnectionGuard} as its first handler, and their number
 * per port is limited. Vert.x itself reports a connection only after its first HTTP bytes. Owns the limits, which may change at any time.
 * Thread-safe.
 */
public final class GuardedTransport implements io.vertx.core.transport.Transport {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedTransport.class);
    private static final long WARN_EVERY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int KEEPALIVE_PROBES = 3;

    private final io.vertx.core.transport.Transport other;
    private final Meters meters;
    private final Map<Closed, Warnings> warnings = new EnumMap<>(Closed.class);
    private final RequestMemory memory;
    private final MemoryBudget budget;

    /** See {@link SocketWrites}. */
    private final AtomicLong stuckBytes = new AtomicLong();

    private final TlsHandshakes handshakes = new TlsHandshakes();
    /** The sockets that listen, each with its open connections. */
    private final Set<ConnectionAcceptor> acceptors = ConcurrentHashMap.newKeySet();

    private volatile ConnectionLimits limits;
    private volatile TlsContexts tls = TlsContexts.OFF;

    public GuardedTransport(
            io.vertx.core.transport.Transport other, ConnectionLimits limits, MemoryBudget budget, Meters meters) {
        this.budget = budget;
        this.other = other;
        this.limits = limits;
        this.memory = new RequestMemory(budget, limits.maxRequestBytes());
        this.meters = meters;
        for (Closed reason : Closed.values()) {
            warnings.put(reason, new Warnings());
        }
        MeterId.CONNECTIONS_REQUEST_BYTES.gauge(meters.registry(), memory::held);
        for (ListenerRole role : ListenerRole.values()) {
            meters.security().listener(role.name(), () -> connections(role, true), () -> connections(role, false));
        }
    }

    /** Returns the transport of a Vert.x instance that was built with one of this class. */
    public static GuardedTransport of(Vertx vertx) {
        return ((Guarded) ((VertxInternal) vertx).transport()).owner();
    }

    /** Changes the limits, of open connections too. */
    public void limits(ConnectionLimits changed) {
        limits = changed;
        memory.limit(changed.maxRequestBytes());
    }

    /** Applies TLS to new connections, and closes open ones that it does not allow. */
    public void apply(TlsContexts changed) {
        tls = changed;
        acceptors.forEach(acceptor -> acceptor.onTlsChanged(changed));
    }

    /** Closes the sockets of a listener. Their connections remain as they are, unlike in a shutdown of Vert.x. */
    public void stopAccepting(ListenerRole role) {
        acceptors.stream().filter(acceptor -> acceptor.role() == role).forEach(ConnectionAcceptor::stopAccepting);
    }

    private int connections(ListenerRole role, boolean encrypted) {
        return acceptors.stream()
                .filter(acceptor -> acceptor.role() == role)
                .mapToInt(acceptor -> acceptor.connections(encrypted))
                .sum();
    }

    public TlsContexts tls() {
        return tls;
    }

    /** Runs the calculations of TLS handshakes. */
    Executor handshakes() {
        return handshakes;
    }

    SecurityMeters securityMeters() {
        return meters.security();
    }

    public RequestMemory memory() {
        return memory;
    }

    MemoryBudget budget() {
        return budget;
    }

    SocketWrites newSocketWrites() {
        return new SocketWrites(budget, stuckBytes);
    }

    /** The reason to refuse the connection of an application that takes this much memory; empty if there is room. */
    Optional<String> memoryProblem(int bytes) {

        if (bytes <= budget.room(Holder.CONNECTIONS)
                && budget.held(Holder.CONNECTIONS) <= Shares.clients(budget.limit())) {
            return Optional.empty();
        }
        meters.memoryPressure(Meters.Pressure.REFUSED, 1);
        return Optional.of(budget.refusal("a further connection"));
    }

    /** Closes a connection whose client does not read, and discards what waits for it. To be called on its event loop. */
    public void abort(Channel channel, boolean isForMemory) {
        if (channel.isOpen() && isForMemory) {
            closed(
                    channel,
                    Closed.MEMORY,
                    "the client does not read, and its memory is needed for others (memory.limit-bytes)");
        }
        ConnectionCloser.reset(channel);
    }

    public ConnectionLimits limits() {
        return limits;
    }

    /** Applies the limits and the TLS of a listener to the connections of a socket that is about to be opened. */
    void guard(ServerBootstrap bootstrap, ListenerRole role) {
        ConnectionAcceptor acceptor = new ConnectionAcceptor(this, role, bootstrap.config());
        acceptors.add(acceptor);
        bootstrap.handler(acceptor);
    }

    /** A listening socket is closed. */
    void closed(ConnectionAcceptor acceptor) {
        acceptors.remove(acceptor);
    }

    /** As {@link #closed(Channel, Closed, String)}, for a connection that the settings of TLS do not allow. */
    void refused(Channel channel, ListenerRole role, Closed reason, String text) {
        if (role == ListenerRole.MESH
                && reason != Closed.UNFINISHED
                && channel.remoteAddress() instanceof InetSocketAddress from) {
            securityMeters().nodeRefused(from.getHostString(), text);
        }
        closed(channel, reason, text);
    }

    /** Counts a connection that this side closes, and logs it at a limited rate for each reason. */
    public void closed(Channel channel, Closed reason, String text) {
        meters.connectionClosed(reason);
        if (reason == Closed.IDLE) {
            LOG.debug("connection closed from={} to={}: {}", channel.remoteAddress(), channel.localAddress(), text);
            return;
        }
        Warnings warned = warnings.get(reason);
        if (!warned.tryAcquire(System.nanoTime())) {
            return;
        }
        LOG.warn(
                "connection closed from={} to={} reason={} suppressed={}: {}",
                channel.remoteAddress(),
                channel.localAddress(),
                Meters.text(reason),
                warned.suppressed.sumThenReset(),
                text);
    }

    @Override
    public String name() {
        return other.name();
    }

    @Override
    public boolean available() {
        return other.available();
    }

    @Override
    public Throwable unavailabilityCause() {
        return other.unavailabilityCause();
    }

    @Override
    public Transport implementation() {
        return new Guarded(other.implementation());
    }

    /**
     * Lets the kernel detect a lost host within the time of the keepalive while an HTTP/1 stream writes to it.
     *
     * @param probe writes something that the client ignores. The kernel counts from the first write without an answer, so it takes the place of a ping
     * @return to be run when the stream ends
     */
    public Runnable probeWhileWriting(Channel accepted, Runnable probe) {
        if (!(accepted instanceof NioSocketChannel)) {
            return () -> {};
        }
        UserTimeout.set(accepted, (int) TimeUnit.NANOSECONDS.toMillis(limits.keepaliveTimeoutNs()));
        // The remaining quarter is for the first retransmission, and for the grace of a present value.
        long periodNs = limits.keepaliveIntervalNs() / 4 * 3;
        ScheduledFuture<?> probes =
                accepted.eventLoop().scheduleWithFixedDelay(probe, periodNs, periodNs, TimeUnit.NANOSECONDS);
        return () -> probes.cancel(false);
    }

    /** Lets the kernel detect a lost host on an idle HTTP/1 connection, where no ping can be sent. */
    void probeWhenIdle(Channel accepted) {
        if (accepted instanceof NioSocketChannel) {
            accepted.config()
                    .setOption(
                            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                            seconds(limits.keepaliveIntervalNs()));
            int between = seconds(limits.keepaliveTimeoutNs() / KEEPALIVE_PROBES);
            accepted.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), between);
            accepted.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES);
            accepted.config().setOption(io.netty.channel.ChannelOption.SO_KEEPALIVE, true);
        }
    }

    private static int seconds(long ns) {
        // The largest value that the kernel accepts is 32767.
        return (int) Math.max(1, Math.min(Short.MAX_VALUE, TimeUnit.NANOSECONDS.toSeconds(ns)));
    }

    /** Limits the log lines for one reason. Thread-safe. */
    private static final class Warnings {
        private final AtomicLong lastNs = new AtomicLong(System.nanoTime() - WARN_EVERY_NS);
        private final LongAdder suppressed = new LongAdder();

        boolean tryAcquire(long nowNs) {
            long last = lastNs.get();
            boolean isDue = nowNs - last >= WARN_EVERY_NS && lastNs.compareAndSet(last, nowNs);
            if (!isDue) {
                suppressed.increment();
            }
            return isDue;
        }
    }

    /** A transport that adds a {@link ConnectionAcceptor} to each listening socket of another transport. */
    private final class Guarded implements Transport {
        private final Transport inner;

        Guarded(Transport inner) {
            this.inner = inner;
        }

        GuardedTransport owner() {
            return GuardedTransport.this;
        }

        @Override
        public void configure(TcpConfig options, boolean domainSocket, ServerBootstrap bootstrap) {
            inner.configure(options, domainSocket, bootstrap);
            guard(bootstrap, HttpServers.roleOf(bootstrap));
        }

        @Override
        public boolean supportsDomainSockets() {
            return inner.supportsDomainSockets();
        }

        @Override
        public boolean supportFileRegion() {
            return inner.supportFileRegion();
        }

        @Override
        public boolean isAvailable() {
            return inner.isAvailable();
        }

        @Override
        public Throwable unavailabilityCause() {
            return inner.unavailabilityCause();
        }

        @Override
        public SocketAddress convert(io.vertx.core.net.SocketAddress address) {
            return inner.convert(address);
        }

        @Override
        public io.vertx.core.net.SocketAddress convert(SocketAddress address) {
            return inner.convert(address);
        }

        @Override
        public IoHandlerFactory ioHandlerFactory() {
            return inner.ioHandlerFactory();
        }

        @Override
        public EventLoopGroup eventLoopGroup(int type, int threads, ThreadFactory factory, int ioRatio) {
            return other.equals(NIO)
                    ? TurnLoop.group(threads, factory, ioHandlerFactory())
                    : inner.eventLoopGroup(type, threads, factory, ioRatio);
        }

        @Override
        public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
            return inner.datagramChannelFactory();
        }

        @Override
        @SuppressWarnings("deprecation") // The interface of Vert.x requires it.
        public DatagramChannel datagramChannel(InternetProtocolFamily family) {
            return inner.datagramChannel(family);
        }

        @Override
        public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
            return inner.channelFactory(domainSocket);
        }

        @Override
        public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
            return inner.serverChannelFactory(domainSocket);
        }

        @Override
        public void configure(DatagramChannel channel, DatagramSocketOptions options) {
            inner.configure(channel, options);
        }

        @Override
        public void configure(TcpConfig options, boolean domainSocket, Bootstrap bootstrap) {
            inner.configure(options, domainSocket, bootstrap);
        }
    }
}
