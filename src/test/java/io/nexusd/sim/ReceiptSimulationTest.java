package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ReceiptOutcome;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.sim.load.Simulated;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Publishes that wait for the receipts of two nodes. */
@Simulated
class ReceiptSimulationTest {
    private Simulation sim;
    private GrpcClient here;
    private GrpcClient there;

    @BeforeEach
    void start() {
        sim = new Simulation(1, 2)
                .set("history.linger-ms", 0)
                .set("jobs.group-linger-ms", 0)
                .up();
        here = sim.node(0).client();
        there = sim.node(1).client();
    }

    @Test
    void shouldConfirmDeliveryOnEveryNode() {
        List<GrpcSubscription> subscriptions =
                List.of(here.subscribe("r/a"), there.subscribe(awaiting("r/+")), there.subscribe(awaiting("r/#")));

        PublishResponse response = here.publish(waiting());

        assertThat(response.getSubscriberCount()).isEqualTo(2);
        assertThat(response.getReceiptsList())
                .extracting(NodeReceipt::getNodeName, NodeReceipt::getOutcome, NodeReceipt::getSubscribers)
                .containsExactly(
                        tuple("n0", ReceiptOutcome.RECEIPT_DELIVERED, 1),
                        tuple("n1", ReceiptOutcome.RECEIPT_DELIVERED, 2));
        subscriptions.forEach(subscription -> subscription.awaitMessages(1));
        sim.nodes().forEach(SimNode::awaitBalance);
    }

    @Test
    void shouldWaitForTheAcknowledgementOfAnApplication() {
        GrpcSubscription worker = here.subscribe(awaiting("r/a").setAckMode(AckMode.ACK_EXPLICIT));
        List<PublishResponse> responses = publishPatiently();
        worker.awaitMessages(1);
        sim.run(ofSeconds(1));
        assertThat(responses).isEmpty();

        here.acknowledge(AckRequest.newBuilder().setSubscriptionId(worker.id()).setUpTo(1));
        assertThat(awaitOutcome(responses, 0)).isEqualTo(ReceiptOutcome.RECEIPT_DELIVERED);

        PublishResponse late = here.publish(waiting().setWaitTimeoutMs(1));
        assertThat(late.getSuccess()).isTrue();
        assertThat(late.getReceipts(0).getOutcome()).isEqualTo(ReceiptOutcome.RECEIPT_TIMED_OUT);
    }

    @Test
    void shouldReportAMessageOfAGroupWithoutAnotherMember() {
        GrpcSubscription worker =
                here.subscribe(awaiting("r/a").setGroup("workers").setAckMode(AckMode.ACK_EXPLICIT));
        List<PublishResponse> responses = publishPatiently();

        worker.awaitMessages(1).cancel();

        assertThat(awaitOutcome(responses, 0)).isEqualTo(ReceiptOutcome.RECEIPT_DROPPED);
    }

    @Test
    void shouldAnswerInOrderInStreamsAndBatches() {
        GrpcSubscription subscriber = here.subscribe("r/a");
        List<PublishRequest> requests = IntStream.range(0, 30)
                .mapToObj(i -> (i % 3 == 0 ? waiting() : waiting().clearWaitFor()).build())
                .toList();
        PublishBatch batch = PublishBatch.newBuilder().addAllRequests(requests).build();

        List<PublishResponse> ofStream = here.stream("PublishStream", requests, PublishResponse.parser());
        List<PublishResponse> ofBatch = here.stream("PublishBatchStream", List.of(batch), PublishBatchResponse.parser())
                .get(0)
                .getResponsesList();

        for (List<PublishResponse> responses : List.of(ofStream, ofBatch)) {
            for (int i = 0; i < 30; i++) {
                assertThat(responses.get(i).getReceiptsCount())
                        .as("response %d", i)
                        .isEqualTo(i % 3 == 0 ? 1 : 0);
                assertThat(responses.get(i).getSubscriberCount()).isEqualTo(1);
            }
        }
        subscriber.awaitMessages(60);
    }

    @Test
    void shouldReportAnUnreachableNode() {
        there.subscribe(awaiting("r/a"));

        sim.node(1).pause();
        assertThat(here.publish(waiting().setWaitTimeoutMs(50)).getReceipts(1).getOutcome())
                .isEqualTo(ReceiptOutcome.RECEIPT_TIMED_OUT);

        List<PublishResponse> responses = publishPatiently();
        sim.node(1).kill();
        assertThat(awaitOutcome(responses, 1)).isEqualTo(ReceiptOutcome.RECEIPT_UNREACHABLE);
    }

    private static PublishRequest.Builder waiting() {
        return message("r/a", "").setWaitFor(WaitFor.WAIT_DELIVERED);
    }

    /** Returns at once, with a list that gets the response. */
    private List<PublishResponse> publishPatiently() {
        List<PublishResponse> responses = new ArrayList<>();
        GrpcCall<PublishResponse> call = here.open("Publish", PublishResponse.parser(), responses::add);
        call.send(List.of(waiting().setWaitTimeoutMs(60_000).build()));
        call.halfClose();
        return responses;
    }

    private ReceiptOutcome awaitOutcome(List<PublishResponse> responses, int node) {
        sim.await("the response", () -> !responses.isEmpty());
        return responses.get(0).getReceipts(node).getOutcome();
    }
}
