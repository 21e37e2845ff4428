package io.nexusd.storage;

import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Writes several rows with each statement. Because of the triggers of {@link Tallies}, SQLite copies every page that a statement changes, so
 * that it could undo that statement alone. Not thread-safe.
 */
final class Inserts {
    /** By the binary logarithm of their rows. */
    private static final List<String> SQL = IntStream.rangeClosed(0, 6)
            .mapToObj(
                    log -> "INSERT INTO entries (" + Format.COLUMNS + ") VALUES "
                            + String.join(", ", Collections.nCopies(1 << log, "(?, ?, ?, ?, ?, ?)"))
                            + " ON CONFLICT DO UPDATE SET state = excluded.state, message = excluded.message, checksum = excluded.checksum")
            .toList();

    private static final int MAX_ROWS = 1 << (SQL.size() - 1);
    private static final int MAX_BYTES = 128 * 1024;

    private final Statements statements;
    private final Deque<Database.Entry> unwritten = new ArrayDeque<>();
    private long bytes;

    Inserts(Statements statements) {
        this.statements = statements;
    }

    void add(Database.Entry entry) throws SQLException {
        unwritten.add(entry);
        bytes += entry.bytes();
        if (unwritten.size() == MAX_ROWS || bytes >= MAX_BYTES) {
            flush();
        }
    }

    void flush() throws SQLException {
        while (!unwritten.isEmpty()) {
            int rows = Integer.highestOneBit(unwritten.size());
            PreparedStatement insert = statements.get(SQL.get(Integer.numberOfTrailingZeros(rows)));
            for (int row = 0, column = 0; row < rows; row++) {
                Database.Entry entry = unwritten.remove();
                insert.setInt(++column, entry.table());
                insert.setString(++column, entry.key());
                insert.setLong(++column, entry.number());
                insert.setBytes(++column, entry.state());
                insert.setBytes(++column, entry.message());
                insert.setInt(++column, Format.checksum(entry, entry.key().getBytes(StandardCharsets.UTF_8)));
            }
            insert.executeUpdate();
            insert.clearParameters();
        }
        bytes = 0;
    }
}
