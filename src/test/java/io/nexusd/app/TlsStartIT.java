package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.TlsSockets;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of a daemon with TLS on all listeners, with both implementations of TLS. */
@ExtendWith(ShowLogs.class)
class TlsStartIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir
    Path dir;

    private TestCertificates certificates;

    @BeforeEach
    void create() {
        certificates = new TestCertificates(dir).node("node").node("other").app("tool");
    }

    @ParameterizedTest
    @CsvSource({"openssl, OpenSSL", "jdk, JDK"})
    void shouldApplyTlsBeforeItListens(String engine, String implementation) throws Exception {
        try (TestDaemon daemon = daemon(engine, "node").start().awaitServing()) {
            try (Socket socket = new TlsSockets(
                            certificates.authorities(), certificates.certificate("tool"), certificates.key("tool"))
                    .connect(daemon.appPort())) {
                assertThat(socket.isConnected()).isTrue();
            }
            assertThat(daemon.logLines())
                    .filteredOn(line -> line.contains("tls applied") || line.contains("listening listener="))
                    .hasSize(4)
                    .first()
                    .asString()
                    .contains("implementation=\"" + implementation);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"openssl", "jdk"})
    void shouldExitWith2IfTheKeyIsNotThatOfTheCertificate(String engine) {
        try (TestDaemon daemon = daemon(engine, "other").start()) {
            assertThat(daemon.exitCode(LIMIT)).isEqualTo(2);
            assertThat(String.join("\n", daemon.logLines()))
                    .contains("tls.key", "is not the key of the certificate in tls.cert");
        }
    }

    @Test
    @LongRun
    void shouldExitWith1IfTheImplementationCannotBeLoaded() {
        try (TestDaemon daemon = daemon("openssl", "node")
                .javaOptions("-Dio.netty.handler.ssl.noOpenSsl=true")
                .start()) {
            assertThat(daemon.exitCode(LIMIT)).isEqualTo(1);
            assertThat(daemon.logLines())
                    .anyMatch(line -> line.contains("cannot start: the library of OpenSSL cannot be loaded"))
                    .noneMatch(line -> line.contains("listening listener="));
        }
    }

    private TestDaemon.Builder daemon(String engine, String key) {
        return TestDaemon.onLoopback("tls-start-" + engine)
                .environment("NEXUSD_TLS_ENGINE", engine)
                .environment("NEXUSD_TLS_CERT", certificates.certificate("node").toString())
                .environment("NEXUSD_TLS_KEY", certificates.key(key).toString())
                .environment("NEXUSD_TLS_CA", certificates.authorities().toString())
                .environment("NEXUSD_MESH_TLS_MODE", "required")
                .environment("NEXUSD_APP_TLS_MODE", "required")
                .environment("NEXUSD_ADMIN_TLS_MODE", "required");
    }
}
