package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests and responses of HTTP on the application port, with the client of the JDK. */
@ExtendWith(ShowLogs.class)
class HttpIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("http")
                .environment("NEXUSD_APP_MAX_PAYLOAD_BYTES", "1000")
                .environment("NEXUSD_APP_HTTP_CORS_ORIGINS", "https://app.example")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    private static HttpRequest.Builder request(TestDaemon node, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.appPort() + path))
                .timeout(LIMIT);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    private static JsonObject problem(HttpResponse<String> response) {
        assertThat(response.headers().firstValue("content-type")).hasValue("application/problem+json");
        JsonObject problem = new JsonObject(response.body());
        assertThat(problem.getInteger("status")).isEqualTo(response.statusCode());
        return problem;
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void shouldPublishWhatGrpcSubscribersReceive(HttpClient.Version version) throws Exception {
        String topic = "http/" + version.name() + "/ü b";
        try (ForeignSubscription subscription = daemon.client().subscribe(topic)) {
            HttpResponse<String> response = send(request(daemon, "/v1/publish/http/" + version.name() + "/%C3%BC%20b")
                    .version(version)
                    .header("Content-Type", "text/plain")
                    .header("Nexusd-Correlation-Id", "c1")
                    .header("Nexusd-Ttl-Ms", "60000")
                    .header("Nexusd-Header-Kind", "reading")
                    .header("Nexusd-Wait-For", "delivered")
                    .POST(BodyPublishers.ofString("21.5")));
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            JsonObject published = new JsonObject(response.body());
            assertThat(published.getInteger("subscriber_count")).isEqualTo(1);
            assertThat(published.getJsonArray("receipts").getJsonObject(0).getString("outcome"))
                    .isEqualTo("delivered");
            Message message = subscription.awaitMessages(1).newest();
            assertThat(message.getMessageId()).isEqualTo(published.getString("message_id"));
            assertThat(message.getTopic()).isEqualTo(topic);
            assertThat(message.getPayload().toStringUtf8()).isEqualTo("21.5");
            assertThat(message.getContentType()).isEqualTo("text/plain");
            assertThat(message.getCorrelationId()).isEqualTo("c1");
            assertThat(message.getHeadersMap()).containsEntry("kind", "reading");
        }
    }

    @Test
    void shouldKeepReturnAndClearRetainedMessages() throws Exception {
        assertThat(send(request(daemon, "/v1/retained/kept/1")).statusCode()).isEqualTo(404);
        send(request(daemon, "/v1/publish/kept/1")
                .header("Content-Type", "text/html")
                .header("Nexusd-Retain", "true")
                .header("Nexusd-Header-Unit", "C")
                .POST(BodyPublishers.ofString("<b>1</b>")));
        HttpResponse<String> kept = send(request(daemon, "/v1/retained/kept%2F1"));
        assertThat(kept.body()).isEqualTo("<b>1</b>");
        assertThat(kept.headers().firstValue("content-type")).hasValue("text/html");
        assertThat(kept.headers().firstValue("nexusd-header-unit")).hasValue("C");
        HttpResponse<String> head = send(request(daemon, "/v1/retained/kept/1").HEAD());
        assertThat(head.headers().firstValue("nexusd-header-unit")).hasValue("C");
        assertThat(head.body()).isEmpty();
        assertThat(send(request(daemon, "/v1/retained/kept/2").HEAD()).statusCode())
                .isEqualTo(404);
        // A browser must not run what an application has published.
        assertThat(kept.headers().firstValue("content-security-policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("sandbox"));
        assertThat(send(request(daemon, "/v1/retained/kept/1").DELETE()).statusCode())
                .isEqualTo(204);
        assertThat(problem(send(request(daemon, "/v1/retained/kept/1"))).getString("detail"))
                .contains("kept/1");
    }

    @Test
    void shouldListTopicsAndPeers() throws Exception {
        try (ForeignSubscription subscription = daemon.client().subscribe("listed/#")) {
            assertThat(new JsonObject(send(request(daemon, "/v1/topics")).body())
                            .getJsonObject("topics")
                            .getInteger("listed/#"))
                    .isEqualTo(1);
        }
        assertThat(new JsonObject(send(request(daemon, "/v1/peers?topics=true")).body()).getJsonArray("peers"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET | /v1/unknown | 404 | the path '/v1/unknown' is unknown",
                "GET | / | 404 | /v1/publish/{topic}",
                "PUT | /v1/publish/a | 405 | use POST",
                "POST | /v1/publish/a/+ | 400 | a/+",
                "POST | /v1/publish/ | 400 | topic",
                "POST | /v1/publish/a//b | 400 | a//b",
                "POST | /v1/publish/a%FF | 400 | UTF-8",
                "GET | /v1/subscribe | 400 | topics is empty",
                "GET | /v1/subscribe?filter=a/ | 400 | final '#' is written as %23",
                "GET | /v1/subscribe?filters=a | 400 | the parameter 'filters' is unknown",
                "GET | /v1/subscribe?filter=a&resume_after=sub-x | 200 | gap_detected",
                "GET | /v1/retained/%23 | 400 | #",
                "GET | /v1/ws | 426 | WebSocket",
                "POST | /nexusd.sidecar.SidecarService/Publish | 415 | application/grpc",
            })
    void shouldTellWhatIsWrongWithARequest(String method, String path, int status, String text) throws Exception {
        HttpRequest.Builder request = request(daemon, path).method(method, BodyPublishers.noBody());
        if (status == 200) {
            HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(status);
            response.body().close();
            return;
        }
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(problem(response).getString("detail")).contains(text);
    }

    @Test
    void shouldTellWhichHeaderIsInvalidAndHowLargeAPayloadMayBe() throws Exception {
        assertThat(problem(send(request(daemon, "/v1/publish/a")
                                .header("Nexusd-Retained", "true")
                                .POST(BodyPublishers.noBody())))
                        .getString("detail"))
                .contains("nexusd-retained", "nexusd-retain");
        HttpResponse<String> known =
                send(request(daemon, "/v1/publish/a").POST(BodyPublishers.ofByteArray(new byte[1001])));
        assertThat(known.statusCode()).isEqualTo(413);
        assertThat(problem(known).getString("detail"))
                .isEqualTo("payload has 1001 bytes; at most 1000 are allowed (app.max-payload-bytes)");
        HttpResponse<String> chunked = send(request(daemon, "/v1/publish/a")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[1001]))));
        assertThat(chunked.statusCode()).isEqualTo(413);
        assertThat(send(request(daemon, "/v1/publish/a").POST(BodyPublishers.ofByteArray(new byte[1000])))
                        .statusCode())
                .isEqualTo(200);
    }

    /** As a generated client does: it knows the document alone, and encodes a topic as one segment of the path. */
    @Test
    void shouldAnswerEachDescribedOperationAsDescribed() throws Exception {
        JsonObject description =
                new JsonObject(send(request(daemon, "/v1/openapi.json")).body());
        Set<String> streams = Set.of("subscribe", "openWebSocket", "watchRetained", "announce");
        for (Map.Entry<String, Object> path : description.getJsonObject("paths")) {
            for (Map.Entry<String, Object> method : (JsonObject) path.getValue()) {
                JsonObject operation = (JsonObject) method.getValue();
                if (streams.contains(operation.getString("operationId"))) {
                    continue;
                }
                HttpResponse<String> response = send(request(daemon, withParameters(path.getKey()))
                        .header("Nexusd-Retain", "true")
                        .method(
                                method.getKey().toUpperCase(Locale.ROOT),
                                BodyPublishers.ofString(path.getKey().contains("{topic}") ? "x" : "")));
                JsonObject described =
                        operation.getJsonObject("responses").getJsonObject(String.valueOf(response.statusCode()));
                assertThat(described)
                        .as(method.getKey() + " " + path.getKey() + ": " + response.statusCode())
                        .isNotNull();
                JsonObject content = described.getJsonObject("content", new JsonObject());
                if (content.containsKey("application/json")) {
                    String schema = content.getJsonObject("application/json")
                            .getJsonObject("schema")
                            .getString("$ref", "");
                    assertThat(new JsonObject(response.body()).fieldNames()).containsAll(required(description, schema));
                }
            }
        }
    }

    /** A path of the description with valid values. A lease or an id is that of a new job. */
    private String withParameters(String path) throws Exception {
        String take = "/v1/jobs/take?group=described&filter=described-job";
        if (path.contains("{id}")) {
            send(request(daemon, "/v1/jobs/take?group=tracked&filter=described-tracked")
                    .POST(BodyPublishers.noBody()));
            JsonObject published = new JsonObject(send(request(daemon, "/v1/publish/described-tracked?keep_ms=60000")
                            .POST(BodyPublishers.ofString("x")))
                    .body());
            return path.replace("{id}", published.getString("message_id"));
        }
        if (!path.contains("{lease}")) {
            return switch (path) {
                case "/v1/jobs/take" -> take;
                case "/v1/retained" -> path + "?filter=described/%23";
                case "/v1/presence/{topic}" -> "/v1/presence/described%2F2?holder_id=1";
                default -> path.replace("{topic}", "described%2F1");
            };
        }
        send(request(daemon, take).POST(BodyPublishers.noBody()));
        send(request(daemon, "/v1/publish/described-job").POST(BodyPublishers.ofString("x")));
        JsonObject taken =
                new JsonObject(send(request(daemon, take + "&wait_ms=30000").POST(BodyPublishers.noBody()))
                        .body());
        return path.replace(
                "{lease}", taken.getJsonArray("jobs").getJsonObject(0).getString("lease"));
    }

    private static List<String> required(JsonObject description, String reference) {
        return reference.isEmpty()
                ? List.of()
                : description
                        .getJsonObject("components")
                        .getJsonObject("schemas")
                        .getJsonObject(reference.substring(reference.lastIndexOf('/') + 1))
                        .getJsonArray("required")
                        .stream()
                        .map(String::valueOf)
                        .toList();
    }

    @Test
    void shouldServeWebPagesOfConfiguredOriginsOnly() throws Exception {
        HttpResponse<String> allowed = send(request(daemon, "/v1/publish/a")
                .header("Origin", "https://app.example")
                .header("Access-Control-Request-Method", "POST")
                .header("Access-Control-Request-Headers", "nexusd-retain")
                .method("OPTIONS", BodyPublishers.noBody()));
        assertThat(allowed.statusCode()).isEqualTo(204);
        assertThat(allowed.headers().firstValue("access-control-allow-origin")).hasValue("https://app.example");
        assertThat(allowed.headers().firstValue("access-control-allow-headers")).hasValue("nexusd-retain");
        // Without it, a browser uses no client certificate for this page.
        assertThat(allowed.headers().firstValue("access-control-allow-credentials"))
                .hasValue("true");
        HttpResponse<String> refusedMethod =
                send(request(daemon, "/v1/publish/a").header("Origin", "https://app.example"));
        assertThat(refusedMethod.headers().firstValue("access-control-expose-headers"))
                .hasValueSatisfying(names -> assertThat(names.split(",")).contains("allow"));
        HttpResponse<String> refused = send(request(daemon, "/v1/publish/a")
                .header("Origin", "https://evil.example")
                .POST(BodyPublishers.ofString("x")));
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.headers().firstValue("access-control-allow-origin")).isEmpty();
        assertThat(problem(refused).getString("detail")).contains("app.http.cors-origins");
    }

    @Test
    void shouldRefuseCallersLikeGrpcDoes(@TempDir Path dir) throws Exception {
        Files.writeString(dir.resolve("tokens.yaml"), "gw-1: [" + TokenFile.hash("secret") + "]\n");
        Files.writeString(
                dir.resolve("acl.yaml"), "rules: [{who: [gw-1], allow: [publish, subscribe], topics: ['own/#']}]\n");
        try (TestDaemon guarded = TestDaemon.onLoopback("http-rights")
                .environment("NEXUSD_AUTH_TOKENS", dir.resolve("tokens.yaml").toString())
                .environment("NEXUSD_AUTH_REQUIRED", "true")
                .environment("NEXUSD_ACL_FILE", dir.resolve("acl.yaml").toString())
                .environment("NEXUSD_CONNECTIONS_REQUEST_TIMEOUT_MS", "600000")
                .start()
                .awaitReady()) {
            HttpResponse<String> anonymous = send(request(guarded, "/v1/topics"));
            assertThat(anonymous.statusCode()).isEqualTo(401);
            assertThat(anonymous.headers().firstValue("www-authenticate")).hasValue("Bearer");
            assertThat(problem(anonymous).getString("detail")).contains("no credential");
            assertThat(send(request(guarded, "/v1/topics").header("Authorization", "Bearer wrong"))
                            .statusCode())
                    .isEqualTo(401);
            for (String path : new String[] {"/v1/subscribe?filter=others/a", "/v1/retained/others/a"}) {
                HttpResponse<String> denied = send(request(guarded, path).header("Authorization", "Bearer secret"));
                assertThat(denied.statusCode()).as(path).isEqualTo(403);
                assertThat(problem(denied).getString("detail")).contains("'gw-1' may not", "others/a");
            }
            HttpResponse<String> publish = send(request(guarded, "/v1/publish/others/a")
                    .header("Authorization", "Bearer secret")
                    .POST(BodyPublishers.noBody()));
            assertThat(problem(publish).getString("detail")).contains("may not publish on 'others/a'");
            assertThat(send(request(guarded, "/v1/publish/own/a")
                                    .header("Authorization", "Bearer secret")
                                    .POST(BodyPublishers.noBody()))
                            .statusCode())
                    .isEqualTo(200);
            try (EventStream stream = EventStream.open(
                            "http://127.0.0.1:" + guarded.appPort() + "/v1/subscribe?filter=own/a",
                            "-H",
                            "Authorization: Bearer secret");
                    Socket unfinished = new Socket("127.0.0.1", guarded.appPort())) {
                unfinished
                        .getOutputStream()
                        .write(("POST /v1/publish/own/a HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
                                        + "Authorization: Bearer secret\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
                String admitted = "HTTP/1.1 100 Continue\r\n\r\n";
                assertThat(unfinished.getInputStream().readNBytes(admitted.length()))
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo(admitted);
                Files.writeString(dir.resolve("tokens.yaml"), "gw-1: [" + TokenFile.hash("other") + "]\n");
                stream.awaitEnd();
                assertThat(stream.await(2).get(1).data().getString("code")).isEqualTo("UNAUTHENTICATED");
                unfinished.getOutputStream().write('x');
                assertThat(unfinished.getInputStream().readAllBytes())
                        .asString(StandardCharsets.US_ASCII)
                        .startsWith("HTTP/1.1 401 ");
            }
        }
    }

    @Test
    @LongRun
    void shouldBeSwitchedOffAndOnWhileTheDaemonRuns(@TempDir Path dir) {
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        LiveFile file = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, 0);
        file.write();
        try (TestDaemon live = TestDaemon.builder("http-switch")
                        .reachedAt("127.0.0.1", port, admin)
                        .arguments("--config", file.path().toString())
                        .start()
                        .awaitReady();
                ForeignSubscription stream = live.client()
                        .subscribe(SubscribeRequest.newBuilder().addTopics("a").build())) {
            await().atMost(LIMIT).until(() -> send(request(live, "/v1/topics")).statusCode() == 200);
            file.set("app.http.enabled", false).write();
            await().atMost(LIMIT).until(() -> send(request(live, "/v1/topics")).statusCode() == 415);
            file.set("app.http.enabled", true).write();
            await().atMost(LIMIT).until(() -> send(request(live, "/v1/topics")).statusCode() == 200);
            live.client().publish("a", "still there");
            assertThat(stream.awaitMessages(1).payloads()).containsExactly("still there");
        }
    }
}
