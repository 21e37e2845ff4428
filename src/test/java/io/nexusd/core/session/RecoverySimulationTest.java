package io.nexusd.core.session;

import static io.nexusd.core.cluster.SimulatedMesh.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.core.cluster.SimulatedNode;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the state machines of recovery under random failures, and compares what publishers had confirmed with what subscribers received. */
class RecoverySimulationTest {
    private record Sent(String topic, int publisher, int serial, long atNs) {}

    private final Meters meters = new Meters(new SimpleMeterRegistry());
    private final Map<String, Sent> confirmed = new LinkedHashMap<>();
    private SimulatedDaemon[] publishers = new SimulatedDaemon[2];
    /** The nodes that have no messages, neither their own nor inherited ones. */
    private final Set<SimulatedDaemon> empty = new LinkedHashSet<>();

    private SimulatedMesh mesh;
    private List<SimulatedSubscriber> subscribers;
    private long logBytes = 1_000_000;
    private IntFunction<String> topicOfPublisher = any -> "t/" + mesh.random.nextInt(3);

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.nexusd.core.cluster.SimulatedMesh#seeds")
    void shouldDeliverOnceAndInOrderWithoutAGapWithinThePromise(long seed) {
        begin(seed);
        for (int i = 0; i < 10; i++) {
            failWithinThePromise();
        }
        mesh.run(80 * SECOND, this::subscribe);
        for (SimulatedSubscriber subscriber : subscribers) {
            assertThat(subscriber.gapsNs).as(story(subscriber)).isEmpty();
            assertThat(missing(subscriber)).as(story(subscriber)).isEmpty();
            assertOrdered(
                    subscriber, message -> confirmed.get(message.messageId()).publisher());
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.nexusd.core.cluster.SimulatedMesh#seeds")
    void shouldReportEveryLossAndRepeatNothingBeyondThePromise(long seed) {
        logBytes = seed % 3 == 0 ? 10_000 : logBytes;
        begin(seed);
        for (int i = mesh.random.nextInt(10); i >= 0; i--) {
            ready().ifPresent(this::failAnyhow);
            traffic(mesh.random.nextLong(mesh.random.nextBoolean() ? SECOND / 2 : 15 * SECOND));
        }
        traffic(10 * SECOND);
        mesh.run(200 * SECOND, this::subscribe);
        for (SimulatedSubscriber subscriber : subscribers) {
            long lastGapNs = subscriber.gapsNs.stream().max(Long::compare).orElse(0L);
            assertThat(missing(subscriber))
                    .as(story(subscriber))
                    .filteredOn(sent -> sent.atNs() > lastGapNs)
                    .isEmpty();
            assertOrdered(subscriber, Envelope::source);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldReportNoGapWhenEveryStreamIsShortForLongerThanOriginsAreRemembered(long seed) {
        begin(seed);
        for (int i = 0; i < 50; i++) {
            drain(daemons().filter(SimulatedNode::isReady).findFirst().orElseThrow());
            traffic(SECOND);
            mesh.run(14 * SECOND, this::subscribe);
            subscribers.forEach(subscriber -> subscriber.disconnect(0));
        }
        mesh.run(10 * SECOND, this::subscribe);
        for (SimulatedSubscriber subscriber : subscribers) {
            assertThat(subscriber.gapsNs).as(story(subscriber)).isEmpty();
            assertThat(missing(subscriber)).as(story(subscriber)).isEmpty();
        }
    }

    /** The returning node routes by the interest from before its freeze, and its greeting cannot name the topic yet. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.nexusd.core.cluster.SimulatedMesh#seeds")
    void shouldDeliverANewTopicOfAReturningNodeToASubscriberThatBeganMeanwhile(long seed) {
        begin(seed);
        for (int round = 0; round < 15; round++) {
            String topic = "new/" + round;
            SimulatedDaemon frozen = ready().orElseThrow();
            mesh.freeze(frozen, 8 * SECOND);
            mesh.run(7 * SECOND, this::subscribe);
            SimulatedSubscriber late = new SimulatedSubscriber(mesh, topic);
            subscribers = List.of(late);
            mesh.run(SECOND + mesh.random.nextLong(SECOND / 3), this::subscribe);
            frozen.publish(topic, topic);
            mesh.run(15 * SECOND, this::subscribe);
            assertThat(late.received).as(() -> story(late)).hasSize(1);
        }
    }

    /** Each topic has two publishers and two subscribers, on random nodes. {@code -Dnexusd.nodes} sets the size of the mesh. */
    @Test
    void shouldLoseNothingAndOpenFewLinksWhileAQuarterOfALargeMeshIsReplacedAtATime() {
        int size = Integer.getInteger("nexusd.nodes", 64);
        int topics = size / 8;
        mesh = new SimulatedMesh(Long.getLong("nexusd.seed", -1));
        IntStream.range(0, size).forEach(i -> start());
        publishers = new SimulatedDaemon[2 * topics];
        topicOfPublisher = publisher -> "t/" + publisher % topics;
        subscribers = IntStream.range(0, 2 * topics)
                .mapToObj(i -> new SimulatedSubscriber(mesh, (i < topics ? "t/" : "+/") + i % topics))
                .toList();
        mesh.run(5 * SECOND, this::subscribe);
        List<SimulatedDaemon> old = daemons().toList();
        for (int quarter = 0; quarter < 4; quarter++) {
            traffic(2 * SECOND);
            old.subList(quarter * size / 4, (quarter + 1) * size / 4).forEach(this::drain);
            traffic(4 * SECOND);
        }
        mesh.run(25 * SECOND, this::subscribe);

        System.out.printf(
                "%d nodes: %d messages, %d links opened on demand, %d open at the end%n",
                size, confirmed.size(), mesh.openedOnDemand, mesh.links());
        assertThat(old).noneMatch(node -> node.isAlive);
        for (SimulatedSubscriber subscriber : subscribers) {
            assertThat(subscriber.gapsNs).as(subscriber.filter).isEmpty();
            assertThat(missing(subscriber)).as(subscriber.filter).isEmpty();
            assertOrdered(
                    subscriber, message -> confirmed.get(message.messageId()).publisher());
        }
        assertThat(mesh.openedOnDemand).isLessThan(16L * size);
        assertThat(mesh.links()).isLessThanOrEqualTo(8L * size);
    }

    private void failWithinThePromise() {
        SimulatedSubscriber subscriber = mesh.any(subscribers.stream()).orElseThrow();
        SimulatedDaemon node = ready().orElseThrow();
        long forNs = mesh.random.nextLong(25 * SECOND);
        switch (mesh.random.nextInt(7)) {
            case 0 -> {
                drain(node);
                traffic(mesh.random.nextLong(SECOND / 3));
                ready().ifPresent(this::drain);
                forNs = 0;
            }
            case 1 -> {
                subscriber.disconnect(forNs);
                drain(node);
            }
            case 2 -> {
                mesh.any(empty.stream()).ifPresent(this::kill);
                forNs = 0;
            }
            case 3 -> {
                mesh.freeze(node, forNs);
                traffic(forNs / 2);
                ready().ifPresent(this::drain);
                forNs /= 2;
            }
            case 4 -> mesh.isolate(node, forNs);
            case 5 -> mesh.cut(node, ready().orElseThrow(), forNs);
            default -> subscriber.disconnect(forNs);
        }
        // The next move comes during the replay.
        traffic(forNs + mesh.random.nextLong(SECOND));
        subscriber.disconnect(0);
        traffic(7 * SECOND);
    }

    private void failAnyhow(SimulatedDaemon node) {
        long forNs = mesh.random.nextLong(mesh.random.nextBoolean() ? 10 * SECOND : 90 * SECOND);
        switch (mesh.random.nextInt(7)) {
            case 0 -> drain(node);
            case 1 -> kill(node);
            case 2 -> {
                drain(node);
                traffic(mesh.random.nextLong(SECOND / 3));
                mesh.any(daemons().filter(SimulatedNode::isRunning)).ifPresent(this::kill);
            }
            case 3 -> mesh.freeze(node, forNs);
            case 4 -> mesh.isolate(node, forNs);
            case 5 -> mesh.cut(node, ready().orElseThrow(), forNs);
            default -> mesh.any(subscribers.stream()).orElseThrow().disconnect(forNs);
        }
    }

    private void begin(long seed) {
        mesh = new SimulatedMesh(seed);
        for (int i = 3 + mesh.bystanders() + mesh.random.nextInt(2); i > 0; i--) {
            start();
        }
        subscribers = Stream.of("t/#", "t/0", "+/1")
                .map(filter -> new SimulatedSubscriber(mesh, filter))
                .toList();
        mesh.run(5 * SECOND, this::subscribe);
        traffic(2 * SECOND);
    }

    private void start() {
        SimulatedDaemon node = new SimulatedDaemon(mesh, meters, logBytes);
        mesh.start(node);
        empty.add(node);
    }

    private void drain(SimulatedDaemon node) {
        node.drain();
        start();
        empty.clear();
    }

    private void kill(SimulatedDaemon node) {
        mesh.end(node, false);
        empty.remove(node);
        start();
    }

    private Stream<SimulatedDaemon> daemons() {
        return mesh.nodes.stream().map(SimulatedDaemon.class::cast);
    }

    private Optional<SimulatedDaemon> ready() {
        return mesh.any(daemons().filter(SimulatedNode::isReady));
    }

    private void subscribe() {
        subscribers.forEach(subscriber -> subscriber.step(this::ready));
    }

    private void traffic(long forNs) {
        mesh.run(forNs, () -> {
            subscribe();
            for (int i = 0; i <= publishers.length / 8; i++) {
                publish(mesh.random.nextInt(publishers.length));
            }
        });
    }

    private void publish(int publisher) {
        SimulatedDaemon node = publishers[publisher];
        if (node == null || !node.isAlive || node.hasReleasedClients) {
            publishers[publisher] = ready().orElse(null);
            mesh.log("publisher " + publisher + " connects to " + publishers[publisher]);
        } else if (node.isReady()) {
            Sent sent = new Sent(topicOfPublisher.apply(publisher), publisher, confirmed.size(), mesh.nowNs);
            confirmed.put("m" + sent.serial(), sent);
            empty.remove(node);
            node.publish("m" + sent.serial(), sent.topic());
        }
    }

    private List<Sent> missing(SimulatedSubscriber subscriber) {
        Map<String, Sent> missing = new LinkedHashMap<>(confirmed);
        subscriber.received.forEach(message -> missing.remove(message.messageId()));
        return missing.values().stream()
                .filter(sent -> Topic.matches(subscriber.filter, sent.topic()))
                .toList();
    }

    /** Strictly ascending, so no message came twice. */
    private void assertOrdered(SimulatedSubscriber subscriber, Function<Envelope, Object> within) {
        Map<Object, Sent> last = new HashMap<>();
        List<String> disordered = new ArrayList<>();
        for (Envelope message : subscriber.received) {
            Sent sent = confirmed.get(message.messageId());
            Sent before = last.put(within.apply(message), sent);
            if (before != null && before.serial() >= sent.serial()) {
                disordered.add(sent + " after " + before);
            }
        }
        assertThat(subscriber.received).isNotEmpty();
        assertThat(disordered).as(() -> story(subscriber)).isEmpty();
    }

    private String story(SimulatedSubscriber subscriber) {
        return subscriber.filter + " after " + String.join("; ", mesh.events);
    }
}
