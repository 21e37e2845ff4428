package io.nexusd.core.jobs;

import static io.nexusd.core.cluster.SimulatedMesh.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.core.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the state machines of jobs under random failures, and compares what publishers had confirmed with what workers have done. */
class JobSimulationTest {
    private final Set<String> confirmed = new HashSet<>();
    private final List<String> done = new ArrayList<>();
    private SimulatedMesh mesh;
    private int published;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.nexusd.core.cluster.SimulatedMesh#seeds")
    void shouldDoEachJobExactlyOnceWhileNodesDrain(long seed) {
        begin(seed);
        for (int i = 0; i < 8; i++) {
            drain();
            if (mesh.random.nextBoolean()) {
                traffic(mesh.random.nextLong(2 * SECOND));
                drain();
            }
            traffic(6 * SECOND);
        }
        finish();
        Set<String> seen = new HashSet<>();
        assertThat(done.stream().filter(job -> !seen.add(job))).as(story()).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.nexusd.core.cluster.SimulatedMesh#seeds")
    void shouldDoEachJobAtLeastOnceWhileOneNodeAtATimeFails(long seed) {
        begin(seed);
        for (int i = 0; i < 8; i++) {
            SimulatedJobNode node = ready().orElseThrow();
            long forNs = mesh.random.nextLong(15 * SECOND);
            switch (mesh.random.nextInt(5)) {
                case 0 -> kill(node);
                case 1 -> {
                    drain();
                    traffic(mesh.random.nextLong(3 * SECOND));
                    mesh.any(nodes()).ifPresent(this::kill);
                }
                case 2 -> mesh.freeze(node, forNs);
                case 3 -> mesh.isolate(node, forNs);
                default -> mesh.cut(node, ready().orElseThrow(), forNs);
            }
            traffic(forNs + 8 * SECOND);
        }
        finish();
    }

    @Test
    void shouldServeManyOriginsFairlyWithOneWorker() {
        mesh = new SimulatedMesh(1);
        SimulatedJobNode worker = start(1);
        worker.maxDurationNs = 1;
        worker.failsOneIn = Integer.MAX_VALUE;
        List<SimulatedJobNode> origins =
                IntStream.range(0, 20).mapToObj(i -> start(0)).toList();
        mesh.run(3 * SECOND, () -> {});
        origins.forEach(origin -> IntStream.range(0, 50).forEach(i -> origin.publish(origin.id.value(), () -> {})));
        mesh.run(20 * SECOND, () -> {});
        Map<String, Long> byOrigin =
                done.subList(0, 100).stream().collect(Collectors.groupingBy(name -> name, Collectors.counting()));
        assertThat(byOrigin).hasSize(20);
        assertThat(byOrigin.values()).allMatch(jobs -> jobs >= 4 && jobs <= 6);
    }

    private void begin(long seed) {
        mesh = new SimulatedMesh(seed);
        start(4);
        start(1);
        start(0);
        IntStream.range(0, mesh.bystanders()).forEach(i -> start(i % 2));
        if (mesh.random.nextBoolean()) {
            start(8);
        }
        traffic(5 * SECOND);
    }

    private void finish() {
        start(200);
        mesh.run(40 * SECOND, () -> {});
        Set<String> missing = new TreeSet<>(confirmed);
        done.forEach(missing::remove);
        assertThat(confirmed).hasSizeGreaterThan(published * 3 / 4);
        assertThat(missing).as(story()).isEmpty();
        assertThat(nodes().map(node -> node.jobs.bytes()))
                .as("open jobs after " + story())
                .containsOnly(0L);
        assertThat(nodes().map(node -> node.unsettled))
                .as("ledgers after " + story())
                .containsOnly(0L);
    }

    private SimulatedJobNode start(int window) {
        SimulatedJobNode node = new SimulatedJobNode(mesh, window, done);
        mesh.start(node);
        return node;
    }

    private void drain() {
        ready().ifPresent(SimulatedJobNode::drain);
        start(mesh.random.nextInt(3) * 4);
    }

    private void kill(SimulatedJobNode node) {
        mesh.end(node, false);
        start(mesh.random.nextInt(3) * 4);
    }

    private Stream<SimulatedJobNode> nodes() {
        return mesh.nodes.stream().filter(node -> node.isAlive).map(SimulatedJobNode.class::cast);
    }

    private Optional<SimulatedJobNode> ready() {
        return mesh.any(nodes().filter(SimulatedNode::isReady));
    }

    private void traffic(long forNs) {
        mesh.run(forNs, () -> {
            if (mesh.random.nextInt(4) == 0) {
                ready().ifPresent(node -> {
                    String name = ++published + "@" + node + "@" + mesh.nowNs / 1_000_000;
                    node.publish(name, () -> confirmed.add(name));
                });
            }
        });
    }

    private String story() {
        return String.join("; ", mesh.events);
    }
}
