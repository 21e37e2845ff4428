package io.nexusd.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.zip.CRC32C;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * The schema of the database, and the check of a file. All formats have the same schema. Format 2 keeps jobs in other tables than format 1,
 * and format 3 adds {@linkplain Run runs}. Every later release must open them all.
 */
final class Format {
    static final int VERSION = 3;

    /** The columns from which {@link #entry} reads a row. */
    static final String COLUMNS = "tbl, key, number, state, message, checksum";

    /** "NXSD". */
    private static final int APPLICATION_ID = 0x4e585344;

    static final int BUSY_MS = 5000;

    /** 64 MiB. Reading all of a larger file would take most of the start of a pod. */
    private static final int THOROUGH_PAGES = 16_384;

    /** What a sound file holds. */
    record Content(long version, String cluster, long aliveAtMs) {}

    /** A file that a later release has written. */
    static final class NewerException extends SQLException {
        private static final long serialVersionUID = 1;

        NewerException(long version) {
            super("has format " + version + ", and this release reads formats 1 to " + VERSION);
        }
    }

    /** A row whose content is damaged. */
    static final class ChecksumException extends SQLException {
        private static final long serialVersionUID = 1;

        private final int table;
        private final String key;
        private final long number;

        ChecksumException(int table, String key, long number) {
            super("row " + number + " of table " + table + " has a wrong checksum");
            this.table = table;
            this.key = key;
            this.number = number;
        }

        int table() {
            return table;
        }

        String key() {
            return key;
        }

        long number() {
            return number;
        }
    }

    /** Takes each row with a wrong checksum, and throws it to end the check. */
    @FunctionalInterface
    interface DamagedRows {
        void accept(ChecksumException row) throws ChecksumException;
    }

    private Format() {}

    /** Connects to a file that exists. A connection that only reads also leaves the log as it is. */
    static Connection connect(Path file, boolean isReadOnly) throws SQLException {
        return connect(file, isReadOnly, "");
    }

    /** Connects with the parameters of an SQLite URI. */
    static Connection connect(Path file, boolean isReadOnly, String query) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(isReadOnly);
        config.resetOpenMode(SQLiteOpenMode.CREATE);
        // The driver locks the connection itself.
        config.setOpenMode(SQLiteOpenMode.NOMUTEX);
        config.setBusyTimeout(BUSY_MS);
        config.setTempStore(SQLiteConfig.TempStore.MEMORY);
        if (!isReadOnly) {
            config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        }
        config.setGetGeneratedKeys(false);
        String uri = file.toUri() + query;
        return new JDBC4Connection("jdbc:sqlite:" + uri, uri, config.toProperties());
    }

    static void create(Connection empty, String cluster) throws SQLException {
        try (Statement sql = empty.createStatement()) {
            sql.executeUpdate("""
                    PRAGMA auto_vacuum = INCREMENTAL;
                    PRAGMA application_id = %s;
                    PRAGMA user_version = %s;
                    CREATE TABLE node (cluster TEXT NOT NULL, alive_at_ms INTEGER NOT NULL);
                    CREATE TABLE entries (
                        tbl INTEGER NOT NULL, key TEXT NOT NULL, number INTEGER NOT NULL,
                        checksum INTEGER NOT NULL, state BLOB NOT NULL, message BLOB NOT NULL,
                        PRIMARY KEY (tbl, key, number));
                    """.formatted(APPLICATION_ID, VERSION));
        }
        try (PreparedStatement insert = empty.prepareStatement("INSERT INTO node VALUES (?, ?)")) {
            insert.setString(1, cluster);
            insert.setLong(2, System.currentTimeMillis());
            insert.executeUpdate();
        }
    }

    static boolean isExtended(Connection connection) throws SQLException {
        return number(connection, "SELECT count(*) FROM sqlite_schema WHERE name = 'tallies'") > 0;
    }

    /** Completes a new file, or gives a file of an earlier format the present format, within a transaction. */
    static void extend(Connection connection) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            if (isExtended(connection)) {
                Tallies.upgrade(sql);
            } else {
                Tallies.create(sql);
                sql.executeUpdate(Deletions.SCHEMA);
            }
            sql.executeUpdate("PRAGMA user_version = " + VERSION);
        }
    }

    /**
     * Fails if a file is damaged or of a later release.
     *
     * @param isThorough whether a large file is read whole too; otherwise each row is checked when it is used
     */
    static Content check(Connection connection, boolean isThorough) throws SQLException {
        return check(connection, isThorough, row -> {
            throw row;
        });
    }

    static Content check(Connection connection, boolean isThorough, DamagedRows damaged) throws SQLException {
        Content content = content(connection);
        if (isThorough || number(connection, "PRAGMA page_count") <= THOROUGH_PAGES) {
            try (Statement sql = connection.createStatement()) {
                checkPages(sql);
                checkRows(sql, damaged);
            }
        }
        return content;
    }

    /** Whether a failure is that of a damaged page. The cause may be null. */
    static boolean isCorruption(Throwable cause) {
        // The low byte is the primary code.
        return cause instanceof SQLiteException own
                && (own.getResultCode().code & 0xff) == SQLiteErrorCode.SQLITE_CORRUPT.code;
    }

    /** Reads whose file it is, without a check of its rows. */
    static Content content(Connection connection) throws SQLException {
        if (number(connection, "PRAGMA application_id") != APPLICATION_ID) {
            throw new SQLException("it is empty, or the database of another program");
        }
        long version = number(connection, "PRAGMA user_version");
        if (version > VERSION) {
            throw new NewerException(version);
        }
        try (Statement sql = connection.createStatement();
                ResultSet node = sql.executeQuery("SELECT cluster, alive_at_ms FROM node")) {
            if (!node.next()) {
                throw new SQLException("it names no cluster");
            }
            return new Content(version, node.getString(1), node.getLong(2));
        }
    }

    private static void checkPages(Statement sql) throws SQLException {
        try (ResultSet verdict = sql.executeQuery("PRAGMA quick_check(1)")) {
            if (verdict.next() && !verdict.getString(1).equals("ok")) {
                throw new SQLiteException(verdict.getString(1).replace('\n', ' '), SQLiteErrorCode.SQLITE_CORRUPT);
            }
        }
    }

    /** Goes by the index, so that a damaged key there shows in a checksum too. */
    private static void checkRows(Statement sql, DamagedRows damaged) throws SQLException {
        try (ResultSet rows = sql.executeQuery("SELECT " + COLUMNS + " FROM entries ORDER BY tbl, key, number")) {
            while (rows.next()) {
                try {
                    entry(rows);
                } catch (ChecksumException e) {
                    damaged.accept(e);
                }
            }
        }
    }

    static Database.Entry entry(ResultSet row) throws SQLException {
        byte[] key = bytes(row, 2);
        Database.Entry entry = new Database.Entry(
                row.getInt(1), new String(key, StandardCharsets.UTF_8), row.getLong(3), bytes(row, 4), bytes(row, 5));
        if (row.getInt(6) != checksum(entry, key)) {
            throw new ChecksumException(entry.table(), entry.key(), entry.number());
        }
        return entry;
    }

    /** SQLite itself notices damage to its structure only. */
    static int checksum(Database.Entry entry, byte[] key) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(entry.table())
                .putLong(entry.number())
                .array());
        crc.update(key);
        crc.update(entry.state());
        crc.update(entry.message());
        return (int) crc.getValue();
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement sql = connection.createStatement();
                ResultSet result = sql.executeQuery(query)) {
            return result.next() ? result.getLong(1) : 0;
        }
    }

    private static byte[] bytes(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        return bytes == null ? new byte[0] : bytes;
    }
}
