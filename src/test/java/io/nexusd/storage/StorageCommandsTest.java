package io.nexusd.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backup, restore, inspection and migration of a directory that release 0.3.0 has written. */
class StorageCommandsTest {
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(text, true, UTF_8);

    @TempDir
    Path parent;

    private Path old;

    @BeforeEach
    void copyTheDirectory() throws IOException {
        old = copy(Path.of("src/test/resources/data/format-1"), "old");
    }

    private Path copy(Path from, String name) throws IOException {
        Path to = Files.createDirectories(parent.resolve(name));
        for (String file : files(from).keySet()) {
            Files.copy(from.resolve(file), to.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        return to;
    }

    private static Map<String, ByteBuffer> files(Path directory) throws IOException {
        Map<String, ByteBuffer> all = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                all.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return all;
    }

    /** The files of a node that was killed with a job of a further group in its log. */
    private Path killed() throws Exception {
        Path running = copy(old, "running");
        Database database = Database.open(running, "default");
        Database.Entry job =
                database.read(new Storage.Read(Table.JOBS, "", 0, false, 1)).get(0);
        database.commit(List.of(), List.of(new Database.Entry(job.table(), "later", 1, job.state(), job.message())));
        Path killed = copy(running, "killed");
        database.close();
        return killed;
    }

    private String inspect(Path directory, int exitCode) {
        text.reset();
        assertThat(InspectCommand.run(new String[] {"inspect", directory.toString()}, out, out))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString(UTF_8);
    }

    private int restore(Path from, Path to) {
        return RestoreCommand.run(new String[] {from.toString(), to.toString()}, out, out);
    }

    private static long jobs(Path directory) throws StorageException {
        Database database = Database.open(directory, "default");
        database.close();
        return database.jobs().stream().mapToLong(Storage.Extent::rows).sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed", "killed, without the index of its log"})
    void shouldInspectAndBackUpWithoutAChange(String state) throws Exception {
        Path killed = killed();
        Path directory = state.equals("stopped") ? parent.resolve("running") : killed;
        if (state.contains("without")) {
            Files.delete(directory.resolve("nexusd.db-shm"));
        }
        Map<String, ByteBuffer> before = files(directory);

        assertThat(inspect(directory, 0))
                .contains(
                        "check: ok",
                        "retained messages: 10",
                        ": 10 jobs",
                        "later: 1 jobs",
                        "durable subscriptions: 1",
                        "MQTT sessions: 1",
                        ": 10 messages");
        assertThat(BackupCommand.run(new String[] {directory.toString(), parent + "/copy"}, out, out))
                .as("%s", text)
                .isZero();

        assertThat(files(directory)).isEqualTo(before);
        assertThat(jobs(parent.resolve("copy"))).isEqualTo(11);
    }

    @ParameterizedTest(name = "the copy has been in use: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNameAnOldLogAndRestoreBesideIt(boolean wasUsed) throws Exception {
        Path killed = killed();
        Path backup = parent.resolve("backup");
        BackupCommand.run(new String[] {old.toString(), backup.toString()}, out, out);
        if (wasUsed) {
            jobs(backup);
        }
        copy(backup, "killed");

        assertThatThrownBy(() -> jobs(killed)).hasMessageContainingAll("nexusd.db-wal", "nexusd restore");
        assertThat(inspect(killed, 1)).contains("nexusd.db-wal");
        assertThat(restore(backup, killed)).as("%s", text).isZero();

        assertThat(jobs(killed)).isEqualTo(10);
        assertThat(killed.resolve("replaced-1/nexusd.db-wal")).exists();
    }

    @Test
    void shouldRestoreNeitherADamagedBackupNorUnderARunningNode() throws Exception {
        Path killed = killed();
        Database running = Database.open(killed, "default");
        assertThat(restore(old, killed)).isOne();
        running.close();
        assertThat(restore(killed, killed)).isOne();
        byte[] bytes = Files.readAllBytes(old.resolve("nexusd.db"));
        Files.write(
                old.resolve("nexusd.db"),
                new String(bytes, ISO_8859_1).replace("job 5", "job X").getBytes(ISO_8859_1));

        assertThat(restore(old, killed)).isOne();

        assertThat(text.toString(UTF_8)).contains("another daemon", "both the backup", "wrong checksum");
        assertThat(inspect(old, 1)).contains("is damaged");
        assertThat(jobs(killed)).isEqualTo(11);
    }

    @Test
    void shouldKeepAndReportTheFormatUntilANodeOpensTheDirectory() throws Exception {
        Path backup = parent.resolve("backup");
        Path data = parent.resolve("data");
        assertThat(BackupCommand.run(new String[] {old.toString(), backup.toString()}, out, out))
                .isZero();
        assertThat(restore(backup, data)).isZero();
        assertThat(text.toString(UTF_8).lines()).filteredOn("format: 1"::equals).hasSize(2);
        assertThat(inspect(data, 0)).contains("format: 1");

        assertThat(jobs(data)).isEqualTo(10);
        assertThat(jobs(parent.resolve("new"))).isZero();

        assertThat(inspect(data, 0)).contains("format: 3");
        assertThat(inspect(parent.resolve("new"), 0)).contains("format: 3");
        text.reset();
        assertThat(restore(data, backup)).isZero();
        assertThat(text.toString(UTF_8)).contains("format: 3");
    }

    @Test
    void shouldCountTheBodiesOfAllSeriesByGroup() throws Exception {
        Database database = Database.open(old, "default");
        byte[] message = database.read(new Storage.Read(Table.JOBS, "", 0, false, 1))
                .get(0)
                .message();
        long formerBytes = database.jobBytes();
        List<Database.Entry> rows = new ArrayList<>();
        for (int series = 0; series < 300; series++) {
            for (Table table : List.of(Table.SEGMENT_JOBS, Table.SEGMENT_REPLICAS)) {
                String key = (1000 + series) + " $share/g/a b";
                rows.add(new Database.Entry(table.id(), key, 0, new byte[0], message));
                rows.add(new Database.Entry(table.id(), key, 1, new byte[0], new byte[0]));
            }
        }
        database.commit(List.of(), rows);
        database.close();

        database = Database.open(old, "default");
        long tableBytes = 300L * (2 * (48 + 2 * 17) + message.length);
        assertThat(database.usage().shares())
                .containsEntry(new Storage.Share(Table.JOBS, "$share/g/a b"), tableBytes)
                .containsEntry(new Storage.Share(Table.JOB_REPLICAS, ""), tableBytes);
        assertThat(database.jobBytes()).isEqualTo(formerBytes + 2 * tableBytes);
        database.close();
        String line = "\n  'g' on 'a b': 300 jobs (" + 300 * message.length + " bytes)\n";
        assertThat(inspect(old, 0))
                .contains("groups: 2" + line, "replicas of jobs: 300 (" + 300 * message.length + " bytes)" + line);
    }

    @Test
    void shouldLeaveTheIdentityOfTheDirectoryOutOfABackup() throws Exception {
        Database database = Database.open(old, "default");
        for (String key : List.of("", "other")) {
            database.commit(
                    List.of(), List.of(new Database.Entry(Table.SERVERS.id(), key, 0, new byte[1], new byte[0])));
        }
        database.close();

        assertThat(BackupCommand.run(new String[] {old.toString(), parent + "/copy"}, out, out))
                .isZero();

        database = Database.open(parent.resolve("copy"), "default");
        assertThat(database.count(new Storage.Keys(Table.SERVERS, "")))
                .containsExactly(new Storage.Extent(Table.SERVERS, "other", 1));
        database.close();
    }

    @Test
    void shouldNotStartEmptyAfterAnInterruptedRestore() throws Exception {
        Path data = Files.createDirectory(parent.resolve("data"));
        Files.copy(old.resolve("nexusd.db"), data.resolve(DataDirectory.RESTORED));

        assertThatThrownBy(() -> jobs(data)).hasMessageContaining("interrupted");
        assertThat(restore(old, data)).isZero();
        assertThat(jobs(data)).isEqualTo(10);
    }

    /** The files of a node that was killed while it gave a new or restored database its log. That step uses a rollback journal. */
    private Path killedAtItsFirstStart(Path backup) throws Exception {
        Path starting = parent.resolve("starting");
        assertThat(restore(backup, starting)).isZero();
        try (Connection connection = Format.connect(starting.resolve("nexusd.db"), false);
                Statement sql = connection.createStatement()) {
            // Without syncs, the journal is valid before the commit.
            sql.executeUpdate("PRAGMA synchronous = OFF; BEGIN IMMEDIATE; PRAGMA user_version = 0");
            Path killed = copy(starting, "killed at the start");
            assertThat(killed.resolve("nexusd.db-journal")).isNotEmptyFile();
            return killed;
        }
    }

    @Test
    void shouldStartAfterAKillDuringTheFirstStart() throws Exception {
        assertThat(jobs(killedAtItsFirstStart(old))).isEqualTo(10);
    }

    @Test
    void shouldStartEmptyBesideTheJournalOfADeletedDatabase() throws Exception {
        Path data = killedAtItsFirstStart(old);
        Files.delete(data.resolve("nexusd.db"));

        assertThat(jobs(data)).isZero();
    }

    @Test
    void shouldRestoreAfterAKillDuringTheFirstStart() throws Exception {
        Path data = killedAtItsFirstStart(old);

        assertThat(restore(killed(), data)).isZero();

        assertThat(jobs(data)).isEqualTo(11);
    }

    @Test
    void shouldSurviveAKillAtAnyPointOfTheMigration() throws Exception {
        Database migrated = Database.open(copy(old, "migrated"), "default");
        migrated.close();
        Path written;
        try (Connection connection = Format.connect(old.resolve("nexusd.db"), false);
                Statement sql = connection.createStatement()) {
            sql.executeUpdate("PRAGMA journal_mode = WAL; BEGIN IMMEDIATE");
            Format.extend(connection);
            sql.executeUpdate("COMMIT");
            written = copy(old, "written");
        }
        byte[] log = Files.readAllBytes(written.resolve("nexusd.db-wal"));
        assertThat(log).isNotEmpty();

        for (int length = log.length; length > 0; length -= 3000) {
            Path killed = copy(written, "at " + length);
            Files.write(killed.resolve("nexusd.db-wal"), Arrays.copyOf(log, length));
            Database database = Database.open(killed, "default");
            assertThat(database.jobs()).isNotEmpty().isEqualTo(migrated.jobs());
            database.close();
        }
    }
}
