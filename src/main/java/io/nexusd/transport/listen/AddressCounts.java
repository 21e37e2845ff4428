package io.nexusd.transport.listen;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The numbers of open connections of one port, by their origin. Connections of this host are counted apart, so that other hosts cannot
 * take their places. Thread-safe.
 */
final class AddressCounts {
    private final AtomicInteger local = new AtomicInteger();
    private final AtomicInteger remote = new AtomicInteger();
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();

    /** Counts a new connection; returns the limit that it exceeds. Either way, {@link #remove} has to follow. */
    Optional<String> add(SocketAddress from, ConnectionLimits.Port limits, String section) {
        InetAddress address = address(from);
        if (address == null || address.isLoopbackAddress()) {
            return local.incrementAndGet() > limits.maxConnections()
                    ? Optional.of("more than " + limits.maxConnections() + " connections of this host (" + section
                            + ".max-connections)")
                    : Optional.empty();
        }
        int ofAddress = byAddress.merge(address, 1, Integer::sum);
        if (remote.incrementAndGet() > limits.maxConnections()) {
            return Optional.of("more than " + limits.maxConnections() + " connections of other hosts (" + section
                    + ".max-connections)");
        }
        return ofAddress > limits.maxPerAddress()
                ? Optional.of("more than " + limits.maxPerAddress() + " connections of this address (" + section
                        + ".max-connections-per-address)")
                : Optional.empty();
    }

    /** A connection that was added is closed. */
    void remove(SocketAddress from) {
        InetAddress address = address(from);
        if (address == null || address.isLoopbackAddress()) {
            local.decrementAndGet();
        } else {
            remote.decrementAndGet();
            byAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Null for a unix socket. */
    private static InetAddress address(SocketAddress from) {
        return from instanceof InetSocketAddress inet ? inet.getAddress() : null;
    }
}
