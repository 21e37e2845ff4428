package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Select;
import io.nexusd.bus.Storage.Table;
import io.nexusd.storage.Database.Entry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bodies of jobs in runs, compared with a map that has a row for each. */
class PackedRowsTest {
    private static final String KEY = "series group";
    private static final Table TABLE = Table.SEGMENT_JOBS;
    private static final int BYTES = 300;

    @TempDir
    Path dir;

    private final NavigableMap<Long, Entry> model = new TreeMap<>();
    private final SplittableRandom content = new SplittableRandom(0);
    private Database database;

    @BeforeEach
    void open() throws StorageException {
        database = Database.open(dir, "shop");
    }

    @AfterEach
    void close() throws StorageException {
        database.close();
    }

    private Entry row(long number, int messageBytes) {
        byte[] state = new byte[content.nextInt(20)];
        byte[] message = new byte[messageBytes];
        content.nextBytes(state);
        content.nextBytes(message);
        return new Entry(TABLE.id(), KEY, number, state, message);
    }

    private List<Entry> bodies(long firstJob, int jobs, int bytes) {
        return LongStream.range(firstJob, firstJob + jobs)
                .mapToObj(job -> row(2 * job, bytes))
                .toList();
    }

    private static Range jobs(long first, long count) {
        return new Range(TABLE, KEY, 2 * first, 2 * (first + count) - 1);
    }

    private void commit(List<Range> deletes, List<Entry> puts) throws StorageException {
        database.commit(deletes, puts);
        deletes.forEach(
                range -> model.subMap(range.from(), true, range.to(), true).clear());
        puts.forEach(row -> model.put(row.number(), row));
    }

    private static List<List<Number>> digests(Iterable<Entry> rows) {
        List<List<Number>> digests = new ArrayList<>();
        rows.forEach(row ->
                digests.add(List.of(row.number(), Arrays.hashCode(row.state()), Arrays.hashCode(row.message()))));
        return digests;
    }

    private void assertScan(int pageBytes) throws StorageException {
        List<Entry> all = new ArrayList<>();
        List<Entry> page;
        do {
            long from = all.isEmpty() ? 0 : all.getLast().number() + 1;
            page = database.select(new Select(List.of(new Range(TABLE, KEY, from, Long.MAX_VALUE)), pageBytes, true));
        } while (all.addAll(page));
        assertThat(digests(all)).isEqualTo(digests(model.values()));
    }

    private long stored(String measure) throws SQLException {
        try (Connection reader = Format.connect(dir.resolve(DataDirectory.DATABASE), true)) {
            return Format.number(reader, "SELECT " + measure + " FROM entries");
        }
    }

    @Test
    void shouldWriteJobsThatArriveTogetherAsFewRows() throws Exception {
        commit(List.of(), bodies(0, 1024, BYTES));
        assertThat(stored("count(*)")).isEqualTo(1024 / Run.MAX_MEMBERS);
        assertScan(Integer.MAX_VALUE);
    }

    @Test
    void shouldGiveSingleAndLargeJobsRowsOfTheirOwn() throws Exception {
        commit(List.of(), bodies(0, 1, BYTES));
        commit(List.of(), bodies(1, 10, 20_000));
        assertThat(stored("count(*)")).isEqualTo(11);
    }

    @Test
    void shouldReturnTheRoomOfEndedJobsBesideOneThatStays() throws Exception {
        commit(List.of(), bodies(0, Run.MAX_MEMBERS, BYTES));
        for (int job = 1; job < Run.MAX_MEMBERS; job++) {
            commit(List.of(jobs(job, 1)), List.of());
            assertThat(stored("total(length(message))")).isLessThan(4L * (BYTES + 20) * model.size());
        }
        assertScan(1);

        commit(List.of(jobs(0, 1)), List.of());

        assertThat(stored("count(*)")).isZero();
    }

    @Test
    void shouldDeleteFromMoreRunsThanFitIntoOneTransaction() throws Exception {
        commit(List.of(), bodies(0, 30_000, BYTES));
        commit(LongStream.range(0, 3000).mapToObj(tenth -> jobs(10 * tenth, 1)).toList(), bodies(30_000, 100, BYTES));
        assertScan(Integer.MAX_VALUE);
    }

    @Test
    void shouldKeepOnlyTheBodyThatACommitWritesIntoASegmentThatItDeletes() throws Exception {
        commit(List.of(), bodies(0, 1024, BYTES));
        commit(List.of(jobs(0, 1024)), bodies(300, 1, BYTES));
        assertScan(Integer.MAX_VALUE);
    }

    @Test
    void shouldOpenTheRowsOfFormat2AndAddRunsToThem() throws Exception {
        for (Entry body : bodies(0, 20, BYTES)) {
            commit(List.of(), List.of(body));
        }
        close();
        try (Connection file = Format.connect(dir.resolve(DataDirectory.DATABASE), false);
                Statement sql = file.createStatement()) {
            sql.executeUpdate("PRAGMA user_version = 2");
        }

        open();
        commit(List.of(jobs(5, 3)), bodies(20, 20, BYTES));

        assertScan(1000);
        assertThat(stored("(SELECT user_version FROM pragma_user_version)")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldFollowTheModel(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        int admitted = 0;
        for (int step = 0; step < 150; step++) {
            List<Range> deletes = new ArrayList<>();
            NavigableMap<Long, Entry> puts = new TreeMap<>();
            for (int change = random.nextInt(4); change >= 0; change--) {
                int job = random.nextInt(admitted + 1);
                int count = 1 + random.nextInt(1 << random.nextInt(10));
                List<Entry> rows =
                        switch (random.nextInt(6)) {
                            case 0, 1 -> bodies(admitted, count, 1 + random.nextInt(1 << random.nextInt(12)));
                            case 2 -> bodies(job, count % 20, BYTES);
                            case 3 -> List.of(row(2L * job + 1, 0));
                            default -> List.of();
                        };
                if (rows.isEmpty()) {
                    deletes.add(jobs(job, count));
                }
                rows.forEach(row -> puts.put(row.number(), row));
                admitted = puts.isEmpty() ? admitted : Math.max(admitted, (int) (puts.lastKey() / 2) + 1);
            }
            commit(deletes, List.copyOf(puts.values()));

            Range one = jobs(random.nextInt(admitted + 1), random.nextInt(1, 100));
            Range other = jobs(one.to() / 2 + 2, random.nextInt(1, 100));
            List<Entry> expected = new ArrayList<>(
                    model.subMap(one.from(), true, one.to(), true).values());
            expected.addAll(model.subMap(other.from(), true, other.to(), true).values());
            assertThat(digests(database.select(new Select(List.of(one, other), Integer.MAX_VALUE, true))))
                    .isEqualTo(digests(expected));
        }
        assertScan(1 << random.nextInt(12, 20));

        commit(List.of(new Range(TABLE, KEY, 0, Long.MAX_VALUE)), List.of());
        assertScan(1);
        assertThat(stored("count(*)")).isZero();
    }
}
