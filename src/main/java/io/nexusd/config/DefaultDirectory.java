package io.nexusd.config;

import io.nexusd.config.source.EnvironmentLayer;
import io.nexusd.model.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the data directory of a server whose {@code data.dir} is not set. The choice depends only on the platform, the cluster and the
 * application port, so that a restarted server finds its data again. Reads the file system, so it must not run on an event loop.
 */
final class DefaultDirectory {
    static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    private static final String USUAL_VOLUME = "/var/lib/nexusd";
    private static final int MOUNT_POINT_FIELD = 4;

    private final Map<String, String> environment;
    private final Path mounts;

    DefaultDirectory(Map<String, String> environment, Path mounts) {
        this.environment = environment;
        this.mounts = mounts;
    }

    /** Returns the value of {@code data.dir}, which is empty if no place would outlive the process. */
    String of(String cluster, int appPort) {
        Optional<String> ofService = variable("STATE_DIRECTORY");
        if (ofService.isPresent()) {
            // systemd separates the directories of a unit with colons.
            return ofService.get().split(":", -1)[0];
        }
        // The home directory in a container ends with the container, so the image names the only place that may last.
        Optional<String> ofImage = variable(EnvironmentLayer.VOLUME);
        Optional<Path> found = ofImage.isPresent()
                ? onVolume(Path.of(ofImage.get()))
                : ofUser(cluster, appPort).or(() -> onVolume(Path.of(USUAL_VOLUME)));
        // A node on any free port is a temporary one: no later process could tell which directory was its own.
        return appPort == 0 && (ofImage.isEmpty() || found.isEmpty())
                ? Settings.Data.MEMORY
                : found.map(Path::toString).orElse("");
    }

    private Optional<Path> ofUser(String cluster, int appPort) {
        return variable("XDG_STATE_HOME")
                .map(Path::of)
                .filter(Path::isAbsolute)
                .or(() -> variable("LOCALAPPDATA").map(Path::of))
                .or(() -> variable("HOME").map(home -> Path.of(home, ".local", "state")))
                .map(state -> state.resolve("nexusd").resolve(fileName(cluster)).resolve(String.valueOf(appPort)))
                .filter(DefaultDirectory::isUsable);
    }

    private static String fileName(String cluster) {
        return URLEncoder.encode(cluster, StandardCharsets.UTF_8)
                .replace("*", "%2A")
                .replaceFirst("^\\.", "%2E");
    }

    /** The root of a volume may belong to root and hold lost+found, so a new directory is made below it. */
    private Optional<Path> onVolume(Path volume) {
        Path directory = Files.exists(volume.resolve(Settings.Data.DATABASE)) ? volume : volume.resolve("data");
        return Optional.of(directory).filter(this::isMounted).filter(DefaultDirectory::isUsable);
    }

    private boolean isMounted(Path directory) {
        if (!Files.isReadable(mounts)) {
            return false;
        }
        try (Stream<String> lines = Files.lines(mounts, StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> line.split(" ", -1)[MOUNT_POINT_FIELD])
                    .anyMatch(point -> !point.equals("/") && (directory + "/").startsWith(point + "/"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An existing directory is never passed over: if it cannot be opened, the start fails instead of hiding the data. */
    private static boolean isUsable(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Files.exists(directory) || (Files.isDirectory(existing) && Files.isWritable(existing));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }
}
