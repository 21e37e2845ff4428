package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Server-Sent Events as curl receives them, over broken connections and a restarted daemon. */
@ExtendWith(ShowLogs.class)
class EventStreamIT {

    private static TestDaemon daemon;
    private static String url;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("event-stream")
                .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                .start()
                .awaitReady();
        url = url(daemon);
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    private static String url(TestDaemon node) {
        return "http://127.0.0.1:" + node.appPort() + "/v1/subscribe?filter=";
    }

    private static void publish(String topic, int from, int to) {
        publish(daemon, topic, from, to);
    }

    private static void publish(TestDaemon node, String topic, int from, int to) {
        for (int i = from; i <= to; i++) {
            node.client()
                    .publish(PublishRequest.newBuilder()
                            .setTopic(topic)
                            .setPayload(ByteString.copyFromUtf8(topic + " " + i))
                            .build());
        }
    }

    private static List<String> payloads(String topic, int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> topic + " " + i).toList();
    }

    @Test
    void shouldResumeABrokenConnectionWithoutLossAndWithoutRepetition() {
        String id;
        try (EventStream stream = EventStream.open(url + "b/%23")) {
            assertThat(stream.info().getBoolean("gap_detected")).isFalse();
            publish("b/1", 1, 5);
            publish("b/2", 1, 5);
            stream.awaitPayloads(10);
            // As if the last four messages had not arrived.
            id = stream.await(11).get(6).id();
        }
        publish("b/1", 6, 10);
        try (EventStream stream = EventStream.resume(url + "b/%23", id)) {
            publish("b/1", 11, 12);
            List<String> received = stream.awaitPayloads(11);
            assertThat(stream.info().getBoolean("gap_detected")).isFalse();
            assertThat(received)
                    .containsSubsequence(payloads("b/1", 6, 12))
                    .containsSubsequence(payloads("b/2", 2, 5))
                    .hasSize(11);
        }
    }

    @Test
    @LongRun
    void shouldTellOfMissingMessagesUntilTheClientHasReadThat() {
        try (TestDaemon logless = TestDaemon.onLoopback("event-stream-gap")
                .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                .environment("NEXUSD_HISTORY_LOG_BYTES", "0")
                .start()
                .awaitReady()) {
            String topics = url(logless) + "c/%23";
            String id;
            try (EventStream stream = EventStream.open(topics)) {
                publish(logless, "c/1", 1, 3);
                id = stream.await(4).get(1).id();
            }
            String afterGap = "";
            // The second time, as if the first event had not arrived.
            for (int next = 4; next <= 5; next++) {
                try (EventStream stream = EventStream.resume(topics, id)) {
                    assertThat(stream.info().getBoolean("gap_detected")).isTrue();
                    publish(logless, "c/1", next, next);
                    assertThat(stream.awaitPayloads(1)).isEqualTo(payloads("c/1", next, next));
                    afterGap = stream.lastId();
                }
            }
            try (EventStream stream = EventStream.resume(topics, afterGap)) {
                assertThat(stream.info().getBoolean("gap_detected")).isFalse();
                publish(logless, "c/1", 6, 6);
                assertThat(stream.awaitPayloads(1)).isEqualTo(payloads("c/1", 6, 6));
            }
        }
    }

    @Test
    @LongRun
    void shouldTellWhyAStreamEndsAndThatMessagesMayBeMissingAfterARestart() {
        TestDaemon.Builder builder = TestDaemon.onLoopback("event-stream-restart");
        TestDaemon restarted = builder.start().awaitReady();
        try {
            String id;
            try (EventStream stream = EventStream.open(url(restarted) + "a/%23")) {
                publish(restarted, "a/1", 1, 3);
                stream.awaitPayloads(3);
                id = stream.lastId();
                restarted.terminate();
                stream.awaitEnd();
                EventStream.Event last = stream.await(5).get(4);
                assertThat(last.type()).isEqualTo("end");
                assertThat(last.data().getString("code")).isEqualTo("UNAVAILABLE");
                assertThat(last.data().getString("detail")).contains("draining");
            }
            restarted.close();
            restarted = builder.start().awaitReady();
            try (EventStream stream = EventStream.resume(url(restarted) + "a/%23", id)) {
                assertThat(stream.info().getBoolean("gap_detected")).isTrue();
                assertThat(stream.info().getInteger("missed_message_count")).isEqualTo(-1);
                publish(restarted, "a/1", 4, 5);
                assertThat(stream.awaitPayloads(2)).isEqualTo(payloads("a/1", 4, 5));
            }
        } finally {
            restarted.close();
        }
    }

    @Test
    void shouldServeRetainedMessagesAndBytes() {
        daemon.client()
                .publish(PublishRequest.newBuilder()
                        .setTopic("r/1")
                        .setRetain(true)
                        .setPayload(ByteString.copyFrom(new byte[] {0, -1}))
                        .build());
        try (EventStream stream = EventStream.open(url + "r/%2B&retained=true")) {
            EventStream.Event message = stream.await(2).get(1);
            assertThat(message.data().getString("kind")).isEqualTo("retained");
            assertThat(message.data().getString("payload_base64")).isEqualTo("AP8=");
        }
    }

    @Test
    void shouldServeHttp2AndHttp10() {
        try (EventStream stream = EventStream.open(url + "d", "--http2-prior-knowledge");
                EventStream old = EventStream.open(url + "d", "-0")) {
            publish("d", 1, 2);
            assertThat(stream.awaitPayloads(2)).isEqualTo(payloads("d", 1, 2));
            assertThat(old.awaitPayloads(2)).isEqualTo(payloads("d", 1, 2));
        }
    }

    @Test
    void shouldNotAnswerARefusedPublishLikeAStream() throws IOException, InterruptedException {
        try (TestDaemon node = TestDaemon.onLoopback("event-stream-refusal")
                        .environment("NEXUSD_JOBS_GROUPS", "w/jobs")
                        .environment("NEXUSD_JOBS_MIN_COPIES", "2")
                        .start()
                        .awaitReady();
                HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest publish = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + node.appPort() + "/v1/publish/jobs?require_job"))
                    .header("Accept", "application/json, text/event-stream")
                    .POST(HttpRequest.BodyPublishers.ofString("1"))
                    .build();

            HttpResponse<String> refused = http.send(publish, HttpResponse.BodyHandlers.ofString());

            assertThat(refused.body()).contains("UNAVAILABLE");
            assertThat(refused.statusCode()).isEqualTo(503);
        }
    }
}
