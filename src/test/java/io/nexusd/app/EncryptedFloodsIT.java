package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Http2Flood;
import io.nexusd.client.RawHttp2;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.TlsSockets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Floods of HTTP/2 frames over TLS, and calls without a credential, beside an application with one. */
@ExtendWith(ShowLogs.class)
@LongRun
class EncryptedFloodsIT {
    private static final String TOKEN = "nxd_application";
    private static final String CHECK = "/grpc.health.v1.Health/Check";
    private static final String WATCH = "/grpc.health.v1.Health/Watch";
    private static final String TOPICS = "/nexusd.sidecar.SidecarService/GetTopics";
    private static final int MAX_CALLS = 100;
    private static final int MAX_RESETS = 200;

    @TempDir
    static Path dir;

    private static int app;
    private static int admin;
    private static int mesh;
    private static Path authorities;
    private static TlsSockets sockets;
    private static TestDaemon daemon;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        TestCertificates certificates = new TestCertificates(dir).node("node").node("rogue");
        authorities = certificates.authorities();
        certificates.write("tokens.yaml", "application: [" + TokenFile.hash(TOKEN) + "]\n");
        sockets = new TlsSockets(authorities, certificates.certificate("rogue"), certificates.key("rogue"));
        app = FreePort.tcp();
        admin = FreePort.tcp();
        mesh = FreePort.tcp();
        LiveFile file = LiveFile.alone(dir.resolve("nexusd.yaml"), app, admin, mesh)
                .set("tls.cert", certificates.certificate("node"))
                .set("tls.key", certificates.key("node"))
                .set("tls.ca", certificates.authorities())
                .set("mesh.tls.mode", "required")
                .set("app.tls.mode", "required")
                .set("admin.tls.mode", "optional")
                // A daemon on a busy machine cannot read some floods as fast as the default allows.
                .set("connections.max-control-frames-per-second", MAX_RESETS + 100)
                .set("auth.required", true)
                .set("auth.tokens", dir.resolve("tokens.yaml"))
                .write();
        daemon = TestDaemon.builder("encrypted-floods")
                .reachedAt("127.0.0.1", app, admin)
                .arguments("--config", file.path().toString())
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    static List<Arguments> floods() {
        List<Arguments> all = new ArrayList<>();
        for (String port : List.of("app", "mesh", "admin")) {
            Http2Flood.KINDS.forEach(kind -> all.add(Arguments.of(port, kind)));
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("floods")
    @Tag("load")
    void shouldCloseAFloodingConnectionAndServeOthers(String port, String kind) throws Exception {
        try (ForeignClient connection = authenticated();
                ForeignSubscription subscription = connection.withToken(TOKEN).subscribe("calm/#");
                RawHttp2 flooder = RawHttp2.greeted(sockets.connect(port(port)))) {
            ForeignClient client = connection.withToken(TOKEN);
            client.publish("calm/1", "before");
            subscription.awaitMessages(1);
            // Returns only when the connection is closed.
            Http2Flood.errorAfter(flooder, kind);
            client.publish("calm/1", "after");
            subscription.awaitMessages(2);
            assertThat(subscription.status()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open calls", "cancelled calls"})
    void shouldLimitAConnectionWithoutCredential(String kind) throws Exception {
        try (RawHttp2 hostile = RawHttp2.greeted(sockets.connect(app))) {
            hostile.write(excess(kind, 1));
            assertThat(hostile.awaitGoAway()).isEqualTo(Http2Flood.ENHANCE_YOUR_CALM);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open calls", "cancelled calls"})
    void shouldNotLimitAConnectionWithACredential(String kind) throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(sockets.connect(app))) {
            client.write(RawHttp2.frame(
                    RawHttp2.HEADERS,
                    RawHttp2.END_HEADERS,
                    1,
                    RawHttp2.call(TOPICS, "authorization", "Bearer " + TOKEN)));
            client.write(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[5]));
            client.read(RawHttp2.DATA);
            client.write(excess(kind, 3));
            client.write(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            assertThat(client.read(RawHttp2.PING).stream()).isZero();
        }
    }

    @Test
    void shouldServeHealthChecksWithoutCredential() throws Exception {
        try (RawHttp2 probe = RawHttp2.greeted(sockets.connect(app))) {
            for (int stream = 1; stream < 6 * MAX_CALLS; stream += 2) {
                probe.write(headers(stream, CHECK));
                probe.write(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[5]));
                assertThat(probe.read(RawHttp2.DATA).stream()).isEqualTo(stream);
            }
        }
    }

    private static byte[] excess(String kind, int firstStream) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        boolean cancels = kind.equals("cancelled calls");
        int calls = (cancels ? MAX_RESETS : MAX_CALLS) + 1;
        for (int stream = firstStream; stream < firstStream + 2 * calls; stream += 2) {
            frames.writeBytes(headers(stream, WATCH));
            if (cancels) {
                frames.writeBytes(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream, new byte[4]));
            }
        }
        return frames.toByteArray();
    }

    private static byte[] headers(int stream, String path) {
        return RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.call(path));
    }

    private static ForeignClient authenticated() {
        return ForeignClient.withTls("127.0.0.1", app, authorities);
    }

    private static int port(String name) {
        return switch (name) {
            case "app" -> app;
            case "mesh" -> mesh;
            default -> admin;
        };
    }
}
