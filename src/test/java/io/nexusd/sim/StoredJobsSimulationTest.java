package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs in data directories, on disks that lose what was not committed. */
@Simulated
@LongRun
class StoredJobsSimulationTest {
    private static final int SMALL_BACKLOG = 40_000;

    private static Simulation mesh(long seed, int size) {
        return new Simulation(seed, size).set("data.dir", "data");
    }

    private static void awaitEmptyDisks(Simulation sim) {
        sim.await("disks without jobs", () -> sim.nodes().stream().allMatch(node -> node.storedJobs() == 0));
    }

    private static void assertDoneOnce(Simulation sim, Worker worker, List<Publication> jobs) {
        sim.checkNothingLost();
        assertThat(worker.done()).hasSameSizeAs(jobs).containsAll(jobs);
        awaitEmptyDisks(sim);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void shouldKeepConfirmedJobsThroughThePowerLossOfAllNodes(int size) {
        Simulation sim = mesh(1, size).declare("w", "j").up();
        Publisher publisher = sim.publisher(0).every(ofMillis(1), "j");
        sim.run(ofMillis(300));
        publisher.application().kill();
        sim.nodes().forEach(SimNode::vanish);

        Worker worker = sim.up().worker("w", "j", size - 1);

        sim.untilAsserted(() -> assertThat(worker.done()).containsAll(publisher.confirmed()));
        assertThat(publisher.confirmed()).hasSizeGreaterThan(200);
        assertThat(worker.done()).doesNotHaveDuplicates();
        awaitEmptyDisks(sim);
    }

    @Test
    void shouldKeepJobsOnceAndReportNoLossWhenAllNodesStop() {
        Simulation sim = mesh(2, 3).declare("w", "j").up();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 100).awaitConfirmed().confirmed();
        sim.nodes().forEach(SimNode::drain);
        sim.await("the exits", () -> sim.nodes().stream().noneMatch(SimNode::isUp));

        assertThat(sim.node(0).log()).noneMatch(line -> line.startsWith("ERROR"));
        assertThat(sim.nodes()).map(SimNode::storedJobs).containsExactlyInAnyOrder(100, 100, 0);
        assertDoneOnce(sim, sim.up().worker("w", "j", 1), jobs);
    }

