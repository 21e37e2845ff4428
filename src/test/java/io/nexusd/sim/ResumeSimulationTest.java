package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexusd.model.Position;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Recovery as a plain gRPC client sees it. */
@Simulated
class ResumeSimulationTest {
    @Test
    void shouldFillAnOpenStreamAfterItsNodeWasFrozen() {
        Simulation sim = new Simulation(1, 3).up();
        GrpcClient publisher = sim.node(1).client();
        GrpcSubscription stream =
                sim.node(0).client().subscribe(awaiting("frozen").setReceiveRetained(true));

        Fault frozen = sim.node(0).pause();
        publisher.publishNumbers("frozen", 0, 10);
        sim.await("its removal", () -> publisher.peers().size() < 2);
        numbers(10, 20)
                .forEach(number -> publisher.publish(message("frozen", number).setRetain(true)));
        frozen.end();
        stream.awaitMessages(20);
        sim.await("the retained message", () -> sim.node(0).metric("nexusd_retained_messages") == 1);
        publisher.publish("frozen", "20");

        sim.check();
        assertThat(stream.payloads()).isEqualTo(numbers(0, 21));
        assertThat(stream.events()).noneMatch(event -> event.hasBackpressureWarning() || event.hasRetainedMessage());
    }

    @Test
    void shouldFillOpenStreamsOnBothSidesOfAPartitionOfTwentyFiveSeconds() {
        Simulation sim = new Simulation(1, 3).up();
        List<GrpcSubscription> streams = sim.nodes().stream()
                .map(node -> node.client().subscribe(awaiting("from/+")))
                .toList();

        sim.after(ofSeconds(1), () -> sim.isolate(2).endAfter(ofSeconds(25)));
        for (String number : numbers(0, 300)) {
            sim.select(1, 2).forEach(node -> node.client().publish("from/" + node, number));
            sim.run(ofMillis(100));
        }

        sim.check();
        for (GrpcSubscription stream : streams) {
            assertThat(stream.payloads("from/n1")).isEqualTo(numbers(0, 300));
            assertThat(stream.payloads("from/n2")).isEqualTo(numbers(0, 300));
            assertThat(stream.events()).noneMatch(MessageEvent::hasBackpressureWarning);
        }
        assertThat(sim.node(2).metric("nexusd_messages_recovered_total")).isPositive();
    }

    @Test
    void shouldResumeWithoutAGapOnEachNodeOfARollingRestart() {
        Simulation sim = new Simulation(1, 5);
        sim.nodes().forEach(node -> node.peers(0, 1));
        Subscriber stays = sim.up().subscriber("load/+", 0);
        List<Publisher> publishers = IntStream.range(0, 5)
                .mapToObj(i -> sim.publisher(i).every(ofMillis(20), "load/" + i))
                .toList();

        for (SimNode node : sim.select(1, 2, 3, 4)) {
            SubscribeRequest.Builder options = awaiting("load/+").setAcceptPositions(true);
            GrpcSubscription before = node.client().subscribe(options).awaitMessages(1);
            node.stop();
            assertThat(before.awaitEnd().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            sim.run(ofSeconds(2));
            node.start();
            sim.await("its readiness", () -> node.isStarted() && node.isReady());
            GrpcSubscription after = node.client()
                    .resume(before.resumption()
                            .setOptions(options)
                            .setPosition(before.info().getPosition()))
                    .awaitMessages(1);
            assertThat(after.hasGap()).isFalse();
            assertThat(node.client().unsubscribe(after.id()).getSuccess()).isTrue();
        }

        sim.checkNothingLost();
        publishers.forEach(Publisher::awaitConfirmed);
        assertThat(stays.gaps()).isEmpty();
    }

    @Test
    void shouldReportAGapToAClientWithoutAPositionOnAnotherNode() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcSubscription before = sim.node(0).client().subscribe(awaiting("moved"));
        sim.node(0).stop();
        sim.node(1).client().publish("moved", "0");

        assertThat(sim.node(1)
                        .client()
                        .resume(before.resumption().addTopics("moved"))
                        .info()
                        .getGapDetected())
                .isTrue();
    }

