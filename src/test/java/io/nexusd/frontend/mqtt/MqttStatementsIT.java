package io.nexusd.frontend.mqtt;

import static io.nexusd.frontend.mqtt.RawClient.connect3;
import static io.nexusd.frontend.mqtt.RawClient.connect5;
import static io.nexusd.frontend.mqtt.RawClient.connected;
import static io.nexusd.frontend.mqtt.RawClient.packet;
import static io.nexusd.frontend.mqtt.RawClient.properties;
import static io.nexusd.frontend.mqtt.RawClient.resume5;
import static io.nexusd.frontend.mqtt.RawClient.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements of the specifications that the tests of Eclipse Paho leave out, in a mesh. */
@ExtendWith(ShowLogs.class)
class MqttStatementsIT {
    @TempDir
    static Path dir;

    private static TestCertificates files;
    private static MqttMesh mesh;

    @BeforeAll
    static void start() {
        files = new TestCertificates(dir).node("node");
        mesh = new MqttMesh(
                "mqtt-statements",
                node -> node.environment("NEXUSD_APP_TLS_MODE", "optional")
                        .environment(
                                "NEXUSD_TLS_CERT", files.certificate("node").toString())
                        .environment("NEXUSD_TLS_KEY", files.key("node").toString()));
    }

    @AfterAll
    static void stop() {
        try (MqttMesh ending = mesh) {
            ending.assertSound();
        }
    }

    private static RawClient client() throws IOException {
        return connected(mesh.port(0), connect5(""));
    }

    private static RawClient subscribed(RawClient client, String filter, int qos) throws IOException {
        assertThat(client.send(packet(0x82, "000100" + text(filter) + "0" + qos))
                        .read())
                .isEqualTo("900001000" + qos);
        return client;
    }

    /** Publishes with QoS 1, and returns the reason code. */
    private static String publish(int flags, String topic, String properties, String payload) throws IOException {
        try (RawClient client = client()) {
            String answer = client.send(packet(flags, text(topic) + "0001" + properties(properties) + payload))
                    .read();
            return (answer + "00").substring(6, 8);
        }
    }

    private static double undeliverable() {
        return mesh.nodes.node(0).metric("nexusd_messages_dropped_total", "undeliverable");
    }

