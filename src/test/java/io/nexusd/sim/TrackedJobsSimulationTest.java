package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tracked jobs are published, watched and cancelled while one node after the other fails. {@link TrackedLoad} has the rules. */
@Simulated
@LongRun
class TrackedJobsSimulationTest {
    private static final int SEEDS = 1;
    private static final int FAULTS = 4;

    static LongStream seeds() {
        return Seeds.of(SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldNeitherChangeAFinalStateNorStartACancelledJob(long seed) {
        Random random = Seeds.random(seed);
        int servers = 2 + random.nextInt(2);
        Simulation sim =
                new Simulation(seed, servers + 2).set("jobs.groups", "w/t/#").set("jobs.backlog-bytes", 65_536);
        for (SimNode node : sim.nodes()) {
            if (sim.nodes().indexOf(node) < servers) {
                node.set("data.dir", "data");
            } else {
                node.set("node.role", "sidecar");
            }
        }
        TrackedLoad load = new TrackedLoad(sim.up(), random);

        for (int i = 0; i < FAULTS; i++) {
            sim.run(Duration.ofMillis(500 + random.nextInt(2000)));
            strike(sim, sim.node(random.nextInt(servers + 1)), random);
            sim.awaitMesh().run(Duration.ofSeconds(10));
        }

        assertThat(load.violations()).isEmpty();
        assertThat(load.finalStates()).contains("JOB_DONE", "JOB_CANCELLED");
    }

    private static void strike(Simulation sim, SimNode node, Random random) {
        switch (random.nextInt(node.hasDisk() ? 4 : 3)) {
            case 0 -> node.stop();
            case 1 -> node.kill();
            case 2 -> node.vanish();
            default -> node.loseDisk();
        }
        sim.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 1000 : 20_000)));
        node.start();
    }
}
