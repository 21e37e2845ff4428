package io.nexusd.measure.scale;

import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.launch.Node;
import io.nexusd.measure.Waiting;
import io.vertx.core.Promise;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts daemons in this process, without a configuration file. */
final class InProcess {
    private static final Path NOTHING = emptyFile();

    private InProcess() {}

    /** Starts a daemon without multicast and waits until it accepts applications. */
    static Node start(List<String> flags, Map<String, String> settings, Transport transport) {
        List<String> all = new ArrayList<>(List.of("--config", NOTHING.toString(), "--multicast", "false"));
        all.addAll(flags);
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("NEXUSD_ADMIN_REMOTE", "true");
        LoadResult result = ConfigLoader.parse(all.toArray(String[]::new), environment, Path.of(""));
        if (!(result instanceof LoadResult.Loaded loaded)) {
            throw new IllegalStateException("refused: " + String.join(" ", all));
        }
        Promise<Node> started = Promise.promise();
        // On a separate thread, so that the daemon does not inherit the context of another Vertx.
        new Thread(() -> Node.start(loaded.config(), transport).onComplete(started), "start").start();
        return Waiting.await("the start of a daemon", started.future());
    }

    private static Path emptyFile() {
        try {
            // An empty file would be taken for one that is being written.
            Path file = Files.writeString(
                    Files.createTempFile("nexusd-scale", ".yaml"), "# These daemons are configured by flags alone.\n");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException("no temporary file can be made", e);
        }
    }
}
