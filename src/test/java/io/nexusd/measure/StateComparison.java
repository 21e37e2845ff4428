package io.nexusd.measure;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.StorageType;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.RetainedMap;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares shared state with a bucket of NATS KV, in turns within one run. Each system has three servers that keep all values in memory.
 * NexusD is read through a sidecar, and NATS at a server with a replica. Arguments: the number of values, and of rounds.
 */
public final class StateComparison {
    private static final byte[] VALUE = new byte[64];
    private static final int VALUES_PER_CALL = 50;
    private static final int WINDOW = 1000;
    private static final int WARM_UP_ROUNDS = 5;
    private static final long LIMIT_S = 120;

    /** The operations of one system. */
    private record Store(Callable<?> get, Callable<?> change, Callable<Integer> load) {}

    private StateComparison() {}

    @SuppressWarnings("try") // An interrupt ends the program.
    public static void main(String[] arguments) throws Exception {
        int values = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 100_000;
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 9;
        Map<String, String> room = Map.of("NEXUSD_RETAINED_MAX_MESSAGES", String.valueOf(2 * values));
        Path directory = Files.createTempDirectory("nexusd-state");
        List<NatsServer> cluster = NatsServer.ofOtherVersion(directory, 3);
        try (LoopbackMesh mesh =
                        new LoopbackMesh("state", node -> node.environment(room).javaOptions());
                TestDaemon sidecar = TestDaemon.onLoopback("state-sidecar")
                        .javaOptions()
                        .environment(room)
                        .environment("NEXUSD_NODE_ROLE", "sidecar")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(FreePort.tcp()))
                        .environment("NEXUSD_PEERS", mesh.peers())
                        .start();
                NexusdClient writer = NexusdClient.connect(mesh.at(0));
                NexusdClient reader =
                        NexusdClient.connect("127.0.0.1:" + sidecar.awaitReady().appPort());
                Connection natsWriter = cluster.get(0).connect();
                Connection natsReader = cluster.get(1).connect()) {
            compare(nexusd(writer, reader, values), nats(natsWriter, natsReader, values), values, rounds);
        } finally {
            cluster.forEach(NatsServer::close);
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static Store nexusd(NexusdClient writer, NexusdClient reader, int values) {
        fill(
                values,
                i -> writer.publishAsync(Message.of("values/" + i, VALUE).retained())
                        .toCompletableFuture());
        Semaphore seen = new Semaphore(0);
        reader.watchRetained("changed", change -> change.value().ifPresent(value -> seen.release()));
        return new Store(
                () -> reader.getRetained("values/0").orElseThrow(),
                () -> await(
                        seen,
                        writer.publishAsync(Message.of("changed", VALUE).retained())
                                .toCompletableFuture()),
                () -> {
                    try (RetainedMap map = reader.watchRetained("values/#")) {
                        return map.size();
                    }
                });
    }

    private static Store nats(Connection writer, Connection reader, int values) throws Exception {
        writer.keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("state")
                        .storageType(StorageType.Memory)
                        .replicas(3)
                        .build());
        var stream = writer.jetStream();
        fill(values, i -> stream.publishAsync("$KV.state.values." + i, VALUE));
        KeyValue bucket = reader.keyValue("state");
        Semaphore seen = new Semaphore(0);
        bucket.watch("changed", watcher(entry -> seen.release(), () -> {}));
        return new Store(
                () -> bucket.get("values.0").getValue(),
                () -> await(seen, stream.publishAsync("$KV.state.changed", VALUE)),
                () -> {
                    Map<String, KeyValueEntry> map = new ConcurrentHashMap<>();
                    CompletableFuture<Integer> loaded = new CompletableFuture<>();
                    AutoCloseable watch = bucket.watch(
                            "values.>",
                            watcher(entry -> map.put(entry.getKey(), entry), () -> loaded.complete(map.size())));
                    try (watch) {
                        return loaded.get(LIMIT_S, TimeUnit.SECONDS);
                    }
                });
    }

    private static KeyValueWatcher watcher(Consumer<KeyValueEntry> onEntry, Runnable onLoaded) {
        return new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
                onEntry.accept(entry);
            }

            @Override
            public void endOfData() {
                onLoaded.run();
            }
        };
    }

    private static void fill(int values, IntFunction<CompletableFuture<?>> put) {
        for (int from = 0; from < values; from += WINDOW) {
            IntStream.range(from, Math.min(values, from + WINDOW))
                    .mapToObj(put)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static boolean await(Semaphore seen, CompletableFuture<?> confirmed) throws InterruptedException {
        if (!seen.tryAcquire(LIMIT_S, TimeUnit.SECONDS) || confirmed.isCompletedExceptionally()) {
            throw new IllegalStateException("the watcher has not seen a change");
        }
        return true;
    }

    private static void compare(Store nexusd, Store nats, int values, int rounds) throws Exception {
        List<double[]> own = new ArrayList<>();
        List<double[]> other = new ArrayList<>();
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            double[] ownMs = measure(nexusd, values, round < 0);
            double[] otherMs = measure(nats, values, round < 0);
            if (round >= 0) {
                own.add(ownMs);
                other.add(otherMs);
            }
        }
        System.out.println("| median time | NexusD | NATS KV | speed against NATS |\n|---|---:|---:|---|");
        List<String> names =
                List.of("a get", "a change, until a watcher on another node has it", "loading " + values + " values");
        for (int i = 0; i < names.size(); i++) {
            int row = i;
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.3f ms | %.3f ms | %s |%n",
                    names.get(row),
                    Median.of(own, ms -> ms[row]),
                    Median.of(other, ms -> ms[row]),
                    Median.withRange(IntStream.range(0, rounds)
                            .mapToDouble(round -> other.get(round)[row] / own.get(round)[row])
                            .toArray()));
        }
    }

    private static double[] measure(Store store, int values, boolean isWarmUp) throws Exception {
        Callable<Integer> load = () -> {
            int loaded = store.load().call();
            if (loaded != values && !isWarmUp) {
                throw new IllegalStateException("a map has " + loaded + " of " + values + " values");
            }
            return loaded;
        };
        int calls = Math.max(1, values / VALUES_PER_CALL) * (isWarmUp ? 3 : 1);
        return new double[] {medianMs(store.get(), calls), medianMs(store.change(), calls), medianMs(load, 1)};
    }

    private static double medianMs(Callable<?> operation, int calls) throws Exception {
        double[] ms = new double[calls];
        for (int i = 0; i < calls; i++) {
            long startNs = System.nanoTime();
            operation.call();
            ms[i] = (System.nanoTime() - startNs) / 1e6;
        }
        return Median.of(ms);
    }
}
