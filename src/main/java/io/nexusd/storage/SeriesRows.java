package io.nexusd.storage;

import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Select;
import io.nexusd.bus.Storage.Table;
import io.nexusd.storage.Database.Entry;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads the rows of one series of jobs, of which some are in {@linkplain Run runs}. The spans of its runs never overlap. Not thread-safe. */
final class SeriesRows {
    /** No run crosses a multiple of this number. It divides the numbers of a segment, so the runs of a segment can be deleted unread. */
    static final int BLOCK = 512;

    private final Database stored;
    private final Table table;
    private final String key;

    /** No run has a number from this one on. It spares single jobs a look-up in each commit. */
    private long runsBefore = Long.MAX_VALUE;

    /** The same for the runs that are about to be written, which no look-up finds yet. */
    private long plannedBefore;

    SeriesRows(Database stored, Table table, String key) {
        this.stored = stored;
        this.table = table;
        this.key = key;
    }

    /** To be called before a commit with runs up to a number. */
    void onPacked(long last) {
        plannedBefore = Math.max(plannedBefore, last + 1);
        runsBefore = Math.max(runsBefore, plannedBefore);
    }

    Range range(long from, long to) {
        return new Range(table, key, from, to);
    }

    /** The rows of the runs whose last members are in a range. */
    Range runs(long from, long to) {
        return range(Run.rowNumber(from), Run.rowNumber(to));
    }

    /** The first run from a number on whose span has any of some numbers; null if there is none. */
    Run nextRun(NumberSet numbers, long from) throws StorageException {
        for (long next = numbers.next(from); next != NumberSet.NONE && next < runsBefore; ) {
            List<Entry> found = first(runs(next, Long.MAX_VALUE));
            if (found.isEmpty()) {
                runsBefore = Math.max(next, plannedBefore);
                return null;
            }
            Run run = new Run(found.getFirst());
            if (numbers.intersects(Math.max(next, run.first()), run.last())) {
                return run;
            }
            next = numbers.next(run.last() + 1);
        }
        return null;
    }

    /** Whether no row and no run has a number from one to another. */
    boolean isVacant(long from, long to) throws StorageException {
        NumberSet numbers = new NumberSet();
        numbers.add(from, to);
        return first(range(from, to)).isEmpty() && nextRun(numbers, from) == null;
    }

    private List<Entry> first(Range range) throws StorageException {
        return stored.select(new Select(List.of(range), 1, true));
    }

    /** Adds the rows with some numbers to a page in ascending order, until they have a size. Returns their size. */
    long select(NumberSet numbers, long maxBytes, List<Entry> page) throws StorageException {
        NavigableMap<Long, Entry> rows = new TreeMap<>();
        long bytes = 0;
        for (Run run = nextRun(numbers, 0);
                run != null;
                run = bytes < maxBytes ? nextRun(numbers, run.last() + 1) : null) {
            for (Entry member : run.members(numbers::contains)) {
                rows.put(member.number(), member);
                bytes += pageBytes(member);
            }
        }
        long through = bytes < maxBytes ? Long.MAX_VALUE : rows.lastKey();
        List<Range> ranges = numbers.ranges().entrySet().stream()
                .filter(range -> range.getKey() <= through)
                .map(range -> range(range.getKey(), Math.min(through, range.getValue())))
                .toList();
        // A row replaces the member with its number, which is left if a kill has interrupted a large commit.
        stored.select(new Select(ranges, (int) maxBytes, true)).forEach(row -> rows.put(row.number(), row));
        bytes = 0;
        for (Entry row : rows.values()) {
            if (bytes >= maxBytes) {
                break;
            }
            page.add(row);
            bytes += pageBytes(row);
        }
        return bytes;
    }

    private static long pageBytes(Entry row) {
        return (long) SqliteDatabase.ROW_BYTES + row.bytes();
    }
}
