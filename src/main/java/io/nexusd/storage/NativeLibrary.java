package io.nexusd.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.core.NativeDB;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Loads SQLite's library from the jar. The driver would unpack it into the temporary directory, which may be read-only or mounted with
 * {@code noexec}, and leave it there after a kill.
 */
final class NativeLibrary {
    private static final String PATH_PROPERTY = "org.sqlite.lib.path";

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
        if (System.getProperty(PATH_PROPERTY) != null || isLoaded()) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (Path directory : directories) {
            try {
                loadFrom(directory.toAbsolutePath());
                return;
            } catch (Exception | UnsatisfiedLinkError e) {
                problems.add(e.toString());
            }
        }
        throw new StorageException("SQLite's library cannot be loaded (" + String.join("; ", problems)
                + "); the data directory or the temporary one must be writable and not mounted with noexec,"
                + " or -D" + PATH_PROPERTY + " must name a directory with " + LibraryLoaderUtil.getNativeLibName());
    }

    /**
     * Whether an application in this process has used the driver already. The JVM would bind some native methods to each of two copies of the
     * library, and crash when a connection passes from one to the other.
     */
    private static boolean isLoaded() {
        try {
            return !new NativeDB("", "", new SQLiteConfig()).libversion().isEmpty();
        } catch (SQLException | UnsatisfiedLinkError e) {
            return false;
        }
    }

    private static void loadFrom(Path directory) throws Exception {
        String resource = LibraryLoaderUtil.getNativeLibResourcePath() + "/" + LibraryLoaderUtil.getNativeLibName();
        Path file = directory.resolve(UUID.randomUUID() + "-" + LibraryLoaderUtil.getNativeLibName());
        try (InputStream library = SQLiteJDBCLoader.class.getResourceAsStream(resource)) {
            if (library == null) {
                throw new IOException("the jar has no " + resource);
            }
            Files.copy(library, file, StandardCopyOption.REPLACE_EXISTING);
            System.load(file.toString());
            System.setProperty(PATH_PROPERTY, directory.toString());
            System.setProperty("org.sqlite.lib.name", file.getFileName().toString());
            System.setProperty("org.sqlite.tmpdir", directory.toString());
            SQLiteJDBCLoader.initialize();
        } finally {
            // Windows keeps a loaded library.
            if (!file.toFile().delete() && Files.exists(file)) {
                file.toFile().deleteOnExit();
            }
        }
    }
}
