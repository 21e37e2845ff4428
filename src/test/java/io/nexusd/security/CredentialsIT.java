package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.mesh.Mesh;
import io.nexusd.proto.sidecar.Sidecar;
import io.nexusd.testkit.AllMethods;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A daemon that identifies callers by JSON Web Tokens, by their user, and nodes by their certificates. */
@ExtendWith(ShowLogs.class)
@LongRun
class CredentialsIT {
    @TempDir
    static Path dir;

    private static TestCertificates files;
    private static TestDaemon daemon;
    private static ForeignClient connection;
    private static int meshPort;

    @BeforeAll
    static void start() {
        files = new TestCertificates(dir).node("node").node("other").app("tool");
        files.write("jwks.json", keys("p256", "ed"));
        files.write("acl.yaml", """
                rules:
                  - {who: ["role:sensors"], allow: [publish, subscribe], topics: ["sensors/{principal}/#"]}
                  - {who: ["unix:%s"], allow: [publish], topics: ["local/#"]}
                """.formatted(System.getProperty("user.name")));
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        meshPort = FreePort.tcp();
        Path config = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, meshPort)
                .set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .set("tls.ca", files.authorities())
                .set("mesh.tls.mode", "required")
                .set("mesh.tls.peers", "spiffe://nexusd.local/default/node/*")
                .set("admin.tls.mode", "required")
                .set("app.socket", dir.resolve("app.sock"))
                .set("app.socket-mode", "0600")
                .set("auth.required", true)
                .set("auth.jwt.keys", dir.resolve("jwks.json"))
                .set("auth.jwt.issuer", TestIssuer.RULES.issuer())
                .set("auth.jwt.audience", TestIssuer.RULES.audiences().get(0))
                .set("auth.jwt.roles", "roles")
                .set("acl.file", dir.resolve("acl.yaml"))
                .write()
                .path();
        daemon = TestDaemon.builder("credentials")
                .reachedAt("127.0.0.1", port, admin)
                .arguments("--config", config.toString())
                .start()
                .awaitReady();
        connection = daemon.client();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldIdentifyCallersByJsonWebTokensUntilTheirKeyIsRemoved() {
        long nowS = Instant.now().getEpochSecond();
        ForeignClient client = connection.withToken(token("ES256", nowS + 3600));
        ForeignSubscription subscription = client.subscribe("sensors/gw-1/#");
        assertThat(client.publish("sensors/gw-1/t", "1").getSuccess()).isTrue();
        subscription.awaitMessages(1);
        assertThat(refusal(() -> client.publish("sensors/gw-2/t", "1"))).startsWith("PERMISSION_DENIED");
        assertThat(refusal(connection.withToken(token("ES256", nowS - 3600))::topics))
                .startsWith("UNAUTHENTICATED: the token has expired at");
        assertThat(refusal(connection.withToken(token("RS256", nowS + 3600))::topics))
                .startsWith("UNAUTHENTICATED: the token is not signed by a key known here");
        files.write("jwks.json", keys("ed"));
        assertThat(subscription.awaitEnd().getCode()).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(refusal(client::topics)).startsWith("UNAUTHENTICATED");
        assertThat(connection
                        .withToken(token("EdDSA", nowS + 3600))
                        .publish("sensors/gw-1/t", "2")
                        .getSuccess())
                .isTrue();
    }

    @Test
    void shouldIdentifyTheUserBehindTheUnixSocket() throws IOException {
        Path socket = dir.resolve("app.sock");
        assertThat(Files.getPosixFilePermissions(socket)).hasSize(2);
        cli(socket, "PUB", "local/a", "1").ends(0);
        assertThat(cli(socket, "PUB", "sensors/a", "1").ends(4).err())
                .contains("'unix:" + System.getProperty("user.name") + "' may not publish on 'sensors/a'");
    }

    @Test
    void shouldServeTheMeshToNodesOnly() {
        try (ForeignClient node = mesh("other")) {
            assertThat(AllMethods.statuses(node, Mesh.getDescriptor()))
                    .containsEntry("nexusd.mesh.MeshService.MeshView", Code.OK)
                    .doesNotContainValue(Code.UNAVAILABLE)
                    .doesNotContainValue(Code.UNIMPLEMENTED);
            assertThat(AllMethods.statuses(node, Sidecar.getDescriptor()).values())
                    .containsOnly(Code.UNIMPLEMENTED);
        }
        try (ForeignClient application = mesh("tool");
                ForeignClient stranger = ForeignClient.withTls("127.0.0.1", meshPort, files.authorities());
                ForeignClient plain = new ForeignClient("127.0.0.1", meshPort)) {
            assertThat(AllMethods.statuses(application, Mesh.getDescriptor()).values())
                    .containsOnly(Code.UNAVAILABLE);
            assertThat(AllMethods.statuses(stranger, Mesh.getDescriptor()).values())
                    .containsOnly(Code.UNAVAILABLE);
            assertThat(refusal(plain::topics)).contains("this port requires TLS");
        }
        assertThat(AllMethods.statuses(connection, Mesh.getDescriptor()).values())
                .as("on the application port")
                .containsOnly(Code.UNIMPLEMENTED);
    }

    @Test
    void shouldServeProbesWithoutTlsAndNothingElseOnTheAdminPort() {
        assertThat(daemon.status("/livez")).isEqualTo(200);
        assertThat(daemon.status("/readyz")).isEqualTo(200);
        for (String path : new String[] {"/metrics", "/varz", "/subz"}) {
            assertThat(daemon.status(path)).as(path).isEqualTo(403);
            assertThat(daemon.body(path)).contains("requires TLS");
        }
    }

    private static ForeignClient mesh(String name) {
        return ForeignClient.withTls(
                "127.0.0.1", meshPort, files.authorities(), files.certificate(name), files.key(name));
    }

    private static String keys(String... ids) {
        return TestIssuer.jwks(java.util.Arrays.stream(ids)
                .map(id -> TestIssuer.jwk(TestIssuer.KEYS.get(id).getPublic(), "\"kid\":\"" + id + "\""))
                .toArray(String[]::new));
    }

    private static String token(String algorithm, long expiryS) {
        return TestIssuer.token(
                algorithm,
                "{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"gw-1\",\"roles\":[\"sensors\"],\"exp\":%d}"
                        .formatted(
                                TestIssuer.RULES.issuer(),
                                TestIssuer.RULES.audiences().get(0),
                                expiryS));
    }

    private static CliRun cli(Path socket, String... command) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", concat(socket, command));
    }

    private static String[] concat(Path socket, String... command) {
        String[] all = new String[command.length + 2];
        all[0] = "--socket";
        all[1] = socket.toString();
        System.arraycopy(command, 0, all, 2, command.length);
        return all;
    }

    private static String refusal(Supplier<?> call) {
        try {
            return "accepted: " + call.get();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }
}
