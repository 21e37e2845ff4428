package io.nexusd.measure.scale;

import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the limits of scale on this machine with many filters, subscribers, connections and daemons, counting each message.
 */
@Command(name = "nexusd-scale")
public final class Scale implements Runnable {

    private static final int CONSOLE_ROUNDS = 3;

    @Option(
            names = "--only",
            split = ",",
            defaultValue =
                    "growth,filters,subscribers,connections,membership,heap,sparse,sparse-processes,simulation,mesh,processes,console",
            description = "What to measure; ${DEFAULT-VALUE}.")
    private List<String> only;

    @Option(names = "--topics", split = ",", defaultValue = "1000,10000,100000", description = "${DEFAULT-VALUE}.")
    private List<Integer> topics;

    @Option(
            names = "--topic-connections",
            split = ",",
            defaultValue = "100,1000",
            description = "On how many their subscriptions are; ${DEFAULT-VALUE}.")
    private List<Integer> topicConnections;

    @Option(names = "--filters", split = ",", defaultValue = "10,1000,10000,100000", description = "${DEFAULT-VALUE}.")
    private List<Integer> filters;

    @Option(names = "--messages", defaultValue = "300000", description = "For each rate; ${DEFAULT-VALUE}.")
    private int messages;

    @Option(names = "--subscribers", defaultValue = "1000", description = "Of one topic; ${DEFAULT-VALUE}.")
    private int subscribers;

    @Option(
            names = "--subscriber-connections",
            split = ",",
            defaultValue = "1,10,1000",
            description = "On how many they share; ${DEFAULT-VALUE}.")
    private List<Integer> subscriberConnections;

    @Option(
            names = "--deliveries",
            defaultValue = "3000000",
            description = "To subscribers of one topic, in each run; ${DEFAULT-VALUE}.")
    private int deliveries;

    @Option(names = "--connections", split = ",", defaultValue = "1000,5000,10000", description = "${DEFAULT-VALUE}.")
    private List<Integer> connections;

    @Option(
            names = "--membership",
            split = ",",
            description = "Nodes in the simulation (48), and members for the heap of one daemon (100,1000).")
    private List<Integer> membership;

    @Option(names = "--seed", defaultValue = "1", description = "Of the simulated network; ${DEFAULT-VALUE}.")
    private long seed;

    @Option(names = "--starved-minutes", defaultValue = "2", description = "By the simulated clock; ${DEFAULT-VALUE}.")
    private int starvedMinutes;

    @Option(
            names = "--sparse",
            split = ",",
            defaultValue = "300",
            description = "Daemons of a sparse mesh in this process, over a network in memory; ${DEFAULT-VALUE}.")
    private List<Integer> sparse;

    @Option(
            names = "--sparse-processes",
            split = ",",
            defaultValue = "48",
            description = "Daemons of a sparse mesh with a process each; ${DEFAULT-VALUE}.")
    private List<Integer> sparseProcesses;

    @Option(
            names = "--simulation",
            split = ",",
            defaultValue = "10,25,50,100",
            description = "Daemons in this process, over a network in memory; ${DEFAULT-VALUE}.")
    private List<Integer> simulation;

    @Option(
            names = "--mesh",
            split = ",",
            defaultValue = "10,25,50,100",
            description = "Daemons in one process, or in as few as descriptors allow, over sockets; ${DEFAULT-VALUE}.")
    private List<Integer> mesh;

    @Option(
            names = "--processes",
            split = ",",
            defaultValue = "10,20,40",
            description = "Daemons with a process each; ${DEFAULT-VALUE}.")
    private List<Integer> processes;

    @Option(
            names = "--console",
            defaultValue = "100",
            description = "Daemons of the mesh in which one shows its web console; ${DEFAULT-VALUE}.")
    private int console;

    @Option(
            names = "--beacon-interval-ms",
            defaultValue = "1000",
            description =
                    "Of the meshes. Beats grow with the square of the number of daemons on one machine; ${DEFAULT-VALUE}.")
    private int beaconIntervalMs;

    @Option(names = "--idle-seconds", defaultValue = "20", description = "${DEFAULT-VALUE}.")
    private int idleSeconds;

    @Override
    public void run() {
        if (only.contains("growth")) {
            new GrowthScale(messages, idleSeconds).run(topics, topicConnections).print();
        }
        if (only.contains("filters")) {
            new FiltersScale(messages).run(filters).print();
        }
        if (only.contains("subscribers")) {
            new SubscribersScale(deliveries)
                    .run(subscribers, subscriberConnections)
                    .print();
        }
        if (only.contains("connections")) {
            new ConnectionsScale(idleSeconds).run(connections).print();
        }
        if (only.contains("membership")) {
            MembershipScale scale = new MembershipScale(seed, starvedMinutes);
            Objects.requireNonNullElse(membership, List.of(48)).forEach(scale::measure);
            scale.table().print();
        }
        if (only.contains("heap")) {
            HeapOfMembers heap = new HeapOfMembers();
            Objects.requireNonNullElse(membership, List.of(100, 1000)).forEach(heap::measure);
            heap.table().print();
        }
        if (only.contains("sparse")) {
            SparseScale scale = new SparseScale(beaconIntervalMs, idleSeconds);
            sparse.forEach(scale::measureInMemory);
            scale.inMemory().print();
        }
        if (only.contains("sparse-processes")) {
            SparseScale scale = new SparseScale(beaconIntervalMs, idleSeconds);
            sparseProcesses.forEach(scale::measureProcesses);
            scale.processes().print();
        }
        if (only.contains("simulation")) {
            SimulationScale scale = new SimulationScale(beaconIntervalMs, idleSeconds);
            simulation.forEach(scale::measure);
            scale.table().print();
        }
        if (only.contains("mesh")) {
            MeshScale scale = new MeshScale("A mesh of daemons in few processes", beaconIntervalMs, idleSeconds);
            mesh.forEach(scale::measureHosted);
            scale.table().print();
        }
        if (only.contains("processes")) {
            MeshScale scale = new MeshScale("A mesh of daemons with a process each", beaconIntervalMs, idleSeconds);
            processes.forEach(scale::measureProcesses);
            scale.table().print();
        }
        if (only.contains("console")) {
            ConsoleScale scale = new ConsoleScale(beaconIntervalMs, idleSeconds, CONSOLE_ROUNDS);
            scale.measure(console);
            scale.table().print();
        }
    }
}
