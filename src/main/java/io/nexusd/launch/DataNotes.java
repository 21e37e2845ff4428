package io.nexusd.launch;

import io.nexusd.model.Settings;
import io.nexusd.model.ShellWord;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Tells the operator of a starting node where its data is. Reads the file system, so it must not run on an event loop. */
final class DataNotes {
    private static final int MAX_NEIGHBOURS = 5;

    private DataNotes() {}

    static void log(Logger log, Settings settings, boolean isDefault) {
        Settings.Data data = settings.data();
        if (data.lacksPlace()) {
            log.warn(
                    "this server refuses jobs and durable subscriptions unless another server stores them: {}",
                    Settings.Data.NO_PLACE);
        } else if (!data.hasDirectory()) {
            log.info(
                    settings.node().role() == Settings.Role.SIDECAR
                            ? "this sidecar leaves its data to the servers"
                            : "data is kept in memory only, and ends with the last node of the mesh");
        } else {
            Path directory = Path.of(data.dir()).toAbsolutePath();
            log.info("data is kept in {}", directory);
            if (isDefault && !Files.exists(directory)) {
                logNeighbours(log, directory);
            }
        }
    }

    /** Another cluster or port selects another default directory, so data can look lost when it is only elsewhere. */
    private static void logNeighbours(Logger log, Path directory) {
        Path root = directory.resolve("../..").normalize();
        if (!root.endsWith("nexusd") || !Files.isDirectory(root)) {
            return;
        }
        try (Stream<Path> databases = Files.find(root, 3, (file, attributes) -> isDatabase(root, file))) {
            List<Path> neighbours = databases
                    .map(Path::getParent)
                    .sorted()
                    .limit(MAX_NEIGHBOURS)
                    .toList();
            for (Path neighbour : neighbours) {
                String cluster =
                        URLDecoder.decode(neighbour.getParent().getFileName().toString(), StandardCharsets.UTF_8);
                log.info(
                        "the data directory is new; the data of another cluster or port opens with {}--data-dir {}",
                        cluster.equals(Settings.Cluster.UNNAMED) ? "" : "--cluster " + ShellWord.of(cluster) + " ",
                        ShellWord.of(neighbour.toString()));
            }
        } catch (IOException | RuntimeException e) {
            log.info("the data directory is new, and its neighbours in {} cannot be listed: {}", root, e.toString());
        }
    }

    private static boolean isDatabase(Path root, Path file) {
        return file.endsWith(Settings.Data.DATABASE) && root.relativize(file).getNameCount() == 3;
    }
}