    private static SSLSocket tls(String version, String... offered) throws IOException {
        JdkSslContext context = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(files.authorities().toFile())
                .build();
        SSLSocket socket = (SSLSocket) context.context().getSocketFactory().createSocket("127.0.0.1", mesh.port(0));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {version});
        parameters.setApplicationProtocols(offered);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    @ParameterizedTest
    @CsvSource({"h2 http/1.1, http/1.1", "mqtt, mqtt", "h2, ''"})
    void shouldSelectOnlyProtocolsThatThePortServes(String offered, String selected) throws IOException {
        try (SSLSocket socket = tls("TLSv1.3", offered.split(" "))) {
            assertThat(socket.getApplicationProtocol()).isEqualTo(selected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void shouldHandleWhatPrecedesTheEndOfAConnection(String version) throws IOException {
        try (Device watcher = new Device("", mesh.port(0)).connect().subscribe(version + "/+", 0)) {
            for (int i = 0; i < 5; i++) {
                String connect = packet(
                        0x10,
                        text("MQTT") + "04060000" + text(version + i) + text(version + "/will") + text("offline"));
                SSLSocket socket = tls(version);
                try (RawClient device = new RawClient(socket)) {
                    device.send(connect
                            + packet(0x82, "0001" + text("cmd") + "00")
                            + packet(0x30, text(version + "/reading") + "31")
                            + "e000");
                    socket.shutdownOutput();
                    assertThat(watcher.take(1)).containsExactly("1");
                }
            }
            watcher.publish(version + "/last", "last", 1);
            assertThat(watcher.take(1)).containsExactly("last");
        }
    }

    @Test
    void shouldSendNothingForWhichAReceiverMayDisconnect() throws IOException {
        double before = undeliverable();
        try (RawClient receiver = subscribed(client(), "site/#", 0)) {
            publish(0x32, "site/\uFFFF", "", "31");
            publish(0x32, "site/\uD83F\uDFFE", "", "31");
            publish(0x32, "site/ask", "08" + text("answer/\uFDD0"), "32");
            publish(0x32, "site/binary", "0101", "c0af");
            publish(0x32, "site/text", "0101", "c3a4");
            assertThat(List.of(receiver.read(), receiver.read(), receiver.read()))
                    .containsExactly(
                            "30" + text("site/ask") + "0032",
                            "30" + text("site/binary") + "00c0af",
                            "30" + text("site/text") + "020101c3a4");
        }
        assertThat(undeliverable()).isEqualTo(before + 2);
    }

    @Test
    void shouldRefuseAResponseTopicOnWhichNobodyCanAnswer() throws IOException {
        assertThat(publish(0x32, "ask", "08" + text("r/" + "x".repeat(300)), ""))
                .isEqualTo("90");
        assertThat(publish(0x32, "ask", "08" + text("$SYS/x"), "")).isEqualTo("90");
    }

    @ParameterizedTest
    @CsvSource({"big/0, 0", "big/1, 1", "$share/g/big/2, 0", "$share/g/big/3, 1"})
    @LongRun
    void shouldCountAMessageAboveTheMaximumPacketSizeAsDroppedOrFailed(String filter, int qos) throws IOException {
        double before = undeliverable();
        String topic = filter.replace("$share/g/", "");
        boolean isJob = qos > 0 && !topic.equals(filter);
        try (RawClient small = subscribed(connected(mesh.port(0), resume5(topic, "27000000c8")), filter, qos)) {
            publish(0x32, topic, "", "78".repeat(500));
            publish(0x32, topic, "", "31");
            assertThat(small.read()).hasSizeLessThan(50).endsWith("31");
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> undeliverable() == before + (isJob ? 0 : 1)
                            && (!isJob || mesh.nodes.node(0).metric("nexusd_jobs_failed", topic) == 1));
        }
    }

    @Test
    void shouldGiveAJobToTheMemberThatCanTakeIt() throws IOException {
        try (RawClient small = connected(mesh.port(0), resume5("small", "27000000c8"));
                Device large = new Device("", mesh.port(0)).connect().subscribe("$share/g/work", 1)) {
            subscribed(small, "$share/g/work", 1);
            for (int i = 0; i < 10; i++) {
                publish(0x32, "work", "", "78".repeat(500));
            }
            assertThat(large.take(10)).hasSize(10);
        }
    }

    @Test
    void shouldSendARetainedMessageAsTheFilterThatAskedForIt() throws IOException {
        publish(0x33, "kept/a", "", "72");
        try (RawClient client = client()) {
            client.send(packet(0x82, "0001020b01" + text("kept/#") + "01")
                    + packet(0x82, "0002020b02" + text("kept/a") + "00"));
            assertThat(List.of(client.read(), client.read(), client.read(), client.read()))
                    .containsExactlyInAnyOrder(
                            "9000010001",
                            "9000020000",
                            "33" + text("kept/a") + "0001020b0172",
                            "31" + text("kept/a") + "020b0272");
        }
    }

    /** MQTT-4.3.3-7 and MQTT-4.4.0-1. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "2, 1"})
    @LongRun
    void shouldRepeatAnExpiredMessageWhoseDeliveryHasBegun(int qos, int node) throws IOException {
        String topic = "expiring/" + qos + node;
        try (RawClient first = subscribed(connected(mesh.port(0), resume5(topic, "210001")), topic, qos)) {
            publish(0x34, topic, "0200000002", "31");
            assertThat(first.read()).startsWith("3" + 2 * qos + text(topic) + "0001");
            double expired = mesh.nodes.node(0).metric("nexusd_messages_dropped_total", "expired");
            publish(0x34, topic, "0200000002", "32");
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> mesh.nodes.node(0).metric("nexusd_messages_dropped_total", "expired") > expired);
            try (RawClient second = connected(mesh.port(node), resume5(topic, ""))) {
                publish(0x34, topic, "", "33");
                assertThat(second.read())
                        .startsWith(Integer.toHexString(0x38 + 2 * qos) + text(topic) + "0001")
                        .endsWith("31");
                assertThat(second.read()).endsWith("33");
            }
        }
    }

    /** MQTT-4.9.0-1. */
    @Test
    void shouldBeginTheReceiveMaximumAnewWithEachConnection() throws IOException {
        try (RawClient first = connected(mesh.port(0), resume5("quota", ""))) {
            first.send(IntStream.rangeClosed(1, ConnectRequest.WINDOW)
                    .mapToObj(id -> packet(0x34, text("quota") + "%04x00".formatted(id)))
                    .collect(Collectors.joining()));
            for (int i = 0; i < ConnectRequest.WINDOW; i++) {
                assertThat(first.read()).startsWith("50");
            }
            try (RawClient second = connected(mesh.port(0), resume5("quota", ""))) {
                assertThat(second.send(packet(0x32, text("quota") + "700000")).read())
                        .isEqualTo("407000");
            }
        }
    }

    @Test
    void shouldNameTheClientInTheLog() throws IOException {
        double takeovers = mesh.nodes.node(2).metric("nexusd_mqtt_takeovers_total");
        for (int i = 0; i < 20; i++) {
            try (RawClient earlier = connected(mesh.port(2), connect3("twin\u202e id=1", true))) {
                connected(mesh.port(2), connect3("twin\u202e id=1", true))
                        .send("e000")
                        .close();
                assertThat(earlier.read()).isEmpty();
            }
        }
        try (RawClient wordy = connected(mesh.port(2), connect3("wordy", true));
                RawClient silent = connected(mesh.port(2), packet(0x10, text("MQTT") + "04020001" + text("silent")))) {
            assertThat(wordy.send(packet(0x30, text("x".repeat(300)))).read()).isEmpty();
            assertThat(silent.read()).isEmpty();
        }
        await().atMost(LoopbackMesh.LIMIT)
                .untilAsserted(() -> assertThat(mesh.nodes.node(2).logLines())
                        .anyMatch(line -> line.contains("client=wordy event=closed"))
                        .anyMatch(line -> line.contains("client=silent event=keep_alive"))
                        .filteredOn(line -> line.contains("client=\"twin\\u202e id\\u003d1\" event=takeover"))
                        .hasSizeBetween(1, 2));
        assertThat(mesh.nodes.node(2).metric("nexusd_mqtt_takeovers_total")).isGreaterThanOrEqualTo(takeovers + 20);
    }

    /** MQTT-4.8.2-4 and MQTT-4.8.2-5. The member leaves by reconnecting to a node, or by unsubscribing first. */
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true"})
    @LongRun
    void shouldCompleteASharedMessageOfQos2WithTheMemberThatGotIt(int node, boolean unsubscribes) throws IOException {
        String topic = "once/" + node + unsubscribes;
        String filter = "$share/g/" + topic;
        try (RawClient first = subscribed(connected(mesh.port(0), resume5(topic, "")), filter, 2)) {
            publish(0x34, topic, "", "31");
            assertThat(first.read()).isEqualTo("34" + text(topic) + "00010031");
            try (Device other = new Device("", mesh.port(2)).connect().subscribe(filter, 2)) {
                if (unsubscribes) {
                    assertThat(first.send(packet(0xa2, "000200" + text(filter))).read())
                            .isEqualTo("b000020000");
                }
                try (RawClient second = connected(mesh.port(node), resume5(topic, ""))) {
                    assertThat(second.read()).isEqualTo("3c" + text(topic) + "00010031");
                    assertThat(second.send(packet(0x50, "0001")).read()).startsWith("620001");
                    second.send(packet(0x70, "0001") + packet(0xa2, "000300" + text(filter)));
                    assertThat(second.read()).startsWith("b00003");
                }
                publish(0x34, topic, "", "32");
                assertThat(other.take(1)).containsExactly("2");
            }
        }
    }

    /** The client takes one message at a time, and does not acknowledge the first until its queue has overflowed. */
    @Test
    void shouldDropMessagesOfQos0BeforeAnyThatMustBeKept() throws IOException {
        try (RawClient slow = subscribed(connected(mesh.port(0), resume5("mixed", "210001")), "mixed", 1);
                RawClient publisher = client()) {
            for (int id = 1; id <= 3; id++) {
                publisher.send(packet(0x32, text("mixed") + "000" + id + "003" + id)
                        + packet(0x30, text("mixed") + "0030").repeat(6000));
                assertThat(publisher.read()).startsWith("40000" + id);
            }
            assertThat(publisher.send(packet(0x32, text("mixed") + "00040034")).read())
                    .startsWith("400004");

            StringBuilder kept = new StringBuilder();
            while (!kept.toString().endsWith("4")) {
                String next = slow.read();
                if (next.startsWith("32")) {
                    kept.append(next.charAt(next.length() - 1));
                    slow.send(packet(0x40, next.substring(next.length() - 8, next.length() - 4)));
                }
            }
            assertThat(kept).hasToString("1234");
            assertThat(mesh.nodes.node(0).metric("nexusd_messages_dropped_total", "queue_full"))
                    .isPositive();
        }
    }
}
