package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
