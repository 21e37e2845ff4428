package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon and a bridge behind nginx, with the configuration of docs/clients/http.md. */
@LongRun
class ProxyIT {
    private final int port = FreePort.tcp();

    @TempDir
    Path directory;

    @Test
    void shouldServePermittedNamesOnlyAndKeepWebSocketsOpen() throws Exception {
        Needs.NGINX.require();
        try (TestDaemon daemon = TestDaemon.onLoopback("proxied")
                        .environment("NEXUSD_APP_HTTP_CORS_ORIGINS", "http://app.example:" + port)
                        .environment("NEXUSD_APP_HTTP_HOST_NAMES", "API.example")
                        .environment("NEXUSD_ADMIN_HOST_NAMES", "admin.example")
                        .start()
                        .awaitReady();
                TestDaemon bridge = new TestBridge(directory, "one", daemon, "default")
                        .configure("admin.host-names: admin.example")
                        .start()
                        .awaitReady()) {
            Process nginx = startNginx(daemon, bridge);
            try {
                await().atMost(Duration.ofMinutes(1))
                        .ignoreExceptions()
                        .until(() -> get("localhost", "/livez", "").contains("200 OK"));
                assertThat(get("app.example", "/v1/subscribe?filter=a", "")).contains("200 OK", "subscription_info");
                assertThat(get("api.example", "/v1/topics", "")).contains("200 OK");
                assertThat(get("other.example", "/v1/subscribe?filter=a", "")).contains(" 403 ", "app.http.host-names");
                for (String view : List.of("/varz", "/bridge/varz")) {
                    assertThat(get("admin.example", view, "")).contains("200 OK");
                    assertThat(get("other.example", view, "")).contains(" 421 ", "admin.host-names");
                }
                assertThat(get("admin.example", "/api/v1/node", "Origin: http://admin.example:" + port + "\r\n"))
                        .contains("200 OK");
                assertThat(get("admin.example", "/api/v1/node", "Origin: http://other.example:" + port + "\r\n"))
                        .contains(" 403 ");
                try (RawWebSocket idle = new RawWebSocket(port, "app.example")) {
                    assertThat(idle.awaitFrame(RawWebSocket.PING).remaining())
                            .as("a ping before nginx closes the connection")
                            .isZero();
                }
            } finally {
                nginx.destroyForcibly().waitFor();
            }
        }
    }

    private Process startNginx(TestDaemon daemon, TestDaemon bridge) throws IOException {
        String documented = Files.readString(Path.of("docs/clients/http.md"))
                .replaceFirst("(?s).*```nginx(.*?)```.*", "$1")
                .replace("5672", String.valueOf(daemon.appPort()));
        Path file = Files.writeString(directory.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                  server {
                    listen 127.0.0.1:%d;
                    proxy_set_header Host $host;
                    %s
                    location / { proxy_pass http://%s; }
                    location /bridge/ { proxy_pass http://%s/; }
                  }
                }
                """.formatted(
                        port, documented, daemon.adminAddress(), bridge.adminAddress()));
        return new ProcessBuilder("nginx", "-p", directory.toString(), "-c", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(TestDaemon.logDirectory().resolve("nginx.log").toFile())
                .start();
    }

    /** Returns a response, up to the data of its first event. */
    private String get(String host, String path, String headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\nHost: " + host + ":" + port + "\r\n" + headers + "\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile(line -> !line.startsWith("data:"))
                    .collect(Collectors.joining("\n"));
        }
    }
}
