package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.Presence;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rule that a map which says that it is live has every change that was confirmed 30 s ago. It is checked in each second of long faults. Node 0
 * takes the changes and has no fault. The other nodes are two servers and a sidecar, and each node has a map that cannot move.
 */
@Simulated
@LongRun
class LiveMapSimulationTest {
    private static final Duration MAX_AGE = ofSeconds(30);
    private static final String FLAG = "state/flag";
    private static final int SIDECAR = 3;
    private static final int SEEDS = 3;

    /** A node then remembers fewer departures than one fault has. */
    private static final int BOUND_DIVISOR = 512;

    private final TreeMap<Duration, Integer> confirmedFlags = new TreeMap<>();
    private final Map<String, Duration> announcedAt = new TreeMap<>();
    private final Map<String, Duration> withdrawnAt = new TreeMap<>();
    private final Map<String, Presence> held = new TreeMap<>();

    /** A server that is cut off cannot tell that from the end of its peers, so the rule leaves its map out until these times. */
    private final Map<Integer, Duration> excusedUntil = new HashMap<>();

    private final List<Watcher> watchers = new ArrayList<>();
    private Simulation sim;
    private Application writer;
    private Random random;
    private int changes;

    static LongStream seeds() {
        return Seeds.of(SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldBeRightWheneverItSaysThatItIsLive(long seed) {
        random = Seeds.random(seed);
        sim = new Simulation(seed, SIDECAR + 1).scaleDown(BOUND_DIVISOR);
        sim.node(SIDECAR).set("node.role", "sidecar");
        writer = sim.up().application(0);
        IntStream.rangeClosed(0, SIDECAR).forEach(node -> watchers.add(new Watcher(sim, "state/#", node)));
        changeAndCheck(20);

        lasting(sim.isolate(SIDECAR), 45);
        lasting(sim.node(1).pause(), 45);
        for (int i = 0; i < 3; i++) {
            anyFault(1 + random.nextInt(SIDECAR), 2 + random.nextInt(50));
        }
        changeAndCheck((int) MAX_AGE.toSeconds() + 1);

        assertThat(watchers).allMatch(Watcher::isLive);
        assertThat(watchers.get(0).news()).as("the changes at the healthy node").doesNotHaveDuplicates();
    }

    private void anyFault(int node, int seconds) {
        switch (random.nextInt(3)) {
            case 0 -> lasting(sim.node(node).pause(), seconds);
            case 1 -> {
                if (node != SIDECAR) {
                    excusedUntil.put(node, sim.now().plusSeconds(seconds).plus(MAX_AGE));
                }
                lasting(sim.isolate(node), seconds);
            }
            default -> {
                sim.node(node).vanish();
                changeAndCheck(seconds);
                sim.node(node).start();
                changeAndCheck(5);
            }
        }
    }

    private void lasting(Fault fault, int seconds) {
        changeAndCheck(seconds);
        fault.end();
        changeAndCheck(5 + random.nextInt(10));
    }

    private void changeAndCheck(int seconds) {
        for (int i = 0; i < seconds; i++) {
            change(++changes);
            sim.run(ofSeconds(1));
            IntStream.rangeClosed(0, SIDECAR)
                    .filter(node -> watchers.get(node).isLive())
                    .filter(node -> sim.now().compareTo(excusedUntil.getOrDefault(node, Duration.ZERO)) > 0)
                    .forEach(this::check);
        }
    }

    private void change(int number) {
        String topic = "state/instances/" + number;
        writer.call(client -> client.publishAsync(
                        Message.of(FLAG, String.valueOf(number)).retained())
                .thenRun(() -> confirmedFlags.put(sim.now(), number)));
        writer.call(client -> client.announceAsync(Message.of(topic, "up")).thenAccept(presence -> {
            announcedAt.put(topic, sim.now());
            held.put(topic, presence);
        }));
        if (held.size() > 15) {
            String leaving = List.copyOf(held.keySet()).get(random.nextInt(held.size()));
            announcedAt.remove(leaving);
            writer.call(
                    client -> held.remove(leaving).withdrawAsync().thenRun(() -> withdrawnAt.put(leaving, sim.now())));
        }
    }

    private void check(int node) {
        Duration due = sim.now().minus(MAX_AGE);
        Map<String, String> map = watchers.get(node).texts();
        String what = "the live map of " + sim.node(node) + " at " + sim.now();
        Map.Entry<Duration, Integer> flag = confirmedFlags.floorEntry(due);
        assertThat(Integer.parseInt(map.getOrDefault(FLAG, "0")))
                .as(what)
                .isGreaterThanOrEqualTo(flag == null ? 0 : flag.getValue());
        assertThat(before(due, announcedAt)).as(what).allMatch(map::containsKey);
        assertThat(before(due, withdrawnAt)).as(what).noneMatch(map::containsKey);
    }

    private static List<String> before(Duration due, Map<String, Duration> times) {
        return times.keySet().stream()
                .filter(topic -> times.get(topic).compareTo(due) <= 0)
                .toList();
    }
}
