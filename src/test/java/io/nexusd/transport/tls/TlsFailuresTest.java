package io.nexusd.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.TestCertificates;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TlsFailuresTest {
    private static final int MAX_HELLO_BYTES = 64 * 1024;

    /** The ways in which a server without TLS reacts to a TLS handshake. */
    private enum Reaction {
        CLOSE,
        RESET,
        ANSWER
    }

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path dir;

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @EnumSource(Reaction.class)
    void shouldRecognizeAServerWithoutTls(Reaction reaction) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<?> connection = connect(server.getLocalPort());
            try (Socket socket = server.accept()) {
                socket.getInputStream().read(new byte[MAX_HELLO_BYTES]);
                if (reaction == Reaction.RESET) {
                    socket.setSoLinger(true, 0);
                } else if (reaction == Reaction.ANSWER) {
                    socket.getOutputStream()
                            .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
            await().until(connection::isComplete);
            assertThat(TlsFailures.isPlainAnswer(connection.cause())).isTrue();
            assertThat(TlsFailures.text(connection.cause())).isNotEqualTo("null");
        }
    }

    @Test
    void shouldNotTakeAnUnknownCertificateForAServerWithoutTls() throws Exception {
        TestCertificates certificates = new TestCertificates(dir).node("n");
        HttpServer server = vertx.createHttpServer(new HttpServerOptions()
                        .setSsl(true)
                        .setUseAlpn(true)
                        .setKeyCertOptions(new PemKeyCertOptions()
                                .addCertPath(certificates.certificate("n").toString())
                                .addKeyPath(certificates.key("n").toString())))
                .requestHandler(request -> request.response().end())
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        Future<?> connection = connect(server.actualPort());
        await().until(connection::isComplete);
        assertThat(connection.failed()).isTrue();
        assertThat(TlsFailures.isPlainAnswer(connection.cause())).isFalse();
        assertThat(TlsFailures.text(connection.cause())).contains("certification path");
    }

    private Future<?> connect(int port) {
        HttpClientOptions options = new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setSsl(true)
                .setUseAlpn(true);
        return vertx.createHttpClient(options)
                .connect(new HttpConnectOptions().setHost("127.0.0.1").setPort(port));
    }
}
