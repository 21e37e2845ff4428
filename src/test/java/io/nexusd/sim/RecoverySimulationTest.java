package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Rounds;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The promise of delivery, one failure at a time: within its limits nothing is lost, and no gap is reported. */
@Simulated
@LongRun
class RecoverySimulationTest {
    private Simulation sim;
    private Random random;
    private List<Subscriber> subscribers;

    static LongStream seeds() {
        return Seeds.of(Rounds.of(4));
    }

    /** Every fourth mesh is sparse. Publishers use the first two nodes while they can. */
    private void begin(long seed, Duration interval) {
        random = Seeds.random(seed);
        sim = seed % 4 == 0
                ? new Simulation(seed, 7).set("mesh.full-mesh-limit", 2).up()
                : new Simulation(seed, 4).up();
        subscribers = Stream.of("t/#", "t/0", "+/1")
                .map(filter -> sim.subscriber(filter, from(random.nextInt(4))))
                .toList();
        for (int i = 0; i < 2; i++) {
            sim.publisher(from(i)).every(interval, "t/" + i).every(interval.multipliedBy(3), "t/2");
        }
        sim.run(ofSeconds(2));
    }

    private int[] from(int first) {
        return IntStream.range(0, sim.nodes().size())
                .map(i -> (first + i) % sim.nodes().size())
                .toArray();
    }

    private SimNode any() {
        List<SimNode> running = sim.nodes().stream()
                .filter(node -> node.isUp() && !node.isDraining() && !node.isPaused())
                .toList();
        return running.get(random.nextInt(running.size()));
    }

    private void restart() {
        sim.await("the end of the drains", () -> sim.nodes().stream().noneMatch(SimNode::isDraining));
        sim.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
    }