    @Test
    void shouldReportAKilledOriginOnlyToThoseWhoMayHaveLostSomething() {
        Simulation sim = new Simulation(1, 3).up();
        ResumeSubscribeRequest.Builder affected = away(sim, "killed");
        ResumeSubscribeRequest.Builder other = away(sim, "spared");
        GrpcSubscription plain = sim.node(2).client().subscribe(awaiting("killed"));
        sim.node(1).client().publish("killed", "0");
        plain.awaitMessages(1);

        sim.node(1).kill();
        sim.node(0).client().publishNumbers("spared", 0, 3);
        GrpcSubscription lost = sim.node(2).client().resume(affected);
        GrpcSubscription whole = sim.node(2).client().resume(other);
        sim.await("a gap", lost::hasGap);
        plain.awaitEvent(event -> event.getBackpressureWarning().getReason().equals("gap"));
        sim.node(0).client().publish("spared", "3");

        sim.check();
        assertThat(whole.replayed()).isEqualTo(numbers(0, 3));
        assertThat(whole.payloads()).containsExactly("3");
        assertThat(whole.hasGap()).isFalse();
        assertThat(sim.node(2).metric("nexusd_gaps_total", "reason", "node_lost"))
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    void shouldReplayNothingThatHasExpired() {
        Simulation sim = new Simulation(1, 3).up();
        ResumeSubscribeRequest.Builder resume = away(sim, "expiring");
        sim.node(1).client().publish(message("expiring", "old").setTtlMs(1));
        sim.node(1).client().publishNumbers("expiring", 0, 40);

        GrpcSubscription resumed = sim.node(2).client().resume(resume).awaitReplayed(40);

        sim.check();
        assertThat(resumed.replayed()).isEqualTo(numbers(0, 40));
        assertThat(resumed.hasGap()).isFalse();
    }

    @Test
    void shouldRefusePositionsThatAreNotOfThisMesh() {
        Simulation sim = new Simulation(1, 3).up();
        ResumeSubscribeRequest.Builder resume = away(sim, "refused");
        String foreign = new Position("other".hashCode(), "n", 0, Map.of(), Map.of(), Set.of()).text();

        Map.of(
                        "nonsense!",
                        "damaged",
                        resume.getPosition().substring(1),
                        "damaged",
                        "A".repeat(1_000_000),
                        "at most",
                        foreign,
                        "cluster")
                .forEach((position, problem) -> {
                    Status status = sim.node(2)
                            .client()
                            .tryResume(resume.clone().setPosition(position))
                            .awaitEnd();
                    assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
                    assertThat(status.getDescription()).startsWith("position").contains(problem, "resume without it");
                });
        sim.check();
    }

    @Test
    void shouldReportAnUnknownGapForASubscriptionThatHasExpired() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcClient application = sim.grpc(sim.node(0));
        GrpcSubscription before = application.subscribe(awaiting("t"));
        sim.node(1).client().publish("t", "0");
        before.awaitMessages(1);

        application.kill();
        sim.run(ofSeconds(29));
        assertThat(sim.node(1).client().publish("t", "1").getSubscriberCount()).isEqualTo(1);
        sim.run(ofSeconds(3));
        assertThat(sim.node(1).client().publish("t", "2").getSubscriberCount()).isZero();
        GrpcSubscription after = sim.node(0).client().resume(before.resumption().addTopics("t"));

        sim.check();
        assertThat(after.info().getGapDetected()).isTrue();
        assertThat(after.info().getMissedMessageCount()).isEqualTo(-1);
    }

    /** Subscribes on the first node and leaves; returns the request that resumes from there. */
    private static ResumeSubscribeRequest.Builder away(Simulation sim, String topic) {
        SubscribeRequest.Builder options = awaiting(topic).setAcceptPositions(true);
        GrpcSubscription first = sim.node(0).client().subscribe(options);
        sim.node(0).client().unsubscribe(first.id());
        return first.resumption().setOptions(options).setPosition(first.info().getPosition());
    }
}
