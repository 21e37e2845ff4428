package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Bus;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.launch.Node;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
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

    @Test
    void shouldNotCallAMapLiveThatLacksAValueOnANodeWithoutRoom() {
        Simulation sim = new Simulation(2, 3);
        sim.node(0).set("node.role", "sidecar");
        sim.node(2).set("node.role", "sidecar").set("retained.max-bytes", 20_000);
        Watcher watcher = new Watcher(sim.up(), "flags/#", 2);
        // As in a large mesh, the publisher's node sends no direct copy to the watcher's node.
        sim.cut(List.of(sim.node(0)), List.of(sim.node(2)));
        sim.run(Duration.ofSeconds(30));
        for (int i = 0; i < 400; i++) {
            retain(sim, "other/" + i, 100);
        }
        sim.run(Duration.ofSeconds(10));
        assertThat(watcher.isLive()).isTrue();

        retain(sim, "flags/new", 100);
        sim.run(Duration.ofSeconds(31));

        assertThat(watcher.texts()).isEmpty();
        assertThat(watcher.isLive()).isFalse();
    }

    @Test
    @LongRun
    void shouldChargeAndLimitTheTombstonesOfANodeWithoutADisk() {
        long limitBytes = 32 << 20;
        Simulation sim = new Simulation(3, 1).memory(32 << 20).up();
        String orders = "orders/" + "x".repeat(200) + "/";
        for (int i = 0; i < 15_000; i++) {
            retain(sim, orders + i, 0);
        }

        assertThat(sim.node(0).metric("nexusd_memory_held_bytes", "holder", "retained"))
                .isBetween(limitBytes / 6.0, limitBytes / 5.0);
    }

    private static void retain(Simulation sim, String topic, int bytes) {
        sim.node(0)
                .client()
                .publish(GrpcClient.message(topic, "x".repeat(bytes)).setRetain(true));
    }
}
