package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In MQTT, a leading wildcard matches no topic that begins with {@code $}. For other members of a group it does. */
@Simulated
class MqttGroupsSimulationTest {
    private static final String DOLLAR = "%$aws/x";

    private static Simulation mesh() {
        return new Simulation(1, 3).set("mqtt.port", 1883).set("data.dir", "data");
    }

    private static MqttDevice member(Simulation sim, int node) {
        MqttDevice device = sim.mqtt(node);
        device.connect("member");
        device.subscribe("$share/g/#");
        sim.run(ofSeconds(1));
        return device;
    }

    private static GrpcSubscription worker(GrpcClient client) {
        return client.subscribe(GrpcClient.awaiting("#")
                .setGroup("g")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(100));
    }

    private static void assertNoJob(SimNode node) {
        assertThat(node.client().publish(DOLLAR, "x").getSubscriberCount()).isZero();
    }

    @Test
    void shouldCollectNoSuchJobForAGroupOfMqttMembers() {
        Simulation sim = mesh().up();
        MqttDevice member = member(sim, 0);
        sim.nodes().forEach(MqttGroupsSimulationTest::assertNoJob);
        assertThat(sim.node(1).view("/explainz?topic=aws/x").encode()).contains("\"g\"");
        assertThat(sim.node(1).view("/explainz?topic=%25$aws/x").getJsonArray("groups"))
                .isEmpty();
        member.disconnect();

        sim.nodes().forEach(SimNode::kill);
        sim.up().run(ofSeconds(5));

        sim.nodes().forEach(MqttGroupsSimulationTest::assertNoJob);
        sim.node(1).client().publish("aws/x", "job");
        MqttDevice returned = member(sim, 2);
        sim.untilAsserted(() -> assertThat(returned.texts()).containsExactly("job"));
    }

    @ParameterizedTest(name = "on node {0}")
    @ValueSource(ints = {0, 1, 2})
    void shouldKeepSuchJobsForAWorkerThatIsAway(int node) {
        Simulation sim = mesh().up();
        MqttDevice member = member(sim, 0);
        GrpcClient first = sim.grpc(sim.node(node));
        worker(first);
        first.kill();
        sim.run(ofSeconds(2));

        sim.node(1).client().publishNumbers(DOLLAR, 0, 50);
        sim.node(1).client().publish("aws/x", "behind them");
        sim.run(ofSeconds(60));

        assertThat(member.texts()).containsExactly("behind them");
        GrpcSubscription second = worker(sim.grpc(sim.node(node)));
        sim.run(ofSeconds(30));
        assertThat(second.payloads()).containsExactlyInAnyOrderElementsOf(numbers(0, 50));
    }

    private static void plainMember(Simulation sim, int node) {
        MqttDevice device = sim.mqtt(node);
        device.connect("member" + node);
        device.exchange(
                MqttMessageBuilders.subscribe()
                        .messageId(1)
                        .addSubscription(MqttQoS.AT_MOST_ONCE, "$share/g/#")
                        .build(),
                MqttMessageType.SUBACK);
    }

    private static GrpcSubscription plainMember(GrpcClient client) {
        return client.subscribe(GrpcClient.awaiting("#").setGroup("g"));
    }

    @ParameterizedTest(name = "on {0} nodes")
    @ValueSource(ints = {3, 12})
    void shouldPassOverMqttMembersWithoutAcknowledgements(int size) {
        Simulation sim = new Simulation(1, size).set("mqtt.port", 1883).up();
        for (int node = 0; node < size; node++) {
            plainMember(sim, node);
        }
        sim.run(ofSeconds(2));
        sim.node(0).client().publish(DOLLAR, "for nobody");
        GrpcSubscription other = plainMember(sim.node(2).client());

        for (int node = 0; node < size; node++) {
            sim.node(node).client().publishNumbers(DOLLAR, 20 * node, 20 * node + 20);
        }
        sim.run(ofSeconds(2));

        assertThat(other.payloads()).containsExactlyInAnyOrderElementsOf(numbers(0, 20 * size));
        sim.nodes().forEach(SimNode::awaitBalance);
    }

    @Test
    void shouldCountAGroupOnlyWhileAMemberMayGetTheMessage() {
        Simulation sim = mesh().up();
        plainMember(sim, 0);
        sim.run(ofSeconds(2));
        sim.nodes().forEach(MqttGroupsSimulationTest::assertNoJob);
        assertThat(sim.node(1).view("/peerz").encode()).contains("$share/g/#").doesNotContain("$mqtt");

        GrpcSubscription other = plainMember(sim.node(0).client());
        assertThat(sim.node(1).client().publish(DOLLAR, "x").getSubscriberCount())
                .isOne();

        sim.node(0).client().unsubscribe(other.id());
        sim.run(ofSeconds(2));
        sim.nodes().forEach(MqttGroupsSimulationTest::assertNoJob);
    }
}
