package io.nexusd.storage;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.sqlite.SQLiteJDBCLoader;

/** Has the driver load SQLite's library. By itself it would use only the temporary directory, which may be read-only or mounted with {@code noexec}. */
final class NativeLibrary {
    private static final String PATH_PROPERTY = "org.sqlite.lib.path";

    private static boolean isLoaded;

    private NativeLibrary() {}

    /** Unpacks the library into the data directory, or else into the temporary one, and deletes it once it is loaded. */
    static void load(Path dataDirectory) throws StorageException {
        load(List.of(dataDirectory, temporary()));
    }

    /** Loads it for a command that only reads a data directory, and uses that as the last resort. */
    static void loadBeside(Path dataDirectory) throws StorageException {
        load(List.of(temporary(), dataDirectory));
    }

    static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    static synchronized void load(List<Path> directories) throws StorageException {
        if (System.getProperty(PATH_PROPERTY) != null || isLoaded) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (Path directory : directories) {
            try {
                loadFrom(directory.toAbsolutePath());
                isLoaded = true;
                return;
            } catch (Exception e) {
                problems.add(e.toString());
            }
        }
        throw new StorageException("SQLite's library cannot be loaded (" + String.join("; ", problems)
                + "); the data directory or the temporary one must be writable and not mounted with noexec,"
                + " or -D" + PATH_PROPERTY + " must name a directory with " + System.mapLibraryName("sqlitejdbc"));
    }

    private static void loadFrom(Path directory) throws Exception {
        File unpacked = Files.createTempDirectory(directory, "sqlite").toFile();
        // Windows keeps a loaded library until then.
        unpacked.deleteOnExit();
        try {
            System.setProperty("org.sqlite.tmpdir", unpacked.getPath());
            SQLiteJDBCLoader.initialize();
        } finally {
            // The driver would leave a copy at each kill.
            System.clearProperty("org.sqlite.tmpdir");
            Stream.of(unpacked.listFiles()).forEach(File::delete);
            unpacked.delete();
        }
    }
}
