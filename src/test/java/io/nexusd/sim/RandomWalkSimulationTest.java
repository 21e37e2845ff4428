package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Rounds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random operations of plain gRPC clients on two nodes, checked against a simple model: publish, subscribe, unsubscribe, pause, break, resume,
 * cut, heal, retain, clear, expire. A cut may outlast the peer timeout.
 */
@Simulated
@LongRun
class RandomWalkSimulationTest {
    private static final int STEPS = 60;
    private static final String FILTER = "walk/#";
    private static final String BRIEF = "brief";

    private Simulation sim;
    private int briefs;

    /** An application with one subscription, and the messages that it must receive. */
    private final class Walker {
        final SimNode node;
        final List<String> expected = new ArrayList<>();
        final List<GrpcSubscription> streams = new ArrayList<>();
        GrpcClient client;
        boolean isAway;

        Walker(SimNode node) {
            this.node = node;
            client = sim.grpc(node);
            subscribe();
        }

        void subscribe() {
            expected.clear();
            streams.clear();
            streams.add(client.subscribe(awaiting(FILTER)));
        }

        List<Message> received() {
            return streams.stream()
                    .flatMap(stream -> stream.received().stream())
                    .toList();
        }

        void pause() {
            if (!isAway) {
                isAway = true;
                client.pause(streams.get(0).id());
                streams.get(streams.size() - 1).awaitEnd();
            }
        }

        void breakOff() {
            if (!isAway) {
                isAway = true;
                client.kill();
                client = sim.grpc(node);
            }
        }

        void resume() {
            if (isAway) {
                isAway = false;
                ResumeSubscribeRequest.Builder request =
                        streams.get(0).resumption().addTopics(FILTER);
                GrpcSubscription stream = client.resume(request);
                assertThat(stream.info().getMissedMessageCount()).isZero();
                streams.add(stream);
            }
        }

        void renew() {
            resume();
            assertThat(client.unsubscribe(streams.get(0).id()).getSuccess()).isTrue();
            subscribe();
        }

        void check() {
            List<String> got = received().stream()
                    .map(GrpcSubscription::text)
                    .filter(text -> !text.isEmpty() && !text.startsWith(BRIEF))
                    // After a broken stream, a client without a position gets messages twice.
                    .distinct()
                    .toList();
            // Payloads have the form "topic node step".
            Function<String, String> source = text -> text.substring(0, text.lastIndexOf(' '));
            assertThat(got.stream().collect(Collectors.groupingBy(source)))
                    .isEqualTo(expected.stream().collect(Collectors.groupingBy(source)));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldMatchTheModel(long seed) {
        sim = new Simulation(seed, 2).up();
        Random random = Seeds.random(seed);
        List<Walker> walkers = sim.nodes().stream().map(Walker::new).toList();
        Map<String, String> retained = new HashMap<>();
        boolean isCut = false;
        for (int step = 0; step < STEPS; step++) {
            Walker walker = walkers.get(random.nextInt(2));
            SimNode node = sim.node(random.nextInt(2));
            String topic = "walk/" + random.nextInt(3);
            String payload = topic + " " + node + " " + step;
            sim.run(ofMillis(2 + random.nextInt(10)));
            switch (random.nextInt(13)) {
                case 0 -> walker.pause();
                case 1 -> walker.breakOff();
                case 2, 3 -> walker.resume();
                case 4 -> {
                    if (!isCut) {
                        sim.awaitMesh().run(ofMillis(300));
                        walker.renew();
                    }
                }
                case 5 -> {
                    isCut = true;
                    sim.isolate(1);
                }
                case 6, 7 -> {
                    isCut = false;
                    sim.heal();
                }
                case 8 -> {
                    boolean clears = random.nextInt(3) == 0;
                    node.client().publish(message(topic, clears ? "" : payload).setRetain(true));
                    retained.compute(topic, (key, before) -> clears ? null : payload);
                    walkers.stream().filter(any -> !clears).forEach(each -> each.expected.add(payload));
                }
                case 9 ->
                    node.client().publish(message(topic, BRIEF + " " + ++briefs).setTtlMs(1 + random.nextInt(50)));
                case 10 -> {
                    // Without a position, only an open stream recovers what a dead peer has published.
                    if (isCut) {
                        walkers.forEach(Walker::resume);
                        sim.await(
                                "a dead peer",
                                () -> sim.nodes().stream().allMatch(any -> any.metric("nexusd_mesh_peers") == 0));
                        node.client().publish(topic, payload);
                        walkers.forEach(each -> each.expected.add(payload));
                        sim.heal();
                        sim.awaitMesh().run(ofSeconds(3));
                        walkers.forEach(Walker::check);

                        walkers.forEach(Walker::renew);
                        isCut = false;
                    }
                }
                default -> {
                    node.client().publish(topic, payload);
                    walkers.forEach(each -> each.expected.add(payload));
                }
            }
        }
        walkers.forEach(Walker::resume);

        sim.check();
        walkers.forEach(Walker::check);
        for (SimNode node : sim.nodes()) {
            GrpcSubscription fresh = node.client().subscribe(awaiting("walk/+").setReceiveRetained(true));
            sim.run(ofMillis(100));
            assertThat(fresh.retained()).containsExactlyInAnyOrderElementsOf(retained.values());
        }
    }

    static LongStream seeds() {
        return Seeds.of(Rounds.of(12));
    }
}
