package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hundred simulated sidecars in ten services, each of which sends plain and ordered jobs to the next. */
@Simulated
@Tag("load")
@LongRun
class ManySidecarsIT {
    private static final int SERVERS = 3;
    private static final int SIDECARS = 100;
    private static final int SERVICES = 10;
    private static final int LATE_SIDECARS = 4;

    private final List<Publisher> publishers = new ArrayList<>();
    private Simulation sim;
    private int serial;

    @Test
    void shouldConfirmAndRunEachJobWhileSidecarsStartAndServersLag() {
        sim = new Simulation(1, SERVERS + SIDECARS + LATE_SIDECARS);
        sim.set("peers.static", SimNode.addresses(sim.select(0, 1, 2), SimNode.MESH_PORT));
        sim.nodes().stream()
                .skip(SERVERS)
                .forEach(node -> node.set("node.role", "sidecar").set("jobs.min-copies", 2));
        List<SimNode> first = sim.nodes().subList(0, SERVERS + SIDECARS);
        for (SimNode node : first) {
            node.start();
            sim.run(ofMillis(20));
        }
        Members.awaitWhole(sim, first, ofSeconds(60));
        IntStream.range(0, SIDECARS).forEach(this::startApplication);

        publishFor(ofSeconds(10));
        for (int sidecar = SIDECARS; sidecar < SIDECARS + LATE_SIDECARS; sidecar++) {
            sim.node(SERVERS + sidecar).start();
            publishFor(ofSeconds(1));
            startApplication(sidecar);
            publishers.getLast().with(job -> job.orderKey("late")).publish("jobs/0", 1);
            publishFor(ofSeconds(1));
        }
        assertThat(longestWait()).as("the wait beside sidecars that start").isLessThan(ofSeconds(4));
        for (int turn = 0; turn < SERVERS; turn++) {
            sim.node(turn % SERVERS).pause().endAfter(ofSeconds(3));
            publishFor(ofMillis(4300));
        }

        assertThat(longestWait()).as("the wait beside servers that lag").isLessThan(ofSeconds(9));
        sim.ledger
                .groups
                .values()
                .forEach(group -> assertThat(group.runs.values()).allMatch(runs -> runs.size() == 1));
    }

    private void startApplication(int sidecar) {
        int service = sidecar % SERVICES;
        sim.worker("s" + service, "jobs/" + service, SERVERS + sidecar);
        publishers.add(
                sim.publisher(SERVERS + sidecar).with(job -> serial % 2 == 0 ? job : job.orderKey("k" + serial % 50)));
    }

    private void publishFor(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= 100) {
            int sidecar = serial / 2 * 7 % SIDECARS;
            publishers.get(sidecar).publish("jobs/" + (sidecar + 1) % SERVICES, 1);
            serial++;
            sim.run(ofMillis(100));
        }
    }

    /** Waits for all jobs, fails if a publish has failed, and returns the longest time from a publish to its handler. */
    private Duration longestWait() {
        publishers.forEach(Publisher::awaitConfirmed);
        sim.await("the jobs", () -> sim.ledger.missing().findAny().isEmpty());
        Duration longest = Duration.ofNanos(sim.ledger.groups.values().stream()
                .flatMap(group -> group.runs.entrySet().stream())
                .mapToLong(runs -> runs.getValue().getFirst().startNs() - runs.getKey().sentNs)
                .max()
                .orElseThrow());
        sim.note("the longest wait of " + serial + " jobs is " + longest);
        return longest;
    }
}
