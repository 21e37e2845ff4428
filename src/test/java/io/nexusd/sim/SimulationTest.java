package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The simulation itself. */
@Simulated
class SimulationTest {
    @Test
    void shouldRepeatASeedExactly() {
        long first = fingerprint(3);

        assertThat(fingerprint(4)).isNotEqualTo(first);
        assertThat(fingerprint(3)).isEqualTo(first);
    }

    /** Vert.x closes verticles and connections in the order of ids, which it counts through the whole JVM. */
    @Test
    void shouldRepeatTheEndOfNodesExactly() {
        Set<Long> fingerprints = new HashSet<>();
        for (int run = 0; run < 4; run++) {
            Simulation sim = new Simulation(1, 4).up();
            sim.nodes().forEach(SimNode::stop);
            fingerprints.add(sim.fingerprint());
        }

        assertThat(fingerprints).hasSize(1);
    }

    private static long fingerprint(long seed) {
        RandomRun run = new RandomRun(seed, EnumSet.allOf(RandomRun.Step.class));
        run.run();
        return run.sim.fingerprint();
    }

    @Test
    void shouldServeEachKindOfClientThroughARestartAndACut() {
        Simulation sim =
                new Simulation(1, 3).set("mqtt.port", 1883).declare("w", "j/#").up();
        Subscriber subscriber = sim.subscriber("m/#", 1, 2);
        Worker worker = sim.worker("w", "j/#", 2, 1);
        MqttDevice device = sim.mqtt(0);
        device.connect("device");
        device.subscribe("m/#");
        Publisher publisher = sim.publisher(0).every(ofMillis(200), "m/a").every(ofMillis(200), "j/a");

        sim.run(ofSeconds(2));
        sim.node(1).stop().start();
        sim.awaitMesh().isolate(0).last(ofSeconds(8));

        sim.checkNothingLost();
        assertThat(publisher.confirmed()).hasSizeGreaterThan(100).hasSameSizeAs(publisher.publications());
        assertThat(device.texts())
                .isEqualTo(subscriber.messages().stream().map(Publication::text).toList());
        assertThat(worker.done()).hasSameSizeAs(subscriber.messages());
    }

    @Test
    void shouldKnowThatASessionFollowsAnAbandonedConnect() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", 1883).up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.nodes());
        sim.await("its session", device::isSubscribed);
        Fault pause = sim.node(0).pause();
        device.move();
        sim.run(ofMillis(1500));
        device.move();
        sim.run(ofMillis(10));
        device.host.pause();
        pause.end();
        sim.run(Checker.SETTLE);
        assertThat(sim.node(1).metric("nexusd_mqtt_sessions")).isOne();

        Fault cut = sim.isolate(1);
        device.host.resume();
        sim.await("a new session", () -> !device.losses.isEmpty());
        cut.end();

        sim.check();
    }

    @Test
    void shouldKnowThatASuccessorBehindASlowLinkCanComeTooLate() {
        Simulation sim = new Simulation(1, 2).declare("w", "j").up();
        sim.publisher(1).publish("j", 10).awaitConfirmed();
        sim.node(0).kill();
        sim.slow(sim.select(0), sim.select(1), ofMillis(560));
        sim.run(ofSeconds(1));
        sim.node(1).drain();
        sim.run(ofMillis(4500));

        sim.node(0).start();
        sim.await("the end of the drain", () -> !sim.node(1).isUp());
        Worker worker = sim.worker("w", "j", 0);

        sim.check();
        assertThat(worker.done()).isEmpty();
    }

    @Test
    void shouldKnowThatANodeWhichHasNotConfirmedASubscriptionDoesNotRouteToIt() {
        Simulation sim = Members.mesh(1, 8, 4);
        List<Publisher> publishers =
                IntStream.range(4, 8).mapToObj(sim::publisher).toList();
        Fault cut = sim.cutOneWay(sim.select(0, 1, 2, 3), sim.select(4, 5, 6, 7));
        Subscriber subscriber = sim.subscriber("m", 0);

        publishers.forEach(publisher -> publisher.publish("m", 1).awaitConfirmed());
        cut.end();

        sim.check();
        assertThat(subscriber.isKnownToAll).isFalse();
        assertThat(subscriber.messages()).hasSizeLessThan(publishers.size());
    }

    @Test
    void shouldKnowThatMessagesAreLateAtANodeThatIsStillDialingTheirOrigin() {
        Simulation sim = new Simulation(1, 3).up(0, 1);
        sim.publisher(0, 1).every(ofMillis(70), "m");
        sim.slow(sim.select(0), sim.select(1, 2), ofMillis(468));
        sim.node(2).start();
        sim.run(ofSeconds(1));
        Subscriber subscriber = sim.subscriber("m", 2);

        sim.run(ofMillis(100));
        sim.node(0).stop();

        sim.checkNothingLost();
        List<Integer> numbers =
                subscriber.messages().stream().map(message -> message.number).toList();
        assertThat(numbers).isNotEqualTo(numbers.stream().sorted().toList());
    }

    @Test
    void shouldFindJobsThatAreLostWithoutAStandby() {
        Simulation sim = new Simulation(1, 3)
                .set("jobs.standby", false)
                .declare("w", "j")
                .up();
        sim.publisher(0).publish("j", 10).awaitConfirmed();

        sim.node(0).kill();
        sim.worker("w", "j", 1);

        assertThat(sim.violations()).singleElement().asString().startsWith("10 jobs lost");
    }

    @Test
    void shouldFindMessagesThatAreLostWithinThirtySeconds() {
        Simulation sim = new Simulation(1, 2).set("history.linger-ms", 2000).up();
        sim.subscriber("m", 1);
        sim.publisher(0).every(ofMillis(200), "m");

        sim.isolate(0).last(ofSeconds(20));

        assertThat(sim.violations()).singleElement().asString().contains("messages lost without a cause");
    }
}
