package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Openssl;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Access is taken away from open and new calls, whatever else is wrong with the configuration. */
@ExtendWith(ShowLogs.class)
@LongRun
class RevocationIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String RULES = "rules: [{who: ['*'], allow: [subscribe, admin], topics: [a]}]";
    private static final String BROKEN = "rules: [";

    @TempDir
    static Path dir;

    private static Openssl certificates;
    private static LiveFile config;
    private static TestDaemon daemon;

    @BeforeAll
    static void start() throws IOException {
        certificates = new Openssl(dir)
                .authority("root", "")
                .authority("team", "root")
                .holder("node", "root", Openssl.P256)
                .holder("app", "team", Openssl.P256);
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        config = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, FreePort.tcp())
                .set("tls.cert", dir.resolve("node.crt"))
                .set("tls.key", dir.resolve("node.key"))
                .set("app.tls.mode", "optional")
                .set("app.tls.client-ca", dir.resolve("clients"))
                .set("auth.required", true)
                .set("auth.tokens", dir.resolve("tokens"))
                .set("auth.jwt.keys", dir.resolve("keys"))
                .set("auth.jwt.issuer", TestIssuer.RULES.issuer())
                .set("auth.jwt.audience", TestIssuer.RULES.audiences().get(0))
                .set("connections.max-metadata-bytes", "16K")
                .set("acl.file", dir.resolve("acl"));
        writeValidFiles();
        daemon = TestDaemon.builder("revocation")
                .reachedAt("127.0.0.1", port, admin)
                .arguments("--config", config.path().toString())
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        if (daemon != null) {
            daemon.close();
        }
    }

    @AfterEach
    void restore() throws IOException {
        writeValidFiles();
        await().atMost(LIMIT)
                .until(() -> daemon.metric("nexusd_config_last_reload_successful") == 1
                        && isAccepted(with("one"))
                        && isAccepted(with(jwt()))
                        && isCertificateAccepted());
    }

    @ParameterizedTest
    @ValueSource(strings = {"acl", "nexusd.yaml", "node.key", "tokens"})
    void shouldRevokeATokenAndGrantNothingWhileAFileIsBroken(String broken) throws IOException {
        String key = Files.readString(dir.resolve("node.key"));
        ForeignSubscription open = with("one").subscribe("a");
        write(broken, BROKEN);
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_config_last_reload_successful") == 0);
        assertThat(isAccepted(with("one"))).isTrue();
        write("tokens", "# " + line("one") + line("two") + line("new") + (broken.equals("tokens") ? BROKEN : ""));

        assertThat(open.awaitEnd().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(Stream.of("one", "two", "new").filter(token -> isAccepted(with(token))))
                .containsExactly("two");
        write("node.key", key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"keys\":[]}", "{\"keys\":[{\"kty\":\"oct\"}]}"})
    void shouldRevokeTheLastKey(String keys) throws IOException {
        ForeignSubscription open = with(jwt()).subscribe("a");
        write("keys", keys);

        assertThat(open.awaitEnd().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(isAccepted(with(jwt()))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRevokeTheLastTokenOnEveryPort(boolean isDeleted) throws Exception {
        ForeignSubscription open = with("one").subscribe("a");
        HttpRequest view = HttpRequest.newBuilder(URI.create("http://" + daemon.adminAddress() + "/varz"))
                .header("authorization", "Bearer one")
                .build();
        HttpClient http = HttpClient.newHttpClient();
        assertThat(http.send(view, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(200);
        if (isDeleted) {
            Files.delete(dir.resolve("tokens"));
        } else {
            write("tokens", "");
        }

        assertThat(open.awaitEnd().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        await().atMost(LIMIT)
                .until(() ->
                        http.send(view, HttpResponse.BodyHandlers.discarding()).statusCode() == 401);
    }

    @Test
    void shouldRevokeARightAndGrantNoneWhileAnotherFileIsBroken() throws IOException {
        ForeignSubscription open = with("one").subscribe("a");
        write("keys", BROKEN);
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_config_last_reload_successful") == 0);
        write("acl", RULES.replace("[a]", "[b]"));

        assertThat(open.awaitEnd().getCode()).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(with("one")
                        .trySubscribe(
                                SubscribeRequest.newBuilder().addTopics("b").build())
                        .awaitEnd()
                        .getCode())
                .isEqualTo(Code.PERMISSION_DENIED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRevokeAnAuthorityWhileTheRulesAreBroken(boolean isDenied) throws IOException {
        try (ForeignClient client = certified()) {
            ForeignSubscription open = client.subscribe("a");
            write("acl", BROKEN);
            if (isDenied) {
                write(
                        "denied",
                        "mistyped\n" + certificates.run("openssl x509 -in team.pem -noout -fingerprint -sha256"));
                config.set("tls.denied", dir.resolve("denied")).rename();
            } else {
                write("clients", "");
            }

            assertThat(open.awaitEnd().isOk()).isFalse();
            assertThat(isCertificateAccepted()).isFalse();
        }
    }

    private static void writeValidFiles() throws IOException {
        config.set("tls.denied", "").rename();
        write("tokens", line("one") + line("two"));
        write("clients", Files.readString(dir.resolve("root.pem")));
        write("acl", RULES);
        write("keys", TestIssuer.jwks(TestIssuer.jwk(TestIssuer.KEYS.get("rsa").getPublic(), "\"kid\":\"rsa\"")));
    }

    private static void write(String name, String text) throws IOException {
        Files.move(Files.writeString(dir.resolve(".next"), text), dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String line(String token) {
        return token + ": [" + TokenFile.hash(token) + "]\n";
    }

    /** As long as one with 200 groups. */
    private static String jwt() {
        return TestIssuer.token(
                "RS256",
                TestIssuer.CLAIMS.replaceFirst(
                        "\\d+}", Instant.now().getEpochSecond() + 3600 + ",\"more\":\"" + "x".repeat(8000) + "\"}"));
    }

    private static ForeignClient with(String token) {
        return daemon.client().withToken(token);
    }

    private static ForeignClient certified() {
        return ForeignClient.withTls(
                "127.0.0.1", daemon.appPort(), dir.resolve("root.pem"), dir.resolve("app.crt"), dir.resolve("app.key"));
    }

    private static boolean isCertificateAccepted() {
        try (ForeignClient client = certified()) {
            return isAccepted(client);
        }
    }

    private static boolean isAccepted(ForeignClient client) {
        try {
            client.topics();
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
