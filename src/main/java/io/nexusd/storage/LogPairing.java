package io.nexusd.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Tells whether a write-ahead log belongs to its database. SQLite applies it to any file of that name, and mixes the two. So each process
 * writes a random number into the header of the database and into a file that lasts as long as the log.
 */
final class LogPairing {
    static final String MARK = DataDirectory.DATABASE + "-run";

    // In the header of an SQLite file.
    private static final int WRITE_VERSION_OFFSET = 18;
    private static final int WITHOUT_LOG = 1;
    private static final int SCHEMA_COOKIE_OFFSET = 40;
    /** VACUUM and changes of the schema, as by an operator's sqlite3, count the lowest bits up. */
    private static final int COUNTER_BITS = 8;

    private LogPairing() {}

    /** To be called while this process has no connection to the database, whose locks would end with the file that is read here. */
    static void check(Path directory) throws IOException, StorageException {
        Path log = directory.resolve(DataDirectory.LOG_FILE);
        Path file = directory.resolve(DataDirectory.DATABASE);
        if (log.toFile().length() == 0) {
            return;
        }
        ByteBuffer header;
        try (InputStream in = Files.newInputStream(file)) {
            header = ByteBuffer.wrap(in.readNBytes(SCHEMA_COOKIE_OFFSET + Integer.BYTES));
        }
        byte[] mark = Files.exists(directory.resolve(MARK)) ? Files.readAllBytes(directory.resolve(MARK)) : new byte[0];
        if (header.limit() == SCHEMA_COOKIE_OFFSET + Integer.BYTES
                && (header.get(WRITE_VERSION_OFFSET) == WITHOUT_LOG
                        || (mark.length == Integer.BYTES
                                && ByteBuffer.wrap(mark).getInt()
                                        != header.getInt(SCHEMA_COOKIE_OFFSET) >>> COUNTER_BITS))) {
            throw new StorageException(
                    "the write-ahead log " + log + " belongs to another database than " + file
                            + ", as after a backup was copied over it; use 'nexusd restore', or delete the log to start with exactly that file");
        }
    }

    /** Marks a database and its log, unless a backup that is running keeps the number from reaching the file. */
    static void begin(Path directory, Connection connection) throws IOException, SQLException {
        end(directory);
        int number = new SecureRandom().nextInt(Integer.MAX_VALUE >>> COUNTER_BITS);
        try (Statement sql = connection.createStatement()) {
            sql.executeUpdate("PRAGMA schema_version = " + (number << COUNTER_BITS));
            try (ResultSet frames = sql.executeQuery("PRAGMA wal_checkpoint(PASSIVE)")) {
                if (!frames.next() || frames.getInt(1) != 0 || frames.getInt(2) != frames.getInt(3)) {
                    return;
                }
            }
        }
        // After a power loss, the file is whole or absent.
        Path draft = directory.resolve(MARK + ".new");
        Files.deleteIfExists(draft);
        OwnerOnly.sync(Files.write(
                OwnerOnly.createFile(draft),
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array()));
        Files.move(draft, directory.resolve(MARK), StandardCopyOption.ATOMIC_MOVE);
    }

    static void end(Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(MARK))) {
            OwnerOnly.sync(directory);
        }
    }
}
