package io.nexusd.config.keys;

import static io.nexusd.config.schema.PeerListTypes.endpoints;
import static io.nexusd.config.schema.PeerListTypes.peerNames;
import static io.nexusd.config.schema.Units.DAY;
import static io.nexusd.config.schema.Units.HOUR;
import static io.nexusd.config.schema.Units.SECOND;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.oneOf;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.PeerName;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.Switch;
import java.util.List;

/** The configuration keys of discovery and configured peers. */
public final class DiscoveryKeys {
    public static final Key<Switch> MULTICAST_ENABLED = Key.of(
                    "discovery.multicast.enabled",
                    oneOf(Switch.class, ValueTypes::lowerCase),
                    "core.routing, launch, mesh.dialer, mesh.discovery, mesh.link",
                    "Whether nodes discover each other by multicast; auto means only if neither static nor DNS peers are configured.")
            .defaultsTo("auto")
            .flag("--multicast");

    static final Key<String> MULTICAST_GROUP = Key.of(
                    "discovery.multicast.group",
                    ValueTypes.multicastGroup(),
                    "mesh.discovery",
                    "Multicast address of the beacons.")
            .defaultsTo(Settings.Multicast.DEFAULT_GROUP)
            .flag("--mcast-addr")
            .environment("NEXUSD_MCAST_ADDR")
            .explained(
                    "It must be the same on all nodes. Beacons announce addresses of the same family, IPv4 or IPv6.");

    static final Key<Integer> MULTICAST_PORT = Key.of(
                    "discovery.multicast.port",
                    integer(1, 65535),
                    "mesh.discovery",
                    "UDP port of the beacons; several daemons on one host can share it.")
            .defaultsTo(Settings.Multicast.DEFAULT_PORT)
            .flag("--mcast-port")
            .environment("NEXUSD_MCAST_PORT")
            .in("port");

    static final Key<Integer> MULTICAST_TTL = Key.of(
                    "discovery.multicast.ttl",
                    integer(0, 255),
                    "mesh.discovery",
                    "Multicast TTL of the beacons: 0 reaches this host only, 1 the local network.")
            .defaultsTo(1)
            .in("hops");

    public static final Key<String> MULTICAST_INTERFACE = Key.of(
                    "discovery.multicast.interface",
                    ValueTypes.networkInterface(),
                    "mesh.discovery",
                    "Network interface of the beacons; auto uses all interfaces that support multicast, and loopback stays on this host.")
            .defaultsTo(Settings.Multicast.LOOPBACK)
            .defaultIs("loopback, or auto with a cluster id or an address of another host");

    static final Key<Integer> BEACON_INTERVAL_MS = Key.of(
                    "discovery.beacon-interval-ms",
                    integer(10, HOUR),
                    "mesh.dialer, mesh.gossip",
                    "Interval of beacons and heartbeats; a node that is silent for two intervals is suspected.")
            .defaultsTo(SECOND)
            .in("ms");

    static final Key<Integer> PEER_TIMEOUT_MS = Key.of(
                    "discovery.peer-timeout-ms",
                    integer(20, DAY),
                    "mesh.gossip",
                    "Time without heartbeats after which a node is removed as dead, in a sparse mesh from its accusation on; greater than the beacon interval.")
            .defaultsTo(5 * SECOND)
            .in("ms");

    public static final Key<List<Endpoint>> PEERS_STATIC = Key.of(
                    "peers.static",
                    endpoints(),
                    "core.routing, launch, mesh.dialer, mesh.discovery, mesh.gossip, mesh.link",
                    "Nodes that are always dialed; of two nodes, one needs to list the other.")
            .defaultIs("none")
            .flag("--peers")
            .environment("NEXUSD_PEERS")
            .explained("An IPv6 address needs brackets, and quotes in YAML: \"[fe80::1%eth0]:5671\".");

    public static final Key<List<PeerName>> PEERS_DNS = Key.of(
                    "peers.dns",
                    peerNames(),
                    "core.routing, launch, mesh.dialer, mesh.discovery, mesh.link",
                    "DNS names, such as a headless Service, whose addresses are all dialed; names starting with _ are looked up as SRV records. They are resolved periodically.")
            .defaultIs("none")
            .flag("--peers-dns")
            .explained("For a name such as _mesh._tcp.name, every host and port of its records is dialed.");

    static final Key<Integer> PEERS_DNS_REFRESH_MS = Key.of(
                    "peers.dns-refresh-ms",
                    integer(100, DAY),
                    "mesh.dialer",
                    "Interval at which the names in peers.dns are resolved.")
            .defaultsTo(5 * SECOND)
            .in("ms");

    static final Key<Integer> PEERS_RETRY_COUNT = Key.of(
                    "peers.retry-count",
                    integer(0, 1_000_000),
                    "mesh.dialer",
                    "Number of failed dials at the fixed interval before a warning is logged and the interval grows.")
            .defaultsTo(10)
            .flag("--peer-retry-count")
            .in("attempts");

    static final Key<Integer> PEERS_RETRY_INTERVAL_MS = Key.of(
                    "peers.retry-interval-ms",
                    integer(10, HOUR),
                    "mesh.dialer",
                    "Interval of the first retry-count dials of a peer, and of all dials of a member.")
            .defaultsTo(2 * SECOND)
            .flag("--peer-retry-interval")
            .in("ms");

    static final Key<Integer> PEERS_RETRY_MAX_INTERVAL_MS = Key.of(
                    "peers.retry-max-interval-ms",
                    integer(10, DAY),
                    "mesh.dialer",
                    "Maximum interval of later dials, which never stop; at least the retry interval. A sidecar without a server dials every 2 s.")
            .defaultsTo(60 * SECOND)
            .flag("--peer-retry-max-interval")
            .in("ms");

    static final Key<Integer> PEERS_DIAL_TIMEOUT_MS = Key.of(
                    "peers.dial-timeout-ms",
                    integer(10, 600 * SECOND),
                    "mesh.dialer, mesh.link",
                    "Time limit for one dial: name resolution, connection and exchange of identities.")
            .defaultsTo(5 * SECOND)
            .in("ms");

    private DiscoveryKeys() {}
}
