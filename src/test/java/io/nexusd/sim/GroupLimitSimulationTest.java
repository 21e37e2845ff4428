package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A group that a node does not refuse keeps its jobs, however many there are. */
@Simulated
@LongRun
class GroupLimitSimulationTest {
    private static final int QUOTA_EXCEEDED = 0x97;

    private static SubscribeRequest.Builder worker(String group, String... filters) {
        return GrpcClient.awaiting(filters).setGroup(group).setAckMode(AckMode.ACK_EXPLICIT);
    }

    @Test
    void shouldRefuseTheWorkersOfAFurtherGroupUntilAnotherOneIsIdle() {
        Simulation sim =
                new Simulation(1, 1).set("mqtt.port", 1883).memory(512L << 20).up();
        GrpcClient client = sim.node(0).client();
        String[] filters = IntStream.range(0, 64).mapToObj(i -> "t/" + i).toArray(String[]::new);
        GrpcSubscription first = client.subscribe(worker("g0", filters));
        IntStream.range(1, 256).forEach(i -> client.subscribe(worker("g" + i, filters)));
        sim.run(ofSeconds(2));

        Status refusal = client.trySubscribe(worker("further", "j")).awaitEnd();
        assertThat(refusal.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refusal.getDescription()).contains("'further'", "16384 groups", "GROUPS");
        MqttDevice device = sim.mqtt(0);
        device.connect("device");
        assertThat(((MqttSubAckMessage) device.subscribe("$share/further/j"))
                        .payload()
                        .reasonCodes())
                .containsExactly(QUOTA_EXCEEDED);
        assertThat(client.subscribe(worker("g1", "t/1")).status()).isNull();

        client.unsubscribe(first.id());
        sim.run(ofSeconds(2));
        client.unsubscribe(client.subscribe(worker("further", "j")).id());
        client.publish("j", "job");
        assertThat(client.subscribe(worker("further", "j")).awaitMessages(1).payloads())
                .containsExactly("job");
    }
}
