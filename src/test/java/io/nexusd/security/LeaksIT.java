package io.nexusd.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.cli.command.Commands;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/** What must hold for every port, stream and command. They are taken from their registries, so a new one is tested too. */
@ExtendWith(ShowLogs.class)
@LongRun
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeaksIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SECRET = "OPENSESAME";
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
    private static final String MQTT_CONNECT = "\20\15\0\4MQTT\4\2\0\0\0\1c";
    private static final String REVERSE = Character.toString(0x202e);
    private static final String RED = "\33[31m" + Character.toString(0x9b) + REVERSE;
    private static final String TOPIC = "leaks/" + REVERSE;

    /** The arguments of the commands that need some. All others run without. */
    private static final Map<String, List<String>> ARGUMENTS = Map.ofEntries(
            Map.entry("CALL", List.of("GetRetained", "{\"max_payload_bytes\": 100}")),
            Map.entry("CLIENT INFO", List.of("sub-")),
            Map.entry("DEBUG OBJECT", List.of(TOPIC)),
            Map.entry("DEBUG SLEEP", List.of("1")),
            Map.entry("DURABLES DELETE", List.of(RED)),
            Map.entry("EXPLAIN", List.of(TOPIC)),
            Map.entry("GROUPS DELETE", List.of(RED)),
            Map.entry("GROUPS PURGE", List.of(RED)),
            Map.entry("GROUPS PAUSE", List.of(RED)),
            Map.entry("GROUPS RESUME", List.of(RED)),
            Map.entry("JOBS LIST", List.of("workers")),
            Map.entry("JOBS ERRORS", List.of("workers")),
            Map.entry("JOBS SHOW", List.of("workers", RED)),
            Map.entry("JOBS WAIT", List.of(RED)),
            Map.entry("JOBS CANCEL", List.of(RED)),
            Map.entry("JOBS RETRY", List.of("workers", RED)),
            Map.entry("JOBS DELETE", List.of("workers", RED)),
            Map.entry("JOBS MOVE", List.of("workers", RED)),
            Map.entry("JOBS REPUBLISH", List.of(RED, RED)),
            Map.entry("GET", List.of(TOPIC)),
            Map.entry("LIST", List.of("#")),
            Map.entry("WATCH", List.of("#", "--count", "1")),
            Map.entry("ANNOUNCE", List.of(TOPIC + "/present", RED, "--timeout", "300")),
            Map.entry("MONITOR", List.of("--count", "1")),
            Map.entry(
                    "WORK", List.of(TOPIC, "--group", "programs", "--count", "1", "--", "sh", "-c", "cat >&2; exit 1")),
            Map.entry("MQTT END", List.of(RED)),
            Map.entry("PUBLISH", List.of(TOPIC, RED)),
            Map.entry("PUBSUB NUMSUB", List.of(TOPIC)),
            Map.entry("REPLY", List.of("--count", "1", TOPIC, "--", "echo", RED)),
            Map.entry("REQUEST", List.of(TOPIC, RED, "--timeout", "100")),
            Map.entry("RETIRE", List.of(RED)),
            Map.entry("SUBSCRIBE", List.of("#", "--retained", "--count", "1")),
            Map.entry("TOP", List.of("--count", "2", "--interval", "100")));

    /** It listens to the multicast group of the machine, and shows nothing of messages. */
    private static final Set<String> NOT_RUN = Set.of("DISCOVER");

    private static final Map<ListenerRole, Integer> PORTS = new EnumMap<>(ListenerRole.class);

    @TempDir
    static Path dir;

    private static LiveFile config;
    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        TestCertificates files = new TestCertificates(dir).node("node");
        Stream.of(ListenerRole.values()).forEach(role -> PORTS.put(role, FreePort.tcp()));
        config = LiveFile.alone(
                        dir.resolve("nexusd.yaml"),
                        PORTS.get(ListenerRole.APP),
                        PORTS.get(ListenerRole.ADMIN),
                        PORTS.get(ListenerRole.MESH))
                .set("mqtt.port", PORTS.get(ListenerRole.MQTT))
                .set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .set("tls.ca", files.authorities())
                .set("connections.request-timeout-ms", 600_000)
                .set("log.level", "TRACE");
        daemon = withTls("optional").write().startDaemon("leaks");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    @Order(1)
    void shouldLogNoTokenOfAnInvalidRequestOnAnyPort() throws IOException {
        for (ListenerRole role : ListenerRole.values()) {
            for (String end : List.of("\r", "\32", "\0")) {
                try (Socket socket = send(role, request("GET /", "Authorization: Bearer " + SECRET + end + "\r\n"))) {
                    assertThat(rest(socket)).as(role.name()).doesNotContain(SECRET);
                }
            }
            try (Socket socket = send(role, "GET / " + SECRET + "\r\n\r\n")) {
                rest(socket);
            }
        }
        config.set("log.level", "DEBUG").rename();
        await().atMost(LIMIT)
                .until(() ->
                        !LiveFile.logged(daemon, "log.level", "TRACE", "DEBUG").isEmpty());
        assertThat(daemon.logLines())
                .anyMatch(line -> line.contains("IllegalArgumentException (message hidden)"))
                .noneMatch(line -> line.contains(SECRET));
    }

    @Test
    @Order(2)
    void shouldWriteNoEscapeSequenceOfAMessageInAnyCommand() {
        PublishRequest message = PublishRequest.newBuilder()
                .setTopic(TOPIC)
                .setPayload(ByteString.copyFromUtf8(RED))
                .setContentType(RED)
                .setCorrelationId(RED)
                .putHeaders("name" + RED, RED)
                .putHeaders("reply-to", TOPIC + "/reply")
                .setRetain(true)
                .build();
        List<String> commands = commands("", Commands.ALL)
                .filter(name -> !NOT_RUN.contains(name))
                .toList();
        assertThat(commands).containsAll(ARGUMENTS.keySet());
        try (ForeignSubscription worker = daemon.client()
                .subscribe(SubscribeRequest.newBuilder()
                        .addTopics(TOPIC)
                        .setGroup("workers")
                        .setAckMode(AckMode.ACK_EXPLICIT)
                        .build())) {
            daemon.client().publish(message);
            worker.awaitMessages(1);
            for (String command : commands) {
                assertSafe(command, List.of(), message);
                assertSafe(command, List.of("--json"), message);
            }
        }
    }

    private static void assertSafe(String command, List<String> options, PublishRequest message) {
        List<String> words = new ArrayList<>(options);
        words.addAll(List.of(command.split(" ")));
        words.addAll(ARGUMENTS.getOrDefault(command, List.of()));
        CliRun run = CliRun.start("127.0.0.1", daemon.appPort(), "", words.toArray(String[]::new));
        await(command + "; add its ARGUMENTS")
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    daemon.client().publish(message);
                    return !run.isRunning();
                });
        assertThat(run.err()).as("%s; add its ARGUMENTS", command).doesNotContain("Missing required");
        assertThat(run.text() + run.err()).as(command).doesNotContainPattern("[\\p{Cc}\\p{Cf}&&[^\\n]]");
    }

    private static Stream<String> commands(String prefix, List<Class<?>> types) {
        return types.stream().flatMap(type -> {
            Command command = type.getAnnotation(Command.class);
            String name = prefix + command.name();
            return command.subcommands().length == 0
                    ? Stream.of(name)
                    : commands(name + " ", List.of(command.subcommands()));
        });
    }

    @Test
    @Order(3)
    void shouldEndPlaintextOnEveryPortAndStreamWhenTlsBecomesRequired() throws IOException {
        List<Socket> open = new ArrayList<>();
        for (ListenerRole role : ListenerRole.values()) {
            List<String> openings =
                    switch (role) {
                        case MESH -> List.of(PREFACE);
                        case APP -> List.of(PREFACE, request("GET /v1/subscribe?filter=a", ""));
                        case MQTT -> List.of(MQTT_CONNECT);
                        case ADMIN -> adminStreams();
                    };
            for (String opening : openings) {
                Socket socket = send(role, opening);
                assertThat(socket.getInputStream().read()).as(opening).isNotNegative();
                open.add(socket);
            }
        }
        withTls("required").rename();
        for (Socket socket : open) {
            try (socket) {
                String rest = rest(socket);
                if (socket.getPort() == PORTS.get(ListenerRole.ADMIN)) {
                    assertThat(rest).contains("200 OK", "event: end", "requires TLS");
                }
            }
        }
    }

    /** The API lists its paths in the answer for an unknown one. Streams support GET, but not HEAD. */
    private static List<String> adminStreams() throws IOException {
        String detail = new JsonObject(daemon.body("/api/v1/unknown")).getString("detail");
        List<String> streams = new ArrayList<>();
        for (String path : detail.substring(detail.indexOf('/')).split(", ", -1)) {
            try (Socket socket = send(ListenerRole.ADMIN, request("HEAD " + path, ""))) {
                String head = rest(socket).toLowerCase(Locale.ROOT);
                if (head.contains(" 405 ") && head.matches("(?s).*allow: [^\\r]*get.*")) {
                    streams.add(request("GET " + path, ""));
                }
            }
        }
        assertThat(streams).hasSizeGreaterThanOrEqualTo(2);
        return streams;
    }

    private static LiveFile withTls(String mode) {
        return config.set("mesh.tls.mode", mode).set("app.tls.mode", mode).set("admin.tls.mode", mode);
    }

    private static String request(String line, String headers) {
        return line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n";
    }

    private static Socket send(ListenerRole role, String bytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORTS.get(role));
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return socket;
    }

    /** Reads until the daemon closes the connection. */
    private static String rest(Socket socket) throws IOException {
        long endNs = System.nanoTime() + LIMIT.toNanos();
        StringBuilder text = new StringBuilder();
        byte[] bytes = new byte[8192];
        try {
            for (int count = 0; count >= 0; count = socket.getInputStream().read(bytes)) {
                text.append(new String(bytes, 0, count, ISO_8859_1));
                assertThat(endNs - System.nanoTime())
                        .as("time left for %s to end", socket)
                        .isPositive();
            }
        } catch (SocketException reset) {
            return text.toString();
        }
        return text.toString();
    }
}
