package io.nexusd.bench;

import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStream;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.Median;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestDaemon;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Compares a work queue on daemons with one on as many JetStream servers, each with a replica. The publisher is at the first node, and the
 * workers are at the others, if there are any. Prints a Markdown table.
 */
public final class JobRace {
    private static final int JOBS = 100_000;
    private static final int WORKERS = 4;
    private static final int UNCONFIRMED = 1000;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int ROUNDS = 5;

    private final Semaphore done = new Semaphore(0);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private final int nodes;

    /** Empty for queues in memory. */
    private final Optional<Path> directory;

    private JobRace(int nodes, Optional<Path> directory) {
        this.nodes = nodes;
        this.directory = directory;
    }

    /** Runs the comparison. */
    public static void main(String[] args) throws Exception {
        run(3, Optional.empty());
    }

    static void run(int nodes, Optional<Path> directory) throws Exception {
        JobRace race = new JobRace(nodes, directory);
        try {
            race.run();
        } finally {
            for (AutoCloseable resource : race.open) {
                resource.close();
            }
        }
    }

    private void run() throws Exception {
        Function<byte[], CompletionStage<?>> nexusd = nexusd();
        Function<byte[], CompletionStage<?>> jetStream = jetStream();
        double[] own = new double[ROUNDS];
        double[] other = new double[ROUNDS];
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            own[Math.max(0, round)] = JOBS / seconds(nexusd, new int[JOBS]);
            other[Math.max(0, round)] = JOBS / seconds(jetStream, new int[JOBS]);
        }
        int[] mixed = new Random(1)
                .ints(400, 0, 100)
                .map(die -> die < 5 ? 1000 : die < 30 ? 200 : die < 60 ? 20 : 0)
                .toArray();
        double ideal = IntStream.of(mixed).sum() / 1000.0 / WORKERS;
        System.out.printf(
                Locale.ROOT,
                "| nodes | NexusD, jobs/s | JetStream, jobs/s | ratio | mixed durations, time to ideal |%n|---|---|---|---|---|%n| %d | %s | %s | %s | %.2f |%n",
                nodes,
                Median.withRange(own),
                Median.withRange(other),
                Median.withRange(IntStream.range(0, ROUNDS)
                        .mapToDouble(i -> own[i] / other[i])
                        .toArray()),
                seconds(nexusd, mixed) / ideal);
    }

    /** The time until jobs of these durations are confirmed and done. */
    private double seconds(Function<byte[], CompletionStage<?>> publish, int[] durationsMs)
            throws InterruptedException {
        Deque<CompletionStage<?>> unconfirmed = new ArrayDeque<>();
        long startNs = System.nanoTime();
        for (int durationMs : durationsMs) {
            unconfirmed.add(
                    publish.apply(ByteBuffer.allocate(256).putInt(durationMs).array()));
            if (unconfirmed.size() == UNCONFIRMED) {
                unconfirmed.remove().toCompletableFuture().join();
            }
        }
        unconfirmed.forEach(stage -> stage.toCompletableFuture().join());
        if (!done.tryAcquire(durationsMs.length, 2, TimeUnit.MINUTES)) {
            throw new IllegalStateException(done.availablePermits() + " of " + durationsMs.length + " jobs were done");
        }
        return (System.nanoTime() - startNs) / 1e9;
    }

    private void work(byte[] job) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(ByteBuffer.wrap(job).getInt());
        done.release();
    }

    private Function<byte[], CompletionStage<?>> nexusd() {
        List<String> addresses = new ArrayList<>();
        UnaryOperator<TestDaemon.Builder> options = node -> node.command(
                        List.of(Path.of("bin/nexusd").toAbsolutePath().toString()))
                .environment(
                        "NEXUSD_DATA_DIR",
                        directory
                                .map(parent -> parent.resolve(UUID.randomUUID().toString())
                                        .toString())
                                .orElse(""));
        if (nodes == 1) {
            addresses.add("127.0.0.1:"
                    + keep(options.apply(TestDaemon.onLoopback("race")).start())
                            .awaitReady()
                            .appPort());
        } else {
            LoopbackMesh mesh = keep(new LoopbackMesh("race", options));
            mesh.complete();
            IntStream.range(0, nodes).forEach(node -> addresses.add(mesh.at(node)));
        }
        for (int i = 0; i < WORKERS; i++) {
            keep(NexusdClient.connect(addresses.get((1 + i % 2) % nodes)))
                    .subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> work(job.payload()));
        }
        NexusdClient publisher = keep(NexusdClient.connect(addresses.get(0)));
        return job -> publisher.publishAsync(Message.of("jobs", job));
    }

    private Function<byte[], CompletionStage<?>> jetStream() throws Exception {
        List<NatsServer> servers =
                NatsServer.ofOtherVersion(Files.createTempDirectory(TestDaemon.logDirectory(), "race"), nodes);
        servers.forEach(open::push);
        Connection publisher = keep(servers.get(0).connect());
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("JOBS")
                .subjects("jobs")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .storageType(directory.isPresent() ? StorageType.File : StorageType.Memory)
                .replicas(nodes)
                .build();
        await().atMost(LoopbackMesh.LIMIT)
                .ignoreExceptions()
                .until(() -> publisher.jetStreamManagement().addStream(stream) != null);
        publisher
                .jetStreamManagement()
                .addOrUpdateConsumer(
                        "JOBS",
                        ConsumerConfiguration.builder().durable("workers").build());
        for (int i = 0; i < WORKERS; i++) {
            ConsumerContext consumer =
                    keep(servers.get((1 + i % 2) % nodes).connect()).getConsumerContext("JOBS", "workers");
            open.push(consumer.consume(job -> {
                work(job.getData());
                job.ack();
            }));
        }
        JetStream jetStream = publisher.jetStream();
        return job -> jetStream.publishAsync("jobs", job);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.push(resource);
        return resource;
    }
}
