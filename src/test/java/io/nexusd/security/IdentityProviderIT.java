package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import io.grpc.Status.Code;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A daemon that gets its keys from a real OpenID provider, the npm package oidc-provider, over HTTPS. */
@ExtendWith(ShowLogs.class)
@LongRun
class IdentityProviderIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String REACHABLE = "nexusd_jwt_keys_last_fetch_successful";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static Program provider;
    private static int answers;
    private static String issuer;
    private static LiveFile config;
    private static TestDaemon daemon;
    /** Far longer than a test, so that only tokens cause fetches. */
    private static int refreshMs = 3_600_000;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Needs.NODE.require();
        Path home = NodeProject.install("identity-provider", Path.of("src/test/identity-provider"))
                .home();
        TestCertificates files = new TestCertificates(dir).node("provider");
        int port = FreePort.tcp();
        issuer = "https://127.0.0.1:" + port;
        provider = new Program(List.of(
                "node",
                home.resolve("provider.mjs").toString(),
                String.valueOf(port),
                files.certificate("provider").toString(),
                files.key("provider").toString(),
                files.authorities().toString()));
        config = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), FreePort.tcp(), FreePort.tcp())
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", FreePort.tcp())
                .set("auth.required", true)
                .set("auth.jwt.issuer", issuer)
                .set("auth.jwt.audience", "nexusd")
                .set("auth.jwt.ca", files.authorities())
                .set(
                        "acl.file",
                        files.write(
                                "acl.yaml",
                                "rules: [{who: [billing], allow: [publish, subscribe, admin], topics: [a]}]"));
        // The daemon starts although its provider is down.
        daemon = config.write().startDaemon("identity-provider");
        await().atMost(LIMIT).until(() -> daemon.metric(REACHABLE) == 0);
        assertThat(publish(TestIssuer.token("RS256", TestIssuer.CLAIMS)).body())
                .contains("no key of the identity provider");
        tell("start");
    }

    @AfterAll
    static void stop() {
        if (daemon != null) {
            daemon.close();
        }
        if (provider != null) {
            provider.close();
        }
    }

    /** A changed interval causes a fetch, and begins the rate limit anew. */
    @BeforeEach
    void refetch() {
        double before = fetches();
        config.set("auth.jwt.refresh-ms", ++refreshMs).rename();
        await().atMost(LIMIT)
                .until(() -> daemon.logLines().stream().anyMatch(line -> line.contains("new=\"" + refreshMs)));
        await().atMost(LIMIT).until(() -> fetches() > before);
    }

    @Test
    void shouldAcceptTheFirstTokenOfANewKeyOnEveryPort() {
        assertThat(publish(tokenOfANewKey()).statusCode()).isEqualTo(200);
        assertThat(daemon.client()
                        .withToken(tokenOfANewKey())
                        .publish("a", "x".repeat(100_000))
                        .getSuccess())
                .isTrue();
        refetch();
        assertThat(send(
                                HttpRequest.newBuilder(URI.create("http://" + daemon.adminAddress() + "/varz")),
                                tokenOfANewKey())
                        .statusCode())
                .isEqualTo(200);
        WebSocket socket = HTTP.newWebSocketBuilder()
                .header("authorization", "Bearer " + tokenOfANewKey())
                .buildAsync(
                        URI.create("ws://" + daemon.address() + ":" + daemon.appPort() + "/v1/ws"),
                        new WebSocket.Listener() {})
                .join();
        assertThat(socket.isOutputClosed()).isFalse();
        socket.abort();
        refetch();
        Mqtt3BlockingClient device = Mqtt3Client.builder()
                .serverHost("127.0.0.1")
                .serverPort(Integer.parseInt(config.get("mqtt.port")))
                .buildBlocking();
        assertThat(device.connectWith()
                        .simpleAuth()
                        .username("any")
                        .password(tokenOfANewKey().getBytes(StandardCharsets.UTF_8))
                        .applySimpleAuth()
                        .send()
                        .getReturnCode()
                        .isError())
                .isFalse();
        device.disconnect();
    }

    @Test
    void shouldEndTheCallsOfAKeyThatTheProviderHasRetired() {
        String old = tell("token");
        ForeignSubscription subscription = daemon.client().withToken(old).subscribe("a");
        config.set("auth.jwt.refresh-ms", 1000).rename();
        LiveFile.awaitLogged(daemon, "auth.jwt.refresh-ms", String.valueOf(refreshMs), "1000", 1);
        tell("rotate");
        tell("retire");
        assertThat(subscription.awaitEnd().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(publish(old).statusCode()).isEqualTo(401);
    }

    @Test
    void shouldKeepTheKeysDuringAnOutage() {
        String token = tell("token");
        tell("stop");
        try {
            assertThat(publish(TestIssuer.token("RS256", TestIssuer.CLAIMS)).statusCode())
                    .isEqualTo(401);
            assertThat(daemon.metric(REACHABLE)).isZero();
            assertThat(publish(token).statusCode()).isEqualTo(200);
        } finally {
            tell("start");
        }
        await().atMost(LIMIT).until(() -> daemon.metric(REACHABLE) == 1);
    }

    @Test
    void shouldKeepCallsOpenWhenTheKeysAreNamedByTheirUrl() {
        String token = tell("token");
        try (ForeignSubscription subscription = daemon.client().withToken(token).subscribe("a")) {
            config.set("auth.jwt.keys", issuer + "/jwks");
            refetch();
            assertThat(publish(token).statusCode()).isEqualTo(200);
            subscription.awaitMessages(1);
        } finally {
            config.unset("auth.jwt.keys");
        }
    }

    @Test
    void shouldLimitTheFetchesForUnknownKeysAndFollowNoUrlOfAToken() throws IOException {
        try (ServerSocketChannel named = ServerSocketChannel.open()) {
            named.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            String url = "http://localhost:" + named.socket().getLocalPort();
            double before = fetches();
            long startNs = System.nanoTime();
            for (int i = 0; i < 50; i++) {
                String token = TestIssuer.token(
                        "{\"alg\":\"ES256\",\"kid\":\"k%d\",\"jku\":\"%s\",\"x5u\":\"%s\"}".formatted(i, url, url),
                        TestIssuer.CLAIMS.replace(TestIssuer.RULES.issuer(), url),
                        "ES256",
                        TestIssuer.KEYS.get("p256").getPrivate());
                assertThat(publish(token).statusCode()).isEqualTo(401);
            }
            double intervals = Math.ceil((System.nanoTime() - startNs) / 10e9);
            assertThat(fetches() - before).isBetween(1.0, 2 * intervals + 1);
            assertThat(named.accept()).isNull();
        }
    }

    private static String tokenOfANewKey() {
        tell("rotate");
        return tell("token");
    }

    private static String tell(String command) {
        provider.send(command);
        answers++;
        return provider.awaitLines("> ", answers).get(answers - 1).replace("> ", "");
    }

    private static double fetches() {
        return daemon.metric("nexusd_jwt_key_fetches_total", "result=\"success\"");
    }

    private static HttpResponse<String> publish(String token) {
        return send(
                HttpRequest.newBuilder(
                                URI.create("http://" + daemon.address() + ":" + daemon.appPort() + "/v1/publish/a"))
                        .POST(HttpRequest.BodyPublishers.ofString("x")),
                token);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String token) {
        return HTTP.sendAsync(
                        request.header("authorization", "Bearer " + token)
                                .timeout(LIMIT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
