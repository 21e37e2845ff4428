package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.certs.Validity;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.Pem;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Applications that are identified by their certificates, and a daemon whose own certificate changes. */
@ExtendWith(ShowLogs.class)
@LongRun
class ClientCertificatesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    static Path dir;

    private static TestCertificates files;
    private static TestDaemon daemon;
    private static LiveFile config;
    private static int port;

    @BeforeAll
    static void start() {
        files = new TestCertificates(dir).node("node").app("tool");
        port = FreePort.tcp();
        int admin = FreePort.tcp();
        config = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, FreePort.tcp())
                .set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .set("tls.denied", files.write("denied", ""))
                .set("app.tls.mode", "required")
                .set("app.tls.client-ca", files.authorities())
                .set("mesh.tls.peers", "spiffe://nexusd.local/default/node/*")
                .set("auth.required", true)
                .write();
        daemon = config.startDaemon("client-certificates");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldAcceptOnlyCertificatesThatAreValidNow() {
        Instant now = Instant.now();
        CertificateAuthority authority = files.authority();
        List<String> none = List.of();
        assertThat(call(authority.app("valid", DAY))).isEqualTo(Code.OK);
        assertThat(call(authority.app("old", none, new Validity(now.minus(DAY), now.minusSeconds(60)))))
                .as("expired")
                .isEqualTo(Code.UNAVAILABLE);
        assertThat(call(authority.app(
                        "new", none, new Validity(now.plus(DAY), now.plus(DAY).plus(DAY)))))
                .as("not valid yet")
                .isEqualTo(Code.UNAVAILABLE);
        assertThat(call(CertificateAuthority.create("default", DAY).app("valid", DAY)))
                .as("another authority of the same name")
                .isEqualTo(Code.UNAVAILABLE);
        assertThat(call(authority.node("node-2", none, DAY))).as("a node").isEqualTo(Code.UNAVAILABLE);
        try (ForeignClient stranger = ForeignClient.withTls("127.0.0.1", port, files.authorities())) {
            assertThat(call(stranger)).isEqualTo(Code.UNAUTHENTICATED);
        }
    }

    @Test
    void shouldEndStreamsWhenTheCertificateExpires() {
        // On a busy host, a certificate may expire before the stream is open; the next one is valid for longer.
        for (int lifeS = 10; lifeS <= 40; lifeS *= 2) {
            Instant now = Instant.now();
            PemPair brief =
                    files.authority().app("brief", List.of(), new Validity(now.minus(DAY), now.plusSeconds(lifeS)));
            try (ForeignClient client = client(brief)) {
                ForeignSubscription subscription = client.trySubscribe(
                        SubscribeRequest.newBuilder().addTopics("a").build());
                Status end = subscription.awaitEnd();
                assertThat(end.getCode()).isEqualTo(Code.UNAVAILABLE);
                if (!subscription.events().isEmpty()) {
                    assertThat(end.getDescription())
                            .contains("certificate of this connection has expired; connect again");
                    return;
                }
            }
        }
        fail("no stream was open before its certificate expired");
    }

    @Test
    void shouldCloseConnectionsOfADeniedCertificate() throws Exception {
        PemPair stolen = files.authority().app("stolen", DAY);
        try (ForeignClient client = client(stolen)) {
            ForeignSubscription subscription = client.subscribe("a");
            files.write(
                    "denied",
                    CertificateNames.fingerprint(
                                    Pem.certificates(stolen.certificate()).get(0)) + " # stolen\n");
            assertThat(subscription.awaitEnd().getCode()).isIn(Code.UNAUTHENTICATED, Code.UNAVAILABLE);
            await().atMost(LIMIT).until(() -> call(client) != Code.OK);
        }
        // Handshakes are refused a moment after calls.
        await().atMost(LIMIT).until(() -> call(stolen) == Code.UNAVAILABLE);
        assertThat(call(files.authority().app("other", DAY))).isEqualTo(Code.OK);
    }

    @Test
    void shouldKeepItsCertificateIfTheNewOneIsNotValid() {
        Instant now = Instant.now();
        for (Validity validity : List.of(
                new Validity(now.minus(DAY), now.minusSeconds(60)),
                new Validity(now.plus(DAY), now.plus(DAY).plus(DAY)))) {
            long before = problems();
            PemPair fresh = files.authority().node("node", List.of(), validity);
            files.write("fresh.key", fresh.key());
            files.write("fresh.crt", fresh.certificate());
            config.set("tls.cert", dir.resolve("fresh.crt"))
                    .set("tls.key", dir.resolve("fresh.key"))
                    .write();
            await().atMost(LIMIT).until(() -> problems() > before);
            assertThat(call(files.authority().app("tool", DAY))).isEqualTo(Code.OK);
        }
        daemon.awaitLogged("has a certificate that expired at");
        daemon.awaitLogged("check the clock of this host");
        config.set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .write();
    }

    @Test
    void shouldRequireTheConfiguredVersionOfTls() throws Exception {
        assertThat(negotiated("TLSv1.2")).isEqualTo("TLSv1.2");
        config.set("tls.min-version", "1.3").write();
        await().atMost(LIMIT).until(() -> negotiated("TLSv1.2").isEmpty());
        assertThat(negotiated("TLSv1.3", "TLSv1.2")).isEqualTo("TLSv1.3");
        config.unset("tls.min-version").write();
        await().atMost(LIMIT).until(() -> negotiated("TLSv1.2").equals("TLSv1.2"));
    }

    /** Returns the version that the daemon and a client with some versions agree on; empty if there is none. */
    private static String negotiated(String... versions) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry(
                "ca", Pem.certificates(Files.readString(files.authorities())).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setEnabledProtocols(versions);
            socket.startHandshake();
            return socket.getSession().getProtocol();
        } catch (IOException refused) {
            return "";
        }
    }

    private static long problems() {
        return daemon.logLines().stream()
                .filter(line -> line.contains("config problem tls.cert"))
                .count();
    }

    private static ForeignClient client(PemPair identity) {
        return ForeignClient.withTls(
                "127.0.0.1",
                port,
                files.authorities(),
                files.write("client.crt", identity.certificate()),
                files.write("client.key", identity.key()));
    }

    private static Code call(PemPair identity) {
        try (ForeignClient client = client(identity)) {
            return call(client);
        }
    }

    private static Code call(ForeignClient client) {
        try {
            client.topics();
            return Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }
}
