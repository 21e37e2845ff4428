package io.nexusd.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All nodes end in any order and way, stay down for a second to a week, and start in any order, while clients use those that run. Odd seeds have sidecars. */
@Simulated
@LongRun
class RandomOutageSimulationTest {
    private static final List<Duration> OUTAGES = List.of(ofSeconds(1), ofMinutes(10), ofDays(2), ofDays(7));
    private static final List<Duration> PAUSES = List.of(Duration.ZERO, ofMillis(150), ofSeconds(3), ofSeconds(40));

    private final List<String> messages = new ArrayList<>();
    private final List<String> stored = new ArrayList<>();
    private Random random;
    private Simulation sim;
    private Visits visits;

    static LongStream seeds() {
        return Seeds.of(6);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldDeliverAllThatWasStored(long seed) {
        random = Seeds.random(seed);
        int size = 2 + random.nextInt(3);
        int servers = seed % 2 == 0 ? size : size / 2;
        sim = new Simulation(seed, size).set("mqtt.port", SimNode.MQTT_PORT).set("jobs.groups", "workers/job/#");
        sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        sim.nodes().subList(servers, size).forEach(node -> node.set("node.role", "sidecar"));
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(1 + random.nextInt(30))));
        visits = new Visits(sim.up()).come(size - 1).leave();
        use();

        for (int round = 1 + random.nextInt(3); round > 0; round--) {
            endAll();
            sim.run(any(OUTAGES));
            // Before the last round, some nodes stay down.
            List<SimNode> starting = shuffled();
            for (SimNode node :
                    starting.subList(0, round == 1 ? starting.size() : 1 + random.nextInt(starting.size()))) {
                node.start();
                proceed();
            }
        }
        sim.awaitMesh().run(ofSeconds(15));
        visits.end();
        visits.come(random.nextInt(sim.nodes().size())).leave();

        assertThat(visits.ofName).as("the name").containsAll(messages);
        assertThat(visits.ofDevice).as("the MQTT session").containsAll(messages);
        GrpcClient client = sim.grpc(any(sim.nodes()));
        GrpcSubscription worker = client.subscribe(GrpcClient.awaiting("job/#")
                .setGroup("workers")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1000));
        GrpcSubscription state = client.subscribe(GrpcClient.awaiting("state/#").setReceiveRetained(true));
        sim.untilAsserted(() -> assertThat(worker.payloads()).as("the jobs").containsAll(stored));
        assertThat(state.retained()).containsExactlyInAnyOrderElementsOf(stored);
    }

    private void endAll() {
        for (SimNode node : shuffled().stream().filter(SimNode::isUp).toList()) {
            any(List.<Runnable>of(node::stop, node::stop, node::drain, node::kill, node::vanish))
                    .run();
            proceed();
        }
        sim.await("the exits", () -> sim.nodes().stream().noneMatch(SimNode::isUp));
        visits.end();
    }

    private void proceed() {
        Duration pause = any(PAUSES);
        sim.run(pause);
        if (pause.toSeconds() > 0 && random.nextInt(4) > 0) {
            use();
        }
    }

    /** Lets the clients come or go, and publishes. */
    private void use() {
        List<SimNode> serving = sim.nodes().stream()
                .filter(node -> node.isStarted() && !node.isDraining())
                .toList();
        if (serving.stream().allMatch(SimNode::isSidecar)) {
            return;
        }
        if (random.nextBoolean()) {
            visits.end();
            visits.come(sim.nodes().indexOf(any(serving)));
        }
        if (random.nextInt(3) > 0) {
            visits.end();
        }
        sim.run(ofSeconds(1));
        GrpcClient client = sim.grpc(any(serving));
        for (int i = 0; i < 3; i++) {
            String text = String.valueOf(stored.size());
            client.publish("job/a", text);
            client.publish(GrpcClient.message("state/" + text, text).setRetain(true));
            stored.add(text);
            // While the only node of a session is down, nothing stores messages for it.
            boolean isKept = Stream.of("nexusd_mqtt_sessions", "nexusd_durable_subscriptions")
                    .allMatch(gauge -> serving.stream().anyMatch(node -> node.metric(gauge) > 0));
            try {
                client.publish("t/a", text);
            } catch (StatusRuntimeException e) {
                // A node that is down may have the current copy of a session.
                assertThat(serving)
                        .as("the nodes that run at %s", e)
                        .hasSizeLessThan(sim.nodes().size());
                assertThat(e).hasMessageContaining("the message is unconfirmed");
            }
            sim.note("published " + text);
            if (isKept) {
                messages.add(text);
            }
        }
        sim.run(ofSeconds(1));
        client.kill();
    }

    private List<SimNode> shuffled() {
        List<SimNode> nodes = new ArrayList<>(sim.nodes());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
