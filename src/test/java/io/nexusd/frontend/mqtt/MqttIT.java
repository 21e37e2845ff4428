package io.nexusd.frontend.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HiveMQ's client and the other protocols, with publisher and subscriber on different nodes. */
@ExtendWith(ShowLogs.class)
class MqttIT {
    private static MqttMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new MqttMesh("mqtt", node -> node);
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    @AfterEach
    void balance() {
        mesh.assertSound();
    }

    private static Device at(int node, String id) {
        return new Device(id, mesh.port(node));
    }

    @ParameterizedTest
    @CsvSource({"0,2,0", "1,2,1", "2,2,2", "2,1,1", "2,0,0"})
    void shouldDeliverInOrderWithTheLowerQos(int published, int subscribed, int delivered) {
        try (Device subscriber = at(0, "qos-in").connect().subscribe("/qos//+", subscribed);
                Device publisher = at(1, "qos-out").connect()) {
            List<String> numbers =
                    IntStream.range(0, 100).mapToObj(String::valueOf).toList();
            publisher.publish("/qos//a", "first", published);
            numbers.forEach(number -> publisher.publish("/qos//a", number, published));
            Mqtt5Publish first = subscriber.next();
            assertThat(first.getTopic()).hasToString("/qos//a");
            assertThat(first.getQos().getCode()).isEqualTo(delivered);
            assertThat(subscriber.take(100)).isEqualTo(numbers);
        }
    }

    @Test
    void shouldKeepEveryPropertyAcrossNodes() {
        try (Device subscriber = at(0, "").connect().subscribe("properties", 1);
                Device publisher = at(1, "").connect();
                ForeignSubscription grpc = mesh.nodes.node(1).client().subscribe("properties")) {
            Mqtt5Publish sent = Mqtt5Publish.builder()
                    .topic("properties")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .contentType("text/plain")
                    .responseTopic("/answers")
                    .correlationData(new byte[] {0, -1, 7})
                    .messageExpiryInterval(600)
                    .userProperties()
                    .add("z", "1")
                    .add("a", "2")
                    .add("z", "3")
                    .add("mqtt-qos", "mine")
                    .applyUserProperties()
                    .build();
            publisher.client.publish(sent);
            Mqtt5Publish got = subscriber.next();
            assertThat(got.getUserProperties()).isEqualTo(sent.getUserProperties());
            assertThat(got.getContentType()).isEqualTo(sent.getContentType());
            assertThat(got.getResponseTopic()).isEqualTo(sent.getResponseTopic());
            assertThat(got.getCorrelationData()).isEqualTo(sent.getCorrelationData());
            assertThat(got.getMessageExpiryInterval().orElseThrow()).isBetween(1L, 600L);
            var other = grpc.awaitMessages(1).messages().get(0);
            assertThat(other.getContentType()).isEqualTo("text/plain");
            assertThat(other.getHeadersMap()).containsAllEntriesOf(Map.of("z", "1", "a", "2", "reply-to", "%/answers"));
        }
    }

