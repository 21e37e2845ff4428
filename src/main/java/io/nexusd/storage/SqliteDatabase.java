package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows in SQLite, in WAL mode with a sync for each commit. */
final class SqliteDatabase implements Database {
    /** The size to which the write-ahead log returns. */
    static final long LOG_BYTES = 8L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(SqliteDatabase.class);

    /** What a row counts for in a page besides its content. */
    static final int ROW_BYTES = 256;

    /** Unused pages beyond these are returned, so many a second. */
    private static final int SPARE_PAGES = 2048;

    private static final int VACUUM_STEP_PAGES = 256;
    /** Messages of this size end a transaction, so that the log stays within the reserve of the disk. */
    static final int STEP_BYTES = 4 * 1024 * 1024;
    /** The time for which a large deletion holds up other work at once. */
    private static final long DELETION_NS = 200_000_000L;

    /** Each write of the time costs a page, which wears flash memory. */
    private static final long ALIVE_MS = 60_000;

    private static final long ALIVE_IN_COMMITS_MS = 1000;

    private interface Work {
        void run() throws SQLException;
    }

    private final DataDirectory directory;
    private final Format.Content content;
    private final Connection connection;
    /** Tells the room of the volume. A FileStore would need the mount point, which a chroot may not show. */
    private final File fileSystem;

    private final Object fileKey;
    private final long pageBytes;
    private final Statements statements;
    private final Deletions deletions;
    private final List<Storage.Extent> jobs;
    private final long jobBytes;
    private final AtomicLong steps = new AtomicLong();
    private final PackedRows packed = new PackedRows(this);

    private String cluster;
    private long notedAtMs;

