package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that break the protocol, never connect or never read. Each ends alone, with its reason. */
@ExtendWith(ShowLogs.class)
@LongRun
class MqttViolationsIT {
    private static final int PORT = FreePort.tcp();

    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = MqttMesh.withPort(TestDaemon.onLoopback("mqtt-violations"), PORT)
                .environment("NEXUSD_MQTT_HANDSHAKE_TIMEOUT_MS", "5000")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        try (TestDaemon ending = daemon) {
            MqttMesh.assertSound(ending);
        }
    }

    private static RawClient connected() throws IOException {
        RawClient client = new RawClient(PORT).send(RawClient.connect5(""));
        assertThat(client.read()).startsWith("200000");
        return client;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a second CONNECT, 100d00044d5154540502000000000000, 82",
        "the reserved type, 0000, 81",
        "a packet of servers, d000, 82",
        "a length of five bytes, 30ffffffff01, 81",
        "the first bytes of 200 MB, 3080808060, 95",
        "the first bytes of a SUBSCRIBE of 2 MB, 8280808001, 95",
        "QoS 3, 3606000161000100, 81",
        "packet id 0, 3206000161000000, 81",
        "DUP with QoS 0, 380400016100, 82",
        "a topic longer than its packet, 3003000961, 81",
        "a topic that is no UTF-8, 30050002c0af00, 81",
        "a topic with U+0000, 300400010000, 81",
        "a topic with a wildcard, 300400012300, 90",
        "no topic, 3003000000, 82",
        "a topic of the server, 30090006245359532f6100, 90",
        "topic alias 0, 300700016103230000, 94",
        "an unknown topic alias, 3006000003230001, 82",
        "a repeated property, 30080001610401010101, 82",
        "a property of another packet, 300700016103210001, 81",
        "properties longer than their packet, 30050001610901, 81",
        "a SUBSCRIBE without flags, 800700010000016100, 81",
        "a SUBSCRIBE without a filter, 8203000100, 82",
        "reserved bits of a filter, 8207000100000161c0, 81",
        "subscription identifier 0, 82090001020b0000016100, 82",
        "a PINGREQ with content, c00100, 81",
        "an expiry for a session without one, e00700051100000001, 82"
    })
    void shouldDisconnectWithTheReason(String name, String bytes, String reason) throws IOException {
        try (RawClient client = connected()) {
            assertThat(client.send(bytes).read()).startsWith("e0" + reason);
            assertThat(client.read()).isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another packet first, c000, ''",
        "version 3.1 without an id, 100e00064d514973647003020000" + "0000, 200002",
        "version 6, 100c00044d515454060200000000, 200001",
        "the reserved flag, 100c00044d515454040300000000, ''",
        "a lasting session without an id, 100c00044d515454040000000000, 200002",
        "the first bytes of 2 MB, 108080800100044d51545405, 200095",
        "an authentication method, 101100044d5154540502000004150001780000, 20008c",
        "Receive Maximum 0, 101000044d51545405020000032100000000, 200082"
    })
    void shouldRefuseToConnect(String name, String bytes, String answer) throws IOException {
        try (RawClient client = new RawClient(PORT)) {
            String first = client.send(bytes).read();
            assertThat(first).startsWith(answer);
            assertThat(answer.isEmpty() ? first : client.read()).isEmpty();
        }
    }

    @Test
    void shouldRefuseSingleFiltersAndMessagesAndStayConnected() throws IOException {
        try (RawClient client = connected()) {
            String filters =
                    RawClient.text("a/#/b") + "00" + RawClient.text("fine") + "01" + RawClient.text("$share/g") + "00";
            assertThat(client.send(RawClient.packet(0x82, "000100" + filters)).read())
                    .startsWith("900001")
                    .endsWith("8f018f");
            assertThat(client.send(RawClient.packet(0x32, RawClient.text("x".repeat(300)) + "000200"))
                            .read())
                    .startsWith("40000290");
            assertThat(client.send("c000").read()).isEqualTo("d0");
        }
    }

    @Test
    void shouldSurviveDamagedPackets() throws IOException {
        long seed = Long.getLong("nexusd.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        String valid = RawClient.connect5("")
                + RawClient.packet(0x82, "0001020b05" + RawClient.text("f/+") + "02")
                + RawClient.packet(
                        0x34,
                        RawClient.text("f/a") + "00020e26" + RawClient.text("k") + RawClient.text("v")
                                + "2300010900017a" + "78")
                + "62020002" + "50020001" + "70020001"
                + RawClient.packet(0xa2, "000300" + RawClient.text("f/+"));
        for (int i = 0; i < 300; i++) {
            char[] digits = valid.toCharArray();
            digits[random.nextInt(digits.length)] = Character.forDigit(random.nextInt(16), 16);
            new RawClient(PORT).send(new String(digits)).close();
        }
        connected().close();
        MqttMesh.assertSound(daemon);
    }

    @Test
    void shouldCloseAConnectionWithoutAConnect() throws IOException {
        try (RawClient silent = new RawClient(PORT);
                RawClient slow = new RawClient(PORT).send("1020")) {
            assertThat(List.of(silent.read(), slow.read())).containsOnly("");
        }
        assertThat(daemon.metric("nexusd_connections_closed_total", "unfinished"))
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    @ReleaseRun
    void shouldServeOthersWhileAClientReadsNothing() throws IOException {
        try (RawClient deaf = connected();
                Device reader = new Device("reader", PORT).connect().subscribe("flood", 1);
                Device publisher = new Device("flooder", PORT).connect()) {
            assertThat(deaf.send(RawClient.packet(0x82, "000100" + RawClient.text("flood") + "00"))
                            .read())
                    .startsWith("90");
            // Twice the heap of the daemon.
            String large = "x".repeat(512 * 1024);
            for (int i = 0; i < 500; i++) {
                publisher.publish("flood", large, 1);
                assertThat(reader.next().getPayloadAsBytes()).hasSize(large.length());
            }
            assertThat(daemon.metric("nexusd_messages_dropped_total", "queue_full"))
                    .isPositive();
        }
    }
}
