package io.nexusd.scale;

import io.nexusd.bench.ProcessUse;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Complete daemons above {@code mesh.full-mesh-limit}, as a check of the simulated membership. */
final class SparseScale {
    private static final int CONNECTING_AT_A_TIME = 50;
    private static final int IDLE_AFTER_S = 60;
    private static final int NEIGHBOURS = 8;

    private final int beaconIntervalMs;
    private final int idleSeconds;
    private final FigureTable inMemory;
    private final FigureTable processes;

    SparseScale(int beaconIntervalMs, int idleSeconds) {
        this.beaconIntervalMs = beaconIntervalMs;
        this.idleSeconds = idleSeconds;
        inMemory = new FigureTable(
                "A sparse mesh of daemons in one process over a network in memory, a heartbeat every "
                        + beaconIntervalMs + " ms",
                "daemons",
                "s to start them",
                "s from the last to one mesh",
                "idle: connections per daemon",
                "kB/s per daemon",
                "CPU of all, % of a core",
                "heap, MB per daemon",
                "s until both halves know of a split",
                "s from its end to one mesh",
                "s until the messages of the split have arrived");
        processes = new FigureTable(
                "A sparse mesh of daemons with a process each, a heartbeat every " + beaconIntervalMs + " ms",
                "daemons",
                "s to start them",
                "s from then to one mesh",
                "connections per daemon a minute after the start",
                "idle: kB/s per daemon");
    }

    FigureTable inMemory() {
        return inMemory;
    }

    FigureTable processes() {
        return processes;
    }

    /** Each daemon publishes to a subscriber in the other half before, during and after a split; each message must arrive once. */
    void measureInMemory(int count, int fullMeshLimit) {
        long heapBefore = SimulationScale.heapAfterCollection();
        long startedNs = System.nanoTime();
        try (FakeFleet fleet = FakeFleet.startSparse(count, fullMeshLimit, beaconIntervalMs);
                Applications applications = new Applications(fleet.applications())) {
            List<Object> row = new ArrayList<>(List.of(count, progress("started", startedNs)));
            startedNs = System.nanoTime();
            MeshProbe probe = MeshProbe.connect(applications, fleet.appEndpoints());
            probe.awaitAllAlive();
            row.add(progress("one mesh", startedNs));
            Waiting.until("the end of idle links", () -> fleet.links() <= (NEIGHBOURS + 1) * count);
            row.addAll(idle(fleet, count));
            row.add((SimulationScale.heapAfterCollection() - heapBefore) / 1e6 / count);
            Pairs pairs = new Pairs(applications, fleet.appEndpoints());
            pairs.awaitRoutes();
            pairs.publish();
            pairs.awaitAll();
            startedNs = System.nanoTime();
            fleet.partition(count / 2);
            probe.awaitAlive(IntStream.range(0, count / 2).boxed().toList());
            probe.awaitAlive(IntStream.range(count / 2, count).boxed().toList());
            row.add(progress("two halves", startedNs));
            pairs.publish();
            startedNs = System.nanoTime();
            fleet.heal();
            probe.awaitAllAlive();
            row.add(progress("healed", startedNs));
            pairs.awaitAll();
            row.add(progress("recovered", startedNs));
            pairs.publish();
            pairs.awaitAll();
            inMemory.row(row.toArray());
        }
    }

    private List<Double> idle(FakeFleet fleet, int count) {
        long bytesBefore = fleet.sentBytes();
        long sinceNs = System.nanoTime();
        ProcessUse before = ProcessUse.of(List.of(ProcessHandle.current().pid()));
        Pause.seconds(idleSeconds);
        double cpuS = ProcessUse.of(List.of(ProcessHandle.current().pid()))
                .since(before)
                .cpuSeconds();
        double idleS = progress("idle", sinceNs);
        return List.of(
                2.0 * fleet.links() / count,
                (fleet.sentBytes() - bytesBefore) / 1000.0 / idleS / count,
                100 * cpuS / idleS);
    }

    void measureProcesses(int count) {
        long startedNs = System.nanoTime();
        try (Fleet fleet = Fleet.ofProcesses(count, Fleet.beacons(beaconIntervalMs));
                Applications applications = new Applications()) {
            double startS = progress("started", startedNs);
            startedNs = System.nanoTime();
            List<Endpoint> daemons = fleet.appPorts().stream()
                    .map(port -> new Endpoint("127.0.0.1", port))
                    .toList();
            MeshProbe.connect(applications, daemons).awaitAllAlive();
            double wholeS = progress("one mesh", startedNs);
            Pause.seconds(Math.max(0, IDLE_AFTER_S - (int) Math.ceil(wholeS)));
            double connections = 2.0 * fleet.links() / count;
            long bytesBefore = Idle.loopbackBytes();
            Pause.seconds(idleSeconds);
            double kbPerS = (Idle.loopbackBytes() - bytesBefore) / 1000.0 / idleSeconds / count;
            Pairs pairs = new Pairs(applications, daemons);
            pairs.awaitRoutes();
            pairs.publish();
            pairs.awaitAll();
            processes.row(count, startS, wholeS, connections, kbPerS);
        }
    }

    private static double progress(String step, long startedNs) {
        double seconds = Waiting.secondsSince(startedNs);
        System.err.printf("%s after %.1f s%n", step, seconds);
        return seconds;
    }

    /** A subscriber at each daemon, to which the daemon opposite it in the list publishes. */
    private static final class Pairs {
        private final Applications applications;
        private final List<Applications.Connection> connections;
        private final List<Received> received;
        private int published;

        Pairs(Applications applications, List<Endpoint> daemons) {
            this.applications = applications;
            int count = daemons.size();
            received = daemons.stream().map(daemon -> new Received()).toList();
            connections = Applications.await(
                    "connecting",
                    applications.forEach(count, CONNECTING_AT_A_TIME, i -> applications.connect(daemons.get(i))));
            Applications.await(
                    "subscribing",
                    applications.forEach(
                            count,
                            CONNECTING_AT_A_TIME,
                            i -> applications.subscribe(
                                    connections.get(i), List.of("pair/" + i), false, received.get(i)::take)));
        }

        private Applications.Connection opposite(int i) {
            return connections.get((i + connections.size() / 2) % connections.size());
        }

        void awaitRoutes() {
            Applications.await(
                    "the spread of the filters",
                    applications.forEach(
                            connections.size(),
                            CONNECTING_AT_A_TIME,
                            i -> applications.untilWanted(opposite(i), "pair/" + i)));
        }

        void publish() {
            PublishRequest.Builder request =
                    PublishRequest.newBuilder().setPayload(Received.payload(published++, Integer.BYTES));
            Applications.await(
                    "publishing",
                    applications.forEach(
                            connections.size(),
                            CONNECTING_AT_A_TIME,
                            i -> applications.publish(
                                    opposite(i), request.setTopic("pair/" + i).build())));
        }

        void awaitAll() {
            Applications.await(
                    "delivery", applications.until(() -> received.stream().allMatch(one -> one.count() == published)));
        }
    }
}
