package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A network that records traffic, responds in place of a node, and sends arbitrary data. */
@ExtendWith(ShowLogs.class)
@LongRun
class HostileNetworkIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOKEN = "nxd_confidential-token";
    private static final String TOPIC = "confidential-topic/1";
    private static final String PAYLOAD = "confidential payload";
    private static final int MESSAGES = 100;
    private static final int STRANGERS = 1000;
    private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    @TempDir
    Path dir;

    private final List<TestDaemon> daemons = new CopyOnWriteArrayList<>();
    private TestCertificates certificates;

    @AfterEach
    void stop() {
        daemons.forEach(TestDaemon::close);
    }

    /** Without TLS everything is readable, which shows that the recording is complete. */
    @ParameterizedTest
    @ValueSource(strings = {"off", "required"})
    void shouldHideEverythingFromARecordingIfTlsIsRequired(String mode) {
        boolean isHidden = mode.equals("required");
        int mesh = FreePort.tcp();
        int app = FreePort.tcp();
        TestDaemon far = start("far-away-node", mode, FreePort.tcp(), mesh, "");
        try (Relay link = new Relay(mesh, 0);
                Relay application = new Relay(app, 0)) {
            start("near", mode, app, FreePort.tcp(), "127.0.0.1:" + link.port());
            try (ForeignClient publisher = client(mode, application.port());
                    ForeignClient reader = client(mode, far.appPort())) {
                await().atMost(LIMIT)
                        .until(() -> publisher.withToken(TOKEN).peers().size() == 1);
                String instance = publisher.withToken(TOKEN).peers().get(0).getInstanceUuid();
                ForeignSubscription subscription = reader.withToken(TOKEN).subscribe(TOPIC);
                await().atMost(LIMIT)
                        .until(() -> publisher.withToken(TOKEN).peers().stream()
                                .anyMatch(peer -> peer.getTopicsList().contains(TOPIC)));
                for (int i = 0; i < MESSAGES; i++) {
                    publisher.withToken(TOKEN).publish(TOPIC, PAYLOAD + i);
                }
                subscription.awaitMessages(MESSAGES);
                subscription.close();

                assertThat(link.recorded()).hasSizeGreaterThan(MESSAGES * PAYLOAD.length());
                assertThat(List.of(PAYLOAD, TOPIC, "far-away-node"))
                        .allMatch(secret -> link.recorded().contains(secret) != isHidden);
                assertThat(List.of(PAYLOAD, TOPIC, instance, TOKEN))
                        .allMatch(secret -> application.recorded().contains(secret) != isHidden);
            }
        }
    }

    /** One connection is answered without TLS, the next one is reset, and so on. */
    @Test
    void shouldSendNothingToAServerThatRespondsWithoutTls() throws IOException {
        List<String> heard = new CopyOnWriteArrayList<>();
        try (ServerSocket impostor = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> impersonate(impostor, heard), "impostor");
            thread.setDaemon(true);
            thread.start();
            start("honest", "required", FreePort.tcp(), FreePort.tcp(), "127.0.0.1:" + impostor.getLocalPort());
            await().atMost(LIMIT).until(() -> heard.size() >= 6);
        }
        assertThat(heard)
                .allMatch(text -> text.startsWith("\u0016"), "begins with a TLS handshake")
                .noneMatch(text -> text.contains("honest") || text.contains("PRI *"));
    }

    @Test
    void shouldServeApplicationsDespiteRandomDataOnAllPorts() throws IOException {
        long seed = Long.getLong("nexusd.seed", System.nanoTime());
        System.out.println("hostile clients: seed " + seed);
        Random random = new Random(seed);
        int mesh = FreePort.tcp();
        TestDaemon daemon = start("host", "required", FreePort.tcp(), mesh, "");
        for (int i = 0; i < STRANGERS; i++) {
            int port = random.nextBoolean() ? mesh : daemon.appPort();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(opening(random));
                if (random.nextInt(4) == 0) {
                    socket.setSoLinger(true, 0);
                }
            } catch (IOException e) {
                // The daemon has closed the connection first.
                continue;
            }
        }
        try (ForeignClient client = client("required", daemon.appPort())) {
            assertThat(client.withToken(TOKEN).publish(TOPIC, PAYLOAD)).isNotNull();
        }
        assertThat(daemon.logLines()).noneMatch(line -> line.startsWith("\tat ") || line.contains("Unhandled"));
    }

    /** Random bytes, most of them after the beginning of a TLS handshake or of HTTP. */
    private static byte[] opening(Random random) {
        byte[] bytes = new byte[1 + random.nextInt(600)];
        random.nextBytes(bytes);
        byte[] begin =
                switch (random.nextInt(5)) {
                    case 0 -> new byte[] {0x16, 3, 1, 0, (byte) random.nextInt(), 1, 0, 0};
                    case 1 -> new byte[] {0x16, 3, 3, (byte) random.nextInt(), (byte) random.nextInt()};
                    case 2 -> "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
                    case 3 -> "GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII);
                    default -> new byte[0];
                };
        System.arraycopy(begin, 0, bytes, 0, Math.min(begin.length, bytes.length));
        return bytes;
    }

    private static void impersonate(ServerSocket impostor, List<String> heard) {
        byte[] buffer = new byte[64 * 1024];
        while (!impostor.isClosed()) {
            try (Socket socket = impostor.accept()) {
                int count = socket.getInputStream().read(buffer);
                if (heard.size() % 2 == 0) {
                    socket.getOutputStream().write(EMPTY_SETTINGS);
                    // The rest of the node's request, if it accepts the response.
                    int more = socket.getInputStream().read(buffer, count, buffer.length - count);
                    count += Math.max(0, more);
                } else {
                    socket.setSoLinger(true, 0);
                }
                heard.add(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                // The node has closed the connection, or the test has ended.
                continue;
            }
        }
    }

    private ForeignClient client(String mode, int port) {
        return mode.equals("off")
                ? new ForeignClient("127.0.0.1", port)
                : ForeignClient.withTls("127.0.0.1", port, certificates.authorities());
    }

    private TestDaemon start(String name, String mode, int app, int mesh, String peers) {
        if (certificates == null) {
            certificates = new TestCertificates(dir);
            certificates.write("tokens.yaml", "reader: [" + TokenFile.hash(TOKEN) + "]\n");
        }
        certificates.node(name);
        int admin = FreePort.tcp();
        LiveFile file = LiveFile.alone(dir.resolve(name + ".yaml"), app, admin, mesh)
                .set("node.name", name)
                .set("tls.cert", certificates.certificate(name))
                .set("tls.key", certificates.key(name))
                .set("tls.ca", certificates.authorities())
                .set("mesh.tls.mode", mode)
                .set("app.tls.mode", mode)
                .set("auth.tokens", dir.resolve("tokens.yaml"))
                .set("peers.retry-interval-ms", 200)
                .set("peers.static", peers)
                .write();
        TestDaemon daemon = TestDaemon.builder("hostile-" + name)
                .reachedAt("127.0.0.1", app, admin)
                .arguments("--config", file.path().toString())
                .start()
                .awaitReady();
        daemons.add(daemon);
        return daemon;
    }
}
