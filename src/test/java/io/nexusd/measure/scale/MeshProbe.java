package io.nexusd.measure.scale;

import io.nexusd.measure.Median;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An application at each daemon of a mesh, which checks membership, the spread of interest, and the delivery of messages exactly
 * once. Used by one thread.
 */
final class MeshProbe {
    private static final int SPREAD_ROUNDS = 20;
    /** The number of warm-up rounds. */
    private static final int WARM_UP_ROUNDS = 10;

    private static final String TOPIC = "scale/cross";

    private final Applications applications;
    private final List<Applications.Connection> connections;
    /** The messages of each subscriber, empty until they subscribe. */
    private final List<Received> received = new ArrayList<>();
    /** The number of messages that each subscriber should have. */
    private final int[] expected;

    /** The number of messages that each subscriber has missed in a partition. */
    private final int[] missed;

    private int nextNumber;

    private MeshProbe(Applications applications, List<Applications.Connection> connections) {
        this.applications = applications;
        this.connections = connections;
        expected = new int[connections.size()];
        missed = new int[connections.size()];
    }

    static MeshProbe connect(Applications applications, List<Endpoint> daemons) {
        return new MeshProbe(applications, applications.connectAll(daemons.size(), daemons::get));
    }

    /** Waits until each daemon considers all others alive. */
    void awaitAllAlive() {
        awaitAlive(everybody());
    }

    /**
     * Waits until each of the given daemons knows exactly the others of them, all alive. A daemon is not queried again after that.
     */
    void awaitAlive(List<Integer> daemons) {
        List<Integer> missing = new ArrayList<>(daemons);
        Waiting.until("a mesh of " + daemons.size(), () -> {
            while (!missing.isEmpty()) {
                Applications.Connection next = connections.get(missing.get(0));
                if (!Waiting.await("asking", applications.seesAlive(next, daemons.size() - 1))) {
                    return false;
                }
                missing.remove(0);
            }
            return true;
        });
    }

    /** Returns the median and the longest time until all daemons know a new filter. The daemons are queried in turn without a pause. */
    List<Double> spreadMs() {
        List<Double> tookMs = new ArrayList<>();
        for (int round = -WARM_UP_ROUNDS; round < SPREAD_ROUNDS; round++) {
            String filter = "scale/spread/" + round;
            Applications.Connection subscriber = connections.get(Math.floorMod(round, connections.size()));
            Waiting.await("subscribing", applications.subscribe(subscriber, List.of(filter), false, events -> {}));
            long startedNs = System.nanoTime();
            Future<Void> known = Future.succeededFuture();
            for (Applications.Connection connection : connections) {
                if (connection != subscriber) {
                    known = known.compose(v -> applications.untilWanted(connection, filter));
                }
            }
            Waiting.await("the spread of a filter", known);
            if (round >= 0) {
                tookMs.add(Waiting.millisSince(startedNs));
            }
        }
        return List.of(Median.of(tookMs, ms -> ms), Collections.max(tookMs));
    }

    /** Checks that a message of each daemon, and each that a partition has held back, is delivered exactly once at each daemon. */
    void assertMessagesCross() {
        Arrays.setAll(expected, i -> expected[i] + missed[i]);
        Arrays.fill(missed, 0);
        assertMessagesCross(everybody());
    }

    /** Checks that a message of each given daemon is delivered exactly once at each of them, and to no other. */
    void assertMessagesCross(List<Integer> daemons) {
        subscribeAll();
        awaitReach(daemons);
        publish(daemons, daemons);
    }

    /** Returns the time until all subscribers have received a message of one daemon. */
    double toAllMs(int publisher) {
        long startedNs = System.nanoTime();
        publish(List.of(publisher), everybody());
        return Waiting.millisSince(startedNs);
    }

    private void subscribeAll() {
        if (!received.isEmpty()) {
            return;
        }
        connections.forEach(connection -> received.add(new Received()));
        Waiting.await(
                "subscribing",
                applications.forEach(
                        connections.size(),
                        Applications.AT_A_TIME,
                        i -> applications.subscribe(connections.get(i), List.of(TOPIC), false, received.get(i)::take)));
    }

    /** Waits until the messages of each given daemon reach all of them. These messages have no number and are not counted. */
    private void awaitReach(List<Integer> daemons) {
        List<Integer> missing = new ArrayList<>(daemons);
        Waiting.until("everybody knowing everybody's filter", () -> {
            while (!missing.isEmpty()) {
                Applications.Connection next = connections.get(missing.get(0));
                if (Waiting.await("publishing", applications.publish(next, TOPIC)) != daemons.size()) {
                    return false;
                }
                missing.remove(0);
            }
            return true;
        });
    }

    private void publish(List<Integer> publishers, List<Integer> receivers) {
        for (int receiver : everybody()) {
            (receivers.contains(receiver) ? expected : missed)[receiver] += publishers.size();
        }
        int first = nextNumber;
        nextNumber += publishers.size();
        List<Integer> reached = Waiting.await(
                "publishing",
                applications.forEach(
                        publishers.size(),
                        Applications.AT_A_TIME,
                        i -> applications.publish(
                                connections.get(publishers.get(i)),
                                Received.request(TOPIC, first + i, Integer.BYTES))));
        reached.forEach(count -> check("reached by a message", count, receivers.size()));
        Waiting.await(
                "delivery",
                applications.until(() -> IntStream.range(0, expected.length)
                        .allMatch(i -> received.get(i).count() >= expected[i])));
        for (int i = 0; i < expected.length; i++) {
            check("messages at daemon " + i, received.get(i).count(), expected[i]);
        }
    }

    private static void check(String what, long actual, long wanted) {
        if (actual != wanted) {
            throw new IllegalStateException(what + ": " + actual + ", not " + wanted);
        }
    }

    private List<Integer> everybody() {
        return IntStream.range(0, connections.size()).boxed().toList();
    }
}
