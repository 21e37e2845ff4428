package io.nexusd.measure.bridge;

import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.client.Message;
import io.nexusd.k8s.Cgroup;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.measure.bridge.StoringEngine.DirectWriter;
import io.nexusd.testkit.CpuTicks;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes the same messages to an engine in turns: with the client library of the engine, and over a daemon and a bridge. */
final class Throughput implements AutoCloseable {
    static final int KEYS = 8;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int PERIOD_US = 5_000;
    private static final long MEMORY_BYTES = 4L << 30;

    /**
     * The rates of a round in messages per second, and the CPU time for a message in microseconds.
     *
     * @param directUs of the client library and the engine
     * @param bridgedUs of publisher, daemon, bridge and engine
     * @param daemonUs of the daemon
     * @param bridgeUs of the bridge
     * @param busiestUs of its busiest thread
     */
    record Round(
            double direct,
            double bridged,
            double directUs,
            double bridgedUs,
            double daemonUs,
            double bridgeUs,
            double busiestUs,
            String busiest) {
        double ratio() {
            return bridged / direct;
        }
    }

    private final SinkRoute route;

    private final boolean withHeaders;
    private final List<Cgroup> limits = new ArrayList<>();

    /** With headers, the client library of the engine writes the same ones as the bridge. */
    Throughput(SinkRoute route, boolean withHeaders) {
        this.route = route;
        this.withHeaders = withHeaders;
    }

    /**
     * Limits engine, daemon, bridge and this process to a part of a processor each, as if they had processors of their own.
     *
     * @param cpuMillis thousandths of a processor
     */
    void limitEach(int cpuMillis) throws IOException {
        for (long pid : List.of(Usage.OWN_PID, route.engine.pid(), route.daemon.pid(), route.bridge.pid())) {
            Cgroup limit = new Cgroup("nexusd-measure-" + pid, MEMORY_BYTES, cpuMillis, PERIOD_US);
            limits.add(limit);
            limit.add(pid);
        }
    }

    /** Headers of the kind and length that the bridge writes. */
    static Map<String, String> headers(int number) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(BridgeHeaders.ID, new UUID(System.nanoTime(), number).toString());
        headers.put(BridgeHeaders.TOPIC, "out/" + number % KEYS);
        headers.put(BridgeHeaders.TIME, String.valueOf(System.currentTimeMillis()));
        headers.put(BridgeHeaders.VIA, "default/throughput");
        return headers;
    }

    Round round(int messages, byte[] payload) throws Exception {
        Usage direct = new Usage(List.of(Usage.OWN_PID, route.engine.pid()));
        writeDirectly(messages, payload);
        double directRate = messages / direct.seconds();
        double directS = direct.cpuSeconds();

        Map<String, Long> before = CpuTicks.byThread(route.bridge.pid());
        long confirmed = confirmed();
        Usage ofDaemon = new Usage(route.daemon.pid());
        Usage bridged = new Usage(List.of(Usage.OWN_PID, route.engine.pid(), route.daemon.pid(), route.bridge.pid()));
        publish(messages, payload);
        Waiting.until(messages + " confirmations", () -> confirmed() >= confirmed + messages);
        double bridgedRate = messages / bridged.seconds();
        double bridgedS = bridged.cpuSeconds();
        double daemonS = ofDaemon.cpuSeconds();
        Map<String, Long> used = CpuTicks.byThread(route.bridge.pid());
        used.replaceAll((thread, ticks) -> ticks - before.getOrDefault(thread, 0L));
        String busiest = used.keySet().stream()
                .max((one, other) -> Long.compare(used.get(one), used.get(other)))
                .orElseThrow();
        long ticks = used.values().stream().mapToLong(Long::longValue).sum();
        return new Round(
                directRate,
                bridgedRate,
                directS * 1e6 / messages,
                bridgedS * 1e6 / messages,
                daemonS * 1e6 / messages,
                ticks * 10_000.0 / messages,
                used.get(busiest) * 10_000.0 / messages,
                busiest);
    }

    private void writeDirectly(int messages, byte[] payload) throws Exception {
        AtomicInteger stored = new AtomicInteger();
        try (DirectWriter writer = route.engine.connect(withHeaders)) {
            for (int i = 0; i < messages; i++) {
                writer.write(i, payload, stored::incrementAndGet);
            }
        }
        if (stored.get() < messages) {
            throw new IllegalStateException("only " + stored + " records were stored");
        }
    }

    /** Measures the time until the client library confirms that a record is stored, at a constant rate. */
    Lag directLag(int messages, int rate, byte[] payload) throws Exception {
        try (DirectWriter writer = route.engine.connect(withHeaders)) {
            return Lag.measure(messages, rate, (number, onStored) -> writer.write(number, payload, onStored));
        }
    }

    /** Measures the time from a publish until its receipt says that the engine has the message. */
    Lag bridgedLag(int messages, int rate, byte[] payload) throws Exception {
        return Lag.measure(messages, rate, (number, onStored) -> {
            Message message = Message.of("out/" + number % KEYS, payload).awaitDelivery(LIMIT);
            route.client.publishAsync(message).thenAccept(receipt -> {
                if (receipt.isDelivered()) {
                    onStored.run();
                }
            });
        });
    }

    private void publish(int messages, byte[] payload) {
        List<CompletableFuture<?>> receipts = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            CompletableFuture<?> receipt = route.client
                    .publishAsync(Message.of("out/" + i % KEYS, payload))
                    .toCompletableFuture();
            if (i % 1000 == 0 || i == messages - 1) {
                receipts.add(receipt);
            }
        }
        receipts.forEach(CompletableFuture::join);
    }

    private long confirmed() {
        JsonObject ledger = route.ledger();
        JsonObject dropped = ledger.getJsonObject("dropped");
        if (dropped.getLong("queue_full") > 0) {
            throw new IllegalStateException("the daemon has dropped messages: " + ledger);
        }
        return ledger.getLong("confirmed");
    }

    @Override
    public void close() throws IOException {
        route.close();
        if (!limits.isEmpty()) {
            limits.get(0).remove(Usage.OWN_PID);
            limits.forEach(Cgroup::close);
        }
    }
}
