package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Links that stall, break or are slow: nothing is lost or repeated, and the order is kept. */
@Simulated
@LongRun
class LinkSimulationTest {
    private static final int FLOOD = 100_000;
    private static final int STEP = 300;

    /** 4 Mbit/s, at which a long message takes longer than the peer timeout. */
    private static final int SLOW_BYTES_PER_SECOND = 500_000;

    private static final int LONG_BYTES = 4_000_000;

    enum Stall {
        CUT,
        PAUSE;

        Fault begin(Simulation sim) {
            return this == CUT ? sim.isolate(1) : sim.node(1).pause();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverOnceToASuspectedPeerWithoutDelayingOthers(Stall stall) {
        Simulation sim = new Simulation(1, 3).up();
        GrpcSubscription disturbed = sim.node(1).client().subscribe(awaiting("steady/#"));
        GrpcSubscription undisturbed = sim.node(2).client().subscribe(awaiting("steady/#"));
        publishToBoth(sim, 0);
        disturbed.awaitMessages(STEP);

        Fault fault = stall.begin(sim);
        publishToBoth(sim, STEP);
        undisturbed.awaitMessages(2 * STEP);
        sim.await(
                "a suspicion",
                () -> sim.node(0).client().peers().stream()
                        .anyMatch(peer -> peer.getStatus().equals("suspected")));
        assertThat(disturbed.messages()).hasSize(STEP);
        fault.last(ofSeconds(1));
        publishToBoth(sim, 2 * STEP);

        sim.check();
        assertThat(undisturbed.payloads()).isEqualTo(numbers(0, 3 * STEP));
        assertThat(disturbed.payloads()).isEqualTo(numbers(0, 3 * STEP));
        assertThat(sim.node(0).metric("nexusd_messages_dropped_total")).isZero();
    }

    private static void publishToBoth(Simulation sim, int from) {
        numbers(from, from + STEP)
                .forEach(number -> assertThat(
                                sim.node(0).client().publish("steady/a", number).getSubscriberCount())
                        .isEqualTo(2));
    }

    @ParameterizedTest
    @CsvSource({
        "CUT, 0, mesh.outbound-queue-limit, 200000",
        "CUT, 0, delivery.backpressure-policy, block",
        "PAUSE, 0, mesh.outbound-queue-limit, 200000",
        "CUT, 50, mesh.outbound-queue-limit, 200000"
    })
    void shouldDeliverAFloodOnceAndInOrderDespiteAStallOfThreeSeconds(
            Stall stall, int delayMs, String key, String value) {
        Simulation sim = new Simulation(1, 2).set(key, value).up();
        sim.slow(sim.select(0), sim.select(1), ofMillis(delayMs));
        GrpcSubscription subscription =
                sim.node(1).client().subscribe(awaiting("flood").setAcceptBatches(true));

        GrpcClient.Flood flood = sim.node(0).client().flood("flood", FLOOD, 25_000);
        subscription.awaitMessages(FLOOD / 5);
        stall.begin(sim).last(ofSeconds(3));
        subscription.awaitMessages(FLOOD);

        sim.check();
        assertThat(flood.accepted()).isEqualTo(FLOOD);
        assertThat(subscription.payloads()).isEqualTo(numbers(0, FLOOD));
    }

    @Test
    void shouldEncodeFewBatchesAheadOfAnUnreachablePeerAndSendTheRestLater() {
        Simulation sim = new Simulation(1, 2).up();
        sim.subscriber("large", 1);
        Publisher publisher = sim.publisher(0).publish("large", 1).awaitConfirmed();
        double before = sim.node(0).metric("nexusd_mesh_bytes_sent_total");

        sim.isolate(1);
        publisher.publish("large", 40, 100_000);
        sim.run(ofSeconds(1));

        // The window of the stream has 1 MiB.
        assertThat(sim.node(0).metric("nexusd_mesh_bytes_sent_total") - before).isBetween(300_000.0, 1_600_000.0);
        sim.heal();
        sim.checkNothingLost();
    }

    @Test
    void shouldDeliverLongAndShortMessagesOnceInBothDirectionsOfASlowLink() {
        Simulation sim = new Simulation(1, 2).up();
        sim.limitRate(sim.node(0), sim.node(1), SLOW_BYTES_PER_SECOND);
        List<GrpcSubscription> subscriptions = sim.nodes().stream()
                .map(node -> node.client().subscribe(awaiting("long", "short")))
                .toList();

        sim.nodes().forEach(node -> node.client().publish("long", "x".repeat(LONG_BYTES)));
        for (String number : numbers(0, 120)) {
            sim.node(0).client().publish("short", number);
            sim.run(ofMillis(100));
        }
        subscriptions.forEach(subscription -> subscription.awaitMessages(122));

        sim.check();
        for (GrpcSubscription subscription : subscriptions) {
            assertThat(subscription.payloads("long")).hasSize(2);
            assertThat(subscription.payloads("short")).isEqualTo(numbers(0, 120));
        }
        for (SimNode node : sim.nodes()) {
            assertThat(node.metric("nexusd_mesh_reconnects_total")).isZero();
            assertThat(node.metric("nexusd_mesh_peers_gone_total")).isZero();
            assertThat(node.metric("nexusd_mesh_bytes_sent_total"))
                    .isStrictlyBetween(1.0 * LONG_BYTES, 1.5 * LONG_BYTES);
        }
    }

    @Test
    void shouldDetectAHaltedPeerDuringALongMessage() {
        Simulation sim = new Simulation(1, 2).up();
        sim.node(1).client().subscribe(awaiting("long"));
        sim.limitRate(sim.node(0), sim.node(1), SLOW_BYTES_PER_SECOND);

        sim.node(0).client().publish("long", "x".repeat(LONG_BYTES));
        Fault halt = sim.node(1).pause();

        sim.await(
                "its removal",
                ofSeconds(10),
                () -> sim.node(0).metric("nexusd_mesh_peers_gone_total", "reason", "dead") == 1);
        halt.end();
        sim.awaitMesh();
    }

    @Test
    void shouldContinueToFetchRetainedMessagesOverASlowLinkAfterACut() {
        int retained = 80;
        Simulation sim = new Simulation(1, 2);
        sim.node(0).peers(0);
        sim.up(0);
        numbers(0, retained)
                .forEach(number -> sim.node(0)
                        .client()
                        .publish(message("kept/" + number, "x".repeat(100_000)).setRetain(true)));
        sim.limitRate(sim.node(0), sim.node(1), SLOW_BYTES_PER_SECOND);
        SimNode joining = sim.node(1).start();
        sim.await(
                "some of them",
                () -> joining.isStarted() && joining.metric("nexusd_retained_messages") >= retained / 4.0);

        Fault cut = sim.isolate(0);
        sim.await("a removal", () -> joining.metric("nexusd_mesh_peers_gone_total", "reason", "dead") == 1);
        int kept = (int) joining.metric("nexusd_retained_messages");
        cut.end();

        assertThat(kept).isBetween(retained / 4, retained - 1);
        sim.untilAsserted(() -> assertThat(joining.log())
                .filteredOn(line -> line.contains("retained messages fetched"))
                .singleElement()
                .asString()
                .endsWith("messages=" + (retained - kept)));
        assertThat(joining.metric("nexusd_retained_messages")).isEqualTo(retained);
    }

    @Test
    void shouldCountMessagesLostWithADeadReceiver() {
        Simulation sim = new Simulation(1, 2).up();
        SimNode sender = sim.node(0);
        GrpcSubscription subscription = sim.node(1).client().subscribe(awaiting("flood"));
        GrpcClient.Flood flood = sender.client().flood("flood", 40_000, 20_000);
        subscription.awaitMessages(5_000);

        sim.node(1).kill();
        sim.await("the end of the flood", flood::hasEnded);
        sim.check();
        sim.await("empty queues", () -> sender.metric("nexusd_messages_queued") == 0);

        int forwarded = (int) sender.metric("nexusd_messages_forwarded_total");
        assertThat(flood.accepted()).isEqualTo(40_000);
        assertThat(subscription.payloads())
                .doesNotHaveDuplicates()
                .hasSizeBetween(forwarded - 2_000, forwarded + 10_000);
        assertThat(forwarded + sender.metric("nexusd_messages_dropped_total"))
                .isEqualTo(sender.metric("nexusd_messages_targets_total"));
    }

    @Test
    void shouldDeliverNothingTwiceIfTheSenderDies() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcSubscription subscription = sim.node(1).client().subscribe(awaiting("flood"));
        sim.node(0).client().flood("flood", 1_000_000, 20_000);
        subscription.awaitMessages(5_000);

        sim.node(0).kill();

        sim.check();
        assertThat(subscription.payloads())
                .isEqualTo(numbers(0, subscription.messages().size()));
    }

