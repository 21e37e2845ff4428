package io.nexusd.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained messages in data directories, on disks that lose what was not committed. */
@Simulated
@LongRun
class StoredRetainedSimulationTest {
    private static Simulation mesh(long seed, int size) {
        return new Simulation(seed, size).set("data.dir", "data").set("mqtt.port", 1883);
    }

    private static PublishRequest.Builder retained(String topic, String text) {
        return GrpcClient.message(topic, text).setRetain(true);
    }

    /** Everything that a new subscriber gets, so that a value that is corrected later shows too. */
    private static List<String> state(Simulation sim, int node) {
        MqttDevice device = sim.mqtt(node);
        device.connect(MqttDevice.session("", ofSeconds(0)).cleanSession(true));
        device.subscribe("s/#");
        sim.run(ofSeconds(3));
        device.disconnect();
        return device.texts();
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void shouldKeepWhatWasConfirmedThroughThePowerLossOfAllNodes(int size) {
        Simulation sim = mesh(1, size).up();
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(50)));
        GrpcClient client = sim.node(0).client();
        client.publish(retained("s/kept", "old"));
        client.publish(retained("s/cleared", "cleared"));
        client.publish(retained("s/brief", "brief").setTtlMs(10_000));
        client.publish(retained("s/lasting", "lasting").setTtlMs(3_600_000));
        client.publish(retained("s/kept", "new"));
        client.publish(retained("s/cleared", ""));
        sim.nodes().forEach(SimNode::vanish);
        sim.run(ofSeconds(11));

