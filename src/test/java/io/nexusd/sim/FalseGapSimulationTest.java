package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Test;

/** A stored session that has missed nothing gets no gap when it changes its node. */
@Simulated
@LongRun
class FalseGapSimulationTest {
    /** Three servers and a sidecar, with a sleeping device on the first server that has one message of the sidecar. */
    private static Simulation mesh() {
        Simulation sim = new Simulation(1, 4).set("mqtt.port", 1883);
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.node(3).set("node.role", "sidecar");
        sim.up();
        MqttDevice device = sim.mqtt(0);
        device.connect("valve");
        device.subscribe("devices/valve");
        device.disconnect();
        sim.run(ofSeconds(2));
        sim.node(3).client().publish("devices/valve", "open");
        return sim;
    }

    private static void assertWakesWithoutGap(Simulation sim) {
        MqttDevice valve = sim.mqtt(1);
        valve.connect("valve");
        sim.run(ofSeconds(5));

        assertThat(valve.texts()).containsExactly("open");
        assertThat(sim.nodes())
                .allSatisfy(node -> assertThat(node.metric("nexusd_gaps_total")).isZero());
    }

    @Test
    void shouldNotTakeTheSlowStartOfAServerForAPartition() {
        Simulation sim = mesh();
        sim.run(ofSeconds(100));
        sim.node(2).stop();
        Fault cut = sim.isolate(2);
        sim.node(2).start();
        sim.run(ofSeconds(80));
        cut.end();
        sim.awaitMesh().run(ofSeconds(2));

        assertWakesWithoutGap(sim);
    }

    @Test
    void shouldNotTakeTheOldMessagesOfALargeFleetForThoseOfOneDevice() {
        Simulation sim = mesh();
        GrpcClient publisher = sim.node(3).client();
        for (int device = 0; device < 4200; device++) {
            publisher.publish("devices/" + device, "x");
        }
        for (int second = 0; second < 160; second++) {
            publisher.publish("devices/" + second, "x");
            publisher.publish("devices/new-" + second, "x");
            sim.run(ofSeconds(1));
        }

        assertWakesWithoutGap(sim);
    }
}
