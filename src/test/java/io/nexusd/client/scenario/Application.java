package io.nexusd.client.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A process that uses one of the clients with its default settings. It reads lines {@code ROLE COMMAND key=value...}, and prints lines
 * {@code ROLE EVENT value}. Each role has a client of its own. {@link JavaApplication} has the commands.
 */
final class Application implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final AtomicInteger NAMES = new AtomicInteger();

    private final Language language;
    private final Process process;
    private final PrintStream input;
    private final Path errors;
    private final Map<String, Role> roles = new ConcurrentHashMap<>();
    private final List<String> otherOutput = new CopyOnWriteArrayList<>();
    private volatile boolean hasEnded;

    Application(Language language) {
        this.language = language;
        try {
            List<String> command = language.command();
            errors = Files.createTempFile(TestDaemon.logDirectory(), "application-" + language, ".err");
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
            builder.environment().put("GORACE", "halt_on_error=1");
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        input = new PrintStream(process.getOutputStream(), true, UTF_8);
        Thread reader = new Thread(this::readEvents, "application-" + language);
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts nothing unless all can be built. */
    static List<Application> inEachLanguage() {
        Stream.of(Language.values()).forEach(Language::command);
        return Stream.of(Language.values()).map(Application::new).toList();
    }

    static void waitFor(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(LIMIT)
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(condition);
    }

    Language language() {
        return language;
    }

    /** Gives a command to a new role without waiting for it. */
    Role send(String command) {
        Role role = new Role(language + "-" + NAMES.incrementAndGet(), this);
        roles.put(role.toString(), role);
        tell(role, command);
        return role;
    }

    /** As {@link #send}, and waits until the role has begun. */
    Role start(String command) {
        Role role = send(command);
        role.awaitEvents("did", 1);
        return role;
    }

    void tell(Role role, String command) {
        input.println(role + " " + command);
    }

    /** As {@link #waitFor}, and fails at once with the errors of the process if that has ended. */
    void expect(String what, Callable<Boolean> condition) {
        waitFor(what + ", see " + errors, () -> {
            boolean wasOver = hasEnded;
            boolean holds = condition.call();
            assertThat(holds || !wasOver)
                    .withFailMessage(() -> "the process has ended before " + what + ":\n" + errors())
                    .isTrue();
            return holds;
        });
    }

    /** Returns what the process has written to standard error. */
    String errors() {
        try {
            return new String(Files.readAllBytes(errors), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines of standard output that are no events, such as those of a logger. */
    String otherOutput() {
        return String.join("\n", otherOutput);
    }

    long residentBytes() {
        return ShellCommand.attempt("", List.of("ps", "-o", "rss=", "-p", String.valueOf(process.pid())))
                        .output()
                        .transform(text -> Long.parseLong(text.strip()))
                * 1024;
    }

    @Override
    public void close() {
        kill();
    }

    void kill() {
        // Unlike that of the process, the method of its handle leaves the output to be read.
        process.toHandle().destroyForcibly();
    }

    private void readEvents() {
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = line.split(" ", 3);
                if (words.length == 3 && roles.containsKey(words[0])) {
                    roles.get(words[0]).add(words[1], words[2]);
                } else {
                    otherOutput.add(line);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            hasEnded = true;
        }
    }
}
