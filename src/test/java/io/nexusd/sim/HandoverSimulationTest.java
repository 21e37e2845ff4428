package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.core.memory.Heap;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a draining node has confirmed reaches other nodes, or is reported. */
@Simulated
@LongRun
class HandoverSimulationTest {

    private static final int JOB_BYTES = 8192;

    private static void fill(Simulation sim, double share, int... nodes) {
        int jobs = (int) (share * sim.node(nodes[0]).metric("nexusd_jobs_limit_bytes") / (JOB_BYTES + 400));
        for (int node : nodes) {
            Publisher publisher = sim.publisher(node);
            for (int left = jobs; left > 0; left -= 500) {
                publisher.publish("j/x", Math.min(500, left), JOB_BYTES).awaitConfirmed();
            }
        }
    }

    private static void rollOut(Simulation sim) {
        for (SimNode node : sim.nodes()) {
            node.stop().start();
            sim.awaitMesh().run(ofSeconds(2));
        }
    }

    private static Simulation withLeastMemory(long seed, int nodes) {
        return new Simulation(seed, nodes)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j/#")
                .up();
    }

    @Test
    void shouldKeepBacklogsThroughRollingRestarts() {
        Simulation sim = withLeastMemory(1, 3);
        fill(sim, 0.6, 0, 1, 2);
        rollOut(sim);
        rollOut(sim);
        Worker worker = sim.worker("w", "j/#", 0);

        sim.checkNothingLost();
        assertThat(worker.done()).doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepFullBacklogsInThePlaceOfTheirCopies() {
        Simulation sim = withLeastMemory(2, 3);
        fill(sim, 1, 0, 1, 2);
        rollOut(sim);
        sim.worker("w", "j/#", 0);

        sim.checkNothingLost();
    }

    @Test
    void shouldAdmitAWorkerBesideFullBacklogsAndRetainedMessages() {
        Simulation sim = withLeastMemory(2, 2);
        fill(sim, 0.95, 0, 1);
        Application application = sim.application(0);
        for (int i = 0; i < 790; i++) { // The store refuses more than about 800.
            Message state = Message.of("state/" + i, new byte[4096]).retained();
            application.await(client -> client.publishAsync(state));
        }
        sim.run(ofSeconds(2));

        sim.worker("w", "j/#", 0);

        sim.checkNothingLost();
    }

    @Test
    void shouldAdmitAWorkerIfReplicasCannotYieldToTheJobsOfADrain() {
        Simulation sim = withLeastMemory(2, 3);
        fill(sim, 0.95, 0, 1, 2);
        sim.cut(sim.select(2), sim.select(1));
        sim.run(ofSeconds(3));
        sim.node(1).drain();
        sim.node(2).vanish();
        sim.run(ofSeconds(12));
        assertThat(sim.node(0).metric("nexusd_jobs_bytes")).isGreaterThan(0.82 * Heap.MIN_LIMIT_BYTES);

        sim.worker("w", "j/#", 0);

        sim.await("the end of the backlog", () -> sim.node(0).metric("nexusd_jobs_bytes") == 0);
    }

    @Test
    void shouldDivideABacklogSoThatTheOthersEndAlike() {
        Simulation sim = new Simulation(3, 3)
                .set("jobs.backlog-bytes", 8 << 20)
                .declare("w", "j/#")
                .up();
        fill(sim, 0.9, 0);
        fill(sim, 0.3, 1);

        sim.node(0).stop();
        sim.run(ofSeconds(2));

        assertThat(List.of(1, 2))
                .allSatisfy(heir -> assertThat(sim.node(heir).metric("nexusd_jobs_bytes"))
                        .isBetween(0.45 * (8 << 20), 0.7 * (8 << 20)));
    }

    @Test
    void shouldDropNoInheritedJobForANewOne() {
        Simulation sim = new Simulation(4, 2)
                .set("jobs.backlog-bytes", 2 << 20)
                .set("jobs.when-full", "drop-oldest")
                .declare("w", "j/#")
                .up();
        fill(sim, 0.6, 0, 1);
        sim.node(0).stop();
        fill(sim, 0.3, 1);
        sim.worker("w", "j/#", 1);

        sim.checkNothingLost();
    }

    @Test
    void shouldUseTheWholeTimeOfADrain() {
        Simulation sim = new Simulation(1, 3).declare("w", "j").up(0, 1);
        sim.publisher(0).publish("j", 100).awaitConfirmed();
        sim.up(2).run(ofSeconds(1));
        sim.isolate(2).endAfter(ofSeconds(4));
        sim.run(ofMillis(2500));
        sim.node(0).drain();
        sim.node(1).drain();
        sim.run(ofSeconds(10));
        sim.worker("w", "j", 2);

        sim.checkNothingLost();
    }

    @Test
    void shouldHandOverToSuccessorsThatStartDuringTheDrain() {
        Simulation sim =
                new Simulation(5, 5).set("mqtt.port", 1883).declare("w", "j").up(0, 1, 2);
        List.of(0, 1, 2).forEach(node -> sim.publisher(node).publish("j", 200).awaitConfirmed());
        MqttDevice device = sim.mqtt(0);
        device.connect("sleeper");
        device.subscribe("cmd");
        device.disconnect();

        sim.select(0, 1, 2).forEach(SimNode::drain);
        sim.run(ofSeconds(5));
        sim.select(3, 4).forEach(SimNode::start);
        sim.run(ofSeconds(10));
        Worker worker = sim.worker("w", "j", 3);

        sim.checkNothingLost();
        assertThat(worker.done()).doesNotHaveDuplicates();
        assertThat(sim.mqtt(4).connect("sleeper").isSessionPresent()).isTrue();
    }

    @Test
    void shouldKeepCopiesUntilTheirOwnerHasAnotherStandby() {
        Simulation sim = new Simulation(6, 3).declare("w", "j").up(0, 1);
        sim.publisher(0).publish("j", 100).awaitConfirmed();

        sim.node(1).drain();
        sim.run(ofSeconds(2));
        sim.node(0).kill();
        sim.node(2).start();
        sim.run(ofSeconds(10));
        sim.worker("w", "j", 2);

        sim.checkNothingLost();
    }

    @Test
    void shouldReportWhatNoMemberHasTaken() {
        Simulation sim = new Simulation(7, 2).declare("w", "j").up();
        sim.node(1).stop();
        sim.publisher(0).publish("j", 30).awaitConfirmed();
        Duration began = sim.now();

        sim.node(0).stop();

        assertThat(sim.now().minus(began)).isBetween(ofSeconds(9), ofSeconds(10));
        assertThat(sim.node(0).log()).anyMatch(line -> line.contains("ERROR") && line.contains("what=jobs count=30"));
    }

    @Test
    void shouldStopASingleNodeAtOnce() {
        Simulation sim = new Simulation(8, 1).declare("w", "j").up();
        sim.publisher(0).publish("j", 30).awaitConfirmed();
        Duration began = sim.now();

        sim.node(0).stop();

        assertThat(sim.now().minus(began)).isLessThan(ofSeconds(1));
    }

    @ParameterizedTest(name = "while it is dialed again: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOrderOfAPublisherThatADrainMovesAcrossASlowLink(boolean isReset) {
        Simulation sim = new Simulation(9, 3).up();
        sim.run(ofSeconds(30));
        sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0, 1).every(ofMillis(20), "m");
        sim.run(ofSeconds(1));
        sim.slow(sim.select(0, 2), sim.select(1), ofMillis(isReset ? 560 : 900));
        if (isReset) {
            sim.resetConnections(sim.node(0), sim.node(1));
            sim.run(ofSeconds(3));
        }
        sim.run(ofMillis(200));

        sim.node(0).stop();
        publisher.stop();

        sim.checkNothingLost();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldPlaceAllJobsAlthoughOneMemberHasSlowLinks(int slow) {
        Simulation sim = new Simulation(1, 3)
                .set("jobs.backlog-bytes", 8 << 20)
                .declare("w", "j/#")
                .up();
        fill(sim, 0.5, 0);
        sim.limitRate(sim.node(0), sim.node(slow), 100_000);
        sim.limitRate(sim.node(3 - slow), sim.node(slow), 100_000);

        sim.node(0).stop();

        assertThat(sim.world.journal().lines())
                .noneMatch(line -> line.toString().contains("taken over what=jobs"));
        sim.worker("w", "j/#", 1);
        sim.checkNothingLost();
    }

    @Test
    void shouldHandJobsToANodeThatStartsInTheLastMoment() {
        Simulation sim = new Simulation(1, 2).declare("w", "j/#").up();
        sim.node(1).stop();
        sim.publisher(0).publish("j/x", 1).awaitConfirmed();

        sim.node(0).drain();
        sim.run(Duration.ofMillis(9030));
        sim.node(1).start();
        sim.worker("w", "j/#", 1);

        sim.checkNothingLost();
    }

    @Test
    void shouldPassOnTheJobsOfAKilledOwnerFirstAcrossASlowLink() {
        Simulation sim = new Simulation(1, 3).declare("w", "j/#").up();
        sim.node(1).stop();
        sim.publisher(2).publish("j/x", 36, 64 << 10).awaitConfirmed();
        sim.publisher(0).publish("logged", 27, 64 << 10).awaitConfirmed();
        sim.node(1).start();
        sim.run(ofSeconds(10));
        sim.slow(sim.select(0), sim.select(1), ofMillis(600));
        sim.run(ofSeconds(5));

        sim.node(2).kill();
        sim.node(0).stop();

        sim.worker("w", "j/#", 1);
        sim.checkNothingLost();
    }

    @Test
    void shouldPlaceASmallLogAlthoughJobsFillTheLink() {
        Simulation sim = new Simulation(1, 2)
                .set("jobs.standby", false)
                .declare("w", "j/#")
                .up();
        sim.publisher(0).publish("j/x", 220, 64 << 10).awaitConfirmed();
        sim.run(ofSeconds(70));
        sim.publisher(0).publish("logged", 10).awaitConfirmed();
        sim.limitRate(sim.node(0), sim.node(1), 1_000_000);

        sim.node(0).stop();

        assertThat(sim.node(0).log())
                .anyMatch(line -> line.contains("taken over what=jobs"))
                .noneMatch(line -> line.contains("take over the origin log") || line.contains("what=messages"));
    }

    @Test
    void shouldUseTheWindowOfTcpInADrainAcrossASlowLink() {
        Simulation sim = new Simulation(1, 2)
                .set("jobs.standby", false)
                .declare("w", "j/#")
                .up();
        sim.publisher(0).publish("j/x", 220, 64 << 10).awaitConfirmed();
        sim.slow(sim.select(0), sim.select(1), ofMillis(500));
        sim.run(ofSeconds(5));

        sim.node(0).stop();
        sim.worker("w", "j/#", 1);
        sim.checkNothingLost();
    }
    /** The drain ends before either the snapshot or the parcels could carry all jobs. */
    @Test
    void shouldHandOverFirstWhatTheSnapshotHasNotReached() {
        Simulation sim = new Simulation(1, 3).declare("w", "j/#").up();
        sim.node(1).stop();
        sim.node(2).stop();
        sim.publisher(0).publish("j/x", 240, 64 << 10).awaitConfirmed();
        for (SimNode heir : sim.select(1, 2)) {
            sim.limitRate(sim.node(0), heir, 1_000_000);
            heir.start();
        }
        sim.run(ofSeconds(3));

        sim.node(0).stop();
        sim.worker("w", "j/#", 1);
        sim.checkNothingLost();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldPassOrderedJobsByANextHolderThatDoesNotConfirmThemInTime(int mute) {
        Simulation sim = new Simulation(1, 3)
                .set("jobs.standby", false)
                .declare("w", "j")
                .up(0);
        sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 3).awaitConfirmed();
        sim.select(1, 2).forEach(SimNode::start);
        sim.run(Checker.SETTLE);
        sim.blockDials(sim.select(mute), sim.select(0));
        sim.resetConnections(sim.node(mute), sim.node(0));
        sim.run(ofSeconds(2));

        sim.node(0).stop();

        assertThat(sim.world.journal().lines()).noneMatch(line -> line.text().contains("taken over what=jobs"));
        sim.worker("w", "j", 1);
        sim.checkNothingLost();
    }

    /** The heir was frozen, so it takes the holder for a member until the drain is over. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldPassOnOrderedJobsThatHaveNoHolder(int draining) {
        Simulation sim = new Simulation(1, 3).declare("w", "j").up();
        Publisher publisher =
                sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 5).awaitConfirmed();
        sim.node(3 - draining).pause().endAfter(ofMillis(4400));
        sim.run(ofMillis(100));

        sim.node(0).vanish();
        sim.node(draining).stop();

        Worker worker = sim.worker("w", "j", 3 - draining);
        sim.checkNothingLost();
        assertThat(worker.done()).isEqualTo(publisher.confirmed());
    }
}
