package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Openssl;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients with keys of several kinds from one authority. */
@ExtendWith(ShowLogs.class)
@LongRun
class KeyKindsIT {
    private static Openssl files;

    @BeforeAll
    static void create(@TempDir Path dir) {
        files = new Openssl(dir)
                .authority("ca", "")
                .holder("p256", "ca", Openssl.P256)
                .holder("p521", "ca", Openssl.P521)
                .holder("ed25519", "ca", "ed25519")
                .holder("ed448", "ca", "ed448")
                .holder("rsa", "ca", "rsa:2048")
                .holder("pss", "ca", "rsa-pss")
                .authority("other", "")
                .holder("stranger", "other", Openssl.P256);
    }

    @Test
    void shouldFormAMeshAndServeClients() {
        int port = FreePort.tcp();
        try (TestDaemon usual = node("p256")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(port))
                        .start();
                TestDaemon edwards = node("ed25519")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + port)
                        .start();
                TestDaemon large = node("p521")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + port)
                        .start()) {
            List<TestDaemon> nodes = List.of(usual.awaitReady(), edwards.awaitReady(), large.awaitReady());
            MeshState.awaitFull(Duration.ofMinutes(2), nodes);
            MeshState.assertMessagesCross(nodes);
            nodes.forEach(node -> publish(node, "p256").ends(0));
        }
    }

    @Test
    void shouldIdentifyClientsOrSayWhyNot() {
        try (TestDaemon daemon = asking().start()) {
            daemon.awaitReady();
            for (String client : List.of("p256", "p521", "ed25519", "ed448", "rsa", "pss")) {
                publish(daemon, client).ends(0);
            }
            assertThat(publish(daemon, "stranger").ends(3).err()).contains("the log of the daemon says why");
            assertThat(CliRun.start("127.0.0.1", daemon.appPort(), "", "--ca", files.file("other.pem"), "PING")
                            .ends(3)
                            .err())
                    .contains("certification path");
        }
    }

    @Test
    void shouldSayThatOpensslCannotVerifyAKey() {
        Needs.BORINGSSL.require();
        try (TestDaemon daemon =
                asking().environment("NEXUSD_TLS_ENGINE", "openssl").start()) {
            publish(daemon.awaitReady(), "rsa").ends(0);
            for (String client : List.of("p521", "ed25519")) {
                assertThat(publish(daemon, client).ends(3).err()).contains("set tls.engine to auto");
            }
        }
    }

    private static TestDaemon.Builder daemon(String name) {
        return TestDaemon.onLoopback(name)
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_TLS_CERT", files.file(name + ".crt"))
                .environment("NEXUSD_TLS_KEY", files.file(name + ".key"))
                .environment("NEXUSD_APP_TLS_MODE", "optional");
    }

    private static TestDaemon.Builder node(String name) {
        return daemon(name)
                .environment("NEXUSD_TLS_CA", files.file("ca.pem"))
                .environment("NEXUSD_MESH_TLS_MODE", "required");
    }

    private static TestDaemon.Builder asking() {
        return daemon("p256")
                .environment("NEXUSD_APP_TLS_CLIENT_CA", files.file("ca.pem"))
                .environment("NEXUSD_AUTH_REQUIRED", "true");
    }

    private static CliRun publish(TestDaemon daemon, String client) {
        return CliRun.start(
                "127.0.0.1",
                daemon.appPort(),
                "",
                "--ca",
                files.file("ca.pem"),
                "--cert",
                files.file(client + ".crt"),
                "--key",
                files.file(client + ".key"),
                "PUB",
                "a",
                "1");
    }
}