    @Test
    void shouldDeliverQueuedMessagesToARestartedNode() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcClient sender = sim.node(0).client();
        GrpcSubscription before = sim.node(1).client().subscribe(awaiting("steady"));
        sender.publishNumbers("steady", 0, 10);
        sim.run(ofSeconds(2));

        sim.node(1).kill();
        sender.publishNumbers("steady", 10, 30);
        sim.await("the start", sim.node(1).start()::isStarted);
        GrpcSubscription after = sim.node(1).client().resume(before.resumption().addTopics("steady"));
        after.awaitMessages(20);
        sender.publish("steady", "30");

        sim.check();
        assertThat(after.info().getGapDetected()).isTrue();
        assertThat(after.info().getMissedMessageCount()).isEqualTo(-1);
        assertThat(after.payloads()).isEqualTo(numbers(10, 31));
    }

    @Test
    void shouldDialAMemberAtTheFixedIntervalHoweverOftenThatFails() {
        Simulation sim = new Simulation(1, 2).up(0);
        Fault firewall = sim.blockDials(sim.select(0), sim.select(1));
        sim.node(1).start();
        sim.run(ofMinutes(5));
        assertThat(sim.node(0).metric("nexusd_mesh_links")).isZero();

        firewall.last(ofSeconds(1));
        sim.run(ofSeconds(7));

        assertThat(sim.node(0).metric("nexusd_mesh_links")).isOne();
    }
}
