package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replaces three servers of the last release in turn, each as soon as the last is ready, while a sidecar and a client of that release publish and work. */
@ExtendWith(ShowLogs.class)
@ReleaseRun
class RollingJobsUpgradeIT {
    private static final int SERVERS = 3;
    private static final int BACKLOG = 1000;
    private static final int CONCURRENCY = 4;

    private static Message ordered(int number) {
        String key = "key" + number % 4;
        return Message.of("j", key + ":" + number).orderKey(key).dedupId("backlog-" + number);
    }

    /** The settings are those of the production example, and the defaults. */
    @ParameterizedTest(name = "disks {0}, jobs.min-copies {1}")
    @CsvSource({"true, 2", "false, 1"})
    void shouldRunEachJobOnceAndEachKeyInOrder(boolean hasDisks, String minCopies, @TempDir Path parent) {
        Map<String, String> settings = Map.of(
                "NEXUSD_JOBS_GROUPS",
                "w/j",
                "NEXUSD_JOBS_MIN_COPIES",
                minCopies,
                "NEXUSD_JOBS_DEDUP_WINDOW_MS",
                "3600000",
                "NEXUSD_JOBS_BACKLOG_BYTES",
                hasDisks ? "64K" : "16M");
        Path released = Baseline.jar();
        try (JobServers servers = new JobServers(SERVERS, settings)) {
            (hasDisks ? servers.withDisks(parent) : servers).startAll(released);
            TestDaemon sidecar = servers.startSidecar(released);
            // The server that is replaced first holds the keys.
            Set<String> confirmed =
                    new HashSet<>(JobServers.publish(servers.get(0), BACKLOG, RollingJobsUpgradeIT::ordered));
            for (TestDaemon server : servers.all()) {
                confirmed.addAll(JobServers.publish(server, BACKLOG, i -> Message.of("j", server.appPort() + ":" + i)));
            }

            try (Program load = new Program(Program.java(
                    "-cp",
                    released.toString(),
                    "src/test/resources/upgrade/JobLoad.java",
                    "127.0.0.1:" + sidecar.awaitReady().appPort()))) {
                awaitProgress(load);
                for (int i = 0; i < SERVERS; i++) {
                    JobServers.stop(List.of(servers.get(i)));
                    awaitProgress(load);
                    servers.start(i, TestDaemon.jar()).awaitReady();
                    awaitProgress(load);
                }
                load.send("finish");
                load.awaitLines("stopped", 1);
                confirmed.addAll(load.lines("confirmed "));
                // The jobs of a key run one at a time, which takes minutes on a busy machine.
                for (int left = missing(confirmed, load.lines("done ")).size();
                        left > 0;
                        left = missing(confirmed, load.lines("done ")).size()) {
                    int before = left;
                    await().atMost(MixedMesh.LIMIT)
                            .untilAsserted(() -> assertThat(missing(confirmed, load.lines("done ")))
                                    .hasSizeLessThan(before));
                }
                JobServers.awaitFigure(servers.get(0), "w", "backlog", 0);

                List<String> done = load.lines("done ");
                assertThat(load.lines("refused ")).isEmpty();
                assertThat(done.size() - confirmed.size())
                        .as("repeated jobs")
                        .isLessThanOrEqualTo(SERVERS * CONCURRENCY);
                JobServers.assertKeysInOrder(done);
            }
            try (NexusdClient client = JobServers.connect(sidecar)) {
                assertThat(client.publish(ordered(0)).isDuplicate()).isTrue();
                assertThat(client.publish(ordered(BACKLOG - 1)).isDuplicate()).isTrue();
            }
        }
    }

    private static Set<String> missing(Set<String> confirmed, List<String> done) {
        Set<String> missing = new HashSet<>(confirmed);
        done.forEach(missing::remove);
        return missing;
    }

    private static void awaitProgress(Program load) {
        for (String prefix : List.of("confirmed load", "confirmed key0", "done ")) {
            int count = load.lines(prefix).size() + 20;
            await(prefix)
                    .atMost(MixedMesh.LIMIT)
                    .until(() -> load.lines(prefix).size() >= count
                            || !load.lines("refused ").isEmpty());
        }
        assertThat(load.lines("refused ")).isEmpty();
    }
}
