package io.nexusd.frontend.mqtt;

import static io.nexusd.frontend.mqtt.RawClient.packet;
import static io.nexusd.frontend.mqtt.RawClient.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What client libraries do within the standard: they subscribe again, send without waiting for answers, and invent an origin. */
@ExtendWith(ShowLogs.class)
class MqttHabitsIT {
    private static final int PORT = FreePort.tcp();
    private static final int MAX_RETAINED = 10;

    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = MqttMesh.withPort(TestDaemon.onLoopback("mqtt-habits"), PORT)
                .environment("NEXUSD_RETAINED_MAX_MESSAGES", String.valueOf(MAX_RETAINED))
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        try (TestDaemon ending = daemon) {
            MqttMesh.assertSound(ending);
        }
    }

    private static RawClient connected(String connect) throws IOException {
        RawClient client = new RawClient(PORT).send(connect);
        assertThat(client.read()).startsWith("20");
        return client;
    }

    /** A SUBSCRIBE of version 3.1.1. */
    private static String subscribe(String filter, int qos) {
        return packet(0x82, "0001" + text(filter) + "0" + qos);
    }

    private static void retain(Device publisher, String topic) {
        publisher
                .client
                .publishWith()
                .topic(topic)
                .payload(new byte[] {0x72})
                .retain(true)
                .qos(MqttQos.EXACTLY_ONCE)
                .send();
    }

    @Test
    void shouldNotRepeatSharedMessagesWhenAMemberSubscribesAgain() throws IOException {
        try (RawClient worker = connected(RawClient.connect3("worker", true));
                Device publisher = new Device("", PORT).connect()) {
            assertThat(worker.send(subscribe("$share/g/jobs", 2)).read()).isEqualTo("90000102");
            publisher.publish("jobs", "1", 2);
            assertThat(worker.read()).isEqualTo("34" + text("jobs") + "000131");
            assertThat(worker.send(subscribe("$share/g/jobs", 1)).read()).isEqualTo("90000101");
            publisher.publish("jobs", "2", 2);
            assertThat(worker.read()).isEqualTo("32" + text("jobs") + "000232");
            assertThat(worker.send("40020002" + "50020001").read()).isEqualTo("620001");
        }
    }

    @Test
    void shouldKeepThePacketIdsWhenARetainedMessageWasSentTwice() throws IOException {
        String topic = text("twice");
        try (RawClient first = connected(RawClient.connect3("twice", false));
                Device publisher = new Device("", PORT).connect()) {
            retain(publisher, "twice");
            for (String id : List.of("0001", "0002")) {
                assertThat(first.send(subscribe("twice", 2)).read()).isEqualTo("90000102");
                assertThat(first.read()).isEqualTo("35" + topic + id + "72");
            }
            publisher.publish("twice", "1", 2);
            assertThat(first.read()).isEqualTo("34" + topic + "000331");
            try (RawClient second = connected(RawClient.connect3("twice", false))) {
                assertThat(List.of(second.read(), second.read(), second.read()))
                        .containsExactly("3d" + topic + "000172", "3d" + topic + "000272", "3c" + topic + "000331");
            }
        }
    }

    @Test
    void shouldLimitTheRetainedMessagesThatWaitForAClient() throws IOException {
        String receivesOne = packet(0x10, text("MQTT") + "05020000" + "03210001" + text(""));
        try (RawClient client = connected(receivesOne);
                Device publisher = new Device("", PORT).connect()) {
            retain(publisher, "piled");
            String subscribe = packet(0x82, "000100" + text("piled") + "01");
            assertThat(client.send(subscribe).read()).startsWith("90");
            assertThat(client.read()).startsWith("33");
            for (int i = 0; i < MAX_RETAINED + 3; i++) {
                assertThat(client.send(subscribe).read()).startsWith("90");
            }
            assertThat(daemon.metric("nexusd_messages_dropped_total", "queue_full"))
                    .isEqualTo(3);
        }
    }

    @Test
    void shouldHandleSubscribesThatArriveTogetherAtOnce() throws IOException {
        try (RawClient client = connected(RawClient.connect3("eager", true));
                Device publisher = new Device("", PORT).connect()) {
            retain(publisher, "eager/0");
            client.send(IntStream.range(0, 20)
                            .mapToObj(i -> subscribe("eager/" + i, 0))
                            .collect(Collectors.joining())
                    + packet(0x30, text("eager/19") + "31"));
            // One after the other, the retained message would follow the first SUBACK.
            for (int i = 0; i < 20; i++) {
                assertThat(client.read()).isEqualTo("90000100");
            }
            assertThat(List.of(client.read(), client.read()))
                    .containsExactly("31" + text("eager/0") + "72", "30" + text("eager/19") + "31");
        }
    }

    @Test
    void shouldLeaveOutPropertiesForWhichClientsMayDisconnect() throws IOException {
        try (RawClient client = connected(RawClient.connect5(""));
                Device publisher = new Device("", PORT).connect()) {
            assertThat(client.send(packet(0x82, "000100" + text("lines") + "00"))
                            .read())
                    .startsWith("90");
            publisher
                    .client
                    .publishWith()
                    .topic("lines")
                    .userProperties()
                    .add("trace", "one\ntwo")
                    .add("odd", "\uFFFF")
                    .add("k", "\u00E4")
                    .applyUserProperties()
                    .send();
            assertThat(client.read()).isEqualTo("30" + text("lines") + "0826" + text("k") + text("\u00E4"));
        }
    }

    private static String upgrade(String headers) {
        String request =
                "GET /mqtt HTTP/1.1\r\nHost: broker.example:1883\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n"
                        + "Sec-WebSocket-Protocol: mqtt\r\n" + headers + "\r\n";
        return HexFormat.of().formatHex(request.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({
        "http://broker.example:1883, Accept, 101",
        "http://broker.example:1883, User-Agent, 403",
        "http://other.example:1883, Accept, 403"
    })
    void shouldTellALibraryThatNamesTheNodeAsItsOriginFromAPage(String origin, String header, int status)
            throws IOException {
        try (RawClient client = new RawClient(PORT)) {
            assertThat(client.send(upgrade("Origin: " + origin + "\r\n" + header + ": any\r\n"))
                            .readHttpHead())
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void shouldReadThePacketsThatPrecedeTheEndOfAWebSocket() throws IOException {
        try (RawClient page = new RawClient(PORT);
                Device watcher = new Device("", PORT).connect().subscribe("bye", 0)) {
            assertThat(page.send(upgrade("")).readHttpHead()).startsWith("HTTP/1.1 101");
            String packets = RawClient.connect3("page", true) + subscribe("any", 0) + packet(0x30, text("bye") + "31");
            String mask = "00000000";
            page.send("82" + Integer.toHexString(0x80 + packets.length() / 2) + mask + packets + "8880" + mask);
            assertThat(watcher.take(1)).containsExactly("1");
        }
    }
}
