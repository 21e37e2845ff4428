package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads a data directory at one instant and changes none of its data, whether its node runs, was killed or was stopped. */
final class Snapshot {
    /** What is done with the database. */
    @FunctionalInterface
    interface Reading<T> {
        T from(Connection connection) throws SQLException;
    }

    /** What a copy holds. */
    record Copy(long format, long rows, int damagedRows) {}

    private Snapshot() {}

    /** Fails unless a directory has a database. */
    static void require(Path directory) throws StorageException {
        Path file = directory.resolve(DataDirectory.DATABASE);
        if (!Files.isReadable(file)) {
            throw new StorageException(
                    file
                            + " is missing or not readable; name the data.dir of a node or a backup, as the user of its daemon");
        }
    }

    static <T> T read(Path directory, Reading<T> reading) throws IOException, SQLException, StorageException {
        Path file = directory.resolve(DataDirectory.DATABASE);
        FileTime modified = Files.getLastModifiedTime(file);
        boolean isLocked = isLocked(directory);
        try (Connection connection = connect(directory, isLocked);
                LogWatch watch = LogWatch.of(directory, connection)) {
            T result;
            try {
                result = reading.from(connection);
            } catch (SQLException | IllegalArgumentException e) {
                watch.requireIntact();
                throw e;
            }
            watch.requireIntact();
            if (!isLocked && !modified.equals(Files.getLastModifiedTime(file))) {
                throw new StorageException("the node of " + directory + " has started meanwhile; try again");
            }
            return result;
        }
    }

    /** Connects to a directory in which no node starts meanwhile. */
    static Connection connect(Path directory) throws IOException, SQLException, StorageException {
        return connect(directory, isLocked(directory));
    }

    private static boolean isLocked(Path directory) {
        return Files.exists(directory.resolve(DataDirectory.LOG_FILE))
                && Files.exists(directory.resolve(DataDirectory.LOG_INDEX));
    }

    private static Connection connect(Path directory, boolean isLocked)
            throws IOException, SQLException, StorageException {
        LogPairing.check(directory);
        boolean hasLog = Files.exists(directory.resolve(DataDirectory.LOG_FILE));
        // SQLite would create the files that are missing. Without them no daemon runs, and no lock is needed.
        String withoutLocks =
                System.getProperty("os.name").startsWith("Windows") ? "?vfs=win32-none" : "?vfs=unix-none";
        String query = isLocked ? "?readonly_shm=1" : hasLog ? withoutLocks : "?immutable=1";
        Connection connection = Format.connect(directory.resolve(DataDirectory.DATABASE), true, query);
        try (Statement sql = connection.createStatement()) {
            if (!isLocked) {
                sql.executeUpdate("PRAGMA locking_mode = EXCLUSIVE");
            }
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Copies the database of a directory into an empty file, and checks the copy, which has the same format.
     *
     * @param leavesOutDamage whether the copy goes without the damaged rows that a node leaves out too
     */
    static Copy copy(Path directory, Path draft, boolean leavesOutDamage)
            throws IOException, SQLException, StorageException {
        NativeLibrary.load(List.of(draft.toAbsolutePath().getParent(), NativeLibrary.temporary(), directory));
        read(directory, connection -> {
            try (PreparedStatement vacuum = connection.prepareStatement("VACUUM INTO ?")) {
                vacuum.setString(1, draft.toAbsolutePath().toString());
                return vacuum.executeUpdate();
            }
        });
        // The other nodes go on from the original, so the copy must not pass for it.
        try (Connection copy = Format.connect(draft, false);
                Statement sql = copy.createStatement()) {
            sql.executeUpdate("DELETE FROM entries WHERE tbl IN (" + Storage.Table.VOLUMES.id() + ", "
                    + Storage.Table.SERVERS.id() + ") AND key = ''");
        }
        try (Connection copy = Format.connect(draft, false)) {
            List<Format.ChecksumException> damaged = new ArrayList<>();
            Format.Content content = Format.check(copy, true, row -> {
                if (!leavesOutDamage || !Damage.isLeftOut(row.table())) {
                    throw row;
                }
                damaged.add(row);
            });
            if (!damaged.isEmpty()) {
                delete(copy, damaged);
                Format.check(copy, true);
            }
            return new Copy(content.version(), Format.number(copy, "SELECT count(*) FROM entries"), damaged.size());
        } finally {
            OwnerOnly.sync(draft);
        }
    }

    private static void delete(Connection copy, List<Format.ChecksumException> rows) throws SQLException {
        copy.setAutoCommit(false);
        try (PreparedStatement delete =
                copy.prepareStatement("DELETE FROM entries WHERE tbl = ? AND key = ? AND number = ?")) {
            for (Format.ChecksumException row : rows) {
                delete.setInt(1, row.table());
                delete.setString(2, row.key());
                delete.setLong(3, row.number());
                delete.executeUpdate();
            }
        }
        copy.setAutoCommit(true);
    }
}
