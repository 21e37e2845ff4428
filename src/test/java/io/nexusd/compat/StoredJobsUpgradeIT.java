package io.nexusd.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.Release;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backlog that a release has spilled gets its second disk after the upgrade, beside a sidecar that is not upgraded yet. */
@ExtendWith(ShowLogs.class)
@LongRun
class StoredJobsUpgradeIT {
    private static final int JOBS = 200;

    private final String seed = String.valueOf(FreePort.tcp());

    @TempDir
    Path parent;

    private TestDaemon.Builder node(String name, Path jar) {
        return TestDaemon.onLoopback(name)
                .command(jar.equals(TestDaemon.jar()) ? List.of() : Program.java("-jar", jar.toString()))
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + seed)
                .environment("NEXUSD_JOBS_GROUPS", "w/j")
                .environment("NEXUSD_JOBS_BACKLOG_BYTES", "16K");
    }

    private TestDaemon.Builder server(String name, Path jar) {
        return node(name, jar)
                .environment("NEXUSD_DATA_DIR", parent.resolve(name).toString());
    }

    private static void put(TestDaemon node, int from, boolean isOrdered) {
        try (NexusdClient client =
                NexusdClient.connect("127.0.0.1:" + node.awaitReady().appPort())) {
            IntStream.range(from, from + JOBS)
                    .mapToObj(i -> Message.of("j", String.valueOf(i)))
                    .map(job -> client.publishAsync(isOrdered ? job.orderKey("k") : job))
                    .toList()
                    .forEach(confirmed -> confirmed.toCompletableFuture().join());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_3", "V0_4", "V0_5"})
    void shouldKeepEveryJobThroughAnUpgradeAndARefusedDowngrade(Release release) {
        List<Path> jars = List.of(release.jar(), TestDaemon.jar());
        for (int i = 0; i < jars.size(); i++) {
            try (TestDaemon node = server("a", jars.get(i))
                    .environment("NEXUSD_MESH_PORT", seed)
                    .start()) {
                put(node, i * JOBS, i == 1);
                assertThat(node.logLines().stream().filter(line -> line.contains("data directory upgraded")))
                        .hasSize(i);
                node.kill();
            }
        }
        try (TestDaemon old = server("a", release.jar()).start()) {
            assertThat(old.exitCode(MixedMesh.LIMIT)).isOne();
            assertThat(old.logLines()).anyMatch(line -> line.contains("has format 2"));
        }

        try (TestDaemon node = server("a", TestDaemon.jar())
                        .environment("NEXUSD_MESH_PORT", seed)
                        .start();
                NexusdClient worker =
                        NexusdClient.connect("127.0.0.1:" + node.awaitReady().appPort())) {
            List<Integer> done = new CopyOnWriteArrayList<>();
            worker.subscribe(Subscribe.to("j").group("w").acknowledged(), job -> done.add(Integer.valueOf(job.text())));
            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).hasSize(2 * JOBS));
            assertThat(done)
                    .doesNotHaveDuplicates()
                    .filteredOn(job -> job / JOBS == 1)
                    .isSorted();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_3", "V0_4"})
    void shouldSurviveTheLossOfAnUpgradedVolume(Release release) {
        try (TestDaemon old = server("a", release.jar())
                        .environment("NEXUSD_MESH_PORT", seed)
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + old.appPort())) {
            IntStream.range(1, JOBS)
                    .mapToObj(i -> client.publishAsync(Message.of("j", "job " + i)))
                    .toList()
                    .forEach(confirmed -> confirmed.toCompletableFuture().join());
            old.kill();
        }
        try (TestDaemon a = server("a", TestDaemon.jar())
                        .environment("NEXUSD_MESH_PORT", seed)
                        .start();
                TestDaemon b = server("b", TestDaemon.jar()).start();
                TestDaemon sidecar = node("sidecar", release.jar()).start();
                NexusdClient publisher =
                        NexusdClient.connect("127.0.0.1:" + a.awaitReady().appPort());
                NexusdClient worker =
                        NexusdClient.connect("127.0.0.1:" + sidecar.awaitReady().appPort())) {
            MeshState.awaitFull(MixedMesh.LIMIT, List.of(a, b.awaitReady(), sidecar));
            await().atMost(MixedMesh.LIMIT)
                    .until(() -> new JsonObject(a.body("/api/v1/groups"))
                                    .getJsonArray("groups")
                                    .getJsonObject(0)
                                    .getLong("single_copy")
                            == 0);
            assertThat(publisher.publish("j", "last").disks()).isEqualTo(2);
            a.kill();

            Set<String> done = ConcurrentHashMap.newKeySet();
            worker.subscribe(Subscribe.to("j").group("w").acknowledged(), job -> done.add(job.text()));
            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).hasSize(JOBS));
        }
    }
}
