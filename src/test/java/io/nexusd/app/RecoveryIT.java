package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.NexusdClient;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** The recovery of long backlogs at full speed, in a mesh with default settings and the heap of a pod. */
@ExtendWith(ShowLogs.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongRun
@Tag("load")
class RecoveryIT {
    private static LoopbackMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new LoopbackMesh(
                "recovery", node -> node.quickWith("-XX:MaxRAM=512m", "-XX:MaxRAMPercentage=50", "-XX:NewRatio=5"));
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
    void shouldHoldThirtySecondsOfFiveThousandMessagesAcrossTheDrainOfTheirOrigin() {
        ResumeSubscribeRequest.Builder resume = away("many");
        publishAtFullSpeed("many", 0, 150_000);
        mesh.stop(1);
        Iterator<MessageEvent> events = resumeWithoutAGap(resume);
        int received = 0;
        while (received < 150_000) {
            MessageEvent event = events.next();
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
        CompletableFuture<Void> publisher =
                CompletableFuture.runAsync(() -> publishAtFullSpeed("busy", missed, all), OwnThread::start);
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

    /** Subscribes on the first node and leaves; returns the request that resumes from there. */
    private static ResumeSubscribeRequest.Builder away(String topic) {
        SubscribeRequest options = request(topic).setAcceptPositions(true).build();
        try (ForeignSubscription first = client(0).subscribe(options)) {
            client(0).unsubscribe(first.id());
            return resume(first).setOptions(options).setPosition(first.info().getPosition());
        }
    }

    private static ForeignClient client(int node) {
        return mesh.node(node).client();
    }

    private static SubscribeRequest.Builder request(String topic) {
        return SubscribeRequest.newBuilder().addTopics(topic).setAwaitInterestMs(60_000);
    }

    private static ResumeSubscribeRequest.Builder resume(ForeignSubscription of) {
        return ResumeSubscribeRequest.newBuilder().setSubscriptionId(of.id());
    }
}
