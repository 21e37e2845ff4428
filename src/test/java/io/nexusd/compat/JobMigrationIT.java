package io.nexusd.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.bus.Storage.Table;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.Release;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Current servers start on the data directories and backups that the servers of a release have left. */
@ExtendWith(ShowLogs.class)
@LongRun
class JobMigrationIT {
    private static final int JOBS = 300;
    private static final int FAILED_JOBS = 5;
    private static final String MIGRATED = "jobs migrated from format 1";
    private static final Map<String, String> SETTINGS = Map.of(
            "NEXUSD_JOBS_GROUPS", "w/j,later/later,paused/paused,failing/failing",
            "NEXUSD_JOBS_DEDUP_WINDOW_MS", "3600000",
            "NEXUSD_JOBS_BACKLOG_BYTES", "64K");

    /** The texts of the jobs of the group w that are to run. */
    private final List<String> open = new ArrayList<>();

    @TempDir
    Path parent;

    private JobServers servers(int count) {
        return new JobServers(count, SETTINGS).withDisks(parent);
    }

    private static Subscribe worker(String group, String topic) {
        return Subscribe.to(topic).group(group).acknowledged();
    }

    private static Message ordered(int number) {
        String key = "key" + number % 3;
        return Message.of("j", key + ":" + number).orderKey(key).dedupId("id-" + number);
    }

    private static void cli(TestDaemon node, String... words) {
        CliRun.start("127.0.0.1", node.appPort(), "", words).ends(0);
    }

    /** Stores each kind of job that a release has, in memory and beyond it. */
    private void fill(Release release, List<TestDaemon> servers) {
        TestDaemon first = servers.get(0);
        if (release != Release.V0_3) {
            // Release 0.4 keeps ordered jobs in memory only.
            open.addAll(JobServers.publish(first, release == Release.V0_4 ? 20 : JOBS, JobMigrationIT::ordered));
            JobServers.publish(first, FAILED_JOBS, i -> Message.of("failing", "broken"));
            try (NexusdClient client = JobServers.connect(first)) {
                client.subscribe(worker("failing", "failing").giveUpAfter(1, "nowhere"), job -> {
                    throw new IllegalStateException("out of paper");
                });
                JobServers.awaitFigure(first, "failing", "failed", FAILED_JOBS);
            }
            JobServers.publish(first, JOBS, i -> Message.of("later", "tomorrow").delay(Duration.ofDays(1)));
            cli(first, "GROUPS", "PAUSE", "paused");
            JobServers.publish(first, 1, i -> Message.of("paused", "held"));
        }
        for (TestDaemon server : servers) {
            open.addAll(JobServers.publish(server, JOBS, i -> Message.of("j", server.appPort() + ":" + i)));
        }
    }

