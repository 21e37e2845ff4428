package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators see of groups and do to them, on two daemons of which the second has access rules. */
@ExtendWith(ShowLogs.class)
class GroupsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    static Path dir;

    private static TestDaemon open;
    private static TestDaemon guarded;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                "narrow: [%s]\nguest: [%s]\n".formatted(TokenFile.hash("narrow"), TokenFile.hash("guest")));
        Path rules = Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], allow: [admin, publish, subscribe], topics: ["#"]}
                  - {who: [narrow], allow: [admin, subscribe], topics: ["public/#"]}
                  - {who: [guest], allow: [publish, subscribe], topics: ["#"]}
                """);
        int mesh = FreePort.tcp();
        open = node("open")
                .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                .environment("NEXUSD_JOBS_GROUPS", "mixed/public/a,mixed/secret/a,idle/idle/#")
                .start()
                .awaitReady();
        guarded = node("guarded")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + mesh)
                .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                .environment("NEXUSD_ACL_FILE", rules.toString())
                .start()
                .awaitReady();
        await().atMost(LIMIT).until(() -> guarded.body("/metrics").contains("secret/a"));
    }

    private static TestDaemon.Builder node(String name) {
        return TestDaemon.onLoopback("groups-" + name)
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "120000");
    }

    @AfterAll
    static void stop() {
        Stream.of(open, guarded).filter(Objects::nonNull).forEach(TestDaemon::close);
    }

    @Test
    void shouldSumPurgeAndDeleteAcrossTheMesh() {
        try (NexusdClient worker = NexusdClient.connect("127.0.0.1:" + guarded.appPort())) {
            worker.subscribe(
                    Subscribe.to("mail/#")
                            .group("mail")
                            .manual()
                            .inFlight(1, Duration.ofMinutes(5))
                            .awaitInterest(LIMIT),
                    message -> {});
            for (int i = 0; i < 3; i++) {
                open.client().publish("mail/a", "x");
                guarded.client().publish("mail/b", "x");
            }
            awaitGroup("mail/#", Map.of("backlog", 5, "running", 1, "workers", 1, "single_copy", 0));
            assertThat(cli(open, "EXPLAIN", "mail/a").ends(0).text()).contains("first free worker (on guarded)");
            assertThat(cli(guarded, "EXPLAIN", "mail/a").ends(0).text()).contains("first free worker (1 here)");

            assertThat(cli(open, "--json", "GROUPS", "PURGE", "mail").ends(0).objects())
                    .extracting(row -> row.getInteger("dropped"))
                    .containsExactly(5);
            awaitGroup("mail/#", Map.of("backlog", 0, "running", 1));
            awaitAudit(open, "action=purge", "group=mail filter=mail/# jobs=5");
            assertThat(cli(open, "GROUPS", "DELETE", "mail").ends(0).err()).contains("remains", "1 worker");
        }
        awaitGroup("mail/#", Map.of("workers", 0));
        open.client().publish("mail/a", "x");
        assertThat(cli(open, "EXPLAIN", "mail/a").ends(0).text()).contains("until the group has a worker");

        assertThat(cli(guarded, "--json", "GROUPS", "DELETE", "mail", "mail/#")
                        .ends(0)
                        .objects())
                .extracting(row -> row.getInteger("dropped"), row -> row.getBoolean("ended"))
                .containsExactly(tuple(1, true));
        assertThat(cli(open, "GROUPS").ends(0).text()).doesNotContain("mail");
        assertThat(cli(open, "EXPLAIN", "mail/a").ends(0).err()).contains("no receivers");
    }

    @Test
    @LongRun
    void shouldNeitherShowNorChangeHiddenFilters() {
        open.client().publish("public/a", "x");
        open.client().publish("secret/a", "x");

        assertThat(cli(guarded, "--token", "narrow", "GROUPS").ends(0).text())
                .contains("public/a")
                .doesNotContain("secret");
        assertThat(cli(guarded, "--token", "narrow", "INFO", "STATS").ends(0).text())
                .contains("public/a")
                .doesNotContain("secret");
        cli(guarded, "--token", "guest", "GROUPS").ends(4);
        for (String action : List.of("PURGE", "DELETE")) {
            cli(guarded, "--token", "guest", "GROUPS", action, "mixed").ends(4);
            cli(guarded, "--token", "narrow", "GROUPS", action, "mixed", "secret/a")
                    .ends(6);
            assertThat(cli(guarded, "--token", "narrow", "GROUPS", action, "mixed")
                            .ends(0)
                            .text())
                    .doesNotContain("secret");
        }

        awaitGroup("public/a", Map.of("backlog", 0));
        awaitGroup("secret/a", Map.of("backlog", 1));
        awaitAudit(guarded, "action=purge principal=narrow", "filter=public/a jobs=1");
    }

    @Test
    void shouldHideFiltersInTheApi() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + guarded.adminAddress() + "/api/v1/groups"))
                .header("Authorization", "Bearer narrow")
                .version(HttpClient.Version.HTTP_1_1)
                .build();

        assertThat(guarded.body("/api/v1/groups")).contains("secret/a");
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("public/a")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PURGE", "DELETE"})
    void shouldRefuseWhatNamesNoGroup(String action) {
        cli(open, "GROUPS", action).ends(2);
        assertThat(cli(open, "GROUPS", action, "").ends(6).err()).contains("0 characters");
        assertThat(cli(open, "GROUPS", action, "idle", "").ends(2).err()).contains("filter is empty");
        assertThat(cli(open, "GROUPS", action, "nobody").ends(6).err()).contains("no acknowledged group 'nobody'");
        assertThat(cli(open, "GROUPS", action, "idle", "#").ends(6).err()).contains("with the filter '#'");
    }

    @Test
    @LongRun
    void shouldNameANodeThatDoesNotAnswer() {
        guarded.freeze();
        try {
            assertThat(cli(open, "GROUPS").ends(0).err()).contains("no answer from guarded");
            assertThat(cli(open, "GROUPS", "DELETE", "idle").ends(5).err())
                    .contains("no answer from guarded", "remove it from jobs.groups");
        } finally {
            guarded.thaw();
        }
        await().atMost(LIMIT).until(() -> !cli(open, "GROUPS").ends(0).err().contains("no answer"));
    }

    @Test
    void shouldShowTheLogAndTheCopies() {
        Map<String, Integer> expected = Map.of("log_covered_ms", 60_000, "recovered", 0, "job_copies", 2);
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(cli(open, "--json", "INFO", "SERVER")
                            .ends(0)
                            .objects()
                            .get(0)
                            .getMap())
                    .containsAllEntriesOf(expected)
                    .containsEntry("gaps", 0);
            for (String path : List.of("/varz", "/api/v1/node")) {
                assertThat(new JsonObject(open.body(path))
                                .getJsonObject("delivery")
                                .getMap())
                        .containsAllEntriesOf(expected);
            }
        });
    }

    @Test
    void shouldShowThatALoneNodeHasTheOnlyCopy() {
        try (TestDaemon lone = node("lone")
                .environment("NEXUSD_JOBS_GROUPS", "idle/idle/#")
                .start()
                .awaitReady()) {
            lone.client().publish("idle/a", "x");

            assertThat(cli(lone, "GROUPS").ends(0).err()).contains("1 job without a second copy");
            assertThat(cli(lone, "INFO", "SERVER").ends(0).text()).containsPattern("job copies +1");
        }
    }

    private static void awaitGroup(String filter, Map<String, Integer> figures) {
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(cli(open, "--json", "GROUPS").ends(0).objects())
                                .anySatisfy(row -> assertThat(row.getMap())
                                        .containsEntry("filter", filter)
                                        .containsAllEntriesOf(figures)));
    }

    private static void awaitAudit(TestDaemon daemon, String... parts) {
        await().atMost(LIMIT)
                .until(() -> daemon.logLines().stream()
                        .anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    private static CliRun cli(TestDaemon daemon, String... arguments) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", arguments);
    }
}
