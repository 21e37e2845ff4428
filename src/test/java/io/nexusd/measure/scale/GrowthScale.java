package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.CpuTicks;
import io.nexusd.testkit.Pause;
import io.nexusd.testkit.TestDaemon;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a daemon the same work, one message for one subscriber, with more and more topics, subscriptions and connections. Each row has a
 * new daemon, and the messages go to all topics in turn.
 */
final class GrowthScale {
    private static final int PAYLOAD_BYTES = 256;
    private static final int WARM_UP_ROUNDS = 2;

    private final int messages;
    private final int idleSeconds;
    private final Table table = new Table(
            "Growth",
            "topics",
            "subscriptions",
            "connections",
            "CPU, µs per message",
            "µs per subscribe",
            "idle CPU, % of a core",
            "heap MB before messages",
            "after them",
            "resident MB");

    /** Measures with the given number of messages, after twice as many. */
    GrowthScale(int messages, int idleSeconds) {
        this.messages = messages;
        this.idleSeconds = idleSeconds;
    }

    /** Measures each number of topics with one subscription for all, and with one for each on each number of connections. */
    Table run(List<Integer> topicCounts, List<Integer> connectionCounts) {
        topicCounts.forEach(topics -> measure(topics, 1, 1));
        for (int connections : connectionCounts) {
            topicCounts.forEach(topics -> measure(topics, topics, Math.min(topics, connections)));
        }
        return table;
    }

    private void measure(int topics, int subscriptions, int connectionCount) {
        try (Fleet fleet = Fleet.of(
                        "growth",
                        1,
                        builder -> Launch.bin(builder)
                                .environment("NEXUSD_LOG_LEVEL", "WARN")
                                .environment("NEXUSD_APP_MAX_SUBSCRIPTIONS", String.valueOf(subscriptions)));
                Applications applications = new Applications()) {
            TestDaemon daemon = fleet.awaitMesh().node(0);
            List<Applications.Connection> connections = applications.connectAll(
                    connectionCount + 1, i -> fleet.endpoints().get(0));
            Received received = new Received();
            double startUs = cpuUs(daemon);
            Waiting.await(
                    "subscribing",
                    applications.forEach(
                            subscriptions,
                            Applications.AT_A_TIME,
                            i -> applications.subscribe(
                                    connections.get(i % connectionCount),
                                    List.of(subscriptions == 1 ? "growth/#" : topic(i)),
                                    true,
                                    received::take)));
            double subscribeUs = (cpuUs(daemon) - startUs) / subscriptions;
            double heapBeforeMb = daemon.heapAfterCollection() / Usage.MB;
            for (int round = 0; round <= WARM_UP_ROUNDS; round++) {
                startUs = cpuUs(daemon);
                feed(applications, connections.get(connectionCount), topics, received);
            }
            double messageUs = (cpuUs(daemon) - startUs) / messages;
            double residentMb = new Usage(daemon.pid()).residentBytes() / Usage.MB;
            double heapAfterMb = daemon.heapAfterCollection() / Usage.MB;
            startUs = cpuUs(daemon);
            Pause.seconds(idleSeconds);
            double idlePercent = (cpuUs(daemon) - startUs) / 1e4 / idleSeconds;
            table.row(
                    topics,
                    subscriptions,
                    connectionCount,
                    messageUs,
                    subscriptions == 1 ? "" : subscribeUs,
                    idlePercent,
                    heapBeforeMb,
                    heapAfterMb,
                    residentMb);
        }
    }

    private void feed(Applications applications, Applications.Connection publisher, int topics, Received received) {
        received.reset();
        Feed.run(
                applications,
                publisher,
                messages,
                1,
                number -> Received.request(topic(number % topics), number, PAYLOAD_BYTES),
                received::count);
    }

    private static String topic(int number) {
        return "growth/" + number / 100 + "/" + number % 100;
    }

    /** Returns the CPU time of the event loops and the collector. That of the compilers does not depend on the sizes. */
    private static double cpuUs(TestDaemon daemon) {
        return 1e4
                * Stream.of("vert.x-", "VM Thread")
                        .flatMap(name -> CpuTicks.ofThreads(daemon.pid(), name).stream())
                        .mapToLong(Long::longValue)
                        .sum();
    }
}
