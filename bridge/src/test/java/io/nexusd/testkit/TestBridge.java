package io.nexusd.testkit;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The configuration of a bridge, and its processes. A process has the methods of a daemon for the admin port. */
public final class TestBridge {
    private final Path file;
    private final int adminPort = FreePort.tcp();
    private final String head;
    private Path jar = jar();
    private List<String> javaOptions = QuickJvm.options("-Xmx128m");

    /**
     * Creates the configuration.
     *
     * @param directory a directory for the file
     * @param daemon the daemon that the bridge connects to
     * @param cluster its cluster id
     */
    public TestBridge(Path directory, String name, TestDaemon daemon, String cluster) {
        this(directory, name, daemon.address() + ":" + daemon.appPort(), cluster);
    }

    /** As {@link #TestBridge(Path, String, TestDaemon, String)}, with the address of a daemon or of a relay to it. */
    public TestBridge(Path directory, String name, String daemon, String cluster) {
        file = directory.resolve(name + ".yaml");
        head = """
                bridge:
                  name: %s
                  cluster: %s
                daemon.addresses: %s
                admin.port: %d
                """.formatted(name, cluster, daemon, adminPort);
    }

    /** Starts a daemon whose queues wait for the next bridge on the slowest machine. */
    public static TestDaemon startDaemon() {
        return TestDaemon.onLoopback("bridged")
                .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                .start()
                .awaitServing();
    }

    /** Returns the ledger of a route of a running bridge. */
    public static JsonObject ledger(TestDaemon process, String route) {
        return new JsonObject(process.body("/varz"))
                .getJsonObject("routes")
                .getJsonObject(route)
                .getJsonObject("ledger");
    }

    /** Writes the sections {@code engines} and {@code routes}. A running bridge applies them. */
    public TestBridge configure(String sections) {
        try {
            Files.writeString(file, head + sections);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Replaces the options for a small heap and a fast start. */
    public TestBridge javaOptions(String... options) {
        javaOptions = List.of(options);
        return this;
    }

    /** Uses the jar of another version. */
    public TestBridge jar(Path other) {
        jar = other;
        return this;
    }

    /** Starts a process. */
    public TestDaemon start() {
        return process().start();
    }

    /** Starts a process that ends by itself. */
    public TestDaemon run(String... arguments) {
        return process(arguments).start();
    }

    private TestDaemon.Builder process(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(javaOptions);
        command.addAll(List.of("-jar", jar.toString(), "--config", file.toString()));
        command.addAll(List.of(arguments));
        return TestDaemon.builder("bridge").reachedAt("127.0.0.1", 0, adminPort).command(command);
    }

    public static Path jar() {
        Path jar = Path.of(System.getProperty("nexusd.bridge.jar", "target/nexusd-bridge.jar"))
                .toAbsolutePath();
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException(jar + " is missing; build it with `mvn -f all -DskipTests package`");
        }
        return jar;
    }
}