        assertThat(state(sim.up(), size - 1)).containsExactlyInAnyOrder("new", "lasting");
    }

    @ParameterizedTest(name = "through a {0}, without disk {1}")
    @CsvSource({"server, 0", "sidecar, 0", "sidecar, 1"})
    void shouldKeepAConfirmedValueThroughTheLossOfOneDisk(String role, int lost) {
        Simulation sim = mesh(3, 3);
        sim.node(2).set("node.role", "sidecar").set("data.dir", "memory");
        sim.up();
        sim.node(1 - lost).disk().setLatency(ofMillis(200));
        sim.node(role.equals("server") ? 0 : 2).client().publish(retained("s/a", "kept"));
        sim.nodes().forEach(SimNode::vanish);
        sim.node(lost).loseDisk();

        assertThat(state(sim.up(), 0)).containsExactly("kept");
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2})
    void shouldAvoidASecondDiskThatHangs(int hanging) {
        Simulation sim = mesh(4, 3).up();
        sim.node(hanging).disk().stall();
        Duration before = sim.now();
        for (int i = 0; i < 10; i++) {
            sim.node(0).client().publish(retained("s/" + i, "m"));
        }

        assertThat(sim.now().minus(before)).isLessThan(ofSeconds(2));
        assertThat(sim.node(3 - hanging).disk().rows(Table.RETAINED)).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "hanging", "frozen", "killed"})
    void shouldConfirmFromOneDiskIfTheOtherServerIs(String fault) {
        Simulation sim = mesh(5, 2).up();
        switch (fault) {
            case "full" -> sim.node(1).disk().setFull(true);
            case "hanging" -> sim.node(1).disk().stall();
            case "frozen" -> sim.node(1).pause();
            default -> sim.node(1).kill();
        }
        sim.node(0).client().publish(retained("s/a", "kept"));

        assertThat(sim.node(0).disk().rows(Table.RETAINED)).isOne();
    }

    @Test
    void shouldCommitManyPublishesAtOnce() {
        Simulation sim = mesh(2, 1).up();
        sim.node(0).disk().setLatency(ofMillis(20));
        MqttDevice device = sim.mqtt(0);
        device.connect(MqttDevice.session("d", ofSeconds(0)));
        long commits = sim.node(0).disk().commits();

        for (int i = 1; i <= 200; i++) {
            device.send(
                    MqttDevice.message("s/" + i, "m" + i, 1, i).retained(true).build());
        }
        sim.awaitClosely(
                "all answers", () -> device.packets(MqttMessageType.PUBACK).size() == 200);
        sim.node(0).vanish();

        assertThat(sim.node(0).disk().commits() - commits).isBetween(1L, 3L);
        assertThat(state(sim.up(), 0)).hasSize(200);
    }

    /** Nodes without a disk forget a cleared topic after an hour. */
    @Test
    void shouldNotDeliverWhatWasClearedOrReplacedWhileANodeWasAway() {
        Simulation sim = mesh(3, 2).up();
        List.of("kept", "cleared", "replaced")
                .forEach(name -> sim.node(0).client().publish(retained("s/" + name, name)));
        sim.node(0).kill();
        sim.node(1).client().publish(retained("s/cleared", ""));
        sim.node(1).client().publish(retained("s/replaced", "new"));
        sim.node(1).kill();
        sim.run(ofDays(3));
        sim.up(1).run(ofSeconds(10));

        sim.node(0).start();
        sim.awaitClosely("the start", sim.node(0)::isStarted);

        assertThat(state(sim, 0)).containsExactlyInAnyOrder("kept", "new");
        assertThat(state(sim, 1)).containsExactlyInAnyOrder("kept", "new");
    }

    @Test
    void shouldDeleteTheRowsOfOldTombstonesAndNoneForALowerLimit() {
        Simulation sim = mesh(4, 1).up();
        List.of("a", "b", "c").forEach(name -> sim.node(0).client().publish(retained("s/" + name, name)));
        sim.node(0).client().publish(retained("s/c", ""));
        sim.node(0).kill().set("retained.max-messages", 1);
        sim.run(ofDays(31));

        assertThat(state(sim.up(), 0)).containsExactly("a", "b");
        sim.await("the end of the tombstone", () -> sim.node(0).disk().rows(Table.RETAINED) == 2);
    }

    @ParameterizedTest(name = "through node {0}")
    @ValueSource(ints = {0, 1})
    void shouldRefuseNewValuesOfAFullServerButSilenceNoDevice(int node) {
        Simulation sim = mesh(7, 2);
        sim.node(0).set("retained.max-bytes", 20_000);
        sim.node(1).set("node.role", "sidecar").set("data.dir", "");
        GrpcClient client = sim.up().node(node).client();
        GrpcSubscription live = client.subscribe("s/state");
        String large = "x".repeat(18_800);
        client.publish(retained("s/state", "old"));
        client.publish(retained("s/flag", "on"));
        client.publish(retained("s/large", large));

        assertThatThrownBy(() -> client.publish(retained("s/new", "x"))).hasMessageContaining("PUB TOPIC '' --retain");
        client.publish(retained("s/flag", "f".repeat(1000)));
        MqttDevice device = sim.mqtt(node);
        device.connect("device");
        device.send(MqttDevice.message("s/state", large, 0, 0).retained(true).build());
        sim.run(ofSeconds(1));
        assertThat(device.isOpen()).isTrue();
        assertThat(live.payloads()).containsExactly("old", large);
        assertThat(state(sim, 0)).containsExactly("f".repeat(1000), large);
        assertThat(sim.node(node).metric("nexusd_retained_unstored_total")).isOne();
        sim.node(0).client().publish(retained("s/large", ""));
        sim.run(ofSeconds(2));
        client.publish(retained("s/new", "x"));
    }

    @Test
    void shouldRefuseRetainedPublishesWhileTheDiskFails() {
        Simulation sim = mesh(5, 1).up();
        GrpcClient client = sim.node(0).client();
        GrpcSubscription plain = client.subscribe("plain");
        sim.node(0).disk().setFailing(true);

        assertThatThrownBy(() -> client.publish(retained("s/a", "unconfirmed"))).hasMessageContaining("disk I/O error");
        assertThatThrownBy(() -> client.publish(retained("s/b", "refused"))).hasMessageContaining("disk I/O error");
        client.publish("plain", "flows");
        sim.node(0).disk().setFailing(false);
        sim.run(ofSeconds(3));
        client.publish(retained("s/a", "later"));
        sim.node(0).kill();

        assertThat(plain.payloads()).containsExactly("flows");
        assertThat(state(sim.up(), 0)).containsExactly("later");
    }

    @Test
    void shouldClearTopicsInAFullDirectory() {
        Simulation sim = mesh(6, 1).set("data.max-bytes", 100_000).up();
        GrpcClient client = sim.node(0).client();
        client.publish(retained("s/large", "x".repeat(200_000)));
        sim.await("the refusal", () -> sim.node(0).metric("nexusd_data_refusing") == 1);

        assertThatThrownBy(() -> client.publish(retained("s/a", "refused"))).hasMessageContaining("data.max-bytes");
        client.publish(retained("s/large", ""));
        sim.await("room", () -> sim.node(0).metric("nexusd_data_refusing") == 0);
        client.publish(retained("s/b", "taken"));

        assertThat(state(sim, 0)).containsExactly("taken");
    }

    @ParameterizedTest(name = "disk {0} fails, and disk {1} is slow")
    @CsvSource({"0, 1", "0, 2", "1, 0", "1, 2", "2, 0", "2, 1"})
    void shouldConfirmFromTwoDisksIfAThirdFails(int failing, int slow) {
        Simulation sim = mesh(3, 4);
        sim.node(3).set("node.role", "sidecar").set("data.dir", "memory");
        sim.up();
        sim.node(failing).disk().setFailing(true);
        sim.node(slow).disk().setLatency(ofMillis(300));
        sim.node(3).client().publish(retained("s/a", "kept"));
        sim.nodes().forEach(SimNode::vanish);

        assertThat(sim.select(0, 1, 2))
                .filteredOn(server -> server.disk().rows(Table.RETAINED) == 1)
                .hasSize(2);
    }
}
