package io.nexusd.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Presence;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Shared state and presence over HTTP and on the command line. */
@ExtendWith(ShowLogs.class)
class SharedStateCallsIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestDaemon daemon;
    private static NexusdClient client;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("state-calls").start().awaitReady();
        client = NexusdClient.builder(address()).clientId("billing").connect();
    }

    @AfterAll
    static void stop() {
        daemon.close();
        client.close();
    }

    private static HttpResponse<InputStream> send(String method, String path, String body)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address() + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
    }

    private static BufferedReader events(String method, String path, String body)
            throws IOException, InterruptedException {
        return new BufferedReader(new InputStreamReader(send(method, path, body).body(), UTF_8));
    }

    /** Returns the name of the next event, or the kind, topic and payload of a change. */
    private static String next(BufferedReader events) throws IOException {
        String name = "";
        for (String line = events.readLine(); line != null; line = events.readLine()) {
            if (line.startsWith("event: ")) {
                name = line.substring("event: ".length());
            } else if (line.startsWith("data: ")) {
                JsonObject data = new JsonObject(line.substring("data: ".length()));
                return name.isEmpty()
                        ? (data.getString("kind") + " " + data.getString("topic") + " " + data.getString("payload"))
                                .strip()
                        : name;
            }
        }
        return "closed";
    }

    private static String address() {
        return "127.0.0.1:" + daemon.appPort();
    }

    private static CliRun cli(String... arguments) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", arguments);
    }

    @Test
    void shouldWatchAndHoldValuesOverHttp() throws Exception {
        client.publish(Message.of("web/flag", "on").retained());
        try (BufferedReader watch = events("GET", "/v1/watch?filter=web/%23", "")) {
            assertThat(next(watch)).isEqualTo("current web/flag on");
            assertThat(next(watch)).isEqualTo("caught_up");
            try (BufferedReader first = events("PUT", "/v1/presence/web/a?holder=page&holder_id=1", "one")) {
                assertThat(next(first)).isEqualTo("announced");
                assertThat(next(watch)).isEqualTo("set web/a one");
                assertThat(client.getRetained("web/a").orElseThrow().holder()).isEqualTo("page");
                try (BufferedReader second = events("PUT", "/v1/presence/web/a?holder=page&holder_id=1", "two")) {
                    assertThat(next(first)).isEqualTo("end");
                    assertThat(next(second)).isEqualTo("announced");
                    assertThat(next(watch)).isEqualTo("set web/a two");
                    assertThat(send("DELETE", "/v1/presence/web/a?holder_id=other", "")
                                    .statusCode())
                            .isEqualTo(204);
                    assertThat(client.getRetained("web/a")).isPresent();
                    assertThat(send("DELETE", "/v1/presence/web/a?holder_id=1", "")
                                    .statusCode())
                            .isEqualTo(204);
                    assertThat(next(watch)).isEqualTo("left web/a");
                }
            }
            try (BufferedReader brief = events("PUT", "/v1/presence/web/b", "three")) {
                assertThat(next(brief)).isEqualTo("announced");
                assertThat(next(watch)).isEqualTo("set web/b three");
            }
            assertThat(next(watch)).isEqualTo("left web/b");
        }
        assertThat(send("PUT", "/v1/presence/web/c", "").statusCode()).isEqualTo(400);
        assertThat(send("PUT", "/v1/presence/web/%23", "x").statusCode()).isEqualTo(400);
        assertThat(send("GET", "/v1/watch", "").statusCode()).isEqualTo(400);
    }

    @Test
    void shouldReadAndWatchOnTheCommandLine() {
        client.publish(Message.of("cli/a", "on").retained());
        assertThat(cli("GET", "cli/a").ends(0).lines()).containsExactly("on");
        assertThat(cli("GET", "cli/none").ends(1).err()).contains("has no retained message");

        CliRun watch = cli("WATCH", "cli/#", "--count", "3");
        await().atMost(Duration.ofMinutes(1)).until(() -> watch.text().contains("caught up"));
        try (Presence presence = client.announce("cli/b", "here")) {
            assertThat(cli("LIST", "cli/#", "--after", "cli/a").ends(0).text())
                    .startsWith("cli/b  here  (held by billing");
            assertThat(cli("EXPLAIN", presence.topic(), "--json").ends(0).text())
                    .contains("held by billing");
        }
        assertThat(watch.ends(0).lines().stream().map(line -> line.replaceAll(" +\\(.*| +(?= )", "")))
                .containsExactly("current cli/a on", "caught up", "set cli/b here", "left cli/b");
        assertThat(cli("ANNOUNCE", "cli/#", "x").ends(6).err()).contains("wildcard");
    }
}
