package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Meshes of increasing size: time until they are complete, spread of interest and messages, and usage while idle. */
final class MeshScale {
    private final int beaconIntervalMs;
    private final int idleSeconds;
    private final Table table;

    /** Runs the measurement with the given observation time of each idle mesh. */
    MeshScale(String title, int beaconIntervalMs, int idleSeconds) {
        this.beaconIntervalMs = beaconIntervalMs;
        this.idleSeconds = idleSeconds;
        table = new Table(
                title + ", a heartbeat every " + beaconIntervalMs + " ms",
                "daemons",
                "processes",
                "s to start them",
                "s from then to all links",
                "links",
                "heap, MB per daemon",
                "resident, MB per daemon",
                "idle: kB/s per daemon",
                "packets/s per daemon",
                "CPU of all, % of a core",
                "ms until all know a new filter: median",
                "most",
                "suspicions, broken links");
    }

    Table table() {
        return table;
    }

    /** Measures daemons that share processes. */
    void measureHosted(int count) {
        measure(() -> FleetHost.start(count, beaconIntervalMs));
    }

    /** Measures daemons with a process each. */
    void measureProcesses(int count) {
        measure(() -> Fleet.of("process", count, daemon -> daemon.environment(Beacons.inFullMesh(beaconIntervalMs))));
    }

    private void measure(Supplier<Fleet> start) {
        long startedNs = System.nanoTime();
        try (Fleet fleet = start.get();
                Applications applications = new Applications()) {
            int count = fleet.endpoints().size();
            List<Object> row = new ArrayList<>(List.of(count, fleet.pids().size(), Waiting.secondsSince(startedNs)));
            startedNs = System.nanoTime();
            MeshProbe probe = MeshProbe.connect(applications, fleet.endpoints());
            probe.awaitAllAlive();
            Waiting.until("all links", () -> fleet.links() == count * (count - 1));
            row.addAll(List.of(
                    Waiting.secondsSince(startedNs), fleet.links(), fleet.heapAfterCollection() / Usage.MB / count));

            Usage.Idle idle = Usage.idle(fleet.pids(), idleSeconds);
            row.add(new Usage(fleet.pids()).residentBytes() / Usage.MB / count);
            row.addAll(List.of(idle.kilobytes() / count, idle.packets() / count, idle.percentOfACore()));
            row.addAll(probe.spreadMs());
            probe.assertMessagesCross();
            row.add(Disturbances.of(fleet));
            table.row(row.toArray());
        }
    }
}
