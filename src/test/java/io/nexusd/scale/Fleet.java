package io.nexusd.scale;

import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Daemons that form a mesh over the loopback interface, several in a process or each in its own. */
final class Fleet implements AutoCloseable {
    /** The value of mesh.full-mesh-limit with which all daemons link to each other. */
    static final int NO_LIMIT = 4096;

    /** More cold processes than these starve each other on a small machine until their timeouts expire. */
    private static final int STARTING_AT_A_TIME = 3;

    private static final String ESTABLISHED = "01";

    private final List<TestDaemon> processes = new ArrayList<>();
    private final List<Integer> appPorts = new ArrayList<>();
    private final Set<Integer> meshPorts = new HashSet<>();

    private final int seedPort = Ports.next();

    private Fleet() {}

    /** Starts the daemons in the given number of processes and waits until all accept applications. */
    static Fleet inProcesses(int daemons, int processCount, int beaconIntervalMs) {
        Fleet fleet = new Fleet();
        for (int i = 0; i < processCount; i++) {
            int share = daemons / processCount + (i < daemons % processCount ? 1 : 0);
            int admin = Ports.next();
            int mesh = i == 0 ? fleet.seedPort : Ports.next();
            List<String> command = List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx6g",
                    "-cp",
                    absoluteClassPath(),
                    FleetHost.class.getName(),
                    "fleet" + i,
                    String.valueOf(share),
                    String.valueOf(admin),
                    String.valueOf(mesh),
                    String.valueOf(fleet.seedPort),
                    String.valueOf(beaconIntervalMs));
            TestDaemon host = TestDaemon.builder("fleet" + i)
                    .reachedAt("127.0.0.1", 0, admin)
                    .command(command)
                    .start();
            fleet.processes.add(host);
            Waiting.until("the start of " + share + " daemons", () -> {
                if (!host.isAlive()) {
                    throw new IllegalStateException("the daemons ended; their log: " + host.log());
                }
                return listening(host).size() == share;
            });
            listening(host).forEach(line -> {
                String[] words = line.split(" ", -1);
                fleet.appPorts.add(Integer.parseInt(words[1]));
                fleet.meshPorts.add(Integer.parseInt(words[3]));
            });
        }
        return fleet;
    }

    /** Starts a process for each daemon of a full mesh. */
    static Fleet ofProcesses(int daemons, int beaconIntervalMs) {
        return ofProcesses(daemons, limited(beaconIntervalMs, NO_LIMIT));
    }

    /** Starts a process for each daemon, a few at a time, and waits until all accept applications. */
    static Fleet ofProcesses(int daemons, Map<String, String> environment) {
        Fleet fleet = new Fleet();
        for (int i = 0; i < daemons; i++) {
            int app = Ports.next();
            int admin = Ports.next();
            int mesh = i == 0 ? fleet.seedPort : Ports.next();
            TestDaemon.Builder builder = TestDaemon.builder("process-" + i)
                    .reachedAt("127.0.0.1", app, admin)
                    .environment("NEXUSD_APP_PORT", String.valueOf(app))
                    .environment("NEXUSD_ADMIN_PORT", String.valueOf(admin))
                    .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                    .environment("NEXUSD_MESH_BIND", "127.0.0.1")
                    .environment("NEXUSD_NODE_NAME", "process-" + i)
                    .environment("NEXUSD_NODE_ADVERTISE", "127.0.0.1")
                    .environment("NEXUSD_DISCOVERY_MULTICAST_ENABLED", "false")
                    .environment(environment);
            if (i > 0) {
                builder.environment("NEXUSD_PEERS", "127.0.0.1:" + fleet.seedPort);
            }
            fleet.processes.add(builder.start());
            fleet.appPorts.add(app);
            fleet.meshPorts.add(mesh);
            if (i >= STARTING_AT_A_TIME) {
                fleet.processes.get(i - STARTING_AT_A_TIME).awaitServing();
            }
        }
        fleet.processes.forEach(TestDaemon::awaitServing);
        return fleet;
    }

    /** Returns the beacon interval, with the peer timeout and the time to linger in their default proportions to it. */
    static Map<String, String> beacons(int intervalMs) {
        return Map.of(
                "NEXUSD_DISCOVERY_BEACON_INTERVAL_MS",
                String.valueOf(intervalMs),
                "NEXUSD_DISCOVERY_PEER_TIMEOUT_MS",
                String.valueOf(5 * intervalMs),
                "NEXUSD_HISTORY_LINGER_MS",
                String.valueOf(30 * Math.max(1000, intervalMs)));
    }

    /** Returns these and the size up to which all daemons link to each other. */
    static Map<String, String> limited(int intervalMs, int fullMeshLimit) {
        Map<String, String> environment = new HashMap<>(beacons(intervalMs));
        environment.put("NEXUSD_MESH_FULL_MESH_LIMIT", String.valueOf(fullMeshLimit));
        return environment;
    }

    /** Returns the mesh port of the first daemon. */
    int seedPort() {
        return seedPort;
    }

    List<Integer> appPorts() {
        return appPorts;
    }

    List<Long> pids() {
        return processes.stream().map(TestDaemon::pid).toList();
    }

    /** Returns the used heap of all daemons after a collection. */
    long heapAfterCollection() {
        return processes.stream().mapToLong(TestDaemon::heapAfterCollection).sum();
    }

    /** Returns the number of connections between daemons according to the kernel. */
    int links() {
        return connections("/proc/self/net/tcp") + connections("/proc/self/net/tcp6");
    }

    /** Returns the number of suspected or dead members and broken links. */
    long disturbances() {
        return processes.stream()
                .flatMap(process -> Stream.concat(process.logLines().stream(), process.outputLines().stream()))
                .filter(line -> line.contains("peer suspected")
                        || line.contains("link down")
                        || line.contains("reason=DEAD")
                        || line.contains("has been blocked"))
                .count();
    }

    /** Returns the first line with the prefix; other lines can be log output. */
    private static List<String> listening(TestDaemon host) {
        return host.outputLines().stream()
                .filter(line -> line.startsWith(FleetHost.LISTENING))
                .toList();
    }

    private int connections(String file) {
        try {
            return (int) Files.readAllLines(Path.of(file)).stream()
                    .map(line -> line.strip().split(" +", 5))
                    .filter(columns -> columns[3].equals(ESTABLISHED) && meshPorts.contains(port(columns[1])))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
    }

    /** Returns an absolute path, since the processes have another working directory. */
    private static String absoluteClassPath() {
        List<String> paths = new ArrayList<>();
        for (String path : System.getProperty("java.class.path").split(":", -1)) {
            paths.add(Path.of(path).toAbsolutePath().toString());
        }
        return String.join(":", paths);
    }

    @Override
    public void close() {
        processes.forEach(TestDaemon::close);
    }
}
