package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions of one daemon that pause, linger and resume, without a position. */
@Simulated
class ReplaySimulationTest {
    private Simulation sim;
    private SimNode node;
    private GrpcClient client;

    @BeforeEach
    void start() {
        sim = new Simulation(1, 1).set("delivery.subscriber-queue-limit", 50).up();
        node = sim.node(0);
        client = node.client();
    }

    @AfterEach
    void balance() {
        node.awaitBalance();
    }

    @Test
    void shouldReplayMessagesOfAPauseAndContinueLive() {
        GrpcSubscription first = client.subscribe("p/+");
        client.publishNumbers("p/a", 0, 5);
        client.publishNumbers("p/b", 0, 2);
        first.awaitMessages(7);
        assertThat(client.pause(first.id()).getPauseTtlMs()).isEqualTo(300_000);
        assertThat(first.awaitEnd().isOk()).isTrue();
        assertThat(client.topics()).containsKey("p/+");
        client.publishNumbers("p/a", 5, 10);
        client.publishNumbers("p/c", 0, 1);

        GrpcSubscription second = client.resume(first.resumption());
        client.publishNumbers("p/a", 10, 20);

        second.awaitMessages(10);
        assertThat(second.info().getGapDetected()).isFalse();
        assertThat(second.info().getReplayStarted()).isTrue();
        assertThat(second.id()).isEqualTo(first.id());
        assertThat(second.replayed()).containsExactly("5", "6", "7", "8", "9", "0");
        assertThat(second.payloads()).isEqualTo(numbers(10, 20));
        assertThat(second.events().get(second.events().size() - 1).hasMessage()).isTrue();
    }

    /** The origin log has what the queue has dropped. */
    @Test
    void shouldReplayMessagesOnManyTopics() {
        GrpcSubscription first = client.subscribe("devices/#");
        client.pause(first.id());
        List<PublishBatch> batches = new ArrayList<>();
        for (int site = 0; site < 11; site++) {
            PublishBatch.Builder batch = PublishBatch.newBuilder();
            for (int i = 0; i < 1_000; i++) {
                batch.addRequests(message("devices/" + site + "/" + i, ""));
            }
            batches.add(batch.build());
        }
        client.stream("PublishBatchStream", batches, PublishBatchResponse.parser());

        GrpcSubscription second = client.resume(first.resumption()).awaitReplayed(11_000);

        assertThat(second.replayed()).hasSize(11_000);
        assertThat(second.info().getMissedMessageCount()).isZero();
    }

    @Test
    void shouldKeepTheQueueOfAPauseThatOutlastsTheLog() {
        GrpcSubscription first = client.subscribe("long");
        client.publishNumbers("long", 0, 3);
        first.awaitMessages(3);
        sim.run(ofMinutes(3));
        client.pause(first.id());
        client.publishNumbers("long", 3, 53);
        sim.run(ofMinutes(4));

        GrpcSubscription second = client.resume(first.resumption());

        assertThat(second.awaitReplayed(50).replayed()).isEqualTo(numbers(3, 53));
        assertThat(second.hasGap()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 9, 10})
    void shouldResumeAtThePositionOfTheApplication(int received) {
        GrpcSubscription first = client.subscribe(awaiting("say").setAcceptPositions(true));
        client.publishNumbers("say", 0, 10);
        client.pause(first.awaitMessages(10).id());
        client.publishNumbers("say", 10, 12);
        ResumeSubscribeRequest.Builder request =
                first.resumption().setPosition(first.info().getPosition());
        first.messages()
                .subList(0, received)
                .forEach(had -> request.putLastSequencePerSource(had.getSourceNodeId(), had.getSourceSequence()));

        GrpcSubscription second = client.resume(request);

        assertThat(second.awaitReplayed(12 - received).replayed()).isEqualTo(numbers(received, 12));
        assertThat(second.hasGap()).isFalse();
    }

    /** What was written to a stream that broke may never have arrived. */
    @Test
    void shouldRepeatWhatWasWrittenToABrokenStream() {
        client.publishNumbers("start/1", 0, 5);
        GrpcSubscription first = client.subscribe("start/+");
        client.publishNumbers("start/1", 5, 7);
        client.publishNumbers("start/2", 7, 9);
        first.awaitMessages(4).cancel();
        awaitNoStream();
        client.publish("start/3", "9");
        client.publish("start/1", "10");

        for (int attempt = 0; attempt < 3; attempt++) {
            GrpcSubscription again = client.resume(first.resumption());

            assertThat(again.awaitReplayed(6).replayed()).isEqualTo(numbers(5, 11));
            assertThat(again.info().getGapDetected()).isFalse();
            again.cancel();
        }
    }

    @Test
    void shouldReportAGapIfWhatWasWrittenHasLeftTheLog() {
        GrpcSubscription first = client.subscribe("gone");
        client.publishNumbers("gone", 0, 10);
        sim.run(ofMinutes(2));
        client.publishNumbers("gone", 10, 12);
        first.awaitMessages(12).cancel();
        awaitNoStream();
        client.publish("gone", "12");

        GrpcSubscription second = client.resume(first.resumption());

        assertThat(second.awaitReplayed(3).replayed()).isEqualTo(numbers(10, 13));
        assertThat(second.info().getGapDetected()).isTrue();
        assertThat(second.info().getMissedMessageCount()).isEqualTo(-1);
    }

