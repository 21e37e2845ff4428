package io.nexusd.transport.listen;

import io.nexusd.bus.Lifecycle.ListenerRole;
import java.util.Locale;

/**
 * The limits of accepted connections.
 *
 * @param keepaliveIntervalNs the silence after which a ping is sent
 * @param keepaliveTimeoutNs the time for its answer
 * @param requestTimeoutNs the time within which an incomplete request has to progress; also for the opening of a connection
 * @param idleTimeoutNs the time after which a connection without a call is closed
 * @param maxPerPort the number of open connections of one port
 * @param maxControlFramesPerSecond the long-term average of HTTP/2 frames with neither a request nor data, for each connection
 * @param maxRequestBytes the memory of the requests of all connections together
 * @param mesh the further limits of the mesh port
 * @param app the further limits of the application port
 * @param mqtt the further limits of the MQTT port
 */
public record ConnectionLimits(
        long keepaliveIntervalNs,
        long keepaliveTimeoutNs,
        long requestTimeoutNs,
        long idleTimeoutNs,
        int maxPerPort,
        int maxControlFramesPerSecond,
        long maxRequestBytes,
        Port mesh,
        Port app,
        Port mqtt) {
    /**
     * The further limits of one port.
     *
     * @param handshakeTimeoutNs the time for the TLS handshake and the opening of a connection together
     * @param maxConnections the number of connections of this host, and as many of all others
     * @param maxPerAddress the number of connections of one other host
     */
    public record Port(long handshakeTimeoutNs, int maxConnections, int maxPerAddress) {}

    /** The time for the TLS handshake and the opening of a connection together. */
    public long openingNs(ListenerRole listener) {
        return Math.min(requestTimeoutNs, of(listener).handshakeTimeoutNs());
    }

    /** The key that limits the opening of a connection. */
    public String openingKey(ListenerRole listener) {
        return of(listener).handshakeTimeoutNs() < requestTimeoutNs
                ? listener.name().toLowerCase(Locale.ROOT) + ".handshake-timeout-ms"
                : "connections.request-timeout-ms";
    }

    /** The further limits of a port; the admin port has none. */
    Port of(ListenerRole listener) {
        return switch (listener) {
            case MESH -> mesh;
            case APP -> app;
            case MQTT -> mqtt;
            case ADMIN -> new Port(requestTimeoutNs, maxPerPort, maxPerPort);
        };
    }
}
