package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
                .filteredOn(SimNode::isUp)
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

    @ParameterizedTest(name = "with a log that is handed over: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotTakeTheOldMessagesOfALargeFleetForThoseOfOneDevice(boolean drains) {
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
        if (drains) {
            // The session continues only when the sidecar has left, and so reads the log at its heir.
            sim.node(0).vanish();
            sim.node(3).stop();
            sim.run(ofSeconds(10));
        }

        assertWakesWithoutGap(sim);
    }
}
