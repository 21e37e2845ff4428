package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users keep their copies of the configuration files of the last release. */
@LongRun
class ShippedConfigurationIT {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "conf/nexusd.yaml",
                "deploy/compose/nexusd/nexusd.yaml",
                "examples/shop/nexusd.yaml",
                "k8s/base/configmap.yaml",
                "k8s/components/sidecar/configmap.yaml",
                "k8s/overlays/multicast/configmap.yaml",
                "k8s/overlays/static/configmap.yaml",
                "k8s/overlays/tls-cert-manager/configmap.yaml",
                "k8s/overlays/tls-secrets/configmap.yaml"
            })
    void shouldStartWithAFileOfTheLastRelease(String name, @TempDir Path scratch) throws IOException {
        String text = Files.readString(Baseline.extract(scratch, name).resolve(name));
        if (name.startsWith("k8s/")) {
            text = text.substring(text.indexOf("nexusd.yaml: |"))
                    .replaceFirst(".*\\n", "")
                    .stripIndent();
        }
        TestCertificates certificates = new TestCertificates(scratch).node("node");
        Path file = Files.writeString(
                scratch.resolve("nexusd.yaml"),
                text.replace(
                                "/etc/nexusd-tls/ca.crt",
                                certificates.authorities().toString())
                        .replace(
                                "/etc/nexusd-tls/tls.crt",
                                certificates.certificate("node").toString())
                        .replace(
                                "/etc/nexusd-tls/tls.key",
                                certificates.key("node").toString()));

        // The variables keep the daemon on this host.
        try (TestDaemon daemon = TestDaemon.onLoopback("shipped")
                .environment("NEXUSD_CONFIG", file.toString())
                .environment("NEXUSD_APP_BIND", "127.0.0.1")
                .environment("NEXUSD_ADMIN_BIND", "127.0.0.1")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + FreePort.tcp())
                .environment("NEXUSD_PEERS_DNS", "localhost:" + FreePort.tcp())
                .start()) {
            daemon.awaitServing();

            assertThat(daemon.logLines()).anyMatch(line -> line.contains(file.toString()));
        }
    }
}