    SqliteDatabase(DataDirectory directory, Format.Content content) throws SQLException, IOException, StorageException {
        this.directory = directory;
        this.content = content;
        cluster = content.cluster();
        fileSystem = directory.file().toFile();
        fileKey = fileKey();
        connection = Format.connect(directory.file(), false);
        try {
            execute("PRAGMA journal_mode = WAL; PRAGMA journal_size_limit = " + LOG_BYTES + "; PRAGMA fullfsync = ON");
            pageBytes = Format.number(connection, "PRAGMA page_size");
            if (content.version() < Format.VERSION || !Format.isExtended(connection)) {
                execute("BEGIN IMMEDIATE");
                Format.extend(connection);
                execute("COMMIT");
            }
            statements = new Statements(connection);
            deletions = new Deletions(connection, statements);
            delete(Long.MAX_VALUE);
            LogPairing.begin(directory.file().getParent(), connection);
            jobs = Tallies.jobs(connection);
            jobBytes = Tallies.jobBytes(connection);
        } catch (SQLException | IOException | StorageException e) {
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
        return jobs;
    }

    @Override
    public long jobBytes() {
        return jobBytes;
    }

    /** These rows, with one for each member of a run. */
    PackedRows packed() {
        return packed;
    }

    long rows() throws SQLException {
        return Tallies.rows(connection);
    }

    @Override
    public long steps() {
        return steps.get();
    }

    @Override
    public void commit(List<Storage.Range> deletes, List<Entry> puts) throws StorageException {
        if (deletions.arePending()
                && puts.stream()
                        .anyMatch(row -> deletions.overlap(row.table(), row.key(), row.number(), row.number()))) {
            delete(Long.MAX_VALUE);
        }
        transact(() -> {
            Map<Deletions.Key, NavigableSet<Long>> written = new HashMap<>();
            deletes.forEach(range -> written.computeIfAbsent(
                    new Deletions.Key(range.table().id(), range.key()), key -> new TreeSet<>()));
            if (!puts.isEmpty()) {
                put(puts, written);
            }
            if (!deletes.isEmpty()) {
                deletions.begin(deletes, written);
            }
            if (isNoteOlder(ALIVE_IN_COMMITS_MS)) {
                noteAlive();
            }
        });
        if (deletions.arePending()) {
            delete(DELETION_NS);
        }
    }

    /** Continues the noted deletions for at most this time. */
    private void delete(long limitNs) throws StorageException {
        long beganNs = System.nanoTime();
        try {
            // A step that a power loss undoes is repeated.
            execute("PRAGMA synchronous = NORMAL");
            try {
                while (deletions.areLeft() && System.nanoTime() - beganNs < limitNs) {
                    transact(deletions::step);
                }
            } finally {
                execute("PRAGMA synchronous = FULL");
            }
        } catch (SQLException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    /** Writes the rows with messages, in several transactions if they are many, and then the others. Adds their numbers to present sets. */
    private void put(List<Entry> entries, Map<Deletions.Key, NavigableSet<Long>> written) throws SQLException {
        Inserts inserts = new Inserts(statements);
        List<Entry> last = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries) {
            NavigableSet<Long> numbers = written.get(new Deletions.Key(entry.table(), entry.key()));
            if (numbers != null) {
                numbers.add(entry.number());
            }
            if (entry.message().length == 0) {
                last.add(entry);
                continue;
            }
            if (bytes >= STEP_BYTES) {
                inserts.flush();
                execute("COMMIT; BEGIN IMMEDIATE");
                bytes = 0;
            }
            bytes += ROW_BYTES + entry.message().length;
            inserts.add(entry);
            steps.incrementAndGet();
        }
        for (Entry entry : last) {
            inserts.add(entry);
            steps.incrementAndGet();
        }
        inserts.flush();
    }

    @Override
    public List<Entry> read(Storage.Read wanted) throws StorageException {
        if (wanted.staysInKey()
                ? deletions.overlap(wanted.table().id(), wanted.key(), wanted.afterNumber() + 1, Long.MAX_VALUE)
                : deletions.arePending()) {
            delete(Long.MAX_VALUE);
        }
        String after = wanted.staysInKey() ? "key = ? AND number > ?" : "(key, number) > (?, ?)";
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT " + Format.COLUMNS + " FROM entries WHERE tbl = ? AND " + after + " ORDER BY key, number")) {
            select.setInt(1, wanted.table().id());
            select.setString(2, wanted.key());
            select.setLong(3, wanted.afterNumber());
            List<Entry> page = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
                for (long bytes = 0; bytes < wanted.maxBytes() && rows.next(); ) {
                    try {
                        Entry entry = Format.entry(rows);
                        page.add(entry);
                        bytes += ROW_BYTES + entry.bytes();
                    } catch (Format.ChecksumException e) {
                        directory.damageLog().leaveOut(e);
                    }
                }
            }
            return page;
        } catch (SQLException e) {
            throw directory.failure(e);
        }
    }

    @Override
    public List<Entry> select(Storage.Select wanted) throws StorageException {
        if (wanted.ranges().stream()
                .anyMatch(range -> deletions.overlap(range.table().id(), range.key(), range.from(), range.to()))) {
            delete(Long.MAX_VALUE);
        }
        List<Entry> page = new ArrayList<>();
        long bytes = 0;
        try {
            PreparedStatement select = statements.get("SELECT " + Format.COLUMNS
                    + " FROM entries WHERE tbl = ? AND key = ? AND number BETWEEN ? AND ? ORDER BY number");
            for (Storage.Range range : wanted.ranges()) {
                select.setInt(1, range.table().id());
                select.setString(2, range.key());
                select.setLong(3, range.from());
                select.setLong(4, range.to());
                try (ResultSet rows = select.executeQuery()) {
                    while (bytes < wanted.maxBytes() && rows.next()) {
                        try {
                            Entry entry = Format.entry(rows);
                            bytes += ROW_BYTES + entry.bytes();
                            page.add(wanted.hasMessages() ? entry : entry.withoutMessage());
                        } catch (Format.ChecksumException e) {
                            directory.damageLog().leaveOut(e);
                        }
                    }
                }
            }
            return page;
        } catch (SQLException e) {
            throw directory.failure(e);
        }
    }

