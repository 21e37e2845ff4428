package io.nexusd.bench;

import io.nexusd.client.Message;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** Measures the start of a pod whose data directory has a million jobs, after a kill. Prints a Markdown table. */
final class StoredStart {
    private static final int JOBS = 1_000_000;
    private static final int BURST = 5000;
    private static final int ROUNDS = 3;

    private StoredStart() {}

    static void run(Path directory) throws IOException {
        Map<String, String> keys =
                Map.of("NEXUSD_DATA_DIR", directory.toString(), "NEXUSD_JOBS_GROUPS", "workers/jobs");
        System.out.printf("| stored jobs | MiB on disk | ready s | CPU s to ready |%n|---:|---:|---:|---:|%n");
        start(keys, directory, 0);
        try (TestDaemon daemon = PodDaemon.builder("stored", 512)
                .environment(keys)
                .environment("NEXUSD_CLUSTER_ID", ColdServer.cluster())
                .start()
                .awaitReady()) {
            for (int published = 0; published < JOBS; published += BURST) {
                PodDaemon.publish(daemon, BURST, job -> Message.of("jobs", new byte[256]));
            }
        }
        for (int round = 0; round < ROUNDS; round++) {
            start(keys, directory, JOBS);
        }
    }

    private static void start(Map<String, String> keys, Path directory, int jobs) throws IOException {
        Path java = Path.of(System.getProperty("java.home"));
        try (ColdServer pod =
                new ColdServer(ColdServer.Kind.POD, TestDaemon.jar(), java, "", FreePort.tcp(), "", keys)) {
            System.out.printf(
                    Locale.ROOT,
                    "| %,d | %d | %.1f | %.1f |%n",
                    jobs,
                    Files.size(directory.resolve("nexusd.db")) >> 20,
                    pod.readyS(),
                    pod.atReady().cpuSeconds());
        }
    }
}
