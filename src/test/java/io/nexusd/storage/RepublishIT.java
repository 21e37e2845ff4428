package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A mistaken purge is undone from a backup. */
@ExtendWith(ShowLogs.class)
class RepublishIT {
    /** More than a page of the list, and than the window of publishes. */
    private static final int ORDERED = 600;

    private static final int KEYS = 3;
    private static final int JOBS = ORDERED + 2;
    private static final int OPTIONS = 5;

    @TempDir
    Path parent;

    private TestDaemon.Builder daemon() {
        return TestDaemon.onLoopback("republish")
                .environment("NEXUSD_DATA_DIR", parent.resolve("data").toString())
                .environment("NEXUSD_JOBS_BACKLOG_BYTES", "64K")
                .environment("NEXUSD_JOBS_GROUPS", "w/j/#,audit/audited,both/audited");
    }

    private static CliRun cli(TestDaemon daemon, String... words) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", words);
    }

    private CliRun republish(TestDaemon daemon, String group, String... options) {
        return cli(
                daemon,
                Stream.concat(Stream.of("--json", "JOBS", "REPUBLISH", group, parent + "/backup"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static long count(CliRun run, String field) {
        return run.ends(0).objects().get(0).getLong(field);
    }

    private void backUp() {
        backUp("data", "backup");
    }

    private void backUp(String data, String backup) {
        assertThat(BackupCommand.run(new String[] {parent + "/" + data, parent + "/" + backup}, System.out, System.err))
                .isZero();
    }

    private void fillAndBackUp(NexusdClient client) {
        client.publish(Message.of("j/later", "later").delay(Duration.ofHours(1)));
        client.publish(Message.of("j/once", "-1").dedupId("order-17"));
        IntStream.range(0, ORDERED)
                .mapToObj(
                        i -> client.publishAsync(Message.of("j/ordered", "" + i).orderKey("k" + i % KEYS)))
                .toList()
                .forEach(confirmed -> confirmed.toCompletableFuture().join());
        backUp();
    }

    @Test
    @LongRun
    void shouldReturnEachPurgedJobOnceWithItsOrderAndDelay() {
        try (TestDaemon daemon = daemon().start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            fillAndBackUp(client);
            assertThat(count(republish(daemon, "w"), "already_in_group")).isEqualTo(JOBS);
            cli(daemon, "GROUPS", "PURGE", "w").ends(0);

            assertThat(count(republish(daemon, "w", "--dry-run"), "would_publish"))
                    .isEqualTo(JOBS);
            CliRun first = republish(daemon, "w");
            assertThat(count(first, "published")).isEqualTo(JOBS);
            assertThat(first.err()).contains("plain subscribers");
            assertThat(count(republish(daemon, "w"), "already_in_group")).isEqualTo(JOBS);

            List<Integer> done = new CopyOnWriteArrayList<>();
            client.subscribe(
                    Subscribe.to("j/#").group("w").acknowledged(), job -> done.add(Integer.valueOf(job.text())));
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> cli(daemon, "--json", "JOBS", "LIST", "w")
                                    .ends(0)
                                    .lines()
                                    .size()
                            == 1);
            CliRun late = republish(daemon, "w");
            assertThat(count(late, "published")).isZero();
            assertThat(count(late, "duplicates")).isEqualTo(JOBS - 1);

            assertThat(done).hasSize(JOBS - 1).doesNotHaveDuplicates();
            IntStream.range(0, KEYS)
                    .forEach(key -> assertThat(done)
                            .filteredOn(job -> job % KEYS == key)
                            .isSorted());
            JsonObject delayed =
                    cli(daemon, "--json", "JOBS", "LIST", "w").ends(0).objects().get(0);
            assertThat(delayed.getString("state")).isEqualTo("delayed");
            assertThat(delayed.getLong("due_in_ms")).isBetween(3_000_000L, 3_600_000L);
        }
    }

    private TestDaemon server(String name, int meshPort, int peerPort) {
        return daemon().environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_DATA_DIR", parent.resolve(name).toString())
                .environment("NEXUSD_MESH_PORT", String.valueOf(meshPort))
                .environment("NEXUSD_PEERS", "127.0.0.1:" + peerPort)
                .start();
    }

    /** The option of a job depends on its number. The last of every five jobs is ordered. */
    private static Message withOption(int number) {
        Message job = Message.of("j/any", String.valueOf(number));
        return switch (number % OPTIONS) {
            case 0 -> job;
            case 1 -> job.dedupId("id-" + number);
            case 2 -> job.delay(Duration.ofSeconds(1));
            case 3 -> job.deliverAt(Instant.now().plusSeconds(1));
            default -> job.orderKey("k");
        };
    }

    @Test
    void shouldRunEachJobOfTwoBackupsOnceBesideAWorker() {
        int firstPort = FreePort.tcp();
        int secondPort = FreePort.tcp();
        List<Integer> jobs = IntStream.range(0, 20 * OPTIONS).boxed().toList();
        List<Integer> done = new CopyOnWriteArrayList<>();
        try (TestDaemon first = server("data", firstPort, secondPort);
                TestDaemon second = server("data2", secondPort, firstPort);
                NexusdClient one =
                        NexusdClient.connect("127.0.0.1:" + first.awaitReady().appPort());
                NexusdClient other =
                        NexusdClient.connect("127.0.0.1:" + second.awaitReady().appPort())) {
            MeshState.awaitFull(LoopbackMesh.LIMIT, List.of(first, second));
            jobs.forEach(number -> (number % 2 == 0 ? one : other).publish(withOption(number)));
            backUp();
            backUp("data2", "backup2");
            cli(first, "GROUPS", "PURGE", "w").ends(0);
            other.subscribe(
                    Subscribe.to("j/#").group("w").acknowledged(), job -> done.add(Integer.valueOf(job.text())));

            assertThat(count(republish(first, "w", parent + "/backup2"), "published"))
                    .isEqualTo(jobs.size());

            await().atMost(LoopbackMesh.LIMIT)
                    .until(
                            () -> cli(first, "--json", "JOBS", "LIST", "w")
                                    .ends(0)
                                    .lines(),
                            List::isEmpty);
            assertThat(done).containsExactlyInAnyOrderElementsOf(jobs);
            assertThat(done).filteredOn(job -> job % OPTIONS == OPTIONS - 1).isSorted();
        }
    }

    @Test
    @LongRun
    void shouldPublishNothingForAWrongGroupOrUnaskedToAnotherOne() {
        try (TestDaemon daemon = daemon().start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            assertThat(republish(daemon, "w").ends(1).err()).contains("nexusd.db is missing");
            client.publish("audited", "job");
            backUp();
            cli(daemon, "GROUPS", "PURGE", "both").ends(0);

            assertThat(republish(daemon, "typo").ends(6).err()).contains("no group 'typo'");
            assertThat(republish(daemon, "w").ends(6).err()).contains("no job of the group 'w'");
            assertThat(republish(daemon, "both").ends(6).err()).contains("audit/audited", "--other-groups");
            assertThat(republish(daemon, "both", "--dry-run").ends(0).err()).contains("audit/audited");

            assertThat(count(republish(daemon, "both", "--other-groups"), "published"))
                    .isOne();
            assertThat(cli(daemon, "--json", "JOBS", "LIST", "audit").ends(0).lines())
                    .hasSize(2);
        }
    }
}
