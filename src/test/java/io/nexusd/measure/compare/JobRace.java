package io.nexusd.measure.compare;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStream;
import io.nats.client.PublishOptions;
import io.nats.client.api.StorageType;
import io.nexusd.client.JobOutput;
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
import io.nexusd.measure.WorkQueueStream;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
    private static final int KEYS = 10_000;
    private static final String SYNCED = "sync_interval: always";

    private static final JobOutput RESULT = JobOutput.of(new byte[256]);

    /** Short, so that the outcomes of all rounds do not fill their share. */
    private static final Duration KEEP = Duration.ofSeconds(30);

    /** Publishes a job. */
    private interface Queue extends Function<byte[], CompletionStage<?>> {}

    @Option(names = "--jobs", hidden = true)
    boolean isSelected;

    @Option(names = "--sidecars", description = "The publisher and the workers each use a sidecar.")
    boolean hasSidecars;

    @Option(names = "--stored", description = "The servers have data directories, and JetStream has files.")
    boolean isStored;

    @Option(names = "--beside", paramLabel = "JAR", description = "Another release takes the place of JetStream.")
    Path otherJar;

    @Option(
            names = "--sync-always",
            description = "With --stored, JetStream also runs with sync_interval: always, on a fiftieth of the jobs.")
    boolean hasSyncedPeer;

    @Option(
            names = "--tracked",
            description = "Tracked jobs whose results are awaited, beside plain jobs. Without JetStream.")
    boolean isTracked;

    @Option(names = "--settle", description = "Rounds before those that count; 5.")
    int warmUpRounds = 5;

    @Option(names = "--rounds", description = "Turns of each candidate; 5.")
    int rounds = 5;

    /** The CPU time of all servers for a job in the last round, in µs. */
    private final Map<Queue, Double> cpuUs = new HashMap<>();

    private final Semaphore done = new Semaphore(0);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @Option(names = "--servers", description = "Default: 3.")
    int nodes;

    private long published;

    /** Empty for queues in memory. */
    private Optional<Path> directory;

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
            directory = isStored ? Optional.of(Launch.directory("data")) : directory;
            if (isTracked) {
                runTracked();
            } else if (otherJar == null) {
                run();
            } else {
                runBesideRelease();
            }
            return 0;
        } finally {
            for (AutoCloseable resource : open) {
                resource.close();
            }
        }
    }

    private void runBesideRelease() throws Exception {
        List<Queue> queues = Stream.of(Path.of("target/nexusd.jar"), otherJar)
                .map(jar -> nexusd(node -> node.command(List.of(
                        "java",
                        "-XX:+UseSerialGC",
                        "-Xms512m",
                        "-jar",
                        jar.toAbsolutePath().toString()))))
                .<Queue>map(client -> job -> client.publishAsync(Message.of("jobs", job)))
                .toList();
        Turns<Queue, Double> rates = Turns.take(queues, warmUpRounds, 0, queue -> rate(queue, JOBS));
        // While the JVMs compile, each turn is faster than the one before, so neither release may always be the second.
        for (int round = 0; round < rounds; round++) {
            rates.round(List.of(queues.get(round % 2), queues.get(1 - round % 2)), queue -> rate(queue, JOBS));
        }
        Table table = table();
        compare(table, "plain, beside " + otherJar, rates, queues.get(0), queues.get(1));
        table.print();
    }

    private void runTracked() {
        NexusdClient client = nexusd(Launch::bin);
        Queue plain = job -> client.publishAsync(Message.of("jobs", job));
        Queue tracked = job -> client.submitAsync(Message.of("jobs", job).keep(KEEP))
                .thenCompose(submitted -> submitted.resultAsync(Duration.ofMinutes(5)));
        Turns<Queue, Double> rates =
                Turns.take(List.of(tracked, plain), warmUpRounds, rounds, queue -> rate(queue, JOBS / 5));
        Table table = table();
        compare(table, "tracked, with results of 256 bytes, beside plain jobs", rates, tracked, plain);
        table.print();
    }

    private Table table() {
        return new Table(
                "Jobs on " + nodes + " nodes",
                "jobs",
                "per second",
                "the other, per second",
                "ratio",
                "CPU µs for a job");
    }

    private void run() throws Exception {
        boolean isPlainOnly = directory.isPresent() || hasSidecars;
        NexusdClient client = nexusd(Launch::bin);
        List<NatsServer> servers = nats();
        JetStream stream = jetStream(servers, "jobs", nodes);
        Queue nexusd = job -> client.publishAsync(Message.of("jobs", job));
        Queue withIds = job -> client.publishAsync(Message.of("jobs", job).dedupId("job-" + ++published));
        Queue withKeys = job -> client.publishAsync(Message.of("jobs", job).orderKey("key-" + ++published % KEYS));
        Queue jetStream = job -> stream.publishAsync("jobs", job);
        Queue jetStreamWithIds = job -> stream.publishAsync(
                "jobs",
                job,
                PublishOptions.builder().messageId("job-" + ++published).build());
        Map<String, Queue> peers = new LinkedHashMap<>(Map.of(nodes + " replicas", jetStream));
        if (nodes > 2) {
            peers.put("2 replicas", plain(servers, "pairs", 2));
        }
        if (hasSyncedPeer) {
            Path config = Files.writeString(
                    Launch.directory("race").resolve("synced.conf"), "jetstream { sync_interval: always }\n");
            peers.put(SYNCED, plain(nats("-c", config.toString()), "jobs", nodes));
        }
        // Up to five JVMs compile on the same cores.
        seconds(nexusd, new int[warmUpRounds * JOBS]);
        List<Queue> queues = new ArrayList<>(peers.values());
        queues.addAll(isPlainOnly ? List.of(nexusd) : List.of(nexusd, withIds, jetStreamWithIds, withKeys));
        Turns<Queue, Double> rates = Turns.take(
                queues, warmUpRounds, rounds, queue -> rate(queue, queue.equals(peers.get(SYNCED)) ? JOBS / 50 : JOBS));
        int[] mixed = new Random(1)
                .ints(400, 0, 100)
                .map(die -> die < 5 ? 1000 : die < 30 ? 200 : die < 60 ? 20 : 0)
                .toArray();
        double ideal = IntStream.of(mixed).sum() / 1000.0 / WORKERS;
        Table table = table();
        peers.forEach((name, peer) -> compare(table, "plain, beside JetStream with " + name, rates, nexusd, peer));
        if (!isPlainOnly) {
            compare(table, "with ids, beside JetStream with Nats-Msg-Id", rates, withIds, jetStreamWithIds);
            compare(table, "with 10,000 order keys, beside plain jobs", rates, withKeys, nexusd);
        }
        table.print();
        System.out.printf(
                Locale.ROOT,
                "Jobs of mixed durations took %.2f times the ideal time.%n",
                seconds(nexusd, mixed) / ideal);
    }

    private void compare(Table table, String name, Turns<Queue, Double> rates, Queue one, Queue other) {
        Function<Queue, Object> median = queue -> Median.withRange(
                rates.of(queue).stream().mapToDouble(rate -> rate).toArray());
        table.row(
                name,
                median.apply(one),
                median.apply(other),
                rates.ratio(one, other, rate -> rate),
                String.format(Locale.ROOT, "%.0f and %.0f", cpuUs.get(one), cpuUs.get(other)));
    }

    private double rate(Queue queue, int jobs) {
        long beforeNs = serversCpuNs();
        double rate = jobs / seconds(queue, new int[jobs]);
        cpuUs.put(queue, (serversCpuNs() - beforeNs) / 1000.0 / jobs);
        return rate;
    }

    private static long serversCpuNs() {
        return ProcessHandle.current()
                .descendants()
                .flatMap(server -> server.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    /** The time until jobs of these durations are confirmed and done. */
    private double seconds(Queue publish, int[] durationsMs) {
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

    private NexusdClient nexusd(UnaryOperator<TestDaemon.Builder> launcher) {
        Fleet fleet = keep(Fleet.of(
                "race",
                nodes,
                node -> launcher.apply(node)
                        .environment(
                                "NEXUSD_DATA_DIR",
                                directory
                                        .map(parent -> parent.resolve(
                                                        UUID.randomUUID().toString())
                                                .toString())
                                        .orElse(""))));
        for (int i = 0; hasSidecars && i < 2; i++) {
            fleet.start(launcher.apply(fleet.nextDaemon("sidecar")).environment("NEXUSD_NODE_ROLE", "sidecar"));
        }
        fleet.awaitMesh();
        for (int i = 0; i < WORKERS; i++) {
            keep(NexusdClient.connect(fleet.address(hasSidecars ? nodes + 1 : (1 + i % 2) % nodes)))
                    .subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> {
                        work(job.payload());
                        job.setResult(RESULT);
                    });
        }
        return keep(NexusdClient.connect(fleet.address(hasSidecars ? nodes : 0)));
    }

    private List<NatsServer> nats(String... options) throws Exception {
        List<NatsServer> servers = NatsServer.ofOtherVersion(Launch.directory("race"), nodes, options);
        servers.forEach(open::push);
        return servers;
    }

    private Queue plain(List<NatsServer> servers, String subject, int replicas) throws Exception {
        JetStream stream = jetStream(servers, subject, replicas);
        return job -> stream.publishAsync(subject, job);
    }

    private JetStream jetStream(List<NatsServer> servers, String subject, int replicas) throws Exception {
        Connection publisher = keep(servers.get(0).connect());
        WorkQueueStream.create(
                publisher, subject, directory.isPresent() ? StorageType.File : StorageType.Memory, replicas);
        for (int i = 0; i < WORKERS; i++) {
            ConsumerContext consumer = keep(servers.get((1 + i % 2) % nodes).connect())
                    .getConsumerContext(subject, WorkQueueStream.CONSUMER);
            open.push(consumer.consume(job -> {
                work(job.getData());
                job.ack();
            }));
        }
        return publisher.jetStream();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.push(resource);
        return resource;
    }
}
