package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real daemons on real disks. */
@ExtendWith(ShowLogs.class)
class DataDirectoryIT {
    private static final int KILLS = Integer.getInteger("nexusd.kills", 3);

    private final int mqttPort = FreePort.tcp();
    private final MixedLoad load = new MixedLoad(mqttPort);

    @TempDir
    Path parent;

    @AfterEach
    void disconnect() {
        load.disconnect();
    }

    private TestDaemon.Builder daemon(Path directory) {
        return TestDaemon.onLoopback("data")
                .environment("NEXUSD_DATA_DIR", directory.toString())
                .environment("NEXUSD_MQTT_BIND", "127.0.0.1")
                .environment("NEXUSD_MQTT_PORT", String.valueOf(mqttPort));
    }

    @Test
    @Timeout(3600)
    void shouldMissNothingThatWasConfirmedBeforeAKill() throws Exception {
        long seed = Long.getLong("nexusd.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        // Jobs spill within a round.
        TestDaemon.Builder builder = daemon(parent.resolve("data")).environment("NEXUSD_JOBS_BACKLOG_BYTES", "8K");
        for (int round = 0; round < KILLS; round++) {
            try (TestDaemon daemon = builder.start().awaitReady()) {
                for (String kind : List.of("job", "session", "name")) {
                    if (round == 0 || random.nextBoolean()) {
                        load.receive(kind, daemon);
                    }
                }
                load.publish(daemon, 100 + random.nextInt(300));
                daemon.kill();
                load.disconnect();
            }
        }

        try (TestDaemon daemon = builder.start().awaitReady()) {
            System.out.println(KILLS + " kills, " + load.awaitAll(daemon) + " confirmed messages");
        }
    }

    @Test
    void shouldBackUpARunningNodeAndRefuseASecondDaemon() throws Exception {
        Path data = parent.resolve("data");
        Path copy = parent.resolve("copy");
        try (TestDaemon daemon = daemon(data).start().awaitReady()) {
            MixedLoad.KINDS.forEach(kind -> load.receive(kind, daemon));
            load.disconnect();
            load.publish(daemon, 40);
            load.disconnect();

            try (TestDaemon backup = TestDaemon.builder("backup")
                            .arguments("backup", data.toString(), copy.toString())
                            .start();
                    TestDaemon second = daemon(data).start()) {
                assertThat(backup.exitCode(LoopbackMesh.LIMIT)).isZero();
                assertThat(second.exitCode(LoopbackMesh.LIMIT)).isOne();
                assertThat(second.logLines()).anyMatch(line -> line.contains("another daemon uses the data directory"));
            }
        }

        try (TestDaemon restored = daemon(copy).start().awaitReady()) {
            assertThat(load.awaitAll(restored)).isGreaterThanOrEqualTo(40);
        }
    }

    @Test
    void shouldRetireANodeFromTheCommandLine() throws Exception {
        String meshPort = String.valueOf(FreePort.tcp());
        try (TestDaemon old = daemon(parent.resolve("old"))
                .environment("NEXUSD_NODE_NAME", "old")
                .environment("NEXUSD_MESH_PORT", meshPort)
                .environment("NEXUSD_JOBS_BACKLOG_BYTES", "8K")
                .start()
                .awaitReady()) {
            MixedLoad.KINDS.forEach(kind -> load.receive(kind, old));
            load.disconnect();
            load.publish(old, 400);
            load.disconnect();
            CliRun.start("127.0.0.1", old.appPort(), "", "RETIRE", "old").ends(6);

            try (TestDaemon heir = TestDaemon.onLoopback("heir")
                    .environment("NEXUSD_DATA_DIR", parent.resolve("heir").toString())
                    .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + meshPort)
                    .start()
                    .awaitReady()) {
                await().atMost(LoopbackMesh.LIMIT).until(() -> old.metric("nexusd_jobs_copies") == 2);
                List<JsonObject> progress = CliRun.start("127.0.0.1", old.appPort(), "", "--json", "RETIRE", "old")
                        .ends(0)
                        .objects();

                assertThat(progress.get(0).getLong("jobs")).isPositive();
                assertThat(progress.get(progress.size() - 1).getBoolean("done")).isTrue();
                heir.kill();
                old.kill();
            }
        }
        // The heir has not seen the end of the retired node, and would wait a minute for it.
        try (TestDaemon heir = daemon(parent.resolve("heir"))
                .environment("NEXUSD_JOBS_HOLDER_WAIT_MS", "0")
                .start()
                .awaitReady()) {
            assertThat(load.awaitAll(heir)).isGreaterThanOrEqualTo(400);
        }
    }

