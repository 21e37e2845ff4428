package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.GapRecoveryMode;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plain gRPC clients and a reader of Server-Sent Events continue on the third node after their own and that of the publisher have drained. */
@Simulated
class DrainedResumeSimulationTest {
    private Simulation sim;

    @Test
    void shouldResumeAcrossADrainWithoutAPosition() {
        sim = new Simulation(1, 3).up();
        GrpcClient client = sim.node(0).client();
        List<GrpcSubscription> before = Stream.generate(() -> client.subscribe(awaiting("drain")))
                .limit(3)
                .toList();
        SubscribeRequest.Builder acknowledged = awaiting("drain").setAckMode(AckMode.ACK_EXPLICIT);
        GrpcSubscription durable = client.subscribe(acknowledged);
        EventStream events = new EventStream(sim, sim.node(0), "drain", "");
        sim.node(1).client().publishNumbers("drain", 0, 20);
        sim.await("the events", () -> events.values("id").size() > 12);
        events.kill();
        before.forEach(one -> one.awaitMessages(20));
        client.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(durable.awaitMessages(20).id())
                .setUpTo(20));

        sim.node(0).stop();
        sim.node(1).client().publishNumbers("drain", 20, 30);
        sim.node(1).stop();
        sim.node(2).client().publishNumbers("drain", 30, 40);

        assertReplay(before.get(0).resumption(), 20);
        String tenth = before.get(1).messages().get(9).getMessageId();
        assertReplay(before.get(1).resumption().addTopics("drain").setLastMessageId(tenth), 10);
        assertReplay(before.get(2).resumption().addTopics("drain").putLastSequencePerTopic("drain", 15), 15);
        assertReplay(
                durable.resumption()
                        .setGapRecoveryMode(GapRecoveryMode.GAP_RECOVERY_NONE)
                        .setOptions(acknowledged),
                20);
        assertEventsAfter(events.values("id").get(12), 12);
        sim.check();
    }

    private void assertReplay(ResumeSubscribeRequest.Builder request, int first) {
        GrpcSubscription resumed = sim.node(2).client().resume(request).awaitEvent(MessageEvent::hasReplayComplete);
        assertThat(resumed.replayed()).isEqualTo(numbers(first, 40));
        assertThat(resumed.hasGap()).isFalse();
    }

    private void assertEventsAfter(String lastEventId, int first) {
        EventStream events = new EventStream(sim, sim.node(2), "drain", lastEventId);
        sim.await("the replay", () -> events.values("event").contains("replay_complete"));
        List<JsonObject> data =
                events.values("data").stream().map(JsonObject::new).toList();
        assertThat(data.get(0).getBoolean("gap_detected")).isFalse();
        assertThat(data.subList(1, data.size() - 1))
                .map(message -> message.getString("payload"))
                .isEqualTo(numbers(first, 40));
    }
}
