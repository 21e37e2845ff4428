package io.nexusd.measure.compare;

import io.nexusd.client.Message;
import io.nexusd.measure.Table;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Measures the start of a pod whose data directory has a million jobs, and then 1 GiB of them, after a kill. */
final class StoredStart {
    private static final int JOBS = 1_000_000;
    private static final int JOBS_OF_A_GIB = 2_400_000;
    private static final int BURST = 5000;
    private static final int ROUNDS = 3;

    private StoredStart() {}

    static void run(Path directory) throws IOException {
        Map<String, String> keys =
                Map.of("NEXUSD_DATA_DIR", directory.toString(), "NEXUSD_JOBS_GROUPS", "workers/jobs");
        Table table = new Table("The start of a pod", "stored jobs", "MiB on disk", "ready s", "CPU s to ready");
        start(keys, directory, 0, table);
        fillAndStart(keys, directory, 0, JOBS, table);
        fillAndStart(keys, directory, JOBS, JOBS_OF_A_GIB, table);
        table.print();
    }

    private static void fillAndStart(Map<String, String> keys, Path directory, int present, int jobs, Table table)
            throws IOException {
        try (TestDaemon daemon = PodDaemon.builder("stored", 512)
                .environment(keys)
                .environment("NEXUSD_DATA_MAX_BYTES", "2G")
                .start()
                .awaitReady()) {

            for (int published = present; published < jobs; published += BURST) {
                PodDaemon.publish(daemon, BURST, job -> Message.of("jobs", new byte[256]));
            }
        }
        for (int round = 0; round < ROUNDS; round++) {
            start(keys, directory, jobs, table);
        }
    }

    private static void start(Map<String, String> keys, Path directory, int jobs, Table table) throws IOException {
        try (Servers pod =
                new Servers(new Servers.Setup(Servers.Kind.POD, TestDaemon.jar(), ""), 1, Optional.empty(), keys)) {
            table.row(
                    jobs,
                    Files.size(directory.resolve("nexusd.db")) >> 20,
                    pod.firstStart().seconds(),
                    pod.firstStart().cpuSeconds());
        }
    }
}
