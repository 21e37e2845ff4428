package io.nexusd.mesh.gossip;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The addresses of this host, in groups of decreasing likelihood that other hosts reach them: the source address of packets to
 * the configured peers, that of the default route, addresses of network cards, and addresses of all interfaces. Virtual
 * interfaces come last because container bridges have the same address on many hosts, and the system often lists them first.
 */
record LocalAddresses(List<List<InetAddress>> groups) {
    /** Documentation addresses (RFC 5737, RFC 3849), which only the default route leads to. Nothing is sent there. */
    private static final List<String> DEFAULT_ROUTE_TARGETS = List.of("203.0.113.1", "2001:db8::1");

    /** Prefixes of the interface names that container runtimes, hypervisors and tunnels use. */
    private static final List<String> VIRTUAL_NAMES = List.of(
            "docker",
            "br-",
            "virbr",
            "veth",
            "cni",
            "flannel",
            "cali",
            "cilium",
            "lxc",
            "lxd",
            "podman",
            "weave",
            "kube",
            "nodelocaldns",
            "vmnet",
            "vboxnet",
            "vnet",
            "tun",
            "tap",
            "utun",
            "wg",
            "tailscale",
            "zt",
            "ppp",
            "dummy",
            "ifb");

    private static final int ANY_PORT = 9;

    LocalAddresses {
        groups = groups.stream().map(List::copyOf).toList();
    }

    /** An address of an interface. */
    record Local(String interfaceName, int index, InetAddress address) {}

    /**
     * Reads the addresses from the system. Blocks, so it must not run on an event loop.
     *
     * @param peers addresses of configured peers; host names are ignored
     */
    static LocalAddresses ofSystem(List<String> peers) {
        List<InetAddress> towardsPeers = new ArrayList<>();
        peers.forEach(peer -> addSourceTo(peer, towardsPeers));
        List<InetAddress> defaultRoute = new ArrayList<>();
        DEFAULT_ROUTE_TARGETS.forEach(far -> addSourceTo(far, defaultRoute));
        return grouped(interfaces(), towardsPeers, defaultRoute);
    }

    static LocalAddresses grouped(
            List<Local> interfaces, List<InetAddress> towardsPeers, List<InetAddress> defaultRoute) {
        List<Local> sorted = interfaces.stream()
                .sorted(Comparator.comparingInt(Local::index))
                .toList();
        return new LocalAddresses(List.of(
                towardsPeers,
                defaultRoute,
                addresses(sorted.stream()
                        .filter(local -> !isVirtual(local.interfaceName()))
                        .toList()),
                addresses(sorted)));
    }

    Set<InetAddress> all() {
        Set<InetAddress> all = new LinkedHashSet<>();
        groups.forEach(all::addAll);
        return all;
    }

    /** Whether the name of an interface is one that software gives to virtual interfaces. The names are only a convention. */
    static boolean isVirtual(String interfaceName) {
        String lower = interfaceName.toLowerCase(Locale.ROOT);
        return VIRTUAL_NAMES.stream().anyMatch(lower::startsWith);
    }

    private static List<InetAddress> addresses(List<Local> locals) {
        return locals.stream().map(Local::address).toList();
    }

    /** Adds the source address of packets to the target. Connecting a datagram socket sends nothing. */
    private static void addSourceTo(String target, List<InetAddress> sources) {
        if (!target.matches("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*")) {
            return;
        }
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(InetAddress.getByName(target), ANY_PORT));
            if (channel.getLocalAddress() instanceof InetSocketAddress local
                    && !local.getAddress().isAnyLocalAddress()) {
                sources.add(local.getAddress());
            }
        } catch (UnknownHostException e) {
            throw new UncheckedIOException("an address literal needs no look-up", e);
        } catch (IOException | RuntimeException e) {
            // There is no route to the target, or the address family is disabled.
        }
    }

    private static List<Local> interfaces() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(LocalAddresses::isUp)
                    .flatMap(networkInterface -> networkInterface
                            .inetAddresses()
                            .map(address ->
                                    new Local(networkInterface.getName(), networkInterface.getIndex(), address)))
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    private static boolean isUp(NetworkInterface networkInterface) {
        try {
            return networkInterface.isUp() && !networkInterface.isLoopback();
        } catch (SocketException e) {
            return false;
        }
    }
}
