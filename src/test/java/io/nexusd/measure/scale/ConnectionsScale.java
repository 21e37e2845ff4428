package io.nexusd.measure.scale;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.nexusd.transport.grpc.ClientCall;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** Many applications at one daemon, each with its own connection and subscription. */
final class ConnectionsScale {
    private static final int ROUNDS = 5;
    private static final String TOPIC = "scale/connections";

    private final int idleSeconds;
    private final Table table = new Table(
            "Connections to one daemon, one subscription on each",
            "connections",
            "s to connect and subscribe all",
            "connections/s",
            "daemon's CPU, ms per connection",
            "heap, kB per connection",
            "resident, kB per connection",
            "idle CPU, % of a core",
            "ms for one message to all",
            "s until the daemon has closed all");

    /** Runs the measurement with the given observation time of the idle daemon. */
    ConnectionsScale(int idleSeconds) {
        this.idleSeconds = idleSeconds;
    }

    Table run(List<Integer> counts) {
        counts.forEach(this::measure);
        return table;
    }

    private void measure(int count) {
        try (Fleet fleet = Fleet.of(
                "connections",
                1,
                daemon -> daemon.environment("NEXUSD_LOG_LEVEL", "WARN")
                        .environment("NEXUSD_APP_MAX_SUBSCRIPTIONS", String.valueOf(count))
                        .javaOptions("-Xmx4g"))) {
            Endpoint daemon = fleet.awaitMesh().endpoints().get(0);
            // Load all classes first, so that they are not attributed to the connections.
            fleet.heapAfterCollection();
            long heapBefore = fleet.heapAfterCollection();
            List<Object> row = new ArrayList<>();
            try (Applications applications = new Applications()) {
                int[] received = {0};
                Usage usage = new Usage(fleet.pids());
                Waiting.await(
                        "connecting",
                        applications.forEach(
                                count, Applications.AT_A_TIME, i -> subscriber(applications, daemon, received)));
                double seconds = usage.seconds();
                row.addAll(List.of(count, seconds, count / seconds, usage.cpuSeconds() * 1000 / count));
                row.add((fleet.heapAfterCollection() - heapBefore) / 1000.0 / count);
                row.add(usage.residentGrowthBytes() / 1000.0 / count);
                row.add(Usage.idle(fleet.pids(), idleSeconds).percentOfACore());
                row.add(toAll(applications, daemon, received, count));
            }
            row.add(Waiting.until(
                    "the end of the subscriptions of closed connections",
                    () -> fleet.node(0).metric("nexusd_active_subscriptions") == 0));
            table.row(row.toArray());
        }
    }

    private static Future<ClientCall> subscriber(Applications applications, Endpoint daemon, int[] received) {
        return applications
                .connect(daemon)
                .compose(connection -> applications.subscribe(
                        connection, List.of(TOPIC), false, events -> received[0] += events.size()));
    }

    /** Returns the median time from a publish to the last event. */
    private static double toAll(Applications applications, Endpoint daemon, int[] received, int count) {
        Applications.Connection publisher = applications.connected(daemon);
        double[] tookMs = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            int expected = (round + 1) * count;
            long startedNs = System.nanoTime();
            int receivers = Waiting.await("publishing", applications.publish(publisher, TOPIC));
            Waiting.await("delivery to all", applications.until(() -> received[0] >= expected));
            tookMs[round] = Waiting.millisSince(startedNs);
            if (receivers != count || received[0] != expected) {
                throw new IllegalStateException(
                        "receivers " + receivers + ", received " + received[0] + " of " + expected);
            }
        }
        return Median.of(tookMs);
    }
}
