package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

@Simulated
class MovedSessionSimulationTest {
    @Test
    void shouldDeliverWhatASessionBringsWhileItsOriginIsSilent() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", 1883).up();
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
}
