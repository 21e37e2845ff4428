package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Subscribe;
import io.nexusd.core.memory.Heap;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a confirmation is worth when nodes are cut off or die. */
@Simulated
@LongRun
class JobCopiesSimulationTest {

    @Test
    void shouldStateTheCopiesOfEachMessage() {
        Simulation sim = new Simulation(1, 2).declare("w", "j").up();
        Publisher publisher = sim.publisher(0).publish("m", 1).publish("j", 1).awaitConfirmed();
        sim.isolate(1);
        publisher.publish("j", 1).awaitConfirmed();

        assertThat(publisher.confirmed()).map(one -> one.receipt().copies()).containsExactly(0, 2, 1);
    }

    /** The first drain leaves the jobs with an owner that can send them nowhere, although the draining server reaches the third one. */
    @ParameterizedTest(name = "published on node {0} with the header {1}")
    @CsvSource({"0, plain", "1, plain", "1, nexusd-order-key"})
    void shouldLeaveACopyAtAServerThatTheOwnerCannotDial(int origin, String header) {
        Simulation sim = new Simulation(1, 3).declare("w", "j").up(0, 1);
        Publisher publisher = sim.publisher(origin).with(job -> job.header(header, "k"));
        publisher.publish("j", 6).awaitConfirmed();
        sim.blockDials(sim.select(0), sim.select(2));
        sim.node(2).start();
        sim.run(ofSeconds(10));

        sim.node(1).stop();
        sim.node(0).stop();
        Worker worker = sim.worker("w", "j", 2);
        sim.run(ofSeconds(20));

        assertThat(worker.done()).containsExactlyElementsOf(publisher.publications());
        sim.check();
    }

