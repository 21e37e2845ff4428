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
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares a work queue on three daemons with one on three JetStream servers, in memory with three replicas. The publisher is at the first
 * node, two workers at each of the others. Prints a Markdown table.
 */
public final class JobRace {
    private static final int JOBS = 100_000;
    private static final int WORKERS = 4;
    private static final int UNCONFIRMED = 1000;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int ROUNDS = 5;

    private final Semaphore done = new Semaphore(0);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private JobRace() {}

    /** Runs the comparison. */
    public static void main(String[] args) throws Exception {
        JobRace race = new JobRace();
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
                "| NexusD, jobs/s | JetStream, jobs/s | ratio | mixed durations, time to ideal |%n|---|---|---|---|%n| %s | %s | %s | %.2f |%n",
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
        LoopbackMesh mesh = keep(new LoopbackMesh(
                "race",
                node -> node.command(
                        List.of(Path.of("bin/nexusd").toAbsolutePath().toString()))));
        mesh.complete();
        for (int i = 0; i < WORKERS; i++) {
            keep(NexusdClient.connect(mesh.at(1 + i % 2)))
                    .subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> work(job.payload()));
        }
        NexusdClient publisher = keep(NexusdClient.connect(mesh.at(0)));
        return job -> publisher.publishAsync(Message.of("jobs", job));
    }

    private Function<byte[], CompletionStage<?>> jetStream() throws Exception {
        List<NatsServer> servers =
                NatsServer.ofOtherVersion(Files.createTempDirectory(TestDaemon.logDirectory(), "race"), 3);
        servers.forEach(open::push);
        Connection publisher = keep(servers.get(0).connect());
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("JOBS")
                .subjects("jobs")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .storageType(StorageType.Memory)
                .replicas(3)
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
            ConsumerContext consumer = keep(servers.get(1 + i % 2).connect()).getConsumerContext("JOBS", "workers");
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
