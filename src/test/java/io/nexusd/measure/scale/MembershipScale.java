package io.nexusd.measure.scale;

import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import io.nexusd.sim.MembershipScenarios;
import io.nexusd.sim.load.InSimLoader;
import java.util.List;
import java.util.function.Consumer;

/** Whole nodes in the simulation, in meshes of increasing size. */
final class MembershipScale {
    private final long seed;
    private final int starvedMinutes;
    private final Table table;

    MembershipScale(long seed, int starvedMinutes) {
        this.seed = seed;
        this.starvedMinutes = starvedMinutes;
        table = new Table(
                "Simulated members with 20 filters each, seed " + seed + ", starved for " + starvedMinutes + " minutes",
                "nodes",
                "s from the start of all to one mesh",
                "idle: connections per node",
                "bytes/s per node",
                "most ms until all know a new filter",
                "until all have confirmed it",
                "most s until all have removed a killed node",
                "ms for one that leaves",
                "healthy nodes declared dead",
                "starved ones",
                "s until both halves know of a split",
                "s from its end to one mesh",
                "messages while all nodes are replaced",
                "without a route",
                "nodes declared dead meanwhile");
    }

    Table table() {
        return table;
    }

    void measure(int nodes) {
        long startedNs = System.nanoTime();
        Consumer<String> progress =
                step -> Table.progress("%d nodes, after %.0f s: %s", nodes, Waiting.secondsSince(startedNs), step);
        try {
            Object figures =
                    InSimLoader.call(MembershipScenarios.class, "measure", seed, nodes, starvedMinutes, progress);
            table.row(((List<?>) figures).toArray());
        } catch (Throwable failure) {
            throw new AssertionError("the mesh of " + nodes + " nodes has failed", failure);
        }
    }
}
