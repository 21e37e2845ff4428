package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.sim.load.Simulated;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscription that waits for the other nodes misses nothing that is published on them after its first event. */
@Simulated
class AwaitInterestSimulationTest {
    private static final int SUBSCRIBERS = 4;
    private static final int ROUNDS = 60;

    private Simulation sim;
    private GrpcClient here;
    private GrpcClient there;

    @BeforeEach
    void begin() {
        sim = new Simulation(1, 2).up();
        here = sim.node(0).client();
        there = sim.node(1).client();
    }

    /** Subscribes to all topics at the same time. */
    private void exchange(List<String> topics) {
        Map<String, GrpcSubscription> streams = new LinkedHashMap<>();
        topics.forEach(topic -> streams.put(topic, here.trySubscribe(awaiting(topic))));
        streams.forEach((topic, stream) -> assertReceivesAtOnce(stream.awaitInfo(), topic));
        streams.values().forEach(stream -> {
            here.unsubscribe(stream.id());
            assertThat(stream.awaitEnd().getCode()).isEqualTo(Status.Code.OK);
            assertThat(stream.events()).hasSize(2);
        });
    }

    private void assertReceivesAtOnce(GrpcSubscription stream, String topic) {
        assertThat(stream.info().getMembersTotal()).isOne();
        assertThat(stream.info().getMembersInformed()).isOne();
        there.publish(topic, "at once");
        assertThat(stream.awaitMessages(1).messages()).map(Message::getTopic).containsExactly(topic);
    }

    @Test
    void shouldReceiveWhatIsPublishedOnAnotherNodeAtOnce() {
        for (int round = 0; round < ROUNDS; round++) {
            // Known topics now and then: the interest returns to what it was.
            String suffix = round % 3 == 0 ? "" : "/" + round;
            exchange(IntStream.range(0, SUBSCRIBERS)
                    .mapToObj(subscriber -> "at-once/" + subscriber + suffix)
                    .toList());
        }
    }

    @Test
    void shouldWaitWhenASubscriptionIsResumed() {
        GrpcSubscription first = here.subscribe("resumed");
        here.pause(first.id());

        GrpcSubscription resumed = here.resume(ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId(first.id())
                .setOptions(SubscribeRequest.newBuilder().setAwaitInterestMs(60_000)));

        assertReceivesAtOnce(resumed, "resumed");
    }

    @Test
    void shouldReportANodeThatDoesNotConfirmInTime() {
        Fault frozen = sim.node(1).pause();

        SubscriptionInfo info =
                here.subscribe(awaiting("stopped").setAwaitInterestMs(100)).info();

        assertThat(info.getMembersTotal()).isOne();
        assertThat(info.getMembersInformed()).isZero();
        here.unsubscribe(info.getSubscriptionId());
        frozen.end();
        exchange(List.of("stopped"));
    }

    @Test
    void shouldNotCountNodesForASubscriptionThatDoesNotWait() {
        assertThat(here.subscribe("unaware").info().getMembersTotal()).isZero();
    }
}