    private void assertAllIsKept(Release release, TestDaemon node) {
        assertOpenJobsRunOnce(node);
        if (release == Release.V0_3) {
            return;
        }
        JobServers.awaitFigure(node, "later", "delayed", JOBS);
        JobServers.awaitFigure(node, "failing", "failed", FAILED_JOBS);
        assertThat(node.body("/api/v1/jobs?group=failing&state=failed")).contains("out of paper", "\"attempts\":1,");
        try (NexusdClient client = JobServers.connect(node)) {
            assertThat(client.publish(ordered(0)).isDuplicate()).isTrue();
            List<String> done = new CopyOnWriteArrayList<>();
            client.subscribe(worker("paused", "paused"), job -> done.add(job.text()));
            JobServers.awaitFigure(node, "paused", "workers", 1);
            JobServers.awaitFigure(node, "paused", "waiting", 1);
            assertThat(done).isEmpty();
            cli(node, "GROUPS", "RESUME", "paused");
            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).containsExactly("held"));
        }
    }

    private void assertOpenJobsRunOnce(TestDaemon node) {
        List<String> done = new CopyOnWriteArrayList<>();
        try (NexusdClient client = JobServers.connect(node)) {
            client.subscribe(worker("w", "j").concurrency(8), job -> done.add(job.text()));
            await().atMost(MixedMesh.LIMIT)
                    .untilAsserted(() -> assertThat(done.size()).isGreaterThanOrEqualTo(open.size()));
            JobServers.awaitFigure(node, "w", "backlog", 0);
            JobServers.awaitFigure(node, "w", "running", 0);
        }
        assertThat(done.size()).isEqualTo(open.size());
        assertThat(done.stream().sorted().toList())
                .isEqualTo(open.stream().sorted().toList());
        JobServers.assertKeysInOrder(done);
    }

    @ParameterizedTest(name = "{0}, killed {1}")
    @CsvSource({"V0_3, true", "V0_4, true", "V0_4, false", "V0_5, true", "V0_5, false"})
    void shouldKeepAllAfterTheServersHaveEndedTogether(Release release, boolean areKilled) {
        try (JobServers servers = servers(release == Release.V0_5 ? 3 : 2)) {
            servers.startAll(release.jar());
            fill(release, servers.all());
            if (areKilled) {
                JobServers.kill(servers.all());
            } else {
                JobServers.stop(servers.all());
            }

            servers.startAll(TestDaemon.jar());

            assertAllIsKept(release, servers.get(0));
            servers.get(0).awaitLogged(MIGRATED);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_3")
    void shouldKeepAllOfABackup(Release release, @TempDir Path backups) throws IOException {
        try (JobServers servers = servers(release == Release.V0_5 ? 2 : 1)) {
            servers.startAll(release.jar());
            fill(release, servers.all());
            for (int i = 0; i < servers.all().size(); i++) {
                run(release.jar(), "backup", parent.resolve("" + i), backups.resolve("" + i));
            }
            JobServers.kill(servers.all());
            for (int i = 0; i < servers.all().size(); i++) {
                loseDirectory(i);
                run(TestDaemon.jar(), "restore", backups.resolve("" + i), parent.resolve("" + i));
            }

            servers.startAll(TestDaemon.jar());

            assertAllIsKept(release, servers.get(0));
        }
    }

    private static void run(Path jar, String command, Path from, Path to) {
        try (Program program =
                new Program(Program.java("-jar", jar.toString(), command, from.toString(), to.toString()))) {
            program.awaitSuccess();
        }
    }

    private void loseDirectory(int index) throws IOException {
        Files.move(parent.resolve("" + index), parent.resolve("lost-" + index));
    }

    @Test
    void shouldTakeTheJobsOfALostDirectoryFromTheirReplicas() throws IOException {
        try (JobServers servers = servers(2)) {
            servers.startAll(Release.V0_5.jar());
            fill(Release.V0_5, servers.all());
            JobServers.kill(servers.all());
            loseDirectory(0);

            servers.startAll(TestDaemon.jar());

            assertAllIsKept(Release.V0_5, servers.get(0));
        }
    }

    @Test
    void shouldNotRepeatWhatAnotherServerHasRunFromItsReplicas() {
        try (JobServers servers = servers(2)) {
            servers.startAll(Release.V0_5.jar());
            open.addAll(JobServers.publish(servers.get(0), JOBS, JobMigrationIT::ordered));
            open.addAll(JobServers.publish(servers.get(0), JOBS, i -> Message.of("j", "plain:" + i)));
            servers.get(0).kill();
            assertOpenJobsRunOnce(servers.get(1));
            open.clear();
            open.addAll(JobServers.publish(servers.get(1), JOBS, i -> Message.of("j", "later:" + i)));
            servers.get(1).kill();

            servers.startAll(TestDaemon.jar());

            assertOpenJobsRunOnce(servers.get(0));
        }
    }

    @Test
    void shouldHoldAKeyBackWhileItsEarlierJobsAreOnTheDiskOfAStoppedServer() {
        try (JobServers servers = servers(2)) {
            servers.startAll(Release.V0_5.jar());
            open.addAll(JobServers.publish(servers.get(0), JOBS, JobMigrationIT::ordered));
            JobServers.stop(List.of(servers.get(1)));
            TestDaemon updated = servers.start(1, TestDaemon.jar()).awaitReady();
            MeshState.awaitFull(MixedMesh.LIMIT, servers.all());
            JobServers.stop(List.of(servers.get(0)));
            open.addAll(JobServers.publish(updated, 3, i -> ordered(JOBS + i)));

            servers.start(0, TestDaemon.jar());

            assertOpenJobsRunOnce(updated);
        }
    }

    @Test
    void shouldKeepTheJobsOfAnOlderServerOnItsDisk() throws IOException {
        try (JobServers servers = servers(2)) {
            servers.start(0, Release.V0_5.jar());
            servers.start(1, TestDaemon.jar()).awaitReady();
            servers.get(0).awaitReady();
            MeshState.awaitFull(MixedMesh.LIMIT, servers.all());
            fill(Release.V0_5, List.of(servers.get(0)));
            JobServers.awaitFigure(servers.get(0), "w", "single_copy", 0);
            JobServers.kill(servers.all());
            loseDirectory(0);

            servers.startAll(TestDaemon.jar());

            assertAllIsKept(Release.V0_5, servers.get(0));
        }
    }

    @Test
    void shouldGoBackByPublishingTheJobsOfANewerBackup(@TempDir Path backups) throws IOException {
        try (JobServers servers = servers(1)) {
            servers.startAll(TestDaemon.jar());
            open.addAll(JobServers.publish(servers.get(0), JOBS, JobMigrationIT::ordered));
            open.addAll(JobServers.publish(servers.get(0), JOBS, i -> Message.of("j", "plain:" + i)));
            JobServers.stop(servers.all());
            Path backup = backups.resolve("0");
            run(TestDaemon.jar(), "backup", parent.resolve("0"), backup);
            loseDirectory(0);
            servers.startAll(Release.V0_5.jar());

            String port = String.valueOf(servers.get(0).appPort());
            try (Program cli = new Program(
                    Program.ofJar(List.of("cli", "-p", port, "JOBS", "REPUBLISH", "w", backup.toString())))) {
                cli.awaitSuccess();
            }

            assertOpenJobsRunOnce(servers.get(0));
        }
    }

    @Test
    void shouldContinueAMigrationAfterAKill(@TempDir Path original) throws IOException, SQLException {
        String padding = ":" + "x".repeat(16_000);
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("NEXUSD_JOBS_BACKLOG_BYTES", "4M");
        try (JobServers servers = new JobServers(1, settings).withDisks(parent)) {
            servers.startAll(Release.V0_5.jar());
            fill(Release.V0_5, servers.all());
            open.addAll(JobServers.publish(servers.get(0), 2500, i -> Message.of("j", "large:" + i + padding)));
            servers.get(0).kill();
            replaceFiles(parent.resolve("0"), original);

            // On a busy machine, the migration can end before the kill.
            for (int attempt = 1; !killDuringMigration(servers); attempt++) {
                assertThat(attempt).as("kills after the end of the migration").isLessThan(10);
                replaceFiles(original, parent.resolve("0"));
            }

            servers.start(0, TestDaemon.jar()).awaitReady().awaitLogged(MIGRATED);
            assertAllIsKept(Release.V0_5, servers.get(0));
        }
    }

    /** Kills a server once it has migrated some jobs, and returns whether others are left. */
    private boolean killDuringMigration(JobServers servers) throws SQLException {
        TestDaemon server = servers.start(0, TestDaemon.jar()).awaitServing();
        await().atMost(MixedMesh.LIMIT)
                .pollInterval(Duration.ofMillis(2))
                .ignoreException(SQLException.class)
                .until(() -> rows(Table.SEGMENT_JOBS) > JOBS);
        server.kill();
        return rows(Table.SPILLED_JOBS) > 0;
    }

    private long rows(Table table) throws SQLException {
        String url = "jdbc:sqlite:" + parent.resolve("0/nexusd.db").toUri() + "?mode=ro";
        try (Connection database = DriverManager.getConnection(url);
                PreparedStatement count = database.prepareStatement("SELECT count(*) FROM entries WHERE tbl = ?")) {
            count.setInt(1, table.id());
            try (ResultSet result = count.executeQuery()) {
                return result.next() ? result.getLong(1) : 0;
            }
        }
    }

    private static void replaceFiles(Path from, Path to) throws IOException {
        for (File old : to.toFile().listFiles(File::isFile)) {
            Files.delete(old.toPath());
        }
        for (File file : from.toFile().listFiles(File::isFile)) {
            Files.copy(file.toPath(), to.resolve(file.getName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }
}
