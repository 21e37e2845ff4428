package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The Java client at a daemon that requires TLS and a credential. */
@ExtendWith(ShowLogs.class)
class ClientSecurityIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private static Path directory;

    private static TestCertificates certificates;
    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        certificates = new TestCertificates(directory).node("node").app("tool");
        certificates.write("tokens.yaml", "tool: [" + TokenFile.hash("nxd_right") + "]\n");
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        LiveFile file = LiveFile.alone(directory.resolve("nexusd.yaml"), port, admin, FreePort.tcp())
                .set("tls.cert", certificates.certificate("node"))
                .set("tls.key", certificates.key("node"))
                .set("app.tls.mode", "required")
                .set("app.tls.client-ca", certificates.authorities())
                .set("auth.required", true)
                .set("auth.tokens", directory.resolve("tokens.yaml"))
                .write();
        daemon = TestDaemon.builder("client-security")
                .reachedAt("127.0.0.1", port, admin)
                .arguments("--config", file.path().toString())
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldIdentifyItselfByACertificate() {
        try (NexusdClient client = builder()
                .certificate(certificates.certificate("tool"), certificates.key("tool"))
                .connect()) {
            assertThat(client.publish("a", "b").messageId()).isNotEmpty();
        }
    }

    @Test
    void shouldUseANewTokenAsSoonAsItsFileHasIt() {
        Path file = certificates.write("token", "nxd_wrong\n");
        try (NexusdClient client =
                builder().tokenFile(file).keepAlive(Duration.ofSeconds(1)).connect()) {
            assertThatThrownBy(() -> client.publish("a", "b"))
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.DENIED));
            assertThatThrownBy(() -> client.subscribe("a", message -> {}))
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.DENIED));
            certificates.write("token", "nxd_right\n");
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> !client.publish("a", "b").messageId().isEmpty());
        }
    }

    @Test
    void shouldNotTrustAnUnknownAuthority() {
        try (NexusdClient client = NexusdClient.builder("127.0.0.1:" + daemon.appPort())
                .tls()
                .token("nxd_right")
                .timeout(Duration.ofSeconds(2))
                .connect()) {
            assertThatThrownBy(() -> client.publish("a", "b"))
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNAVAILABLE));
        }
    }

    /** The subscription that the daemon still has is that of an anonymous caller. */
    @Test
    @LongRun
    void shouldContinueItsSubscriptionWhenTheDaemonBeginsToRequireTokens() {
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        LiveFile file = LiveFile.alone(directory.resolve("open.yaml"), port, admin, FreePort.tcp())
                .write();
        List<String> received = new CopyOnWriteArrayList<>();
        try (TestDaemon open = TestDaemon.builder("client-migration")
                        .reachedAt("127.0.0.1", port, admin)
                        .arguments("--config", file.path().toString())
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.builder("127.0.0.1:" + open.appPort())
                        .token("nxd_right")
                        .connect()) {
            client.subscribe("a", message -> received.add(message.text()));
            client.publish("a", "before");
            await().atMost(LIMIT).until(() -> received.contains("before"));
            file.set("auth.required", true)
                    .set("auth.tokens", directory.resolve("tokens.yaml"))
                    .write();
            await().atMost(LIMIT)
                    .until(() ->
                            open.logLines().stream().anyMatch(line -> line.contains("revoked principal=anonymous")));
            await().atMost(LIMIT).ignoreExceptions().until(() -> {
                client.publish("a", "after");
                return received.contains("after");
            });
        }
    }

    private static ClientBuilder builder() {
        return NexusdClient.builder("127.0.0.1:" + daemon.appPort()).tls(certificates.authorities());
    }
}
