package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Simulated
class MovedSessionSimulationTest {
    @ParameterizedTest(name = "it is stored: {0}")
    @ValueSource(booleans = {false, true})
    void shouldDeliverWhatASessionBringsWhileItsOriginIsSilent(boolean isStored) {
        Simulation sim = new Simulation(1, 3)
                .set("mqtt.port", 1883)
                .set("data.dir", isStored ? "data" : "")
                .up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.nodes());
        sim.await("its session", device::isSubscribed);
        sim.run(ofMillis(200));
        device.move();
        sim.publisher(2).publish("m", 3).awaitConfirmed();
        sim.run(ofMillis(200));
        assertThat(device.received).isEmpty();

        sim.isolate(2);
        sim.await("the move", () -> device.machines.contains(sim.node(1).ip()));
        sim.run(ofMillis(100));

        assertThat(device.received).hasSize(3);
    }

    /** The other server has continued the session, and hands its copy over before the restarted one has begun to read the logs. */
    @ParameterizedTest(name = "after {0} ms")
    @ValueSource(ints = {2100, 2500, 2900, 3300})
    void shouldKeepTheOrderWhenACopyIsMergedIntoASessionThatIsJustLoaded(int awayMs) {
        Simulation sim = Visits.mesh(1, 2);
        sim.node(1).disk().keepHistory();
        MqttSubscriber device = new MqttSubscriber(sim.up(), "m", sim.select(1));
        sim.await("its session", device::isSubscribed);
        sim.run(ofSeconds(2));
        // A restarted node reads the logs for an MQTT session only when it has compared such messages.
        sim.publisher(0).retain("other").awaitConfirmed();
        device.leave(ofSeconds(20));
        sim.run(ofSeconds(1));
        long snapshotNs = sim.world.nowNs();
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.node(1).rewindDisk(snapshotNs);
        publisher.publish("m", 1);
        sim.publisher(0).retain("other");
        sim.run(ofMillis(awayMs));

        sim.node(1).start();
        sim.await("the takeover", () -> sim.node(0).log().stream().anyMatch(line -> line.contains("taking over")));
        sim.run(ofMillis(50));
        publisher.publish("m", 1);
        sim.run(ofSeconds(30));

        assertThat(device.arrivals).map(Receiver.Timed::what).isEqualTo(publisher.publications());
    }

    @ParameterizedTest(name = "for {0} s, its node is killed: {1}")
    @CsvSource({"3, false", "24, false", "24, true"})
    void shouldKeepTheOrderOfStoredMessagesWhileTheLogWithAnEarlierOneIsAway(int seconds, boolean isKilled) {
        Simulation sim = new Simulation(1, 3)
                .set("mqtt.port", 1883)
                .set("data.dir", "data")
                .up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.select(0, 1));
        sim.await("its session", device::isSubscribed);
        sim.run(ofSeconds(1));
        sim.cut(sim.select(0), sim.select(2));
        sim.run(ofSeconds(10));
        Publisher publisher = sim.publisher(2).every(ofMillis(100), "m");
        sim.run(ofMillis(200));
        sim.heal();
        sim.slow(sim.select(0), sim.select(2), ofMillis(200));
        sim.awaitClosely("a later message", () -> sim.node(0).metric("nexusd_messages_targets_total") > 0);
        publisher.stop();
        assertThat(device.received).isEmpty();

        sim.isolate(2);
        if (isKilled) {
            sim.run(ofMillis(50));
            sim.node(0).kill().start();
        } else {
            device.move();
        }
        sim.run(ofSeconds(seconds));
        sim.heal();

        sim.checkNothingLost();
        assertThat(device.machines).contains(sim.node(1).ip());
        assertThat(device.messages()).isEqualTo(publisher.publications());
    }

    @Test
    void shouldNotHoldASessionUpForTheLogOfTheProcessThatStoredItsOtherCopy() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").set("mqtt.port", 1883);
        sim.node(1).set("node.role", "sidecar").set("data.dir", "");
        sim.up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.select(1));
        sim.await("its session", device::isSubscribed);
        sim.run(ofSeconds(1));
        sim.isolate(1);
        sim.run(ofSeconds(7));
        sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.node(0).vanish().start();
        sim.run(ofSeconds(3));
        sim.heal();

        sim.await("the stored message", ofSeconds(10), () -> device.received.size() == 1);
        sim.publisher(1).publish("m", 1).awaitConfirmed();
        sim.run(ofMillis(100));

        assertThat(device.received).hasSize(2);
    }

    @Test
    void shouldMergeWhatOnlyAnAbsentDiskHadIntoAnOutdatedSession() {
        Simulation sim = new Simulation(1, 2)
                .set("data.dir", "data")
                .set("mqtt.port", 1883)
                .up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.nodes());
        sim.await("its session", device::isSubscribed);
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.await(
                "a session on the other node",
                () -> device.machines.contains(sim.node(1).ip()) && device.isSubscribed());
        sim.run(ofSeconds(1));
        device.leave(ofSeconds(5));
        Publisher publisher = sim.publisher(1, 0).publish("m", 3).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.node(1).kill();

        sim.node(0).start();
        sim.await("its outdated session", device::isSubscribed);
        publisher.publish("m", 1).awaitConfirmed();
        sim.await("the newest message", () -> device.received.size() == 1);
        sim.node(1).start();

        sim.checkNothingLost();
        assertThat(device.received).hasSize(4);
    }
}
