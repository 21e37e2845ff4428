package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Network;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wall clock of a machine is changed by an hour while messages with short lifetimes are delivered. */
@Simulated
class WallClockSimulationTest {
    private static final long TTL_MS = 10_000;

    private Simulation sim;
    private SimNode publisher;
    private SimNode receiver;
    private int published;

    @BeforeEach
    void begin() {
        sim = new Simulation(1, 2).up();
        publisher = sim.node(0);
        receiver = sim.node(1);
        sim.await("a comparison of the clocks", () -> isAhead(Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({"publisher,1", "publisher,-1", "receiver,1", "receiver,-1"})
    void shouldNotExpireFreshMessagesWhenTheClockChanges(String whose, int hours) {
        GrpcSubscription remote = receiver.client().subscribe(awaiting("fresh"));
        GrpcSubscription local = publisher.client().subscribe("fresh");
        retain(20 * TTL_MS);
        SimNode stepped = whose.equals("publisher") ? publisher : receiver;

        publish();
        stepped.stepWallClock(ofHours(hours));
        publishUntilMeasured(ofHours(stepped == publisher ? hours : -hours));
        stepped.stepWallClock(ofHours(-hours));
        publishUntilMeasured(Duration.ZERO);

        assertThat(remote.awaitMessages(published).payloads()).isEqualTo(numbers(0, published));
        assertThat(local.awaitMessages(published).payloads()).isEqualTo(numbers(0, published));
        for (SimNode node : sim.nodes()) {
            assertThat(node.metric("nexusd_messages_dropped_total")).isZero();
            // With times from the wall clock each sample would be an hour.
            assertThat(latencySum(node)).isLessThan(ofHours(1).toSeconds() / 2.0);
            awaitRetained(node);
        }
    }

    @ParameterizedTest
    @CsvSource({"publisher,1", "publisher,-1", "receiver,1", "receiver,-1"})
    void shouldNotChangeLifetimesWhenTheClockChanges(String whose, int hours) {
        retain(TTL_MS);

        (whose.equals("publisher") ? publisher : receiver).stepWallClock(ofHours(hours));

        sim.run(ofMillis(TTL_MS / 2));
        sim.nodes().forEach(this::awaitRetained);
        sim.await(
                "the expiry",
                ofMillis(2 * TTL_MS),
                () -> sim.nodes().stream().allMatch(node -> node.metric("nexusd_retained_messages") == 0));
    }

    private void publish() {
        publisher.client().publish(message("fresh", String.valueOf(published++)).setTtlMs(TTL_MS));
    }

    /** Publishes from before heartbeats have measured a change until after that. */
    private void publishUntilMeasured(Duration ahead) {
        sim.await("a difference of " + ahead, () -> {
            publish();
            sim.run(ofMillis(100));
            return isAhead(ahead);
        });
        publish();
    }

    private void retain(long ttlMs) {
        publisher.client().publish(message("kept", "kept").setRetain(true).setTtlMs(ttlMs));
        sim.await("its copy", () -> receiver.metric("nexusd_retained_messages") == 1);
    }

    private void awaitRetained(SimNode node) {
        node.client().subscribe(awaiting("kept").setReceiveRetained(true)).awaitEvent(MessageEvent::hasRetainedMessage);
    }

    private boolean isAhead(Duration ahead) {
        Long aheadMs =
                receiver.view("/peerz").getJsonArray("peers").getJsonObject(0).getLong("clock_ahead_ms");
        return aheadMs != null
                && Math.abs(aheadMs - ahead.toMillis()) < ofSeconds(1).toMillis();
    }

    private double latencySum(SimNode node) {
        return HttpGet.of(sim, node.ip(), Network.ADMIN_PORT, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("nexusd_message_latency_seconds_sum"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow();
    }
}
