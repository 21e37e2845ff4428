package io.nexusd.measure.compare;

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
import io.nexusd.measure.Arrivals;
import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.NatsServer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares a work queue on daemons with one on as many JetStream servers, each with a replica. The publisher is at the first node, and the
 * workers are at the others, if there are any.
 */
@Command(name = "nexusd-compare --jobs")
public final class JobRace implements Callable<Integer> {
    private static final int JOBS = 100_000;
    private static final int WORKERS = 4;
    private static final int UNCONFIRMED = 1000;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int ROUNDS = 5;

    @Option(names = "--jobs", hidden = true)
    boolean isSelected;

    private final Semaphore done = new Semaphore(0);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private final int nodes;

    /** Empty for queues in memory. */
    private final Optional<Path> directory;

    JobRace() {
        this(3, Optional.empty());
    }

    JobRace(int nodes, Optional<Path> directory) {
        this.nodes = nodes;
        this.directory = directory;
    }

    @Override
    public Integer call() throws Exception {
        try {
            run();
            return 0;
        } finally {
            for (AutoCloseable resource : open) {
                resource.close();
            }
        }
    }

    private void run() throws Exception {
        Function<byte[], CompletionStage<?>> nexusd = nexusd();
        Function<byte[], CompletionStage<?>> jetStream = jetStream();
        Turns<Function<byte[], CompletionStage<?>>, Double> rates = Turns.take(
                List.of(nexusd, jetStream), WARM_UP_ROUNDS, ROUNDS, queue -> JOBS / seconds(queue, new int[JOBS]));
        int[] mixed = new Random(1)
                .ints(400, 0, 100)
                .map(die -> die < 5 ? 1000 : die < 30 ? 200 : die < 60 ? 20 : 0)
                .toArray();
        double ideal = IntStream.of(mixed).sum() / 1000.0 / WORKERS;
        Table table = new Table(
                "Jobs", "nodes", "NexusD, jobs/s", "JetStream, jobs/s", "ratio", "mixed durations, time to ideal");
        table.row(
                nodes,
                Median.withRange(
                        rates.of(nexusd).stream().mapToDouble(rate -> rate).toArray()),
                Median.withRange(
                        rates.of(jetStream).stream().mapToDouble(rate -> rate).toArray()),
                rates.ratio(nexusd, jetStream, rate -> rate),
                seconds(nexusd, mixed) / ideal);
        table.print();
    }

    /** The time until jobs of these durations are confirmed and done. */
    private double seconds(Function<byte[], CompletionStage<?>> publish, int[] durationsMs) {
        Deque<CompletionStage<?>> unconfirmed = new ArrayDeque<>();
        long startNs = System.nanoTime();
        for (int durationMs : durationsMs) {
            unconfirmed.add(publish.apply(Arrivals.payload(durationMs, 256)));
            if (unconfirmed.size() == UNCONFIRMED) {
                unconfirmed.remove().toCompletableFuture().join();
            }
        }
        unconfirmed.forEach(stage -> stage.toCompletableFuture().join());
        Waiting.acquire(durationsMs.length + " jobs", done, durationsMs.length);
        return Waiting.secondsSince(startNs);
    }

    private void work(byte[] job) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(Arrivals.number(job));
        done.release();
    }

    private Function<byte[], CompletionStage<?>> nexusd() {
        Fleet fleet = keep(Fleet.of(
                "race",
                nodes,
                node -> Launch.bin(node)
                        .environment(
                                "NEXUSD_DATA_DIR",
                                directory
                                        .map(parent -> parent.resolve(
                                                        UUID.randomUUID().toString())
                                                .toString())
                                        .orElse(""))));
        fleet.awaitMesh();
        for (int i = 0; i < WORKERS; i++) {
            keep(NexusdClient.connect(fleet.address((1 + i % 2) % nodes)))
                    .subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> work(job.payload()));
        }
        NexusdClient publisher = keep(NexusdClient.connect(fleet.address(0)));
        return job -> publisher.publishAsync(Message.of("jobs", job));
    }

    private Function<byte[], CompletionStage<?>> jetStream() throws Exception {
        List<NatsServer> servers = NatsServer.ofOtherVersion(Launch.directory("race"), nodes);
        servers.forEach(open::push);
        Connection publisher = keep(servers.get(0).connect());
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("JOBS")
                .subjects("jobs")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .storageType(directory.isPresent() ? StorageType.File : StorageType.Memory)
                .replicas(nodes)
                .build();
        await().atMost(Waiting.LIMIT)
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
