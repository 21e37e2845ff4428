package io.nexusd.transport.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.MonotonicClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serves nodes whose keys OpenSSL cannot verify. Such a node finds no signature algorithm for its key in the request for a certificate, and
 * sends none or gives up. When it dials again, its host is served by the JDK. Thread-safe.
 */
public final class JdkFallback {
    private static final int MAX_HOSTS = 4096;
    private static final long REMEMBER_MS = 120_000;

    private final Supplier<SslContext> factory;
    private final Map<InetAddress, Long> untilMsByHost = new BoundedMap<>(MAX_HOSTS);

    /** Null until a host needs it, since its creation takes up to a second. */
    private CompletableFuture<SslContext> context;

    JdkFallback(Supplier<SslContext> factory) {
        this.factory = factory;
    }

    public synchronized void onFailure(Channel channel, Throwable failure, Executor worker) {
        if (channel.remoteAddress() instanceof InetSocketAddress from && TlsFailures.hasNoCommonAlgorithm(failure)) {
            untilMsByHost.put(from.getAddress(), MonotonicClock.nowMs() + REMEMBER_MS);
            if (context == null) {
                context = CompletableFuture.supplyAsync(factory, worker);
            }
        }
    }

    /** Returns the context for an accepted connection. */
    synchronized SslContext contextFor(Channel channel, SslContext usual) {
        boolean hasFailed = channel.remoteAddress() instanceof InetSocketAddress from
                && untilMsByHost.getOrDefault(from.getAddress(), Long.MIN_VALUE) > MonotonicClock.nowMs();
        return hasFailed && !context.isCompletedExceptionally() ? context.getNow(usual) : usual;
    }
}
