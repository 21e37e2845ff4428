package io.nexusd.client.scenario;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients as built in {@code target}. Test classes run in several JVMs at a time, so each is built under a lock, and only when its sources
 * have changed: a second build would delete the files of a program that is starting.
 */
final class ClientBuilds {
    static final Path PYTHON = Path.of("clients", "python").toAbsolutePath();
    static final Path GO = Path.of("clients", "go").toAbsolutePath();
    /** Makes the packages of a release. */
    static final String PACKAGE = "scripts/nexusd-package-clients";

    private static final Path NODE = Path.of("clients", "js");
    private static final Map<String, Path> BUILT = new ConcurrentHashMap<>();

    private interface Build {
        void into(Path directory) throws IOException, InterruptedException;
    }

    private ClientBuilds() {}

    /** Returns the directory of the package. */
    static Path node() {
        Needs.NODE.require();
        String name = "node-scenarios";
        return once(
                        name,
                        NODE,
                        directory -> NodeProject.install(name, NODE, Path.of("LICENSE"))
                                .run("build", Map.of(), "npm", "run", "build"))
                .resolve(NODE);
    }

    /** Returns a directory with the wheel in {@code wheels}, and installed with the newest libraries in {@code venv}. */
    static Path python() {
        Needs.PIP.require();
        return once("python-client", PYTHON, directory -> {
            String python = directory.resolve("venv/bin/python").toString();
            Path wheels = directory.resolve("wheels");
            if (!Files.exists(Path.of(python))) {
                run("python3", "-m", "venv", directory.resolve("venv").toString());
            }
            // With the pip of the environment, the script needs none of its own.
            String path = "PATH=" + directory.resolve("venv/bin") + ":" + System.getenv("PATH");
            run(
                    "env",
                    path,
                    "SOURCE_DATE_EPOCH=1700000000",
                    PACKAGE,
                    "python",
                    Files.createDirectories(wheels).toString());
            run(python, "-m", "pip", "uninstall", "--yes", "nexusd");
            run(
                    python,
                    "-m",
                    "pip",
                    "install",
                    wheelIn(directory) + "[celery]",
                    "gevent",
                    "pytest",
                    "opentelemetry-api");
        });
    }

    /** Returns a directory with the programs {@code application} and {@code tests}, both with the race detector. */
    static Path go() {
        Needs.GO.require();
        return once("go-client", GO, directory -> {
            String module = GO.toString();
            run("go", "-C", module, "build", "-race", "-o", directory + "/application", "./internal/application");
            run("go", "-C", module, "test", "-race", "-vet=off", "-c", "-o", directory + "/tests");
        });
    }

    static Path wheelIn(Path python) throws IOException {
        try (Stream<Path> wheels = Files.list(python.resolve("wheels"))) {
            return wheels.max(Path::compareTo).orElseThrow();
        }
    }

    /** Returns the output of a command that must succeed. */
    static String run(String... command) {
        try (Program program = new Program(List.of(command))) {
            return program.awaitSuccess();
        }
    }

    private static synchronized Path once(String name, Path sources, Build build) {
        return BUILT.computeIfAbsent(name, _ -> {
            Path directory = Path.of("target", name).toAbsolutePath();
            Path stamp = directory.resolve("sources.txt");
            try (FileChannel lock = FileChannel.open(Path.of("target", name + ".lock"), CREATE, WRITE)) {
                lock.lock();
                String state = stateOf(sources);
                if (!Files.exists(stamp) || !Files.readString(stamp).equals(state)) {
                    build.into(Files.createDirectories(directory));
                    Files.writeString(stamp, state);
                }
                return directory;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        });
    }

    private static String stateOf(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file + " " + file.toFile().lastModified())
                    .sorted()
                    .collect(Collectors.joining("\n"));
        }
    }
}
