package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Publishers that await responses run at the pace of their receivers. The queues are small, so that they fill in a short test. */
@ExtendWith(ShowLogs.class)
@LongRun
class PacingIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int MESSAGES = 2_000;
    private static final int IN_FLIGHT = 32;

    @Test
    void shouldLoseNothingToASubscriberThatReadsSlowly() {
        try (TestDaemon daemon = daemon("slow").start().awaitReady()) {
            ForeignClient client = daemon.client();
            try (ForeignSubscription slow = client.subscribe("t").toEach(message -> LockSupport.parkNanos(500_000))) {
                publish(client, MESSAGES, 16 * 1024);
                slow.awaitReceived(MESSAGES, LIMIT);
            }
            assertThat(daemon.metric("nexusd_messages_dropped_total", "")).isZero();
            LedgerCheck.awaitBalance(daemon);
        }
    }

    @Test
    void shouldServeOthersBesideASubscriberThatHasStalled() {
        try (TestDaemon daemon = daemon("stalled").start().awaitReady();
                ForeignClient stalledClient = new ForeignClient(daemon.address(), daemon.appPort())) {
            ForeignClient client = daemon.client();
            stalledClient.subscribePaused(
                    SubscribeRequest.newBuilder().addTopics("t").build());
            try (ForeignSubscription other = client.subscribe("t").counting()) {
                publish(client, MESSAGES, 16 * 1024);
                other.awaitReceived(MESSAGES, LIMIT);
            }
            assertThat(daemon.metric("nexusd_messages_dropped_total", "queue_full"))
                    .isPositive();
            LedgerCheck.awaitBalance(daemon);
        }
    }

    @Test
    void shouldLoseNothingBetweenNodesInTheFirstBurst() {
        int mesh = FreePort.tcp();
        try (TestDaemon publishing = daemon("burst-a")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                        .start()
                        .awaitReady();
                TestDaemon receiving = daemon("burst-b")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + mesh)
                        .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_BYTES", "64000000")
                        .start()
                        .awaitReady();
                ForeignSubscription subscription =
                        receiving.client().subscribe("t").counting()) {
            await().atMost(LIMIT)
                    .until(() -> publishing.client().publish("t", "first").getSubscriberCount() == 1);
            // All of them fit into the queue at the receiving node, but not into that of the link.
            int batches = 100;
            int perBatch = 500;
            PublishBatch batch = PublishBatch.newBuilder()
                    .addAllRequests(Collections.nCopies(perBatch, request(256)))
                    .build();
            CompletableFuture<Void> ended = new CompletableFuture<>();
            StreamObserver<PublishBatch> stream = publishing.client().publishBatchStream(endOf(ended));
            for (int i = 0; i < batches; i++) {
                stream.onNext(batch);
            }
            stream.onCompleted();
            ended.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            subscription.awaitReceived(1L + (long) batches * perBatch, LIMIT);
            for (TestDaemon daemon : List.of(publishing, receiving)) {
                assertThat(daemon.metric("nexusd_messages_dropped_total", "")).isZero();
                LedgerCheck.awaitBalance(daemon);
            }
        }
    }

    private static TestDaemon.Builder daemon(String name) {
        return TestDaemon.onLoopback("pacing-" + name)
                .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_BYTES", "1000000")
                .environment("NEXUSD_MESH_OUTBOUND_QUEUE_BYTES", "1000000");
    }

    /** Publishes with a number of calls at the same time, each of which awaits its response before the next one. */
    private static void publish(ForeignClient client, int messages, int payloadBytes) {
        PublishRequest request = request(payloadBytes);
        CompletableFuture<?>[] callers = new CompletableFuture<?>[IN_FLIGHT];
        for (int caller = 0; caller < IN_FLIGHT; caller++) {
            int own = messages / IN_FLIGHT + (caller < messages % IN_FLIGHT ? 1 : 0);
            callers[caller] = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; i < own; i++) {
                            PublishResponse response = client.publish(request);
                            assertThat(response.getSuccess()).isTrue();
                        }
                    },
                    task -> new Thread(task, "publisher").start());
        }
        CompletableFuture.allOf(callers).join();
    }

    private static PublishRequest request(int payloadBytes) {
        return PublishRequest.newBuilder()
                .setTopic("t")
                .setPayload(ByteString.copyFrom(new byte[payloadBytes]))
                .build();
    }

    private static StreamObserver<PublishBatchResponse> endOf(CompletableFuture<Void> ended) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PublishBatchResponse response) {}

            @Override
            public void onError(Throwable failure) {
                ended.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                ended.complete(null);
            }
        };
    }
}
