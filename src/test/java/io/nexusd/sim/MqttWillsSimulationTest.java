package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which node publishes the will of an MQTT client, and when. The payload of a will is the id of its client. */
@Simulated
@LongRun
class MqttWillsSimulationTest {
    /** Large enough to tell by the memory of a node whether it has a replica. */
    private static final int WILL_BYTES = 4000;

    private Simulation sim;
    private GrpcSubscription wills;

    private void start(int nodes) {
        sim = new Simulation(nodes, nodes)
                .set("mqtt.port", 1883)
                .set("mesh.full-mesh-limit", 4)
                .up();
        wills = sim.node(1).client().subscribe(awaiting("wills"));
    }

    private MqttDevice insured(String id, int delayS) {
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.WILL_DELAY_INTERVAL, delayS));
        properties.add(new MqttProperties.UserProperty("padding", "x".repeat(WILL_BYTES)));
        MqttDevice device = sim.mqtt(0);
        device.connect(MqttDevice.session(id, ofHours(1))
                .willFlag(true)
                .willTopic("wills")
                .willMessage(id.getBytes(UTF_8))
                .willProperties(properties));
        sim.run(ofSeconds(1));
        return device;
    }

    /** The larger mesh is sparse. */
    @ParameterizedTest
    @ValueSource(ints = {4, 7})
    void shouldPublishTheWillsOfAKilledNodeOnceAfterTheirDelayUnlessTheirClientsReconnect(int nodes) {
        start(nodes);
        insured("gone", 0);
        insured("back", 0);
        insured("delayed", 40);
        sim.node(0).vanish();
        sim.mqtt(2).connect("back");

        sim.run(ofSeconds(25));
        assertThat(wills.payloads()).containsExactly("gone");
        sim.run(ofSeconds(35));
        assertThat(wills.payloads()).containsExactly("gone", "delayed");
    }

    @Test
    void shouldDisconnectOnlyTheClientsOfANodeThatReturnsWhoseWillsAreSpent() {
        start(4);
        MqttDevice spent = insured("spent", 0);
        insured("withdrawn", 0).disconnect();
        sim.run(ofSeconds(1));
        MqttDevice withoutWill = sim.mqtt(0);
        withoutWill.connect("withdrawn");
        sim.isolate(0).last(ofSeconds(20));
        sim.run(ofSeconds(20));

        assertThat(wills.payloads()).containsExactly("spent");
        assertThat(spent.isOpen()).isFalse();
        assertThat(withoutWill.isOpen()).isTrue();
    }

    /** Kills node 0 when nodes 2 and 3 have its wills: the first has missed that the second replaces it. */
    private void killWhileTheStandbyChanges(long seed, int nodes) {
        sim = new Simulation(seed, nodes).set("mqtt.port", 1883).set("mesh.full-mesh-limit", 4);
        sim.nodes().forEach(node -> node.set("node.zone", "a"));
        sim.node(2).set("node.zone", "");
        sim.node(3).set("node.zone", "b");
        sim.up(IntStream.range(0, nodes).filter(index -> index != 3).toArray());
        wills = sim.node(1).client().subscribe(awaiting("wills"));
        insured("gone", 0);
        insured("delayed", 40);
        sim.slow(sim.select(0, 2), sim.select(3), Duration.ofMillis(300));
        SimNode next = sim.node(3).start();
        sim.await("the start", next::isStarted);
        sim.await(
                "the replicas",
                () -> next.metric("nexusd_memory_held_bytes", "holder", "subscriptions") > 2 * WILL_BYTES);
        sim.node(0).vanish();
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "2, 4", "3, 4", "4, 7", "5, 7"})
    void shouldPublishAWillOnceIfItsNodeIsKilledWhileTheStandbyChanges(long seed, int nodes) {
        killWhileTheStandbyChanges(seed, nodes);

        sim.run(ofSeconds(90));

        assertThat(wills.payloads()).containsExactly("gone", "delayed");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldPublishAWillIfOneOfTwoStandbysIsKilledToo(int standby) {
        killWhileTheStandbyChanges(1, 4);
        sim.run(ofSeconds(25));

        sim.node(standby).vanish();
        sim.run(ofSeconds(65));

        assertThat(wills.payloads()).containsExactly("gone", "delayed");
    }

    @Test
    void shouldPublishAWillOnTheNodeThatTakesOver() {
        start(4);
        insured("device", 0);
        sim.mqtt(2).connect(MqttDevice.session("device", ofHours(1)).cleanSession(true));
        sim.run(ofSeconds(3));

        assertThat(wills.payloads()).containsExactly("device");
        assertThat(wills.messages().get(0).getSourceNodeId())
                .isEqualTo(sim.node(2).id());
    }

    @Test
    void shouldPublishAWillAfterAPauseOnlyIfItsClientHasNotConnectedElsewhere() {
        start(4);
        List<MqttDevice> devices = List.of(insured("back", 0), insured("gone", 0));
        sim.node(0).pause().endAfter(ofSeconds(4));
        devices.forEach(MqttDevice::kill);
        sim.run(ofSeconds(3));
        sim.mqtt(2).connect("back");
        sim.run(ofSeconds(15));

        assertThat(wills.payloads()).containsExactly("gone");
    }
}