    private void checkWithoutAGap() {
        sim.checkNothingLost();
        assertThat(subscribers).allSatisfy(subscriber -> {
            assertThat(subscriber.gaps()).isEmpty();
            assertThat(subscriber.messages()).isNotEmpty();
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDeliverOnceAndInOrderWithoutAGapWithinThePromise(long seed) {
        begin(seed, ofMillis(300));
        for (int i = 0; i < 6; i++) {
            Application subscriber =
                    subscribers.get(random.nextInt(subscribers.size())).application();
            failWithinThePromise(subscriber, ofMillis(random.nextInt(25_000)));
            restart();
            // The next move comes during the replay.
            sim.run(ofMillis(random.nextInt(1000)));
            subscriber.breakConnection();
            sim.awaitMesh().run(ofSeconds(7));
        }
        checkWithoutAGap();
    }

    private void failWithinThePromise(Application subscriber, Duration time) {
        switch (random.nextInt(6)) {
            case 0 -> {
                any().drain();
                sim.run(ofMillis(random.nextInt(300)));
                any().drain();
            }
            case 1 -> {
                Fault away = subscriber.pause();
                subscriber.breakConnection();
                any().drain();
                away.last(time);
            }
            case 2 -> {
                Fault frozen = any().pause();
                sim.run(time.dividedBy(2));
                any().drain();
                frozen.last(time.dividedBy(2));
            }
            case 3 -> sim.isolate(sim.nodes().indexOf(any())).last(time);
            case 4 -> sim.cutOneWay(List.of(any()), List.of(any())).last(time);
            default -> {
                Fault away = subscriber.pause();
                subscriber.breakConnection();
                away.last(time);
            }
        }
    }

    @Test
    void shouldReportNoGapWhenANodeThatHasPublishedNothingIsKilled() {
        sim = new Simulation(1, 3).up();
        subscribers = List.of(sim.subscriber("t", 2, 1), sim.subscriber("#", 1));
        sim.publisher(0).every(ofMillis(20), "t");
        sim.run(ofSeconds(1));

        sim.node(2).kill();
        sim.run(ofSeconds(10));

        checkWithoutAGap();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldReportWhatASmallLogHasEvicted(long seed) {
        sim = new Simulation(seed, 3).set("history.log-bytes", 10_000).up();
        Subscriber subscriber = sim.subscriber("t/#", 0, 1);
        sim.publisher(2).every(ofMillis(20), "t/a").every(ofMillis(500), "t/b");
        sim.run(ofSeconds(1));

        (seed % 2 == 0 ? sim.isolate(2) : sim.node(0).pause()).last(ofSeconds(8));
        sim.isolate(2).last(ofSeconds(10));

        sim.check();
        assertThat(subscriber.gaps()).isNotEmpty();
        assertThat(subscriber.gaps()).map(SubscriptionEvent.Gap.class::cast).allSatisfy(gap -> {
            assertThat(gap.reason()).isEqualTo("evicted");
            assertThat(gap.sourceNode()).isEqualTo(sim.node(2).id());
            assertThat(Duration.between(gap.from().orElseThrow(), gap.until().orElseThrow()))
                    .isBetween(ofSeconds(1), ofSeconds(25));
        });
    }

    @Test
    void shouldReportNoGapWhenEveryStreamIsShortForLongerThanOriginsAreRemembered() {
        begin(1, ofSeconds(5));
        for (int i = 0; i < 48; i++) {
            sim.node(i % 4).stop().start();
            sim.run(ofSeconds(14));
            subscribers.forEach(subscriber -> subscriber.application().breakConnection());
        }
        checkWithoutAGap();
    }

    /** The messages still wait for the link to the subscriber's new node, and arrive after their origin has left its position. */
    @Test
    void shouldRepeatNothingThatASubscriberGotFromANodeThatThenFrozeForLong() {
        sim = new Simulation(1, 2).up();
        Subscriber moving = sim.subscriber("t", 0, 1);
        sim.subscriber("t", 1);
        Fault cut = sim.cutOneWay(sim.select(0), sim.select(1));
        Publisher publisher = sim.publisher(0).publish("t", 9);
        sim.run(ofSeconds(6));

        Fault frozen = sim.node(0).pause();
        cut.endAfter(ofSeconds(5));
        frozen.last(ofSeconds(80));

        sim.check();
        assertThat(moving.messages()).isEqualTo(publisher.publications());
    }

    /** The returning node routes by the interest from before its freeze, and its greeting cannot name the topic yet. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDeliverANewTopicOfAReturningNodeToASubscriberThatBeganMeanwhile(long seed) {
        sim = seed % 4 == 0
                ? new Simulation(seed, 7).set("mesh.full-mesh-limit", 2).up()
                : new Simulation(seed, 3).up();
        random = Seeds.random(seed);
        Publisher publisher = sim.publisher(0);
        for (int round = 0; round < 5; round++) {
            Fault frozen = sim.node(0).pause();
            sim.run(ofSeconds(7));
            Subscriber late = sim.subscriber("new/" + round, 1 + round % 2);
            frozen.last(ofSeconds(1));
            sim.run(ofNanos(random.nextInt(1 << (18 + 2 * round))));
            publisher.publish("new/" + round, 1);
            sim.await("the message", ofSeconds(15), () -> late.messages().size() == 1);
            sim.awaitMesh();
        }
        sim.checkNothingLost();
    }

    /** Each topic has two publishers and two subscribers. {@code -Dnexusd.nodes} sets the size of the mesh. */
    @Test
    void shouldLoseNothingAndKeepFewLinksWhileAQuarterOfALargeMeshIsReplacedAtATime() {
        int size = Integer.getInteger("nexusd.nodes", 16);
        int topics = size / 8;
        sim = new Simulation(Long.getLong("nexusd.seed", 1), size)
                .set("mesh.full-mesh-limit", 8)
                .up();
        random = Seeds.random(1);
        subscribers = IntStream.range(0, 2 * topics)
                .mapToObj(i -> sim.subscriber((i < topics ? "t/" : "+/") + i % topics, spread(size)))
                .toList();
        IntStream.range(0, 2 * topics)
                .forEach(i -> sim.publisher(spread(size)).every(ofMillis(200), "t/" + i % topics));

        for (int quarter = 0; quarter < 4; quarter++) {
            sim.run(ofSeconds(2));
            sim.nodes().subList(quarter * size / 4, (quarter + 1) * size / 4).forEach(SimNode::drain);
            restart();
            sim.awaitMesh();
        }
        checkWithoutAGap();
        sim.run(ofSeconds(15));

        assertThat(sim.nodes().stream()
                        .mapToDouble(node -> node.metric("nexusd_mesh_links"))
                        .sum())
                .isLessThanOrEqualTo(8.0 * size);
    }

    /** Two nodes of different quarters. */
    private int[] spread(int size) {
        int first = random.nextInt(size);
        return new int[] {first, (first + size / 2) % size};
    }
}
