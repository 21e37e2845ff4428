package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Bus;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.launch.Node;
import io.nexusd.sim.load.Simulated;
import java.lang.reflect.Field;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Retained messages on a node whose memory other holders have taken. */
@Simulated
class RetainedMemorySimulationTest {
    @Test
    void shouldKeepAMinimumAndFetchTheRestWhenThereIsRoomAgain() throws ReflectiveOperationException {
        Simulation sim = new Simulation(1, 2).memory(32 << 20).up();
        Field bus = Node.class.getDeclaredField("bus");
        bus.setAccessible(true);
        Account others = ((Bus) bus.get(sim.node(1).daemon().node())).memory().open(Holder.JOB_COPIES);
        others.set(27 << 20);
        for (int i = 0; i < 10; i++) {
            retain(sim, "small/" + i, 100_000);
        }
        retain(sim, "large", 800_000);
        sim.run(Duration.ofSeconds(60));
        assertThat(sim.node(1).metric("nexusd_retained_messages")).isEqualTo(10);
        assertThat(HttpGet.of(sim, sim.node(1).ip(), SimNode.APP_PORT, "/v1/retained/large")
                        .body())
                .contains("no room");

        others.set(0);
        sim.await("all messages", () -> sim.node(1).metric("nexusd_retained_messages") == 11);
    }

    private static void retain(Simulation sim, String topic, int bytes) {
        sim.node(0)
                .client()
                .publish(GrpcClient.message(topic, "x".repeat(bytes)).setRetain(true));
    }
}
