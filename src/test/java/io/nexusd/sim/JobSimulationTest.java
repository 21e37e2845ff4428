package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The promise of jobs, one failure at a time. One job in twenty is rejected once. */
@Simulated
@LongRun
class JobSimulationTest {
    private Simulation sim;
    private Random random;
    private final List<Worker> workers = new ArrayList<>();
    private final List<Publisher> publishers = new ArrayList<>();

    static LongStream seeds() {
        return Seeds.of(Rounds.of(4));
    }

    /** Every fourth mesh is sparse. */
    private void begin(long seed) {
        random = Seeds.random(seed);
        int size = seed % 4 == 0 ? 7 : 4;
        sim = new Simulation(seed, size)
                .set("mesh.full-mesh-limit", size == 7 ? 2 : 32)
                .declare("workers", "jobs")
                .up();
        for (int i = 0; i < 3; i++) {
            int concurrency = 1 << i;
            workers.add(
                    sim.worker("workers", "jobs", options -> options.concurrency(concurrency), i, i + 1, (i + 2) % size)
                            .takes(ofMillis(1 + random.nextInt(400)))
                            .rejects(job -> random.nextInt(20) == 0));
            publishers.add(sim.publisher(3 - i, 2 - i, (5 - i) % 4).every(ofMillis(300), "jobs"));
        }
        sim.run(ofSeconds(5));
    }

    private SimNode any() {
        List<SimNode> running = sim.nodes().stream()
                .filter(node -> node.isUp() && !node.isDraining())
                .toList();
        return running.get(random.nextInt(running.size()));
    }

    private void restart() {
        sim.await("the end of the drains", () -> sim.nodes().stream().noneMatch(SimNode::isDraining));
        sim.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
        sim.awaitMesh();
    }

    private void check() {
        sim.checkNothingLost();
        assertThat(publishers)
                .allSatisfy(publisher -> assertThat(publisher.confirmed())
                        .hasSizeGreaterThan(publisher.publications().size() * 3 / 4));
        assertThat(sim.nodes())
                .allSatisfy(node -> assertThat(node.metric("nexusd_jobs_bytes")).isZero());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDoEachJobExactlyOnceWhileNodesDrain(long seed) {
        begin(seed);
        for (int i = 0; i < 6; i++) {
            any().drain();
            if (random.nextBoolean()) {
                sim.run(ofMillis(random.nextInt(2000)));
                any().drain();
            }
            restart();
            sim.run(ofSeconds(4));
        }
        check();
        assertThat(workers.stream().flatMap(worker -> worker.done().stream())).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDoEachJobAtLeastOnceWhileOneNodeAtATimeFails(long seed) {
        begin(seed);
        for (int i = 0; i < 6; i++) {
            Duration time = ofMillis(random.nextInt(15_000));
            switch (random.nextInt(5)) {
                case 0 -> any().kill();
                case 1 -> {
                    any().drain();
                    sim.run(ofMillis(random.nextInt(3000)));
                    any().kill();
                }
                case 2 -> any().pause().last(time);
                case 3 -> sim.isolate(sim.nodes().indexOf(any())).last(time);
                default -> sim.cutOneWay(List.of(any()), List.of(any())).last(time);
            }
            restart();
            sim.run(ofSeconds(8));
        }
        check();
    }

    @Test
    void shouldServeManyOriginsFairlyWithOneWorker() {
        sim = new Simulation(1, 21).up();
        Worker worker = sim.worker("workers", "jobs", options -> options.concurrency(1), 0)
                .takes(ofMillis(20));

        IntStream.rangeClosed(1, 20)
                .mapToObj(sim::publisher)
                .toList()
                .forEach(publisher -> publisher.publish("jobs", 50));
        sim.await("a hundred jobs", () -> worker.done().size() >= 100);

        Map<Publisher, Long> byOrigin = worker.done().subList(0, 100).stream()
                .collect(Collectors.groupingBy(job -> job.publisher, Collectors.counting()));
        assertThat(byOrigin.values()).hasSize(20).allMatch(jobs -> jobs >= 4 && jobs <= 6);
    }

    @Test
    void shouldMakeADeadLetterOfAJobThatAlwaysFails() {
        sim = new Simulation(1, 3).up();
        Worker repair = sim.worker("repair", "failed", 2);
        Worker worker = sim.worker("workers", "jobs", options -> options.giveUpAfter(3, "failed"), 1)
                .rejects(job -> job.number == 5);

        Publisher publisher = sim.publisher(0).publish("jobs", 10).awaitConfirmed();

        sim.checkNothingLost();
        assertThat(worker.started()).hasSize(12);
        assertThat(repair.done()).containsExactly(publisher.publications().get(5));
    }
}
