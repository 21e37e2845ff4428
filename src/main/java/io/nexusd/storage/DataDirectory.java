package io.nexusd.storage;

import io.nexusd.model.Settings;
import io.nexusd.telemetry.SafeText;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** The files of a data directory, while this process holds its lock. Nothing is written to a database that has not passed its check. */
final class DataDirectory {
    static final String DATABASE = Settings.Data.DATABASE;
    static final String LOG_FILE = DATABASE + "-wal";
    static final String LOG_INDEX = DATABASE + "-shm";

    /** SQLite's rollback journal. It exists only while a new, restored or rebuilt database is given its write-ahead log. */
    static final String JOURNAL = DATABASE + "-journal";
    /** A checked backup that is about to become the database. */
    static final String RESTORED = DATABASE + ".restored";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    static final String LOCK = "lock";

    /** Closing any channel of a file ends the lock of the whole process, so a second node of the process must not open one. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;
    private final DamageLog damageLog;
    private final ReadCheck readCheck;
    private final AtomicInteger repairs = new AtomicInteger();

    private DataDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
        damageLog = new DamageLog(path.resolve(DATABASE));
        readCheck = new ReadCheck(path);
    }

    /** Creates a directory if it is missing, and keeps other processes out until {@link #release}. */
    static DataDirectory hold(Path path) throws StorageException {
        try {
            OwnerOnly.createDirectories(path);
            return lock(path.toRealPath());
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    static Database open(Path path, String cluster) throws StorageException {
        DataDirectory directory = hold(path);
        try {
            return new RepairingDatabase(directory, directory.openDatabase(cluster));
        } catch (StorageException e) {
            directory.release();
            throw e;
        }
    }

    private static DataDirectory lock(Path path) throws IOException, StorageException {
        if (HELD.add(path)) {
            FileChannel channel = null;
            boolean isLocked = false;
            try {
                if (!Files.exists(path.resolve(LOCK))) {
                    OwnerOnly.createFile(path.resolve(LOCK));
                }
                channel = FileChannel.open(path.resolve(LOCK), StandardOpenOption.WRITE);
                isLocked = channel.tryLock() != null;
                if (isLocked) {
                    return new DataDirectory(path, channel);
                }
            } finally {
                if (!isLocked) {
                    HELD.remove(path);
                    if (channel != null) {
                        channel.close();
                    }
                }
            }
        }
        throw new StorageException("another daemon uses the data directory " + path
                + " (data.dir); stop it, or give each node a directory of its own");
    }

    /** Opens the database, after a rebuild if a page of it is damaged. */
    SqliteDatabase openDatabase(String cluster) throws StorageException {
        Ballast.releaseIfNeeded(path);
        NativeLibrary.load(path);
        try {
            if (Files.exists(path.resolve(RESTORED))) {
                throw new StorageException(
                        "a restore into " + path + " (data.dir) was interrupted; run 'nexusd restore' again");
            }
            install();
            if (!Files.exists(file())) {
                create(cluster);
            }
            LogPairing.check(path);
            rollBackJournal();
            for (boolean isRepeated = false; ; isRepeated = true) {
                try {
                    return checkAndOpen(cluster);
                } catch (SQLException | StorageException e) {
                    Throwable cause = e instanceof StorageException ? e.getCause() : e;
                    if (!Format.isCorruption(cause)) {
                        throw e;
                    }
                    requireReadable();
                    if (isRepeated) {
                        try (Connection reader = Format.connect(file(), true)) {
                            rebuild(reader, Format.content(reader), cause.getMessage());
                        }
                        install();
                        return checkAndOpen(cluster);
                    }
                }
            }
        } catch (Format.NewerException e) {
            throw new StorageException(
                    file() + " " + e.getMessage() + "; run the later release that wrote it, or restore a backup", e);
        } catch (SQLException e) {
            throw failure(e);
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** A connection that only reads, as that of the check, refuses a database whose journal a kill has left. */
    private void rollBackJournal() throws SQLException {
        if (Files.exists(path.resolve(JOURNAL))) {
            try (Connection writer = Format.connect(file(), false)) {
                Format.number(writer, "PRAGMA application_id");
            }
        }
    }

    private void install() throws IOException {
        readCheck.close();
        Rebuild.install(path);
    }

    /** Fails if what looks like damage is a disk whose reads fail. */
    void requireReadable() throws StorageException {
        readCheck.requireReadable();
    }

    private SqliteDatabase checkAndOpen(String cluster) throws SQLException, IOException, StorageException {
        Format.Content content;
        try (Connection reader = Format.connect(file(), true)) {
            content = Format.content(reader);
            if (!content.cluster().equals(cluster)) {
                throw new StorageException("the data directory " + path + " (data.dir) belongs to the cluster '"
                        + SafeText.excerpt(content.cluster()) + "', and cluster.id is '" + cluster
                        + "'; correct cluster.id, or name another directory");
            }
            Format.check(reader, false, damageLog::leaveOut);
        }
        if (content.version() == 1) {
            requireRoomForUpgrade();
        }
        List.of(LOCK, DATABASE, LOG_FILE, LOG_INDEX).forEach(name -> OwnerOnly.restrict(path.resolve(name)));
        SqliteDatabase database = new SqliteDatabase(this, content);
        if (content.version() < Format.VERSION) {
            LOG.info(
                    "data directory upgraded, and earlier releases now refuse it path={} from={} format={}",
                    path,
                    content.version(),
                    Format.VERSION);
        }
        LOG.info("data directory opened path={} format={} rows={}", path, Format.VERSION, database.rows());
        return database;
    }

    /** Writes the file that replaces a damaged database when that is opened next. */
    void rebuild(Connection damaged, Format.Content content, String damage) throws StorageException {
        try {
            Rebuild.write(path, damaged, content, damage, readCheck);
            repairs.incrementAndGet();
        } catch (SQLException | IOException | StorageException e) {
            requireReadable();
            throw damaged(damage + "; it is not rebuilt: " + e.getMessage(), e);
        }
    }

    int repairs() {
        return repairs.get();
    }

    DamageLog damageLog() {
        return damageLog;
    }

    private void requireRoomForUpgrade() throws SQLException, IOException, StorageException {
        String tables = UpgradeRoom.TABLES.stream()
                .map(table -> String.valueOf(table.id()))
                .collect(Collectors.joining(", "));
        File volume = path.toFile();
        try (Connection reader = Format.connect(file(), true)) {
            long unusedBytes =
                    Format.number(reader, "PRAGMA freelist_count") * Format.number(reader, "PRAGMA page_size");
            Optional<String> refusal = UpgradeRoom.refusal(
                    Format.number(reader, "SELECT count(*) FROM entries WHERE tbl IN (" + tables + ")"),
                    volume.getUsableSpace() + unusedBytes,
                    volume.getTotalSpace());
            if (refusal.isPresent()) {
                throw new StorageException("the data directory " + path
                        + " (data.dir) keeps format 1, and its data is unchanged: " + refusal.get());
            }
        }
    }

    /** The file gets its name when it is complete, so an empty one is damage and not an interrupted start. */
    private void create(String cluster) throws IOException, SQLException, StorageException {
        if (Files.exists(path.resolve(LOG_FILE))) {
            throw damaged("it is missing, although its log " + LOG_FILE + " exists", null);
        }
        // SQLite would apply the journal of a deleted database to the new one.
        Files.deleteIfExists(path.resolve(JOURNAL));
        Path draft = path.resolve(DATABASE + ".new");
        Files.deleteIfExists(draft);
        Files.deleteIfExists(path.resolve(DATABASE + ".new-journal"));
        try (Connection connection = Format.connect(OwnerOnly.createFile(draft), false)) {
            Format.create(connection, cluster);
        }
        Files.move(draft, file(), StandardCopyOption.ATOMIC_MOVE);
        OwnerOnly.sync(path);
    }

    /** The cause and the remedy for a database that cannot be read. */
    StorageException failure(SQLException cause) {
        return isDamage(cause) ? damaged(cause.getMessage(), cause) : unusable(path, cause);
    }

    static boolean isDamage(SQLException failure) {
        // The low byte is the primary code.
        int code = failure instanceof SQLiteException own ? own.getResultCode().code & 0xff : 0;
        return code <= SQLiteErrorCode.SQLITE_ERROR.code
                || code == SQLiteErrorCode.SQLITE_CORRUPT.code
                || code == SQLiteErrorCode.SQLITE_NOTADB.code;
    }

    private StorageException damaged(String detail, Exception cause) {
        return new StorageException(
                file() + " is damaged (" + detail + "); restore a backup," + " or move the files of " + path
                        + " away to start without their data",
                cause);
    }

    private static StorageException unusable(Path path, Exception cause) {
        return new StorageException(
                "the data directory " + path + " (data.dir) cannot be used: " + cause
                        + "; it must be a directory on a local or block file system with free space, which the user of"
                        + " the daemon can write",
                cause);
    }

    Path file() {
        return path.resolve(DATABASE);
    }

    void release() {
        try (lock) {
            readCheck.close();
        } catch (IOException e) {
            LOG.warn("the lock of the data directory was not released path={} error={}", path, e.toString());
        }
        HELD.remove(path);
    }
}
