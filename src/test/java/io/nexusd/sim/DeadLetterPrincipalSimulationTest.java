package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.JobHeaders;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With access rules, even an anonymous publisher is a principal, which owns its deduplication ids. */
@Simulated
class DeadLetterPrincipalSimulationTest {
    private static final String RULES =
            "rules: [{who: [anonymous], allow: [admin, publish, subscribe], topics: ['#']}]";

    private static SubscribeRequest.Builder member(String group, String filter) {
        return GrpcClient.awaiting(filter).setGroup(group).setAckMode(AckMode.ACK_EXPLICIT);
    }

    @Test
    void shouldReturnAJobToItsPrincipalAndNameThatToNoReceiver(@TempDir Path dir) throws IOException {
        Simulation sim = new Simulation(1, 2)
                .set("data.dir", "data")
                .set("jobs.dedup-window-ms", 1000)
                .set("acl.file", Files.writeString(dir.resolve("acl.yaml"), RULES));
        sim.applicationNetwork = "127.";
        sim.up();
        GrpcClient client = sim.node(1).client();
        GrpcSubscription worker =
                client.subscribe(member("w", "t").setMaxDeliveries(1).setDeadLetterTopic("dead"));
        GrpcSubscription undertaker = client.subscribe(member("d", "dead"));
        GrpcSubscription observer = client.subscribe("dead");
        PublishRequest.Builder job = GrpcClient.message("t", "x").putHeaders(JobHeaders.DEDUP_ID, "id");
        sim.node(0).client().publish(job);
        client.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(worker.id())
                .addRejected(worker.awaitMessages(1).messages().getFirst().getDeliveryId()));
        for (GrpcSubscription receiver : List.of(undertaker, observer)) {
            assertThat(receiver.awaitMessages(1).messages().getFirst().getHeadersMap())
                    .doesNotContainValue("anonymous");
        }
        client.unsubscribe(undertaker.id());
        sim.run(Duration.ofSeconds(3));

        client.admin("RetryJobs", JobDesk.all("d").build(), ActionResult.parser());

        worker.awaitMessages(2);
        sim.run(Duration.ofSeconds(3));
        assertThat(sim.node(0).client().publish(job).getDuplicate()).isTrue();
    }
}
