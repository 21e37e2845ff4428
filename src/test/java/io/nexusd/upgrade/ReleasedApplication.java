package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;

/**
 * A process of {@code src/test/resources/upgrade}, with the arguments ADDRESS, NAME and QUEUE. It subscribes to {@code news/NAME}, works
 * on {@code jobs/QUEUE} in an acknowledged group, and prints each text after "news" or "jobs". A job that begins with "fail" succeeds only
 * when it is delivered again. It publishes each line "TOPIC TEXT" of its input.
 */
record ReleasedApplication(String name, String queue, Program program) implements AutoCloseable {
    static final int SERIES_LENGTH = 20;
    private static final Path SOURCES = Path.of("src", "test", "resources", "upgrade");
    private static final String CLASSES =
            "target/upgrade-" + ProcessHandle.current().pid();
    private static boolean isCompiled;

    /** The client library of the process. The Java program is always compiled against the released one. */
    enum Library {
        RELEASED_JAVA,
        RELEASED_JAVASCRIPT,
        CURRENT_JAVA
    }

    static ReleasedApplication start(Library library, int port, String name, String queue) {
        List<String> command = new ArrayList<>(
                switch (library) {
                    case RELEASED_JAVA -> javaWith(Baseline.file("nexusd.jar"));
                    case CURRENT_JAVA -> javaWith(TestDaemon.jar());
                    case RELEASED_JAVASCRIPT ->
                        List.of(
                                "node",
                                SOURCES.resolve("application.js").toString(),
                                Baseline.file("js").toString());
                });
        command.addAll(List.of("127.0.0.1:" + port, name, queue));
        return new ReleasedApplication(name, queue, new Program(command));
    }

    private static synchronized List<String> javaWith(Path library) {
        if (!isCompiled) {
            String released = Baseline.file("nexusd.jar").toString();
            String source = SOURCES.resolve("Application.java").toString();
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(null, null, null, "-proc:none", "-cp", released, "-d", CLASSES, source))
                    .isZero();
            isCompiled = true;
        }
        return Program.java("-cp", CLASSES + File.pathSeparator + library, "Application");
    }

    /** Returns the numbers of a series, as they are printed. */
    static List<String> numbers() {
        return IntStream.range(0, SERIES_LENGTH).mapToObj(String::valueOf).toList();
    }

    /** Publishes the texts "SERIES:0", "SERIES:1" and so on, and waits for their confirmations. */
    void publish(String topic, String series) {
        numbers().forEach(number -> program.send(topic + " " + series + ":" + number));
        program.awaitLines("confirmed " + series + ":", SERIES_LENGTH);
    }

    /** Waits until both subscriptions of the receiver get what this application publishes. */
    void awaitRoutesTo(ReleasedApplication receiver) {
        program.awaitLines("ready", 1);
        receiver.program.awaitLines("ready", 1);
        String probe = UUID.randomUUID().toString();
        await("messages from " + name + " to " + receiver.name)
                .atMost(MixedMesh.LIMIT)
                .until(() -> {
                    program.send("news/" + receiver.name + " " + probe);
                    program.send("jobs/" + receiver.queue + " " + probe);
                    return !receiver.program.lines("news " + probe).isEmpty()
                            && !receiver.program.lines("jobs " + probe).isEmpty();
                });
    }

    void assertNews(String series) {
        assertThat(program.awaitLines("news " + series + ":", SERIES_LENGTH))
                .as("news %s at %s", series, name)
                .isEqualTo(numbers());
    }

    void assertJobs(String series) {
        assertThat(program.awaitLines("jobs " + series + ":", SERIES_LENGTH))
                .as("jobs %s at %s", series, name)
                .containsExactlyInAnyOrderElementsOf(numbers());
    }

    @Override
    public void close() {
        program.close();
    }
}
