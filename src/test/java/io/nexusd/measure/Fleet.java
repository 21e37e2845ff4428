package io.nexusd.measure;

import io.nexusd.model.Endpoint;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Servers on free ports of the loopback interface, all of which join the first one. Closing it kills them. */
public final class Fleet implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    /** More cold processes than these starve each other on a small machine until their timeouts expire. */
    private static final int STARTING_AT_A_TIME = 3;

    private static final String ESTABLISHED = "01";

    private final List<TestDaemon> processes = new ArrayList<>();
    private final List<Integer> appPorts = new ArrayList<>();
    private final List<Integer> meshPorts = new ArrayList<>();

    /** Starts a process for each daemon, a few at a time, and waits until all accept applications. */
    public static Fleet of(String name, int daemons, UnaryOperator<TestDaemon.Builder> options) {
        Fleet fleet = new Fleet();
        try {
            for (int i = 0; i < daemons; i++) {
                fleet.start(options.apply(fleet.nextDaemon(name)));
                if (i >= STARTING_AT_A_TIME) {
                    fleet.node(i - STARTING_AT_A_TIME).awaitServing();
                }
            }
            fleet.processes.forEach(TestDaemon::awaitServing);
            return fleet;
        } catch (RuntimeException e) {
            fleet.close();
            throw e;
        }
    }

    /** Returns the builder of a further daemon. */
    public TestDaemon.Builder nextDaemon(String name) {
        String numbered = name + "-" + processes.size();
        TestDaemon.Builder daemon = TestDaemon.onLoopback(numbered).environment("NEXUSD_NODE_NAME", numbered);
        if (!meshPorts.isEmpty()) {
            daemon.environment("NEXUSD_PEERS", HOST + ":" + meshPorts.get(0));
        }
        return daemon.environment("NEXUSD_MESH_PORT", String.valueOf(nextMeshPort()));
    }

    /** Returns the builder of a further NATS server. */
    public TestDaemon.Builder nextNats(boolean isClustered, List<String> options) {
        int port = FreePort.tcp();
        List<String> command = new ArrayList<>(List.of("nats-server", "-a", HOST, "-p", String.valueOf(port)));
        if (isClustered) {
            command.addAll(List.of("--cluster_name", "measured", "--cluster", "nats://" + HOST + ":" + nextMeshPort()));
            command.addAll(List.of("--routes", "nats://" + HOST + ":" + meshPorts.get(0)));
        }
        command.addAll(options);
        return TestDaemon.builder("nats").command(command).reachedAt(HOST, port, 0);
    }

    private int nextMeshPort() {
        int port = FreePort.tcp();
        meshPorts.add(port);
        return port;
    }

    /** Starts a process without waiting for it. */
    public TestDaemon start(TestDaemon.Builder builder) {
        TestDaemon process = builder.start();
        processes.add(process);
        appPorts.add(process.appPort());
        return process;
    }

    /** Notes a further daemon in one of the processes. */
    public void add(int appPort, int meshPort) {
        appPorts.add(appPort);
        meshPorts.add(meshPort);
    }

    /** Waits until all daemons are ready and know each other. */
    public Fleet awaitMesh() {
        processes.forEach(TestDaemon::awaitReady);
        if (processes.size() > 1) {
            MeshState.awaitFull(Waiting.LIMIT, processes);
        }
        return this;
    }

    public TestDaemon node(int index) {
        return processes.get(index);
    }

    public List<TestDaemon> processes() {
        return processes;
    }

    /** The addresses for applications. */
    public List<Endpoint> endpoints() {
        return appPorts.stream().map(port -> new Endpoint(HOST, port)).toList();
    }

    public String address(int index) {
        return endpoints().get(index).toString();
    }

    public List<Long> pids() {
        return processes.stream().map(TestDaemon::pid).toList();
    }

    /** Returns the used heap of all daemons after a collection. */
    public long heapAfterCollection() {
        return processes.stream().mapToLong(TestDaemon::heapAfterCollection).sum();
    }

    /** Returns the number of connections between daemons according to the kernel. */
    public int links() {
        return connections("/proc/self/net/tcp") + connections("/proc/self/net/tcp6");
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

    @Override
    public void close() {
        processes.forEach(TestDaemon::close);
    }
}
