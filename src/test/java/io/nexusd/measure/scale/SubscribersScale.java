package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.nexusd.transport.grpc.ClientCall;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Many subscribers of one topic at one daemon, on few and on many connections. */
final class SubscribersScale {
    private static final int PAYLOAD_BYTES = 256;
    private static final String TOPIC = "scale/everybody";

    private final int deliveries;
    private final Table table = new Table(
            "Subscribers of one topic at one daemon, 256 bytes",
            "subscribers",
            "connections",
            "events",
            "deliveries/s",
            "daemon's CPU, µs per delivery",
            "heap, kB per subscriber",
            "resident, kB per subscriber");

    /** Runs the measurement with about the given number of deliveries each. */
    SubscribersScale(int deliveries) {
        this.deliveries = deliveries;
    }

    Table run(int subscribers, List<Integer> connections) {
        for (int count : connections) {
            measure(subscribers, count, false);
            measure(subscribers, count, true);
        }
        return table;
    }

    private void measure(int subscribers, int connectionCount, boolean batches) {
        try (Fleet fleet = Fleet.of(
                        "subscribers",
                        1,
                        daemon -> daemon.environment("NEXUSD_LOG_LEVEL", "WARN").javaOptions("-Xmx2g"));
                Applications applications = new Applications()) {
            Endpoint daemon = fleet.awaitMesh().endpoints().get(0);
            Applications.Connection publisher = applications.connected(daemon);
            Waiting.await("a first publish", applications.publish(publisher, TOPIC));
            fleet.heapAfterCollection();
            long heapBefore = fleet.heapAfterCollection();
            Usage usage = new Usage(fleet.pids());
            List<Applications.Connection> connections = applications.connectAll(connectionCount, i -> daemon);
            Counts counts = new Counts(subscribers, batches);
            Waiting.await(
                    "subscribing",
                    applications.forEach(
                            subscribers,
                            Applications.AT_A_TIME,
                            i -> counts.subscribe(applications, connections.get(i % connectionCount), i)));
            double heapKb = (fleet.heapAfterCollection() - heapBefore) / 1000.0 / subscribers;
            double residentKb = usage.residentGrowthBytes() / 1000.0 / subscribers;
            int messages = Math.max(10, deliveries / subscribers);
            publish(applications, publisher, counts, messages);
            usage = new Usage(fleet.pids());
            double seconds = publish(applications, publisher, counts, messages);
            double cpuSeconds = usage.cpuSeconds();
            double delivered = (double) messages * subscribers;
            table.row(
                    subscribers,
                    connectionCount,
                    batches ? "batches" : "single",
                    delivered / seconds,
                    cpuSeconds * 1e6 / delivered,
                    heapKb,
                    residentKb);
        }
    }

    private static double publish(
            Applications applications, Applications.Connection publisher, Counts counts, int messages) {
        counts.reset();
        double seconds = Feed.run(
                applications,
                publisher,
                messages,
                counts.singles.length,
                number -> Received.request(TOPIC, number, PAYLOAD_BYTES),
                counts::ofTheLast);
        counts.check(messages);
        return seconds;
    }

    /**
     * The number of messages of each subscriber. Single events are counted without being decoded, because of their large number.
     */
    private static final class Counts {
        private final boolean batches;
        private final long[] singles;
        private final List<Received> received = new ArrayList<>();

        Counts(int subscribers, boolean batches) {
            this.batches = batches;
            singles = new long[subscribers];
            for (int i = 0; i < subscribers; i++) {
                received.add(new Received());
            }
        }

        Future<ClientCall> subscribe(Applications applications, Applications.Connection connection, int index) {
            return applications.subscribe(connection, List.of(TOPIC), batches, events -> {
                if (batches) {
                    received.get(index).take(events);
                } else {
                    singles[index] += events.size();
                }
            });
        }

        long of(int index) {
            return batches ? received.get(index).count() : singles[index];
        }

        /** Returns the number of messages of the slowest subscriber. */
        long ofTheLast() {
            long least = Long.MAX_VALUE;
            for (int i = 0; i < singles.length; i++) {
                least = Math.min(least, of(i));
            }
            return least;
        }

        void check(long messages) {
            for (int i = 0; i < singles.length; i++) {
                if (of(i) != messages) {
                    throw new IllegalStateException(
                            "published " + messages + ", subscriber " + i + " received " + of(i));
                }
            }
        }

        void reset() {
            Arrays.fill(singles, 0);
            received.forEach(Received::reset);
        }
    }
}
