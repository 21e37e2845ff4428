package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Stores;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Simulated
class ScaledBoundsSimulationTest {
    private static final int JOBS = 100;

    /** The node of a worker remembers 16,384 finished jobs. */
    @ParameterizedTest
    @CsvSource({"1, 100", "256, 64"})
    void shouldDivideABoundOfTheDaemon(int divisor, int remembered) {
        Simulation sim = new Simulation(1, 1).scaleDown(divisor).up();
        Worker worker = sim.worker("workers", "jobs/#", 0);

        sim.publisher(0).publish("jobs/mail", JOBS).awaitConfirmed();
        sim.check();

        Object leases = Stores.of(sim.node(0).daemon().host, "Leases").orElseThrow();
        assertThat(worker.done()).hasSize(JOBS);
        assertThat((Collection<?>) Stores.field(leases, "completed")).hasSize(remembered);
    }

    /** Two servers and a sidecar, whose bounds hold fewer than the jobs of a test. */
    private static Simulation mesh() {
        Simulation sim = new Simulation(1, 3).scaleDown(512).declare("workers", "jobs/#");
        sim.set("jobs.backlog-bytes", "8M").node(2).set("node.role", "sidecar");
        return sim.up();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void shouldNotRepeatTheJobsThatEndedAfterTheirOwner(int earlierJobs) {
        Simulation sim = mesh();
        Worker worker = sim.worker("workers", "jobs/#", options -> options.concurrency(JOBS), 2);
        Publisher publisher = sim.publisher(0);
        while (publisher.publications().size() < earlierJobs) {
            publisher.publish("jobs/mail", JOBS).awaitConfirmed();
        }
        sim.await("the earlier jobs", () -> worker.done().size() == earlierJobs);
        worker.takes(ofSeconds(1));
        publisher.publish("jobs/mail", JOBS).awaitConfirmed();
        sim.awaitClosely("all starts", () -> worker.started().size() == earlierJobs + JOBS);
        Worker other = sim.worker("workers", "jobs/#", 1);

        sim.node(0).kill();
        sim.run(ofSeconds(30));

        assertThat(other.started()).isEmpty();
        assertThat(worker.started()).hasSize(earlierJobs + JOBS);
        Object ends =
                Stores.field(Stores.of(sim.node(2).daemon().host, "Leases").orElseThrow(), "ends");
        assertThat(((Map<?, ?>) Stores.field(ends, "orphans")).size()).isBetween(JOBS, JOBS + 256);
    }

    @Test
    void shouldTakeAllClaimsOfAWorkerWhileThereIsMemory() {
        Simulation sim = mesh();
        Worker worker = sim.worker("workers", "jobs/#", options -> options.concurrency(2 * JOBS), 0, 2)
                .takes(ofSeconds(20));
        sim.publisher(0).publish("jobs/mail", 2 * JOBS).awaitConfirmed();
        sim.awaitClosely("all starts", () -> worker.started().size() == 2 * JOBS);
        Worker other = sim.worker("workers", "jobs/#", 1);

        sim.node(0).kill();
        sim.run(ofSeconds(30));

        assertThat(other.started()).isEmpty();
        assertThat(worker.done()).hasSize(2 * JOBS);
    }
}
