package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Status;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Acknowledged subscriptions of one daemon. */
@Simulated
class AcknowledgementSimulationTest {
    private Simulation sim;
    private SimNode node;
    private GrpcClient client;

    @BeforeEach
    void start() {
        sim = new Simulation(1, 1).up();
        node = sim.node(0);
        client = node.client();
    }

    @AfterEach
    void balance() {
        node.awaitBalance();
    }

    @Test
    void shouldDeliverRejectedMessagesAgain() {
        GrpcSubscription worker = client.subscribe(acknowledging());
        client.publishNumbers("jobs", 0, 3);
        assertThat(worker.awaitMessages(3).messages())
                .extracting(Message::getDeliveryId, Message::getDeliveryCount)
                .containsExactly(tuple(1L, 1), tuple(2L, 1), tuple(3L, 1));
        sim.await("their count", () -> node.metric("nexusd_messages_queued", "where", "unacknowledged") == 3);

        AckResponse response =
                client.acknowledge(ack(worker).setUpTo(3).addRejected(2).addDeliveryIds(77));

        assertThat(response)
                .isEqualTo(AckResponse.newBuilder().setAccepted(3).setUnknown(1).build());
        Message again = worker.awaitMessages(4).messages().get(3);
        assertThat(GrpcSubscription.text(again)).isEqualTo("1");
        assertThat(again.getDeliveryId()).isEqualTo(4);
        assertThat(again.getDeliveryCount()).isEqualTo(2);
    }

    @Test
    void shouldContinueAfterABrokenStreamWithWhatWasNotAcknowledged() {
        GrpcSubscription first = client.subscribe(acknowledging());
        client.publishNumbers("jobs", 0, 3);
        client.acknowledge(ack(first.awaitMessages(3)).addDeliveryIds(1));
        first.cancel();
        assertThat(client.publish("jobs", "3").getSubscriberCount()).isZero();

        GrpcSubscription second = client.resume(first.resumption());

        assertThat(second.awaitMessages(3).messages())
                .extracting(GrpcSubscription::text, Message::getDeliveryCount)
                .containsExactly(tuple("1", 2), tuple("2", 2), tuple("3", 1));
        assertThat(second.info().getGapDetected()).isFalse();
    }

    /** A worker that closes its channel and is started again sends the same frames as one that has finished. */
    @Test
    void shouldKeepMessagesAfterACancelledCallWhileOtherSubscriptionsEnd() {
        GrpcSubscription reader = client.subscribe("news");
        GrpcSubscription worker = client.subscribe(acknowledging());
        client.publish("jobs", "0");
        worker.awaitMessages(1).cancel();
        reader.cancel();
        sim.await("the end of the reader", () -> !client.topics().containsKey("news"));

        GrpcSubscription restarted = client.resume(worker.resumption());

        assertThat(restarted.awaitMessages(1).messages().get(0).getDeliveryCount())
                .isEqualTo(2);
    }

    @Test
    void shouldPublishWhatFailsTooOftenOnTheDeadLetterTopic() {
        GrpcSubscription letters = client.subscribe("dead/#");
        GrpcSubscription worker =
                client.subscribe(acknowledging().setMaxDeliveries(2).setDeadLetterTopic("dead/jobs"));
        client.publish("jobs", "0");

        client.acknowledge(ack(worker.awaitMessages(1)).addRejected(1));
        client.acknowledge(ack(worker.awaitMessages(2)).addRejected(2));

        assertThat(letters.awaitMessages(1).payloads("dead/jobs")).containsExactly("0");
        assertThat(letters.messages().get(0).getHeadersMap())
                .containsEntry("nexusd-dead-letter-topic", "jobs")
                .containsEntry("nexusd-dead-letter-reason", "rejected")
                .containsEntry("nexusd-dead-letter-deliveries", "2")
                .containsEntry("nexusd-dead-letter-subscription", worker.id());
        assertThat(node.metric("nexusd_messages_dead_lettered_total")).isEqualTo(1);
        assertThat(node.metric("nexusd_messages_redelivered_total", "reason", "rejected"))
                .isEqualTo(1);
    }

