package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers that poll two nodes with access rules, behind a balancer that alternates between them. */
@LongRun
class HttpWorkersIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final List<TestDaemon> NODES = new ArrayList<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(
                directory.resolve("tokens.yaml"),
                Stream.of("ada", "bob", "guest")
                        .map(name -> name + ": [" + TokenFile.hash(name) + "]\n")
                        .collect(Collectors.joining()));
        Path rules = Files.writeString(directory.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous, ada, bob], allow: [admin, publish, subscribe], topics: ["#"]}
                  - {who: [guest], allow: [subscribe], topics: ["public"]}
                  - {who: [guest], limits: {subscriptions: 1}}
                """);
        int port = FreePort.tcp();
        for (int meshPort : List.of(port, 0)) {
            NODES.add(TestDaemon.onLoopback("http-workers-" + NODES.size())
                    .environment(Map.of(
                            "NEXUSD_AUTH_TOKENS",
                            tokens.toString(),
                            "NEXUSD_ACL_FILE",
                            rules.toString(),
                            "NEXUSD_JOBS_GROUPS",
                            "mailers/mail/#,pay/pay",
                            "NEXUSD_MESH_PORT",
                            String.valueOf(meshPort),
                            "NEXUSD_PEERS_STATIC",
                            "127.0.0.1:" + port))
                    .start()
                    .awaitReady());
        }
        MeshState.awaitFull(LIMIT, NODES);
    }

    @AfterAll
    static void stop() {
        NODES.forEach(TestDaemon::close);
    }

    private static CompletableFuture<HttpResponse<String>> post(int node, String token, String path, String body) {
        return HTTP.sendAsync(
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + NODES.get(node).appPort() + "/v1/" + path))
                        .header("Authorization", "Bearer " + token)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static int status(String token, String path) {
        return post(1, token, path, "").join().statusCode();
    }

    private static Program recipe(String language, TcpProxy balancer, String pipe) throws IOException {
        String page = Files.readString(Path.of("docs/clients/http.md"));
        String code = page.split("```" + language + "\n", 2)[1].split("```", 2)[0].replace(
                "localhost:5672", "127.0.0.1:" + balancer.port());
        return new Program(List.of(
                "sh",
                "-c",
                "exec " + language + " \"$0\" " + pipe,
                Files.writeString(directory.resolve("worker." + language), code).toString()));
    }

    @Test
    void shouldRunTheRecipes() throws IOException {
        Needs.PHP.require();
        AtomicInteger calls = new AtomicInteger();
        try (TcpProxy balancer =
                new TcpProxy(() -> NODES.get(calls.incrementAndGet() % 2).appPort())) {
            post(0, "ada", "publish/mail/a", "for curl").join();
            try (Program curl = recipe("sh", balancer, "")) {
                assertThat(curl.awaitSuccess()).contains("for curl");
            }
            try (NexusdClient client =
                    NexusdClient.builder("127.0.0.1:" + NODES.get(0).appPort()).connect()) {
                client.publish(Message.of("mail/a", new byte[] {'Z', 'o', (byte) 0xEB, 0}));
            }
            try (Program curl = recipe("sh", balancer, "| od -An -tx1")) {
                assertThat(curl.awaitSuccess()).contains("5a 6f eb 00");
            }
            try (Program php = recipe("php", balancer, "")) {
                IntStream.range(0, 10)
                        .forEach(i -> post(i % 2, "ada", "publish/mail/a?order_key=k", "{\"to\": " + i + "}")
                                .join());
                post(0, "ada", "publish/mail/a", "no JSON").join();

                assertThat(php.awaitLines("mail to", 10)).isSorted().doesNotHaveDuplicates();
                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> assertThat(new JsonObject(NODES.get(0).body("/api/v1/jobs?group=mailers"))
                                                .getJsonArray("jobs"))
                                        .singleElement()
                                        .asString()
                                        .contains("\"failed\"", "Syntax error", "\"attempts\":3"));
            }
        }
    }

    @Test
    void shouldKeepALeaseToItsPrincipal() {
        post(0, "ada", "publish/pay", "x").join();
        assertThat(status("guest", "jobs/take?group=pay&filter=pay")).isEqualTo(403);
        String lease = "leases/"
                + new JsonObject(post(0, "ada", "jobs/take?group=pay&filter=pay&wait_ms=60000&lease_ms=600000", "")
                                .join()
                                .body())
                        .getJsonArray("jobs")
                        .getJsonObject(0)
                        .getString("lease");

        assertThat(Stream.of("guest", "bob", "ada", "bob").map(token -> status(token, lease + "/ack")))
                .containsExactly(403, 410, 200, 410);
    }

    @Test
    void shouldCountAWaitingPollAsASubscription() {
        String take = "jobs/take?group=guests&filter=public&wait_ms=300000";
        List<CompletableFuture<HttpResponse<String>>> polls =
                List.of(post(1, "guest", take, ""), post(1, "guest", take, ""));

        await().atMost(LIMIT)
                .until(() -> polls.stream().anyMatch(CompletableFuture::isDone)
                        && status("ada", "publish/public?require_job") == 200);

        assertThat(polls).extracting(poll -> poll.join().statusCode()).containsExactlyInAnyOrder(200, 429);
        assertThat(status("guest", "jobs/take?group=guests&filter=public")).isEqualTo(200);
    }
}
