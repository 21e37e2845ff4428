package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that break the rules of HTTP, or do not read. They are refused with a reason and closed, and gRPC calls on the port go on. */
@ExtendWith(ShowLogs.class)
@LongRun
class HostileHttpIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static TestDaemon daemon;
    private static ForeignSubscription undisturbed;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("hostile-http")
                .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT", "5")
                .environment("NEXUSD_CONNECTIONS_REQUEST_TIMEOUT_MS", "1000")
                .environment("NEXUSD_CONNECTIONS_KEEPALIVE_INTERVAL_MS", "500")
                .environment("NEXUSD_CONNECTIONS_KEEPALIVE_TIMEOUT_MS", "1500")
                .start()
                .awaitReady();
        undisturbed = daemon.client().subscribe("undisturbed");
    }

    @AfterAll
    static void stop() {
        daemon.client().publish("undisturbed", "1");
        assertThat(undisturbed.awaitMessages(1).payloads()).containsExactly("1");
        undisturbed.close();
        daemon.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), daemon.appPort());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    /** Sends text and returns everything that comes until the daemon closes the connection. */
    private String answer(String text) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Two proxies could see two different requests in each of these.
                "POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nContent-Length: 4\r\n\r\nabcd",
                "POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nContent-Length: +3\r\n\r\nabc",
                "POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: xchunked\r\n\r\nabc",
                "POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
                "POST /v1/publish/a HTTP/1.1\nHost: a\nContent-Length: 1\n\na",
                "GET /v1/topics HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n",
                "GET /v1/topics\r\n\r\n",
                "GET /v1/topics HTTP/1.1\r\nHost: a\r\nX: a\0b\r\n\r\n",
            })
    void shouldRefuseAmbiguousRequestsAndClose(String request) throws IOException {
        assertThat(answer(request + "GET /v1/smuggled HTTP/1.1\r\nHost: a\r\n\r\n"))
                .matches("(?s)HTTP/1\\.[01] 400 .*")
                .contains("application/problem+json")
                .doesNotContain("smuggled");
    }

    /** A page whose name was changed to 127.0.0.1 may send any header to its own site. */
    @ParameterizedTest
    @ValueSource(strings = {"", "Authorization: Bearer x\r\n"})
    void shouldRefuseWebPagesThatPretendToBeTheNode(String header) throws IOException {
        assertThat(answer("POST /v1/publish/a HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n" + header
                        + "Content-Length: 0\r\n\r\n"))
                .startsWith("HTTP/1.1 403 ")
                .contains("'evil.example' may be the name of a web page");
    }

    @Test
    void shouldRefuseHugeHeadersAndRequestLines() throws IOException {
        assertThat(answer("GET /v1/topics HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(300_000) + "\r\n\r\n"))
                .matches("(?s)HTTP/1\\.[01] 431 .*")
                .contains("application/problem+json");
        assertThat(answer("GET /" + "x".repeat(70_000) + " HTTP/1.1\r\nHost: a\r\n\r\n"))
                .matches("(?s)HTTP/1\\.[01] 414 .*")
                .contains("application/problem+json");
    }

    @Test
    void shouldEndHalfRequests() throws IOException {
        assertThat(answer("POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\n\r\nabc"))
                .startsWith("HTTP/1.1 408 ")
                .contains("connections.request-timeout-ms");
        assertThat(answer("POST /v1/publish/a HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999999\r\n\r\nabc"))
                .startsWith("HTTP/1.1 413 ")
                .contains("app.max-payload-bytes");
    }

    /** A client that used the connection again would lose its next request. */
    @Test
    void shouldSayThatItClosesAConnectionWhoseRequestIsUnfinished() throws IOException {
        assertThat(answer("GET /v1/topics HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .containsIgnoringCase("connection: close");
        String complete = "GET /v1/topics HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx";
        assertThat(answer(complete + complete.replace("Host: a", "Host: a\r\nConnection: close")))
                .containsPattern("(?s)HTTP/1.1 200 .*HTTP/1.1 200 ");
    }

    @Test
    void shouldTellAStreamThatWasNotReadHowMuchItHasLost() throws Exception {
        // The short keepalive of the other tests would end a stream that is not read.
        try (TestDaemon patient = TestDaemon.onLoopback("unread-http")
                        .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT", "5")
                        .start()
                        .awaitReady();
                Socket sleeper = new Socket(InetAddress.getLoopbackAddress(), patient.appPort())) {
            sleeper.setSoTimeout((int) LIMIT.toMillis());
            sleeper.getOutputStream()
                    .write("GET /v1/subscribe?filter=much HTTP/1.1\r\nHost: a\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            InputStream input = sleeper.getInputStream();
            assertThat(input.read()).isEqualTo('H');
            await().atMost(LIMIT).until(() -> patient.client().topics().containsKey("much"));
            // More than the queue and the buffers of both sockets hold.
            String payload = "x".repeat(1_000_000);
            for (int i = 0; i < 40; i++) {
                patient.client().publish("much", payload);
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
            String line = lines.readLine();
            while (!line.equals("event: backpressure_warning")) {
                line = lines.readLine();
            }
            assertThat(lines.readLine()).contains("\"messages_dropped\":");
        }
    }

    @Test
    void shouldCloseWebSocketsThatNeverReadAndThoseWithoutMask() throws Exception {
        String handshake = "GET /v1/ws HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
        try (Socket unmasked = connect()) {
            unmasked.getOutputStream().write(handshake.getBytes(StandardCharsets.US_ASCII));
            assertThat(unmasked.getInputStream().read()).isEqualTo('H');
            unmasked.getOutputStream().write(new byte[] {(byte) 0x81, 2, '{', '}'});
            unmasked.getInputStream().readAllBytes();
        }
        try (Socket flooder = new Socket()) {
            flooder.setReceiveBufferSize(4096);
            flooder.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), daemon.appPort()));
            flooder.getOutputStream().write(handshake.getBytes(StandardCharsets.US_ASCII));
            byte[] pings = new byte[131 * 1000];
            for (int i = 0; i < pings.length; i += 131) {
                pings[i] = (byte) 0x89;
                pings[i + 1] = (byte) 0xFD;
            }
            await().atMost(LIMIT).until(() -> {
                try {
                    flooder.getOutputStream().write(pings);
                    return false;
                } catch (IOException e) {
                    return true;
                }
            });
        }
    }
}
