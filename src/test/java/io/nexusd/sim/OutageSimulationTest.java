package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.bus.Storage.Table;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names and MQTT sessions on nodes that are down for long, start one after the other, or start with less than before. */
@Simulated
@LongRun
class OutageSimulationTest {
    private static void assertNoLoss(Simulation sim) {
        for (SimNode node : sim.nodes()) {
            assertThat(node.metric("nexusd_messages_dropped_total"))
                    .isEqualTo(node.metric("nexusd_messages_dropped_total", "reason", "superseded"));
            assertThat(node.log())
                    .noneMatch(
                            line -> line.contains("lost") || line.contains("missing") || line.contains("session ends"));
        }
    }

    /** Leaves ten messages for both clients on the disk of the last node. */
    private static Visits stoppedInOrder(Simulation sim) {
        Visits visits = new Visits(sim.up()).come(0).leave();
        sim.node(0).client().publishNumbers("t/a", 0, 10);
        sim.nodes().forEach(SimNode::stop);
        return visits;
    }

    @Test
    void shouldNotCountAWeekWithoutADaemon() {
        Simulation sim = Visits.mesh(1, 1).up();
        Visits visits = new Visits(sim).come(0).leave();
        sim.node(0).client().publishNumbers("t/a", 0, 10);
        sim.run(ofMinutes(6));
        sim.node(0).client().kill();
        sim.node(0).vanish();
        sim.run(ofDays(7));
        sim.up().run(ofSeconds(2));

        visits.come(0).leave();

        assertThat(visits.ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 10));
        assertThat(visits.stream().hasGap()).isFalse();
    }

    @Test
    void shouldAddUpTheAbsenceOverRestartsAndReportTheExpiry() {
        Simulation sim = Visits.mesh(2, 1)
                .set("history.durable-subscription-ttl-ms", 100_000)
                .set("mqtt.max-session-expiry-s", 100)
                .up();
        new Visits(sim).come(0).leave();
        sim.node(0).client().publishNumbers("t/a", 0, 10);
        sim.run(ofSeconds(60));
        sim.node(0).kill();
        sim.run(ofHours(1));

        sim.up().run(ofSeconds(30));
        assertThat(sim.node(0).metric("nexusd_durable_backlog", "name", "billing"))
                .isEqualTo(10);
        assertThat(sim.node(0).metric("nexusd_durable_oldest_age_seconds")).isBetween(3685.0, 3700.0);
        assertNoLoss(sim);
        sim.run(ofSeconds(30));

        assertThat(sim.node(0).metric("nexusd_messages_dropped_total", "reason", "disconnected"))
                .isEqualTo(20);
        assertThat(sim.node(0).metric("nexusd_durable_expired_total")).isOne();
        assertThat(sim.node(0).metric("nexusd_durable_backlog")).isZero();
        assertThat(sim.node(0).log())
                .anyMatch(line -> line.startsWith("WARN") && line.contains("name=billing messages=10"));
    }

    @Test
    void shouldReportNothingAfterAStopInOrder() {
        Simulation sim = Visits.mesh(3, 3);
        Visits visits = stoppedInOrder(sim);
        sim.up();

        visits.come(0).leave();

        assertThat(visits.ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 10));
        assertThat(visits.stream().hasGap()).isFalse();
        assertNoLoss(sim);
    }

    @ParameterizedTest(name = "clients on node {0}")
    @ValueSource(ints = {0, 2})
    void shouldReportNoGapForOtherNodesThatWereStopped(int home) {
        Simulation sim = Visits.mesh(10, 3).up();
        Visits visits = new Visits(sim).come(home).leave();
        sim.node(1).client().publishNumbers("t/a", 0, 10);
        sim.run(ofSeconds(2));
        sim.nodes().forEach(SimNode::stop);
        sim.up();

        assertThat(visits.come(0).leave().ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 10));
        assertThat(visits.stream().hasGap()).isFalse();
        assertNoLoss(sim);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {2, 3})
    void shouldKeepWhatIsPublishedBeforeTheirNodeStarts(int size) {
        Simulation sim = Visits.mesh(11, size);
        Visits visits = stoppedInOrder(sim);
        sim.up(IntStream.range(0, size - 1).toArray());
        if (size == 2) {
            sim.node(0).client().publishNumbers("t/a", 10, 20);
        } else {
            // This node has a mirror of the absent one, and so knows its sessions.
            sim.node(1).client().publishUnconfirmed("t/a", numbers(10, 20));
        }
        sim.run(ofMinutes(15));

        sim.up(size - 1).run(ofSeconds(5));

        assertThat(visits.come(0).leave().ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 20));
        assertThat(visits.stream().hasGap()).isFalse();
    }

    @ParameterizedTest(name = "clients stay connected: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMergeWhatALateNodeHas(boolean isConnected) {
        Simulation sim = Visits.mesh(4, 2);
        Visits visits = stoppedInOrder(sim);
        sim.up(0);
        visits.come(0);
        if (!isConnected) {
            visits.leave();
        }
        sim.node(0).client().publishNumbers("t/a", 10, 15);

        sim.up(1).run(ofSeconds(5));
        (isConnected ? visits : visits.come(0)).leave();

        assertThat(visits.ofName)
                .isEqualTo(visits.ofDevice)
                .isEqualTo(
                        isConnected
                                ? Stream.concat(numbers(10, 15).stream(), numbers(0, 10).stream())
                                        .toList()
                                : numbers(0, 15));
        assertThat(sim.node(1).disk().rows(Table.SESSIONS)).isLessThanOrEqualTo(1);
        assertNoLoss(sim);
    }

    @ParameterizedTest(name = "unsubscribed: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMergeTheFiltersThatTheClientHasNotRemoved(boolean isRemoved) {
        Simulation sim = Visits.mesh(5, 2);
        stoppedInOrder(sim);
        sim.up(0).run(ofSeconds(25));
        MqttDevice device = sim.mqtt(0);
        assertThat(device.connect("d").isSessionPresent()).isFalse();
        if (isRemoved) {
            device.exchange(
                    MqttMessageBuilders.unsubscribe()
                            .messageId(1)
                            .addTopicFilter("t/#")
                            .build(),
                    MqttMessageType.UNSUBACK);
        }

        sim.up(1).run(ofSeconds(5));
        sim.node(1).client().publishNumbers("t/a", 10, 11);
        sim.run(ofSeconds(1));

        assertThat(device.texts()).isEqualTo(isRemoved ? List.of() : numbers(0, 11));
    }

    @ParameterizedTest(name = "their node {0}")
    @ValueSource(strings = {"restarts", "is gone"})
    void shouldHoldACleanStartAndADeletion(String then) {
        Simulation sim = Visits.mesh(6, 3);
        Visits visits = stoppedInOrder(sim);
        sim.up(0);
        visits.come(0);
        sim.node(0).client().unsubscribe(visits.stream().id());
        sim.mqtt(0).connect(MqttDevice.session("d", ofSeconds(0)).cleanSession(true));
        visits.leave();
        if (then.equals("restarts")) {
            sim.node(0).vanish();
            sim.up(0, 1);
        } else {
            sim.up(1);
            visits.come(1).leave();
            sim.node(0).kill();
        }

        sim.up(2).run(ofSeconds(5));
        visits.come(1).leave();

        assertThat(visits.ofName).isEqualTo(visits.ofDevice).isEmpty();
        assertThat(sim.node(2).disk().rows(Table.SESSIONS)).isLessThanOrEqualTo(1);
    }

    /** Leaves a name with 100 kB in each message. */
    private static void fill(Simulation sim, int node, int messages) {
        fill(sim.node(node).client(), node, messages);
    }

    private static void fill(GrpcClient client, int name, int messages) {
        client.pause(client.subscribe(Visits.named("n" + name, "of/" + name)).id());
        numbers(0, messages).forEach(number -> client.publish("of/" + name, "x".repeat(100_000)));
    }

    @Test
    void shouldRefuseToStartWithTooLittleMemoryAndDeleteNothing() {
        // Backlogs of this size get no pages on so large a node, so all messages are in memory.
        Simulation sim = Visits.mesh(7, 1).memory(512 << 20).up();
        int names = 5;
        for (int name = 0; name < names; name++) {
            fill(sim.node(0).client(), name, 70);
        }
        sim.node(0).stop();

        assertThatThrownBy(() -> sim.memory(32 << 20).up()).rootCause().hasMessageContaining("memory.limit-bytes");
        sim.node(0).kill();
        sim.memory(48 << 20).set("delivery.subscriber-queue-limit", 5).up();

        for (int name = 0; name < names; name++) {
            sim.node(0)
                    .client()
                    .subscribe(Visits.named("n" + name, "of/" + name))
                    .awaitMessages(70);
        }
        assertNoLoss(sim);
    }

    @Test
    void shouldLeaveOnItsDiskWhatTheLastNodeHasNoRoomFor() {
        Simulation sim = Visits.mesh(8, 3).memory(32 << 20).up();
        for (int node = 0; node < 3; node++) {
            fill(sim, node, 100);
        }

        sim.nodes().forEach(SimNode::stop);
        sim.up();

        for (int node = 0; node < 3; node++) {
            assertThat(sim.node(node)
                            .client()
                            .subscribe(Visits.named("n" + node, "of/" + node))
                            .awaitMessages(100)
                            .messages())
                    .hasSize(100);
        }
    }

    @Test
    void shouldKeepStoredMessagesBesideJobsLogsAndSlowSubscribers() {
        Simulation sim = Visits.mesh(12, 1)
                .memory(32 << 20)
                .set("jobs.groups", "idle/idle")
                .up();
        fill(sim, 0, 120);
        sim.grpc(sim.node(0)).subscribe("idle").pause();

        numbers(0, 300).forEach(number -> sim.node(0).client().publish("idle", "x".repeat(100_000)));
        sim.run(ofSeconds(3));

        assertThat(sim.node(0).metric("nexusd_memory_pressure_total", "action", "dropped"))
                .isPositive();
        assertThat(sim.node(0).metric("nexusd_durable_backlog")).isEqualTo(120);
    }

    @Test
    void shouldDeliverAndAlertWhileADiskHangs() {
        Simulation sim = Visits.mesh(9, 2).up();
        Visits visits = new Visits(sim).come(1).leave();
        GrpcSubscription plain = sim.node(1).client().subscribe(GrpcClient.awaiting("t/#"));
        sim.node(1).pause().endAfter(ofSeconds(8));
        sim.run(ofSeconds(20));
        assertThat(sim.node(1).log()).as("a pause is no stall").noneMatch(line -> line.contains("stalled"));
        sim.node(1).disk().stall();

        GrpcClient.Flood flood = sim.node(0).client().flood("t/a", 200, 1000);
        plain.awaitMessages(200);
        assertThat(flood.accepted()).as("confirmations before the commit").isZero();
        assertThat(sim.node(1).metric("nexusd_data_stalled"))
                .as("the messages did not wait for the alert")
                .isZero();
        assertThatThrownBy(() -> sim.node(1)
                        .client()
                        .publish(GrpcClient.message("state", "m").setRetain(true)))
                .hasMessageContaining("stalled");
        assertThat(sim.node(1).metric("nexusd_data_stalled")).isOne();
        assertThat(sim.node(1).log()).anyMatch(line -> line.startsWith("ERROR") && line.contains("stalled"));

        sim.node(1).disk().resume();
        sim.run(ofSeconds(2));
        assertThat(sim.node(1).metric("nexusd_data_refusing")).isZero();
        sim.nodes().forEach(SimNode::vanish);
        sim.up();
        assertThat(visits.come(0).leave().ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 200));
    }

    @Test
    void shouldDeliverOnceWhatBothALogAndAnotherCopyHaveAfterALongPartition() {
        Simulation sim = Visits.mesh(1, 2).up();
        Visits visits = new Visits(sim).come(0).leave();
        sim.isolate(0);
        sim.run(ofSeconds(10));
        visits.come(1).leave().come(0);
        sim.node(1).client().publishNumbers("t/a", 0, 10);
        sim.run(ofMinutes(4));

        sim.heal();
        sim.awaitMesh();
        visits.leave();

        assertThat(visits.ofName).isEqualTo(numbers(0, 10));
        assertThat(visits.ofDevice).isEqualTo(numbers(0, 10));
    }
}
