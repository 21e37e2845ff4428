package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The simulation itself. */
@Simulated
class SimulationTest {
    @Test
    @LongRun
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
        RandomRun run = new RandomRun(seed, RandomRun.Step.all());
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
    void shouldFindJobsThatGetNoSecondCopy() {
        Simulation sim = new Simulation(1, 3)
                .set("jobs.standby", false)
                .declare("w", "j")
                .up();
        sim.publisher(0).publish("j", 10).awaitConfirmed();
        sim.run(Checker.SETTLE.plusSeconds(1));

        sim.node(0).kill();
        sim.worker("w", "j", 1);

        assertThat(sim.violations()).singleElement().asString().startsWith("[jobs] 10 jobs without a second copy");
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
