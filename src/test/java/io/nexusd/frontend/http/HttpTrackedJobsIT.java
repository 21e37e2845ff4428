package io.nexusd.frontend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.TokenFile;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tracked jobs over HTTP, on a node whose applications have no right to administer. */
class HttpTrackedJobsIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static TestDaemon node;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(
                directory.resolve("tokens.yaml"),
                Stream.of("ada", "bob", "ops", "junior")
                        .map(name -> name + ": [" + TokenFile.hash(name) + "]\n")
                        .collect(Collectors.joining()));
        Path rules = Files.writeString(directory.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous, ada, bob], allow: [publish, subscribe], topics: ["#"]}
                  - {who: [ops], allow: [admin, subscribe], topics: ["#"]}
                  - {who: [junior], allow: [admin, subscribe], topics: ["public"]}
                """);
        node = TestDaemon.onLoopback("http-tracked")
                .environment(Map.of(
                        "NEXUSD_AUTH_TOKENS",
                        tokens.toString(),
                        "NEXUSD_ACL_FILE",
                        rules.toString(),
                        "NEXUSD_JOBS_GROUPS",
                        "w/done,w/stop,w/large,w/own,w/both,o/both,resizers/thumbs"))
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpRequest.Builder request(String token, String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.appPort() + "/v1/" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "text/plain")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private static CompletableFuture<HttpResponse<String>> begin(
            String token, String method, String path, String body) {
        return HTTP.sendAsync(request(token, method, path, body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> send(String token, String method, String path) {
        return begin(token, method, path, "").join();
    }

    private static JsonObject json(String method, String path) {
        return new JsonObject(send("ada", method, path).body());
    }

    private static String submit(String topic) {
        return json("POST", "publish/" + topic + "?keep_ms=600000").getString("message_id");
    }

    private static String take(String topic) {
        return json("POST", "jobs/take?group=w&wait_ms=60000&lease_ms=600000&filter=" + topic)
                .getJsonArray("jobs")
                .getJsonObject(0)
                .getString("lease");
    }

    private static int report(String lease, String verb, String body) {
        return begin("ada", "POST", "leases/" + lease + "/" + verb, body).join().statusCode();
    }

    @Test
    void shouldTellTheProgressAndTheResultToEachKindOfReader() throws IOException, InterruptedException {
        String id = submit("done");
        assertThat(json("GET", "jobs/" + id + "?wait_ms=1").getString("state")).isEqualTo("waiting");
        CompletableFuture<HttpResponse<String>> waiting = begin("ada", "GET", "jobs/" + id + "?wait_ms=300000", "");
        String lease = take("done");
        assertThat(report(lease, "progress", "half")).isEqualTo(200);
        HttpRequest watch = request("ada", "GET", "jobs/" + id, "")
                .header("Accept", "text/event-stream")
                .build();

        try (Stream<String> lines =
                HTTP.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> events =
                    lines.filter(line -> line.startsWith("data:")).iterator();
            assertThat(events.next()).contains("\"running\"", "\"payload\":\"half\"");
            assertThat(report(lease, "result", "Zoë")).isEqualTo(200);
            assertThat(events.next()).contains("\"done\"", "Zoë");
            assertThat(events.hasNext()).isFalse();
        }

        assertThat(new JsonObject(waiting.join().body()).getJsonObject("result"))
                .isEqualTo(JsonObject.of("content_type", "text/plain", "payload", "Zoë"));
    }

    @Test
    void shouldStopAWorkerWithTheStatus410() {
        String id = submit("stop");
        String lease = take("stop");

        assertThat(json("DELETE", "jobs/" + id).getBoolean("stopping")).isTrue();

        assertThat(Stream.of("extend", "progress", "reject").map(verb -> report(lease, verb, "")))
                .containsExactly(410, 410, 200);
        assertThat(json("GET", "jobs/" + id + "?wait_ms=300000").getString("state"))
                .isEqualTo("cancelled");
    }

    @Test
    void shouldFailAJobWhoseResultIsTooLarge() {
        String id = submit("large");

        assertThat(report(take("large"), "result", "x".repeat(65_537))).isEqualTo(413);

        assertThat(json("GET", "jobs/" + id).encode()).contains("\"failed\"", "65537 bytes, and at most 65536");
    }

    @Test
    void shouldFailAJobWhoseResultIsTooLargeToBeRead() throws IOException {
        String id = submit("large");
        String head = "POST /v1/leases/" + take("large") + "/result HTTP/1.1\r\nHost: node\r\n"
                + "Authorization: Bearer ada\r\nExpect: 100-continue\r\nContent-Length: 7000000\r\n\r\n";

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.appPort())) {
            socket.getOutputStream().write(head.getBytes(UTF_8));
            assertThat(socket.getInputStream()).asString(UTF_8).contains(" 413 ", "the job has failed");
        }

        assertThat(json("GET", "jobs/" + id).encode()).contains("\"failed\"", "7000000 bytes, and at most 65536");
    }

    @Test
    void shouldNameTheLimitOfAProgress() {
        HttpResponse<String> response =
                begin("ada", "POST", "leases/any/progress", "x".repeat(1025)).join();

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("progress has 1025 bytes", "1024").doesNotContain("max-payload-bytes");
    }

    @Test
    void shouldHideAJobFromOtherApplications() {
        String id = submit("own");

        assertThat(Stream.of("GET", "DELETE")
                        .map(method -> send("bob", method, "jobs/" + id).statusCode()))
                .containsOnly(404);
        assertThat(send("junior", "GET", "jobs/" + id).statusCode()).isEqualTo(404);
        assertThat(send("ada", "GET", "jobs/no-id").statusCode()).isEqualTo(404);
        assertThat(send("ops", "DELETE", "jobs/" + id).body()).contains("\"cancelled\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            own?keep_ms=0 | from 1 to 1209600000
            own?keep_ms=1209600001 | from 1 to 1209600000
            own?keep_group=w | add nexusd-keep-ms
            own?keep_ms=1&require_job=false | only a job can be tracked
            nobody?keep_ms=1 | only a job can be tracked, but no group
            both?keep_ms=1 | name one of them in nexusd-keep-group
            both?keep_ms=1&keep_group=other | name one of them in nexusd-keep-group
            """)
    void shouldRefuseAPublishThatCannotBeTracked(String publish, String reason) {
        HttpResponse<String> response = send("ada", "POST", "publish/" + publish);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(reason);
    }

    @Test
    void shouldTrackTheJobOfTheNamedGroup() {
        String id = json("POST", "publish/both?keep_ms=600000&keep_group=o").getString("message_id");

        assertThat(report(take("both"), "result", "of the other group")).isEqualTo(200);

        assertThat(json("GET", "jobs/" + id).encode()).contains("\"waiting\"", "o/both");
    }

    @Test
    void shouldRunTheExampleOfTheManual() throws IOException {
        String code = Files.readString(Path.of("docs/clients/http.md"))
                .split("## Tracked jobs", 2)[1]
                .split("```sh\n", 2)[1]
                .split("```", 2)[0]
                .replace("localhost:5672", "127.0.0.1:" + node.appPort());

        try (Program shell = new Program(List.of("sh", "-ec", code))) {
            assertThat(shell.awaitSuccess()).contains("cat-small.png");
        }
    }
}
