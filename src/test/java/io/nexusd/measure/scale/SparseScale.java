package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.nexusd.testkit.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Complete daemons above {@code mesh.full-mesh-limit}, as a check of the simulated membership. */
final class SparseScale {
    private static final int IDLE_AFTER_S = 60;
    private static final int NEIGHBOURS = 8;

    private final int beaconIntervalMs;
    private final int idleSeconds;
    private final Table inMemory;
    private final Table processes;

    SparseScale(int beaconIntervalMs, int idleSeconds) {
        this.beaconIntervalMs = beaconIntervalMs;
        this.idleSeconds = idleSeconds;
        inMemory = new Table(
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
        processes = new Table(
                "A sparse mesh of daemons with a process each, a heartbeat every " + beaconIntervalMs + " ms",
                "daemons",
                "s to start them",
                "s from then to one mesh",
                "connections per daemon a minute after the start",
                "idle: kB/s per daemon");
    }

    Table inMemory() {
        return inMemory;
    }

    Table processes() {
        return processes;
    }

    /** Each daemon publishes to a subscriber in the other half before, during and after a split; each message must arrive once. */
    void measureInMemory(int count) {
        long heapBefore = Usage.ownHeapAfterCollection();
        long startedNs = System.nanoTime();
        try (FakeFleet fleet = FakeFleet.startSparse(count, beaconIntervalMs);
                Applications applications = new Applications(fleet.applications())) {
            List<Object> row = new ArrayList<>(List.of(count, progress("started", startedNs)));
            startedNs = System.nanoTime();
            MeshProbe probe = MeshProbe.connect(applications, fleet.appEndpoints());
            probe.awaitAllAlive();
            row.add(progress("one mesh", startedNs));
            Waiting.until("the end of idle links", () -> fleet.links() <= (NEIGHBOURS + 1) * count);
            Usage.Idle idle = fleet.idle(idleSeconds);
            row.addAll(List.of(2.0 * fleet.links() / count, idle.kilobytes() / count, idle.percentOfACore()));
            row.add((Usage.ownHeapAfterCollection() - heapBefore) / 1e6 / count);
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

    void measureProcesses(int count) {
        long startedNs = System.nanoTime();
        try (Fleet fleet = Fleet.of("process", count, daemon -> daemon.environment(Beacons.every(beaconIntervalMs)));
                Applications applications = new Applications()) {
            double startS = progress("started", startedNs);
            startedNs = System.nanoTime();
            List<Endpoint> daemons = fleet.endpoints();
            MeshProbe.connect(applications, daemons).awaitAllAlive();
            double wholeS = progress("one mesh", startedNs);
            Pause.seconds(Math.max(0, IDLE_AFTER_S - (int) Math.ceil(wholeS)));
            double connections = 2.0 * fleet.links() / count;
            double kbPerS = Usage.idle(fleet.pids(), idleSeconds).kilobytes() / count;
            Pairs pairs = new Pairs(applications, daemons);
            pairs.awaitRoutes();
            pairs.publish();
            pairs.awaitAll();
            processes.row(count, startS, wholeS, connections, kbPerS);
        }
    }

    private static double progress(String step, long startedNs) {
        double seconds = Waiting.secondsSince(startedNs);
        Table.progress("%s after %.1f s", step, seconds);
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
            connections = applications.connectAll(count, daemons::get);
            Waiting.await(
                    "subscribing",
                    applications.forEach(
                            count,
                            Applications.AT_A_TIME,
                            i -> applications.subscribe(
                                    connections.get(i), List.of("pair/" + i), false, received.get(i)::take)));
        }

        private Applications.Connection opposite(int i) {
            return connections.get((i + connections.size() / 2) % connections.size());
        }

        void awaitRoutes() {
            Waiting.await(
                    "the spread of the filters",
                    applications.forEach(
                            connections.size(),
                            Applications.AT_A_TIME,
                            i -> applications.untilWanted(opposite(i), "pair/" + i)));
        }

        void publish() {
            int number = published++;
            Waiting.await(
                    "publishing",
                    applications.forEach(
                            connections.size(),
                            Applications.AT_A_TIME,
                            i -> applications.publish(
                                    opposite(i), Received.request("pair/" + i, number, Integer.BYTES))));
        }

        void awaitAll() {
            Waiting.await(
                    "delivery", applications.until(() -> received.stream().allMatch(one -> one.count() == published)));
        }
    }
}
