package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows in SQLite, in WAL mode with a sync for each commit. */
final class SqliteDatabase implements Database {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteDatabase.class);

    /** What a row counts for in a page besides its content. */
    private static final int ROW_BYTES = 256;

    /** Unused pages beyond these are returned, in steps of as many. */
    private static final int SPARE_PAGES = 2048;

    /** Each write of the time costs a page, which wears flash memory. */
    private static final long ALIVE_MS = 60_000;

    private static final long ALIVE_IN_COMMITS_MS = 1000;

    private interface Work {
        void run() throws SQLException;
    }

    private final DataDirectory directory;
    private final Format.Content content;
    private final Connection connection;
    private final FileStore fileSystem;
    private final Object fileKey;
    private final long pageBytes;

    private String cluster;
    private long notedAtMs;

    SqliteDatabase(DataDirectory directory, Format.Content content) throws SQLException, IOException {
        this.directory = directory;
        this.content = content;
        cluster = content.cluster();
        fileSystem = Files.getFileStore(directory.file());
        fileKey = fileKey();
        connection = Format.connect(directory.file(), false);
        try {
            execute("PRAGMA journal_mode = WAL; PRAGMA journal_size_limit = 8388608; PRAGMA fullfsync = ON");
            pageBytes = Format.number(connection, "PRAGMA page_size");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public long aliveAtMs() {
        return content.aliveAtMs();
    }

    @Override
    public List<Storage.Extent> jobs() {
        return content.jobs();
    }

    @Override
    public void commit(List<Storage.Range> deletes, List<Entry> puts) throws StorageException {
        transact(() -> {
            if (!deletes.isEmpty()) {
                delete(deletes);
            }
            if (!puts.isEmpty()) {
                put(puts);
            }
            if (isNoteOlder(ALIVE_IN_COMMITS_MS)) {
                noteAlive();
            }
        });
    }

    private void delete(List<Storage.Range> ranges) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement(
                "DELETE FROM entries WHERE tbl = ? AND key = ? AND number BETWEEN ? AND ?")) {
            for (Storage.Range range : ranges) {
                delete.setInt(1, range.table().id());
                delete.setString(2, range.key());
                delete.setLong(3, range.from());
                delete.setLong(4, range.to());
                delete.addBatch();
            }
            delete.executeBatch();
        }
    }

    private void put(List<Entry> entries) throws SQLException {
        try (PreparedStatement put = connection.prepareStatement("INSERT INTO entries (" + Format.COLUMNS
                + ") VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE"
                + " SET state = excluded.state, message = excluded.message, checksum = excluded.checksum")) {
            for (Entry entry : entries) {
                put.setInt(1, entry.table());
                put.setString(2, entry.key());
                put.setLong(3, entry.number());
                put.setBytes(4, entry.state());
                put.setBytes(5, entry.message());
                put.setInt(6, Format.checksum(entry, entry.key().getBytes(StandardCharsets.UTF_8)));
                put.executeUpdate();
            }
        }
    }

    @Override
    public List<Entry> read(Storage.Read wanted) throws StorageException {
        String after = wanted.staysInKey() ? "key = ? AND number > ?" : "(key, number) > (?, ?)";
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT " + Format.COLUMNS + " FROM entries WHERE tbl = ? AND " + after + " ORDER BY key, number")) {
            select.setInt(1, wanted.table().id());
            select.setString(2, wanted.key());
            select.setLong(3, wanted.afterNumber());
            List<Entry> page = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
                for (long bytes = 0; bytes < wanted.maxBytes() && rows.next(); ) {
                    Entry entry = entry(wanted, rows);
                    page.add(entry);
                    bytes += ROW_BYTES + entry.state().length + entry.message().length;
                }
            }
            return page;
        } catch (SQLException e) {
            throw directory.failure(e);
        }
    }

    /** Jobs are read after the start. A damaged one comes without its message, so that it does not hold up the others. */
    private Entry entry(Storage.Read wanted, ResultSet row) throws SQLException {
        try {
            return Format.entry(row);
        } catch (Format.ChecksumException e) {
            if (!JOB_TABLES.contains(wanted.table())) {
                throw e;
            }
            LOG.error("a job is lost, because {} is damaged ({}); check its disk", directory.file(), e.getMessage());
            return new Entry(wanted.table().id(), wanted.key(), row.getLong("number"), new byte[0], new byte[0]);
        }
    }

    @Override
    public void maintain(String presentCluster) throws StorageException {
        if (!presentCluster.equals(cluster) || isNoteOlder(ALIVE_MS)) {
            cluster = presentCluster;
            notedAtMs = 0;
            transact(this::noteAlive);
        }
        try {
            if (Format.number(connection, "PRAGMA freelist_count") > 2 * SPARE_PAGES) {
                execute("PRAGMA incremental_vacuum(" + SPARE_PAGES + "); PRAGMA wal_checkpoint(PASSIVE)");
            }
        } catch (SQLException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    @Override
    public Usage usage() throws StorageException {
        try {
            long unused = Format.number(connection, "PRAGMA freelist_count") * pageBytes;
            return new Usage(
                    Format.number(connection, "PRAGMA page_count") * pageBytes - unused,
                    unused + fileSystem.getUsableSpace(),
                    fileSystem.getTotalSpace());
        } catch (SQLException | IOException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    @Override
    public void close() throws StorageException {
        try (connection) {
            transact(this::noteAlive);
        } catch (SQLException e) {
            throw new StorageException(e.getMessage(), e);
        } finally {
            directory.release();
        }
    }

    private boolean isNoteOlder(long ageMs) {
        return Math.abs(System.currentTimeMillis() - notedAtMs) >= ageMs;
    }

    private void noteAlive() throws SQLException {
        notedAtMs = System.currentTimeMillis();
        try (PreparedStatement update = connection.prepareStatement("UPDATE node SET cluster = ?, alive_at_ms = ?")) {
            update.setString(1, cluster);
            update.setLong(2, notedAtMs);
            update.executeUpdate();
        }
    }

    private void transact(Work work) throws StorageException {
        try {
            // A file that was deleted can still be written, and would be gone at the next start.
            if (!Objects.equals(fileKey, fileKey())) {
                throw new IOException(directory.file() + " was replaced while this node was running");
            }
            execute("BEGIN IMMEDIATE");
            work.run();
            execute("COMMIT");
        } catch (SQLException | IOException e) {
            notedAtMs = 0;
            StorageException failure =
                    new StorageException(e instanceof SQLException ? e.getMessage() : e.toString(), e);
            for (String remedy : List.of("ROLLBACK", "PRAGMA wal_checkpoint(PASSIVE)")) {
                try {
                    // SQLite may have rolled back by itself. After a checkpoint, the log is reused instead of growing.
                    execute(remedy);
                } catch (SQLException further) {
                    failure.addSuppressed(further);
                }
            }
            throw failure;
        }
    }

    private Object fileKey() throws IOException {
        return Files.readAttributes(directory.file(), BasicFileAttributes.class).fileKey();
    }

    private void execute(String statements) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.executeUpdate(statements);
        }
    }
}
