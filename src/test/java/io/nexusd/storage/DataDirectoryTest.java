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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
    private static final int ROWS = 200;

    @TempDir
    Path parent;

    private Path dir;
    private Path file;

    @BeforeEach
    void fill() throws StorageException {
        dir = parent.resolve("a b?c#%");
        file = dir.resolve("nexusd.db");
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("k", ROWS, 100));
        database.close();
    }

    private static List<Database.Entry> entries(String key, int count, int bytes) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(number -> new Database.Entry(
                        Table.SPILLED_JOBS.id(),
                        key,
                        number,
                        new byte[0],
                        Arrays.copyOf(("message " + number + ";").getBytes(UTF_8), bytes)))
                .toList();
    }

    private static List<String> read(Database database, String key, long after, boolean staysInKey, int maxBytes)
            throws StorageException {
        return database.read(new Storage.Read(Table.SPILLED_JOBS, key, after, staysInKey, maxBytes)).stream()
                .map(entry -> entry.key() + entry.number())
                .toList();
    }

    private void assertRefusedUnchanged(String cluster, String... texts) throws IOException {
        byte[] before = Files.readAllBytes(file);
        assertThatThrownBy(() -> Database.open(dir, cluster))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(texts);
        assertThat(file).hasBinaryContent(before);
    }

    @Test
    void shouldDeleteBeforeItWritesAndReadInOrder() throws StorageException {
        Database database = Database.open(dir, "shop");
        assertThat(database.jobs()).containsExactly(new Storage.Extent(Table.SPILLED_JOBS, "k", ROWS));

        database.commit(List.of(new Storage.Range(Table.SPILLED_JOBS, "k", 1, ROWS - 1)), entries("k", 2, 20));
        database.commit(List.of(), entries("ü\0😀", 1, 20));

        assertThat(read(database, "", 0, false, 1 << 20)).containsExactly("k1", "k2", "k200", "ü\0😀1");
        assertThat(read(database, "k", 1, true, 1 << 20)).containsExactly("k2", "k200");
        assertThat(read(database, "k", 1, true, 1)).containsExactly("k2");
        database.close();
    }

    @Test
    void shouldKeepItsFilesToTheirOwner() throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("k", 1, 20));

        try (Stream<Path> files = Files.list(dir)) {
            assertThat(files.toList())
                    .hasSize(5)
                    .allSatisfy(one -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(one)))
                            .isEqualTo("rw-------"));
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)))
                .isEqualTo("rwx------");
        database.close();
    }

    @Test
    void shouldReturnTheSpaceOfDeletedRows() throws Exception {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("large", 32, 1 << 20));
        assertThat(database.usage().bytes()).isGreaterThan(32 << 20);

        database.commit(List.of(new Storage.Range(Table.SPILLED_JOBS, "large", 0, 32)), List.of());
        for (int tick = 0; tick < 3; tick++) {
            database.maintain("shop");
        }

        assertThat(database.usage().bytes()).isLessThan(1 << 20);
        assertThat(Files.size(file)).isLessThan(18 << 20);
        database.close();
    }

    @Test
    void shouldRefuseASecondDaemon() throws Exception {
        Database first = Database.open(dir, "shop");
        assertRefusedUnchanged("shop", "another daemon", "data.dir");
        first.close();
    }

    @Test
    void shouldRefuseAnotherClusterUnlessTheRunningNodeHasMovedThere() throws Exception {
        assertRefusedUnchanged("bank", "'shop'", "'bank'", "cluster.id");

        Database database = Database.open(dir, "shop");
        database.maintain("bank");
        database.close();

        assertRefusedUnchanged("shop", "belongs to the cluster 'bank'");
    }

    @Test
    void shouldRefuseANewerFormat() throws Exception {
        try (Connection connection = Format.connect(file, false);
                Statement sql = connection.createStatement()) {
            sql.executeUpdate("PRAGMA user_version = 4");
        }

        assertRefusedUnchanged("shop", "has format 4", "later release");
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty", "cut", "header", "page", "payload"})
    void shouldRefuseADamagedFile(String damage) throws IOException, StorageException {
        // No peer restores these rows, so the file is not repaired.
        Database database = Database.open(dir, "shop");
        database.commit(
                List.of(),
                entries("k", ROWS, 100).stream()
                        .map(row ->
                                new Database.Entry(Table.RETAINED.id(), "k", row.number(), row.state(), row.message()))
                        .toList());
        database.close();
        byte[] bytes = Files.readAllBytes(file);
        switch (damage) {
            case "empty" -> bytes = new byte[0];
            case "cut" -> bytes = Arrays.copyOf(bytes, bytes.length / 2);
            case "header" -> Arrays.fill(bytes, 0, 16, (byte) 'x');
            case "page" -> Arrays.fill(bytes, bytes.length - 8192, bytes.length - 4096, (byte) 0x55);
            default -> bytes[new String(bytes, ISO_8859_1).lastIndexOf("message 150;")] ^= 1;
        }
        Files.write(file, bytes);

        assertRefusedUnchanged("shop", "is damaged", "restore a backup");
    }

    @Test
    void shouldReadPastADamagedJobOfALargeFile() throws Exception {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("large", 65, 1 << 20));
        database.close();
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, ISO_8859_1).lastIndexOf("message 150;")] ^= 1;
        Files.write(file, bytes);

        database = Database.open(dir, "shop");

        assertThat(database.read(new Storage.Read(Table.SPILLED_JOBS, "k", 0, true, 1 << 20)))
                .hasSize(ROWS - 1)
                .map(Database.Entry::number)
                .doesNotContain(150L);
        database.close();
    }

    @Test
    void shouldRefuseALogWithoutItsDatabase() throws IOException {
        Files.move(file, dir.resolve("nexusd.db-wal"));

        assertThatThrownBy(() -> Database.open(dir, "shop")).hasMessageContaining("is missing");
        assertThat(file).doesNotExist();
    }

    @Test
    void shouldNotConfirmWritesToADeletedFile() throws Exception {
        Database database = Database.open(dir, "shop");
        Files.delete(file);

        assertThatThrownBy(() -> database.commit(List.of(), entries("k", 1, 20)))
                .hasMessageContaining("nexusd.db");
        assertThatThrownBy(database::close).isInstanceOf(StorageException.class);
    }

    @Test
    void shouldCopyADirectoryInUseAndOverwriteNothing() throws Exception {
        Database running = Database.open(dir, "shop");
        running.commit(List.of(), entries("late", 3, 20));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        String[] args = {dir.toString(), parent.resolve("copy").toString()};

        assertThat(BackupCommand.run(args, out, out)).as("%s", text).isZero();
        assertThat(BackupCommand.run(args, out, out)).isOne();

        assertThat(text.toString(UTF_8)).contains("copied 203 rows", "is not overwritten");
        Database copy = Database.open(parent.resolve("copy"), "shop");
        assertThat(copy.jobs())
                .containsExactly(
                        new Storage.Extent(Table.SPILLED_JOBS, "k", ROWS),
                        new Storage.Extent(Table.SPILLED_JOBS, "late", 3));
        copy.close();
        running.close();
    }

    @Test
    void shouldKeepItsLogSmallAndItsTalliesRight() throws Exception {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("many", 30_000, 1000));
        assertThat(Files.size(dir.resolve("nexusd.db-wal"))).isLessThan(12 << 20);
        assertThat(database.usage().shares().get(new Storage.Share(Table.JOBS, "many")))
                .isBetween(30_000_000L, 33_000_000L);

        database.commit(
                List.of(new Storage.Range(Table.SPILLED_JOBS, "many", 0, Long.MAX_VALUE)),
                entries("many", 20_000, 20).subList(19_999, 20_000));

        assertThat(Files.size(dir.resolve("nexusd.db-wal"))).isLessThan(12 << 20);
        assertThat(read(database, "many", 0, true, 1 << 20)).containsExactly("many20000");
        assertThat(database.usage().shares().get(new Storage.Share(Table.JOBS, "many")))
                .isLessThan(100);
        database.close();
    }

    @Test
    void shouldFinishADeletionThatAKillHasInterrupted() throws Exception {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("many", 5000, 20));
        database.close();
        try (Connection connection = Format.connect(file, false)) {
            Deletions deletions = new Deletions(connection, new Statements(connection));
            deletions.begin(List.of(new Storage.Range(Table.SPILLED_JOBS, "many", 0, 5000)), Map.of());
            assertThat(deletions.areLeft()).isTrue();
        }

        database = Database.open(dir, "shop");

        assertThat(database.jobs()).containsExactly(new Storage.Extent(Table.SPILLED_JOBS, "k", ROWS));
        database.close();
    }

    @Test
    void shouldCountTheRowsOfKeysWithAPrefix() throws StorageException {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), entries("j 😀", 3, 20));
        database.commit(List.of(), entries("ja", 2, 20));
        assertThat(database.count(new Storage.Keys(Table.SPILLED_JOBS, "j ")))
                .containsExactly(new Storage.Extent(Table.SPILLED_JOBS, "j 😀", 3));
        database.close();
    }
}
