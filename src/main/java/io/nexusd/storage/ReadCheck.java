package io.nexusd.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells a disk whose reads fail from a damaged database. SQLite reports both as a malformed page, but a rebuild during an outage of the disk
 * would drop sound rows. So the files are read without SQLite, and a read error forbids the rebuild. Bad sectors are the exception: a few
 * pages, always the same, that have failed for ten minutes. Not thread-safe.
 */
final class ReadCheck {
    /** Names the pages that have failed, and since when. It outlasts a process that could not start. */
    static final String RECORD = DataDirectory.DATABASE + ".unreadable";

    static final long LASTING_MS = TimeUnit.MINUTES.toMillis(10);

    private static final int PAGE_BYTES = 4096;
    private static final int MAX_BAD_PAGES = 64;

    /** No more than this part of a file can be bad sectors. */
    private static final int BAD_DIVISOR = 8;

    /** Reads a part of a file. */
    @FunctionalInterface
    interface Reader {
        int read(FileChannel file, ByteBuffer page, long offset) throws IOException;
    }

    private final Path directory;
    private final Reader reader;
    private final LongSupplier wallMs;

    /** Closing a file ends SQLite's locks on it, so the database stays open until {@link #close}. Null before the first check. */
    private FileChannel database;

    ReadCheck(Path directory) {
        this(directory, FileChannel::read, System::currentTimeMillis);
    }

    ReadCheck(Path directory, Reader reader, LongSupplier wallMs) {
        this.directory = directory;
        this.reader = reader;
        this.wallMs = wallMs;
    }

    /** Fails unless the disk returns every page of the database and its log, except for bad sectors. */
    void requireReadable() throws StorageException {
        Path file = directory.resolve(DataDirectory.DATABASE);
        try {
            database = database == null ? FileChannel.open(file, StandardOpenOption.READ) : database;
            List<String> failed = new ArrayList<>();
            scan(database, "", failed);
            if (Files.exists(directory.resolve(DataDirectory.LOG_FILE))) {
                try (FileChannel log = FileChannel.open(directory.resolve(DataDirectory.LOG_FILE))) {
                    scan(log, "log ", failed);
                }
            }
            if (failed.isEmpty()) {
                Files.deleteIfExists(directory.resolve(RECORD));
            } else if (!hasLasted(failed)) {
                throw new IOException(failed.size() + " pages give read errors");
            }
        } catch (IOException e) {
            throw new StorageException(
                    "the disk fails to read " + file + " (" + e.getMessage()
                            + "), so the database is left as it is; check the disk of data.dir and the path to it",
                    e);
        }
    }

    private void scan(FileChannel file, String prefix, List<String> failed) throws IOException {
        long pages = (file.size() + PAGE_BYTES - 1) / PAGE_BYTES;
        ByteBuffer content = ByteBuffer.allocateDirect(PAGE_BYTES);
        long allowed = failed.size() + Math.min(MAX_BAD_PAGES, pages / BAD_DIVISOR);
        for (long page = 0; page < pages; page++) {
            try {
                reader.read(file, content.clear(), page * PAGE_BYTES);
            } catch (IOException e) {
                failed.add(prefix + page);
                if (failed.size() > allowed) {
                    throw e;
                }
            }
        }
    }

    /** The record has the times of the first and the last failure, and then the pages. After a long pause, a failure is a new one. */
    private boolean hasLasted(List<String> pages) throws IOException {
        Path path = directory.resolve(RECORD);
        List<String> lines = Files.exists(path) ? Files.readAllLines(path) : List.of();
        long nowMs = wallMs.getAsLong();
        boolean continues = lines.size() > 2
                && lines.subList(2, lines.size()).equals(pages)
                && lines.subList(0, 2).stream().allMatch(time -> time.matches("\\d{1,18}"))
                && Math.abs(nowMs - Long.parseLong(lines.get(1))) < LASTING_MS;
        long firstMs = continues ? Long.parseLong(lines.get(0)) : nowMs;
        Files.deleteIfExists(path);
        Files.writeString(OwnerOnly.createFile(path), firstMs + "\n" + nowMs + "\n" + String.join("\n", pages));
        return nowMs - firstMs >= LASTING_MS;
    }

    /** To be called while this process has no connection to the database. */
    void close() throws IOException {
        if (database != null) {
            database.close();
            database = null;
        }
    }
}
