package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.JobRequest;
import io.nexusd.proto.sidecar.JobStage;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.sim.load.Simulated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A tracked job whose worker has one attempt and a dead letter topic. */
@Simulated
class TrackedDeadLetterSimulationTest {
    private Simulation sim;
    private GrpcClient client;
    private List<MessageEvent> worker;
    private List<MessageEvent> undertaker;
    private List<MessageEvent> observer;
    private String id;

    @BeforeEach
    void publish() {
        sim = new Simulation(1, 2).set("data.dir", "data").up();
        client = sim.node(1).client();
        worker = subscribe(member("w", "t").setMaxDeliveries(1).setDeadLetterTopic("dead"));
        undertaker = subscribe(member("d", "dead"));
        observer = subscribe(GrpcClient.awaiting("t").setAckMode(AckMode.ACK_EXPLICIT));
        id = sim.node(0)
                .client()
                .publish(GrpcClient.message("t", "x").putHeaders(JobHeaders.KEEP_MS, "60000"))
                .getMessageId();
    }

    private static SubscribeRequest.Builder member(String group, String filter) {
        return GrpcClient.awaiting(filter).setGroup(group).setAckMode(AckMode.ACK_EXPLICIT);
    }

    private List<MessageEvent> subscribe(SubscribeRequest.Builder request) {
        List<MessageEvent> events = new ArrayList<>();
        GrpcCall<MessageEvent> call = client.open("Subscribe", MessageEvent.parser(), events::add);
        call.send(List.of(request.build()));
        call.halfClose();
        sim.await("the subscription", () -> !events.isEmpty());
        return events;
    }

    private Message last(List<MessageEvent> events, int count) {
        sim.await(
                "a message",
                () -> events.stream().filter(MessageEvent::hasMessage).count() == count);
        return events.stream()
                .filter(MessageEvent::hasMessage)
                .toList()
                .getLast()
                .getMessage();
    }

    private AckRequest.Builder report() {
        return AckRequest.newBuilder()
                .setSubscriptionId(worker.getFirst().getSubscriptionInfo().getSubscriptionId());
    }

    private TrackedJob call(String method) {
        return client.stream(method, List.of(JobRequest.newBuilder().setId(id).build()), TrackedJob.parser())
                .getFirst();
    }

    private TrackedJob await(JobStage state) {
        sim.untilAsserted(() -> assertThat(call("GetJob").getState()).isEqualTo(state));
        return call("GetJob");
    }

    @Test
    void shouldTrackTheJobAloneAndAgainAfterTheRetryOfItsDeadLetter() {
        client.acknowledge(report().addRejected(last(worker, 1).getDeliveryId()).setError("oops"));

        assertThat(await(JobStage.JOB_FAILED).getError()).isEqualTo("oops");
        assertThat(List.of(last(observer, 1), last(undertaker, 1)))
                .noneMatch(message -> message.containsHeaders(JobHeaders.TRACKED_BY));

        client.unsubscribe(undertaker.getFirst().getSubscriptionInfo().getSubscriptionId());
        sim.run(Duration.ofSeconds(2));
        client.admin("RetryJobs", JobDesk.all("d").build(), ActionResult.parser());
        long delivery = last(worker, 2).getDeliveryId();
        assertThat(call("GetJob").getState()).isEqualTo(JobStage.JOB_RUNNING);
        AckRequest.Builder done = report().addDeliveryIds(delivery);
        done.addResultsBuilder().setDeliveryId(delivery).setPayload(ByteString.copyFromUtf8("at last"));
        client.acknowledge(done);
        assertThat(await(JobStage.JOB_DONE).getResult().getPayload().toStringUtf8())
                .isEqualTo("at last");
    }

    @Test
    void shouldNotTrackTheJobOfABridgeThatContinuesThePublish() {
        Map<String, String> headers = new HashMap<>(last(worker, 1).getHeadersMap());

        AppliedOptions.reapply(headers);

        assertThat(headers).isEmpty();
    }

    @Test
    void shouldMakeNoDeadLetterOfACancelledJob() {
        long delivery = last(worker, 1).getDeliveryId();
        assertThat(call("CancelJob").getStopping()).isTrue();
        sim.await(
                "the order to stop",
                Duration.ofSeconds(1),
                () -> worker.getLast().getCancelledJobs().getDeliveryIdsList().contains(delivery));

        client.acknowledge(report().addRejected(delivery).setGiveUp(true));

        await(JobStage.JOB_CANCELLED);
        sim.run(Duration.ofSeconds(2));
        assertThat(undertaker).noneMatch(MessageEvent::hasMessage);
    }
}
