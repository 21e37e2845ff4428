package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Subscribe;
import io.nexusd.sim.load.Simulated;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A queue of jobs for three workers on three nodes. Every job is done, whatever happens to the workers. */
@Simulated
class WorkQueueSimulationTest {
    private static final int BATCHES = 25;
    private static final int JOBS_PER_BATCH = 100;

    private record Delivery(String job, int count) {}

    private final List<Delivery> deliveries = new ArrayList<>();
    private final Set<String> done = new HashSet<>();
    private Simulation sim;

    static LongStream seeds() {
        return Seeds.of(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDoEveryJobAlthoughWorkersAreKilled(long seed) {
        Random random = Seeds.random(seed);
        sim = new Simulation(seed, 3).up();
        List<Application> workers =
                new ArrayList<>(IntStream.range(0, 3).mapToObj(this::worker).toList());
        Publisher publisher = sim.publisher(0);

        for (int batch = 0; batch < BATCHES; batch++) {
            publisher.publish("jobs", JOBS_PER_BATCH);
            sim.run(ofMillis(random.nextInt(30)));
            int killed = random.nextInt(workers.size());
            workers.get(killed).kill();
            workers.set(killed, worker(random.nextInt(3)));
        }

        sim.await("every job", () -> done.size() == BATCHES * JOBS_PER_BATCH);
        sim.check();
        assertThat(publisher.awaitConfirmed().publications()).allMatch(job -> job.receipt.receivers() == 1);
        assertThat(new HashSet<>(deliveries))
                .as("a job that comes again is counted as delivered again")
                .hasSameSizeAs(deliveries)
                .anyMatch(delivery -> delivery.count() > 1);
    }

    private Application worker(int node) {
        Application worker = sim.application(node);
        Subscribe options =
                Subscribe.to("jobs").group("workers").manual().concurrency(16).awaitInterest(Subscriber.INTEREST_WAIT);
        worker.await(client -> client.subscribeAsync(options, job -> {
            deliveries.add(new Delivery(job.text(), job.deliveryCount()));
            worker.host.after(ofMillis(5).toNanos(), () -> {
                done.add(job.text());
                job.acknowledge();
            });
        }));
        return worker;
    }
}
