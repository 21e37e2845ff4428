package io.nexusd.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A running program that a test talks to in lines. Its output and errors go to a file in {@code target/lab}. */
public final class Program implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(20);

    private final List<String> command;
    private final Path log;
    private final Process process;
    private final PrintStream input;

    public Program(List<String> command) {
        this.command = List.copyOf(command);
        try {
            log = Files.createTempFile(TestDaemon.logDirectory(), "program", ".out");
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command, e);
        }
        input = new PrintStream(process.getOutputStream(), true, UTF_8);
    }

    /** Returns the command for a JVM that starts quickly. */
    public static List<String> java(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.of(List.of(java), QuickJvm.options("-Xmx512m"), List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the command for the built jar, with the AOT cache of the command line client as in {@code bin/nexusd-cli}. */
    public static List<String> ofJar(List<String> arguments) {
        Path jar = TestDaemon.jar();
        List<String> command = new ArrayList<>(java(
                "-XX:SharedArchiveFile=" + jar.resolveSibling("nexusd-cli.aot"),
                "-Xshare:auto",
                "-Xlog:disable",
                "-Xlog:all=error,cds*=off:stderr",
                "-jar",
                jar.toString()));
        command.addAll(arguments);
        return command;
    }

    public void send(String line) {
        input.println(line);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Sends a signal, such as {@code STOP}. */
    public void signal(String name) {
        ShellCommand.run("kill", "-" + name, String.valueOf(process.pid()));
    }

    public String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what follows the prefix in the complete lines that begin with it. */
    public List<String> lines(String prefix) {
        String text = output();
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** Waits until {@link #lines} returns at least this many. */
    public List<String> awaitLines(String prefix, int count) {
        await(count + " lines '" + prefix + "' in " + log)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(POLL)
                .until(() -> !process.isAlive() || lines(prefix).size() >= count);
        assertThat(lines(prefix)).as("%s%n%s", command, output()).hasSizeGreaterThanOrEqualTo(count);
        return lines(prefix);
    }

    /** Closes the input and waits for the exit code. */
    public int awaitExit() {
        input.close();
        await("the end of " + command + ", see " + log)
                .atMost(LIMIT)
                .pollInterval(POLL)
                .until(() -> !process.isAlive());
        return process.exitValue();
    }

    /** Closes the input, waits for the exit code 0, and returns the output. */
    public String awaitSuccess() {
        assertThat(awaitExit()).as("%s%n%s", command, output()).isZero();
        return output();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
