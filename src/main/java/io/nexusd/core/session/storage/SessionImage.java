package io.nexusd.core.session.storage;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.model.Envelope;
import io.nexusd.proto.notes.Wire.Title;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rows of all sessions of one node, in memory. Does no I/O. Not thread-safe. */
public final class SessionImage {
    /** The objects of a row, and its entry. */
    private static final int ROW_BYTES = 128;

    private final Map<String, NavigableMap<Long, Row>> byKey = new TreeMap<>();
    private long bytes;
    private long messageBytes;

    public void apply(Storage.Changes changes) {
        changes.deletes().forEach(this::delete);
        changes.puts().forEach(this::put);
    }

    public void put(Row row) {
        Row replaced = byKey.computeIfAbsent(row.key(), key -> new TreeMap<>()).put(row.number(), row);
        count(row, 1);
        if (replaced != null) {
            count(replaced, -1);
        }
    }

    private void delete(Range range) {
        byKey.computeIfPresent(range.key(), (key, rows) -> {
            Map<Long, Row> covered = rows.subMap(range.from(), true, range.to(), true);
            covered.values().forEach(row -> count(row, -1));
            covered.clear();
            return rows.isEmpty() ? null : rows;
        });
    }

    private void count(Row row, long sign) {
        bytes += sign * sizeOf(row);
        messageBytes += sign * row.message().map(Envelope::memoryBytes).orElse(0);
    }

    /** The memory of a row with its message, in bytes. */
    public static int sizeOf(Row row) {
        return ROW_BYTES
                + row.key().length()
                + row.state().size()
                + row.message().map(Envelope::memoryBytes).orElse(0);
    }

    public long bytes() {
        return bytes;
    }

    /** The memory on the node of the sessions, whose queues are charged for the messages. */
    public long bytesWithoutMessages() {
        return bytes - messageBytes;
    }

    public List<Row> rows() {
        return byKey.values().stream().flatMap(rows -> rows.values().stream()).toList();
    }

    /** The rows of some sessions, with all messages if there is such a session. */
    public List<Row> rowsOf(Predicate<String> isWanted) {
        List<String> keys = byKey.keySet().stream()
                .filter(this::hasSession)
                .filter(isWanted)
                .toList();
        return keys.isEmpty()
                ? List.of()
                : Stream.concat(keys.stream(), Stream.of(StoredMessages.KEY))
                        .flatMap(key -> of(key).values().stream())
                        .toList();
    }

    /** The keys of all rows. */
    public List<String> keys() {
        return List.copyOf(byKey.keySet());
    }

    public boolean hasSession(String key) {
        return !key.equals(StoredMessages.KEY) && of(key).containsKey(Journal.HEAD);
    }

    public boolean hasSessions() {
        return byKey.keySet().stream().anyMatch(this::hasSession);
    }

    /** The epoch of a session that exists. */
    public Title epoch(String key) {
        return head(key).epoch();
    }

    private SessionRowCodec.Head head(String key) {
        return SessionRowCodec.head(key, of(key).get(Journal.HEAD).state());
    }

    /** The filters of all sessions. */
    public List<String> filters() {
        return byKey.keySet().stream()
                .filter(this::hasSession)
                .flatMap(key -> head(key).filters().stream())
                .toList();
    }

    /**
     * Reads a session that exists.
     *
     * @param downMs the time for which the rows were only on a disk; empty if they have been in memory since they were written
     * @throws IllegalArgumentException for rows that no valid node writes
     */
    public RecoveredSession recover(String key, OptionalLong downMs) {
        of(key).tailMap(Journal.FIRST_MESSAGE).keySet().forEach(row -> addHead(row - Journal.FIRST_MESSAGE));
        return new RecoveredSession(key, of(key), of(StoredMessages.KEY), downMs);
    }

    /** Gives a message the form in which sessions hold it. That copies the payload, so it is done once for all of them. */
    private void addHead(long number) {
        Row row = of(StoredMessages.KEY).get(number);
        if (row != null
                && row.message().filter(message -> message.encoded().isEmpty()).isPresent()) {
            put(new Row(
                    row.table(), row.key(), number, row.state(), row.message().map(EnvelopeEncoder::withHead)));
        }
    }

    private NavigableMap<Long, Row> of(String key) {
        return byKey.getOrDefault(key, Collections.emptyNavigableMap());
    }
}
