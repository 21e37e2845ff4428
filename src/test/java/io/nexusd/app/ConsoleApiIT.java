package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.Backpressure;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.EventStreamReader;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The API of the console on a mesh of two daemons, of which the first has access rules. */
@ExtendWith(ShowLogs.class)
class ConsoleApiIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OPERATOR = "nxd_operator";
    private static final String VIEWER = "nxd_viewer";
    private static final String GUEST = "nxd_guest";
    /** More messages than a stream shows at once. */
    private static final int BURST = 2_000;

    private static final int IDLE_TIMEOUT_MS = 3_000;

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static TestDaemon first;
    private static TestDaemon second;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(
                dir.resolve("tokens.yaml"),
                "ops: [%s]\nviewer: [%s]\nguest: [%s]\n"
                        .formatted(TokenFile.hash(OPERATOR), TokenFile.hash(VIEWER), TokenFile.hash(GUEST)));
        Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                  - {who: [ops, anonymous], allow: [admin, watch, publish, subscribe, retain], topics: ["#"]}
                  - {who: [viewer], allow: [admin, watch, subscribe], topics: ["public/#"]}
                  - {who: [guest], allow: [publish, subscribe], topics: ["#"]}
                """);
        int mesh = FreePort.tcp();
        first = TestDaemon.onLoopback("console-1")
                .environment("NEXUSD_NODE_NAME", "one")
                .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                .environment("NEXUSD_AUTH_TOKENS", dir.resolve("tokens.yaml").toString())
                .environment("NEXUSD_ACL_FILE", dir.resolve("acl.yaml").toString())
                .start();
        second = TestDaemon.onLoopback("console-2")
                .environment("NEXUSD_NODE_NAME", "two")
                .environment("NEXUSD_PEERS", "127.0.0.1:" + mesh)
                .environment("NEXUSD_CONNECTIONS_IDLE_TIMEOUT_MS", String.valueOf(IDLE_TIMEOUT_MS))
                .environment("NEXUSD_CONNECTIONS_KEEPALIVE_INTERVAL_MS", "500")
                .start();
        first.awaitReady();
        second.awaitReady();
        await().atMost(LIMIT)
                .until(() -> get(OPERATOR, "/mesh").getBoolean("whole")
                        && get(OPERATOR, "/mesh").getJsonArray("nodes").size() == 2);
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
    }

    @Test
    void shouldShowTheMeshAsEachNodeSeesIt() {
        JsonObject mesh = get(OPERATOR, "/mesh");
        assertThat(names(mesh, "nodes")).containsExactly("one", "two");
        assertThat(objects(mesh.getJsonArray("views"))).hasSize(2).allSatisfy(view -> {
            JsonObject peer = view.getJsonArray("peers").getJsonObject(0);
            assertThat(peer.getBoolean("linked")).isTrue();
            assertThat(peer.getBoolean("tls")).isFalse();
        });
        assertThat(mesh.getJsonArray("problems")).isEmpty();
        JsonObject withoutViews = get(OPERATOR, "/mesh?views=false");
        assertThat(withoutViews.getBoolean("whole")).isTrue();
        assertThat(withoutViews.containsKey("views")).isFalse();
        assertThat(get(OPERATOR, "/config/differences").getJsonArray("nodes")).containsExactly("one", "two");
    }

    @Test
    void shouldPublishAndClearRetainedMessagesOnAllNodes() {
        JsonObject answer = body(post(OPERATOR, """
                {"topic": "public/status", "text": "on", "retain": true, "wait_ms": 60000}"""));
        assertThat(objects(answer.getJsonArray("receipts")))
                .extracting(receipt -> receipt.getString("outcome"))
                .containsExactly("delivered", "delivered");
        await().atMost(LIMIT)
                .until(() -> second.body("/api/v1/retained?filter=public%2Fstatus&max_payload_bytes=100")
                        .contains("\"payload\":\"b24=\""));
        assertThat(send(OPERATOR, "DELETE", "/retained?topic=public%2Fstatus", null)
                        .statusCode())
                .isEqualTo(200);
        await().atMost(LIMIT)
                .until(() -> new JsonObject(second.body("/api/v1/retained?filter=public%2Fstatus"))
                        .getJsonArray("messages")
                        .isEmpty());
    }

    @Test
    void shouldLetAViewerSeeItsTopicsAndDoNothing() {
        assertThat(post(OPERATOR, """
                {"topic": "secret/plan", "text": "x", "retain": true}""").statusCode()).isEqualTo(200);
        assertThat(get(OPERATOR, "/topics").encode()).contains("secret/plan");
        assertThat(get(VIEWER, "/topics").encode()).doesNotContain("secret");
        assertThat(get(VIEWER, "/retained").encode()).doesNotContain("secret");
        assertThat(send(VIEWER, "GET", "/explain?topic=secret%2Fplan", null).statusCode())
                .isEqualTo(403);
        assertThat(send(VIEWER, "GET", "/messages?filter=%23", null).statusCode())
                .isEqualTo(403);
        assertThat(send(VIEWER, "DELETE", "/retained?topic=public%2Fa", null).statusCode())
                .isEqualTo(403);
        HttpResponse<String> refused = post(VIEWER, "{\"topic\": \"public/a\"}");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(body(refused).getString("detail")).contains("'viewer' may not publish on 'public/a'");
        JsonObject caller = get(VIEWER, "/caller?topic=public%2Fa");
        assertThat(caller.getJsonObject("rights").getJsonArray("watch")).containsExactly("public/#");
        assertThat(caller.getJsonObject("topic").getBoolean("publish")).isFalse();
    }

    @Test
    void shouldSayOnWhichTopicsMessagesWereDropped() {
        SubscribeRequest full = SubscribeRequest.newBuilder()
                .addTopics("+/lost")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1)
                .setMaxBufferSize(1)
                .setBackpressure(Backpressure.BACKPRESSURE_DROP_NEWEST)
                .build();
        try (ForeignSubscription stalled = first.client().subscribe(full)) {
            for (String topic : List.of("public/lost", "secret/lost")) {
                for (int i = 0; i < 5; i++) {
                    post(OPERATOR, "{\"topic\": \"" + topic + "\"}");
                }
            }
            await().atMost(LIMIT)
                    .until(() -> names(get(OPERATOR, "/ledger"), "dropped_topics", "topic")
                            .containsAll(List.of("public/lost", "secret/lost")));
            assertThat(objects(get(VIEWER, "/ledger").getJsonArray("dropped_topics")))
                    .singleElement()
                    .satisfies(lost -> {
                        assertThat(lost.getString("topic")).isEqualTo("public/lost");
                        assertThat(lost.getJsonObject("dropped").getLong("queue_full"))
                                .isBetween(3L, 5L);
                    });
            try (EventStreamReader live = EventStreamReader.open(uri("/live?parts=topics"), VIEWER)) {
                assertThat(names(live.next("sample", event -> true), "dropped_topics", "topic"))
                        .containsExactly("public/lost");
            }
            assertThat(stalled.status()).isNull();
        }
    }

    @Test
    void shouldRefuseCallersWithoutTheRightToInspect() {
        assertThat(get(GUEST, "/caller").getBoolean("inspect")).isFalse();
        for (String path : List.of("/node", "/mesh", "/topics", "/clients", "/config", "/live", "/messages")) {
            assertThat(send(GUEST, "GET", path, null).statusCode()).as(path).isEqualTo(403);
        }
        assertThat(post(GUEST, "{\"topic\": \"public/a\"}").statusCode()).isEqualTo(403);
        assertThat(send("nxd_wrong", "GET", "/caller", null).statusCode()).isEqualTo(401);
    }

    @Test
    void shouldStreamTheStateAndOnlyTheTopicsOfTheCaller() {
        try (EventStreamReader all = EventStreamReader.open(uri("/live"), OPERATOR);
                EventStreamReader some = EventStreamReader.open(uri("/live?parts=topics"), VIEWER);
                ForeignSubscription subscriber = first.client().subscribe("live/#")) {
            assertThat(all.next("history", event -> true).containsKey("samples"))
                    .isTrue();
            some.next("sample", event -> true);
            post(OPERATOR, "{\"topic\": \"live/a\"}");
            post(OPERATOR, "{\"topic\": \"public/live\"}");
            JsonObject sample =
                    all.next("sample", event -> names(event, "topics", "topic").contains("live/a"));
            assertThat(names(sample, "peers")).containsExactly("two");
            assertThat(sample.getJsonObject("ledger").getLong("published")).isPositive();
            assertThat(objects(sample.getJsonArray("clients")))
                    .anySatisfy(client -> assertThat(client.getString("id")).isEqualTo(subscriber.id()));
            JsonObject reduced =
                    some.next("sample", event -> names(event, "topics", "topic").contains("public/live"));
            assertThat(names(reduced, "topics", "topic")).noneMatch(topic -> topic.startsWith("live/"));
            assertThat(reduced.containsKey("clients")).isFalse();
        }
    }

    @Test
    @LongRun
    void shouldNotCloseAnOpenStreamAsIdle() {
        URI live = URI.create("http://" + second.adminAddress() + "/api/v1/live?parts=");
        try (EventStreamReader stream = EventStreamReader.open(live, "")) {
            long beganMs = stream.next("sample", sample -> true).getLong("mono_ms");
            assertThat(stream.next("sample", sample -> sample.getLong("mono_ms") > beganMs + 2 * IDLE_TIMEOUT_MS))
                    .isNotNull();
        }
    }

    @Test
    void shouldStreamMessagesAndReportOmittedOnes() {
        try (EventStreamReader messages =
                EventStreamReader.open(uri("/messages?filter=public%2F%2B&max_payload_bytes=3"), VIEWER)) {
            messages.next("open", event -> true);
            post(OPERATOR, "{\"topic\": \"other/a\", \"text\": \"hidden\"}");
            post(OPERATOR, "{\"topic\": \"public/a\", \"text\": \"shown\"}");
            JsonObject event = messages.next(
                    "messages", one -> !one.getJsonArray("messages").isEmpty());
            JsonObject message = event.getJsonArray("messages").getJsonObject(0);
            assertThat(message.getString("topic")).isEqualTo("public/a");
            assertThat(message.getString("payload")).isEqualTo("c2hv");
            assertThat(message.getInteger("payload_bytes")).isEqualTo(5);
            publishBurst("public/burst");
            assertThat(messages.next("messages", one -> one.getLong("missed") > 0)
                            .getLong("missed"))
                    .isLessThan(BURST);
        }
    }

    @Test
    void shouldServeAPageWithStrictHeadersAndRefuseOtherSites() throws Exception {
        HttpResponse<String> page = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + first.adminAddress() + "/"))
                        .build(),
                BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("content-security-policy").orElse(""))
                .contains("default-src 'none'", "script-src 'self'")
                .doesNotContain("unsafe");
        HttpResponse<String> foreign = HTTP.send(
                HttpRequest.newBuilder(uri("/messages"))
                        .header("Origin", "http://evil.example")
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString("{\"topic\": \"a\"}"))
                        .build(),
                BodyHandlers.ofString());
        assertThat(foreign.statusCode()).isEqualTo(403);
    }

    private static void publishBurst(String topic) {
        PublishRequest message = PublishRequest.newBuilder().setTopic(topic).build();
        StreamObserver<PublishBatch> batches = first.client().publishBatchStream(new Collector<>());
        batches.onNext(PublishBatch.newBuilder()
                .addAllRequests(Collections.nCopies(BURST, message))
                .build());
        batches.onCompleted();
    }

    private static URI uri(String path) {
        return URI.create("http://" + first.adminAddress() + "/api/v1" + path);
    }

    private static JsonObject get(String token, String path) {
        HttpResponse<String> response = send(token, "GET", path, null);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return body(response);
    }

    private static HttpResponse<String> post(String token, String json) {
        return send(token, "POST", "/messages", json);
    }

    private static HttpResponse<String> send(String token, String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .timeout(LIMIT)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(method, json == null ? BodyPublishers.noBody() : BodyPublishers.ofString(json))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString()).join();
    }

    private static JsonObject body(HttpResponse<String> response) {
        return new JsonObject(response.body());
    }

    private static List<JsonObject> objects(JsonArray array) {
        return array.stream().map(JsonObject.class::cast).toList();
    }

    private static List<String> names(JsonObject json, String list) {
        return names(json, list, "name");
    }

    private static List<String> names(JsonObject json, String list, String field) {
        return objects(json.getJsonArray(list)).stream()
                .map(one -> one.getString(field))
                .toList();
    }
}
