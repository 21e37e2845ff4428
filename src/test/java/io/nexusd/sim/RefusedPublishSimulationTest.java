package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A publish that one group refuses is a job of no other group, and reaches no subscriber. */
@Simulated
@LongRun
class RefusedPublishSimulationTest {
    private static final int SIDECAR = 2;

    private Simulation sim;

    /** The full group comes before or after the group "m" by its name. Each server holds the keys of one group. */
    private void start(String full) {
        sim = JobDesk.mesh(1, 3, false).set("jobs.backlog-bytes", 100_000);
        sim.select(0, 1).forEach(server -> server.set("jobs.groups", "m/+/new," + full + "/orders/#"));
        sim.node(SIDECAR).set("node.role", "sidecar");
        sim.up().run(ofSeconds(2));
        sim.node(0).client().publish(job("orders/old", "id", 0));
        sim.node(1).client().publish(job("other/new", "id", 0));
        assertThat(desk(1).take("m", "+/new")).hasSize(1);
    }

    private JobDesk desk(int node) {
        return new JobDesk(sim, node);
    }

    private static PublishRequest.Builder job(String topic, String kind, int number) {
        PublishRequest.Builder job = GrpcClient.message(topic, "x".repeat(1000));
        return switch (kind) {
            case "id" -> job.putHeaders(JobHeaders.DEDUP_ID, "id-" + number);
            case "key" -> job.putHeaders(JobHeaders.ORDER_KEY, "key-" + number);
            case "delay" -> job.putHeaders(JobHeaders.DELAY_MS, "100");
            default -> job;
        };
    }

    private Publisher publisher(int node, String kind) {
        int[] count = {0};
        return sim.publisher(node).with(message -> switch (kind) {
            case "id" -> message.header(JobHeaders.DEDUP_ID, "burst-" + count[0]++);
            case "key" -> message.orderKey("burst-" + count[0]++ % 3);
            default -> message;
        });
    }

    private List<GrpcSubscription> subscribeEverywhere(String filter) {
        List<GrpcSubscription> subscribers = sim.nodes().stream()
                .map(node -> node.client().subscribe(filter))
                .toList();
        sim.run(ofSeconds(1));
        return subscribers;
    }

    private void fill() {
        for (int node = 0; node < SIDECAR; node++) {
            GrpcClient client = sim.node(node).client();
            assertThatThrownBy(() -> IntStream.range(0, 200).forEach(i -> client.publish(job("orders/old", "", i))))
                    .hasMessageContaining("is full");
        }
    }

