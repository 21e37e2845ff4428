package io.nexusd.scale;

import io.nexusd.model.Endpoint;
import io.nexusd.proto.sidecar.PublishRequest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final int CONNECTING_AT_A_TIME = 100;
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
        return new MeshProbe(
                applications,
                Applications.await(
                        "connecting",
                        applications.forEach(
                                daemons.size(), CONNECTING_AT_A_TIME, i -> applications.connect(daemons.get(i)))));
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
                if (!Applications.await("asking", applications.seesAlive(next, daemons.size() - 1))) {
                    return false;
                }
                missing.remove(0);
            }
            return true;
        });
    }

    /** Returns the times until all daemons know new filters, sorted. The daemons are queried in turn without a pause. */
    List<Double> spreadMs() {
        List<Double> tookMs = new ArrayList<>();
        for (int round = -WARM_UP_ROUNDS; round < SPREAD_ROUNDS; round++) {
            String filter = "scale/spread/" + round;
            Applications.Connection subscriber = connections.get(Math.floorMod(round, connections.size()));
            Applications.await("subscribing", applications.subscribe(subscriber, List.of(filter), false, events -> {}));
            long startedNs = System.nanoTime();
            Future<Void> known = Future.succeededFuture();
            for (Applications.Connection connection : connections) {
                if (connection != subscriber) {
                    known = known.compose(v -> applications.untilWanted(connection, filter));
                }
            }
            Applications.await("the spread of a filter", known);
            if (round >= 0) {
                tookMs.add(Waiting.secondsSince(startedNs) * 1000);
            }
        }
        tookMs.sort(null);
        return tookMs;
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
        return Waiting.secondsSince(startedNs) * 1000;
    }

    private void subscribeAll() {
        if (!received.isEmpty()) {
            return;
        }
        connections.forEach(connection -> received.add(new Received()));
        Applications.await(
                "subscribing",
                applications.forEach(
                        connections.size(),
                        CONNECTING_AT_A_TIME,
                        i -> applications.subscribe(connections.get(i), List.of(TOPIC), false, received.get(i)::take)));
    }

    /** Waits until the messages of each given daemon reach all of them. These messages have no number and are not counted. */
    private void awaitReach(List<Integer> daemons) {
        List<Integer> missing = new ArrayList<>(daemons);
        Waiting.until("everybody knowing everybody's filter", () -> {
            while (!missing.isEmpty()) {
                Applications.Connection next = connections.get(missing.get(0));
                if (Applications.await("publishing", applications.publish(next, TOPIC)) != daemons.size()) {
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
        List<Integer> reached = Applications.await(
                "publishing",
                applications.forEach(
                        publishers.size(),
                        CONNECTING_AT_A_TIME,
                        i -> applications.publish(
                                connections.get(publishers.get(i)),
                                PublishRequest.newBuilder()
                                        .setTopic(TOPIC)
                                        .setPayload(Received.payload(first + i, Integer.BYTES))
                                        .build())));
        reached.forEach(count -> check("reached by a message", count, receivers.size()));
        Applications.await(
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
