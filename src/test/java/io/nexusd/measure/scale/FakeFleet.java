package io.nexusd.measure.scale;

import io.nexusd.fakenet.FakeHost;
import io.nexusd.fakenet.FakeNetwork;
import io.nexusd.launch.Node;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Daemons in this process that form a mesh over a network in memory, each on its own host, and a host for their applications. Apart
 * from the connections they are like separate processes.
 */
final class FakeFleet implements AutoCloseable {
    private static final int MESH_PORT = 5671;
    private static final int APP_PORT = 5672;
    private static final int ADMIN_PORT = 9090;
    private static final int HOSTS_PER_NETWORK = 250;

    private final FakeNetwork network = new FakeNetwork();
    private final Transport applications = network.addHost("10.1.0.1").transport();
    private final List<FakeHost> hosts = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    /** The threads of the first daemon. */
    private Set<Thread> firstThreads = Set.of();

    private FakeFleet() {}

    /**
     * Starts the daemons one after the other, each when the mesh of the previous ones is complete: many simultaneous starts on a
     * few cores would cause timeouts. All get the address of the first one.
     */
    static FakeFleet start(int daemons, int beaconIntervalMs) {
        FakeFleet fleet = new FakeFleet();
        for (int i = 0; i < daemons; i++) {
            fleet.startNext(Beacons.inFullMesh(beaconIntervalMs));
            if (i < daemons - 1) {
                Waiting.until("the links of another daemon", fleet::isLinked);
            }
        }
        return fleet;
    }

    /** Starts daemons of which only neighbours keep links, one after the other and without waiting for their links. */
    static FakeFleet startSparse(int daemons, int beaconIntervalMs) {
        FakeFleet fleet = new FakeFleet();
        for (int i = 0; i < daemons; i++) {
            fleet.startNext(Beacons.every(beaconIntervalMs));
        }
        return fleet;
    }

    private void startNext(Map<String, String> settings) {
        int number = hosts.size();
        String ip = "10.0." + number / HOSTS_PER_NETWORK + "." + (1 + number % HOSTS_PER_NETWORK);
        FakeHost host = network.addHost(ip);
        List<String> flags = new ArrayList<>(List.of(
                "--name",
                "fake-" + number,
                "--bind",
                ip,
                "--advertise",
                ip,
                "--mesh-port",
                String.valueOf(MESH_PORT),
                "--app-port",
                String.valueOf(APP_PORT),
                "--admin-port",
                String.valueOf(ADMIN_PORT)));
        if (number > 0) {
            flags.addAll(List.of("--peers", hosts.get(0).ip() + ":" + MESH_PORT));
        }
        Set<Thread> others = number == 0 ? Thread.getAllStackTraces().keySet() : Set.of();
        hosts.add(host);
        nodes.add(InProcess.start(flags, settings, host.transport()));
        if (number == 0) {
            firstThreads = Thread.getAllStackTraces().keySet();
            firstThreads.removeAll(others);
        }
    }

    /** Returns the threads that the first daemon started; those of the JVM belong to all daemons. */
    Set<Thread> firstThreads() {
        return firstThreads;
    }

    /** Returns the admin port of the first daemon. */
    Endpoint firstAdminEndpoint() {
        return new Endpoint(hosts.get(0).ip(), ADMIN_PORT);
    }

    /** Returns the network of the applications. */
    Transport applications() {
        return applications;
    }

    List<Endpoint> appEndpoints() {
        return hosts.stream().map(host -> new Endpoint(host.ip(), APP_PORT)).toList();
    }

    /** Returns the number of connections between the daemons. */
    int links() {
        return hosts.stream().mapToInt(host -> host.connectionsTo(MESH_PORT)).sum();
    }

    /** True if each daemon has dialed each other one. */
    boolean isLinked() {
        return links() == hosts.size() * (hosts.size() - 1);
    }

    /** Observes the daemons for a time; each write counts as a packet. */
    Usage.Idle idle(int seconds) {
        return Usage.idle(
                List.of(Usage.OWN_PID),
                seconds,
                () -> hosts.stream().mapToLong(FakeHost::sentBytes).sum(),
                () -> hosts.stream().mapToLong(FakeHost::sentWrites).sum());
    }

    /** Separates the given number of daemons from the others. */
    void partition(int first) {
        for (FakeHost one : hosts.subList(0, first)) {
            for (FakeHost other : hosts.subList(first, hosts.size())) {
                network.cut(one, other);
            }
        }
    }

    void heal() {
        network.heal();
    }

    @Override
    public void close() {
        List<Future<Void>> stopped = nodes.stream().map(Node::stop).toList();
        Waiting.await("the stop of all daemons", Future.all(stopped));
    }
}
