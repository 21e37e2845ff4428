package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.world.Journal;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** What the nodes of a simulation know of each other. */
final class Members {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int MAX_PAUSE_MS = 8_000;
    private static final int MAX_RUN_MS = 200;

    private Members() {}

    /** Starts a mesh whose nodes know the addresses of the first three. */
    static Simulation mesh(long seed, int nodes, int fullMeshLimit) {
        return machines(seed, nodes, fullMeshLimit).up();
    }

    static Simulation machines(long seed, int nodes, int fullMeshLimit) {
        Simulation sim = new Simulation(seed, nodes).set("mesh.full-mesh-limit", fullMeshLimit);
        sim.nodes().forEach(node -> node.peers(0, 1, 2));
        return sim;
    }

    static List<SimNode> others(Simulation sim, SimNode node) {
        return sim.nodes().stream()
                .filter(other -> other != node && other.isUp())
                .toList();
    }

    /** Whether each of these nodes has exactly the others as members, and suspects none. */
    static boolean isWhole(List<SimNode> side) {
        return side.stream()
                .allMatch(node -> node.isStarted() && node.members() == side.size() - 1 && suspected(node) == 0);
    }

    static void awaitWhole(Simulation sim, List<SimNode> side, Duration limit) {
        for (Duration end = sim.now().plus(limit); !isWhole(side); sim.run(POLL)) {
            assertThat(sim.now()).as("the time at which %s are one mesh", side).isLessThan(end);
        }
    }

    static int suspected(SimNode node) {
        return (int) node.metric("nexusd_mesh_peers", "state", "suspected");
    }

    /** The entries of {@code /peerz}. */
    static List<JsonObject> views(SimNode node) {
        return node.view("/peerz").getJsonArray("peers").stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    static SimNode neighbourOf(Simulation sim, SimNode node) {
        String name = views(node).stream()
                .filter(view -> !view.containsKey("on_demand"))
                .findFirst()
                .orElseThrow()
                .getString("name");
        return sim.nodes().stream()
                .filter(other -> other.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The filters that a node knows of another. */
    static List<String> interest(SimNode node, SimNode other) {
        return node.client().peers().stream()
                .filter(peer -> peer.getInstanceUuid().equals(other.id()))
                .flatMap(peer -> peer.getTopicsList().stream())
                .toList();
    }

    /** Subscribes to a topic, and checks that the other nodes route by it after the limit. */
    static void assertSpreads(Simulation sim, SimNode subscriber, List<SimNode> others, String topic, Duration limit) {
        subscriber.client().subscribe(topic);
        sim.run(limit);
        assertThat(others)
                .allSatisfy(node -> assertThat(interest(node, subscriber)).contains(topic));
    }

    /** Pauses nodes repeatedly for a time, with short runs in between, and waits until the last pause is over. */
    static void starve(Simulation sim, List<SimNode> nodes, Duration time, Random random) {
        nodes.forEach(node -> starveUntil(sim, node, sim.now().plus(time), random));
        sim.run(time.plusMillis(MAX_PAUSE_MS));
    }

    private static void starveUntil(Simulation sim, SimNode node, Duration end, Random random) {
        if (sim.now().compareTo(end) < 0) {
            Duration pause = Duration.ofMillis(1L + random.nextInt(MAX_PAUSE_MS));
            node.pause().endAfter(pause);
            sim.after(pause.plusMillis(1L + random.nextInt(MAX_RUN_MS)), () -> starveUntil(sim, node, end, random));
        }
    }

    /** The names of the nodes that any daemon has removed as dead. */
    static Set<String> declaredDead(Simulation sim) {
        return declaredDead(sim, Duration.ZERO);
    }

    static Set<String> declaredDead(Simulation sim, Duration since) {
        return sim.world.journal().lines().stream()
                .filter(line -> line.atNs() >= since.toNanos())
                .map(Journal.Line::text)
                .filter(text -> text.contains("peer removed") && text.contains("reason=DEAD"))
                .map(text -> text.replaceAll(".* name=(\\S+) .*", "$1"))
                .collect(Collectors.toSet());
    }
}
