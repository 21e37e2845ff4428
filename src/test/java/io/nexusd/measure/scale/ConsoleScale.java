package io.nexusd.measure.scale;

import com.google.protobuf.ByteString;
import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.Pause;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * What an open web console costs a daemon in a large mesh under load. All daemons are in this process, over a network in memory; the costs are
 * those of the threads of one of them. The requests are those of the page.
 */
final class ConsoleScale {
    private static final int TOPICS = 1_000;
    private static final int MESSAGES_PER_S = 10_000;
    private static final int BATCH = 100;
    private static final int PAYLOAD_BYTES = 64;
    /** The daemon counts messages by topic for some seconds after the last request. */
    private static final int FORGOTTEN_AFTER_S = 12;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final int beaconIntervalMs;
    private final int seconds;
    private final int rounds;
    private final Table table = new Table(
            "The web console at a daemon with " + TOPICS + " topics and " + MESSAGES_PER_S + " messages/s",
            "nodes",
            "without a console: CPU, % of a core",
            "with one",
            "with one that shows the mesh",
            "with one that shows messages");

    /** Runs the measurement with the given time for each figure of each round. */
    ConsoleScale(int beaconIntervalMs, int seconds, int rounds) {
        this.beaconIntervalMs = beaconIntervalMs;
        this.seconds = seconds;
        this.rounds = rounds;
    }

    Table table() {
        return table;
    }

    /** Adds a row with the medians of the rounds. */
    void measure(int nodes) {
        try (FakeFleet fleet = FakeFleet.start(nodes, beaconIntervalMs);
                Applications applications = new Applications(fleet.applications())) {
            Applications.Connection connection =
                    applications.connected(fleet.appEndpoints().get(0));
            Waiting.until(
                    "a mesh of " + nodes, () -> Waiting.await("asking", applications.seesAlive(connection, nodes - 1)));
            Waiting.await("subscribing", applications.subscribe(connection, List.of("scale/#"), true, events -> {}));
            ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
            try {
                publish(applications, connection, clock);
                double[][] percent = new double[4][rounds];
                for (int round = 0; round < rounds; round++) {
                    Pause.seconds(FORGOTTEN_AFTER_S);
                    percent[0][round] = cpuOf(fleet.firstThreads());
                    percent[1][round] = withConsole(fleet, "mesh?views=false");
                    percent[2][round] = withConsole(fleet, "mesh");
                    percent[3][round] = withConsole(fleet, "mesh?views=false", "messages?filter=%23");
                }
                table.row(
                        nodes,
                        Median.of(percent[0]),
                        Median.of(percent[1]),
                        Median.of(percent[2]),
                        Median.of(percent[3]));
            } finally {
                clock.shutdownNow();
            }
        }
    }

    private double withConsole(FakeFleet fleet, String mesh, String... streams) {
        try (OpenConsole console = new OpenConsole(fleet.applications(), fleet.firstAdminEndpoint(), mesh)) {
            List.of(streams).forEach(console::read);
            console.awaitAnswer();
            return cpuOf(fleet.firstThreads());
        }
    }

    /** Observes threads for a time; returns their CPU time as a share of one core. */
    private double cpuOf(Set<Thread> threads) {
        double before = cpuNs(threads);
        long startedNs = System.nanoTime();
        Pause.seconds(seconds);
        return (cpuNs(threads) - before) * 100 / (System.nanoTime() - startedNs);
    }

    private static double cpuNs(Set<Thread> threads) {
        // A thread that has ended has no time.
        return threads.stream()
                .mapToLong(thread -> Math.max(0, THREADS.getThreadCpuTime(thread.getId())))
                .sum();
    }

    private static void publish(
            Applications applications, Applications.Connection connection, ScheduledExecutorService clock) {
        ByteString payload = ByteString.copyFrom(new byte[PAYLOAD_BYTES]);
        Buffer[] batches = new Buffer[TOPICS / BATCH];
        for (int i = 0; i < batches.length; i++) {
            PublishBatch.Builder batch = PublishBatch.newBuilder();
            for (int topic = i * BATCH; topic < (i + 1) * BATCH; topic++) {
                batch.addRequests(PublishRequest.newBuilder()
                        .setTopic("scale/device-" + topic + "/temperature")
                        .setPayload(payload));
            }
            batches[i] = GrpcFrames.frame(batch.build());
        }
        ClientCall call = Waiting.await("publishing", applications.call(connection, "PublishBatchStream"));
        int[] sent = {0};
        clock.scheduleAtFixedRate(
                () -> applications.onLoop(() -> {
                    call.write(batches[sent[0]++ % batches.length]);
                    return Future.succeededFuture();
                }),
                0,
                1_000_000L * BATCH / MESSAGES_PER_S,
                TimeUnit.MICROSECONDS);
    }
}
