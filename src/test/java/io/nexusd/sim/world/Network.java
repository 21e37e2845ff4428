package io.nexusd.sim.world;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/** The machines and what happens to packets between them. Faults apply to one direction, and may overlap. */
public final class Network {
    /** Its responses contain figures of the real JVM, so they are not part of the checksum. */
    public static final int ADMIN_PORT = 9090;

    private static final long LATENCY_NS = 150_000;

    /** The longest time until TCP sends again after a cut. */
    private static final long RETRANSMIT_NS = 200 * World.MS;

    private record Route(InetAddress from, InetAddress to) {}

    /** A fault of the packets from one address to another. */
    public static final class Rule {
        private final Route route;
        private final boolean dropsAll;
        private final boolean dropsDials;
        private final long delayNs;

        /** 0 for no limit. */
        private long bytesPerSecond;

        private long busyUntilNs;

        private Rule(String from, String to, boolean dropsAll, boolean dropsDials, long delayNs) {
            route = new Route(
                    NetUtil.createInetAddressFromIpAddressString(from),
                    NetUtil.createInetAddressFromIpAddressString(to));
            this.dropsAll = dropsAll;
            this.dropsDials = dropsDials;
            this.delayNs = delayNs;
        }

        public static Rule cut(String from, String to) {
            return new Rule(from, to, true, true, 0);
        }

        /** Drops attempts to connect, as a firewall does. */
        public static Rule noDials(String from, String to) {
            return new Rule(from, to, false, true, 0);
        }

        public static Rule rate(String from, String to, long bytesPerSecond) {
            Rule rule = delay(from, to, 0);
            rule.bytesPerSecond = bytesPerSecond;
            return rule;
        }

        public static Rule delay(String from, String to, long delayNs) {
            return new Rule(from, to, false, false, delayNs);
        }
    }

    final CRC32C checksum = new CRC32C();
    private final World world;
    private final Map<InetAddress, Host> hosts = new HashMap<>();
    private final Set<InetAddress> turnedOff = new HashSet<>();
    private final Map<Route, List<Rule>> rules = new HashMap<>();
    private final List<Runnable> stalled = new ArrayList<>();
    private int ports;

    Network(World world) {
        this.world = world;
    }

    public void add(Rule rule) {
        rules.computeIfAbsent(rule.route, route -> new ArrayList<>()).add(rule);
    }

    public void remove(Rule rule) {
        rules.get(rule.route).remove(rule);
        retransmit();
    }

    void attach(Host host) {
        hosts.put(host.address, host);
        if (turnedOff.remove(host.address)) {
            retransmit();
        }
    }

    void detach(Host host) {
        turnedOff.add(host.address);
    }

    /** The listener at an address; null if connections are refused. */
    ListenerChannel listener(InetAddress address, int port) {
        Host host = hosts.get(address);
        return host == null ? null : host.listeners.get(port);
    }

    int freePort() {
        return 32_768 + ports++ % 28_000;
    }

    boolean isCut(InetAddress from, InetAddress to) {
        return turnedOff.contains(to) || rules(from, to).stream().anyMatch(rule -> rule.dropsAll);
    }

    boolean isDelayed(InetAddress from, InetAddress to) {
        return rules(from, to).stream().anyMatch(rule -> rule.delayNs > 0);
    }

    boolean canDial(InetAddress from, InetAddress to) {
        return !isCut(from, to) && !isCut(to, from) && rules(from, to).stream().noneMatch(rule -> rule.dropsDials);
    }

    long latencyNs(InetAddress from, InetAddress to, int bytes) {
        long ns = LATENCY_NS + world.timing.nextLong(LATENCY_NS);
        for (Rule rule : rules(from, to)) {
            ns += rule.delayNs;
            if (rule.bytesPerSecond > 0) {
                rule.busyUntilNs =
                        Math.max(rule.busyUntilNs, world.nowNs()) + bytes * 1000L * World.MS / rule.bytesPerSecond;
                ns += rule.busyUntilNs - world.nowNs();
            }
        }
        return ns;
    }

    /** Runs an action soon after the next repair. */
    void whenRepaired(Runnable retry) {
        stalled.add(retry);
    }

    private List<Rule> rules(InetAddress from, InetAddress to) {
        return rules.getOrDefault(new Route(from, to), List.of());
    }

    private void retransmit() {
        stalled.forEach(retry -> world.after(world.timing.nextLong(RETRANSMIT_NS), retry));
        stalled.clear();
    }

    /** What a new connection with a delay carries in some round trips. */
    public static long bytesIn(long roundTrips) {
        return Socket.bytesIn(roundTrips);
    }
}
