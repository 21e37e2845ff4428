package io.nexusd.mesh.discovery;

import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A network interface over which beacons are sent and received.
 *
 * @param index index of the interface; an interface that was removed and recreated has another one
 * @param address address of this host on the interface, of the family of the multicast group
 */
record MulticastInterface(String name, int index, String address, boolean loopback) {
    /** Selects interfaces automatically. */
    static final String AUTO = Settings.Multicast.ALL_INTERFACES;

    /**
     * Returns the interfaces of this host that can carry multicast to the group. Blocks, so it must not run on an event loop.
     *
     * @param isIpv6 the family of the group
     */
    static List<MulticastInterface> ofSystem(boolean isIpv6) throws SocketException {
        return NetworkInterface.networkInterfaces()
                .filter(MulticastInterface::carriesMulticast)
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(networkInterface -> best(addresses(networkInterface), isIpv6).stream()
                        .map(address -> new MulticastInterface(
                                networkInterface.getName(),
                                networkInterface.getIndex(),
                                address.toString(),
                                address.isLoopback())))
                .toList();
    }

    /**
     * Selects the interfaces to use.
     *
     * @param configured an interface name, loopback, or auto: all but the loopback interface, or only that if there is no other
     */
    static List<MulticastInterface> choose(List<MulticastInterface> all, String configured) {
        if (configured.equals(Settings.Multicast.LOOPBACK)) {
            return all.stream().filter(MulticastInterface::loopback).toList();
        }
        if (!configured.equals(AUTO)) {
            return all.stream()
                    .filter(network -> network.name.equals(configured))
                    .toList();
        }
        List<MulticastInterface> outward =
                all.stream().filter(network -> !network.loopback).toList();
        return outward.isEmpty() ? all : outward;
    }

    /**
     * Returns the first address of the family, a link-local IPv6 one only if there is no other. The zone is removed: receivers
     * determine it from the source of the beacon.
     */
    static Optional<IpAddress> best(List<IpAddress> addresses, boolean isIpv6) {
        return addresses.stream()
                .filter(address -> address.isIpv6() == isIpv6)
                .min(Comparator.comparing(address -> address.isIpv6() && address.isLinkLocal()))
                .map(IpAddress::withoutZone);
    }

    private static List<IpAddress> addresses(NetworkInterface networkInterface) {
        return networkInterface.inetAddresses().map(IpAddress::of).toList();
    }

    private static boolean carriesMulticast(NetworkInterface networkInterface) {
        try {
            // Linux does not report multicast support for the loopback interface, but it works within the host.
            return networkInterface.isUp() && (networkInterface.supportsMulticast() || networkInterface.isLoopback());
        } catch (SocketException e) {
            return false;
        }
    }
}
