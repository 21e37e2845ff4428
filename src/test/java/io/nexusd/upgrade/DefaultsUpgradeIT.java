package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.lab.Lab;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Installations of the last release that have relied on its defaults follow the steps of the changelog, and keep their waiting jobs. */
@ReleaseRun
@ExtendWith(ShowLogs.class)
class DefaultsUpgradeIT {
    private static final Subscribe WORKER =
            Subscribe.to("mail").group("mailers").acknowledged();

    @TempDir
    Path parent;

    /** Leaves jobs in a group that only a worker has created. */
    private static List<String> leaveJobs(TestDaemon node) {
        try (NexusdClient client = JobServers.connect(node)) {
            client.subscribe(WORKER, job -> {});
        }
        return JobServers.publish(node, 100, i -> Message.of("mail", "letter " + i));
    }

    private static void assertRun(TestDaemon node, List<String> jobs) {
        Set<String> done = ConcurrentHashMap.newKeySet();
        try (NexusdClient client = JobServers.connect(node)) {
            client.subscribe(WORKER, job -> done.add(job.text()));
            await().atMost(MixedMesh.LIMIT)
                    .untilAsserted(() -> assertThat(done).containsExactlyInAnyOrderElementsOf(jobs));
        }
    }

    private static void replaceInTurn(JobServers servers, IntFunction<Map<String, String>> environment) {
        for (int i = 0; i < servers.all().size(); i++) {
            JobServers.stop(List.of(servers.get(i)));
            servers.change(i, environment.apply(i)).start(i, TestDaemon.jar()).awaitReady();
            MeshState.awaitFull(MixedMesh.LIMIT, servers.all());
        }
    }

    private Map<String, String> withVolume(int server) {
        return Map.of("STATE_DIRECTORY", parent.resolve(String.valueOf(server)).toString());
    }

    /** As Compose, the manifests and the chart. */
    @Test
    void shouldStoreTheJobsOfServersThatGetVolumes() {
        try (JobServers servers = new JobServers(3, Map.of())) {
            servers.startAll(Baseline.jar());
            List<String> jobs = leaveJobs(servers.get(0));

            replaceInTurn(servers, this::withVolume);
            JobServers.stop(servers.all());
            servers.startAll(TestDaemon.jar());

            assertRun(servers.get(1), jobs);
        }
    }

    /** As a bare {@code kubectl set image}. */
    @Test
    void shouldKeepTheJobsOfContainersThatGetOnlyTheNewImage() {
        try (JobServers servers = new JobServers(3, Map.of())) {
            servers.startAll(Baseline.jar());
            List<String> jobs = leaveJobs(servers.get(0));

            replaceInTurn(servers, any -> Map.of("STATE_DIRECTORY", "", "NEXUSD_VOLUME", "/no-volume"));

            assertThat(servers.get(0).body("/api/v1/health")).contains("only in memory");
            assertRun(servers.get(1), jobs);
        }
    }

    /** The Debian package has named the directory that systemd provides. */
    @Test
    void shouldFindTheDirectoryOfAServiceWithoutItsFormerVariable() {
        try (JobServers servers = new JobServers(1, Map.of()).withDisks(parent)) {
            servers.start(0, Baseline.jar()).awaitReady();
            List<String> jobs = leaveJobs(servers.get(0));

            JobServers.stop(servers.all());
            servers.change(0, Map.of("NEXUSD_DATA_DIR", "")).change(0, withVolume(0));

            assertRun(servers.start(0, TestDaemon.jar()).awaitReady(), jobs);
        }
    }

    @Test
    void shouldKeepALanTogetherThatNamesItsCluster() {
        try (Lab lab = Lab.withHosts(2)) {
            TestDaemon[] nodes = {lab.host(0).startReleased(), lab.host(1).startReleased()};
            List.of(nodes).forEach(TestDaemon::awaitReady);
            MeshState.awaitFull(MixedMesh.LIMIT, List.of(nodes));
            List<String> jobs = leaveJobs(nodes[0]);

            for (int i = 0; i < nodes.length; i++) {
                JobServers.stop(List.of(nodes[i]));
                nodes[i] = lab.host(i)
                        .startByDefault(
                                "--data-dir", parent.resolve(String.valueOf(i)).toString())
                        .awaitReady();
                MeshState.awaitFull(MixedMesh.LIMIT, List.of(nodes));
            }

            assertRun(nodes[0], jobs);
        }
    }
}
