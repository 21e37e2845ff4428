package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.NexusdClient;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.GapRecoveryMode;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Recovery as a plain gRPC client and a reader of Server-Sent Events see it, in a mesh with default settings and the heap of a pod. */
@ExtendWith(ShowLogs.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongRun
class RecoveryIT {
    private static LoopbackMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new LoopbackMesh(
                "recovery",
                node -> node.javaOptions(
                        "-XX:MaxRAM=512m",
                        "-XX:MaxRAMPercentage=50",
                        "-XX:NewRatio=5",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1"));
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    @BeforeEach
    void complete() {
        mesh.complete();
    }

    @AfterEach
    void balance() {
        mesh.nodes().stream().filter(TestDaemon::isAlive).forEach(node -> {
            LedgerCheck.awaitBalance(node);
            assertThat(node.metric("nexusd_bus_handler_failures_total")).isZero();
        });
    }

    @Test
    void shouldResumeAcrossADrainWithoutAPosition() throws Exception {
        List<ForeignSubscription> before = Stream.generate(
                        () -> client(0).subscribe(request("drain").build()))
                .limit(3)
                .toList();
        ForeignSubscription durable = client(0)
                .subscribe(request("drain").setAckMode(AckMode.ACK_EXPLICIT).build());
        String eventId;
        try (Stream<String> events = events(0, "")) {
            publish(1, "drain", 0, 20);
            eventId = events.filter(line -> line.startsWith("id: "))
                    .skip(12)
                    .findFirst()
                    .orElseThrow()
                    .substring(4);
        }
        before.forEach(one -> one.awaitMessages(20));
        client(0)
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(durable.awaitMessages(20).id())
                        .setUpTo(20)
                        .build());
        mesh.stop(0);
        publish(1, "drain", 20, 30);
        mesh.stop(1);
        publish(2, "drain", 30, 40);
        assertReplay(resume(before.get(0)), 20);
        assertReplay(
                resume(before.get(1))
                        .addTopics("drain")
                        .setLastMessageId(before.get(1).messages().get(9).getMessageId()),
                10);
        assertReplay(resume(before.get(2)).addTopics("drain").putLastSequencePerTopic("drain", 15), 15);
        assertReplay(
                resume(durable)
                        .setGapRecoveryMode(GapRecoveryMode.GAP_RECOVERY_NONE)
                        .setOptions(request("drain").setAckMode(AckMode.ACK_EXPLICIT)),
                20);
        try (Stream<String> events = events(2, eventId)) {
            List<JsonObject> data = events.takeWhile(line -> !line.equals("event: replay_complete"))
                    .filter(line -> line.startsWith("data: "))
                    .map(line -> new JsonObject(line.substring(6)))
                    .toList();
            assertThat(data.get(0).getBoolean("gap_detected")).isFalse();
            assertThat(data.stream().skip(1).map(message -> message.getString("payload")))
                    .containsExactlyElementsOf(numbers(12, 40));
        }
    }

    @Test
    void shouldHoldThirtySecondsOfFiveThousandMessagesAcrossTheDrainOfTheirOrigin() {
        ResumeSubscribeRequest.Builder resume = away("many");
        publishAtFullSpeed("many", 0, 150_000);
        mesh.stop(1);
        Iterator<MessageEvent> events = resumeWithoutAGap(resume);
        int received = 0;
        for (MessageEvent event = events.next(); !event.hasReplayComplete(); event = events.next()) {
            if (!event.hasHeartbeat()) {
                assertThat(event.hasReplayMessage())
                        .as("%s after %d", event, received)
                        .isTrue();
                assertThat(event.getReplayMessage()
                                .getPayload()
                                .asReadOnlyByteBuffer()
                                .getInt())
                        .isEqualTo(received++);
            }
        }
        assertThat(received).isEqualTo(150_000);
    }

    /** The live messages fill the queue of the subscriber, which holds the link. The pages of the log need the same link. */
    @Test
    @Order(Integer.MAX_VALUE) // It fills the log of its origin.
    void shouldCatchUpWithAPublisherAtFullSpeed() {
        int missed = 100_000;
        int all = 300_000;
        ResumeSubscribeRequest.Builder resume = away("busy");
        publishAtFullSpeed("busy", 0, missed);
        Iterator<MessageEvent> events = resumeWithoutAGap(resume);
        CompletableFuture<Void> publisher = CompletableFuture.runAsync(() -> publishAtFullSpeed("busy", missed, all));
        for (int received = 0; received < all; ) {
            MessageEvent event = events.next();
            assertThat(event.hasGap() || event.hasBackpressureWarning()).isFalse();
            if (event.hasMessage() || event.hasReplayMessage()) {
                ByteString payload = (event.hasMessage() ? event.getMessage() : event.getReplayMessage()).getPayload();
                assertThat(payload.asReadOnlyByteBuffer().getInt()).isEqualTo(received++);
            }
        }
        publisher.join();
    }

    /** Resumes on the third node, and returns the events after the first. */
    private static Iterator<MessageEvent> resumeWithoutAGap(ResumeSubscribeRequest.Builder resume) {
        Iterator<MessageEvent> events = ClientCalls.blockingServerStreamingCall(
                client(2).calls(),
                ForeignClient.RESUME,
                CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES),
                resume.build());
        assertThat(events.next().getSubscriptionInfo().getGapDetected()).isFalse();
        return events;
    }

    private static void publishAtFullSpeed(String topic, int from, int to) {
        try (NexusdClient publisher = NexusdClient.connect(mesh.at(1))) {
            CompletionStage<?> last = CompletableFuture.completedFuture(null);
            for (int i = from; i < to; i++) {
                last = publisher.publishAsync(io.nexusd.client.Message.of(
                        topic, ByteBuffer.allocate(256).putInt(i).array()));
            }
            last.toCompletableFuture().join();
        }
    }

    private static boolean isGap(MessageEvent event) {
        return event.hasGap() || event.getSubscriptionInfo().getGapDetected();
    }

    /** Subscribes on the first node and leaves; returns the request that resumes from there. */
    private static ResumeSubscribeRequest.Builder away(String topic) {
        SubscribeRequest options = request(topic).setAcceptPositions(true).build();
        try (ForeignSubscription first = client(0).subscribe(options)) {
            client(0).unsubscribe(first.id());
            return resume(first).setOptions(options).setPosition(first.info().getPosition());
        }
    }

    private static void assertReplay(ResumeSubscribeRequest.Builder request, int first) {
        try (ForeignSubscription resumed = client(2).resume(request.build())) {
            resumed.awaitEvents(events -> events.stream().anyMatch(MessageEvent::hasReplayComplete));
            assertThat(resumed.replayed()).isEqualTo(numbers(first, 40));
            assertThat(resumed.events()).noneMatch(RecoveryIT::isGap);
        }
    }

    private static Stream<String> events(int node, String lastEventId) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + mesh.at(node) + "/v1/subscribe?filter=drain"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Last-Event-ID", lastEventId)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    private static ForeignClient client(int node) {
        return mesh.node(node).client();
    }

    private static SubscribeRequest.Builder request(String topic) {
        return SubscribeRequest.newBuilder().addTopics(topic).setAwaitInterestMs(60_000);
    }

    private static ResumeSubscribeRequest.Builder resume(ForeignSubscription of) {
        return ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId(of.id())
                .setGapRecoveryMode(GapRecoveryMode.GAP_RECOVERY_REPLAY_BUFFER);
    }

    private static void publish(int node, String topic, int from, int to) {
        numbers(from, to).forEach(number -> client(node).publish(topic, number));
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }
}
