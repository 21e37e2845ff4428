package io.nexusd.storage;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;

/** The rows that a database still has although {@link Deletions} has noted them, for readers that cannot finish the deletions. */
final class DeletedRows {
    /** A {@link NumberSet} has no negative numbers, so the rows of runs have a set of their own. */
    private record Key(int table, String key, boolean isNegative) {}

    private final Map<Key, NumberSet> noted = new HashMap<>();

    /** Reads the notes, within the transaction that reads the rows. */
    DeletedRows(Connection connection) throws SQLException {
        if (!Format.isExtended(connection)) {
            return;
        }
        try (Statement sql = connection.createStatement();
                ResultSet notes = sql.executeQuery("SELECT tbl, key, first, last FROM deletions")) {
            while (notes.next()) {
                long first = notes.getLong(3);
                long last = notes.getLong(4);
                numbers(new Key(notes.getInt(1), notes.getString(2), false)).add(first, last);
                if (first < 0) {
                    numbers(new Key(notes.getInt(1), notes.getString(2), true))
                            .add(first & Long.MAX_VALUE, Math.min(last, -1) & Long.MAX_VALUE);
                }
            }
        }
    }

    private NumberSet numbers(Key key) {
        return noted.computeIfAbsent(key, first -> new NumberSet());
    }

    /** Whether a stored row is deleted. A run counts as one row. */
    boolean contains(Database.Entry row) {
        NumberSet numbers = noted.get(new Key(row.table(), row.key(), row.number() < 0));
        return numbers != null && numbers.contains(row.number() & Long.MAX_VALUE);
    }
}
