package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WebSockets on the application port, with the client of the JDK. */
@ExtendWith(ShowLogs.class)
class WebSocketIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int GOING_AWAY = 1001;

    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("web-socket")
                .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                .environment("NEXUSD_APP_MAX_PAYLOAD_BYTES", "1000000")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    /** A client that collects what it receives: JSON objects, and the bytes of binary messages. */
    private static final class Client implements WebSocket.Listener, AutoCloseable {
        private final List<Object> received = new CopyOnWriteArrayList<>();
        private final StringBuilder text = new StringBuilder();
        private final WebSocket socket;
        private volatile int closeCode;

        Client() {
            this(daemon);
        }

        Client(TestDaemon node) {
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(URI.create("ws://127.0.0.1:" + node.appPort() + "/v1/ws"), this)
                    .join();
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                received.add(new JsonObject(text.toString()));
                text.setLength(0);
            }
            from.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            received.add(Buffer.buffer(bytes));
            from.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int statusCode, String reason) {
            closeCode = statusCode;
            return null;
        }

        Client send(String json) {
            socket.sendText(json.replace('\'', '"'), true).join();
            return this;
        }

        Object get(int index) {
            await("message " + index).atMost(LIMIT).until(() -> received.size() > index);
            return received.get(index);
        }

        JsonObject json(int index) {
            return (JsonObject) get(index);
        }

        @Override
        public void close() {
            socket.abort();
        }
    }

    @Test
    void shouldPublishAndSubscribe() {
        try (Client client = new Client();
                ForeignSubscription grpc = daemon.client().subscribe("ws/1")) {
            client.send("{'type': 'subscribe', 'ref': 's', 'topics': ['ws/#']}");
            JsonObject info = client.json(0);
            assertThat(info.getString("type")).isEqualTo("subscription_info");
            assertThat(info.getString("ref")).isEqualTo("s");
            client.send("{'type': 'publish', 'ref': 7, 'topic': 'ws/1', 'payload': 'ü', 'headers': {'k': 'v'}}");
            assertThat(grpc.awaitMessages(1).payloads()).containsExactly("ü");
            JsonObject first = client.json(1);
            JsonObject second = client.json(2);
            JsonObject message = first.getString("type").equals("message") ? first : second;
            JsonObject published = message == first ? second : first;
            assertThat(published.getString("type")).isEqualTo("published");
            assertThat(published.getInteger("ref")).isEqualTo(7);
            assertThat(message.getString("message_id")).isEqualTo(published.getString("message_id"));
            assertThat(message.getString("payload")).isEqualTo("ü");
            assertThat(message.getJsonObject("headers").getString("k")).isEqualTo("v");
        }
    }

    @Test
    void shouldCarryBytesInFramesOfTheirOwn() {
        byte[] payload = new byte[700_000];
        payload[1] = -1;
        try (Client client = new Client()) {
            client.send("{'type': 'subscribe', 'topics': ['bin'], 'payload': 'binary'}");
            client.json(0);
            client.send("{'type': 'publish', 'topic': 'bin', 'payload_follows': true}");
            // In several frames.
            client.socket
                    .sendBinary(ByteBuffer.wrap(payload, 0, 400_000), false)
                    .thenCompose(sent -> sent.sendBinary(ByteBuffer.wrap(payload, 400_000, 300_000), true))
                    .join();
            await().atMost(LIMIT)
                    .until(() -> client.received.stream()
                                    .filter(Buffer.class::isInstance)
                                    .mapToInt(part -> ((Buffer) part).length())
                                    .sum()
                            == payload.length);
            assertThat(client.received.stream()
                            .filter(JsonObject.class::isInstance)
                            .map(event -> ((JsonObject) event).getBoolean("payload_follows"))
                            .filter(Boolean.TRUE::equals))
                    .hasSize(1);
        }
    }

    @Test
    void shouldResumeAfterTheLastEvent() {
        String id;
        try (Client client = new Client()) {
            client.send("{'type': 'subscribe', 'topics': ['resumed']}");
            client.json(0);
            daemon.client().publish("resumed", "1");
            daemon.client().publish("resumed", "2");
            client.json(2);
            id = client.json(1).getString("id");
        }
        daemon.client().publish("resumed", "3");
        try (Client client = new Client()) {
            client.send("{'type': 'resume', 'last_event_id': '" + id + "', 'topics': ['resumed']}");
            assertThat(client.json(0).getBoolean("gap_detected")).isFalse();
            assertThat(client.json(1).getString("payload")).isEqualTo("2");
            assertThat(client.json(2).getString("payload")).isEqualTo("3");
        }
    }

    @Test
    void shouldAcknowledge() {
        try (Client client = new Client()) {
            client.send("{'type': 'subscribe', 'topics': ['acked'], 'ack_mode': 'explicit', 'max_in_flight': 1}");
            String subscription = client.json(0).getString("subscription_id");
            daemon.client().publish("acked", "1");
            daemon.client().publish("acked", "2");
            JsonObject first = client.json(1);
            assertThat(first.getString("payload")).isEqualTo("1");
            assertThat(first.getInteger("delivery_count")).isEqualTo(1);
            client.send(new JsonObject()
                    .put("type", "ack")
                    .put("subscription_id", subscription)
                    .put("delivery_ids", new JsonArray().add(first.getLong("delivery_id")))
                    .encode());
            client.json(3);
            assertThat(client.received.subList(2, 4))
                    .extracting(event -> ((JsonObject) event).getString("type"))
                    .containsExactlyInAnyOrder("acked", "message");
            client.send("{'type': 'unsubscribe', 'subscription_id': '" + subscription + "'}");
            client.json(5);
            assertThat(client.received.subList(4, 6))
                    .extracting(event -> ((JsonObject) event).getString("type"))
                    .containsExactlyInAnyOrder("unsubscribed", "end");
        }
    }

    @Test
    void shouldTellWhatIsWrongAndStayOpen() {
        try (Client client = new Client()) {
            client.send("nonsense");
            client.send("{'type': 'shout', 'ref': 1}");
            client.send("{'type': 'publish', 'ref': 2, 'topic': 'a/#'}");
            client.send("{'type': 'subscribe', 'ref': 3, 'topik': []}");
            client.send("{'type': 'subscribe', 'ref': 4, 'topics': ['a//b']}");
            client.socket.sendBinary(ByteBuffer.allocate(1), true).join();
            assertThat(detail(client.json(0))).contains("JSON object");
            assertThat(detail(client.json(1))).contains("'shout'", "publish, subscribe, resume, ack");
            client.json(5);
            assertThat(client.received)
                    .extracting(event -> detail((JsonObject) event))
                    .anyMatch(text -> text.contains("a/#"))
                    .anyMatch(text -> text.contains("'topik'"))
                    .anyMatch(text -> text.contains("a//b"))
                    .anyMatch(text -> text.contains("payload_follows"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'%s'", "{'a': ['%s']}"})
    void shouldRefuseALongRefWithoutRepeatingIt(String form) {
        try (Client client = new Client()) {
            String request = "{'type': 'subscribe', 'topics': ['refs'], 'ref': %s}";
            client.send(request.formatted(form.formatted("r".repeat(257))));
            assertThat(client.json(0).getMap()).containsEntry("type", "error").doesNotContainKey("ref");
            assertThat(detail(client.json(0))).contains("'ref'", "256");

            client.send(request.formatted(form.formatted("r".repeat(200))));
            assertThat(client.json(1).getMap()).containsEntry("type", "subscription_info");
        }
    }

    @Test
    void shouldAnswerEachPublishBeforeItClosesForADrain() {
        try (TestDaemon node = TestDaemon.onLoopback("web-socket-drain").start().awaitReady();
                Client silent = new Client(node);
                Client idle = new Client(node);
                Client publisher = new Client(node)) {
            silent.send("{'type': 'subscribe', 'topics': ['a'], 'ack_mode': 'explicit'}");
            String subscription = silent.json(0).getString("subscription_id");
            publisher.send(
                    "{'type': 'publish', 'ref': 1, 'topic': 'a', 'wait_for': 'delivered', 'wait_timeout_ms': 60000}");
            long delivery = silent.json(1).getLong("delivery_id");

            node.terminate();
            await().atMost(LIMIT).until(() -> idle.closeCode == GOING_AWAY);
            assertThat(publisher.closeCode).isZero();
            publisher.send("{'type': 'publish', 'ref': 2, 'topic': 'a', 'payload_follows': true}");
            publisher.socket.sendBinary(ByteBuffer.allocate(1), true).join();
            assertThat(publisher.json(0).getMap())
                    .containsEntry("type", "error")
                    .containsEntry("ref", 2);
            silent.send(
                    "{'type': 'ack', 'subscription_id': '" + subscription + "', 'delivery_ids': [" + delivery + "]}");

            assertThat(publisher.json(1).getMap())
                    .containsEntry("type", "published")
                    .containsEntry("ref", 1);
            await().atMost(LIMIT).until(() -> publisher.closeCode == GOING_AWAY);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'type': 'publish', 'topik': 'a'", "'type': 'subscribe', 'topics': ['a//b']"})
    @LongRun
    void shouldStopReadingAClientThatDoesNotReadItsRefusals(String fields) {
        String request = "{" + fields.replace('\'', '"') + ", \"ref\": \"" + "r".repeat(256) + "\"}";
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + daemon.appPort() + "/v1/ws"), new WebSocket.Listener() {
                    @Override
                    public void onOpen(WebSocket opened) {
                        // The default would ask for a message.
                    }
                })
                .join();
        try {
            // This is far more than the buffers of the two sockets hold.
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 300_000; i++) {
                            socket.sendText(request, true).get(3, TimeUnit.SECONDS);
                        }
                    })
                    .isInstanceOf(TimeoutException.class);
        } finally {
            socket.abort();
        }
    }

    private static String detail(JsonObject event) {
        return event.getJsonObject("problem").getString("detail");
    }

    @Test
    void shouldCloseASocketWithATooLargeMessage() {
        try (Client client = new Client()) {
            client.socket.sendText("x".repeat(3_000_000), true);
            assertThat(detail(client.json(0))).contains("app.max-payload-bytes");
            await().atMost(LIMIT).until(() -> client.closeCode == 1009);
        }
    }
}
