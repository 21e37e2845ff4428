package io.nexusd.storage;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.BoundedMap;
import io.nexusd.storage.Database.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Stores the bodies of jobs that arrive together in {@linkplain Run runs}, because a row for each costs more CPU time than the rest of a job.
 * Its callers see a row for each body. Not thread-safe.
 */
final class PackedRows {
    /** A commit with more bytes of messages may be split. A run must not lose a member before the end of that job is committed. */
    private static final int ATOMIC_BYTES = SqliteDatabase.STEP_BYTES / 2;

    /** A series that is forgotten costs one look-up. */
    private static final int KNOWN_SERIES = 256;

    private record Key(Table table, String key) {}

    private final Database stored;
    private final Map<Key, SeriesRows> known = new BoundedMap<>(KNOWN_SERIES);

    PackedRows(Database stored) {
        this.stored = stored;
    }

    private SeriesRows rowsOf(Key series) {
        return known.computeIfAbsent(series, first -> new SeriesRows(stored, series.table(), series.key()));
    }

    /** As {@link Database#commit}. */
    void commit(List<Range> deletes, List<Entry> puts) throws StorageException {
        Map<Key, SeriesChanges> bySeries = new LinkedHashMap<>();
        List<Range> storedDeletes = new ArrayList<>();
        for (Range range : deletes) {
            if (Run.mayBeIn(range.table().id())) {
                bySeries.computeIfAbsent(new Key(range.table(), range.key()), first -> new SeriesChanges(rowsOf(first)))
                        .delete(range);
            } else {
                storedDeletes.add(range);
            }
        }
        LazyRows storedPuts = new LazyRows();
        long bytes = 0;
        for (int i = 0; i < puts.size(); i++) {
            int index = i;
            Supplier<Entry> again = () -> puts.get(index);
            Entry row = again.get();
            bytes += SqliteDatabase.ROW_BYTES + row.bytes();
            if (SeriesChanges.isBody(row)) {
                Table table = row.table() == Table.SEGMENT_JOBS.id() ? Table.SEGMENT_JOBS : Table.SEGMENT_REPLICAS;
                bySeries.computeIfAbsent(new Key(table, row.key()), first -> new SeriesChanges(rowsOf(first)))
                        .put(row, again);
            } else {
                storedPuts.append(again);
            }
        }
        for (SeriesChanges series : bySeries.values()) {
            series.begin(storedDeletes, storedPuts);
        }
        for (SeriesChanges series : bySeries.values()) {
            for (int written = 0; written >= 0; bytes += Math.max(0, written)) {
                if (bytes >= ATOMIC_BYTES) {
                    stored.commit(storedDeletes, storedPuts);
                    storedDeletes = new ArrayList<>();
                    storedPuts = new LazyRows();
                    bytes = 0;
                }
                written = series.thinNext(storedDeletes, storedPuts);
            }
        }
        if (bySeries.isEmpty() || !storedDeletes.isEmpty() || !storedPuts.isEmpty()) {
            stored.commit(storedDeletes, storedPuts);
        }
    }

    /** As {@link Database#select}, in ascending order within each key. */
    List<Entry> select(Storage.Select wanted) throws StorageException {
        if (!Run.mayBeIn(wanted.ranges().getFirst().table().id())) {
            return stored.select(wanted);
        }
        Map<Key, NumberSet> bySeries = new LinkedHashMap<>();
        for (Range range : wanted.ranges()) {
            bySeries.computeIfAbsent(new Key(range.table(), range.key()), first -> new NumberSet())
                    .add(range.from(), range.to());
        }
        List<Entry> page = new ArrayList<>();
        long leftBytes = wanted.maxBytes();
        for (Map.Entry<Key, NumberSet> series : bySeries.entrySet()) {
            leftBytes -= leftBytes > 0 ? rowsOf(series.getKey()).select(series.getValue(), leftBytes, page) : 0;
        }
        return wanted.hasMessages()
                ? page
                : page.stream().map(Entry::withoutMessage).toList();
    }
}
