package io.nexusd.measure.scale;

import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Meshes of increasing size over a network in memory, in this process: time until they are complete, usage while idle, spread of
 * interest, and recovery from a partition.
 */
final class SimulationScale {
    private static final int TO_ALL_ROUNDS = 11;

    private final int beaconIntervalMs;
    private final int idleSeconds;
    private final Table table;

    /** Runs the measurement with the given observation time of each idle mesh. */
    SimulationScale(int beaconIntervalMs, int idleSeconds) {
        this.beaconIntervalMs = beaconIntervalMs;
        this.idleSeconds = idleSeconds;
        table = new Table(
                "A mesh of daemons in one process over a network in memory, a heartbeat every " + beaconIntervalMs
                        + " ms",
                "daemons",
                "s to start them",
                "s from the last to all links",
                "links",
                "CPU, ms for each",
                "heap, MB per daemon",
                "idle: kB/s per daemon",
                "writes/s per daemon",
                "CPU of all, % of a core",
                "ms until all know a new filter: median",
                "most",
                "ms for a message to all",
                "suspicions, broken links",
                "s until both halves know of a split",
                "s from its end to all links",
                "s to all interest");
    }

    Table table() {
        return table;
    }

    void measure(int count) {
        long heapBefore = Usage.ownHeapAfterCollection();
        Usage usage = new Usage(Usage.OWN_PID);
        long startedNs = System.nanoTime();
        try (Disturbances disturbances = Disturbances.watch();
                FakeFleet fleet = FakeFleet.start(count, beaconIntervalMs);
                Applications applications = new Applications(fleet.applications())) {
            List<Object> row = new ArrayList<>(List.of(count, Waiting.secondsSince(startedNs)));
            startedNs = System.nanoTime();
            MeshProbe probe = MeshProbe.connect(applications, fleet.appEndpoints());
            awaitWhole(fleet, probe);
            row.add(Waiting.secondsSince(startedNs));
            row.add(fleet.links());
            row.add(usage.cpuSeconds() * 1000 / fleet.links());
            row.add((Usage.ownHeapAfterCollection() - heapBefore) / 1e6 / count);
            Usage.Idle idle = fleet.idle(idleSeconds);
            row.addAll(List.of(idle.kilobytes() / count, idle.packets() / count, idle.percentOfACore()));
            row.addAll(probe.spreadMs());
            probe.assertMessagesCross();
            row.add(Median.of(IntStream.range(0, TO_ALL_ROUNDS)
                    .mapToDouble(round -> probe.toAllMs(round % count))
                    .toArray()));
            row.add(disturbances.count());
            row.addAll(splitAndHeal(fleet, probe, count));
            table.row(row.toArray());
        }
    }

    private static void awaitWhole(FakeFleet fleet, MeshProbe probe) {
        probe.awaitAllAlive();
        Waiting.until("all links", fleet::isLinked);
    }

    /** Checks that messages stay in their half during the partition, and reach all nodes after it. */
    private static List<Double> splitAndHeal(FakeFleet fleet, MeshProbe probe, int count) {
        int half = count / 2;
        List<Integer> some = IntStream.range(0, half).boxed().toList();
        List<Integer> rest = IntStream.range(half, count).boxed().toList();
        long splitNs = System.nanoTime();
        fleet.partition(half);
        probe.awaitAlive(some);
        probe.awaitAlive(rest);
        double apartS = Waiting.secondsSince(splitNs);
        probe.assertMessagesCross(some);
        probe.assertMessagesCross(rest);
        long healedNs = System.nanoTime();
        fleet.heal();
        awaitWhole(fleet, probe);
        double linkedS = Waiting.secondsSince(healedNs);
        probe.assertMessagesCross();
        return List.of(apartS, linkedS, Waiting.secondsSince(healedNs));
    }
}
