package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Host;
import java.time.Duration;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The work for a message that has no others to share it with. */
@Simulated
class ShortPathSimulationTest {
    private static final int COUNT = 400;

    private record Work(double writes, double tasks) {}

    @Test
    void shouldWriteAMessageOnceForEachHopAndForItsResponse() {
        Simulation sim = new Simulation(1, 2).up();
        sim.subscriber("single", 1);
        Work work = workForEach(sim, ofMillis(3));
        assertThat(work.writes()).isBetween(2.5, 3.3);
        assertThat(work.tasks()).isLessThan(14);
    }

    @Test
    void shouldNotAcknowledgeEachNoteOfAJob() {
        Simulation sim = new Simulation(1, 2).up();
        sim.worker("workers", "single", 1).takes(Duration.ZERO);
        Work work = workForEach(sim, ofMillis(10));
        assertThat(work.writes()).isBetween(4.0, 10.5);
        assertThat(work.tasks()).isLessThan(58);
    }

    @Test
    void shouldAcknowledgeTheLastMessagesBeforeADrainEnds() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcSubscription subscription = sim.node(1).client().subscribe(awaiting("last"));
        sim.node(0).client().publishNumbers("last", 0, 5);
        sim.node(1).stop();
        sim.run(ofSeconds(5));
        assertThat(subscription.payloads()).isEqualTo(numbers(0, 5));
        assertThat(sim.node(0).metric("nexusd_messages_dropped_total")).isZero();
    }

    @Test
    void shouldAnnounceTheNewTopicsOfABurstTogether() {
        Simulation sim = new Simulation(1, 2).up();
        sim.subscriber("new/#", 1);
        Publisher publisher = sim.publisher(0).publish("new/first", 1).awaitConfirmed();
        long tasks = sum(sim, Host::tasks);

        IntStream.range(0, 200).forEach(topic -> publisher.publish("new/" + topic, 1));
        publisher.awaitConfirmed();

        assertThat(sum(sim, Host::tasks) - tasks).isLessThan(200);
        sim.checkNothingLost();
    }

    private static Work workForEach(Simulation sim, Duration interval) {
        Publisher publisher = sim.publisher(0);
        sim.run(ofSeconds(2));
        publisher.every(interval, "single");
        sim.run(ofMillis(200));
        long writes = sum(sim, Host::socketWrites);
        long tasks = sum(sim, Host::tasks);
        sim.run(interval.multipliedBy(COUNT));
        Work work = new Work(
                (sum(sim, Host::socketWrites) - writes) / (double) COUNT,
                (sum(sim, Host::tasks) - tasks) / (double) COUNT);
        publisher.stop();
        sim.checkNothingLost();
        return work;
    }

    private static long sum(Simulation sim, ToLongFunction<Host> counter) {
        return sim.nodes().stream()
                .map(node -> node.daemon().host)
                .mapToLong(counter)
                .sum();
    }
}
