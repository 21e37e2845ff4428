package io.nexusd.measure.bridge;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import java.util.concurrent.TimeUnit;

/** Publishes at a constant rate while the engine is not available, and prints the memory of daemon and bridge. */
final class Outage {
    private static final int TICK_MS = 10;

    private Outage() {}

    /**
     * Measures an outage, and the time before it.
     *
     * @param rate messages per second
     * @param intervalS the time between two lines
     */
    static void run(String title, SinkRoute route, int rate, int size, int seconds, int intervalS) throws Exception {
        Table table = new Table(title, "", "s", "heap of the daemon, MiB", "of the bridge", "ledger");
        byte[] payload = new byte[size];
        boolean isKilled = false;
        for (int elapsed = 0; elapsed < 2 * seconds; elapsed += intervalS) {
            if (elapsed >= seconds && !isKilled) {
                route.engine.kill();
                isKilled = true;
            }
            publish(route.client, payload, rate, intervalS);
            table.row(
                    isKilled ? "outage" : "before",
                    elapsed + intervalS,
                    route.daemon.heapAfterCollection() / Usage.MIB,
                    route.bridge.heapAfterCollection() / Usage.MIB,
                    route.ledger().encode());
        }
        route.engine.start();
        double tookS = Waiting.until(
                "an empty route",
                () -> route.bridge.status("/readyz") == 200 && route.ledger().getLong("in_flight") == 0);
        table.row(
                "carried on after the start of the engine",
                tookS,
                "",
                "",
                route.ledger().encode());
        table.print();
    }

    private static void publish(NexusdClient client, byte[] payload, int rate, int seconds) throws Exception {
        long beganNs = System.nanoTime();
        long endNs = TimeUnit.SECONDS.toNanos(seconds);
        long sent = 0;
        for (long nowNs = 0; nowNs < endNs; nowNs = System.nanoTime() - beganNs) {
            for (long due = nowNs * rate / TimeUnit.SECONDS.toNanos(1); sent < due; sent++) {
                client.publishAsync(Message.of("out/" + sent % 8, payload));
            }
            Thread.sleep(TICK_MS);
        }
    }
}
