package io.nexusd.frontend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions with a name in a real mesh: the Java client, HTTP, the command line and principals. */
@ExtendWith(ShowLogs.class)
class NamesIT {
    private static final Duration LIMIT = LoopbackMesh.LIMIT;
    private static final String RULES = """
            rules:
              - {who: ["*", anonymous], allow: [publish, subscribe], topics: ["#"]}
              - {who: [anonymous], allow: [admin, watch], topics: ["#"]}
            """;

    @TempDir
    static Path dir;

    private static LoopbackMesh mesh;
    private static NexusdClient publisher;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                "ann: [" + TokenFile.hash("nxd_ann") + "]\nbob: [" + TokenFile.hash("nxd_bob") + "]\n");
        Path rules = Files.writeString(dir.resolve("acl.yaml"), RULES);
        mesh = new LoopbackMesh(
                "names",
                node -> node.environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                        .environment("NEXUSD_ACL_FILE", rules.toString()));
        publisher = NexusdClient.connect(mesh.at(0));
    }

    @AfterAll
    static void stop() {
        publisher.close();
        mesh.close();
    }

    private static NexusdClient connect(int node, String principal) {
        return NexusdClient.builder(mesh.at(node)).token("nxd_" + principal).connect();
    }

    private static CliRun cli(int node, String... arguments) {
        return CliRun.start("127.0.0.1", mesh.node(node).appPort(), "", arguments);
    }

    private static List<JsonObject> listed(String pattern) {
        return cli(0, "--json", "DURABLES", "LIST", pattern).ends(0).objects();
    }

    private static Subscribe named(String name) {
        return Subscribe.to(name).durable(name).awaitInterest(Duration.ofSeconds(30));
    }

    @Test
    @LongRun
    void shouldContinueAfterTheLastHandledMessageWithoutAcknowledgements() {
        List<String> handled = new CopyOnWriteArrayList<>();
        try (NexusdClient earlier = connect(1, "ann")) {
            earlier.subscribe(named("plain"), message -> {
                handled.add(message.text());
                throw new IllegalStateException("a failed handler has not handled it");
            });
            publisher.publish("plain", "failed");
            await().atMost(LIMIT).until(() -> !handled.isEmpty());
        }
        List<String> continued = new CopyOnWriteArrayList<>();
        publisher.publish("plain", "away");

        try (NexusdClient later = connect(2, "ann")) {
            later.subscribe(named("plain"), message -> continued.add(message.text()));
            publisher.publish("plain", "new");
            await().atMost(LIMIT).until(() -> continued.contains("new"));
        }
        assertThat(continued).containsExactly("failed", "away", "new");
    }

    @Test
    void shouldKeepTheNamesOfPrincipalsApartAndTellTheHolderWhyItEnds() {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (NexusdClient older = connect(1, "ann");
                NexusdClient other = connect(1, "bob");
                NexusdClient newer = connect(2, "ann")) {
            follow(older, "older", seen);
            follow(other, "other", seen);
            follow(newer, "newer", seen);
            await().atMost(LIMIT).until(() -> seen.size() == 1);
            assertThat(seen.get(0)).startsWith("older: the name 'shared' was taken over");
            assertThat(listed("sha*"))
                    .extracting(row -> row.getString("principal") + " " + row.getString("state"))
                    .containsExactlyInAnyOrder("ann connected", "bob connected");
            assertThat(new JsonObject(mesh.node(0).body("/api/v1/durables?pattern=sha*&principal=bob"))
                            .getJsonArray("durables"))
                    .singleElement()
                    .asString()
                    .contains("\"name\":\"shared\"", "\"principal\":\"bob\"");

            cli(0, "DURABLES", "DELETE", "shared", "--principal", "").ends(2);
            cli(0, "DURABLES", "DELETE", "shared", "--principal", "ann").ends(0);
            publisher.publish("shared", "message");

            await().atMost(LIMIT).until(() -> seen.size() == 3);
            assertThat(seen).contains("newer: the name 'shared' was deleted by an operator", "other: message");
            cli(0, "DURABLES", "DELETE", "shared", "--principal", "ann").ends(6);
            mesh.node(0).awaitLogged("named subscriptions deleted");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"principal=", "away_only=true", "away=false&away=true"})
    void shouldDeleteNoNameIfAParameterWouldBeIgnored(String parameter) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + mesh.node(0).adminAddress() + "/api/v1/durables?pattern=spared&" + parameter);
        try (NexusdClient owner = connect(1, "ann");
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            owner.subscribe(named("spared"), message -> {});

            var answer = http.send(HttpRequest.newBuilder(uri).DELETE().build(), HttpResponse.BodyHandlers.ofString());

            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
            cli(0, "DURABLES", "DELETE", "spared").ends(0);
        }
    }

    private static void follow(NexusdClient client, String who, List<String> seen) {
        client.subscribe(
                named("shared").onEvent(event -> {
                    if (event instanceof SubscriptionEvent.Ended ended) {
                        seen.add(who + ": " + ended.failure().getMessage());
                    }
                }),
                message -> seen.add(who + ": " + message.text()));
    }

    @Test
    void shouldPassANameFromAnEventStreamToTheCommandLineAndAWebSocket() throws IOException {
        String query = "/v1/subscribe?filter=web&durable=web&await_interest_ms=30000";
        String lastId;
        try (EventStream first = EventStream.open("http://" + mesh.at(1) + query)) {
            assertThat(first.info().getString("durable")).isEqualTo("web");
            publisher.publish("web", "0");
            first.awaitPayloads(1);
            lastId = first.lastId();
            publisher.publish("web", "1");
            first.awaitPayloads(2);
        }
        try (EventStream resumed = EventStream.resume("http://" + mesh.at(2) + query, lastId)) {
            assertThat(resumed.awaitPayloads(1)).containsExactly("1");
        }
        await().atMost(LIMIT)
                .until(() -> listed("web").get(0).getString("state").equals("away"));
        List.of("2", "3", "4").forEach(text -> publisher.publish("web", text));

        assertThat(cli(0, "SUBSCRIBE", "web", "--durable", "web", "--raw", "--count", "2")
                        .ends(0)
                        .lines())
                .containsExactly("2", "3");

        try (RawWebSocket socket = new RawWebSocket(mesh.node(1).appPort(), "localhost")) {
            socket.sendTexts("{\"type\":\"subscribe\",\"ref\":1,\"topics\":[\"web\"],\"durable\":\"web\"}");
            assertThat(nextEvent(socket).getBoolean("gap_detected")).isFalse();
            assertThat(nextEvent(socket).getString("payload")).isEqualTo("4");
        }
    }

    private static JsonObject nextEvent(RawWebSocket socket) throws IOException {
        return new JsonObject(UTF_8.decode(socket.awaitFrame(1)).toString());
    }
}
