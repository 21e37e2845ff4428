package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions with a name while their processes and nodes are replaced. */
@Simulated
@LongRun
class NamesSimulationTest {
    private static SubscribeRequest.Builder plain() {
        return awaiting("t").setDurable("billing").setAcceptPositions(true);
    }

    private static SubscribeRequest.Builder acknowledged() {
        return plain().setAckMode(AckMode.ACK_EXPLICIT).setAckTimeoutMs(0);
    }

    private static GrpcClient client(Simulation sim, int node) {
        return sim.grpc(sim.node(node));
    }

    private static void acknowledge(GrpcClient client, GrpcSubscription subscription, int count) {
        client.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(subscription.id())
                .setUpTo(subscription.messages().get(count - 1).getDeliveryId()));
    }

    /** Leaves a process that has received 10 messages and has processed 5. */
    private static GrpcClient halfDone(Simulation sim, int node, GrpcClient publisher) {
        GrpcClient old = client(sim, node);
        GrpcSubscription first = old.subscribe(acknowledged());
        publisher.publishNumbers("t", 0, 10);
        acknowledge(old, first.awaitMessages(10), 5);
        sim.run(ofSeconds(1));
        return old;
    }

    private static void assertGets(Simulation sim, GrpcSubscription successor, List<String> payloads) {
        successor.awaitMessages(payloads.size());
        sim.run(ofSeconds(1));
        assertThat(successor.payloads()).isEqualTo(payloads);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldContinueAfterTheLastProcessedMessageOnAnyNode(int node) {
        Simulation sim = new Simulation(1, 3).up();
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 1, publisher).kill();
        publisher.publishNumbers("t", 10, 20);
        sim.run(ofSeconds(60));

        GrpcSubscription successor = client(sim, node).subscribe(acknowledged());
        publisher.publishNumbers("t", 20, 25);

        assertGets(sim, successor, numbers(5, 25));
        assertThat(successor.info().getDurable()).isEqualTo("billing");
        assertThat(successor.hasGap()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "kill", "vanish"})
    void shouldContinueAtOnceWhenThePodIsReplaced(String end) {
        Simulation sim = new Simulation(2, 4).up(0, 1, 2);
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 1, publisher).kill();
        end(sim.node(1), end);
        publisher.publishNumbers("t", 10, 20);
        startAndAwait(sim, sim.node(3));

        GrpcSubscription successor = client(sim, 3).subscribe(acknowledged());
        publisher.publishNumbers("t", 20, 25);

        assertGets(sim, successor, numbers(5, 25));
        sim.run(ofSeconds(30));
        assertThat(successor.status()).isNull();
        assertThat(inherited(sim)).isZero();
    }

    private static void startAndAwait(Simulation sim, SimNode node) {
        node.start();
        sim.await("the start of " + node, node::isStarted);
        sim.await("the readiness of " + node, node::isReady);
    }

    private static void end(SimNode node, String how) {
        switch (how) {
            case "drain" -> node.stop();
            case "kill" -> node.kill();
            default -> node.vanish();
        }
    }

    /** The messages outlast the origin logs, the limit of a queue, and a second node. */
    @ParameterizedTest
    @ValueSource(strings = {"drain", "kill", "vanish"})
    void shouldKeepCollectingAfterItsNodeHasGone(String end) {
        Simulation sim =
                new Simulation(3, 3).set("delivery.subscriber-queue-limit", 50).up();
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 1, publisher).kill();
        end(sim.node(1), end);
        for (int from = 10; from < 410; from += 20) {
            publisher.publishNumbers("t", from, from + 20);
            sim.run(ofSeconds(12));
        }
        startAndAwait(sim, sim.node(2).stop());

        assertGets(sim, client(sim, 2).subscribe(plain()), numbers(5, 410));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldKeepTheOrderOfMessagesThatWereReturnedBeforeEarlierOnes(int node) {
        Simulation sim = new Simulation(13, 2).up();
        GrpcClient old = client(sim, 0);
        GrpcSubscription first = old.subscribe(acknowledged());
        old.publishNumbers("t", 0, 4);
        old.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(first.id())
                .setConcurrency(0)
                .addReleased(first.awaitMessages(4).messages().get(2).getDeliveryId()));
        old.pause(first.id());

        assertGets(sim, client(sim, node).subscribe(acknowledged()), numbers(0, 4));
    }

    @Test
    void shouldKeepEverythingFromASuccessorThatGivesUpWhileItsNameIsSought() {
        Simulation sim = new Simulation(14, 3).up();
        GrpcClient publisher = client(sim, 0);
        publisher.pause(publisher.subscribe(plain().setMaxBufferSize(2)).id());
        publisher.publishNumbers("t", 0, 5);
        Fault pause = sim.node(0).pause();
        GrpcSubscription impatient = client(sim, 1).tryResume(claim(plain().setMaxBufferSize(2)));
        sim.run(ofSeconds(1));
        impatient.cancel();
        sim.run(ofSeconds(1));
        pause.end();
        sim.run(ofSeconds(1));

        GrpcSubscription successor = client(sim, 2).subscribe(plain());

        assertThat(successor.info().getMissedMessageCount()).isEqualTo(3);
        assertGets(sim, successor, numbers(3, 5));
    }

    @Test
    void shouldGiveWayWhenTheBudgetIsFullAndAccountForEveryMessage() {
        int count = 600;
        Simulation sim = new Simulation(15, 2).memory(32L << 20).up();
        GrpcClient publisher = client(sim, 0);
        publisher.pause(publisher.subscribe(plain()).id());
        String padding = " ".repeat(64 * 1024);
        numbers(0, count).forEach(number -> publisher.publish("t", number + padding));
        sim.node(0).stop();

        GrpcSubscription successor = client(sim, 1).subscribe(plain());

        successor.awaitEvent(event -> GrpcSubscription.text(event.getMessage()).startsWith(count - 1 + " "));
        sim.run(ofSeconds(2));
        long missed = successor.info().getMissedMessageCount()
                + successor.events().stream()
                        .mapToLong(event -> event.getBackpressureWarning().getMessagesDropped())
                        .sum();
        assertThat(successor.info().getGapDetected()).isTrue();
        assertThat(successor.payloads().stream().map(text -> Integer.valueOf(text.strip())))
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSize(count - (int) missed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "kill"})
    void shouldFollowItsProcessInASparseMesh(String end) {
        Simulation sim = new Simulation(16, 9).set("mesh.full-mesh-limit", 4).up();
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 3, publisher).kill();
        end(sim.node(3), end);
        publisher.publishNumbers("t", 10, 20);

        assertGets(sim, client(sim, 7).subscribe(acknowledged()), numbers(5, 20));
    }

    @Test
    void shouldLetItsHolderFinishDuringADrain() {
        Simulation sim = new Simulation(4, 3).up();
        GrpcClient publisher = client(sim, 0);
        GrpcClient old = client(sim, 1);
        GrpcSubscription first = old.subscribe(acknowledged());
        publisher.publishNumbers("t", 0, 10);
        first.awaitMessages(10);
        sim.node(1).drain();
        sim.run(ofSeconds(3));
        publisher.publishNumbers("t", 10, 20);
        acknowledge(publisher, first, 10);
        assertThat(first.awaitEnd().getCode()).isEqualTo(Status.Code.UNAVAILABLE);

        GrpcSubscription resumed = client(sim, 2).resume(first.resumption().setOptions(acknowledged()));

        assertGets(sim, resumed, numbers(10, 20));
        assertThat(resumed.hasGap()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldGiveTheNameToTheNewerProcessAndTellTheOlder(int node) {
        Simulation sim = new Simulation(5, 2).up();
        GrpcClient old = client(sim, 0);
        GrpcSubscription first = old.subscribe(plain());
        GrpcSubscription second = client(sim, node).subscribe(plain());
        assertThat(first.awaitEnd().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(first.status().getDescription()).contains("'billing' was taken over");

        // Neither the late close of the older process nor its attempt to resume concerns the newer one.
        assertThat(old.unsubscribe(first.id()).getSuccess()).isFalse();
        ResumeSubscribeRequest.Builder again = first.resumption().setOptions(plain());
        assertThat(old.tryResume(again).awaitEnd().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        old.publishNumbers("t", 0, 3);
        assertGets(sim, second, numbers(0, 3));

        second.cancel();
        sim.run(ofMillis(100));
        old.publishNumbers("t", 3, 5);
        assertGets(sim, old.resume(again), numbers(3, 5));
    }

    @Test
    void shouldKeepTheOriginalWhenANodeThatSeemedDeadReturns() {
        Simulation sim = new Simulation(6, 3).up();
        GrpcClient old = client(sim, 1);
        GrpcSubscription first = old.subscribe(plain());
        sim.run(ofSeconds(1));
        Fault cut = sim.isolate(1);
        sim.await("the takeover by the standby", () -> inherited(sim) == 1);
        cut.end();
        sim.awaitMesh().await("the end of the copy", () -> inherited(sim) == 0);

        client(sim, 0).publishNumbers("t", 0, 3);

        assertGets(sim, first, numbers(0, 3));
    }

    @Test
    void shouldReportWhatOnlyTheEarlierCopyOfANameHasAfterAPartition() {
        Simulation sim = new Simulation(6, 2).up();
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(60));
        GrpcClient away = client(sim, 1);
        away.subscribe(plain());
        away.kill();
        GrpcClient first = client(sim, 0);
        first.subscribe(plain());
        sim.run(ofSeconds(1));
        client(sim, 1).publishNumbers("t", 0, 1);
        sim.run(Duration.ofMinutes(2));
        first.publishNumbers("t", 1, 2);
        sim.run(Duration.ofMinutes(1));
        GrpcSubscription later = client(sim, 0).subscribe(acknowledged());
        sim.run(ofSeconds(1));
        assertThat(later.hasGap()).isFalse();

        cut.end();
        sim.awaitMesh().run(ofSeconds(5));

        assertThat(later.payloads()).isEmpty();
        assertThat(later.hasGap()).isTrue();
    }

    private static double inherited(Simulation sim) {
        return sim.node(0).metric("nexusd_active_subscriptions") + sim.node(2).metric("nexusd_active_subscriptions");
    }

    @Test
    void shouldShowWhatRemainsOfALifetime() {
        Simulation sim = new Simulation(7, 1)
                .set("history.durable-subscription-ttl-ms", "1d")
                .up();
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 0, publisher).kill();

        sim.run(Duration.ofMinutes(10));

        assertThat(sim.node(0)
                        .view("/api/v1/durables")
                        .getJsonArray("durables")
                        .getJsonObject(0)
                        .getLong("expires_in_ms"))
                .isBetween(85_799_000L, 85_801_000L);
    }

    @Test
    void shouldReportAGapAfterTheTimeThatAnOperatorHasSet() {
        Simulation sim = new Simulation(7, 2)
                .set("history.durable-subscription-ttl-ms", 300_000)
                .up();
        GrpcClient publisher = client(sim, 0);
        halfDone(sim, 1, publisher).kill();
        sim.run(ofSeconds(200));
        sim.node(1).stop();
        sim.run(ofSeconds(105));

        GrpcSubscription successor = publisher.subscribe(acknowledged());
        publisher.publishNumbers("t", 20, 22);

        assertThat(successor.info().getGapDetected()).isTrue();
        assertGets(sim, successor, numbers(20, 22));
    }

    @Test
    void shouldTellTheSuccessorOnAnotherNodeHowManyMessagesHadNoRoom() {
        Simulation sim = new Simulation(8, 2).up();
        GrpcClient old = client(sim, 0);
        old.pause(old.subscribe(plain().setMaxBufferSize(10)).id());
        old.publishNumbers("t", 0, 25);

        GrpcSubscription successor = client(sim, 1).subscribe(plain().setMaxBufferSize(10));

        assertThat(successor.info().getMissedMessageCount()).isEqualTo(15);
        assertGets(sim, successor, numbers(15, 25));
    }

    @Test
    void shouldReplaceTheFiltersAndDeleteTheNameOnUnsubscribe() {
        Simulation sim = new Simulation(9, 1).up();
        GrpcClient client = client(sim, 0);
        client.pause(client.subscribe(plain().addTopics("old")).id());
        client.publish("old", "unwanted");
        client.publish("t", "kept");

        GrpcSubscription successor = client.subscribe(plain().addTopics("new"));
        client.publish("old", "unwanted");
        client.publish("new", "added");
        assertGets(sim, successor, List.of("kept", "added"));
        assertThat(successor.hasGap()).isFalse();

        client.unsubscribe(successor.id());
        assertThat(client.subscribe(plain()).hasGap()).isTrue();
    }

    @Test
    void shouldRepeatWhatWasWrittenToABrokenStreamForAClientWithAPosition() {
        Simulation sim = new Simulation(10, 2).up();
        GrpcClient publisher = client(sim, 0);
        GrpcSubscription first = client(sim, 1).subscribe(plain());
        publisher.publishNumbers("t", 0, 10);
        var last = first.awaitMessages(10).messages().get(5);

        GrpcSubscription resumed = publisher.resume(first.resumption()
                .setOptions(plain())
                .setPosition(first.info().getPosition())
                .putAllLastSequencePerSource(Map.of(last.getSourceNodeId(), last.getSourceSequence())));

        assertGets(sim, resumed, numbers(6, 10));
    }

    @Test
    void shouldKeepManyNamesThroughAKillAndADrain() {
        int names = 300;
        Simulation sim = new Simulation(11, 3).up();
        GrpcClient old = client(sim, 1);
        for (int i = 0; i < names; i++) {
            old.pause(old.subscribe(plain().setAwaitInterestMs(0).setDurable("n" + i))
                    .id());
        }
        sim.run(ofSeconds(1));
        sim.node(1).kill();
        client(sim, 0).publishNumbers("t", 0, 3);
        sim.run(ofSeconds(40));
        sim.node(2).stop();

        GrpcClient successor = client(sim, 0);
        for (int i = 0; i < names; i++) {
            GrpcSubscription one = successor.subscribe(plain().setDurable("n" + i));
            assertThat(one.awaitMessages(3).payloads()).isEqualTo(numbers(0, 3));
            one.cancel();
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("nexusd.names.seeds", 2));
    }

    /** Each successor comes at a random moment of the end of its predecessor's node, while another node may drain too. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldMissNothingThroughRandomReplacements(long seed) {
        Random random = new Random(seed);
        Simulation sim = new Simulation(seed, 5).up();
        int at = 1;
        GrpcClient process = client(sim, at);
        GrpcSubscription stream = process.subscribe(acknowledged());
        client(sim, 0).flood("t", Integer.MAX_VALUE, 200);
        int first = 0;
        for (int round = 0; round < 6; round++) {
            int count = 1 + random.nextInt(100);
            acknowledge(process, stream.awaitMessages(count), count);
            assertThat(stream.payloads())
                    .isEqualTo(numbers(first, first + stream.payloads().size()));
            int processed = first + count;
            process.kill();
            List<Integer> others = new ArrayList<>(List.of(1, 2, 3, 4));
            others.remove(Integer.valueOf(at));
            String end = List.of("drain", "kill", "vanish").get(random.nextInt(3));
            if (end.equals("drain")) {
                sim.node(at).drain();
            } else {
                end(sim.node(at), end);
            }
            List<SimNode> ended = new ArrayList<>(List.of(sim.node(at)));
            sim.run(ofMillis(random.nextInt(random.nextBoolean() ? 300 : 7000)));
            if (random.nextBoolean()) {
                ended.add(sim.node(others.remove(/* index */ random.nextInt(others.size())))
                        .drain());
                sim.run(ofMillis(random.nextInt(500)));
            }
            at = others.get(random.nextInt(others.size()));
            process = client(sim, at);
            stream = process.subscribe(acknowledged()).awaitMessages(1);
            first = Integer.parseInt(stream.payloads().get(0));
            assertThat(first)
                    .as("the first message after %s in round %s", end, round)
                    .isBetween(end.equals("drain") ? processed : 0, processed);
            sim.await("the end of the nodes", () -> ended.stream().noneMatch(SimNode::isUp));
            ended.forEach(node -> startAndAwait(sim, node));
            sim.awaitMesh();
        }
    }

    @Test
    void shouldRefuseAGroupAndNamesBeyondTheLimitButServeSuccessors() {
        Simulation sim = new Simulation(12, 1).set("app.max-subscriptions", 1).up();
        GrpcClient client = client(sim, 0);
        client.pause(client.subscribe(plain()).id());

        assertThat(refusal(client, plain().setGroup("g"))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal(client, plain().setDurable("a\nb"))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal(client, plain().setDurable("other"))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(client.subscribe(plain()).hasGap()).isFalse();
    }

    private static Status.Code refusal(GrpcClient client, SubscribeRequest.Builder options) {
        return client.tryResume(claim(options)).awaitEnd().getCode();
    }

    /** The request of a new holder in the form that the Java client uses. */
    private static ResumeSubscribeRequest.Builder claim(SubscribeRequest.Builder options) {
        return ResumeSubscribeRequest.newBuilder().setSubscriptionId("billing").setOptions(options);
    }

    /** A client states a concurrency of 0 when its stream has ended, and may have resumed before that arrives. */
    @ParameterizedTest(name = "with a name: {0}, resumed on node {1}")
    @CsvSource({"true, 0", "true, 1", "false, 0"})
    void shouldCloseOnlyTheStreamThatACallReportsOn(boolean isNamed, int node) {
        Simulation sim = new Simulation(1, 2).up();
        SubscribeRequest.Builder options = acknowledged().setDurable(isNamed ? "billing" : "");
        GrpcClient client = client(sim, 0);
        GrpcSubscription first = client.subscribe(options);
        GrpcCall<AckResponse> reports = client.open("AcknowledgeStream", AckResponse.parser(), response -> {});
        reports.send(List.of());
        sim.run(ofSeconds(1));
        GrpcSubscription resumed = client(sim, node).resume(first.resumption().setOptions(options));
        AckRequest.Builder report = AckRequest.newBuilder().setSubscriptionId(resumed.id());

        reports.send(List.of(report.clone().setConcurrency(0).build()));
        sim.run(ofSeconds(1));
        client.publish("t", "delivered");
        long deliveryId = resumed.awaitMessages(1).messages().get(0).getDeliveryId();
        for (AckRequest.Builder next : List.of(report.clone().addDeliveryIds(deliveryId), report.setConcurrency(0))) {
            reports.send(List.of(next.build()));
            sim.run(ofSeconds(1));
        }
        client.publish("t", "withheld");

        assertGets(sim, resumed, List.of("delivered"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "vanish"})
    void shouldKeepANameWhoseNewNodeEndsBeforeItHasReplicatedIt(String end) {
        Simulation sim = new Simulation(1, 3).up();
        halfDone(sim, 1, client(sim, 0)).kill();
        GrpcClient unlucky = client(sim, 2);

        // The next change of a name on this node waits for 20 ms.
        unlucky.subscribe(plain().setDurable("other"));
        unlucky.tryResume(claim(acknowledged()));
        sim.run(Duration.ofMillis(4));
        end(sim.node(2), end);
        sim.run(ofSeconds(10));

        assertGets(sim, client(sim, 0).subscribe(acknowledged()), numbers(5, 10));
    }
}
