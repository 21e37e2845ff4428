package io.nexusd.launch;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.metrics.MetricsOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TcpServerConfig;
import io.vertx.core.spi.VertxMetricsFactory;
import io.vertx.core.spi.metrics.HttpServerMetrics;
import io.vertx.core.spi.metrics.PoolMetrics;
import io.vertx.core.spi.metrics.TransportMetrics;
import io.vertx.core.spi.metrics.VertxMetrics;
import io.vertx.micrometer.MicrometerMetricsOptions;
import io.vertx.micrometer.backends.BackendRegistries;

/**
 * The Vert.x meters without those of single requests, which are looked up by label several times for each call. Only connections and
 * pools are measured.
 */
record ConnectionMeters(VertxMetrics delegate) implements VertxMetrics {
    /** Wraps the meters that another factory creates. */
    record Factory(VertxMetricsFactory delegate) implements VertxMetricsFactory {
        @Override
        public VertxMetrics metrics(VertxOptions options) {
            // Vert.x remembers the first registry of a JVM, and would put the meters of all further nodes into it.
            synchronized (Factory.class) {
                VertxMetrics metrics = delegate.metrics(options);
                BackendRegistries.stop(MicrometerMetricsOptions.DEFAULT_REGISTRY_NAME);
                return new ConnectionMeters(metrics);
            }
        }

        @Override
        public MetricsOptions newOptions(MetricsOptions options) {
            return delegate.newOptions(options);
        }
    }

    @Override
    public TransportMetrics<?> createTcpServerMetrics(TcpServerConfig config, String protocol, SocketAddress local) {
        TransportMetrics<?> listener = delegate.createTcpServerMetrics(config, protocol, local);
        return listener == null ? null : new Connections<>(listener);
    }

    /** Measures nothing. Without it, the bytes of a response would be counted only when its connection closes. */
    @Override
    public HttpServerMetrics<?, ?> createHttpServerMetrics(
            HttpServerConfig config, SocketAddress tcpAddress, SocketAddress udpAddress) {
        return new HttpServerMetrics<Void, Void>() {};
    }

    @Override
    public PoolMetrics<?, ?> createPoolMetrics(String type, String name, int maxSize) {
        return delegate.createPoolMetrics(type, name, maxSize);
    }

    @Override
    public void vertxCreated(Vertx vertx) {
        delegate.vertxCreated(vertx);
    }

    @Override
    public void close() {
        delegate.close();
    }

    /**
     * The meters of a listener. Vert.x creates them after it has bound the socket, and has no state for a connection that is accepted in
     * between; such a connection is not measured.
     */
    private record Connections<S>(TransportMetrics<S> delegate) implements TransportMetrics<S> {
        @Override
        public S connected(SocketAddress remoteAddress, String remoteName) {
            return delegate.connected(remoteAddress, remoteName);
        }

        @Override
        public void disconnected(S socket, SocketAddress remoteAddress) {
            if (socket != null) {
                delegate.disconnected(socket, remoteAddress);
            }
        }

        @Override
        public void bytesRead(S socket, SocketAddress remoteAddress, long bytes) {
            if (socket != null) {
                delegate.bytesRead(socket, remoteAddress, bytes);
            }
        }

        @Override
        public void bytesWritten(S socket, SocketAddress remoteAddress, long bytes) {
            if (socket != null) {
                delegate.bytesWritten(socket, remoteAddress, bytes);
            }
        }

        @Override
        public void exceptionOccurred(S socket, SocketAddress remoteAddress, Throwable failure) {
            if (socket != null) {
                delegate.exceptionOccurred(socket, remoteAddress, failure);
            }
        }

        @Override
        public void close() {
            delegate.close();
        }
    }
}
