package io.nexusd.frontend.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The identities and rules of the other protocols on the MQTT port, and changes of its configuration. */
@LongRun
@ExtendWith(ShowLogs.class)
class MqttSecurityIT {
    private static final String RULES = """
            rules:
              - {who: ["*"], allow: [publish, subscribe], topics: ["devices/{principal}/#", "public/#"]}
            """;
    private static final List<String> PRINCIPALS = List.of("alice", "bob", "carol", "dave");

    @TempDir
    static Path dir;

    private static TestCertificates files;
    private static LiveFile config;
    private static TestDaemon daemon;
    private static int port = FreePort.tcp();

    @BeforeAll
    static void start() {
        files = new TestCertificates(dir).node("node").app("sensor");
        int app = FreePort.tcp();
        int admin = FreePort.tcp();
        config = LiveFile.alone(dir.resolve("nexusd.yaml"), app, admin, FreePort.tcp())
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", port)
                .set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .set("app.tls.mode", "optional")
                .set("app.tls.client-ca", files.authorities())
                .set("auth.required", true)
                .set("auth.tokens", writeTokens(PRINCIPALS))
                .set("acl.file", files.write("acl.yaml", RULES))
                .write();
        daemon = config.startDaemon("mqtt-security");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    private static Path writeTokens(List<String> principals) {
        return files.write(
                "tokens.yaml",
                principals.stream()
                        .map(name -> name + ": [" + TokenFile.hash("nxd_" + name) + "]\n")
                        .collect(Collectors.joining()));
    }

    private static Device as(String principal, String id) {
        return new Device(
                id,
                port,
                builder -> builder.simpleAuth()
                        .username("any")
                        .password(("nxd_" + principal).getBytes(UTF_8))
                        .applySimpleAuth());
    }

    private static void assertRefused(Runnable connect, Reason reason) {
        assertThatThrownBy(connect::run)
                .isInstanceOfSatisfying(
                        Mqtt5ConnAckException.class,
                        refused -> assertThat(
                                        refused.getMqttMessage().getReasonCode().getCode())
                                .isEqualTo(reason.code));
    }

    @Test
    void shouldRefuseAMissingOrWrongToken() throws IOException {
        assertRefused(new Device("nobody", port)::connect, Reason.NOT_AUTHORIZED);
        assertRefused(as("mallory", "guess")::connect, Reason.BAD_PASSWORD);
        try (RawClient older = new RawClient(port)) {
            assertThat(older.send(RawClient.connect3("older", true)).read()).isEqualTo("200005");
        }
        assertThat(daemon.awaitLogged("unauthenticated")).noneMatch(line -> line.contains("nxd_"));
    }

    @Test
    void shouldApplyTheRulesToMessagesFiltersWillsAndResponseTopics() {
        try (Device alice = as("alice", "rules").connect().subscribe("devices/alice/#", 1)) {
            assertThatThrownBy(() -> alice.subscribe("devices/bob/#", 1)).hasMessageContaining("Error Codes");
            assertThatThrownBy(() -> alice.publish("devices/bob/x", "", 1)).hasMessageContaining("Error Code");
            assertThatThrownBy(() -> alice.client
                            .publishWith()
                            .topic("public/ask")
                            .responseTopic("devices/bob/x")
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .send())
                    .hasMessageContaining("Error Code");
            alice.publish("devices/alice/x", "mine", 1);
            assertThat(alice.take(1)).containsExactly("mine");
            alice.publish("devices/bob/x", "", 0);
            alice.awaitDisconnect(Reason.NOT_AUTHORIZED);
            assertRefused(
                    () -> alice.client
                            .connectWith()
                            .willPublish()
                            .topic("devices/bob/x")
                            .applyWillPublish()
                            .send(),
                    Reason.NOT_AUTHORIZED);
        }
        daemon.awaitLogged("denied action=publish principal=alice");
    }

    @Test
    void shouldKeepASessionFromOtherPrincipals() {
        try (Device alice = as("alice", "hers")) {
            alice.resume();
            assertRefused(as("bob", "hers")::connect, Reason.NOT_AUTHORIZED);
            assertThat(alice.disconnects).isEmpty();
            alice.client.disconnect();
            assertRefused(as("bob", "hers")::resume, Reason.NOT_AUTHORIZED);
            assertThat(alice.resume()).isTrue();
        }
    }

    @Test
    void shouldDisconnectWhenATokenOrARightIsTakenAway() {
        try (Device carol = as("carol", "revoked").connect();
                Device dave = as("dave", "narrowed")) {
            dave.resume();
            dave.subscribe("public/news", 1);
            writeTokens(List.of("alice", "bob", "dave"));
            carol.awaitDisconnect(Reason.NOT_AUTHORIZED);
            assertThat(dave.disconnects).isEmpty();
            files.write("acl.yaml", RULES + "  - {who: [dave], deny: [subscribe], topics: [\"public/#\"]}\n");
            dave.awaitDisconnect(Reason.NOT_AUTHORIZED);
            assertThat(dave.resume()).isFalse();
        }
    }

    @Test
    void shouldKnowAClientByItsCertificateAndRequireTls() {
        Needs.MOSQUITTO.require();
        try (Device plain = as("alice", "plain").connect().subscribe("public/tls", 1)) {
            assertThat(publishWithCertificate("devices/alice/x").output()).containsIgnoringCase("not authorized");
            assertThat(publishWithCertificate("public/tls").exitCode()).isZero();
            assertThat(plain.take(1)).containsExactly("sealed");
            config.set("app.tls.mode", "required").write();
            plain.awaitDisconnect(Reason.NOT_AUTHORIZED);
            assertRefused(plain::connect, Reason.NOT_AUTHORIZED);
        } finally {
            config.set("app.tls.mode", "optional").write();
            await().atMost(LoopbackMesh.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> as("bob", "").connect().close());
        }
    }

    private static ShellCommand.Outcome publishWithCertificate(String topic) {
        return ShellCommand.attempt(
                "",
                List.of(
                        "mosquitto_pub",
                        "-V",
                        "5",
                        "-h",
                        "localhost",
                        "-p",
                        String.valueOf(port),
                        "-q",
                        "1",
                        "-t",
                        topic,
                        "-m",
                        "sealed",
                        "--cafile",
                        files.authorities().toString(),
                        "--cert",
                        files.certificate("sensor").toString(),
                        "--key",
                        files.key("sensor").toString()));
    }

    @Test
    void shouldMoveAndCloseThePortWhileRunning() {
        try (Device device = as("alice", "stays").connect().subscribe("public/moved", 1)) {
            port = FreePort.tcp();
            config.set("mqtt.port", port).write();
            await().atMost(LoopbackMesh.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> as("bob", "").connect().close());
            try (Device publisher = as("bob", "").connect()) {
                publisher.publish("public/moved", "still here", 1);
            }
            assertThat(device.take(1)).containsExactly("still here");
            config.set("mqtt.port", 0).write();
            device.awaitDisconnect(Reason.SHUTTING_DOWN);
        } finally {
            config.set("mqtt.port", port).write();
            await().atMost(LoopbackMesh.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> as("bob", "").connect().close());
        }
    }
}