    /** Release 0.3.0 has written the directory, with the longest lifetimes. It also has spilled jobs and a cleared topic. */
    @Test
    void shouldOpenFormat1() throws IOException {
        Files.copy(Path.of("src/test/resources/data/format-1/nexusd.db"), parent.resolve("nexusd.db"));

        try (TestDaemon daemon = daemon(parent)
                .environment("NEXUSD_MQTT_MAX_SESSION_EXPIRY_S", "2147483647")
                .environment("NEXUSD_HISTORY_PAUSED_SUBSCRIPTION_TTL_MS", "315360000000")
                .start()
                .awaitReady()) {
            for (String kind : MixedLoad.KINDS) {
                load.receive(kind, daemon);
                await().atMost(LoopbackMesh.LIMIT)
                        .pollDelay(Duration.ZERO)
                        .untilAsserted(() -> assertThat(load.received(kind))
                                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 10)
                                        .mapToObj(i -> kind + " " + i)
                                        .toList()));
            }
        }
    }

    @Test
    void shouldLeaveFormat1UnchangedOnANearlyFullVolume() {
        Needs.NETWORK_NAMESPACES.require();
        String script =
                "mount -t tmpfs -o size=6m none %1$s && cp %2$s %1$s && head -c 1000000 /dev/zero >%1$s/filler && ! \"$@\" && cmp %2$s %1$s/nexusd.db"
                        .formatted(
                                parent,
                                Path.of("src/test/resources/data/format-1/nexusd.db")
                                        .toAbsolutePath());

        try (TestDaemon daemon = daemon(parent)
                .prefix(List.of("unshare", "--mount", "sh", "-c", script, "sh"))
                .start()) {
            assertThat(daemon.exitCode(LoopbackMesh.LIMIT))
                    .as("refused, with the same file")
                    .isZero();
            assertThat(daemon.logLines())
                    .anySatisfy(
                            line -> assertThat(line).contains("keeps format 1", "bytes free", "enlarge the volume"));
        }
    }

    /** Stores jobs, and zeroes a page in the middle of them. */
    private Path damagedDirectory() throws IOException, StorageException {
        Path data = parent.resolve("damaged");
        try (TestDaemon daemon = daemon(data)
                        .environment("NEXUSD_JOBS_GROUPS", "workers/job/#")
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            IntStream.range(0, 30).forEach(i -> client.publish("job/1", "<" + i + ">" + "x".repeat(100_000)));
        }
        // Moves the log into the file.
        Database.open(data, "default").close();
        byte[] bytes = Files.readAllBytes(data.resolve("nexusd.db"));
        int page = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("<15>xxx") / 4096;
        Arrays.fill(bytes, page * 4096, (page + 1) * 4096, (byte) 0);
        Files.write(data.resolve("nexusd.db"), bytes);
        return data;
    }

    @Test
    void shouldRebuildADamagedDatabaseOnlyIfItsVolumeHasRoom() throws Exception {
        Needs.NETWORK_NAMESPACES.require();
        Path damaged = damagedDirectory();
        Path data = Files.createDirectory(parent.resolve("data"));
        String mounts = "mount -t tmpfs -o size=%3$s none %1$s && cp %2$s/nexusd.db %1$s && exec \"$@\"";

        try (TestDaemon daemon = daemon(data)
                .prefix(List.of("unshare", "--mount", "sh", "-c", mounts.formatted(data, damaged, "8m"), "sh"))
                .start()) {
            assertThat(daemon.exitCode(LoopbackMesh.LIMIT)).isOne();
            assertThat(daemon.logLines())
                    .anySatisfy(line -> assertThat(line).contains("is damaged", "not rebuilt", "make room"));
        }
        try (TestDaemon daemon = daemon(data)
                .prefix(List.of("unshare", "--mount", "sh", "-c", mounts.formatted(data, damaged, "12m"), "sh"))
                .start()
                .awaitReady()) {
            daemon.awaitLogged("readable rows. It has lost");
            daemon.awaitLogged("the damaged database is kept");
            assertThat(daemon.metric("nexusd_data_repairs_total")).isOne();
        }
    }

    @Test
    void shouldStartAndDeliverOnAVolumeThatOthersHaveFilled() throws Exception {
        Needs.NETWORK_NAMESPACES.require();
        Path first = parent.resolve("first");
        try (TestDaemon daemon = daemon(first)
                        .environment("NEXUSD_JOBS_GROUPS", "workers/job/#")
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.publish("job/1", "before");
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> first.resolve("reserve").toFile().length() > 4 << 20);
        }
        Path data = Files.createDirectory(parent.resolve("data"));
        String mounts =
                "mount -t tmpfs -o size=16m none %1$s && cp %2$s/* %1$s && ! cat /dev/zero >%1$s/filler 2>/dev/null && exec \"$@\""
                        .formatted(data, first);

        try (TestDaemon daemon = daemon(data)
                .prefix(List.of("unshare", "--mount", "sh", "-c", mounts, "sh"))
                .start()
                .awaitReady()) {
            load.receive("job", daemon);
            await().atMost(LoopbackMesh.LIMIT)
                    .untilAsserted(() -> assertThat(load.received("job")).containsExactly("before"));
            daemon.awaitLogged("its reserve is in use");
        }
    }

    @Test
    void shouldRefuseOnAFullDiskAndRecoverInAHardenedContainer() throws Exception {
        Needs.NETWORK_NAMESPACES.require();
        Path data = Files.createDirectory(parent.resolve("data"));
        Path temporary = Files.createDirectory(parent.resolve("tmp"));
        String mounts = "mount -t tmpfs -o size=16m none " + data + " && mount -t tmpfs -o ro,noexec none " + temporary
                + " && exec \"$@\"";
        try (TestDaemon daemon = daemon(data)
                        .prefix(List.of("unshare", "--mount", "sh", "-c", mounts, "sh"))
                        .environment("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + temporary)
                        .environment("NEXUSD_JOBS_GROUPS", "workers/job/#")
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.publish("job/1", "before");
            Path filler = Path.of("/proc/" + daemon.pid() + "/root" + data + "/filler");
            assertThatThrownBy(() -> Files.write(filler, new byte[16 << 20])).hasMessageContaining("No space");
            await().atMost(LoopbackMesh.LIMIT).until(() -> daemon.metric("nexusd_data_refusing") == 1);

            assertThatThrownBy(() -> client.publish("job/2", "refused")).hasMessageContaining("data.dir");
            assertThatThrownBy(() ->
                            client.publish(Message.of("retained/1", "refused").retained()))
                    .hasMessageContaining("data.dir");
            client.publish("plain", "flows");

            Files.delete(filler);
            await().atMost(LoopbackMesh.LIMIT).ignoreExceptions().until(() -> client.publish("job/3", "after") != null);
            load.receive("job", daemon);
            await().atMost(LoopbackMesh.LIMIT)
                    .untilAsserted(() -> assertThat(load.received("job")).containsExactlyInAnyOrder("before", "after"));
        }
    }
}
