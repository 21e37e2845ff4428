package io.nexusd.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.sqlite.SQLiteConnection;

/**
 * Ends a long read of the directory of a running node before the node runs out of room. SQLite cannot reuse the write-ahead log while a reader
 * is open, so the log grows with each commit of the node. The log may take a quarter of the room that the node has left.
 */
final class LogWatch implements AutoCloseable {
    private static final long INTERVAL_MS = 100;

    /** The room that is left must be this multiple of what the log has taken. */
    private static final int ROOM_FACTOR = 3;

    private final Path directory;
    private final Connection reader;
    private final LongSupplier roomBytes;
    private final long usualBytes;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "nexusd-log-watch");
        thread.setDaemon(true);
        return thread;
    });

    /** Why the read was ended; null while it may go on. */
    private String reason;

    private boolean isClosed;

    private LogWatch(Path directory, Connection reader, LongSupplier roomBytes) {
        this.directory = directory;
        this.reader = reader;
        this.roomBytes = roomBytes;
        usualBytes = Math.max(SqliteDatabase.LOG_BYTES, logBytes());
    }

    /** Watches a connection until {@link #close}, which has to precede that of the connection. */
    static LogWatch of(Path directory, Connection reader) {
        File volume = directory.toFile();
        return of(directory, reader, () -> volume.getUsableSpace() - Capacity.reserveBytes(volume.getTotalSpace()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The check reports through the reason.
    static LogWatch of(Path directory, Connection reader, LongSupplier roomBytes) {
        LogWatch watch = new LogWatch(directory, reader, roomBytes);
        watch.timer.scheduleWithFixedDelay(watch::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        return watch;
    }

    private long logBytes() {
        return directory.resolve(DataDirectory.LOG_FILE).toFile().length();
    }

    synchronized void check() {
        long grownBytes = logBytes() - usualBytes;
        if (isClosed || reason != null || grownBytes <= 0 || grownBytes * ROOM_FACTOR <= roomBytes.getAsLong()) {
            return;
        }
        reason = "the read of " + directory + " was given up, because the write-ahead log of its node has grown to "
                + logBytes() + " bytes meanwhile, and may take only a quarter of the free room;"
                + " use a faster target, a quieter time or a larger volume";
        try {
            reader.unwrap(SQLiteConnection.class).getDatabase().interrupt();
            // The reader may hang in a write to its target. Closing any descriptor of a file ends the locks of the
            // process on that file.
            Files.newInputStream(directory.resolve(DataDirectory.LOG_INDEX)).close();
        } catch (SQLException | IOException e) {
            reason += " (" + e + ")";
        }
    }

    /** Fails if the read was ended. Its result is then worthless, because the node may have changed the pages under it. */
    synchronized void requireIntact() throws StorageException {
        if (reason != null) {
            throw new StorageException(reason);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timer.shutdownNow();
    }
}
