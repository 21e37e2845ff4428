package io.nexusd.measure.storm;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers with data directories and two sidecars. Apart from addresses and one declared group, all settings have their defaults. */
final class Site implements AutoCloseable {
    static final String GROUP = "workers";
    static final String TOPIC = "jobs";

    private static final int SERVERS = 3;

    /** A node that keeps its name, ports and directory through restarts. */
    final class Node {
        private final String name;
        private final TestDaemon.Builder builder;
        private TestDaemon process;

        final int mqttPort = FreePort.tcp();

        private Node(String name, int meshPort, String peers, UnaryOperator<TestDaemon.Builder> launch) {
            this.name = name;
            builder = launch.apply(TestDaemon.onLoopback(name))
                    .environment("NEXUSD_MQTT_PORT", String.valueOf(mqttPort))
                    .environment("NEXUSD_NODE_NAME", name)
                    .environment("NEXUSD_MESH_PORT", String.valueOf(meshPort))
                    .environment("NEXUSD_PEERS", peers);
        }

        TestDaemon process() {
            return process;
        }

        String address() {
            return Fleet.HOST + ":" + process.appPort();
        }

        Path data() {
            return directory.resolve(name);
        }

        void start() {
            process = builder.start();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    final List<Node> servers = new ArrayList<>();
    final Node ofPublisher;
    final Node ofWorkers;

    private final Path directory = Launch.directory("storm");

    Site() {
        this(Launch::bin);
    }

    /** Starts each process in a given way. */
    Site(UnaryOperator<TestDaemon.Builder> launch) {
        List<Integer> ports =
                IntStream.range(0, SERVERS).mapToObj(i -> FreePort.tcp()).toList();
        String peers = ports.stream().map(port -> Fleet.HOST + ":" + port).collect(Collectors.joining(","));
        for (int port : ports) {
            Node server = new Node("server-" + servers.size(), port, peers, launch);
            server.builder
                    .environment("NEXUSD_DATA_DIR", server.data().toString())
                    .environment("NEXUSD_JOBS_GROUPS", GROUP + "/" + TOPIC);
            servers.add(server);
        }
        ofPublisher = sidecar("sidecar-publisher", peers, launch);
        ofWorkers = sidecar("sidecar-workers", peers, launch);
        nodes().forEach(Node::start);
    }

    private Node sidecar(String name, String peers, UnaryOperator<TestDaemon.Builder> launch) {
        Node sidecar = new Node(name, FreePort.tcp(), peers, launch);
        sidecar.builder.environment("NEXUSD_NODE_ROLE", "sidecar");
        return sidecar;
    }

    private List<Node> nodes() {
        List<Node> all = new ArrayList<>(servers);
        all.addAll(List.of(ofPublisher, ofWorkers));
        return all;
    }

    /** Waits until all nodes are ready and know each other. */
    void awaitMesh() {
        List<TestDaemon> processes = nodes().stream().map(Node::process).toList();
        processes.forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(Waiting.LIMIT, processes);
    }

    /** The server that owns the most jobs. */
    Node busiest() {
        return withMost("nexusd_jobs_backlog");
    }

    Node withMost(String gauge) {
        return servers.stream()
                .max(Comparator.comparingDouble(server -> server.process.metric(gauge)))
                .orElseThrow();
    }

    @Override
    public void close() {
        nodes().forEach(node -> node.process.close());
        ShellCommand.run("rm", "-rf", directory.toString());
    }
}
