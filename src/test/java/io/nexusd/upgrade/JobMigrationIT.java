package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.bus.Storage.Table;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.SteppedClock;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Current servers start on the data directories and backups that the servers of a release have left. The last release runs here. The earlier
 * ones have left archives in {@code data/releases}, with one directory for each server, as {@link #fill} wrote them, and the open jobs in
 * {@code open.txt}.
 */
@ExtendWith(ShowLogs.class)
@LongRun
class JobMigrationIT {
    private static final int JOBS = 300;
    private static final int FAILED_JOBS = 5;
    /** A day after the archives were written. Their pauses, delays and deduplication ids last for a year. */
    private static final Instant AFTER_ARCHIVING = Instant.parse("2027-01-07T00:00:00Z");

    private static final String MIGRATED = "jobs migrated from format 1";
    private static final String TEN_YEARS_MS = "315360000000";
    private static final Map<String, String> SETTINGS = Map.of(
            "NEXUSD_JOBS_GROUPS", "w/j,later/later,paused/paused,failing/failing",
            "NEXUSD_JOBS_DEDUP_WINDOW_MS", "31622400000",
            "NEXUSD_JOBS_FAILED_RETENTION_MS", TEN_YEARS_MS,
            "NEXUSD_JOBS_BACKLOG_BYTES", "64K");

    /** The texts of the jobs of the group w that are to run. */
    private final List<String> open = new ArrayList<>();

    @TempDir
    Path parent;

    private JobServers servers(int count) {
        return new JobServers(count, SETTINGS).withDisks(parent);
    }

    /** Servers for the directories of an archive. Their clock is that of the day after it was written. */
    private JobServers serversOfArchive(int count, Map<String, String> settings) {
        SteppedClock clock = new SteppedClock();
        clock.setTo(
                Math.toIntExact(Duration.between(Instant.now(), AFTER_ARCHIVING).toSeconds()));
        return new JobServers(count, settings).withDisks(parent).withClock(clock);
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

    /** Unpacks an archive into a directory, and returns the number of its servers. */
    private int unpack(String archive, Path to) throws IOException {
        try (ZipFile zip = new ZipFile("src/test/resources/data/releases/" + archive + ".zip")) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = to.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip.getInputStream(entry), file);
            }
        }
        open.addAll(Files.readAllLines(to.resolve("open.txt")));
        try (Stream<Path> entries = Files.list(to)) {
            return (int) entries.filter(Files::isDirectory).count();
        }
    }

    /** Stores each kind of job, in memory and beyond it. */
    private void fill(List<TestDaemon> servers) {
        TestDaemon first = servers.get(0);
        open.addAll(JobServers.publish(first, JOBS, JobMigrationIT::ordered));
        JobServers.publish(first, FAILED_JOBS, i -> Message.of("failing", "broken"));
        try (NexusdClient client = JobServers.connect(first)) {
            client.subscribe(worker("failing", "failing").giveUpAfter(1, "nowhere"), job -> {
                throw new IllegalStateException("out of paper");
            });
            JobServers.awaitFigure(first, "failing", "failed", FAILED_JOBS);
        }
        JobServers.publish(first, JOBS, i -> Message.of("later", "tomorrow").delay(Duration.ofDays(365)));
        cli(first, "GROUPS", "PAUSE", "paused");
        JobServers.publish(first, 1, i -> Message.of("paused", "held"));
        for (TestDaemon server : servers) {
            open.addAll(JobServers.publish(server, JOBS, i -> Message.of("j", server.appPort() + ":" + i)));
        }
    }

    private void assertAllIsKept(String release, TestDaemon node) {
        assertOpenJobsRunOnce(node);
        if (release.equals("0.3")) {
            return;
        }
        JobServers.awaitFigure(node, "later", "backlog", JOBS);
        JobServers.awaitFigure(node, "failing", "failed", FAILED_JOBS);
        assertThat(node.body("/api/v1/jobs?group=failing&state=failed")).contains("out of paper", "\"attempts\":1,");
        JobServers.awaitFigure(node, "later", "delayed", JOBS);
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

    @ParameterizedTest
    @CsvSource({"0.3, killed", "0.4, killed", "0.4, stopped", "0.5, killed", "0.5, stopped"})
    void shouldKeepAllAfterTheServersHaveEndedTogether(String release, String end) throws IOException {
        try (JobServers servers = serversOfArchive(unpack(release + "-" + end, parent), SETTINGS)) {
            servers.startAll(TestDaemon.jar());

            assertAllIsKept(release, servers.get(0));
            servers.get(0).awaitLogged("data directory upgraded");
            servers.get(0).awaitLogged(MIGRATED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4", "0.5"})
    void shouldKeepAllOfABackup(String release, @TempDir Path backups) throws IOException {
        try (JobServers servers = serversOfArchive(unpack(release + "-backup", backups), SETTINGS)) {
            restore(backups, servers);

            assertAllIsKept(release, servers.get(0));
        }
    }

    @ParameterizedTest(name = "from backups {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepAllOfTheLastRelease(boolean isRestored, @TempDir Path backups) throws IOException {
        try (JobServers servers = servers(2)) {
            servers.startAll(Baseline.jar());
            fill(servers.all());
            for (int i = 0; isRestored && i < 2; i++) {
                run(Baseline.jar(), "backup", parent.resolve("" + i), backups.resolve("" + i));
            }
            JobServers.kill(servers.all());

            if (isRestored) {
                loseDirectory(0);
                loseDirectory(1);
                restore(backups, servers);
            } else {
                servers.startAll(TestDaemon.jar());
            }

            assertAllIsKept(Baseline.version(), servers.get(0));
        }
    }

    private void restore(Path backups, JobServers servers) {
        for (int i = 0; Files.exists(backups.resolve("" + i)); i++) {
            run(TestDaemon.jar(), "restore", backups.resolve("" + i), parent.resolve("" + i));
        }
        servers.startAll(TestDaemon.jar());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4"})
    void shouldSurviveTheLossOfAnUpgradedDirectory(String release) throws IOException {
        try (JobServers servers = serversOfArchive(unpack(release + "-killed", parent), SETTINGS)) {
            servers.startAll(TestDaemon.jar());
            JobServers.awaitFigure(servers.get(0), "w", "backlog", open.size());
            JobServers.awaitFigure(servers.get(0), "w", "single_copy", 0);

            servers.get(0).kill();

            assertOpenJobsRunOnce(servers.get(1));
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
        try (JobServers servers = serversOfArchive(unpack("0.5-pair", parent), SETTINGS)) {
            loseDirectory(0);

            servers.startAll(TestDaemon.jar());

            assertAllIsKept("0.5", servers.get(0));
        }
    }

    @Test
    void shouldNotRepeatWhatAnotherServerHasRunFromItsReplicas() throws IOException {
        // The first server was killed. The second has run its jobs, has taken new ones, and was killed too.
        try (JobServers servers = serversOfArchive(unpack("0.5-diverged", parent), SETTINGS)) {

            servers.startAll(TestDaemon.jar());

            assertOpenJobsRunOnce(servers.get(0));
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
            servers.startAll(Baseline.jar());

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
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("NEXUSD_JOBS_BACKLOG_BYTES", "4M");
        try (JobServers servers = serversOfArchive(unpack("0.5-large", parent), settings)) {
            replaceFiles(parent.resolve("0"), original);

            // On a busy machine, the migration can end before the kill.
            for (int attempt = 1; !killDuringMigration(servers); attempt++) {
                assertThat(attempt).as("kills after the end of the migration").isLessThan(10);
                replaceFiles(original, parent.resolve("0"));
            }

            servers.start(0, TestDaemon.jar()).awaitReady().awaitLogged(MIGRATED);
            assertAllIsKept("0.5", servers.get(0));
        }
    }

    /** Kills a server once it has migrated some jobs, and returns whether others are left. */
    private boolean killDuringMigration(JobServers servers) throws SQLException {
        long spilled = rows(Table.SPILLED_JOBS);
        TestDaemon server = servers.start(0, TestDaemon.jar()).awaitServing();
        await().atMost(MixedMesh.LIMIT)
                .pollInterval(Duration.ofMillis(2))
                .ignoreException(SQLException.class)
                .until(() -> rows(Table.SPILLED_JOBS) < spilled);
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
