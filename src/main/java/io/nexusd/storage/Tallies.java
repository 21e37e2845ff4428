package io.nexusd.storage;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The number and size of the rows of each key of a table of jobs, and of each other table, so that neither a start nor a commit has to count
 * them. Triggers keep them.
 */
final class Tallies {
    /** A bit for each table of jobs. For a list after IN, SQLite would build a temporary table each time that a trigger runs. */
    private static final long JOB_BITS =
            Database.JOB_TABLES.stream().mapToLong(table -> 1L << table.id()).sum();

    private static final String IS_JOB = isJob("tbl");
    /** Smaller holders than so many others are within their shares for as long as there is room. */
    private static final int LARGEST = 256;

    /** A group has a tally for each of its series, and these are added up before the largest holders are chosen. */
    private static final String SELECT_LARGEST =
            """
            SELECT tbl, CASE tbl WHEN %s THEN substr(key, instr(key, ' ')) WHEN %s THEN '' ELSE key END, sum(bytes)
            FROM tallies WHERE bytes > 0 GROUP BY 1, 2 ORDER BY 3 DESC LIMIT %s
            """.formatted(Table.SEGMENT_JOBS.id(), Table.SEGMENT_REPLICAS.id(), LARGEST);

    private Tallies() {}

    /** The key is in the table and in its index. */
    private static String size(String row) {
        return "(48 + 2 * length(%1$s.key) + length(%1$s.state) + length(%1$s.message))".formatted(row);
    }

    private static String holder(String row) {
        return "iif(%s, %s.key, '')".formatted(isJob(row + ".tbl"), row);
    }

    private static String isJob(String table) {
        return "((" + JOB_BITS + " >> " + table + ") & 1)";
    }

    /** Adds them to a file, within a transaction. The size of a group's present jobs is estimated from the first, since all may take minutes. */
    static void create(Statement sql) throws SQLException {
        sql.executeUpdate("""
                CREATE TABLE tallies (
                    tbl INTEGER NOT NULL, key TEXT NOT NULL, entries INTEGER NOT NULL, bytes INTEGER NOT NULL,
                    PRIMARY KEY (tbl, key)) WITHOUT ROWID;
                INSERT INTO tallies SELECT tbl, key, count(*), 0 FROM entries WHERE %1$s GROUP BY tbl, key;
                UPDATE tallies SET bytes = entries * (SELECT CAST(avg(size) AS INTEGER) FROM (
                    SELECT %2$s AS size FROM entries e WHERE e.tbl = tallies.tbl AND e.key = tallies.key LIMIT 64));
                INSERT INTO tallies SELECT tbl, '', count(*), sum(%2$s) FROM entries e WHERE NOT %1$s GROUP BY tbl;
                """.formatted(IS_JOB, size("e")));
        createTriggers(sql);
    }

    /** Replaces the triggers of a release that knew fewer tables of jobs, within a transaction. */
    static void upgrade(Statement sql) throws SQLException {
        sql.executeUpdate("DROP TRIGGER inserted; DROP TRIGGER updated; DROP TRIGGER deleted");
        createTriggers(sql);
    }

    private static void createTriggers(Statement sql) throws SQLException {
        sql.executeUpdate("""
                CREATE TRIGGER inserted AFTER INSERT ON entries BEGIN
                    INSERT INTO tallies VALUES (new.tbl, %1$s, 1, %2$s)
                    ON CONFLICT DO UPDATE SET entries = entries + 1, bytes = bytes + excluded.bytes;
                END;
                CREATE TRIGGER updated AFTER UPDATE ON entries WHEN %2$s <> %4$s BEGIN
                    UPDATE tallies SET bytes = bytes + %2$s - %4$s WHERE tbl = old.tbl AND key = %3$s;
                END;
                CREATE TRIGGER deleted AFTER DELETE ON entries BEGIN
                    UPDATE tallies SET entries = entries - 1, bytes = iif(entries = 1, 0, max(0, bytes - %4$s))
                    WHERE tbl = old.tbl AND key = %3$s;
                END;
                """.formatted(holder("new"), size("new"), holder("old"), size("old")));
    }

    /** Removes those of holders without rows. */
    static void prune(Connection connection) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.executeUpdate("DELETE FROM tallies WHERE entries = 0");
        }
    }

    static long rows(Connection connection) throws SQLException {
        return Format.number(connection, "SELECT total(entries) FROM tallies");
    }

    static long jobBytes(Connection connection) throws SQLException {
        return Format.number(
                connection,
                "SELECT total(bytes) FROM tallies WHERE " + IS_JOB + " OR tbl = " + Table.JOB_REPLICAS.id());
    }

    static List<Storage.Extent> jobs(Connection connection) throws SQLException {
        List<Storage.Extent> jobs = new ArrayList<>();
        try (Statement sql = connection.createStatement();
                ResultSet rows = sql.executeQuery("SELECT tbl, key, entries FROM tallies WHERE entries > 0 AND "
                        + IS_JOB + " ORDER BY tbl, key")) {
            while (rows.next()) {
                jobs.add(new Storage.Extent(
                        Table.withId(rows.getInt(1)).orElseThrow(), rows.getString(2), rows.getLong(3)));
            }
        }
        return jobs;
    }

    static Map<Storage.Share, Long> largest(Statements statements) throws SQLException {
        Map<Storage.Share, Long> shares = new HashMap<>();
        try (ResultSet rows = statements.get(SELECT_LARGEST).executeQuery()) {
            while (rows.next()) {
                Optional<Table> table = Table.withId(rows.getInt(1));
                if (table.isPresent()) {
                    shares.merge(Storage.Share.of(table.get(), rows.getString(2)), rows.getLong(3), Long::sum);
                }
            }
        }
        return shares;
    }
}
