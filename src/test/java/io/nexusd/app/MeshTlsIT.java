package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.security.CertificateNames;
import io.nexusd.security.Pem;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.TlsChanges;
import io.nexusd.testkit.Traffic;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A mesh that changes to TLS, to new certificates and back while messages flow between its nodes. */
@ExtendWith(ShowLogs.class)
@LongRun
class MeshTlsIT {
    private static final int NODES = 5;
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir
    Path dir;

    private final List<Integer> ports = new ArrayList<>();
    private final List<LiveFile> files = new ArrayList<>();
    private final List<TestDaemon> daemons = new ArrayList<>();
    private final List<Traffic> traffic = new ArrayList<>();

    @AfterEach
    void stop() {
        traffic.forEach(Traffic::close);
        daemons.forEach(TestDaemon::close);
    }

    @Test
    @Tag("load")
    void shouldChangeTheMeshToTlsAndBackWithoutLosingAMessage() {
        TestCertificates certificates = new TestCertificates(dir);
        startMesh();
        IntStream.range(0, NODES).forEach(i -> certificates.node("n" + i));
        for (int i = 0; i < NODES; i++) {
            files.get(i)
                    .set("tls.cert", certificates.certificate("n" + i))
                    .set("tls.key", certificates.key("n" + i))
                    .set("tls.ca", certificates.authorities());
        }
        for (LiveFile file : files) {
            file.set("mesh.tls.mode", "optional").write();
            checkFlow();
        }
        awaitLinks(NODES - 1, 0);
        setModes("required");
        awaitLinks(NODES - 1, 0);

        awaitRenewal(() -> IntStream.range(0, NODES).forEach(i -> certificates.node("n" + i)));
        String old = certificates.authority().certificatePem();
        String fresh = certificates.replaceAuthority().certificatePem();
        awaitRenewal(() -> certificates.trust(old + fresh));
        awaitRenewal(() -> IntStream.range(0, NODES).forEach(i -> certificates.node("n" + i)));
        awaitRenewal(() -> certificates.trust(fresh));

        setModes("optional");
        checkFlow();
        files.forEach(file -> file.set("mesh.tls.mode", "off").write());
        awaitLinks(0, NODES - 1);
        for (Traffic one : traffic) {
            assertThat(one.missing()).isEmpty();
            assertThat(one.payloads()).doesNotHaveDuplicates();
        }
    }

    @Test
    void shouldRefuseDeniedAndForeignCertificates() {
        TestCertificates certificates = startPairWithTls();
        String fingerprint = fingerprint(certificates.certificate("n1"));
        files.get(0)
                .set("tls.denied", certificates.write("denied", fingerprint))
                .write();
        awaitNoPeers();
        daemons.get(0).awaitLogged("reason=untrusted");

        // The former certificate is valid again as soon as it is not denied, so the node has to use the new one before.
        TlsChanges.awaitApplied(List.of(daemons.get(1)), () -> {
            certificates.replaceAuthority();
            certificates.node("n1");
        });
        files.get(0).set("tls.denied", "").write();
        await().atMost(LIMIT)
                .until(() ->
                        daemons.get(0).logLines().stream().anyMatch(line -> line.contains("TLS handshake failed")));
        awaitNoPeers();
    }

    @Test
    void shouldNotReportAnAbandonedHandshakeAsUntrusted() throws IOException {
        startPairWithTls();

        try (Socket socket = new Socket("127.0.0.1", ports.get(0))) {
            // The beginning of a ClientHello.
            socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1});
        }

        daemons.get(0).awaitLogged("reason=unfinished suppressed=0: TLS handshake failed");
    }

    @Test
    void shouldNarrowTheNamesOfNodesAlthoughTheReloadIsRejected() {
        TestCertificates certificates = startPairWithTls();

        files.get(0)
                .set("acl.file", certificates.write("acl", "rules: ["))
                .set("mesh.tls.peers", "other.example")
                .write();
        awaitNoPeers();
        assertThat(daemons.get(0).metric("nexusd_config_last_reload_successful"))
                .isZero();

        files.get(0).unset("acl.file").unset("mesh.tls.peers").write();
        awaitLinks(1, 0);
    }

    private TestCertificates startPairWithTls() {
        TestCertificates certificates = new TestCertificates(dir).node("n0").node("n1");
        startMesh(2);
        for (int i = 0; i < 2; i++) {
            files.get(i)
                    .set("tls.cert", certificates.certificate("n" + i))
                    .set("tls.key", certificates.key("n" + i))
                    .set("tls.ca", certificates.authorities())
                    .set("mesh.tls.mode", "required")
                    .write();
        }
        awaitLinks(1, 0);
        return certificates;
    }

    private void setModes(String mode) {
        TlsChanges.awaitApplied(
                daemons,
                () -> files.forEach(file -> file.set("mesh.tls.mode", mode).write()));
    }

    private void awaitNoPeers() {
        await().atMost(LIMIT)
                .until(() -> daemons.stream()
                        .allMatch(daemon -> daemon.client().peers().isEmpty()));
    }

    private static String fingerprint(Path certificate) {
        try {
            return CertificateNames.fingerprint(
                    Pem.certificates(Files.readString(certificate)).get(0));
        } catch (IOException | CertificateException e) {
            throw new IllegalStateException(e);
        }
    }

    private void startMesh() {
        startMesh(NODES);
        for (int i = 0; i < NODES; i++) {
            traffic.add(new Traffic(
                    daemons.get(i).client(), daemons.get((i + 1) % NODES).client(), "t" + i));
        }
        checkFlow();
        // Messages from before the subscriptions were known to the publishers' nodes do not count.
        assertThat(traffic).allMatch(one -> one.missing().isEmpty());
    }

    private void startMesh(int nodes) {
        IntStream.range(0, nodes).forEach(i -> ports.add(FreePort.tcp()));
        String peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int i = 0; i < nodes; i++) {
            int app = FreePort.tcp();
            int admin = FreePort.tcp();
            files.add(LiveFile.alone(dir.resolve("n" + i + ".yaml"), app, admin, ports.get(i))
                    .set("node.name", "n" + i)
                    .set("peers.static", peers)
                    .write());
            daemons.add(TestDaemon.builder("mesh-tls-" + i)
                    .reachedAt("127.0.0.1", app, admin)
                    .arguments("--config", files.get(i).path().toString())
                    .start());
        }
        daemons.forEach(TestDaemon::awaitReady);
        daemons.forEach(daemon ->
                await().atMost(LIMIT).until(() -> daemon.client().peers().size() == nodes - 1));
    }

    private void checkFlow() {
        traffic.forEach(Traffic::awaitFlow);
    }

    private void awaitLinks(int withTls, int without) {
        for (TestDaemon daemon : daemons) {
            // A link that found its peer without TLS is renewed only a minute later.
            await("links of " + daemon)
                    .atMost(LIMIT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> daemon.metric("nexusd_mesh_links", "tls=\"true\"") == withTls
                            && daemon.metric("nexusd_mesh_links", "tls=\"false\"") == without);
        }
        checkFlow();
    }

    private void awaitRenewal(Runnable change) {
        TlsChanges.awaitRenewedLinks(daemons, change);
        awaitLinks(daemons.size() - 1, 0);
    }
}
