package io.nexusd.bridge;

import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a NATS server with the stream {@code ALL} for {@code all.>}. */
abstract class WithNatsStream {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    NatsServer nats;

    @BeforeEach
    void start() {
        nats = new NatsServer(directory.resolve("nats"));
        nats.addStream("ALL", "all.>");
    }

    @AfterEach
    void stop() {
        if (nats != null) {
            nats.close();
        }
    }

    /** Configures a bridge to the server. Each has a file of its own, so bridges may have the same name. */
    TestBridge bridge(String name, TestDaemon daemon, String cluster, String routes) {
        try {
            return new TestBridge(Files.createTempDirectory(directory, name), name, daemon, cluster)
                    .configure("engines.nats.servers: " + nats.address() + "\n" + routes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static NexusdClient connect(TestDaemon daemon) {
        return NexusdClient.connect(daemon.address() + ":" + daemon.appPort());
    }
}
