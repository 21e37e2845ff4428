package io.nexusd.frontend.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs of Mosquitto, and MQTT.js in a browser, with publisher and subscriber on different nodes. */
@LongRun
@ExtendWith(ShowLogs.class)
class MqttClientsIT {
    private static final int PAGE_PORT = FreePort.tcp();

    private static String page(int port) {
        return """
            <script src="mqtt.js"></script>
            <script>
            for (const protocolVersion of [4, 5]) {
              const client = mqtt.connect('ws://127.0.0.1:%d/mqtt', { protocolVersion });
              client.on('message', (topic, payload) => client.publish('page/out', protocolVersion + ':' + payload.length, { qos: 2 }));
              client.subscribe('page/in', { qos: 2 }, () => client.publish('page/out', 'ready', { qos: 1 }));
            }
            </script>
            """.formatted(port);
    }

    private static MqttMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new MqttMesh(
                "mqtt-clients",
                node -> node.environment("NEXUSD_APP_HTTP_CORS_ORIGINS", "http://127.0.0.1:" + PAGE_PORT));
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    private static List<String> mosquitto(String program, int node, String options) {
        return List.of(("mosquitto_" + program + " -h 127.0.0.1 -p " + mesh.port(node) + " " + options).split(" "));
    }

    @ParameterizedTest
    @CsvSource({"311,0", "311,1", "311,2", "5,0", "5,1", "5,2"})
    void shouldServeTheProgramsOfMosquitto(String version, int qos) {
        Needs.MOSQUITTO.require();
        String options = "-V " + version + " -q " + qos + " -t lines/" + version + "/" + qos;
        ShellCommand.output(mosquitto("pub", 1, options + " -r -m kept"));
        try (Program subscriber = new Program(mosquitto("sub", 0, options + " -C 101"))) {
            subscriber.awaitLines("kept", 1);
            String lines = IntStream.range(0, 100).mapToObj(i -> i + "\n").collect(Collectors.joining());
            ShellCommand.runWithInput(lines, mosquitto("pub", 1, options + " -l"));
            assertThat(subscriber.awaitSuccess()).isEqualTo("kept\n" + lines);
        }
    }

    @Test
    @Tag("browser")
    void shouldServeMqttJsInChromium() throws IOException {
        Needs.NODE.require();
        Needs.CHROMIUM.require();
        Path work = Files.createDirectories(Path.of("target", "mqtt-js").toAbsolutePath());
        ShellCommand.run(
                "npm",
                "install",
                "--prefix",
                work.toString(),
                "--prefer-offline",
                "--no-audit",
                "--no-fund",
                "--ignore-scripts",
                "mqtt@5");
        Path profile = Files.createTempDirectory(work, "profile");
        byte[] library = Files.readAllBytes(work.resolve("node_modules/mqtt/dist/mqtt.min.js"));
        HttpServer pages = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), PAGE_PORT), 0);
        pages.createContext("/", exchange -> {
            boolean isLibrary = exchange.getRequestURI().getPath().endsWith(".js");
            exchange.getResponseHeaders()
                    .add("Content-Type", (isLibrary ? "text/javascript" : "text/html") + "; charset=utf-8");
            exchange.sendResponseHeaders(200, 0);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(isLibrary ? library : page(mesh.port(0)).getBytes(UTF_8));
            }
        });
        pages.start();
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "http://127.0.0.1:" + PAGE_PORT + "/"));
        if (System.getProperty("user.name").equals("root")) {
            command.add("--no-sandbox");
        }
        try (Device device =
                        new Device("beside-the-page", mesh.port(1)).connect().subscribe("page/out", 2);
                Program browser = new Program(command)) {
            assertThat(device.take(2)).as(browser::output).containsOnly("ready");
            device.publish("page/in", "x".repeat(300_000), 2);
            assertThat(device.take(2)).containsExactlyInAnyOrder("4:300000", "5:300000");
        } finally {
            pages.stop(0);
        }
    }

    @Test
    void shouldRefuseThePagesOfOtherOrigins() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), mesh.port(0))) {
            socket.getOutputStream()
                    .write("GET /mqtt HTTP/1.1\r\nOrigin: https://other.example\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains("403", "https://other.example", "app.http.cors-origins");
        }
    }
}
