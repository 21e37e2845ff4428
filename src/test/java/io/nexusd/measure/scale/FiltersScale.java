package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.transport.grpc.ClientCall;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One application with many topic filters at one of two nodes: memory, time until both nodes know the filters, cost of another
 * filter, and throughput.
 */
final class FiltersScale {
    /** The default limit of filters in a subscription. */
    private static final int FILTERS_PER_SUBSCRIPTION = 1000;

    private static final int SUBSCRIBING_AT_A_TIME = 4;
    private static final int SPREAD_ROUNDS = 5;
    private static final int WARM_UP_MESSAGES = 20_000;
    private static final int PAYLOAD_BYTES = 256;

    private final int messages;
    private final Table table = new Table(
            "Topic filters at one node of two",
            "filters",
            "heap, bytes per filter: own node",
            "at the peer",
            "resident MiB: own node",
            "at the peer",
            "ms to subscribe",
            "ms until the peer knows",
            "ms until the peer knows one more",
            "messages/s on one topic",
            "on all topics in turn",
            "from the peer, all topics");

    /** Runs the measurement with the given number of messages for each rate. */
    FiltersScale(int messages) {
        this.messages = messages;
    }

    Table run(List<Integer> counts) {
        counts.forEach(this::measure);
        return table;
    }

    private void measure(int count) {
        try (Fleet fleet = Fleet.of(
                        "filters",
                        2,
                        daemon -> daemon.environment("NEXUSD_LOG_LEVEL", "WARN").javaOptions("-Xmx2g"));
                Applications applications = new Applications()) {
            new Run(count, fleet.awaitMesh(), applications).measure();
        }
    }

    /** Measures one number of filters with two new daemons. */
    private final class Run {
        private final int count;
        private final TestDaemon own;
        private final TestDaemon peer;
        private final Applications applications;
        private final Applications.Connection atOwn;
        private final Applications.Connection atPeer;
        private final Received received = new Received();

        Run(int count, Fleet fleet, Applications applications) {
            this.count = count;
            own = fleet.node(0);
            peer = fleet.node(1);
            this.applications = applications;
            atOwn = applications.connected(fleet.endpoints().get(0));
            atPeer = applications.connected(fleet.endpoints().get(1));
        }

        void measure() {
            // Load all classes first, so that they are not attributed to the filters.
            Waiting.await(
                    "a first subscription",
                    applications.subscribe(atOwn, List.of("scale/first"), true, received::take));
            Waiting.await("the peer's knowledge", applications.untilWanted(atPeer, "scale/first"));
            rateOf(atPeer, List.of("scale/first"), WARM_UP_MESSAGES);
            own.heapAfterCollection();
            peer.heapAfterCollection();
            long ownBefore = own.heapAfterCollection();
            long peerBefore = peer.heapAfterCollection();
            long startedNs = System.nanoTime();
            int subscriptions = (count + FILTERS_PER_SUBSCRIPTION - 1) / FILTERS_PER_SUBSCRIPTION;
            Waiting.await("subscribing", applications.forEach(subscriptions, SUBSCRIBING_AT_A_TIME, this::subscribe));
            double subscribedMs = Waiting.millisSince(startedNs);
            Waiting.await("the peer's knowledge", applications.untilWanted(atPeer, topic(count - 1)));
            double knownMs = Waiting.millisSince(startedNs);
            long ownHeap = (own.heapAfterCollection() - ownBefore) / count;
            long peerHeap = (peer.heapAfterCollection() - peerBefore) / count;
            double ownMib = residentMib(own);
            double peerMib = residentMib(peer);
            double oneMoreMs = untilOneMoreIsKnown();
            // Each message has one subscription. The first rounds are a warm-up for the compilers.
            rate(atOwn, count, messages);
            double oneTopic = rate(atOwn, 1, messages);
            double allTopics = rate(atOwn, count, Math.max(count, messages));
            double fromPeer = rate(atPeer, count, Math.max(count, messages));
            table.row(
                    count,
                    ownHeap,
                    peerHeap,
                    ownMib,
                    peerMib,
                    subscribedMs,
                    knownMs,
                    oneMoreMs,
                    oneTopic,
                    allTopics,
                    fromPeer);
        }

        private Future<ClientCall> subscribe(int index) {
            List<String> filters = new ArrayList<>();
            int end = Math.min(count, (index + 1) * FILTERS_PER_SUBSCRIPTION);
            for (int i = index * FILTERS_PER_SUBSCRIPTION; i < end; i++) {
                filters.add(topic(i));
            }
            return applications.subscribe(atOwn, filters, true, received::take);
        }

        private double untilOneMoreIsKnown() {
            List<Double> tookMs = new ArrayList<>();
            for (int round = 0; round < SPREAD_ROUNDS; round++) {
                String filter = "scale/more/" + round;
                long startedNs = System.nanoTime();
                Waiting.await(
                        "subscribing once more", applications.subscribe(atOwn, List.of(filter), true, received::take));
                Waiting.await("the peer's knowledge", applications.untilWanted(atPeer, filter));
                tookMs.add(Waiting.millisSince(startedNs));
            }
            return Median.of(tookMs, ms -> ms);
        }

        /** Returns the messages per second; fails if a message is lost or duplicated. */
        private double rate(Applications.Connection at, int topics, int total) {
            return rateOf(
                    at, IntStream.range(0, topics).mapToObj(FiltersScale::topic).toList(), total);
        }

        private double rateOf(Applications.Connection at, List<String> topics, int total) {
            received.reset();

            double seconds = Feed.run(
                    applications,
                    at,
                    total,
                    1,
                    number -> Received.request(topics.get(number % topics.size()), number, PAYLOAD_BYTES),
                    received::count);
            if (received.count() != total) {
                throw new IllegalStateException("published " + total + ", received " + received.count());
            }
            return total / seconds;
        }
    }

    private static String topic(int number) {
        return "scale/device-" + number + "/temperature";
    }

    private static double residentMib(TestDaemon daemon) {
        return new Usage(daemon.pid()).residentBytes() / Usage.MIB;
    }
}