    @Test
    void shouldRefuseAndWithdrawAJobThatGetsNoSecondCopy() {
        Simulation sim = new Simulation(2, 2).set("jobs.min-copies", 2).up();
        Worker worker = sim.worker("w", "j", 0);
        sim.publisher(0).publish("j", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.node(1).vanish();

        Publisher publisher = sim.publisher(0)
                .publish("j", 10)
                .awaitAnswers()
                .publish("j", 10)
                .awaitAnswers();
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        assertThat(publisher.publications())
                .allSatisfy(job -> assertThat(job.failure()).hasMessageContaining("jobs.min-copies is 2"));
        sim.checkNothingLost();
        assertThat(worker.done()).hasSize(1);
    }

    @ParameterizedTest(name = "{0} servers, disks {1}, published on node {2} with the header {3} after {4} ms")
    @CsvSource({
        "2, false, 0, plain, 100",
        "2, true, 0, plain, 2800",
        "2, true, 2, plain, 100",
        "3, true, 3, nexusd-dedup-id, 100",
        "3, true, 3, nexusd-order-key, 2800",
        "3, false, 0, nexusd-dedup-id, 2800"
    })
    void shouldRefuseNoJobWhileAllStandbysPauseForLessThanThePeerTimeout(
            int servers, boolean hasDisks, int origin, String header, int afterMs) {
        Simulation sim =
                new Simulation(2, servers + 1).set("jobs.min-copies", 2).declare("w", "j");
        sim.node(servers).set("node.role", "sidecar");
        sim.select(0, servers).forEach(node -> node.set("node.zone", "a"));
        if (hasDisks) {
            sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        }
        sim.up();
        PublishRequest.Builder job = GrpcClient.message("j", "order");
        new JobDesk(sim, 0).publish(job.putHeaders(header, "first"), 1);
        sim.run(ofSeconds(5));

        sim.nodes().subList(1, servers).forEach(standby -> standby.pause().endAfter(ofMillis(3500)));
        sim.run(ofMillis(afterMs));
        JobDesk desk = new JobDesk(sim, origin);

        assertThat(desk.publish(job.putHeaders(header, "second"), 1))
                .map(PublishResponse::getCopies)
                .containsExactly(2);
        assertThat(desk.take("w", "j")).hasSize(2);
    }

    @Test
    void shouldRefuseNoJobOfASidecarThatAsksForTwoCopiesWhileTheLinkToTheStandbyIsDialedAgain() {
        Simulation sim = new Simulation(2, 3).declare("w", "j");
        sim.node(2).set("node.role", "sidecar").set("jobs.min-copies", 2);
        Publisher publisher = sim.up().publisher(2).every(ofMillis(1), "j");
        sim.run(ofSeconds(1));

        sim.resetConnections(sim.node(0), sim.node(1));
        sim.run(ofSeconds(2));
        publisher.stop();

        assertThat(publisher.awaitConfirmed().confirmed())
                .isNotEmpty()
                .allMatch(job -> job.receipt().copies() == 2);
    }

    @Test
    void shouldKeepTheCopyInAnotherZone() {
        Simulation sim = new Simulation(3, 5).declare("w", "j");
        sim.select(0, 1, 2, 3).forEach(node -> node.set("node.zone", "a"));
        sim.node(4).set("node.zone", "b");
        sim.up(0, 1, 2, 3).publisher(0).publish("j", 50).awaitConfirmed();
        sim.up(4).run(ofSeconds(2));
        sim.publisher(1).publish("j", 50).awaitConfirmed();

        sim.select(0, 1, 2, 3).forEach(SimNode::vanish);
        sim.worker("w", "j", 4);

        sim.checkNothingLost();
    }

    @Test
    void shouldKeepOrRefuseJobsWhileTheirWorkersAreCutOff() {
        Simulation sim = new Simulation(4, 2).set("jobs.backlog-bytes", 100_000).up();
        sim.worker("w", "j", 1);
        Fault cut = sim.isolate(1);
        Publisher publisher = sim.publisher(0).every(ofSeconds(1), "j");

        sim.run(ofMinutes(8));
        publisher.stop();
        cut.end();

        sim.checkNothingLost();
        assertThat(publisher.confirmed().size())
                .isBetween(250, publisher.publications().size() - 50);
    }

    @ParameterizedTest(name = "published on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldMakeADeadLetterOfAJobThatKillsItsPods(int origin) {
        Simulation sim = new Simulation(5, 5).up();
        List<String> letters = new ArrayList<>();
        sim.application(0)
                .await(client -> client.subscribeAsync(
                        Subscribe.to("failed").awaitInterest(ofSeconds(5)),
                        letter -> letters.add(letter.text().trim())));
        Map<Worker, SimNode> pods = new LinkedHashMap<>();
        for (int node = 1; node <= 3; node++) {
            pods.put(
                    sim.worker("w", "j", options -> options.giveUpAfter(2, "failed"), node)
                            .takes(ofHours(1)),
                    sim.node(node));
        }
        Publication poison = sim.publisher(origin)
                .publish("j", 1)
                .awaitConfirmed()
                .confirmed()
                .get(0);

        for (int i = 0; i < 2; i++) {
            sim.await("a start of the job", () -> busy(pods.keySet()).isPresent());
            sim.run(ofSeconds(1));
            Worker worker = busy(pods.keySet()).orElseThrow();
            worker.application().kill();
            pods.remove(worker).kill();
        }

        sim.await("the dead letter", () -> !letters.isEmpty());
        assertThat(letters).containsExactly(poison.text());
        assertThat(busy(pods.keySet())).isEmpty();
    }

    private static Optional<Worker> busy(Set<Worker> workers) {
        return workers.stream().filter(worker -> !worker.started().isEmpty()).findAny();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 6})
    void shouldNotDelayJobsBehindTheMessagesOfASlowSubscriber(int seed) {
        Simulation sim = new Simulation(seed, 2).up();
        Worker worker = sim.worker("w", "j", 1);
        Subscribe slow = Subscribe.to("m").manual().concurrency(1).awaitInterest(ofSeconds(5));
        Application reader = sim.application(1);
        reader.await(client -> client.subscribeAsync(
                slow, message -> reader.host.after(ofMillis(5).toNanos(), message::acknowledge)));
        Publisher jobs = sim.publisher(0).publish("other", 1).awaitConfirmed();
        Publisher flood = sim.publisher(0);
        for (int i = 0; i < 4; i++) {
            flood.publish("m", 4000, 1000);
            sim.run(ofMillis(500));
        }

        Duration began = sim.now();
        for (int i = 1; i <= 10; i++) {
            int count = i;
            jobs.publish("j", 1).awaitConfirmed();
            sim.await("the job", () -> worker.done().size() == count);
        }

        assertThat(flood.isAnswered()).as("the subscriber has caught up").isFalse();
        assertThat(sim.now().minus(began)).isLessThan(ofMillis(400));
    }

