package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long a publisher and a worker of ordered jobs pause, in the time of the simulation. */
@Simulated
@LongRun
class PauseSimulationTest {
    private static final int BACKLOG = 6000;

    private Simulation sim;
    private Publisher publisher;
    private int published;

    private void start() {
        sim = new Simulation(1, 5).declare("workers", "jobs");
        sim.select(0, 1, 2)
                .forEach(server -> server.set("data.dir", "data").disk().setLatency(ofMillis(4)));
        sim.select(3, 4).forEach(sidecar -> sidecar.set("node.role", "sidecar"));
        sim.up().run(ofSeconds(3));
        ordered().publish("jobs", BACKLOG).awaitConfirmed();
        sim.worker("workers", "jobs", 4).takes(ofMillis(50));
        publisher = ordered().every(ofMillis(50), "jobs");
        sim.run(ofSeconds(2));
    }

    private Publisher ordered() {
        return sim.publisher(3).with(job -> job.orderKey("key" + published++ % 100));
    }

    private Duration longestPublish() {
        publisher.stop();
        return Duration.ofNanos(publisher.awaitConfirmed().publications().stream()
                .mapToLong(job -> job.answeredNs - job.sentNs)
                .max()
                .orElseThrow());
    }

    private Duration longestPauseOfWorker() {
        List<Long> startsNs = sim.ledger.group("$share/workers/jobs").runs.values().stream()
                .flatMap(List::stream)
                .map(Worker.Run::startNs)
                .sorted()
                .toList();
        long longestNs = sim.world.nowNs() - startsNs.get(startsNs.size() - 1);
        for (int i = 1; i < startsNs.size(); i++) {
            longestNs = Math.max(longestNs, startsNs.get(i) - startsNs.get(i - 1));
        }
        return Duration.ofNanos(longestNs);
    }

    @Test
    void shouldHardlyPauseInARollout() {
        start();

        for (SimNode server : sim.select(2, 1, 0, 2, 1, 0)) {
            server.drain();
            sim.await("the end of the drain", () -> !server.isUp());
            server.start();
            sim.await("the start", server::isStarted);
            sim.run(ofSeconds(1));
        }
        sim.run(ofSeconds(5));

        assertThat(List.of(longestPublish(), longestPauseOfWorker())).allMatch(pause -> pause.toMillis() < 500);
    }

    @Test
    void shouldPauseForOneFailoverInAFreeze() {
        start();
        SimNode owner = sim.select(0, 1, 2).stream()
                .filter(server -> server.metric("nexusd_jobs_backlog") > 0)
                .findAny()
                .orElseThrow();

        owner.pause().endAfter(ofSeconds(15));
        sim.run(ofSeconds(30));

        assertThat(List.of(longestPublish(), longestPauseOfWorker())).allMatch(pause -> pause.toMillis() < 6000);
    }
}
