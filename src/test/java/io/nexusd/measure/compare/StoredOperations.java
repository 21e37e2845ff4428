package io.nexusd.measure.compare;

import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.measure.Table;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures the commands of an operator on three default pods with data directories, which hold a million jobs. */
final class StoredOperations {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int FAILED = 100_000;
    private static final int JOBS = 1_000_000;
    private static final int BURST = 10_000;
    private static final int PAGES = 31;

    private StoredOperations() {}

    static void run(Path directory) throws InterruptedException {
        try (Servers servers = new Servers(
                new Servers.Setup(Servers.Kind.POD, TestDaemon.jar(), ""),
                3,
                Optional.empty(),
                index -> Map.of(
                        "NEXUSD_DATA_DIR",
                        directory.resolve("n" + index).toString(),
                        "NEXUSD_JOBS_GROUPS",
                        "w/jobs"))) {
            List<TestDaemon> pods = servers.all();
            MeshState.awaitFull(LIMIT, pods);
            Table pages = new Table("The first page of a list", "jobs", "median ms", "slowest ms");
            publish(pods, FAILED);
            list(pods.get(0), FAILED, pages);
            try (NexusdClient worker = connect(pods.get(0))) {
                worker.subscribe(Subscribe.to("jobs").group("w").manual().concurrency(1000), job -> job.giveUp());
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() ->
                                pods.get(0).body("/api/v1/groups/load?group=w").contains("\"failed\":" + FAILED));
            }
            publish(pods, JOBS - FAILED);
            list(pods.get(0), JOBS, pages);
            pages.print();
            retry(pods);
        }
    }

    private static NexusdClient connect(TestDaemon pod) {
        return NexusdClient.connect("127.0.0.1:" + pod.appPort());
    }

    private static void publish(List<TestDaemon> pods, int jobs) {
        IntStream.range(0, jobs / BURST)
                .parallel()
                .forEach(burst -> PodDaemon.publish(
                        pods.get(burst % pods.size()), BURST, job -> Message.of("jobs", new byte[256])));
    }

    private static void list(TestDaemon pod, int jobs, Table table) {
        double[] ms = new double[PAGES];
        for (int i = 0; i < PAGES; i++) {
            long beganNs = System.nanoTime();
            String page = pod.body("/api/v1/jobs?group=w");
            ms[i] = (System.nanoTime() - beganNs) / 1e6;
            if (!page.contains("next_page_token")) {
                throw new IllegalStateException("no full page: " + page);
            }
        }
        Arrays.sort(ms);
        table.row(jobs, ms[PAGES / 2], ms[PAGES - 1]);
    }

    /** Sends plain messages between two pods meanwhile, each when the last has arrived. */
    private static void retry(List<TestDaemon> pods) throws InterruptedException {
        try (NexusdClient sender = connect(pods.get(1));
                NexusdClient receiver = connect(pods.get(2))) {
            BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
            receiver.subscribe(
                    Subscribe.to("plain").awaitInterest(Duration.ofSeconds(30)),
                    message -> arrived.add(message.text()));
            long beganNs = System.nanoTime();
            CliRun retry =
                    CliRun.start("127.0.0.1", pods.get(0).appPort(), "", "--json", "JOBS", "RETRY", "w", "--all");
            long slowestNs = 0;
            double committed = 0;
            int messages = 0;
            for (; retry.isRunning(); messages++) {
                long sentNs = System.nanoTime();
                sender.publish("plain", "x");
                Objects.requireNonNull(arrived.poll(1, TimeUnit.MINUTES), "a plain message is lost");
                slowestNs = Math.max(slowestNs, System.nanoTime() - sentNs);
                if (messages % 20 == 0) {
                    committed = Math.max(
                            committed, pods.get(messages % pods.size()).metric("nexusd_memory_committed_ratio"));
                }
            }
            Table table = new Table(
                    "A retry", "jobs", "s", "plain messages", "slowest ms", "committed memory", "peak RSS MiB");
            table.row(
                    retry.ends(0).objects().get(0).getLong("jobs"),
                    (System.nanoTime() - beganNs) / 1e9,
                    messages,
                    slowestNs / 1e6,
                    committed,
                    pods.stream().mapToLong(PodDaemon::peakMib).max().orElseThrow());
            table.print();
        }
    }
}
