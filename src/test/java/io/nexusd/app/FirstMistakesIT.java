package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The mistakes of new users get a hint where they are made. */
@ExtendWith(ShowLogs.class)
class FirstMistakesIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int MESH_PORT = FreePort.tcp();
    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("mistakes")
                .environment("NEXUSD_MESH_PORT", String.valueOf(MESH_PORT))
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private static String post(int port, String path) throws Exception {
        return HTTP.send(
                        request(port, path)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void shouldNameThePortOfApplications() throws Exception {
        String remedy = "port of NexusD; applications use port " + daemon.appPort();
        for (int port :
                List.of(MESH_PORT, URI.create("http://" + daemon.adminAddress()).getPort())) {
            for (String command : List.of("PING", "PUB t x", "SUB t")) {
                assertThat(CliRun.start("127.0.0.1", port, "", command.split(" ", -1))
                                .ends(6)
                                .err())
                        .as(command)
                        .contains(remedy)
                        .hasLineCount(1);
            }
            assertThat(post(port, "/v1/publish/t")).contains(remedy);
        }
    }

    @Test
    void shouldWarnOfAPeerWithTheApplicationPort() {
        try (TestDaemon other = TestDaemon.onLoopback("mistaken-peer")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + daemon.appPort())
                .start()) {
            other.awaitLogged("WARN", "this is the application port of NexusD; other nodes use port " + MESH_PORT);
        }
    }

    @Test
    void shouldExplainForeignWildcardsOverHttpAndInTheLog() throws Exception {
        HttpResponse<Stream<String>> stream = HTTP.send(
                request(daemon.appPort(), "/v1/subscribe?filter=a&filter=orders.*")
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = stream.body()) {
            assertThat(stream.headers().firstValue("nexusd-hint").orElseThrow()).endsWith("'orders/+'?");
            assertThat(lines.findFirst().orElseThrow()).startsWith(": ").endsWith("'orders/+'?");
        }
        assertThat(post(daemon.appPort(), "/v1/jobs/take?group=g&filter=orders.%3E"))
                .startsWith("{\"jobs\":[],\"hint\":")
                .contains("'orders/#'?");
        daemon.awaitLogged("WARN", "did you mean 'orders/+'?");
    }

    @Test
    void shouldWarnOfRulesThatDenyEverything(@TempDir Path directory) throws Exception {
        Path rules = Files.writeString(directory.resolve("acl.yaml"), "");
        Path config = Files.writeString(directory.resolve("nexusd.yaml"), "acl.file: " + rules);
        try (Program check = new Program(Program.ofJar(List.of("--config", config.toString(), "--check-config")))) {
            assertThat(check.awaitSuccess()).contains("has no rule, so everything is denied");
        }
    }
}
