package io.nexusd.measure.scale;

import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import io.nexusd.mesh.gossip.MembershipScenarios;
import java.util.function.Supplier;

/** The state machines of the membership on a simulated clock and network, in meshes of increasing size. */
final class MembershipScale {
    private static final int SUBSCRIPTIONS = 20;
    private static final int ENDS = 10;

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
        MembershipScenarios mesh = new MembershipScenarios(seed);
        long startMs = step(nodes, "start", () -> mesh.startAll(nodes));
        MembershipScenarios.Idle idle = step(nodes, "idle", mesh::idle);
        long knownMs = step(nodes, "subscribe", () -> mesh.subscribe(SUBSCRIPTIONS));
        long confirmedMs = step(nodes, "await_interest", () -> mesh.awaitInterest(SUBSCRIPTIONS));
        long killedMs = step(nodes, "kill", () -> mesh.kill(ENDS));
        long leftMs = step(nodes, "leave", () -> mesh.leave(ENDS));
        MembershipScenarios.Split split = step(nodes, "split", mesh::splitInHalves);
        MembershipScenarios.Replacement replacement = step(nodes, "replace", mesh::replaceAll);
        MembershipScenarios.Starved starved = step(nodes, "starve", () -> starve(nodes));
        table.row(
                nodes,
                startMs / 1000.0,
                idle.connections(),
                idle.bytesPerSecond(),
                knownMs,
                confirmedMs,
                killedMs / 1000.0,
                leftMs,
                starved.healthyDeclaredDead(),
                starved.starvedDeclaredDead(),
                split.apartMs() / 1000.0,
                split.healedMs() / 1000.0,
                replacement.messages(),
                replacement.unrouted(),
                replacement.declaredDead());
    }

    /** Starts a mesh of its own, which has no former members to slow the longest scenario down. */
    private MembershipScenarios.Starved starve(int nodes) {
        MembershipScenarios mesh = new MembershipScenarios(seed);
        mesh.startAll(nodes);
        return mesh.starve(starvedMinutes * 60_000L);
    }

    private static <T> T step(int nodes, String name, Supplier<T> scenario) {
        long startedNs = System.nanoTime();
        T result = scenario.get();
        Table.progress("%d nodes, %s: %s, computed in %.1f s", nodes, name, result, Waiting.secondsSince(startedNs));
        return result;
    }
}