    @Test
    void shouldLingerLongerAfterABrokenConnectionThanAfterACancellation() {
        GrpcClient fragile = sim.grpc(node);
        GrpcSubscription first = fragile.subscribe("linger");
        client.publishNumbers("linger", 0, 3);
        first.awaitMessages(3);
        fragile.kill();
        awaitNoStream();
        client.publishNumbers("linger", 3, 6);
        client.subscribe("cancelled").cancel();
        awaitEnd("cancelled");

        GrpcSubscription second = client.resume(first.resumption());

        assertThat(second.awaitReplayed(6).replayed()).isEqualTo(numbers(0, 6));
        assertThat(second.info().getMissedMessageCount()).isZero();
    }

    @Test
    void shouldCountMessagesAfterACancellationSeparately() {
        GrpcClient leaving = sim.grpc(node);
        leaving.subscribe("left").cancel();
        awaitNoStream();
        leaving.kill();
        GrpcSubscription paused = client.subscribe("left");
        client.pause(paused.id());

        client.publishNumbers("left", 0, 10);
        client.unsubscribe(paused.id());

        awaitEnd("left");
        assertThat(node.metric("nexusd_messages_dropped_total", "reason", "unsubscribed"))
                .isEqualTo(20);
        assertThat(node.metric("nexusd_messages_dropped_total")).isEqualTo(20);
    }

    @Test
    void shouldLingerBrieflyAfterACancelledStream() {
        GrpcSubscription first = client.subscribe("cancelled");
        first.cancel();
        awaitNoStream();
        client.publish("cancelled", "0");

        GrpcSubscription second = client.resume(first.resumption());
        assertThat(second.awaitReplayed(1).replayed()).containsExactly("0");

        second.cancel();
        awaitEnd("cancelled");
        assertThat(client.tryResume(first.resumption()).awaitEnd().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void shouldMoveASubscriptionToTheNewestStream() {
        GrpcSubscription first = client.subscribe("moved");
        client.publishNumbers("moved", 0, 2);

        GrpcSubscription second = client.resume(first.awaitMessages(2).resumption());

        assertThat(first.awaitEnd().getCode()).isEqualTo(Status.Code.ABORTED);
        client.publish("moved", "2");
        assertThat(second.awaitMessages(1).payloads()).containsExactly("2");
        assertThat(client.topics()).containsEntry("moved", 1);
    }

    @Test
    void shouldCreateASubscriptionForAnIdOfAnotherNode() {
        GrpcSubscription here = client.subscribe("moved");
        client.publishNumbers("moved", 0, 5);

        GrpcSubscription resumed = client.resume(here.awaitMessages(5)
                .resumption()
                .setSubscriptionId("sub-of-another-node")
                .addTopics("moved"));
        client.publish("moved", "5");

        assertThat(resumed.awaitMessages(1).payloads()).containsExactly("5");
        assertThat(resumed.id()).isEqualTo("sub-of-another-node");
        assertThat(resumed.info().getGapDetected()).isTrue();
        assertThat(resumed.info().getMissedMessageCount()).isEqualTo(-1);
        assertThat(resumed.replayed()).isEmpty();
    }

    @Test
    void shouldFallBackToTheRetainedMessageAfterAGap() {
        GrpcSubscription first = client.subscribe("fallback/#");
        client.pause(first.id());
        client.publish(message("fallback/long", "state").setRetain(true));
        client.publishNumbers("fallback/long", 0, 60);
        client.publish(message("fallback/short", "replayed").setRetain(true));
        sim.run(ofMinutes(2));

        GrpcSubscription second = client.resume(first.resumption()).awaitReplayed(50);
        assertThat(second.info().getReplayStarted()).isTrue();
        assertThat(second.info().getMissedMessageCount()).isEqualTo(-1);
        assertThat(second.retained()).containsExactly("state");
        assertThat(second.replayed()).hasSize(50).contains("replayed");
        client.pause(second.id());

        GrpcSubscription third = client.resume(first.resumption());
        assertThat(third.info().getReplayStarted()).as("nothing to replay").isFalse();
        client.publish("fallback/long", "60");
        assertThat(third.awaitMessages(1).retained()).isEmpty();
        client.unsubscribe(third.id());

        for (boolean receiveRetained : new boolean[] {true, false}) {
            GrpcSubscription unknown = client.resume(first.resumption()
                    .setSubscriptionId("sub-of-a-third-node")
                    .addTopics("fallback/#")
                    .setReceiveRetained(receiveRetained));
            client.publish("fallback/long", "61");
            assertThat(unknown.awaitMessages(1).retained()).containsExactlyInAnyOrder("state", "replayed");
            assertThat(unknown.info().getReplayStarted()).isFalse();
            client.unsubscribe(unknown.id());
        }
    }

    @Test
    void shouldNeverDeliverExpiredMessages() {
        GrpcSubscription first = client.subscribe("brief/#");
        client.pause(first.id());
        client.publish(message("brief/a", "gone").setTtlMs(300).setRetain(true));
        client.publish("brief/a", "1");
        sim.run(ofMillis(400));

        GrpcSubscription second = client.resume(first.resumption().setReceiveRetained(true));

        assertThat(second.awaitReplayed(1).replayed()).containsExactly("1");
        assertThat(second.retained()).isEmpty();
        second.awaitEvent(event -> event.getBackpressureWarning().getMessagesExpired() == 1);
        sim.await("its removal", () -> node.metric("nexusd_retained_messages") == 0);
    }

    private void awaitNoStream() {
        sim.await("the end of the streams", () -> node.metric("nexusd_active_subscriptions") == 0);
    }

    private void awaitEnd(String filter) {
        sim.await("the end of " + filter, ofSeconds(60), () -> !client.topics().containsKey(filter));
    }
}
