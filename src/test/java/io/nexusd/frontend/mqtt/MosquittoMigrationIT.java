package io.nexusd.frontend.mqtt;

import static io.nexusd.frontend.mqtt.RawClient.connect3;
import static io.nexusd.frontend.mqtt.RawClient.connected;
import static io.nexusd.frontend.mqtt.RawClient.packet;
import static io.nexusd.frontend.mqtt.RawClient.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an installation brings from Mosquitto: bridges, its password file, old devices and health checks. */
@ExtendWith(ShowLogs.class)
@LongRun
class MosquittoMigrationIT {
    private static final int PORT = FreePort.tcp();
    private static final String RULES = """
            rules:
              - {who: [anonymous], allow: [publish, retain, subscribe], topics: ["open/#", "%$SYS/#"]}
              - {who: [anonymous], allow: [admin]}
              - {who: ["*"], allow: [publish, retain, subscribe], topics: ["open/#", "users/{principal}/#"]}
            """;

    @TempDir
    static Path dir;

    private static LiveFile config;
    private static TestDaemon daemon;

    @BeforeAll
    static void start() throws IOException {
        config = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), FreePort.tcp(), FreePort.tcp())
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", PORT)
                .set("app.max-subscriptions", 2)
                .set("auth.passwords", Files.createFile(dir.resolve("passwd")))
                .set(
                        "auth.tokens",
                        Files.writeString(dir.resolve("tokens"), "app: [" + TokenFile.hash("nxd_app") + "]\n"))
                .set("acl.file", Files.writeString(dir.resolve("acl.yaml"), RULES))
                .write();
        daemon = config.startDaemon("mosquitto-migration");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @BeforeEach
    void requireMosquitto() {
        Needs.MOSQUITTO.require();
        Needs.MOSQUITTO_BROKER.require();
    }

    private static List<String> mosquitto(String program, String options) {
        return List.of(("mosquitto_" + program + " -h 127.0.0.1 -p " + PORT + " " + options).split(" "));
    }

    private static String login(String id, boolean isClean, String user, String password) {
        return packet(
                0x10, text("MQTT") + (isClean ? "04c20000" : "04c00000") + text(id) + text(user) + text(password));
    }

    private static String answerTo(String connect) throws IOException {
        try (RawClient client = new RawClient(PORT)) {
            return client.send(connect).read();
        }
    }

    private static void addUser(String user, String hash) {
        ShellCommand.run(
                "mosquitto_passwd", "-H", hash, "-b", dir.resolve("passwd").toString(), user, "of-" + user);
        await().atMost(LoopbackMesh.LIMIT)
                .until(() -> answerTo(login("", true, user, "of-" + user)).equals("200000"));
    }

    private static void set(String key, Object value) {
        config.set(key, value).write();
        LiveFile.awaitInForce(daemon, key, value);
    }

    @ParameterizedTest
    @CsvSource({"mqttv311, ''", "mqttv31, ''", "mqttv50, ''", "mqttv311, edge"})
    void shouldServeABridgeWithoutLoops(String version, String user) throws IOException {
        int port = FreePort.tcp();
        String id = version + user;
        String topic = "open/" + id + "/";
        if (!user.isEmpty()) {
            // This user has no right to report the state of its bridge.
            addUser(user, "sha512-pbkdf2");
        }
        Path conf = Files.writeString(
                dir.resolve(id + ".conf"),
                String.join(
                        "\n",
                        "listener " + port + " 127.0.0.1",
                        "allow_anonymous true",
                        "connection up",
                        "address 127.0.0.1:" + PORT,
                        "remote_clientid " + id,
                        "bridge_protocol_version " + version,
                        user.isEmpty() ? "" : "remote_username " + user + "\nremote_password of-" + user,
                        "topic " + topic + "# both 1\n"));
        String program = Files.exists(Path.of("/usr/sbin/mosquitto")) ? "/usr/sbin/mosquitto" : "mosquitto";
        try (Device center = new Device("", PORT).connect().subscribe(topic + "#", 1);
                Device state = new Device("", PORT).connect().subscribe("$SYS/broker/connection/" + id + "/state", 1);
                Device edge = new Device("edge", port)) {
            center.client
                    .publishWith()
                    .topic(topic + "kept")
                    .payload(new byte[] {'k'})
                    .retain(true)
                    .send();
            assertThat(center.take(1)).containsExactly("k");
            try (Program broker = new Program(List.of(program, "-c", conf.toString()))) {
                await().atMost(LoopbackMesh.LIMIT).ignoreExceptions().untilAsserted(edge::connect);
                assertThat(edge.subscribe(topic + "#", 1).take(1))
                        .as(broker::output)
                        .containsExactly("k");
                edge.publish(topic + "up", "up", 1);
                assertThat(center.take(1)).containsExactly("up");
                center.publish(topic + "down", "down", 1);
                assertThat(edge.take(2)).containsExactly("up", "down");
                edge.publish(topic + "up", "last", 1);
                assertThat(center.take(2)).containsExactly("down", "last");
                edge.client.disconnect();
                broker.signal("KILL");
            }
            if (user.isEmpty()) {
                assertThat(state.take(2)).containsExactly("1", "0");
            } else {
                assertThat(state.waiting()).isEmpty();
            }
        }
    }

    @Test
    void shouldServeVersion31() throws IOException {
        String id = "an-id-of-more-than-23-characters";
        ShellCommand.output(mosquitto("pub", "-V 31 -q 2 -r -t open/old -m kept"));
        assertThat(ShellCommand.output(mosquitto("sub", "-V 31 -q 2 -c -i " + id + " -t open/old -C 1")))
                .contains("kept");
        try (RawClient device = new RawClient(PORT)) {
            assertThat(device.send(packet(0x10, text("MQIsdp") + "03000000" + text(id)))
                            .read())
                    .as("no flag for the present session")
                    .isEqualTo("200000");
            device.send(packet(0x8a, "0009" + text("open/none") + "01"));
            await().atMost(LoopbackMesh.LIMIT).until(() -> device.read().equals("90000901"));
        }
    }

    @Test
    void shouldTakeTheUserAsThePrincipalAndFollowTheFile() throws IOException {
        addUser("alice", "sha512");
        // More than the log takes in a minute. A device without a client id must not hide the stranger.
        for (int i = 0; i < 31; i++) {
            assertThat(answerTo(login("", true, "alice", "wrong"))).isEqualTo("200004");
        }
        assertThat(answerTo(login("stranger", true, "mallory", "of-alice"))).isEqualTo("200004");
        assertThat(answerTo(login("", true, "alice", "nxd_app"))).as("a token").isEqualTo("200000");
        try (RawClient alice = connected(PORT, login("hers", true, "alice", "of-alice"))) {
            assertThat(alice.send(packet(0x82, "0001" + text("users/alice/x") + "00" + text("users/bob/x") + "00"))
                            .read())
                    .isEqualTo("9000010080");
            ShellCommand.run("mosquitto_passwd", "-D", dir.resolve("passwd").toString(), "alice");
            assertThat(alice.read()).isEmpty();
        }
        await().atMost(LoopbackMesh.LIMIT)
                .untilAsserted(() -> assertThat(daemon.logLines())
                        .anyMatch(line -> line.contains("client=stranger event=refused"))
                        .noneMatch(line -> line.contains("of-alice")));
    }

    @Test
    void shouldNotReserveAClientIdForAnonymousOrRemovedUsers() throws IOException {
        addUser("former", "sha512");
        addUser("meter", "sha512");
        assertThat(answerTo(connect3("id-1", false))).isEqualTo("200000");
        assertThat(answerTo(login("id-1", false, "meter", "of-meter"))).isEqualTo("200000");
        assertThat(answerTo(connect3("id-1", false))).isEqualTo("200005");

        assertThat(answerTo(login("id-2", false, "former", "of-former"))).isEqualTo("200000");
        assertThat(answerTo(login("id-2", false, "meter", "of-meter"))).isEqualTo("200005");
        ShellCommand.run("mosquitto_passwd", "-D", dir.resolve("passwd").toString(), "former");
        await().atMost(LoopbackMesh.LIMIT)
                .untilAsserted(() -> assertThat(answerTo(login("id-2", false, "meter", "of-meter")))
                        .as("accepted, without the session")
                        .isEqualTo("200000"));
    }

    @Test
    void shouldAnswerHealthChecks() throws IOException {
        assertThat(ShellCommand.output(mosquitto("sub", "-v -t $SYS/# -T $SYS/broker/connection/# -C 9")))
                .containsPattern("broker/version nexusd version \\d")
                .containsPattern("broker/uptime \\d+ seconds")
                .containsPattern("broker/clients/connected [1-9]")
                .containsPattern("broker/messages/received [1-9]");
        try (Device monitor = new Device("", PORT).connect().subscribe("$SYS/broker/uptime", 0)) {
            assertThat(List.of(monitor.next().isRetain(), monitor.next().isRetain()))
                    .containsExactly(true, false);
        }
    }

    @Test
    void shouldDropARefusedMessageIfConfigured() throws IOException {
        String denied = packet(0x32, text("closed") + "0001");
        try (RawClient device = connected(PORT, connect3("", true))) {
            assertThat(device.send(denied).read()).isEmpty();
        }
        set("mqtt.on-refused-publish", "drop");
        double before = daemon.metric("nexusd_mqtt_publishes_dropped_total");
        try (RawClient device = connected(PORT, connect3("", true));
                Device watcher = new Device("", PORT).connect().subscribe("open/later", 1)) {
            device.send(denied
                    + packet(0x30, text("closed"))
                    + packet(0x34, text("x".repeat(300)) + "0002")
                    + packet(0x32, text("open/later") + "000331"));
            assertThat(List.of(device.read(), device.read(), device.read()))
                    .containsExactly("400001", "500002", "400003");
            assertThat(watcher.take(1)).containsExactly("1");
        }
        assertThat(daemon.metric("nexusd_mqtt_publishes_dropped_total")).isEqualTo(before + 3);
    }

    @Test
    void shouldLeaveRoomForOtherSubscribersAndShortenExistingSessions() throws IOException {
        for (int i = 0; i < 5; i++) {
            try (RawClient device = connected(PORT, connect3("abandoned-" + i, false))) {
                assertThat(device.send(packet(0x82, "0001" + text("open/cmd") + "01"))
                                .read())
                        .isEqualTo("90000101");
            }
        }
        ShellCommand.output(mosquitto("pub", "-q 1 -r -t open/grpc -m kept"));
        assertThat(CliRun.start("127.0.0.1", daemon.appPort(), "", "SUB", "open/grpc", "--retained", "--count", "1")
                        .ends(0)
                        .text())
                .contains("kept");
        assertThat(daemon.metric("nexusd_mqtt_sessions")).isGreaterThanOrEqualTo(5);
        set("mqtt.max-session-expiry-s", 1);
        await().atMost(LoopbackMesh.LIMIT).until(() -> daemon.metric("nexusd_mqtt_sessions") == 0);
        assertThat(daemon.metric("nexusd_mqtt_connections")).isZero();
        set("mqtt.max-session-expiry-s", 600);
    }
}
