package io.nexusd.mesh.gossip;

import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The address at which other nodes reach this one, as determined from the configuration and the interfaces of this host.
 *
 * @param host the address
 * @param isConfigured whether the configuration sets it, so that no other address may be advertised
 * @param available all addresses of this host that other hosts may reach; empty if the address is configured
 */
record AdvertisedHost(String host, boolean isConfigured, Set<InetAddress> available) {
    private static final String LOOPBACK = "127.0.0.1";

    AdvertisedHost {
        available = Set.copyOf(available);
    }

    /**
     * Returns node.advertise, else a specific mesh.bind, else the preferred address of the routing table, else a link-local
     * address, else the loopback address. Reads the interfaces of the host and blocks, so it must not run on an event loop.
     */
    static AdvertisedHost find(Settings settings) {
        if (!settings.node().advertise().isEmpty()) {
            return new AdvertisedHost(settings.node().advertise(), true, Set.of());
        }
        if (!isWildcard(settings.mesh().bind())) {
            return new AdvertisedHost(settings.mesh().bind(), true, Set.of());
        }
        return of(LocalAddresses.ofSystem(
                settings.peers().staticPeers().stream().map(Endpoint::host).toList()));
    }

    /** Selects the address that other hosts most likely reach. */
    static AdvertisedHost of(LocalAddresses local) {
        String best = local.groups().stream()
                .map(AdvertisedHost::first)
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> firstLinkLocal(
                        local.groups().stream().flatMap(List::stream).toList()))
                .orElse(LOOPBACK);
        return new AdvertisedHost(best, false, local.all());
    }

    /** Returns the first address that is neither loopback nor link-local, IPv4 before IPv6. */
    static Optional<String> first(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(address ->
                        !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress())
                .min(Comparator.comparing((InetAddress address) -> address instanceof Inet4Address ? 0 : 1))
                .map(address -> IpAddress.of(address).withoutZone().toString());
    }

    /** Returns a link-local address. It is useful only to hosts on the same network that see the source address of a beacon. */
    static Optional<String> firstLinkLocal(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(InetAddress::isLinkLocalAddress)
                .min(Comparator.comparing((InetAddress address) -> address instanceof Inet4Address ? 0 : 1))
                .map(address -> IpAddress.of(address).withoutZone().toString());
    }

    private static boolean isWildcard(String host) {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }
}
