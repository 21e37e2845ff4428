package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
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
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What the first of five daemons on one ring says about all of them. It has access rules, and the last one loses messages. */
@ExtendWith(ShowLogs.class)
@LongRun
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MeshHealthIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SIZE = 5;
    private static final int QUEUE_LIMIT = 10;
    private static final int LOST = 15;
    private static final List<TestDaemon> NODES = new ArrayList<>();

    @TempDir
    static Path dir;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                "viewer: [%s]\nguest: [%s]\n".formatted(TokenFile.hash("viewer"), TokenFile.hash("guest")));
        Path rules = Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], allow: [admin, watch, publish, subscribe], topics: ["#"]}
                  - {who: [viewer], allow: [admin, subscribe], topics: ["public/#"]}
                  - {who: [guest], allow: [subscribe], topics: ["#"]}
                """);
        int seed = FreePort.tcp();
        for (int i = 0; i < SIZE; i++) {
            TestDaemon.Builder node = TestDaemon.onLoopback("health-" + i)
                    .environment("NEXUSD_NODE_NAME", "node-" + i)
                    .environment("NEXUSD_PEERS", "127.0.0.1:" + seed)
                    .environment("NEXUSD_PEERS_RETRY_INTERVAL_MS", "200")
                    .environment("NEXUSD_PEERS_RETRY_COUNT", "1000000")
                    .environment("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "120000")
                    .environment("NEXUSD_MESH_FULL_MESH_LIMIT", "2")
                    .environment("NEXUSD_MESH_LINK_IDLE_MS", "1000")
                    .environment("NEXUSD_JOBS_GROUPS", "resize/images/#")
                    .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT", String.valueOf(QUEUE_LIMIT));
            if (i == 0) {
                node.environment("NEXUSD_MESH_PORT", String.valueOf(seed))
                        .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                        .environment("NEXUSD_ACL_FILE", rules.toString());
            }
            NODES.add(node.start());
        }
        NODES.forEach(TestDaemon::awaitReady);
        MeshState.awaitPeers(SIZE - 1, LIMIT, NODES);
    }

    @AfterAll
    static void stop() {
        NODES.forEach(TestDaemon::close);
    }

    @Test
    void shouldShowTheLossesOfAnotherNodeToThoseWhoMaySeeThem() throws Exception {
        var client = NODES.get(SIZE - 1).client();
        client.subscribe(SubscribeRequest.newBuilder()
                .setClientId("billing")
                .addTopics("secret/#")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1)
                .build());
        for (int i = 0; i < 1 + QUEUE_LIMIT + LOST; i++) {
            client.publish("secret/invoices", "x");
        }

        eventually(() -> {
            List<JsonObject> nodes = cli("--json", "MESH", "HEALTH").objects();
            assertThat(nodes).hasSize(SIZE).allSatisfy(node -> {
                assertThat(node.getString("state")).isEqualTo("answered");
                assertThat(node.getLong("heap_used_bytes")).isPositive();
                assertThat(node.getInteger("mesh_connections")).isPositive();
            });
            JsonObject worst = nodes.get(0);
            assertThat(worst.getString("name")).isEqualTo("node-4");
            assertThat(worst.getString("level")).isEqualTo("bad");
            assertThat(worst.getLong("dropped")).isEqualTo(LOST);
            assertThat(worst.getInteger("app_connections")).isPositive();
            assertThat(worst.getJsonArray("findings"))
                    .contains(
                            "15 messages dropped, lately on secret/invoices (queue_full)",
                            "1 slow subscriber: billing on secret/#, queue 100% full");
        });
        eventually(() -> assertThat(cli("MESH", "HEALTH", "--limit", "1").text())
                .contains("15 messages, 0 gaps", "! node-4: 1 slow subscriber")
                .doesNotContain("node-3"));
        eventually(() -> assertThat(health("viewer").body())
                .contains("\"15 messages dropped\"", "\"1 slow subscriber\"")
                .doesNotContain("secret", "billing"));
        assertThat(health("guest").statusCode()).isEqualTo(403);
        eventually(() -> assertThat(NODES.get(0).body("/api/v1/traffic")).contains("secret/invoices", "secret/#"));
        eventually(() -> assertThat(get("viewer", "/api/v1/traffic?node=node-4").body())
                .contains("node-4")
                .doesNotContain("secret", "billing", "node-3"));
        assertThat(get("viewer", "/api/v1/traffic?node=node-9").statusCode()).isEqualTo(404);
        assertThat(get("viewer", "/api/v1/messages?node=*").statusCode()).isEqualTo(403);
    }

    @Test
    void shouldNameJobsWithoutAWorkerAndCountNoPurgeAsALoss() {
        for (int i = 0; i < 8; i++) {
            NODES.get(1).client().publish("images/cat", "x");
        }
        eventually(() -> assertThat(cli("MESH", "HEALTH").text())
                .contains("8 waiting, 0 failed", "! jobs wait without a worker in resize"));

        cli("GROUPS", "PURGE", "resize");

        eventually(() -> assertThat(cli("MESH", "HEALTH").text())
                .contains("0 waiting, 0 failed")
                .doesNotContain("without a worker", "purged", "8 messages"));
    }

    /** The last one, because the other nodes may take over the jobs of this node. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldNameANodeThatHangs() {
        NODES.get(2).freeze();
        try {
            eventually(() -> {
                JsonObject health = new JsonObject(NODES.get(0).body("/api/v1/health?limit=0"));
                assertThat(health.getJsonArray("silent_nodes")).containsExactly("node-2");
                assertThat(health.getInteger("nodes_not_shown")).isEqualTo(SIZE);
            });
            eventually(() -> assertThat(cli("MESH", "HEALTH").text())
                    .containsPattern("no answer +node-2\n")
                    .contains("! node-2: did not answer"));
        } finally {
            NODES.get(2).thaw();
        }
    }

    @Test
    void shouldAnswerForTheWholeMeshWithoutALinkToEachNode() {
        NODES.forEach(node -> node.client().publish("images/new", "x"));

        eventually(() -> {
            JsonObject status = cli("--json", "MESH", "STATUS").objects().get(0);
            assertThat(status.getJsonArray("amiss")).isEmpty();
            assertThat(status.getInteger("links")).isEqualTo(2 * SIZE);
            assertThat(cli("--json", "GROUPS").objects().get(0).getLong("backlog"))
                    .isEqualTo(SIZE);
            assertThat(cli("--json", "MESH", "CONFIG").err()).isEmpty();
            assertThat(cli("--json", "MESH", "HEALTH").objects())
                    .filteredOn(node -> node.getString("state").equals("answered"))
                    .hasSize(SIZE);
            // The link to the standby may be open for the copy of the job.
            assertThat(cli("--json", "MESH", "PEERS").objects())
                    .filteredOn(peer -> peer.getBoolean("on_demand", false))
                    .hasSize(2)
                    .anyMatch(peer -> !peer.getBoolean("linked"));
        });
    }

    @Test
    void shouldServeADeclaredQueryOfAllNodesOverGrpcAndHttp() {
        eventually(() -> {
            for (JsonObject memory : List.of(
                    cli("--json", "CALL", "GetMeshMemory").objects().get(0),
                    new JsonObject(NODES.get(0).body("/api/v1/memory")))) {
                assertThat(memory.getJsonArray("silent_nodes")).isEmpty();
                assertThat(memory.getJsonArray("nodes").stream().map(JsonObject.class::cast))
                        .allMatch(node -> !node.getJsonObject("memory")
                                .getJsonObject("budget_held")
                                .isEmpty())
                        .extracting(node -> node.getString("name"))
                        .containsExactlyInAnyOrder("node-0", "node-1", "node-2", "node-3", "node-4");
            }
        });
    }

    @Test
    void shouldSayWhatIsWrongWithACall() {
        int port = NODES.get(0).appPort();
        assertThat(CliRun.start("127.0.0.1", port, "", "CALL", "Watch").ends(2).err())
                .contains("GetInfo");
        assertThat(CliRun.start("127.0.0.1", port, "", "CALL", "Explain", "[")
                        .ends(2)
                        .err())
                .contains("no JSON object");
        assertThat(CliRun.start("127.0.0.1", port, "", "CALL", "Explain", "{\"x\": 1}")
                        .ends(2)
                        .err())
                .contains("there are topic");
    }

    @Test
    void shouldListNamesWithoutASubcommand() {
        assertThat(cli("DURABLES").text()).contains("There is no such name.");
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
    }

    private static CliRun cli(String... arguments) {
        return CliRun.start("127.0.0.1", NODES.get(0).appPort(), "", arguments).ends(0);
    }

    private static HttpResponse<String> health(String token) throws IOException, InterruptedException {
        return get(token, "/api/v1/health");
    }

    private static HttpResponse<String> get(String token, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + NODES.get(0).adminAddress() + path))
                .header("Authorization", "Bearer " + token)
                .timeout(LIMIT)
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
