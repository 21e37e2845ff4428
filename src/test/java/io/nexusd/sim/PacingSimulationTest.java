package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Publishers that await responses run at the pace of their receivers. The queues are small, so that they fill in a short test. */
@Simulated
class PacingSimulationTest {
    private static final int MESSAGES = 1_000;
    private static final int MESSAGE_BYTES = 16 * 1024;
    private static final int IN_FLIGHT = 32;

    private final List<PublishResponse> responses = new ArrayList<>();
    private Simulation sim;
    private int sent;
    private int read;

    private void create(int nodes) {
        sim = new Simulation(1, nodes)
                .set("delivery.subscriber-queue-bytes", 1_000_000)
                .set("mesh.outbound-queue-bytes", 1_000_000);
    }

    @Test
    void shouldLoseNothingToASubscriberThatReadsSlowly() {
        create(1);
        GrpcCall<MessageEvent> slow = sim.up()
                .grpc(sim.node(0))
                .open("Subscribe", MessageEvent.parser(), event -> read += event.hasMessage() ? 1 : 0);
        slow.send(List.of(SubscribeRequest.newBuilder().addTopics("t").build()));
        slow.halfClose();
        sim.run(ofMillis(100));

        publish();
        while (read < MESSAGES) {
            slow.pause();
            sim.run(ofMillis(30));
            int before = read;
            slow.resume();
            sim.awaitClosely("the next message", () -> read > before);
        }

        checkAccepted();
        assertThat(sim.node(0).metric("nexusd_messages_dropped_total")).isZero();
    }

    @Test
    void shouldServeOthersBesideASubscriberThatHasStalled() {
        create(1);
        sim.up().grpc(sim.node(0)).subscribe("t").pause();
        GrpcSubscription other = sim.node(0).client().subscribe("t");

        publish();

        other.awaitMessages(MESSAGES);
        checkAccepted();
        assertThat(sim.node(0).metric("nexusd_messages_dropped_total", "reason", "queue_full"))
                .isPositive();
    }

    /** All messages fit into the queue at the receiving node, but not into that of the link. */
    @Test
    void shouldLoseNothingBetweenNodesInTheFirstBurst() {
        int batches = 100;
        int perBatch = 50;
        create(2);
        sim.node(1).set("delivery.subscriber-queue-bytes", 64_000_000);
        GrpcSubscription subscription = sim.up().node(1).client().subscribe(awaiting("t"));
        sim.limitRate(sim.node(0), sim.node(1), 10_000_000);
        PublishBatch batch = PublishBatch.newBuilder()
                .addAllRequests(Collections.nCopies(perBatch, request(2560)))
                .build();

        GrpcCall<PublishBatchResponse> stream =
                sim.node(0).client().open("PublishBatchStream", PublishBatchResponse.parser(), response -> {});
        stream.send(Collections.nCopies(batches, batch));
        stream.halfClose();

        subscription.awaitMessages(batches * perBatch);
        sim.check();
        assertThat(stream.status().isOk()).isTrue();
        assertThat(sim.nodes()).allMatch(node -> node.metric("nexusd_messages_dropped_total") == 0);
    }

    /** Publishes with a number of calls at the same time, each of which awaits its response before the next one. */
    private void publish() {
        for (int caller = 0; caller < IN_FLIGHT; caller++) {
            publishNext();
        }
    }

    private void publishNext() {
        if (sent++ < MESSAGES) {
            GrpcCall<PublishResponse> call = sim.node(0)
                    .client()
                    .open("Publish", PublishResponse.parser(), response -> {
                        responses.add(response);
                        publishNext();
                    });
            call.send(List.of(request(MESSAGE_BYTES)));
            call.halfClose();
        }
    }

    private void checkAccepted() {
        sim.check();
        assertThat(responses).hasSize(MESSAGES).allMatch(PublishResponse::getSuccess);
    }

    private static PublishRequest request(int payloadBytes) {
        return PublishRequest.newBuilder()
                .setTopic("t")
                .setPayload(ByteString.copyFrom(new byte[payloadBytes]))
                .build();
    }
}
