package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node accepts before it has joined its mesh reaches the groups and subscribers that were there. */
@Simulated
@LongRun
class JoinSimulationTest {

    private static Publisher startAndConnect(Simulation sim) {
        sim.node(1).start();
        sim.await("the port", sim.node(1)::isStarted);
        return sim.publisher(1);
    }

    @Test
    void shouldKeepWhatIsPublishedBetweenAStartAndAStop() {
        Simulation sim = new Simulation(1, 2).up(0);
        sim.worker("w", "j", 0);
        sim.subscriber("m", 0);
        sim.slow(sim.select(0), sim.select(1), ofMillis(150));

        Publisher publisher = startAndConnect(sim).publish("j", 20).awaitConfirmed();
        assertThat(publisher.confirmed()).allMatch(job -> job.receipt().copies() == 2);
        publisher.publish("m", 20).awaitConfirmed();
        sim.node(1).stop();

        sim.checkNothingLost();
    }

    @Test
    void shouldRouteWhatWasAcceptedLongBeforeAOneWayJoin() {
        Simulation sim = new Simulation(2, 2).up(0);
        sim.worker("w", "j", 0);
        Subscriber subscriber = sim.subscriber("m", 0);
        Fault cut = sim.isolate(1);
        Fault dials = sim.blockDials(sim.select(0), sim.select(1));
        Publisher publisher = startAndConnect(sim).publish("m", 20);
        for (int i = 0; i < 3; i++) {
            publisher.publish("j", 4000).awaitConfirmed();
        }

        sim.run(ofMinutes(3));
        cut.end();
        sim.await("a member", () -> sim.node(1).members() == 1);
        dials.endAfter(ofSeconds(7));
        sim.run(ofSeconds(10));

        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6})
    void shouldRouteWhatWasAcceptedBeforeAOneWayJoinOfASparseMesh(int nodes) {
        Simulation sim = new Simulation(7, nodes).set("mesh.full-mesh-limit", 2);
        IntStream.range(0, nodes).forEach(node -> sim.node(node).peers(0));
        int[] others = IntStream.range(0, nodes).filter(node -> node != 1).toArray();
        sim.up(others).worker("w", "j", 2);
        List<Subscriber> subscribers =
                IntStream.of(others).mapToObj(node -> sim.subscriber("j", node)).toList();
        Fault cut = sim.isolate(1);
        Fault dials = sim.blockDials(sim.select(others), sim.select(1));
        startAndConnect(sim).publish("j", 20).awaitConfirmed();

        sim.run(ofSeconds(12));
        cut.end();
        sim.await("a member", () -> sim.node(1).members() > 0);
        dials.endAfter(ofSeconds(7));
        sim.run(ofSeconds(10));

        sim.checkNothingLost();
        assertThat(subscribers)
                .allSatisfy(subscriber -> assertThat(subscriber.gaps()).isEmpty());
    }

    @Test
    void shouldReportNoGapToASubscriberThatMovesToANodeBeforeItsLateJoin() {
        Simulation sim = new Simulation(8, 4).up(0, 2, 3);
        Subscriber subscriber = sim.subscriber("m", 2, 1);
        sim.publisher(0).every(ofMillis(200), "m");
        sim.run(ofSeconds(2));
        sim.isolate(1).endAfter(ofSeconds(25));
        sim.node(1).start();
        sim.await("the port", sim.node(1)::isStarted);

        sim.node(2).stop();
        // The position of the subscriber does not name this origin, which is gone before the join.
        sim.publisher(3).publish("m", 5).awaitConfirmed();
        sim.node(3).stop();
        sim.run(ofSeconds(40));

        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
    }

    @Test
    void shouldMakeJobsOfEarlyMessagesAlthoughALocalWorkerHasBegunTheGroup() {
        Simulation sim = new Simulation(3, 2).up(0);
        sim.worker("w", "j", 0);
        Fault cut = sim.isolate(1);
        startAndConnect(sim).publish("j", 20).awaitConfirmed();
        sim.worker("w", "j", 1);

        cut.end();

        sim.checkNothingLost();
    }

    @Test
    void shouldWaitForTheMeshInTheDrainOfANodeThatHasNeverReachedIt() {
        Simulation sim = new Simulation(4, 2).up(0);
        sim.worker("w", "j", 0);
        Subscriber subscriber = sim.subscriber("m", 0);
        Fault cut = sim.isolate(1);
        startAndConnect(sim).publish("j", 20).publish("m", 20).awaitConfirmed();
        sim.run(ofMinutes(2));

        cut.endAfter(ofSeconds(3));
        sim.node(1).stop();

        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
    }

    @Test
    void shouldRefuseEverythingBeforeTheJoinIfTwoCopiesAreRequired() {
        Simulation sim = new Simulation(5, 2).set("jobs.min-copies", 2).up(0);
        Worker worker = sim.worker("w", "j", 0);
        Fault cut = sim.isolate(1);

        Publisher publisher = startAndConnect(sim).publish("j", 5).awaitAnswers();
        assertThat(publisher.publications())
                .allSatisfy(job -> assertThat(job.failure()).hasMessageContaining("has not joined its mesh"));
        cut.end();
        sim.awaitMesh().run(ofSeconds(1));
        publisher.publish("j", 3).awaitAnswers();

        sim.checkNothingLost();
        assertThat(worker.done()).hasSize(3).isEqualTo(publisher.confirmed());
    }

    @ParameterizedTest(name = "advertised as {0}")
    @ValueSource(strings = {"10.0.0.1", "10.0.0.9"})
    void shouldServeAlthoughItCannotDialItself(String advertised) {
        Simulation sim = new Simulation(1, 1)
                .set("jobs.min-copies", 2)
                .set("node.advertise", advertised)
                .set("peers.static", "10.0.0.1:5671," + advertised + ":5671");
        sim.blockDials(sim.nodes(), sim.nodes());

        assertThat(sim.up().publisher(0).publish("m", 1).awaitAnswers().confirmed())
                .hasSize(1);
    }

    @Test
    void shouldKeepServingOnTheFirstNodeWhileASecondOneJoinsIt() {
        Simulation sim = new Simulation(6, 2).set("jobs.min-copies", 2);
        sim.node(0).peers(0);
        sim.up(0);
        Publisher publisher = sim.publisher(0).every(ofMillis(10), "m");
        sim.slow(sim.select(0), sim.select(1), ofMillis(100));

        sim.up(1).check();

        assertThat(publisher.publications()).isNotEmpty().allMatch(Publication::isConfirmed);
    }
}
