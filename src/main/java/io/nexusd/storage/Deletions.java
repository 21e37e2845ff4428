package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;

/**
 * Deletes a bounded number of rows in each transaction, because each row may put a page into the log, and the disk may be nearly full. A
 * transaction notes the ranges that it leaves. They are finished before their rows are read or written, also after a kill.
 */
final class Deletions {
    static final String SCHEMA =
            "CREATE TABLE deletions (tbl INTEGER NOT NULL, key TEXT NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL)";

    private static final int STEP_ROWS = 1024;
    private static final String RANGE = " FROM entries WHERE tbl = ? AND key = ? AND number BETWEEN ? AND ?";

    private static final String DELETE_FIRST = "DELETE FROM entries WHERE rowid IN (SELECT rowid" + RANGE + " LIMIT ?)";

    /** Workers end jobs out of order, which leaves many short spans. They share a statement, for the reason that {@link Inserts} gives. */
    private static final int LISTED_ROWS = 32;

    private static final String DELETE_LISTED =
            "DELETE FROM entries WHERE tbl = ? AND key = ? AND number IN (?" + ", ?".repeat(LISTED_ROWS - 1) + ")";

    /** The rows of a key in a table. */
    record Key(int table, String key) {}

    private record Span(Key of, long first, long last) {
        int update(PreparedStatement statement) throws SQLException {
            statement.setInt(1, of.table());
            statement.setString(2, of.key());
            statement.setLong(3, first);
            statement.setLong(4, last);
            return statement.executeUpdate();
        }
    }

    private final Connection connection;
    private final Statements statements;
    /** For each key, a span that covers all noted ones. */
    private final Map<Key, Span> pending = new HashMap<>();

    Deletions(Connection connection, Statements statements) {
        this.statements = statements;
        this.connection = connection;
    }

    /** Deletes or notes ranges, without the rows that the same commit has written. */
    void begin(List<Storage.Range> ranges, Map<Key, NavigableSet<Long>> written) throws SQLException {
        List<Span> spans = new ArrayList<>();
        for (Storage.Range range : ranges) {
            Key key = new Key(range.table().id(), range.key());
            NavigableSet<Long> kept = written.getOrDefault(key, Collections.emptyNavigableSet())
                    .subSet(range.from(), true, range.to(), true);
            long first = range.from();
            for (long number : kept) {
                if (first < number) {
                    spans.add(new Span(key, first, number - 1));
                }
                first = number + 1;
            }
            if (!kept.contains(range.to())) {
                spans.add(new Span(key, first, range.to()));
            }
        }
        List<Span> left = spans.subList(delete(spans), spans.size());
        if (!left.isEmpty()) {
            try (PreparedStatement note = connection.prepareStatement("INSERT INTO deletions VALUES (?, ?, ?, ?)")) {
                for (Span span : left) {
                    span.update(note);
                    pending.merge(
                            span.of(),
                            span,
                            (one, other) -> new Span(
                                    one.of(),
                                    Math.min(one.first(), other.first()),
                                    Math.max(one.last(), other.last())));
                }
            }
        }
    }

    boolean areLeft() throws SQLException {
        boolean areLeft = Format.number(connection, "SELECT 1 FROM deletions LIMIT 1") > 0;
        if (!areLeft) {
            pending.clear();
        }
        return areLeft;
    }

    /** Whether this process has noted ranges that may not be finished. */
    boolean arePending() {
        return !pending.isEmpty();
    }

    /** Whether these may include rows of a key from one number to another. */
    boolean overlap(int table, String key, long first, long last) {
        Span span = pending.get(new Key(table, key));
        return span != null && first <= span.last() && span.first() <= last;
    }

    /** Deletes further rows of the noted ranges. */
    void step() throws SQLException {
        List<Span> spans = new ArrayList<>();
        try (Statement sql = connection.createStatement()) {
            try (ResultSet noted =
                    sql.executeQuery("SELECT tbl, key, first, last FROM deletions ORDER BY rowid LIMIT " + STEP_ROWS)) {
                while (noted.next()) {
                    spans.add(
                            new Span(new Key(noted.getInt(1), noted.getString(2)), noted.getLong(3), noted.getLong(4)));
                }
            }
            sql.executeUpdate("DELETE FROM deletions WHERE rowid IN (SELECT rowid FROM deletions ORDER BY rowid LIMIT "
                    + delete(spans) + ")");
        }
    }

    /** Returns the number of spans that are finished. */
    private int delete(List<Span> spans) throws SQLException {
        int room = STEP_ROWS;
        PreparedStatement whole = statements.get("DELETE" + RANGE);
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            int listed = room > LISTED_ROWS ? countListed(spans, i) : 0;
            if (listed > 1) {
                room -= deleteListed(spans.subList(i, i + listed));
                i += listed - 1;
            } else if (Long.compareUnsigned(span.last() - span.first(), room) < 0) {
                room -= span.update(whole);
            } else {
                room -= deleteFirst(span, room);
                if (room == 0) {
                    return i;
                }
            }
        }
        return spans.size();
    }

    /** The number of spans from one on that fit into a list. */
    private static int countListed(List<Span> spans, int first) {
        int end = first;
        for (long room = LISTED_ROWS; end < spans.size(); end++) {
            Span span = spans.get(end);
            if (!span.of().equals(spans.get(first).of())
                    || Long.compareUnsigned(span.last() - span.first(), room) >= 0) {
                break;
            }
            room -= span.last() - span.first() + 1;
        }
        return end - first;
    }

    private int deleteListed(List<Span> spans) throws SQLException {
        PreparedStatement listed = statements.get(DELETE_LISTED);
        int column = 0;
        listed.setInt(++column, spans.get(0).of().table());
        listed.setString(++column, spans.get(0).of().key());
        for (Span span : spans) {
            for (long offset = 0; offset <= span.last() - span.first(); offset++) {
                listed.setLong(++column, span.first() + offset);
            }
        }
        while (column < 2 + LISTED_ROWS) {
            listed.setLong(++column, spans.get(0).first());
        }
        return listed.executeUpdate();
    }

    private int deleteFirst(Span span, int rows) throws SQLException {
        PreparedStatement part = statements.get(DELETE_FIRST);
        part.setInt(5, rows);
        return span.update(part);
    }
}