    @Test
    void shouldHaveRoomForTheCopiesOfANodeThatJoinedLast() {
        Simulation sim = new Simulation(6, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up(0, 1);
        Worker first = sim.worker("w", "j", 0);
        List.of(0, 1).forEach(node -> sim.publisher(node).publish("j", 1).awaitConfirmed());
        sim.up(2).run(ofSeconds(3));
        first.application().close();
        sim.run(ofSeconds(1));
        int jobs = (int) (sim.node(0).daemon().backlogBytes() * 0.98 / 66_000);

        List.of(0, 1, 2)
                .forEach(node -> sim.publisher(node).publish("j", jobs, 65_536).awaitConfirmed());
        sim.node(2).kill();
        sim.run(ofSeconds(10));
        sim.worker("w", "j", 0);

        sim.checkNothingLost();
    }

    /** One of the two has taken over the backlog of the third, and the other has no room for it. */
    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2})
    void shouldKeepTheReplicasOfAnOwnerThatIsKilledInItsDrain(int owner) {
        Simulation sim = new Simulation(7, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        int jobs = (int) (sim.node(0).daemon().backlogBytes() * 0.91 / 66_000);
        List.of(0, 1, 2)
                .forEach(node -> sim.publisher(node).publish("j", jobs, 65_536).awaitConfirmed());
        sim.isolate(0);
        sim.run(ofSeconds(11));

        sim.node(owner).drain();
        sim.run(ofMillis(100));
        sim.node(owner).kill();

        sim.heal();
        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }

    @Test
    void shouldLeaveAJobWithAnIdOneOwnerAfterAPartition() {
        Simulation sim = new Simulation(8, 3).declare("w", "j").up();
        sim.publisher(0)
                .with(job -> job.dedupId("id").delay(ofSeconds(30)))
                .publish("j", 1)
                .awaitConfirmed();

        sim.isolate(0).last(ofSeconds(8));
        List<Worker> workers =
                Stream.of(0, 1, 2).map(node -> sim.worker("w", "j", node)).toList();

        sim.checkNothingLost();
        assertThat(workers).flatMap(Worker::started).hasSize(1);
    }

    @Test
    void shouldCopyPartOfASegmentToAServerThatLacksRoomForAll() {
        Simulation sim = new Simulation(9, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        int jobs = (int) (sim.node(0).daemon().backlogBytes() * 0.98 / 66_000);
        List.of(0, 1, 2)
                .forEach(node -> sim.publisher(node).publish("j", jobs, 65_536).awaitConfirmed());

        sim.node(2).kill();
        sim.run(ofSeconds(15));

        assertThat(sim.select(0, 1))
                .allSatisfy(
                        server -> assertThat(server.daemon().roomForCopies()).isLessThan(66_000));
        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }

    @Test
    void shouldUseTheRoomOfSeveralServersForOneSegment() {
        Simulation sim = new Simulation(9, 5)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        int jobs = (int) (sim.node(0).daemon().backlogBytes() * 0.92 / 66_000);
        List.of(0, 1, 2, 3, 4)
                .forEach(node -> sim.publisher(node).publish("j", jobs, 65_536).awaitAnswers());

        sim.node(3).kill();
        sim.run(ofSeconds(20));
        sim.copyRule.sample();

        assertThat(sim.copyRule.late()).isEmpty();
        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }
}
