package io.nexusd.client.scenario;

import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A process that uses one of the clients with its default settings. It reads lines {@code ROLE COMMAND key=value...}, and prints lines
 * {@code ROLE EVENT value}. Each role has a client of its own.
 *
 * <p>The commands are {@code publish} (500 numbers a second), {@code listen}, {@code work}, {@code respond} and {@code close}. A job is the text
 * {@code ID ACTION MILLISECONDS}. Its actions are {@code sleep}, {@code extend} (and then sleep), {@code hang} (in the first delivery only),
 * {@code fail} (for that long after the first try) and {@code crash}.
 */
final class Application implements AutoCloseable {
    enum Language {
        JAVA,
        JAVASCRIPT
    }

    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final AtomicInteger ROLES = new AtomicInteger();
    private static Path script;

    private final Language language;
    private final Program program;

    Application(Language language) {
        this.language = language;
        program = new Program(
                language == Language.JAVA
                        ? Program.java(
                                "-cp",
                                TestDaemon.jar() + File.pathSeparator + Path.of("target", "test-classes"),
                                JavaApplication.class.getName())
                        : List.of("node", script().toString()));
    }

    private static synchronized Path script() {
        if (script == null) {
            Needs.NODE.require();
            try {
                NodeProject project =
                        NodeProject.install("node-scenarios", Path.of("clients", "js"), Path.of("LICENSE"));
                project.run("build", Map.of(), "npm", "run", "build");
                script = project.home().resolve("tests/application.js");
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("cannot build the client for Node.js", e);
            }
        }
        return script;
    }

    static void waitFor(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(LIMIT)
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(250))
                .until(condition);
    }

    Language language() {
        return language;
    }

    /** Gives a command to a new role without waiting for it. */
    Role send(String command) {
        Role role = new Role(language + "-" + ROLES.incrementAndGet());
        program.send(role + " " + command);
        return role;
    }

    /** As {@link #send}, and waits until the role has begun. */
    Role start(String command) {
        Role role = send(command);
        role.awaitEvents("did", 1);
        return role;
    }

    /** Kills the process. */
    @Override
    public void close() {
        program.close();
    }

    /** One client in the process. */
    final class Role {
        private final String name;

        private Role(String name) {
            this.name = name;
        }

        List<String> events(String event) {
            return program.lines(name + " " + event + " ");
        }

        void awaitEvents(String event, int count) {
            waitFor(
                    count + " events '" + name + " " + event + "'",
                    () -> events(event).size() >= count);
        }

        void close() {
            program.send(name + " close");
            awaitEvents("did", 2);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