    @ParameterizedTest(name = "{0} through node {1}, full group {2}")
    @CsvSource({"plain,2,a", "plain,2,z", "id,2,a", "id,2,z", "key,2,z", "id,0,z", "key,1,z", "delay,2,z"})
    void shouldGiveNoGroupAPublishThatOneRefuses(String kind, int node, String full) {
        start(full);
        fill();
        List<GrpcSubscription> subscribers = subscribeEverywhere("orders/new");
        GrpcClient client = sim.node(node).client();

        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> client.publish(job("orders/new", kind, 1)))
                    .hasMessageContaining("RESOURCE_EXHAUSTED");
        }

        assertThat(desk(0).take("m", "+/new")).isEmpty();
        desk(0).take(full, "orders/#");
        PublishResponse accepted = client.publish(job("orders/new", kind, 1));
        assertThat(accepted.getDuplicate()).isFalse();
        assertThat(desk(0).take("m", "+/new")).containsExactly(accepted.getMessageId());
        assertThat(desk(0).take(full, "orders/#")).containsExactly(accepted.getMessageId());
        assertThat(subscribers).allSatisfy(one -> assertThat(one.messages()).hasSize(1));
        desk(0).awaitBalance();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "id", "key"})
    void shouldGiveBothGroupsExactlyTheConfirmedPartOfABurst(String kind) {
        start("z");
        desk(0).take("z", "orders/#");

        Publisher publisher =
                publisher(SIDECAR, kind).publish("orders/new", 1000).awaitAnswers();

        int confirmed = publisher.confirmed().size();
        assertThat(confirmed).isBetween(100, 999);
        assertThat(sim.select(0, 1)).allMatch(server -> server.metric("nexusd_jobs_bytes") <= 115_000);
        assertThat(desk(0).take("m", "+/new"))
                .hasSize(confirmed)
                .containsExactlyInAnyOrderElementsOf(desk(0).take("z", "orders/#"));
        // No room stays promised to the refused publishes.
        assertThat(publisher(SIDECAR, "plain")
                        .publish("orders/new", 100)
                        .awaitAnswers()
                        .confirmed())
                .hasSize(100);
        desk(0).take("m", "+/new");
        desk(0).take("z", "orders/#");
        desk(0).awaitBalance();
    }

    @ParameterizedTest(name = "{0}, server {1}")
    @CsvSource({"plain,0", "plain,1", "key,0", "key,1"})
    void shouldGiveBothGroupsEachJobOnceWhileAServerIsKilled(String kind, int server) {
        start("z");
        desk(0).take("z", "orders/#");
        Publisher publisher = publisher(SIDECAR, kind).publish("orders/new", 20).awaitConfirmed();

        publisher.publish("orders/new", 20);
        sim.run(Duration.ofMillis(1));
        sim.node(server).kill();

        assertThat(publisher.awaitConfirmed().confirmed()).hasSize(40);
        sim.run(ofSeconds(15));
        assertThat(desk(SIDECAR).take("m", "+/new"))
                .hasSize(40)
                .containsExactlyInAnyOrderElementsOf(desk(SIDECAR).take("z", "orders/#"));
    }

    @Test
    void shouldSlowTheStreamOfAKeyForTwoGroupsInsteadOfRefusingIt() {
        start("z");
        desk(0).take("z", "orders/#");
        List<Worker> workers = List.of(sim.worker("m", "+/new", SIDECAR), sim.worker("z", "orders/#", SIDECAR));
        Publisher publisher = sim.publisher(SIDECAR).with(message -> message.orderKey("k"));
        publisher.publish("orders/new", 10, 1000).awaitConfirmed();

        publisher.publish("orders/new", 300, 1000).awaitConfirmed();

        sim.awaitClosely(
                "all jobs",
                () -> workers.stream().allMatch(worker -> worker.done().size() == 310));
        assertThat(workers).allSatisfy(worker -> assertThat(worker.done()).isEqualTo(publisher.publications()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "id", "key"})
    void shouldGiveASubscriberTheConfirmedPartOfAStreamInItsOrder(String kind) {
        start("z");
        desk(0).take("z", "orders/#");
        Subscriber subscriber = sim.subscriber("#", SIDECAR);
        sim.run(ofSeconds(1));
        Publisher jobs = publisher(SIDECAR, kind);

        for (int i = 0; i < 100; i++) {
            jobs.publish("orders/old", 5, 1000).publish("news", 1);
            sim.run(Duration.ofNanos(100_000));
        }
        jobs.awaitAnswers();
        sim.run(ofSeconds(1));

        assertThat(jobs.confirmed().size()).isBetween(101, 599);
        assertThat(subscriber.messages()).isEqualTo(jobs.confirmed());
    }

    @Test
    void shouldDelayNoOtherPublisherWhileAJobWaitsForItsOwner() {
        start("z");
        Subscriber subscriber = sim.subscriber("#", SIDECAR);
        Publisher other = sim.publisher(SIDECAR).publish("news", 1).awaitConfirmed();
        Publisher waiting = sim.publisher(SIDECAR);
        List<Fault> freezes = sim.select(0, 1).stream().map(SimNode::pause).toList();

        waiting.publish("orders/old", 1).publish("news", 1);
        sim.run(Duration.ofMillis(100));
        other.publish("news", 1);
        sim.run(Duration.ofMillis(100));

        assertThat(subscriber.messages()).isEqualTo(other.publications());
        freezes.forEach(Fault::end);
        waiting.awaitConfirmed();
        sim.run(ofSeconds(1));
        assertThat(subscriber.messages().subList(2, 4)).isEqualTo(waiting.publications());
    }

    @Test
    void shouldRecoverAHeldMessageOnceAndInOrderOnTheNodeOfItsWorker() {
        Simulation mesh = new Simulation(1, 3).declare("workers", "jobs").up();
        Subscriber subscriber = mesh.subscriber("#", 0, 1);
        mesh.worker("workers", "jobs", 1);
        Publisher publisher = mesh.publisher(2).publish("news", 1).awaitConfirmed();
        mesh.run(ofSeconds(1));

        mesh.node(0).vanish();
        publisher.with(job -> job.dedupId("first")).publish("jobs", 1);
        publisher.with(message -> message).publish("news", 1);
        publisher.with(job -> job.dedupId("second")).publish("jobs", 1).awaitConfirmed();

        mesh.checkNothingLost();
        assertThat(subscriber.messages()).isEqualTo(publisher.publications());
    }

    @Test
    void shouldConfirmNoHeldMessageAfterADrainHasClosedTheLog() {
        Simulation mesh = new Simulation(1, 3).declare("workers", "jobs").up();
        mesh.publisher(1).with(job -> job.orderKey("key")).publish("jobs", 1).awaitConfirmed();
        Subscriber subscriber = mesh.subscriber("jobs", 0, 2);
        Publisher publisher = mesh.publisher(0).publish("news", 1).awaitConfirmed();
        mesh.node(1).vanish();

        publisher.with(job -> job.orderKey("key")).publish("jobs", 1);
        mesh.run(Duration.ofMillis(100));
        mesh.node(0).drain();
        mesh.run(ofSeconds(60));

        assertThat(publisher.confirmed()).hasSize(1);
        assertThat(subscriber.messages()).isEmpty();
    }
}