    @Test
    void shouldRememberAGroupWhoseWorkersReturnAfterItsPublishers() {
        Simulation sim = mesh(3, 1).up();
        Worker first = sim.worker("w", "j", 0);
        sim.run(ofSeconds(1));
        first.application().kill();
        sim.node(0).kill();

        List<Publication> jobs =
                sim.up().publisher(0).publish("j", 10).awaitConfirmed().confirmed();

        assertDoneOnce(sim, sim.worker("w", "j", 0), jobs);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"nothing", "restart of the others", "departure of the standby", "handover"})
    void shouldNotBringBackJobsThatTheMeshHasDone(String meanwhile) {
        Simulation sim = mesh(4, 3).declare("w", "j").up();
        sim.node(2).stop();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 100).awaitConfirmed().confirmed();
        sim.up(2);
        if (meanwhile.equals("handover")) {
            sim.node(0).stop();
        } else {
            sim.node(0).vanish();
        }
        Worker worker = sim.worker("w", "j", 2);
        sim.await("all jobs", () -> worker.done().size() == jobs.size());
        sim.run(ofSeconds(1));
        if (meanwhile.startsWith("restart")) {
            sim.select(1, 2).forEach(SimNode::kill);
            sim.up(1, 2);
        } else if (meanwhile.startsWith("departure")) {
            sim.node(1).stop();
        }

        sim.up(0).run(ofSeconds(10));

        assertDoneOnce(sim, worker, jobs);
    }

    @Test
    void shouldRunJobsOnceWhenTheirNodeIsBackBeforeItIsMissed() {
        Simulation sim = mesh(5, 2).declare("w", "j").up();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 100).awaitConfirmed().confirmed();
        sim.node(0).vanish().start();

        assertDoneOnce(sim, sim.worker("w", "j", 1), jobs);
    }

    @Test
    void shouldDropWhatWasTakenOverWhenTheMeshIsFoundLate() {
        Simulation sim = mesh(6, 2).declare("w", "j").up();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 100).awaitConfirmed().confirmed();
        sim.node(0).vanish();
        Worker worker = sim.worker("w", "j", 1);
        sim.await("all jobs", () -> worker.done().size() == jobs.size());
        sim.isolate(0).endAfter(ofSeconds(30));
        sim.node(0).start();
        sim.run(ofSeconds(60));

        assertDoneOnce(sim, worker, jobs);
    }

    @Test
    void shouldKeepABacklogBeyondTheMemoryInOrder() {
        Simulation sim = mesh(7, 1)
                .set("jobs.backlog-bytes", SMALL_BACKLOG)
                .declare("w", "j")
                .up();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 8000).awaitConfirmed().confirmed();
        sim.node(0).kill();
        sim.up();
        assertThat(sim.node(0).metric("nexusd_jobs_backlog")).isEqualTo(8000);
        assertThat(sim.node(0).metric("nexusd_jobs_bytes")).isLessThan(1_000_000);

        Worker worker = sim.worker("w", "j", options -> options.concurrency(1), 0);

        assertDoneOnce(sim, worker, jobs);
        assertThat(worker.done()).isEqualTo(jobs);
    }

    @Test
    void shouldEndTheSpillWhilePublishersContinue() {
        Simulation sim = mesh(8, 2)
                .set("jobs.backlog-bytes", SMALL_BACKLOG)
                .declare("w", "j")
                .up();
        Publisher publisher = sim.publisher(0).every(ofMillis(1), "j");
        sim.run(ofMillis(500));
        assertThat(sim.node(0).spilledJobs()).isPositive();

        sim.worker("w", "j", 1);

        sim.await("the end of the spill", ofSeconds(5), () -> sim.node(0).spilledJobs() == 0);
        assertThat(publisher.confirmed()).allMatch(job -> job.receipt().disks() == 2);
        sim.checkNothingLost();
        awaitEmptyDisks(sim);
    }

    @Test
    void shouldServeAGroupBesideOneThatFillsTheMemory() {
        Simulation sim = mesh(9, 1)
                .set("jobs.backlog-bytes", SMALL_BACKLOG)
                .declare("idle", "i")
                .declare("w", "j")
                .up();
        sim.publisher(0).publish("i", 500).awaitConfirmed();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 3000).awaitConfirmed().confirmed();

        Worker worker = sim.worker("w", "j", 0);

        sim.await("all jobs", () -> worker.done().size() == jobs.size());
        sim.worker("idle", "i", 0);
        assertDoneOnce(sim, worker, jobs);
    }

    @Test
    void shouldPurgeJobsThatAreOnDiskOnly() {
        Simulation sim = mesh(16, 1)
                .set("jobs.backlog-bytes", SMALL_BACKLOG)
                .declare("w", "j")
                .up();
        sim.publisher(0).publish("j", 1000).awaitConfirmed();
        sim.node(0).kill();
        sim.node(0).set("jobs.groups", "other/o").set("jobs.group-linger-ms", 5000);

        sim.up();

        awaitEmptyDisks(sim);
        assertThat(sim.node(0).metric("nexusd_messages_dropped_total", "reason", "disconnected"))
                .isEqualTo(1000);
        assertThat(sim.node(0).disk().rows(Table.GROUPS)).isOne();
    }

    @Test
    void shouldHandSpilledJobsOver() {
        Simulation sim = mesh(10, 2)
                .set("jobs.backlog-bytes", SMALL_BACKLOG)
                .declare("w", "j")
                .up();
        List<Publication> jobs =
                sim.publisher(0).publish("j", 3000).awaitConfirmed().confirmed();

        sim.node(0).stop();
        Worker worker = sim.worker("w", "j", 1);
        sim.await("all jobs", () -> worker.done().size() == jobs.size());

        assertDoneOnce(sim.up(0), worker, jobs);
    }

    @Test
    void shouldRefuseJobsWhileTheDirectoryIsFull() {
        Simulation sim =
                mesh(11, 1).set("data.max-bytes", 1 << 20).declare("w", "j").up();
        Publisher publisher = sim.publisher(0);
        while (sim.node(0).metric("nexusd_data_refusing") == 0) {
            publisher.publish("j", 500).awaitAnswers();
        }

        assertThat(sim.publisher(0)
                        .publish("j", 1)
                        .awaitAnswers()
                        .publications()
                        .get(0)
                        .failure())
                .hasMessageContaining("data.max-bytes");
        sim.publisher(0).publish("m", 1).awaitConfirmed();
        Worker worker = sim.worker("w", "j", 0);
        sim.await(
                "all jobs", () -> worker.done().size() == publisher.confirmed().size());
        sim.publisher(0).publish("j", 1).awaitConfirmed();
        assertThat(sim.node(0).metric("nexusd_data_refusing")).isZero();
    }

    @Test
    void shouldRefuseJobsWhileTheDiskFailsAndRecover() {
        Simulation sim = mesh(12, 1).up();
        Worker worker = sim.worker("w", "j", 0);
        sim.node(0).disk().setFailing(true);

        Publisher refused =
                sim.publisher(0).publish("j", 5).awaitAnswers().publish("j", 5).awaitAnswers();
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        assertThat(refused.publications())
                .allSatisfy(job -> assertThat(job.failure()).hasMessageContaining("disk I/O error"));
        assertThat(sim.node(0).metric("nexusd_data_refusing")).isOne();
        sim.node(0).disk().setFailing(false);
        sim.await("the recovery", () -> sim.node(0).metric("nexusd_data_refusing") == 0);
        List<Publication> jobs =
                sim.publisher(0).publish("j", 5).awaitConfirmed().confirmed();
        sim.run(ofSeconds(5));
        assertThat(worker.done()).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "outlives its host: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCountTheDiskAsACopyOnlyIfItOutlivesItsHost(boolean outlives) {
        Simulation sim = mesh(13, 1)
                .set("jobs.min-copies", 2)
                .set("data.outlives-host", outlives)
                .declare("w", "j")
                .up();

        Publisher publisher = sim.publisher(0).publish("j", 1).awaitAnswers();

        assertThat(publisher.confirmed())
                .hasSize(outlives ? 1 : 0)
                .allMatch(job -> job.receipt().copies() == 2);
    }

    @Test
    void shouldCountTheDeliveriesOfAJobThatKillsItsOnlyNode() {
        Simulation sim =
                mesh(14, 1).declare("w", "j").declare("letters", "failed").up();
        sim.publisher(0).publish("j", 1).awaitConfirmed();
        List<ReceivedMessage> started = new ArrayList<>();
        Subscribe options = Subscribe.to("j").group("w").manual().giveUpAfter(2, "failed");
        for (int i = 0; i < 3; i++) {
            Application worker = sim.application(0);
            worker.await(client -> client.subscribeAsync(options, started::add));
            // The job first waits for a claim of its last worker.
            sim.run(ofSeconds(8));
            worker.kill();
            sim.node(0).kill();
            sim.up();
        }

        assertThat(started).hasSize(2);
        assertThat(sim.node(0).metric("nexusd_jobs_backlog", "group", "letters"))
                .isOne();
        assertThat(sim.node(0).metric("nexusd_jobs_backlog", "group", "w")).isZero();
    }

    @Test
    void shouldNotTouchTheDiskForOtherMessages() {
        Simulation sim = mesh(15, 2).declare("w", "j").up();
        sim.subscriber("m", 1);
        // Each node stores the number of its members.
        sim.run(ofSeconds(2));
        long commits = sim.node(0).disk().commits() + sim.node(1).disk().commits();

        sim.publisher(0).publish("m", 100).awaitConfirmed();

        sim.checkNothingLost();
        assertThat(sim.node(0).disk().commits() + sim.node(1).disk().commits()).isEqualTo(commits);
    }

    /** Any number of nodes fails at any moment, also during a partition, a drain or the questions of a start. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldLoseNoJobWhateverFails(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Simulation sim = mesh(seed, 3).set("jobs.backlog-bytes", SMALL_BACKLOG).declare("w", "j");
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(1 + random.nextInt(200))));
        sim.up();
        List<Publisher> publishers = List.of(
                sim.publisher(0, 1).every(ofMillis(100), "j"),
                sim.publisher(2, 1).every(ofMillis(100), "j"));
        Worker slow = sim.worker("w", "j", 1, 2, 0).takes(ofMillis(random.nextInt(200, 3000)));
        for (int step = 0; step < 12; step++) {
            disturb(sim, random);
            sim.run(ofMillis(random.nextInt(random.nextBoolean() ? 500 : 20_000)));
        }
        sim.heal();
        publishers.forEach(Publisher::stop);
        slow.takes(ofMillis(1));
        sim.await("the end of the drains", () -> sim.nodes().stream().noneMatch(SimNode::isDraining));
        sim.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
        sim.awaitMesh();

        awaitEmptyDisks(sim);
        publishers.forEach(publisher -> assertThat(slow.done()).containsAll(publisher.confirmed()));
    }

    static LongStream seeds() {
        return Seeds.of(Rounds.of(3));
    }

    private static void disturb(Simulation sim, SplittableRandom random) {
        int index = random.nextInt(sim.nodes().size());
        SimNode node = sim.node(index);
        int kind = random.nextInt(5);
        if (!node.isUp()) {
            sim.nodes().stream()
                    .filter(other -> other == node || (kind < 3 && !other.isUp()))
                    .forEach(SimNode::start);
        } else if (kind == 0) {
            sim.nodes().stream().filter(SimNode::isUp).forEach(SimNode::vanish);
        } else if (kind == 1) {
            node.kill();
        } else if (kind == 2) {
            node.drain();
        } else {
            sim.isolate(index).endAfter(ofSeconds(random.nextInt(1, 40)));
        }
    }

    @Test
    void shouldReportNoGapToAWorkerWhoseOnlyNodeRestarts() {
        Simulation lone = JobDesk.mesh(1, 1, true).declare("w", "j").up();
        List<SubscriptionEvent> events = new ArrayList<>();
        lone.worker("w", "j", options -> options.onEvent(events::add), 0);
        lone.publisher(0).publish("j", 3).awaitConfirmed();
        lone.node(0).kill().start();
        lone.publisher(0).publish("j", 3).awaitConfirmed();
        lone.checkNothingLost();
        assertThat(events).isNotEmpty().noneMatch(SubscriptionEvent.Gap.class::isInstance);
    }

    @Test
    void shouldReportNoBlockedLoopWhileItsEndWaitsForTheDisk() {
        Simulation sim = mesh(1, 1).declare("w", "j").up();
        sim.node(0).disk().stall();
        sim.publisher(0).publish("j", 1);
        sim.node(0).drain();

        sim.run(ofSeconds(25));

        assertThat(sim.node(0).log()).noneMatch(line -> line.contains("event loops blocked"));
    }

    @Test
    void shouldNotCountJobsAsLostThatAFailingDiskStillHas() {
        Simulation sim = new Simulation(1, 1)
                .set("data.dir", "data")
                .set("jobs.backlog-bytes", 10_000)
                .declare("w", "j")
                .up();
        sim.publisher(0).publish("j", 200).awaitConfirmed();
        sim.run(Duration.ofSeconds(2));
        Fault failure = sim.node(0).breakDisk(true);
        sim.publisher(0).publish("j", 1);
        sim.run(Duration.ofSeconds(2));

        sim.node(0).stop();

        assertThat(sim.world.journal().lines())
                .anyMatch(line -> line.text().matches("jobs stay in a data directory that fails.* jobs=1\\d\\d"))
                .noneMatch(line -> line.text().matches(".*what=jobs count=\\d{3}.*"));
        failure.end();
        sim.node(0).start();
        sim.worker("w", "j", 0);
        sim.await("all jobs", () -> sim.ledger.missing().findAny().isEmpty());
    }
}