    @Override
    public List<Storage.Extent> count(Storage.Keys keys) throws StorageException {
        if (deletions.arePending()) {
            delete(Long.MAX_VALUE);
        }
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT key, count(*) FROM entries WHERE tbl = ?1 AND key >= ?2 AND key < ?2 || char(0x10ffff) GROUP BY key")) {
            select.setInt(1, keys.table().id());
            select.setString(2, keys.prefix());
            List<Storage.Extent> extents = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    extents.add(new Storage.Extent(keys.table(), rows.getString(1), rows.getLong(2)));
                }
            }
            return extents;
        } catch (SQLException e) {
            throw directory.failure(e);
        }
    }

    @Override
    public void maintain(String presentCluster) throws StorageException {
        directory.damageLog().logIfDue();
        Ballast.releaseIfNeeded(directory.file().getParent());
        shrinkLog();
        if (deletions.arePending()) {
            delete(DELETION_NS);
            return;
        }
        if (!presentCluster.equals(cluster) || isNoteOlder(ALIVE_MS)) {
            cluster = presentCluster;
            notedAtMs = 0;
            transact(this::noteAlive);
        }
        try {
            Ballast.restore(directory.file().getParent());
            if (Format.number(connection, "PRAGMA freelist_count") > 2 * SPARE_PAGES) {
                // Each page that moves passes through the log.
                int step = fileSystem.getUsableSpace() > 3 * SPARE_PAGES * pageBytes ? SPARE_PAGES : VACUUM_STEP_PAGES;
                execute("PRAGMA incremental_vacuum(" + step + "); PRAGMA wal_checkpoint(PASSIVE)");
            }
        } catch (SQLException | IOException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    /** A reader has let the log grow. Only commits would shrink it, and a node that refuses publishes for lack of room makes none. */
    private void shrinkLog() throws StorageException {
        if (directory.file().resolveSibling(DataDirectory.LOG_FILE).toFile().length() <= LOG_BYTES) {
            return;
        }
        try {
            // The reader may still be open.
            execute("PRAGMA busy_timeout = 0");
            try {
                execute("PRAGMA wal_checkpoint(TRUNCATE)");
            } finally {
                execute("PRAGMA busy_timeout = " + Format.BUSY_MS);
            }
        } catch (SQLException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isDeleting() {
        return deletions.arePending();
    }

    @Override
    public long probe() throws StorageException {
        long beganMs = DiskWait.clockMs();
        transact(this::noteAlive);
        return Math.max(0, DiskWait.clockMs() - beganMs);
    }

    @Override
    public Usage usage() throws StorageException {
        try {
            long unused = Format.number(connection, "PRAGMA freelist_count") * pageBytes;
            return new Usage(
                    Format.number(connection, "PRAGMA page_count") * pageBytes - unused,
                    unused + fileSystem.getUsableSpace(),
                    fileSystem.getTotalSpace(),
                    Tallies.largest(statements));
        } catch (SQLException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    @Override
    public void close() throws StorageException {
        try {
            try (connection) {
                delete(Long.MAX_VALUE);
                transact(this::noteAlive);
            }
            LogPairing.end(directory.file().getParent());
        } catch (SQLException | IOException e) {
            throw new StorageException(e.getMessage(), e);
        }
    }

    String cluster() {
        return cluster;
    }

    /** Writes the readable rows into a new file. The cache of this connection may still have pages that are damaged on the disk. */
    void rebuild(String damage) throws StorageException {
        directory.rebuild(connection, new Format.Content(Format.VERSION, cluster, System.currentTimeMillis()), damage);
    }

    /** Closes a file that has been rebuilt. */
    void abandon() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.warn("the damaged database was not closed error={}", e.getMessage());
        }
    }

    private boolean isNoteOlder(long ageMs) {
        return Math.abs(System.currentTimeMillis() - notedAtMs) >= ageMs;
    }

    private void noteAlive() throws SQLException {
        notedAtMs = System.currentTimeMillis();
        Tallies.prune(connection);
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
            statements.get("BEGIN IMMEDIATE").execute();
            work.run();
            statements.get("COMMIT").execute();
            steps.incrementAndGet();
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

    private void execute(String script) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.executeUpdate(script);
        }
    }
}
