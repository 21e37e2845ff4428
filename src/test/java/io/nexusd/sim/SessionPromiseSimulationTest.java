package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rule of stored sessions: while one server at a time fails, loses its disk or has a disk that lies, a durable subscription and an MQTT session
 * get every confirmed message. Their backlogs lie in pages, and follow clients that come and go. Odd seeds have a sidecar.
 */
@Simulated
@LongRun
class SessionPromiseSimulationTest {

    private static final String PADDING = " ".repeat(20_000);
    private static final int FAULTS = 4;
    private static final List<Duration> PAUSES =
            List.of(Duration.ZERO, ofMillis(300), ofSeconds(3), ofSeconds(20), ofSeconds(70));
    private static final List<DiskLie> LIES =
            List.of(DiskLie.SNAPSHOT, DiskLie.CUT_LOG, DiskLie.BACKUP, DiskLie.SLOW_SYNC);

    private final Set<String> confirmed = new LinkedHashSet<>();
    private Random random;
    private Simulation sim;
    private Visits visits;
    private List<SimNode> servers;
    private int published;

    static LongStream seeds() {
        // With the last seed, an outdated copy has the messages of pages that the present copy awaits.
        return System.getProperty("nexusd.seed") == null
                ? LongStream.concat(Seeds.of(3), LongStream.of(21)).distinct()
                : Seeds.of(1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldDeliverEveryConfirmedMessage(long seed) {
        start(seed, 2 + Seeds.random(seed).nextInt(2), (int) (seed % 2));
        for (int round = 0; round < FAULTS; round++) {
            publish(any(sim.nodes()), random.nextInt(120));
            if (random.nextInt(3) == 0) {
                visits.come(random.nextInt(sim.nodes().size()));
                sim.run(ofMillis(random.nextInt(300)));
                visits.end();
            }
            awaitTwoDisks();
            SimNode victim = any(servers);
            Optional<Fault> lasting = disturb(victim);
            publish(
                    any(servers.stream()
                            .filter(server -> !server.equals(victim))
                            .toList()),
                    random.nextInt(10));
            sim.run(any(PAUSES));
            lasting.ifPresent(Fault::end);
            if (!victim.isUp()) {
                victim.start();
            }
            sim.awaitMesh().run(any(PAUSES));
        }

        assertAllArrive();
    }

    @ParameterizedTest(name = "after {0} ms")
    @ValueSource(ints = {0, 1500})
    void shouldKeepTheMirrorOfAServerThatReturnsWithAnEarlierSnapshot(int awayMs) {
        start(2, 2, 0);
        sim.node(1).disk().setLatency(ofMillis(100));
        long snapshotNs = sim.world.nowNs();
        publish(sim.node(0), 300);

        sim.node(0).rewindDisk(snapshotNs);
        sim.run(ofMillis(awayMs));
        sim.up(0).awaitMesh();

        assertAllArrive();
    }

    private void start(long seed, int serverCount, int sidecars) {
        random = Seeds.random(seed);
        sim = new Simulation(seed, serverCount + sidecars)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .memory(24 << 20);
        servers = sim.nodes().subList(0, serverCount);
        for (SimNode server : servers) {
            server.set("data.dir", "data").disk().keepHistory();
            server.disk().setLatency(ofMillis(1 + random.nextInt(30)));
        }
        sim.nodes().stream().skip(serverCount).forEach(node -> node.set("node.role", "sidecar"));
        visits = new Visits(sim.up()).come(0).leave();
    }

    /** The promise covers the loss of one disk of two. */
    private void awaitTwoDisks() {
        sim.run(ofSeconds(2));
        sim.await(
                "the mirrors",
                ofMinutes(2),
                () -> servers.stream().allMatch(server -> server.metric("nexusd_sessions_single_disk") == 0));
    }

    private Optional<Fault> disturb(SimNode victim) {
        switch (random.nextInt(10)) {
            case 0 -> victim.stop();
            case 1 -> victim.kill();
            case 2 -> victim.vanish();
            case 3 -> victim.loseDisk();
            case 4 -> {
                return Optional.of(victim.pause());
            }
            case 5 -> {
                return Optional.of(sim.isolate(sim.nodes().indexOf(victim)));
            }
            default -> {
                return any(LIES).inject(sim, victim, new SplittableRandom(random.nextLong()));
            }
        }
        return Optional.empty();
    }

    private void publish(SimNode node, int count) {
        GrpcClient client = sim.grpc(node);
        for (int i = 0; i < count; i++) {
            String number = String.valueOf(published++);
            try {
                assertThat(client.publish("t/a", number + PADDING).getSuccess()).isTrue();
                confirmed.add(number);
            } catch (StatusRuntimeException e) {
                assertThat(e.getStatus().getCode()).isIn(Status.Code.UNAVAILABLE, Status.Code.RESOURCE_EXHAUSTED);
            }
        }
        sim.note("published " + published + " through " + node);
        client.kill();
    }

    private void assertAllArrive() {
        visits.come(random.nextInt(sim.nodes().size()));
        sim.run(ofSeconds(90));
        visits.end();

        assertThat(missingIn(visits.ofName))
                .as("lost by the durable subscription")
                .isEmpty();
        assertThat(missingIn(visits.ofDevice)).as("lost by the MQTT session").isEmpty();
    }

    private String missingIn(List<String> payloads) {
        Set<String> received = payloads.stream().map(String::trim).collect(Collectors.toSet());
        return confirmed.stream().filter(number -> !received.contains(number)).collect(Collectors.joining(" "));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
