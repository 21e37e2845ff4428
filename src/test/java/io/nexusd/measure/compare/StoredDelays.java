package io.nexusd.measure.compare;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;

/** Measures a default pod whose data directory has no delayed job, and then a million. */
final class StoredDelays {
    private static final int JOBS = 1_000_000;
    private static final int BURST = 5000;
    private static final int IDLE_SECONDS = 10;
    private static final int PROBES = 10;
    private static final Duration PROBE_DELAY = Duration.ofMillis(500);

    private StoredDelays() {}

    static void run(Path directory) {
        Map<String, String> keys = Map.of("NEXUSD_DATA_DIR", directory.toString(), "NEXUSD_JOBS_GROUPS", "w/jobs");
        try (Servers servers =
                new Servers(new Servers.Setup(Servers.Kind.POD, TestDaemon.jar(), ""), 1, Optional.empty(), keys)) {
            TestDaemon pod = servers.all().get(0);
            Table table = new Table(
                    "Delayed jobs", "stored", "idle, % of a core", "latest start of a due job, ms", "peak RSS MiB");
            measure(pod, table);
            SplittableRandom random = new SplittableRandom(1);
            for (int published = 0; published < JOBS; published += BURST) {
                PodDaemon.publish(
                        pod,
                        BURST,
                        job -> Message.of("jobs", new byte[256]).delay(Duration.ofDays(1 + random.nextInt(30))));
            }
            measure(pod, table);
            table.print();
        }
    }

    private static void measure(TestDaemon pod, Table table) {
        try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + pod.appPort())) {
            Semaphore started = new Semaphore(0);
            client.subscribe(Subscribe.to("jobs").group("w").acknowledged(), job -> started.release());
            long latestNs = 0;
            for (int i = 0; i < PROBES; i++) {
                long dueNs = System.nanoTime() + PROBE_DELAY.toNanos();
                client.publish(Message.of("jobs", "").delay(PROBE_DELAY));
                Waiting.acquire("a job that is due", started, 1);
                latestNs = Math.max(latestNs, System.nanoTime() - dueNs);
            }
            double idle = Usage.idle(List.of(pod.pid()), IDLE_SECONDS).percentOfACore();
            table.row((long) pod.metric("nexusd_jobs_delayed"), idle, latestNs / 1e6, PodDaemon.peakMib(pod));
        }
    }
}
