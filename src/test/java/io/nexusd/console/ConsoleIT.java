package io.nexusd.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.JobOutput;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The web console in {@code src/main/console}: its own tests, and every screen in Chromium with a mesh of three daemons, and with servers and sidecars. */
@ExtendWith(ShowLogs.class)
@LongRun
@Tag("browser")
class ConsoleIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static NodeProject project;

    @TempDir
    Path dir;

    @BeforeAll
    static void install() throws Exception {
        Needs.NODE.require();
        project = NodeProject.install("console-tests", Path.of("src", "main", "console"));
    }

    @Test
    void shouldPassItsOwnTests() throws Exception {
        project.run("check", Map.of(), "npm", "run", "check");
        project.run("test", Map.of(), "npm", "test");
    }

    @Test
    @ReleaseRun
    void shouldWorkInABrowser() throws Exception {
        Needs.CHROMIUM.require();
        List<TestDaemon> daemons = startMesh();
        List<TestDaemon> shop = startWithSidecars();
        try (TestDaemon withRules = startWithRules()) {
            shop.get(3).client().subscribe("sales/#");
            for (TestDaemon daemon : daemons) {
                daemon.client().subscribe("demo/#");
            }
            MeshState.awaitInterest(daemons.get(0), "demo/#", 2, LIMIT);
            failJobs(daemons.get(1));
            failPayments(daemons.get(1), daemons.get(2));
            project.run(
                    "browser",
                    Map.of(
                            "NEXUSD_CONSOLE_URL",
                            "http://" + daemons.get(0).adminAddress() + "/",
                            "NEXUSD_CONSOLE_RIGHTS_URL",
                            "http://" + withRules.adminAddress() + "/",
                            "NEXUSD_CONSOLE_SIDECAR_URLS",
                            "http://" + shop.get(0).adminAddress() + "/ http://"
                                    + shop.get(2).adminAddress() + "/",
                            "NEXUSD_CONSOLE_SHOP",
                            new JsonObject()
                                    .put("stockPort", shop.get(3).appPort())
                                    .put("tillPort", shop.get(2).appPort())
                                    .put("server2Pid", shop.get(1).pid())
                                    .put(
                                            "server2Config",
                                            dir.resolve("shop.yaml").toString())
                                    .encode(),
                            "NEXUSD_CONSOLE_FILES",
                            console(),
                            "NEXUSD_CONSOLE_PICTURES",
                            project.home().resolve("pictures").toString()),
                    "npx",
                    "vitest",
                    "run",
                    System.getProperty("nexusd.console.files", "tests/browser"));
        } finally {
            daemons.forEach(TestDaemon::close);
            shop.forEach(TestDaemon::close);
        }
    }

    @Test
    void shouldShowAndCancelTrackedJobs() throws Exception {
        Needs.CHROMIUM.require();
        try (TestDaemon daemon =
                        TestDaemon.onLoopback("console-tracked").start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.work(Subscribe.to("thumbs").group("render"), job -> {
                job.progress("<i>half</i>");
                Thread.sleep(Duration.parse(job.text()));
                return JobOutput.of("<b>result</b>");
            });
            String facts = String.join(
                    " ",
                    "http://" + daemon.adminAddress() + "/",
                    client.submit("thumbs", "PT0S").id(),
                    client.submit("thumbs", "PT1H").id());
            project.run(
                    "tracked",
                    Map.of("NEXUSD_CONSOLE_TRACKED", facts),
                    "npx",
                    "vitest",
                    "run",
                    "tests/browser/tracked.test.ts");
        }
    }

    /** For {@code jobs.test.ts}. */
    private static void failJobs(TestDaemon daemon) {
        try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.subscribe(
                    Subscribe.to("orders/#").group("billing").acknowledged().giveUpAfter(1, "dead"), job -> {
                        throw new IllegalStateException("<b>card</b> declined " + (char) 0x202E + "x".repeat(900));
                    });
            IntStream.range(0, 3)
                    .forEach(i -> client.publish(
                            Message.of("orders/new", "<i>order</i>").orderKey("ada")));
            await().atMost(LIMIT)
                    .until(() ->
                            daemon.body("/api/v1/groups/load?group=billing").contains("\"failed\":3"));
        }
    }

    /** For {@code jobs.test.ts}: more jobs than a page has, on two nodes. Each fails with its payload as the error. */
    private static void failPayments(TestDaemon first, TestDaemon second) {
        try (NexusdClient worker = NexusdClient.connect("127.0.0.1:" + first.appPort());
                NexusdClient other = NexusdClient.connect("127.0.0.1:" + second.appPort())) {
            worker.subscribe(Subscribe.to("pay/#").group("pay").acknowledged().giveUpAfter(1, "dead"), job -> {
                throw new PaymentException(job.text());
            });
            Stream<String> refusals =
                    IntStream.range(0, 642).mapToObj(i -> "order " + i + " got HTTP " + (i < 640 ? 503 : 402));
            Stream<String> tracebacks = "abcdefghijkl"
                    .chars()
                    .mapToObj(key -> "Traceback (most recent call last):\n  File \"pay.py\", line 3\nKeyError: '"
                            + (char) key + "'");
            List<String> errors = Stream.concat(refusals, tracebacks).toList();
            IntStream.range(0, errors.size())
                    .mapToObj(i -> (i % 2 == 0 ? worker : other).publishAsync(Message.of("pay/new", errors.get(i))))
                    .toList()
                    .forEach(sent -> sent.toCompletableFuture().join());
            await().atMost(LIMIT)
                    .until(() -> first.body("/api/v1/groups/load?group=pay").contains("\"failed\":654"));
        }
    }

    /** Its text has no name of a class. */
    private static final class PaymentException extends RuntimeException {
        private static final long serialVersionUID = 1;

        PaymentException(String error) {
            super(error);
        }

        @Override
        public String toString() {
            return getMessage();
        }
    }

    private static String console() {
        Path built = TestDaemon.jar().resolveSibling(Path.of("classes", "console"));
        assertThat(built.resolve("index.html"))
                .as("the console is built by `mvn package`")
                .exists();
        return built.toString();
    }

    /** Starts a node alone, for {@code rights.test.ts}. */
    private TestDaemon startWithRules() throws IOException {
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                Stream.of("operator", "viewer", "sender")
                        .map(name -> name + ": [" + TokenFile.hash(name) + "]\n")
                        .collect(Collectors.joining()));
        Path rules = Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                  - {who: [operator], allow: [admin, watch, publish, subscribe, retain], topics: ["#"]}
                  - {who: [viewer], allow: [admin, watch, subscribe], topics: ["public/#"]}
                  - {who: [sender], allow: [admin, watch], topics: ["#"]}
                  - {who: [sender], allow: [publish], topics: ["public/#"]}
                """);
        return TestDaemon.onLoopback("console-rights")
                .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                .environment("NEXUSD_ACL_FILE", rules.toString())
                .environment("NEXUSD_JOBS_GROUPS", "audit/secret/jobs")
                .start()
                .awaitReady();
    }

    /** For {@code sidecars.test.ts}. */
    private List<TestDaemon> startWithSidecars() throws IOException {
        int port = FreePort.tcp();
        Path config = Files.writeString(dir.resolve("shop.yaml"), "log:\n  level: INFO\n");
        List<TestDaemon> daemons = Stream.of("server1", "server2", "till", "stock")
                .map(name -> TestDaemon.onLoopback(name)
                        .environment("NEXUSD_NODE_NAME", name)
                        .environment("NEXUSD_NODE_ROLE", name.startsWith("server") ? "server" : "sidecar")
                        .environment(
                                name.startsWith("server")
                                        ? Map.of(
                                                "NEXUSD_DATA_DIR",
                                                dir.resolve(name).toString(),
                                                "NEXUSD_JOBS_GROUPS",
                                                "mail/mail/#")
                                        : Map.of())
                        .arguments(name.equals("server2") ? List.of("--config", config.toString()) : List.of())
                        .environment("NEXUSD_MESH_PORT", name.equals("server1") ? String.valueOf(port) : "0")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + port)
                        .start())
                .toList();
        daemons.forEach(TestDaemon::awaitReady);
        return daemons;
    }

    private static List<TestDaemon> startMesh() {
        int port = FreePort.tcp();
        List<TestDaemon> daemons = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> TestDaemon.onLoopback("node" + i)
                        .environment("NEXUSD_NODE_NAME", "node" + i)
                        .environment("NEXUSD_JOBS_GROUPS", "archive/demo/temperature,pay/pay/#")
                        .environment("NEXUSD_MESH_PORT", i == 1 ? String.valueOf(port) : "0")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + port)
                        .environment("NEXUSD_PEERS_RETRY_INTERVAL_MS", "200")
                        .environment("NEXUSD_PEERS_RETRY_COUNT", "1000000")
                        .start())
                .toList();
        daemons.forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(LIMIT, daemons);
        return daemons;
    }
}
