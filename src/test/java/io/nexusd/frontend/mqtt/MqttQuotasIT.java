package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The limits of principals on the MQTT port. */
@LongRun
@ExtendWith(ShowLogs.class)
class MqttQuotasIT {
    private static final String ACCEPTED = "200000";
    private static final String RULES = """
            rules:
              - {who: ["*", anonymous], allow: [publish, subscribe], topics: ["#"]}
              - {who: [connector], limits: {connections: 1}}
              - {who: [subscriber], limits: {subscriptions: 1}}
              - {who: [publisher], limits: {publish-rate: 20}}
            """;
    private static final int PORT = FreePort.tcp();

    @TempDir
    static Path dir;

    private static TestDaemon daemon;

    @BeforeAll
    static void start() throws IOException {
        String tokens = Stream.of("connector", "subscriber", "publisher")
                .map(name -> name + ": [" + TokenFile.hash("nxd_" + name) + "]\n")
                .collect(Collectors.joining());
        daemon = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), FreePort.tcp(), FreePort.tcp())
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", PORT)
                .set("auth.tokens", Files.writeString(dir.resolve("tokens.yaml"), tokens))
                .set("acl.file", Files.writeString(dir.resolve("acl.yaml"), RULES))
                .write()
                .startDaemon("mqtt-quotas");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldRefuseAFurtherConnectionButNotATakeover() throws IOException {
        try (RawClient first = connect("connector", "one")) {
            assertThat(first.read()).isEqualTo(ACCEPTED);
            try (RawClient other = connect("connector", "two");
                    RawClient same = new RawClient(PORT)) {
                assertThat(other.read()).as("server unavailable").isEqualTo("200003");
                assertThat(same.send(connectPacket("connector", "one")).read()).isEqualTo(ACCEPTED);
                assertThat(first.read()).isEmpty();
            }
        }
        assertThat(exceeded("connections")).isEqualTo(1);
    }

    @Test
    void shouldCountASessionAsOneSubscription() throws IOException {
        try (RawClient first = connect("subscriber", "first");
                RawClient second = connect("subscriber", "second")) {
            assertThat(first.read()).isEqualTo(ACCEPTED);
            assertThat(second.read()).isEqualTo(ACCEPTED);
            assertThat(first.send(subscribe("a")).read()).isEqualTo("90000100");
            assertThat(first.send(subscribe("b")).read()).isEqualTo("90000100");
            assertThat(first.send(subscribe("$share/g/c")).read()).isEqualTo("90000180");
            assertThat(second.send(subscribe("a")).read()).isEqualTo("90000180");
        }
        assertThat(exceeded("subscriptions")).isEqualTo(2);
    }

    @Test
    void shouldSlowAPublisherDownWithoutLoss() throws IOException {
        int count = 60;
        try (ForeignSubscription all = daemon.client().subscribe("rate");
                RawClient publisher = connect("publisher", "fast")) {
            assertThat(publisher.read()).isEqualTo(ACCEPTED);
            long startNs = System.nanoTime();
            publisher.send(RawClient.packet(0x30, RawClient.text("rate")).repeat(count) + "c000");
            assertThat(publisher.read()).as("PINGRESP").isEqualTo("d0");
            assertThat(20 + 20 * (System.nanoTime() - startNs) / 1e9)
                    .as("messages that the rate allows")
                    .isGreaterThanOrEqualTo(count);
            all.awaitMessages(count);
        }
        assertThat(exceeded("publish-rate")).isPositive();
    }

    private static double exceeded(String limit) {
        return daemon.metric("nexusd_quota_exceeded_total", "limit=\"" + limit + "\"");
    }

    private static RawClient connect(String principal, String id) throws IOException {
        return new RawClient(PORT).send(connectPacket(principal, id));
    }

    private static String connectPacket(String principal, String id) {
        return RawClient.packet(
                0x10,
                RawClient.text("MQTT") + "04c20000" + RawClient.text(id) + RawClient.text("any")
                        + RawClient.text("nxd_" + principal));
    }

    private static String subscribe(String filter) {
        return RawClient.packet(0x82, "0001" + RawClient.text(filter) + "00");
    }
}
