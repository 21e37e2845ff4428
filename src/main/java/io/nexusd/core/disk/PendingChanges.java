package io.nexusd.core.disk;

import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The net effect of the changes that wait for a commit. A row is kept once, and adjacent deletions are joined, so that they grow with the
 * state and not with the traffic while the disk fails. Does no I/O. Not thread-safe.
 */
final class PendingChanges {
    /** The objects and entries of a change. Its message is charged by its owner. */
    private static final int CHANGE_BYTES = 160;

    private record Key(Table table, String key) {}

    /** The deletions precede the rows. */
    private record OfKey(NavigableMap<Long, Long> deleted, NavigableMap<Long, Row> rows) {}

    private final Map<Key, OfKey> byKey = new LinkedHashMap<>();
    private long bytes;

    void put(Row row) {
        bytes += bytes(row) - bytes(of(row.table(), row.key()).rows().put(row.number(), row));
    }

    void delete(Range range) {
        OfKey of = of(range.table(), range.key());
        NavigableMap<Long, Row> covered = of.rows().subMap(range.from(), true, range.to(), true);
        covered.values().forEach(row -> bytes -= bytes(row));
        covered.clear();
        long from = range.from();
        long to = range.to();
        Map.Entry<Long, Long> near = of.deleted().floorEntry(to == Long.MAX_VALUE ? to : to + 1);
        while (near != null && (near.getValue() >= from || near.getValue() + 1 == from)) {
            from = Math.min(from, near.getKey());
            to = Math.max(to, near.getValue());
            of.deleted().remove(near.getKey());
            bytes -= CHANGE_BYTES;
            near = of.deleted().lowerEntry(near.getKey());
        }
        of.deleted().put(from, to);
        bytes += CHANGE_BYTES;
    }

    /** Adds changes that were made after the present ones. */
    void add(Changes later) {
        later.deletes().forEach(this::delete);
        later.puts().forEach(this::put);
    }

    Changes changes() {
        List<Range> deletes = new ArrayList<>();
        List<Row> puts = new ArrayList<>();
        byKey.forEach((key, of) -> {
            of.deleted().forEach((from, to) -> deletes.add(new Range(key.table(), key.key(), from, to)));
            puts.addAll(of.rows().values());
        });
        return new Changes(deletes, puts);
    }

    Stream<Row> rows(Range range) {
        return Stream.ofNullable(byKey.get(new Key(range.table(), range.key())))
                .flatMap(of -> of.rows().subMap(range.from(), true, range.to(), true).values().stream());
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    private OfKey of(Table table, String key) {
        return byKey.computeIfAbsent(new Key(table, key), absent -> new OfKey(new TreeMap<>(), new TreeMap<>()));
    }

    private static int bytes(Row row) {
        return row == null ? 0 : CHANGE_BYTES + row.state().size();
    }
}
