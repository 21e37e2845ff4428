package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who gets a message on one daemon: new subscriptions with retained messages, and the members of groups. */
@Simulated
class DeliverySimulationTest {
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
    void shouldDeliverARetainedMessageOnceAndDropAClearedOne() {
        retain("kept/a", "1");
        retain("kept/a", "2");
        retain("kept/b", "3");
        SubscribeRequest.Builder request = awaiting("kept/#", "kept/a").setReceiveRetained(true);

        GrpcSubscription all = client.subscribe(request);
        GrpcSubscription without = client.subscribe("kept/#");
        client.publish("kept/a", "4");
        assertThat(all.awaitMessages(1).retained()).containsExactlyInAnyOrder("2", "3");
        assertThat(without.awaitMessages(1).retained()).isEmpty();

        retain("kept/b", "");
        all.awaitMessages(2);
        GrpcSubscription later = client.subscribe(request);
        client.publish("kept/a", "5");
        assertThat(later.awaitMessages(1).retained()).containsExactly("2");
        assertThat(node.metric("nexusd_retained_messages")).isEqualTo(1);
    }

    @Test
    void shouldCountSubscriptionsWithoutAStreamSeparately() {
        GrpcSubscription here = client.subscribe("count/a");
        GrpcSubscription paused = client.subscribe("count/+");
        assertThat(client.publish("count/a", "1").getSubscriberCount()).isEqualTo(2);

        client.pause(paused.id());
        PublishResponse published = client.publish("count/a", "2");
        assertThat(published.getSubscriberCount()).isEqualTo(1);
        assertThat(published.getSubscribersWaiting()).isEqualTo(1);

        client.unsubscribe(here.id());
        here.awaitEnd();
        PublishResponse last = client.publish("count/a", "3");
        assertThat(last.getSubscriberCount()).isZero();
        assertThat(last.getSubscribersWaiting()).isEqualTo(1);
        assertThat(last.getSuccess()).isTrue();
    }

    @Test
    void shouldShareMessagesAmongTheMembersOfAGroup() {
        List<GrpcSubscription> members =
                Stream.generate(() -> client.subscribe(member())).limit(3).toList();
        GrpcSubscription outside = client.subscribe("jobs/#");

        client.publishNumbers("jobs/x", 0, 30);
        outside.awaitMessages(30);
        awaitAll(members, 30);
        assertThat(members).allSatisfy(member -> assertThat(member.messages()).hasSize(10));

        members.get(0).cancel();
        sim.await("its end", () -> client.topics().get("jobs/#") == 3);
        client.publishNumbers("jobs/x", 30, 40);
        assertThat(awaitAll(members, 40).stream().map(GrpcSubscription::text))
                .containsExactlyInAnyOrderElementsOf(numbers(0, 40));
    }

    @Test
    void shouldRedeliverToAnotherMemberOnly() {
        GrpcSubscription outside = client.subscribe("jobs/#");
        GrpcSubscription stalled = sim.grpc(node).subscribe(member()).pause();
        PublishRequest.Builder large = message("jobs/x", "").setPayload(ByteString.copyFrom(new byte[500_000]));
        IntStream.range(0, 40).forEach(i -> client.publish(large));
        List<String> ids = outside.awaitMessages(40).messages().stream()
                .map(Message::getMessageId)
                .toList();

        GrpcSubscription other = client.subscribe(member());
        client.unsubscribe(stalled.id());
        stalled.resume();

        assertThat(awaitAll(List.of(stalled, other), 40))
                .extracting(Message::getMessageId)
                .containsExactlyInAnyOrderElementsOf(ids);
        assertThat(other.messages()).as("redelivered messages").isNotEmpty();
        other.cancel();
        client.publish(large);
        assertThat(outside.awaitMessages(41).messages())
                .extracting(Message::getMessageId)
                .hasSize(41)
                .doesNotHaveDuplicates();
        assertThat(node.metric("nexusd_messages_delivered_total", "delivery_type", "remote"))
                .isZero();
    }

    @Test
    void shouldResumeAGroupMemberInItsGroupOnly() {
        SubscribeRequest.Builder options = member().setAcceptBatches(true).setMaxBufferSize(77);
        GrpcSubscription other = client.subscribe(options);
        GrpcSubscription ended = client.subscribe(options);
        client.unsubscribe(ended.id());
        ended.awaitEnd();

        for (ResumeSubscribeRequest.Builder without : List.of(
                ended.resumption().addTopics("jobs/#"),
                ended.resumption().setOptions(options.clone().clearGroup()))) {
            Status refused = client.tryResume(without).awaitEnd();
            assertThat(refused.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
            assertThat(refused.getDescription()).contains("options", "group", ended.id());
        }
        assertThat(client.tryResume(ended.resumption()).awaitEnd().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        Status invalid = client.tryResume(
                        ended.resumption().setOptions(options.clone().setGroup("a/b")))
                .awaitEnd();
        assertThat(invalid.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(invalid.getDescription()).startsWith("options: group");

        GrpcSubscription resumed = client.resume(ended.resumption().setOptions(options));
        assertThat(resumed.id()).isEqualTo(ended.id());
        assertThat(resumed.info().getTopicsList()).containsExactly("jobs/#");
        assertThat(resumed.info().getMissedMessageCount()).isEqualTo(-1);
        assertThat(resumed.info().getReplayStarted()).isFalse();
        client.publishNumbers("jobs/x", 0, 40);
        assertThat(awaitAll(List.of(other, resumed), 40).stream().map(GrpcSubscription::text))
                .containsExactlyInAnyOrderElementsOf(numbers(0, 40));
        assertThat(other.messages()).hasSize(20);
    }

    private static SubscribeRequest.Builder member() {
        return SubscribeRequest.newBuilder().addTopics("jobs/#").setGroup("workers");
    }

    private void retain(String topic, String payload) {
        client.publish(message(topic, payload).setRetain(true));
    }

    /** Waits until the members have this many messages together, and returns them. */
    private List<Message> awaitAll(List<GrpcSubscription> members, int count) {
        sim.await(
                count + " messages at the members",
                () -> members.stream()
                                .mapToInt(member -> member.messages().size())
                                .sum()
                        == count);
        return members.stream().flatMap(member -> member.messages().stream()).toList();
    }
}
