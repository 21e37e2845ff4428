package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of the clients' manuals as they are printed. A template in {@code src/test/resources/readme} supplies the names that they use,
 * and each of its lines {@code @@ TEXT} stands for the example with that text. Examples with a fixed address are only compiled.
 */
@LongRun
@ExtendWith(ShowLogs.class)
class ReadmeExamplesIT {
    private static final Pattern PLACE = Pattern.compile("(?m)^([ \t]*)@@ (.*)\n");

    /** The tests of each client run its whole programs and tests. The example of tracing needs a library that the Go client does not have. */
    private static final Pattern ELSEWHERE = Pattern.compile("^(import|package) |otel\\.");

    /** {@code topic} is one of the worker's filter. */
    private record Manual(String language, String file, String topic, boolean drainsOnSignal) {}

    private static final List<Manual> MANUALS = List.of(
            new Manual("python", "clients/python/README.md", "jobs/a", true),
            new Manual("js", "clients/js/README.md", "orders/a", true),
            new Manual("go", "clients/go/README.md", "jobs/a", false),
            new Manual("java", "clients/java/README.md", "mail/a", false));

    /** Lingering child processes end when it is deleted. */
    @TempDir
    Path files;

    private static List<String> blocks(String file, String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String source(Manual manual) throws IOException {
        List<String> unused = new ArrayList<>(blocks(manual.file(), manual.language()));
        unused.removeIf(block -> ELSEWHERE.matcher(block).find());
        String template = Files.readString(Path.of("src/test/resources/readme", manual.language() + ".template"));
        String source = PLACE.matcher(template).replaceAll(place -> {
            List<String> found = unused.stream()
                    .filter(block -> block.contains(place.group(2)))
                    .toList();
            assertThat(found)
                    .as("the examples of %s with %s", manual.file(), place.group(2))
                    .hasSize(1);
            unused.removeAll(found);
            return Matcher.quoteReplacement(found.get(0).replaceAll("(?m)^(?=.)", place.group(1)));
        });
        assertThat(unused).as("examples without a place in the template").isEmpty();
        return source;
    }

    /** Returns the command of the program. */
    private List<String> build(Manual manual) throws IOException {
        String source = source(manual);
        return switch (manual.language()) {
            case "python" -> python(source);
            // The template imports the client from its own directory.
            case "js" ->
                List.of(
                        "node",
                        Files.writeString(ClientBuilds.node().resolve("readme-examples.mjs"), source)
                                .toString());
            case "go" -> {
                ClientBuilds.go();
                String main = ClientBuilds.GO.resolve("internal/readme/main.go").toString();
                JsonObject replaced = JsonObject.of(
                        main,
                        Files.writeString(files.resolve("main.go"), source).toString());
                Path overlay = Files.writeString(
                        files.resolve("overlay.json"),
                        JsonObject.of("Replace", replaced).encode());
                String program = files.resolve("examples").toString();
                // With the race detector, its libraries are compiled already.
                ClientBuilds.run(
                        "go",
                        "-C",
                        ClientBuilds.GO.toString(),
                        "build",
                        "-race",
                        "-overlay",
                        overlay.toString(),
                        "-o",
                        program,
                        "./internal/readme");
                yield List.of(program);
            }
            default ->
                Program.java(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Files.writeString(files.resolve("Examples.java"), source)
                                .toString());
        };
    }

    private List<String> python(String source) throws IOException {
        Path file = Files.writeString(Files.createTempFile(files, "example", ".py"), source);
        return List.of(ClientBuilds.python().resolve("venv/bin/python").toString(), "-B", file.toString());
    }

    private Program start(TestDaemon daemon, List<String> command, String mode) {
        List<String> environment = List.of(
                "env",
                "NEXUSD_ADDRESS=127.0.0.1:" + daemon.appPort(),
                "NEXUSD_TEST_FILES=" + files,
                "NEXUSD_JAR=" + TestDaemon.jar());
        return new Program(Stream.of(environment, command, List.of(mode))
                .flatMap(List::stream)
                .toList());
    }

    /** The workers mostly wait, so all languages run at the same time. */
    @TestFactory
    List<DynamicTest> shouldRunTheExamples() throws IOException {
        List<DynamicTest> results = new ArrayList<>();
        for (Manual manual : MANUALS) {
            List<String> command = build(manual);
            FutureTask<Boolean> run = new FutureTask<>(() -> run(manual, command), true);
            new Thread(run).start();
            results.add(DynamicTest.dynamicTest(manual.file(), run::get));
        }
        return results;
    }

    private void run(Manual manual, List<String> command) {
        try (TestDaemon daemon = TestDaemon.onLoopback("readme-" + manual.language())
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.publish(Message.of("flags/b", "on").retained());
            client.announce("services/mail/pod-1", "running");
            try (Program tour = start(daemon, command, "tour")) {
                assertThat(tour.awaitSuccess()).contains("price 40 for apple\n", "state true 1\n");
            }
            work(manual, command, daemon, client);
            hang(manual, command, daemon, client);
        }
    }

    private void work(Manual manual, List<String> command, TestDaemon daemon, NexusdClient client) {
        try (Program worker = start(daemon, command, "work")) {
            Application.waitFor(
                    "the worker",
                    () -> daemon.body("/api/v1/groups").contains(manual.topic().replace("/a", "/#")));
            List.of("child", "fail").forEach(job -> client.publish(manual.topic(), job));
            worker.awaitLines("done child", 1);
            worker.awaitLines("started fail", 5);
            // It outlasts the lease.
            client.publish(manual.topic(), "slow");
            worker.awaitLines("started slow", 1);
            worker.awaitLines("done slow", 1);
            client.publish(manual.topic(), "brief");
            worker.awaitLines("started brief", 1);
            if (manual.drainsOnSignal()) {
                worker.signal("TERM");
                assertThat(worker.awaitSuccess()).contains("done brief");
            }
            assertThat(worker.lines("started "))
                    .containsOnlyOnce("child", "slow")
                    .filteredOn("fail"::equals)
                    .hasSize(5);
        }
    }

    private void hang(Manual manual, List<String> command, TestDaemon daemon, NexusdClient client) {
        try (Program first = start(daemon, command, "work")) {
            client.publish(manual.topic(), "hang");
            first.awaitLines("started hang", 1);
            try (Program second = start(daemon, command, "work")) {
                client.publish(manual.topic(), "quick");
                Application.waitFor("the next job", () -> (first.output() + second.output()).contains("done quick"));
                assertThat(first.lines("started hang")).hasSize(1);
                assertThat(second.lines("started hang")).isEmpty();

                // The child process of its handler lives on.
                first.signal("KILL");
                second.awaitLines("started hang", 1);
            }
        }
    }

    @Test
    void shouldCompleteAJobWithTheWorkerOfTheReadme() throws IOException {
        try (TestDaemon daemon = TestDaemon.onLoopback("readme-worker").start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
                Program worker = start(
                        daemon,
                        Stream.concat(
                                        Stream.of("PYTHONUNBUFFERED=1"),
                                        python(blocks("README.md", "python").get(0)).stream())
                                .toList(),
                        "")) {
            Application.waitFor(
                    "the worker", () -> daemon.body("/api/v1/groups").contains("mailers"));
            client.publish(Message.of("mail/welcome", "ada@example.com").requireJob());
            worker.awaitLines("mail to ada@example.com", 1);
            Application.waitFor(
                    "the acknowledgement", () -> daemon.body("/api/v1/groups").contains("\"done\":1,"));
        }
    }

    private static String jobExampleWith(String text) throws IOException {
        return blocks("docs/concepts/jobs.md", "python").stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldPrintTheResultAndTheStateOfATrackedJob() throws IOException {
        try (TestDaemon daemon = TestDaemon.onLoopback("readme").start().awaitReady();
                Program printed = start(daemon, python(jobExampleWith("client.submit(")), "")) {
            assertThat(printed.awaitSuccess()).isEqualTo("a thumbnail\ndone\n");
        }
    }

    @Test
    void shouldDeliverTheJobOfALoopAgainUnlessItIsAcknowledged() throws IOException {
        String example = jobExampleWith("job.ack()");
        String forgetful = example.replaceFirst(".*job\\.ack\\(\\).*\n", "").replace("ada@", "bob@");
        try (TestDaemon daemon = TestDaemon.onLoopback("readme").start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            try (Program printed = start(daemon, python(example), "")) {
                assertThat(printed.awaitSuccess()).isEqualTo("mail to ada@example.com\n");
            }
            try (Program changed = start(daemon, python(forgetful), "")) {
                assertThat(changed.awaitSuccess()).contains("mail to bob@example.com\n");
            }
            CompletableFuture<ReceivedMessage> again = new CompletableFuture<>();
            client.subscribe(Subscribe.to("mail/#").group("mailers").acknowledged(), again::complete);
            assertThat(again.thenApply(ReceivedMessage::text))
                    .succeedsWithin(Application.LIMIT)
                    .isEqualTo("bob@example.com");
        }
    }
}