    @Test
    void shouldDeliverAgainWhatIsNotAcknowledgedInTime() {
        GrpcSubscription worker =
                client.subscribe(acknowledging().setAckTimeoutMs(1).setMaxDeliveries(3));

        client.publish("jobs", "0");

        sim.await("its end", () -> node.metric("nexusd_messages_dropped_total", "reason", "undeliverable") == 1);
        assertThat(worker.messages()).extracting(Message::getDeliveryCount).containsExactly(1, 2, 3);
    }

    @Test
    void shouldGiveAnotherMemberWhatOneHasRejected() {
        GrpcSubscription one = client.subscribe(acknowledging().setGroup("workers"));
        GrpcSubscription other = client.subscribe(acknowledging().setGroup("workers"));
        client.publish("jobs", "0");
        sim.await("a member", () -> one.messages().size() + other.messages().size() == 1);
        GrpcSubscription first = one.messages().isEmpty() ? other : one;
        GrpcSubscription second = one.messages().isEmpty() ? one : other;

        client.acknowledge(ack(first).addRejected(1));
        assertThat(second.awaitMessages(1).messages().get(0).getDeliveryCount()).isEqualTo(2);

        second.cancel();
        assertThat(first.awaitMessages(2).messages().get(1).getDeliveryCount()).isEqualTo(3);
    }

    @Test
    void shouldAcknowledgeOverAStreamAndInBatches() {
        GrpcSubscription worker =
                client.subscribe(acknowledging().setMaxInFlight(10).setAcceptBatches(true));
        List<AckResponse> responses = new ArrayList<>();
        GrpcCall<AckResponse> acknowledgements = client.open("AcknowledgeStream", AckResponse.parser(), responses::add);
        client.publishNumbers("jobs", 0, 100);

        for (int through = 10; through <= 100; through += 10) {
            assertThat(worker.awaitMessages(through).messages()).hasSize(through);
            acknowledgements.send(List.of(ack(worker).setUpTo(through).build()));
        }
        acknowledgements.halfClose();

        sim.await("the responses", () -> responses.size() == 10);
        assertThat(responses).extracting(AckResponse::getAccepted).containsOnly(10);
        assertThat(worker.payloads()).isEqualTo(numbers(0, 100));
    }

    @Test
    void shouldRefuseInvalidAcknowledgements() {
        assertThat(refusal(acknowledging().setMaxInFlight(10_001))).contains("max_in_flight is 10001", "1 to 10000");
        assertThat(refusal(acknowledging().setAckTimeoutMs(-1))).contains("ack_timeout_ms is -1");
        assertThat(refusal(acknowledging().setMaxDeliveries(-1))).contains("max_deliveries is -1");
        assertThat(refusal(acknowledging().setDeadLetterTopic("a/#"))).contains("dead_letter_topic");
        assertThat(refusal(acknowledging().setAckModeValue(9))).contains("ack_mode is 9");
        assertThatThrownBy(() -> client.acknowledge(AckRequest.newBuilder().setSubscriptionId("sub-none")))
                .hasMessageStartingWith("NOT_FOUND");
        GrpcSubscription plain = client.subscribe("jobs");
        assertThatThrownBy(() -> client.acknowledge(ack(plain).setUpTo(1))).hasMessageContaining("ACK_EXPLICIT");
    }

    private String refusal(SubscribeRequest.Builder request) {
        Status status = client.trySubscribe(request).awaitEnd();
        assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        return status.getDescription();
    }

    private static SubscribeRequest.Builder acknowledging() {
        return SubscribeRequest.newBuilder().addTopics("jobs").setAckMode(AckMode.ACK_EXPLICIT);
    }

    private static AckRequest.Builder ack(GrpcSubscription subscription) {
        return AckRequest.newBuilder().setSubscriptionId(subscription.id());
    }
}
