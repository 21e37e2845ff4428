package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Meshes whose nodes are short of CPU time. */
@Simulated
@LongRun
class StarvationSimulationTest {
    @Test
    void shouldAddNoWorkDuringAMinuteOfStarvation() {
        assertThat(starve(18, 16, 4)).isEmpty();
    }

    @Test
    void shouldRemoveADeadNodeWhileTheOthersStayStarved() {
        Simulation sim = Members.mesh(1, 6, 4);
        sim.nodes().forEach(node -> node.daemon().host.throttle(ofMillis(80)));
        sim.run(ofSeconds(10));

        List<SimNode> others = Members.others(sim, sim.node(5).vanish());

        Members.awaitWhole(sim, others, Duration.ofMinutes(10));
        assertThat(Members.declaredDead(sim)).containsExactly("n5");
    }

    @Test
    void shouldConfirmTheFirstJobsOfManySidecarsAtServersThatLag() {
        int servers = 3;
        int groups = 10;
        Simulation sim = sidecars(servers + 2 * groups, 16);
        List<Publisher> publishers = new ArrayList<>();
        for (int node = servers; node < sim.nodes().size(); node++) {
            sim.worker("s" + node % groups, "jobs/" + node % groups, node);
            publishers.add(sim.publisher(node).with(job -> job.orderKey("k")));
        }
        sim.run(ofSeconds(10));

        sim.nodes().subList(0, servers).forEach(node -> node.daemon().host.throttle(ofMillis(8)));
        for (int job = 0; job < 150; job++) {
            publishers.get(job % publishers.size()).publish("jobs/" + job % groups, 1);
            sim.run(ofMillis(100));
        }

        publishers.forEach(Publisher::awaitConfirmed);
        sim.await("the jobs", () -> sim.ledger.missing().findAny().isEmpty());
        assertThat(Members.declaredDead(sim)).isEmpty();
    }

    @Test
    void shouldWaitLongerForASilentNodeAfterSeveralFalseAlarms() {
        Simulation sim = sidecars(12, 8);
        sim.run(ofSeconds(10));
        for (int node = 3; node < 9; node++) {
            sim.node(node).pause().endAfter(ofSeconds(6));
            sim.run(ofSeconds(3));
        }

        sim.node(9).pause().endAfter(ofSeconds(15));
        sim.run(ofSeconds(20));
        assertThat(Members.declaredDead(sim)).isEmpty();

        Members.awaitWhole(sim, Members.others(sim, sim.node(10).vanish()), ofSeconds(60));
        assertThat(Members.declaredDead(sim)).containsExactly("n10");
    }

    /** A whole mesh of three servers, and sidecars. */
    private static Simulation sidecars(int nodes, int fullMeshLimit) {
        Simulation sim = Members.machines(1, nodes, fullMeshLimit);
        sim.nodes().subList(3, nodes).forEach(node -> node.set("node.role", "sidecar"));
        for (SimNode node : sim.nodes()) {
            node.start();
            sim.run(ofMillis(20));
        }
        Members.awaitWhole(sim, sim.nodes(), ofSeconds(60));
        return sim;
    }

    /** Returns the nodes that were removed in the meantime. */
    static Set<String> starve(int nodes, int fullMeshLimit, long dialsPerNode) {
        Simulation sim = sidecars(nodes, fullMeshLimit);
        sim.subscriber("events", nodes - 1);
        sim.worker("workers", "events", nodes - 2);
        sim.publisher(nodes - 3).every(ofSeconds(1), "events");
        sim.run(ofSeconds(20));
        long dials = dials(sim);
        Random random = Seeds.random(1);

        sim.nodes().forEach(node -> node.daemon().host.throttle(ofMillis(40L + random.nextInt(80))));
        sim.run(ofSeconds(60));
        sim.nodes().forEach(node -> node.daemon().host.throttle(Duration.ZERO));
        sim.run(ofSeconds(2));

        Members.awaitWhole(sim, sim.nodes(), ofSeconds(10));
        // Nodes that are on time themselves still probe their silent neighbours.
        assertThat(dials(sim) - dials).as("new connections").isLessThan(dialsPerNode * nodes);
        assertThat(sim.violations()).allMatch(violation -> violation.contains("event loops blocked"));
        assertThat(sim.ledger.missing()).isEmpty();
        return Members.declaredDead(sim);
    }

    private static long dials(Simulation sim) {
        return sim.nodes().stream()
                .mapToLong(node -> node.daemon().host.dials())
                .sum();
    }
}
