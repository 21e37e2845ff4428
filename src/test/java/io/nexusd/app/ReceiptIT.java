package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ReceiptOutcome;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Receipts of publishes in a mesh of two nodes. */
@ExtendWith(ShowLogs.class)
class ReceiptIT {
    private static final int MESH_PORT = FreePort.tcp();
    private static TestDaemon here;
    private static TestDaemon there;
    private static ForeignClient client;

    @BeforeAll
    static void start() {
        here = node("here")
                .environment("NEXUSD_MESH_PORT", String.valueOf(MESH_PORT))
                .environment("NEXUSD_HISTORY_LINGER_MS", "0")
                .environment("NEXUSD_JOBS_GROUP_LINGER_MS", "0")
                .start()
                .awaitReady();
        there = node("there").start().awaitReady();
        client = here.client();
    }

    @AfterAll
    static void stop() {
        there.close();
        here.close();
    }

    @Test
    void shouldConfirmDeliveryOnEveryNode() {
        try (ForeignSubscription local = client.subscribe("all/a");
                ForeignSubscription remote = there.client().subscribe("all/+");
                ForeignSubscription other = there.client().subscribe("all/#")) {
            awaitReceivers("all/a", 2);
            PublishResponse response = client.publish(waiting("all/a").build());
            assertThat(response.getSubscriberCount()).isEqualTo(2);
            assertThat(response.getReceiptsList())
                    .extracting(NodeReceipt::getNodeName, NodeReceipt::getOutcome, NodeReceipt::getSubscribers)
                    .containsExactly(
                            tuple("here", ReceiptOutcome.RECEIPT_DELIVERED, 1),
                            tuple("there", ReceiptOutcome.RECEIPT_DELIVERED, 2));
            Stream.of(local, remote, other).forEach(one -> one.awaitMessages(1));
        }
        LedgerCheck.awaitBalance(here);
        LedgerCheck.awaitBalance(there);
    }

    @Test
    void shouldWaitForTheAcknowledgementOfAnApplication() {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .addTopics("r/b")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .build();
        try (ForeignSubscription worker = client.subscribe(request)) {
            CompletableFuture<PublishResponse> response = CompletableFuture.supplyAsync(
                    () -> client.publish(waiting("r/b").setWaitTimeoutMs(60_000).build()));
            worker.awaitMessages(1);
            assertThat(response).isNotDone();
            client.acknowledge(AckRequest.newBuilder()
                    .setSubscriptionId(worker.id())
                    .setUpTo(1)
                    .build());
            assertThat(response.join().getReceipts(0).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_DELIVERED);

            PublishResponse late =
                    client.publish(waiting("r/b").setWaitTimeoutMs(1).build());
            assertThat(late.getSuccess()).isTrue();
            assertThat(late.getReceipts(0).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_TIMED_OUT);
            client.acknowledge(AckRequest.newBuilder()
                    .setSubscriptionId(worker.id())
                    .setUpTo(2)
                    .build());
        }
    }

    @Test
    void shouldReportAMessageOfAGroupWithoutAnotherMember() {
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .addTopics("r/g")
                .setGroup("workers")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .build();
        CompletableFuture<PublishResponse> response;
        try (ForeignSubscription worker = client.subscribe(request)) {
            response = CompletableFuture.supplyAsync(
                    () -> client.publish(waiting("r/g").setWaitTimeoutMs(60_000).build()));
            worker.awaitMessages(1);
        }
        assertThat(response.join().getReceipts(0).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_DROPPED);
    }

    @Test
    void shouldAnswerInOrderInStreamsAndBatches() {
        try (ForeignSubscription subscriber = client.subscribe("r/c")) {
            Collector<PublishResponse> responses = new Collector<>();
            var stream = client.publishStream(responses);
            Collector<PublishBatchResponse> batchResponses = new Collector<>();
            var batches = client.publishBatchStream(batchResponses);
            PublishBatch.Builder batch = PublishBatch.newBuilder();
            for (int i = 0; i < 30; i++) {
                PublishRequest.Builder request =
                        i % 3 == 0 ? waiting("r/c") : waiting("r/c").clearWaitFor();
                stream.onNext(request.build());
                batch.addRequests(request);
            }
            batches.onNext(batch.build());
            responses.awaitValues(30);
            batchResponses.awaitValues(1);
            for (List<PublishResponse> all :
                    List.of(responses.values(), batchResponses.values().get(0).getResponsesList())) {
                for (int i = 0; i < 30; i++) {
                    assertThat(all.get(i).getReceiptsCount())
                            .as("response %d", i)
                            .isEqualTo(i % 3 == 0 ? 1 : 0);
                    assertThat(all.get(i).getSubscriberCount()).isEqualTo(1);
                }
            }
            stream.onCompleted();
            batches.onCompleted();
            subscriber.awaitMessages(60);
        }
    }

    @Test
    void shouldReportAnUnreachableNode() {
        TestDaemon third = node("third").start().awaitReady();
        try (third;
                ForeignClient itsClient = third.client();
                ForeignSubscription remote = itsClient.subscribe("r/d")) {
            awaitReceivers("r/d", 1);
            third.freeze();
            PublishResponse frozen =
                    client.publish(waiting("r/d").setWaitTimeoutMs(50).build());
            assertThat(frozen.getReceipts(1).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_TIMED_OUT);
            CompletableFuture<PublishResponse> lost = CompletableFuture.supplyAsync(
                    () -> client.publish(waiting("r/d").setWaitTimeoutMs(60_000).build()));
            third.kill();
            assertThat(lost.join().getReceipts(1).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_UNREACHABLE);
        }
    }

    private static PublishRequest.Builder waiting(String topic) {
        return PublishRequest.newBuilder().setTopic(topic).setWaitFor(WaitFor.WAIT_DELIVERED);
    }

    private static TestDaemon.Builder node(String name) {
        return TestDaemon.onLoopback(name)
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + MESH_PORT);
    }

    private static void awaitReceivers(String topic, int count) {
        await("receivers of " + topic).until(() -> {
            JsonObject receivers = new JsonObject(here.body("/explainz?topic=" + topic));
            return receivers.getJsonArray("subscriptions").size()
                            + receivers.getJsonArray("peers").size()
                    == count;
        });
    }
}
