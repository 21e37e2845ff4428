package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Host;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Test;

/** What a node costs while it has little to do. */
@Simulated
class QuietSimulationTest {
    private static final int SECONDS = 60;
    private static final int MESSAGES = 200;
    private static final int PAYLOAD_BYTES = 20_000;

    @Test
    void shouldWakeAnIdleNodeRarely() {
        Simulation sim = withSidecar();
        sim.subscriber("quiet", 1);
        sim.worker("workers", "jobs", 1);
        sim.run(ofSeconds(10));
        Host host = sim.node(1).daemon().host;
        long wakeUps = host.wakeUps();
        long tasks = host.tasks();

        sim.run(ofSeconds(SECONDS));

        assertThat(host.wakeUps() - wakeUps).isBetween(1L * SECONDS, 11L * SECONDS);
        assertThat(host.tasks() - tasks).isLessThan(30L * SECONDS);
    }

    @Test
    void shouldResumeOnASidecarFromTheOriginLog() {
        Simulation sim = withSidecar();
        GrpcClient client = sim.node(1).client();
        GrpcSubscription first = client.subscribe(awaiting("a").setAcceptPositions(true));
        publish(sim, "a");

        GrpcSubscription resumed =
                client.resume(first.resumption().setPosition(first.info().getPosition()));

        assertThat(resumed.awaitReplayed(MESSAGES).replayed()).hasSize(MESSAGES);
        assertThat(resumed.hasGap()).isFalse();
    }

    @Test
    @LongRun
    void shouldQueueOnASidecarDuringAPauseThatOutlastsTheOriginLog() {
        Simulation sim = withSidecar();
        GrpcClient client = sim.node(1).client();
        GrpcSubscription first = client.subscribe(awaiting("a").setAcceptPositions(true));
        client.pause(first.id());
        publish(sim, "a");
        sim.run(ofMinutes(2));

        GrpcSubscription resumed =
                client.resume(first.resumption().setPosition(first.info().getPosition()));

        assertThat(resumed.awaitReplayed(MESSAGES).replayed()).hasSize(MESSAGES);
        assertThat(resumed.hasGap()).isFalse();
    }

    private static Simulation withSidecar() {
        Simulation sim = new Simulation(1, 2);
        sim.node(1).set("node.role", "sidecar");
        return sim.up();
    }

    private static void publish(Simulation sim, String topic) {
        for (int i = 0; i < MESSAGES; i++) {
            sim.node(0).client().publish(topic, "x".repeat(PAYLOAD_BYTES));
        }
        sim.run(ofSeconds(1));
    }
}
