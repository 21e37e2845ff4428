package io.nexusd.k8s;

import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The content of {@code /app} in the image, made from the built project in the same way as in the Dockerfile. */
final class AppImage {
    private static final Path HOME = Path.of("target", "k8s").toAbsolutePath();

    /** Long enough for a busy machine. */
    private static final int LIMIT_S = 180;

    private static boolean isMade;

    private AppImage() {}

    /**
     * Returns the directory, which is created if it is missing or older than the jar. Concurrent test processes wait for each
     * other.
     */
    static synchronized Path directory() {
        if (!isMade) {
            make();
            isMade = true;
        }
        return HOME.resolve("app");
    }

    private static void make() {
        Path app = HOME.resolve("app");
        try {
            Files.createDirectories(HOME);
            try (FileChannel channel = FileChannel.open(
                            HOME.resolve("app.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    var held = channel.lock()) {
                if (held.isValid() && !isFresh(app)) {
                    build(app);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFresh(Path app) throws IOException {
        Path jar = app.resolve("nexusd.jar");
        return (Files.exists(app.resolve("nexusd.jsa")) || Files.exists(app.resolve("nexusd.aot")))
                && Files.exists(app.resolve("nexusd-cli.jsa"))
                && modifiedAtUs(jar) == modifiedAtUs(TestDaemon.jar());
    }

    /** The tolerance for comparing file times, which the JDK copies without nanoseconds. */
    private static long modifiedAtUs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).to(TimeUnit.MICROSECONDS);
    }

    /** Unpacks the library of OpenSSL, which the daemon cannot do itself where nothing may be written. */
    private static void unpackLibraries(Path directory) throws IOException {
        Files.createDirectories(directory);
        try (FileSystem jar = FileSystems.newFileSystem(TestDaemon.jar());
                DirectoryStream<Path> libraries =
                        Files.newDirectoryStream(jar.getPath("META-INF/native"), "libnetty_tcnative_linux_*.so")) {
            for (Path library : libraries) {
                Files.copy(
                        library,
                        directory.resolve(library.getFileName().toString()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void build(Path app) throws IOException {
        Files.createDirectories(app);
        // If this method is interrupted, the old archives must not be taken for those of the new jar.
        Files.deleteIfExists(app.resolve("nexusd.aot"));
        Files.deleteIfExists(app.resolve("nexusd.jsa"));
        Files.deleteIfExists(app.resolve("nexusd-cli.jsa"));
        Files.copy(
                TestDaemon.jar(),
                app.resolve("nexusd.jar"),
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
        for (String script : List.of("nexusd", "nexusd-cli", "nexusd-archive")) {
            Files.copy(
                    Path.of("bin", script),
                    app.resolve(script),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        unpackLibraries(app.resolve("lib"));
        // An archive contains the path of its jar, so it is made at the path inside a container.
        List<String> command = new java.util.ArrayList<>(List.of("unshare", "--mount"));
        command.addAll(Containers.runtime(HOME.resolve("root-archive"), false, 0, 0, "64m", List.of(app + ":/app:rw")));
        command.addAll(List.of(Containers.path(), "/app/nexusd-archive"));
        Path log = HOME.resolve("archive.log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(LIMIT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IllegalStateException("no archive of classes was made; see " + log);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