    @Test
    void shouldShareRetainedMessagesWithHttp() throws Exception {
        try (Device device = at(0, "retainer").connect()) {
            device.client
                    .publishWith()
                    .topic("kept/mqtt")
                    .payload("21.5".getBytes(UTF_8))
                    .retain(true)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest read = request("/v1/retained/kept/mqtt").build();
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> http.send(read, HttpResponse.BodyHandlers.ofString())
                            .body()
                            .equals("21.5"));
            http.send(
                    request("/v1/publish/kept/http?retain=true")
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("7"))
                            .build(),
                    HttpResponse.BodyHandlers.discarding());
            await().atMost(LoopbackMesh.LIMIT).until(() -> mesh.nodes.node(0).metric("nexusd_retained_messages") == 2);
            Mqtt5Publish got = device.subscribe("kept/http", 1).next();
            assertThat(got.isRetain()).isTrue();
            assertThat(Device.text(got)).isEqualTo("7");
            assertThat(got.getContentType().orElseThrow()).hasToString("application/json");
            assertThat(device.subscribe("kept/mqtt", 1).take(1)).containsExactly("21.5");
        }
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + mesh.nodes.at(2) + path))
                .version(HttpClient.Version.HTTP_1_1);
    }

    @Test
    void shouldPassRequestsAndRepliesBothWays() {
        try (NexusdClient java = NexusdClient.connect(mesh.nodes.at(2));
                Device device =
                        at(0, "asker").connect().subscribe("ask/device", 1).subscribe("replies/device", 1)) {
            java.respond(
                    Subscribe.to("ask/java").awaitInterest(Duration.ofSeconds(60)),
                    request -> request.reply("re: " + request.text()));
            device.client
                    .publishWith()
                    .topic("ask/java")
                    .payload("price".getBytes(UTF_8))
                    .responseTopic("replies/device")
                    .correlationData(new byte[] {1, 0, -2})
                    .send();
            Mqtt5Publish reply = device.next();
            assertThat(Device.text(reply)).isEqualTo("re: price");
            assertThat(reply.getCorrelationData()).contains(ByteBuffer.wrap(new byte[] {1, 0, -2}));

            var answer = java.requestAsync(Message.of("ask/device", "state"), LoopbackMesh.LIMIT);
            Mqtt5Publish request = device.next();
            device.client
                    .publishWith()
                    .topic(request.getResponseTopic().orElseThrow())
                    .correlationData(request.getCorrelationData().orElseThrow())
                    .payload("on".getBytes(UTF_8))
                    .send();
            assertThat(answer.thenApply(ReceivedMessage::text))
                    .succeedsWithin(LoopbackMesh.LIMIT)
                    .isEqualTo("on");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldGiveEachSharedMessageToOneMember(int qos) {
        String topic = "shared/" + qos;
        try (Device one = at(0, "member-0").connect().subscribe("$share/g/" + topic, qos);
                Device other = at(1, "member-1").connect().subscribe("$share/g/" + topic, qos);
                Device publisher = at(2, "sharer").connect()) {
            IntStream.range(0, 200).forEach(i -> publisher.publish(topic, String.valueOf(i), 1));
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> one.waiting().size() + other.waiting().size() >= 200);
            assertThat(one.waiting()).isNotEmpty().doesNotContainAnyElementsOf(other.waiting());
            assertThat(other.waiting()).isNotEmpty().hasSize(200 - one.waiting().size());
        }
    }

    @Test
    void shouldDisconnectTheEarlierClientOfAnIdAndPublishItsWill() {
        try (Device watcher = at(2, "watcher").connect().subscribe("wills/twin", 1);
                Device first = at(0, "twin");
                Device second = at(1, "twin")) {
            first.client
                    .connectWith()
                    .willPublish()
                    .topic("wills/twin")
                    .payload("gone".getBytes(UTF_8))
                    .applyWillPublish()
                    .send();
            second.connect();
            first.awaitDisconnect(Reason.TAKEN_OVER);
            assertThat(watcher.take(1)).containsExactly("gone");
        }
    }

    @Test
    @LongRun
    void shouldCancelADelayedWillWhenTheClientReturnsElsewhere() throws IOException {
        try (Device watcher = at(2, "mourner").connect().subscribe("wills/late/+", 1)) {
            for (String id : List.of("back", "away")) {
                try (RawClient raw = new RawClient(mesh.port(0))) {
                    String will = "0518" + (id.equals("back") ? "00000258" : "00000001")
                            + RawClient.text("wills/late/" + id) + RawClient.text(id);
                    raw.send(RawClient.packet(
                            0x10, RawClient.text("MQTT") + "05060000" + "051100000258" + RawClient.text(id) + will));
                    assertThat(raw.read()).startsWith("200000");
                }
            }
            try (Device back = at(1, "back")) {
                assertThat(back.resume()).isTrue();
            }
            // A session that ends publishes a will that is still waiting.
            at(2, "back").connect().close();
            assertThat(watcher.take(1)).containsExactly("away");
            mesh.nodes.node(2).client().publish("wills/late/end", "end");
            assertThat(watcher.take(1)).containsExactly("end");
        }
    }

    @Test
    void shouldContinueOpenExchangesOnAnotherNode() throws IOException {
        String topic = RawClient.text("open");
        try (RawClient first = new RawClient(mesh.port(0));
                RawClient second = new RawClient(mesh.port(1));
                Device peer = at(2, "peer").connect().subscribe("from-raw", 2)) {
            first.send(RawClient.connect3("roamer", false) + RawClient.packet(0x82, "0001" + topic + "02"));
            assertThat(List.of(first.read(), first.read())).containsExactly("200000", "90000102");
            peer.publish("open", "1", 2);
            peer.publish("open", "2", 2);
            peer.publish("open", "3", 1);
            assertThat(List.of(first.read(), first.read(), first.read()))
                    .containsExactly("34" + topic + "000131", "34" + topic + "000232", "32" + topic + "000333");
            assertThat(first.send("50020001").read()).isEqualTo("620001");
            String own = RawClient.text("from-raw") + "000978";
            assertThat(first.send(RawClient.packet(0x34, own)).read()).isEqualTo("500009");

            second.send(RawClient.connect3("roamer", false));

            assertThat(first.read()).isEmpty();
            assertThat(List.of(second.read(), second.read(), second.read(), second.read()))
                    .containsExactly("200100", "620001", "3c" + topic + "000232", "3a" + topic + "000333");
            assertThat(second.send(RawClient.packet(0x3c, own)).read()).isEqualTo("500009");
            assertThat(second.send("62020009").read()).isEqualTo("700009");
            second.send(RawClient.packet(0x30, RawClient.text("from-raw") + "79"));
            assertThat(peer.take(2)).containsExactly("x", "y");
            second.send("70020001" + "50020002" + "40020003");
            assertThat(second.read()).isEqualTo("620002");
        }
    }

    @Test
    void shouldNotReplayWhatPrecedesAFilterWhenTheSessionMoves() {
        try (Device first = at(0, "adder");
                Device second = at(1, "adder");
                Device publisher = at(2, "early").connect()) {
            first.resume();
            first.subscribe("added/one", 1);
            publisher.publish("added/two", "early", 1);
            first.subscribe("added/two", 1).close();
            assertThat(second.resume()).isTrue();
            publisher.publish("added/two", "late", 1);
            assertThat(second.take(1)).containsExactly("late");
        }
    }

    @Test
    void shouldShowClientsToOperators() {
        try (Device device = at(0, "thermostat").connect().subscribe("rooms/+", 1)) {
            assertThat(CliRun.start("127.0.0.1", mesh.nodes.node(0).appPort(), "", "CLIENT", "LIST")
                            .ends(0)
                            .lines())
                    .anyMatch(line -> line.contains("mqtt:thermostat") && line.contains("rooms/+"));
            assertThat(device.disconnects).isEmpty();
        }
    }
}
