package io.nexusd.scale;

import io.nexusd.bench.ProcessUse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.CpuTicks;
import io.nexusd.testkit.Pause;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a daemon the same work, one message for one subscriber, with more and more topics, subscriptions and connections. Each row has a
 * new daemon, and the messages go to all topics in turn.
 */
final class GrowthScale {
    private static final int PAYLOAD_BYTES = 256;
    private static final int OPENING_AT_A_TIME = 64;
    private static final int WARM_UP_ROUNDS = 2;
    private static final double MB = 1e6;

    private final int messages;
    private final int idleSeconds;
    private final FigureTable table = new FigureTable(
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
    FigureTable run(List<Integer> topicCounts, List<Integer> connectionCounts) {
        topicCounts.forEach(topics -> measure(topics, 1, 1));
        for (int connections : connectionCounts) {
            topicCounts.forEach(topics -> measure(topics, topics, Math.min(topics, connections)));
        }
        return table;
    }

    private void measure(int topics, int subscriptions, int connectionCount) {
        try (TestDaemon daemon = TestDaemon.onLoopback("growth")
                        .command(List.of(Path.of("bin/nexusd").toAbsolutePath().toString()))
                        .environment("NEXUSD_JAR", TestDaemon.jar().toString())
                        .environment("NEXUSD_LOG_LEVEL", "WARN")
                        .environment("NEXUSD_APP_MAX_SUBSCRIPTIONS", String.valueOf(subscriptions))
                        .start();
                Applications applications = new Applications()) {
            daemon.awaitReady();
            List<Applications.Connection> connections = Applications.await(
                    "connecting",
                    applications.forEach(
                            connectionCount + 1, OPENING_AT_A_TIME, i -> applications.connect(daemon.appPort())));
            Received received = new Received();
            double startUs = cpuUs(daemon);
            Applications.await(
                    "subscribing",
                    applications.forEach(
                            subscriptions,
                            OPENING_AT_A_TIME,
                            i -> applications.subscribe(
                                    connections.get(i % connectionCount),
                                    List.of(subscriptions == 1 ? "growth/#" : topic(i)),
                                    true,
                                    received::take)));
            double subscribeUs = (cpuUs(daemon) - startUs) / subscriptions;
            double heapBeforeMb = daemon.heapAfterCollection() / MB;
            for (int round = 0; round <= WARM_UP_ROUNDS; round++) {
                startUs = cpuUs(daemon);
                feed(applications, connections.get(connectionCount), topics, received);
            }
            double messageUs = (cpuUs(daemon) - startUs) / messages;
            double residentMb = ProcessUse.of(List.of(daemon.pid())).residentBytes() / MB;
            double heapAfterMb = daemon.heapAfterCollection() / MB;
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
                number -> PublishRequest.newBuilder()
                        .setTopic(topic(number % topics))
                        .setPayload(Received.payload(number, PAYLOAD_BYTES))
                        .build(),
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
