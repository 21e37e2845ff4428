package io.nexusd.measure;

import io.nexusd.k8s.Cgroup;
import io.nexusd.testkit.Image;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ways in which a measured process is started. */
public final class Launch {
    public static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

    private static final long POD_BYTES = 512L << 20;
    private static final int POD_CPU_MILLIS = 500;

    private Launch() {}

    /** Starts a daemon by {@code bin/nexusd}. */
    public static TestDaemon.Builder bin(TestDaemon.Builder daemon, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(Path.of("bin/nexusd").toAbsolutePath().toString()));
        command.addAll(List.of(arguments));
        return daemon.command(command)
                .environment("NEXUSD_JAR", TestDaemon.jar().toString());
    }

    /** The resource limits of the default pod. */
    public static Cgroup podLimits(String name) {
        return new Cgroup(name, POD_BYTES, POD_CPU_MILLIS);
    }

    /** The options of the JVM of a pod. */
    public static String podOptions(Cgroup limits) {
        return Image.javaOptions() + " " + limits.javaOptions();
    }

    /** The command of a JVM, whose options are separated by spaces. */
    public static List<String> java(Path javaHome, String options, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(javaHome.resolve("bin/java").toAbsolutePath().toString()));
        Stream.of(options.split(" ", -1)).filter(option -> !option.isEmpty()).forEach(command::add);
        command.addAll(List.of(arguments));
        return command;
    }

    /** The command that runs a class of the harness. */
    public static List<String> program(Class<?> type, String javaOptions, String... arguments) {
        // The process has another working directory.
        String classPath = Stream.of(System.getProperty("java.class.path").split(":", -1))
                .map(path -> Path.of(path).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
        List<String> command = java(JAVA_HOME, javaOptions, "-cp", classPath, type.getName());
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a command to its end, and parses the last line of its output as JSON. */
    public static JsonObject json(List<String> command) {
        try (TestDaemon process = TestDaemon.builder("load").command(command).start()) {
            int code = process.exitCode(Duration.ofDays(1));
            List<String> lines = process.outputLines();
            if (lines.isEmpty()) {
                throw new IllegalStateException("exit code " + code + " of a load: " + process.logLines());
            }
            return new JsonObject(lines.get(lines.size() - 1));
        }
    }

    /** Creates a directory beside the logs. */
    public static Path directory(String prefix) {
        try {
            return Files.createTempDirectory(TestDaemon.logDirectory(), prefix);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
