package io.nexusd.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged rows and pages, at the start and under a running node. */
class RepairTest {
    private static final int PAGE_BYTES = 4096;
    private static final int JOBS = 300;
    /** A page holds no more of these jobs. */
    private static final int JOBS_IN_PAGE = 20;

    private static final String KEY = "series group";
    private static final Storage.Range ALL = new Storage.Range(Table.SEGMENT_JOBS, KEY, 0, JOBS);

    @TempDir
    Path parent;

    private Path dir;
    private Path file;

    @BeforeEach
    void fill() throws StorageException {
        dir = parent.resolve("data");
        file = dir.resolve("nexusd.db");
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), rows(Table.RETAINED, KEY, 3, 200));
        // Jobs that arrive one by one have a row each.
        for (Database.Entry job : rows(Table.SEGMENT_JOBS, KEY, JOBS, 200)) {
            database.commit(List.of(), List.of(job));
        }
        database.close();
    }

    private static List<Database.Entry> rows(Table table, String key, int count, int bytes) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(number -> new Database.Entry(
                        table.id(),
                        key,
                        number,
                        new byte[0],
                        Arrays.copyOf((table + " " + key + number + ";").getBytes(UTF_8), bytes)))
                .toList();
    }

    private void add(List<Database.Entry> rows) throws StorageException {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), rows);
        database.close();
    }

    private int offset(Table table, String key, long number) throws IOException {
        int offset = Files.readString(file, ISO_8859_1).lastIndexOf(table + " " + key + number + ";");
        assertThat(offset).isPositive();
        return offset;
    }

    private void write(long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
        }
    }

    private void zeroPage(long offset) throws IOException {
        write(offset - offset % PAGE_BYTES, new byte[PAGE_BYTES]);
    }

    /** Opens the directory with more rows than SQLite keeps in its cache, so that it reads the first pages again. */
    private Database running() throws StorageException {
        add(rows(Table.SEGMENT_REPLICAS, "filler", 1000, 3000));
        Database database = Database.open(dir, "shop");
        assertThat(numbers(database, Table.SEGMENT_REPLICAS, "filler")).hasSize(1000);
        return database;
    }

    private static List<Long> numbers(Database database, Table table, String key) throws StorageException {
        Storage.Range all = new Storage.Range(table, key, 1, Long.MAX_VALUE);
        return (Run.mayBeIn(table.id())
                        ? database.select(new Storage.Select(List.of(all), Integer.MAX_VALUE, true))
                        : database.read(new Storage.Read(table, key, 0, true, Integer.MAX_VALUE)))
                .stream().map(Database.Entry::number).toList();
    }

    private static List<Long> jobs(Database database) throws StorageException {
        return database.select(new Storage.Select(List.of(ALL), Integer.MAX_VALUE, true)).stream()
                .map(Database.Entry::number)
                .toList();
    }

    private void assertSound(Path directory) throws Exception {
        try (Connection reader = Format.connect(directory.resolve("nexusd.db"), true)) {
            assertThat(Format.check(reader, true).cluster()).isEqualTo("shop");
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "SEGMENTS",
                "FINISHED_SEGMENTS",
                "SEGMENT_JOBS",
                "SEGMENT_REPLICAS",
                "SERVERS",
                "JOB_IDS",
                "JOBS",
                "JOB_REPLICAS"
            })
    void shouldLeaveOutARowOfJobsWithAWrongChecksum(Table table) throws Exception {
        add(rows(table, "k", 3, 100));
        write(offset(table, "k", 1), new byte[] {'x'});

        Database database = Database.open(dir, "shop");

        assertThat(numbers(database, table, "k")).containsExactly(2L, 3L);
        assertThat(database.read(new Storage.Read(table, "k", 0, true, 1)))
                .as("an empty page would be the last")
                .hasSize(1);
        assertThat(database.repairs()).isZero();
        database.commit(List.of(), rows(table, "k", 1, 100));
        assertThat(numbers(database, table, "k")).containsExactly(1L, 2L, 3L);
        database.close();
    }

    @Test
    void shouldBackUpWithoutADamagedJobAndSaySo() throws Exception {
        write(offset(Table.SEGMENT_JOBS, KEY, 7), new byte[] {'x'});
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);

        assertThat(BackupCommand.run(new String[] {dir.toString(), parent + "/copy"}, out, out))
                .isZero();

        assertThat(text.toString(UTF_8)).contains("copied 302 rows", "left out 1 damaged rows");
        assertSound(parent.resolve("copy"));
    }

    @Test
    void shouldRepairOrRefuseAtTheStartWhicheverPageIsZeroed() throws Exception {
        byte[] sound = Files.readAllBytes(file);
        long retainedPage = offset(Table.RETAINED, KEY, 1) / PAGE_BYTES;
        String text = new String(sound, ISO_8859_1);
        int repairs = 0;
        List<Long> fatal;
        try (Connection reader = Format.connect(file, true)) {
            String root = "SELECT rootpage - 1 FROM sqlite_schema WHERE name = ";
            fatal = List.of(
                    0L,
                    retainedPage,
                    Format.number(reader, root + "'node'"),
                    Format.number(reader, root + "'entries'"));
        }
        for (long page = 0; page < sound.length / PAGE_BYTES; page++) {
            dir = Files.createDirectory(parent.resolve("page " + page));
            file = Files.write(dir.resolve("nexusd.db"), sound);
            zeroPage(page * PAGE_BYTES);
            byte[] damaged = Files.readAllBytes(file);
            if (fatal.contains(page)) {
                assertThatThrownBy(() -> Database.open(dir, "shop"), "page %s", page)
                        .hasMessageContainingAll("is damaged", "restore a backup");
                assertThat(file).hasBinaryContent(damaged);
                assertThat(dir.resolve(Rebuild.DRAFT)).doesNotExist();
                continue;
            }
            long zeroed = page;
            List<Long> intact = LongStream.rangeClosed(1, JOBS)
                    .filter(number -> text.lastIndexOf("SEGMENT_JOBS " + KEY + number + ";") / PAGE_BYTES != zeroed)
                    .boxed()
                    .toList();

            Database database = Database.open(dir, "shop");

            List<Long> jobs = jobs(database);
            assertThat(jobs).as("page %s", page).isEqualTo(intact);
            assertThat(database.jobs()).containsExactly(new Storage.Extent(Table.SEGMENT_JOBS, KEY, jobs.size()));
            assertThat(numbers(database, Table.RETAINED, KEY)).hasSize(3);
            repairs += database.repairs();
            database.close();
            assertSound(dir);
            assertThat(dir.resolve(Rebuild.DAMAGED)).hasBinaryContent(damaged);
        }
        assertThat(repairs).isEqualTo(sound.length / PAGE_BYTES - fatal.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"select", "commit"})
    void shouldRepairUnderARunningNodeAndRepeatTheOperation(String operation) throws Exception {
        Database database = running();
        database.commit(List.of(), rows(Table.SESSIONS, "in the log", 2, 100));
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
        write(offset(Table.SEGMENT_JOBS, KEY, 250), new byte[] {'x'});

        if (operation.equals("commit")) {
            database.commit(
                    List.of(new Storage.Range(Table.SEGMENT_JOBS, KEY, 150, 150)), rows(Table.SEGMENTS, KEY, 1, 50));
            assertThat(database.repairs()).isOne();
            assertThat(numbers(database, Table.SEGMENTS, KEY)).hasSize(1);
        }

        assertThat(jobs(database)).hasSizeBetween(JOBS - JOBS_IN_PAGE, JOBS - 2).doesNotContain(150L, 250L);
        assertThat(database.repairs()).isOne();
        assertThat(numbers(database, Table.SESSIONS, "in the log")).hasSize(2);
        assertThatThrownBy(() -> Database.open(dir, "shop")).hasMessageContaining("another daemon");
        database.close();
        assertSound(dir);
    }

    @Test
    void shouldAnnounceAndCountARepair() throws Exception {
        running().close();
        Vertx vertx = Vertx.vertx();
        try {
            Bus bus = new Bus(vertx);
            Meters meters = new Meters(new SimpleMeterRegistry());
            CompletableFuture<Storage.Repaired> announced = new CompletableFuture<>();
            bus.on(Storage.REPAIRED, announced::complete);
            Settings settings = new TestSettings().build(Map.of("data.dir", dir.toString(), "cluster.id", "shop"));
            vertx.deployVerticle(new StorageVerticle(bus, settings, meters)).await();
            zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));

            Storage.Page page = bus.request(Storage.SELECT, new Storage.Select(List.of(ALL), Integer.MAX_VALUE, false))
                    .await();

            assertThat(page.rows()).hasSizeBetween(JOBS - JOBS_IN_PAGE, JOBS - 1);
            assertThat(announced.get(1, TimeUnit.MINUTES).times()).isOne();
            assertThat(meters.registry()
                            .get(MeterId.DATA_REPAIRS.id())
                            .counter()
                            .count())
                    .isOne();
        } finally {
            vertx.close().await();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseOnlyADamagedRunAndTakeItsJobsBack(boolean isPageZeroed) throws Exception {
        List<Database.Entry> bodies = rows(Table.SEGMENT_JOBS, "run", 400, 200).stream()
                .filter(SeriesChanges::isBody)
                .toList();
        add(bodies);
        if (isPageZeroed) {
            zeroPage(offset(Table.SEGMENT_JOBS, "run", 200));
        } else {
            write(offset(Table.SEGMENT_JOBS, "run", 200), new byte[] {'x'});
        }

        Database database = Database.open(dir, "shop");
        List<Long> left = numbers(database, Table.SEGMENT_JOBS, "run");
        assertThat(left).hasSize(bodies.size() - Run.MAX_MEMBERS).doesNotContain(200L);
        database.commit(
                List.of(),
                bodies.stream().filter(body -> !left.contains(body.number())).toList());

        assertThat(numbers(database, Table.SEGMENT_JOBS, "run")).hasSameSizeAs(bodies);
        database.close();
        assertSound(dir);
    }

    @Test
    void shouldLoseOnlyTheLargeJobWhosePageIsZeroed() throws Exception {
        for (Database.Entry job : rows(Table.SEGMENT_JOBS, "large", 5, 65_536)) {
            add(List.of(job));
        }
        try (Connection reader = Format.connect(file, true)) {
            zeroPage(PAGE_BYTES
                    * Format.number(
                            reader, "SELECT pageno - 1 FROM dbstat WHERE pagetype = 'overflow' LIMIT 1 OFFSET 40"));
        }

        Database database = Database.open(dir, "shop");

        assertThat(numbers(database, Table.SEGMENT_JOBS, "large")).containsExactly(1L, 2L, 4L, 5L);
        database.close();
    }

    @Test
    void shouldFindTheRowsBetweenDamagedPagesAfterLongUse() throws Exception {
        try (Connection connection = Format.connect(file, false);
                Statement sql = connection.createStatement()) {
            sql.executeUpdate("UPDATE entries SET rowid = rowid * 1000000007; VACUUM");
        }
        for (int number : new int[] {100, 150, JOBS}) {
            zeroPage(offset(Table.SEGMENT_JOBS, KEY, number));
        }
        String text = Files.readString(file, ISO_8859_1);

        Database database = Database.open(dir, "shop");

        assertThat(jobs(database))
                .hasSizeGreaterThan(JOBS - 3 * JOBS_IN_PAGE)
                .isEqualTo(LongStream.rangeClosed(1, JOBS)
                        .filter(number -> text.contains("SEGMENT_JOBS " + KEY + number + ";"))
                        .boxed()
                        .toList());
        database.close();
    }

    @Test
    void shouldKeepFailingAndServeTheRestRatherThanLoseRetainedMessages() throws Exception {
        Database database = running();
        zeroPage(offset(Table.RETAINED, KEY, 1));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> jobs(database))
                    .hasMessageContainingAll("is damaged", "3 rows of RETAINED", "restore a backup");
        }

        assertThat(database.repairs()).isZero();
        assertThat(numbers(database, Table.SEGMENT_REPLICAS, "filler")).hasSize(1000);
        database.close();
    }

    @Test
    void shouldNotRepairTheDirectoryOfAnotherCluster() throws Exception {
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
        byte[] damaged = Files.readAllBytes(file);

        assertThatThrownBy(() -> Database.open(dir, "bank")).hasMessageContaining("belongs to the cluster");
        assertThat(file).hasBinaryContent(damaged);
    }

    @Test
    void shouldFinishAnInterruptedDeletionInTheRebuiltFile() throws Exception {
        add(rows(Table.JOB_IDS, "many", 3000, 40));
        try (Connection connection = Format.connect(file, false)) {
            new Deletions(connection, new Statements(connection))
                    .begin(List.of(new Storage.Range(Table.JOB_IDS, "many", 0, 3000)), Map.of());
        }
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));

        Database database = Database.open(dir, "shop");

        assertThat(database.repairs()).isOne();
        assertThat(numbers(database, Table.JOB_IDS, "many")).isEmpty();
        database.close();
    }

    /** A check of the directory whose reads fail for some pages, at a time in minutes. */
    private void check(LongPredicate isFailing, long minute) throws Exception {
        ReadCheck check = new ReadCheck(
                dir,
                (channel, page, offset) -> {
                    if (isFailing.test(offset / PAGE_BYTES)) {
                        throw new IOException("Input/output error");
                    }
                    return channel.read(page, offset);
                },
                () -> TimeUnit.MINUTES.toMillis(minute));
        try {
            check.requireReadable();
        } finally {
            check.close();
        }
    }

    private void assertUnreadable(LongPredicate isFailing, long... minutes) {
        for (long minute : minutes) {
            assertThatThrownBy(() -> check(isFailing, minute), "minute %s", minute)
                    .hasMessageContainingAll("the disk fails to read", "left as it is")
                    .hasMessageNotContaining("damaged");
        }
    }

    @Test
    void shouldTakeOnlyAFewPagesThatKeepFailingForDamage() throws Exception {
        assertUnreadable(page -> page > 5, 0, 5, 10, 15, 20);
        assertUnreadable(page -> page == 5, 21, 26);
        assertUnreadable(page -> page == 6, 31, 36);
        check(page -> false, 37);
        assertUnreadable(page -> page == 6, 41, 60, 65);
        check(page -> page == 6, 70);
    }

    @Test
    void shouldNotRebuildWhenReadsBeginToFailDuringTheRebuild() throws Exception {
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
        ReadCheck failing = new ReadCheck(
                dir,
                (channel, page, offset) -> {
                    throw new IOException("Input/output error");
                },
                () -> 0);

        try (Connection reader = Format.connect(file, true)) {
            assertThatThrownBy(() -> Rebuild.write(dir, reader, Format.content(reader), "a test", failing))
                    .hasMessageContaining("the disk fails to read");
        }

        failing.close();
        assertThat(dir.resolve(Rebuild.REBUILT)).doesNotExist();
    }

    @Test
    void shouldKeepTheRowsThatBecomeReadableDuringARebuild() throws Exception {
        byte[] sound = Files.readAllBytes(file);
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
        write(offset(Table.SEGMENT_JOBS, KEY, 250), new byte[] {'x'});
        ReadCheck recovering = new ReadCheck(
                dir,
                (channel, page, offset) -> {
                    write(0, sound);
                    return channel.read(page, offset);
                },
                () -> 0);

        try (Connection reader = Format.connect(file, true)) {
            Rebuild.write(dir, reader, Format.content(reader), "a test", recovering);
        }

        recovering.close();
        Database database = Database.open(dir, "shop");
        assertThat(jobs(database)).hasSize(JOBS);
        database.close();
    }

    @Test
    void shouldKeepTheDamagedFileOfAnEarlierRepair() throws Exception {
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
        byte[] first = Files.readAllBytes(file);
        Database.open(dir, "shop").close();
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 250));
        byte[] second = Files.readAllBytes(file);

        Database.open(dir, "shop").close();

        assertThat(dir.resolve(Rebuild.DAMAGED + ".1")).hasBinaryContent(first);
        assertThat(dir.resolve(Rebuild.DAMAGED)).hasBinaryContent(second);
    }

    @Test
    void shouldEndAReadThatLetsTheLogGrowAndThenShrinkTheLog() throws Exception {
        Database database = Database.open(dir, "shop");
        File log = dir.resolve(DataDirectory.LOG_FILE).toFile();
        try (Connection reader = Snapshot.connect(dir);
                LogWatch watch = LogWatch.of(dir, reader, () -> 12L << 20)) {
            reader.setAutoCommit(false);
            Format.content(reader);
            database.commit(List.of(), rows(Table.SEGMENT_JOBS, "first", 10, 1 << 20));
            watch.check();
            watch.requireIntact();
            database.maintain("shop");
            assertThat(log.length()).isGreaterThan(SqliteDatabase.LOG_BYTES);

            database.commit(List.of(), rows(Table.SEGMENT_JOBS, "second", 3, 1 << 20));
            watch.check();
            assertThatThrownBy(watch::requireIntact).hasMessageContainingAll("given up", "a faster target");
        }

        database.maintain("shop");

        assertThat(log.length()).isLessThanOrEqualTo(SqliteDatabase.LOG_BYTES);
        database.close();
    }

    /** The files of a node with a commit in its log, and a damaged page. */
    private void killAndDamage() throws Exception {
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), rows(Table.SESSIONS, "in the log", 2, 100));
        Path killed = Files.createDirectory(parent.resolve("killed"));
        try (Stream<Path> files = Files.list(dir)) {
            for (Path one : files.toList()) {
                Files.copy(one, killed.resolve(one.getFileName()));
            }
        }
        database.close();
        dir = killed;
        file = dir.resolve("nexusd.db");
        zeroPage(offset(Table.SEGMENT_JOBS, KEY, 150));
    }

    private void rebuildWithoutInstalling() throws Exception {
        try (Connection reader = Format.connect(file, true)) {
            Rebuild.write(dir, reader, Format.content(reader), "a test", new ReadCheck(dir));
        }
    }

    @ParameterizedTest(name = "after step {0}")
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldSurviveAKillAtAnyStepOfTheRebuild(int steps) throws Exception {
        killAndDamage();
        if (steps == 0) {
            Files.write(dir.resolve(Rebuild.DRAFT), Arrays.copyOf(Files.readAllBytes(file), 5000));
        } else {
            rebuildWithoutInstalling();
        }
        if (steps >= 2) {
            Files.move(file, dir.resolve(Rebuild.DAMAGED));
        }
        if (steps >= 3) {
            Files.move(dir.resolve("nexusd.db-wal"), dir.resolve(Rebuild.DAMAGED + "-wal"));
        }

        Database database = Database.open(dir, "shop");

        assertThat(jobs(database)).hasSizeBetween(JOBS - JOBS_IN_PAGE, JOBS - 1);
        assertThat(numbers(database, Table.SESSIONS, "in the log")).hasSize(2);
        database.close();
        assertSound(dir);
        assertThat(dir.resolve(Rebuild.DAMAGED + "-wal")).exists();
    }

    @Test
    void shouldPreferARestoredBackupToAnInterruptedRebuild() throws Exception {
        Path sound = dir;
        killAndDamage();
        rebuildWithoutInstalling();
        PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);

        assertThat(RestoreCommand.run(new String[] {sound.toString(), dir.toString()}, out, out))
                .isZero();

        Database database = Database.open(dir, "shop");
        assertThat(jobs(database)).hasSize(JOBS);
        database.close();
    }
}
