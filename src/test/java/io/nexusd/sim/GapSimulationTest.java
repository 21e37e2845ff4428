package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.SubscriptionEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Beyond the promise of delivery: each loss has a gap, and a gap has a loss, also when faults overlap. */
@Simulated
@LongRun
class GapSimulationTest {
    @Test
    void shouldReportTheLossOfTheFirstMessageOfATopic() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 2);
        Subscriber other = sim.subscriber("other", 2);
        Fault cut = sim.cut(sim.select(0), sim.select(2));
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        sim.resetConnections(sim.node(0), sim.node(2));
        sim.node(0).kill();
        cut.end();

        sim.check();
        assertThat(subscriber.messages()).isEmpty();
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
        assertThat(other.gaps()).isEmpty();
    }

    @ParameterizedTest(name = "it loses power: {0}")
    @ValueSource(booleans = {false, true})
    void shouldReportTheLossOfANewTopicOfANodeThatEndsWhileItRejoins(boolean losesPower) {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Fault cut = sim.isolate(0);
        sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.run(ofSeconds(10));
        Fault slow = sim.slow(sim.select(0), sim.select(1), ofMillis(500));
        cut.end();
        sim.awaitClosely("its hello", () -> sim.node(1).members() == 1);

        (losesPower ? sim.node(0).vanish() : sim.node(0).kill()).start();
        slow.end();

        sim.check();
        assertThat(subscriber.messages()).isEmpty();
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {2, 3})
    void shouldReportWhatANodePublishedWhileItCouldDialNoSubscriber(int seed) {
        Simulation sim = Members.machines(seed, 8, 4);
        Fault blocked = sim.blockDials(sim.select(0, 7), sim.select(1, 2, 3, 4, 5, 6));
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(10));
        List<Subscriber> subscribers = IntStream.range(1, 7)
                .mapToObj(node -> sim.subscriber("m", node))
                .toList();
        sim.publisher(7).publish("m", 1).awaitConfirmed();
        blocked.last(ofMinutes(3));

        sim.check();
        assertThat(subscribers)
                .allMatch(one -> one.messages().size() + one.gaps().size() == 1);
    }

    /** The two connections between the nodes resume at different times. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {3, 4, 5})
    void shouldReportTheLossOfANewTopicOfANodeThatIsKilledWhenItIsHeardAgain(int seed) {
        Simulation sim = new Simulation(seed, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        sim.run(ofSeconds(2));
        Fault cut = sim.isolate(0);
        sim.publisher(0).publish("m", 1).awaitConfirmed();
        cut.last(ofMillis(600));
        sim.awaitClosely(
                "its heartbeat", () -> sim.node(1).log().stream().anyMatch(line -> line.contains("heard again")));

        sim.node(0).kill().start();

        sim.run(ofMinutes(1));
        sim.check();
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @Test
    void shouldConfirmTheFirstMessageOfATopicWhenItsLossCanBeReported() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        sim.slow(sim.select(0), sim.select(1), ofMillis(300));
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        sim.resetConnections(sim.node(0), sim.node(1));
        sim.node(0).kill();

        sim.check();
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @ParameterizedTest(name = "the topic is known: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRecoverTheMessagesOfNodesThatHaveNotConfirmedASubscription(boolean isKnown) {
        Simulation sim = Members.mesh(1, 8, 4);
        List<Publisher> publishers =
                IntStream.range(4, 8).mapToObj(sim::publisher).toList();
        publishers.forEach(
                publisher -> publisher.publish(isKnown ? "m" : "other", 1).awaitConfirmed());
        sim.run(ofSeconds(1));
        Fault cut = sim.cutOneWay(sim.select(0, 1, 2, 3), sim.select(4, 5, 6, 7));
        Subscriber subscriber = sim.subscriber("m", 0);

        publishers.forEach(publisher -> publisher.publish("m", 1).awaitConfirmed());
        cut.end();

        sim.checkNothingLost();
        assertThat(subscriber.isKnownToAll).isFalse();
        assertThat(subscriber.messages()).hasSameSizeAs(publishers);
    }

    @Test
    void shouldReportWhatANodePublishedDuringACutThatOutlastsItsMemory() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofMinutes(2), () -> publisher.publish("m", 1));

        sim.isolate(0).last(ofMinutes(11));

        sim.check();
        assertThat(subscriber.gaps()).last().asString().contains("evicted");
    }

    @Test
    void shouldReportTheLossOfATopicThatBeganBehindAPartitionOfASparseMesh() {
        Simulation sim = new Simulation(1, 8).set("mesh.full-mesh-limit", 2).up();
        for (int i = 1; i < 8; i++) {
            sim.subscriber("m", i);
        }
        Publisher publisher = sim.publisher(0);
        sim.after(ofSeconds(50), () -> publisher.publish("m", 1));

        sim.isolate(0).last(ofSeconds(130));

        sim.check();
        assertThat(sim.ledger.subscribers)
                .allSatisfy(subscriber ->
                        assertThat(subscriber.gaps()).last().asString().contains("evicted"));
    }

    @Test
    void shouldReportWhatANodePublishedLongBeforeItCouldReachTheSubscriber() {
        Simulation sim = new Simulation(1, 3).up(1, 2);
        Subscriber subscriber = sim.subscriber("m", 2);
        Fault cut = sim.cut(sim.select(0), sim.select(2));
        sim.node(0).start();
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        cut.last(ofSeconds(100));

        sim.check();
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @Test
    void shouldReportWhatAMemberCouldNotSendForLong() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(1), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(0), sim.select(1));
        sim.isolate(0).last(ofSeconds(15));
        oneWay.last(ofSeconds(85));

        sim.check();
        assertThat(subscriber.gaps()).last().asString().contains("evicted");
    }

    @Test
    void shouldReportWhatAMemberOfASparseMeshCouldNotSendForLong() {
        Simulation sim = new Simulation(1, 7).set("mesh.full-mesh-limit", 2).up();
        for (int i = 4; i < 7; i++) {
            sim.subscriber("m", i);
        }
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(48), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(0), sim.select(4, 5, 6));
        sim.isolate(0).last(ofSeconds(50));
        oneWay.last(ofSeconds(110));

        sim.check();
        assertThat(sim.ledger.subscribers)
                .allSatisfy(subscriber ->
                        assertThat(subscriber.gaps()).last().asString().contains("evicted"));
    }

    @Test
    void shouldReportASecondLossOfANodeThatWasHeardInBetween() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(45), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(1), sim.select(0));
        sim.isolate(0).last(ofSeconds(50));
        sim.run(ofSeconds(100));
        publisher.publish("m", 1);
        oneWay.last(ofSeconds(1));

        sim.check();
        assertThat(subscriber.gaps()).hasSizeGreaterThan(1);
    }

    @Test
    void shouldReportTheLastMessagesOfANodeThatLeavesWithoutALink() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();

        sim.blockDials(sim.select(0), sim.select(1));
        sim.resetConnections(sim.node(0), sim.node(1));
        publisher.publish("m", 3).awaitConfirmed();
        sim.node(0).stop();

        sim.check();
        assertThat(subscriber.messages()).hasSize(1);
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @Test
    void shouldReportALossToASubscriberFromTheOtherSideOfAPartition() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 0, 2);
        Publisher publisher = sim.publisher(1).every(ofMillis(500), "m");
        sim.publisher(0).every(ofMillis(500), "m");
        sim.isolate(2);
        sim.run(ofSeconds(40));

        sim.cut(sim.select(0), sim.select(1));
        publisher.publish("m", 3).awaitConfirmed().application().kill();
        sim.node(0).kill();
        sim.node(1).kill();

        sim.check();
        assertThat(subscriber.reported)
                .extracting(Subscriber.Gap::reporter)
                .contains(sim.node(2).daemon());
    }

    @Test
    void shouldReportNoGapWhenANodeWithoutMessagesDrainsDuringACut() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 2);

        sim.cut(sim.select(0), sim.select(2));
        sim.run(ofMillis(100));
        sim.node(0).stop();
        sim.run(ofSeconds(50));

        sim.check();
        assertThat(subscriber.gaps()).isEmpty();
    }

    @Test
    void shouldReportWhatAMemberCouldNotSendWhileOnlyItsDialsWereBlocked() {
        Simulation sim = new Simulation(1, 2).up();
        sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1);
        sim.run(Duration.ofSeconds(15));
        sim.blockDials(sim.select(0), sim.select(1));

        sim.node(1).pause().endAfter(Duration.ofSeconds(7));
        sim.run(Duration.ofSeconds(10));
        publisher.publish("m", 5).awaitConfirmed();
        sim.run(Duration.ofMinutes(4));

        sim.check();
    }

    /** A node with a data directory keeps its log for as long as members are missing. */
    @ParameterizedTest(name = "a cut of {0} s, last messages recovered: {1}")
    @CsvSource({"200, true", "800, false", "800, true"})
    void shouldRepeatNothingAfterALongCutFromANodeThatKeepsItsLog(int seconds, boolean wereRecovered) {
        Simulation sim = new Simulation(1, 3).set("data.dir", "data").up();
        Subscriber subscriber = sim.subscriber("news", 1);
        sim.run(ofSeconds(20));
        sim.node(2).kill();
        Publisher publisher = sim.publisher(0).publish("news", 3).awaitConfirmed();
        sim.run(ofSeconds(100));
        if (wereRecovered) {
            Fault brief = sim.isolate(0);
            sim.run(ofSeconds(7));
            publisher.publish("news", 3);
            brief.last(ofSeconds(1));
            sim.await("the recovery", () -> subscriber.arrivals.size() == 6);
        }

        sim.isolate(0).last(ofSeconds(seconds));
        sim.awaitMesh().run(ofSeconds(10));

        assertThat(subscriber.arrivals).hasSize(wereRecovered ? 6 : 3);
    }

    /** The resume passes over the origins that are not known to have the topic, and the cut ends before they are removed. */
    @Test
    void shouldRecoverATopicThatIsAnnouncedLongAfterAResume() {
        Simulation sim = Members.mesh(1, 8, 2);
        Subscriber subscriber = sim.subscriber("m", 7, 6);
        sim.run(ofSeconds(15));
        Fault cut = sim.cutOneWay(sim.select(0, 1, 2, 3, 4, 5), sim.select(6, 7));
        IntStream.range(0, 6).forEach(node -> sim.publisher(node).publish("m", 1));
        sim.run(ofSeconds(1));
        sim.node(7).kill();
        cut.last(ofSeconds(11));

        sim.checkNothingLost();
        assertThat(subscriber.messages()).hasSize(6);
    }

    @Test
    void shouldRecoverFromANodeThatHasRestartedWithAnEarlierClock() {
        Simulation sim = new Simulation(1, 1).up();
        Subscriber subscriber = sim.subscriber("m", 0);
        Fault pause = subscriber.application().pause();
        sim.node(0).stepWallClock(ofMinutes(-20));
        sim.node(0).kill();
        sim.up().publisher(0).publish("m", 3).awaitConfirmed();
        pause.end();

        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "with a position: {0}")
    @ValueSource(booleans = {true, false})
    void shouldRepeatAGapThatItsSubscriberMayNotHaveRead(boolean hasPosition) {
        Simulation mesh = new Simulation(1, 2).up();
        GrpcClient client = mesh.node(0).client();
        GrpcSubscription abandoned = client.subscribe(awaiting("t").setAcceptPositions(hasPosition));
        mesh.node(1).client().publish("t", "received");
        mesh.run(ofSeconds(45));
        ResumeSubscribeRequest.Builder request =
                resumptionOf(abandoned).setOptions(awaiting("t").setAcceptPositions(hasPosition));
        assertThat(request.getPosition().isEmpty()).isNotEqualTo(hasPosition);
        mesh.isolate(0);
        mesh.node(1).client().publish("t", "lost");
        mesh.node(1).kill();
        mesh.await("the gap", abandoned::hasGap);

        GrpcSubscription resumed = client.resume(request);
        mesh.run(ofSeconds(1));

        assertThat(resumed.hasGap()).isTrue();
    }

    @Test
    void shouldReportAGapForANodeThatHasPublishedAndEndedWhileThisOneWasFrozen() {
        Simulation sim = new Simulation(1, 2).up();
        GrpcSubscription subscription = sim.node(0).client().subscribe(awaiting("t"));
        sim.run(ofSeconds(15));
        Fault pause = sim.node(0).pause();
        sim.run(ofSeconds(8));
        sim.node(1).client().publish("t", "lost");
        sim.node(1).kill();
        sim.node(1).start();
        sim.run(ofSeconds(3));
        pause.end();

        sim.await("the gap", subscription::hasGap);
    }

    @Test
    void shouldReportNoGapForAForgottenNodeWhoseKillAFrozenMemberHasMissed() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 2);
        Daemon killed = sim.node(0).daemon();
        Fault pause = sim.node(1).pause();
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.run(ofSeconds(8));
        sim.node(0).start();
        pause.last(ofMinutes(15));
        sim.check();

        assertThat(subscriber.reported).noneMatch(gap -> killed.hasId(gap.source()));
    }

    @Test
    void shouldReportNoGapForASilentNodeWithoutTopicsThatAMemberHasHeardToItsEnd() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 2);
        sim.cut(sim.select(0), sim.select(2));
        sim.run(ofSeconds(10));

        sim.node(0).kill();
        sim.run(ofMinutes(1));

        assertThat(subscriber.gaps()).isEmpty();
    }

    @Test
    void shouldReportAGapWhileTwoServersReachOnlyAThird() {
        Simulation sim = new Simulation(1, 3);
        sim.cut(sim.select(1), sim.select(2));
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(100));
        Subscriber subscriber = sim.subscriber("news", 2);
        Subscriber other = sim.subscriber("other", 2);
        sim.publisher(1).publish("news", 3).awaitConfirmed();

        sim.await("a gap", ofSeconds(50), () -> !subscriber.gaps().isEmpty());
        assertThat(other.gaps()).isEmpty();
        assertThat(sim.node(0).metric("nexusd_mesh_unreachable", "from", "n1", "to", "n2"))
                .isOne();
    }

    @Test
    void shouldRecoverFromAStrangerWithAnEarlierClockWhoseMessagesArriveBeforeItsLogIsInReach() {
        Simulation sim = new Simulation(1, 2).up(0);
        sim.node(0).stepWallClock(ofMinutes(20));
        sim.node(0).kill();
        Fault cut = sim.isolate(0);
        Fault oneWay = sim.blockDials(sim.select(0), sim.select(1));
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(6));
        Subscriber subscriber = sim.subscriber("m", 0);
        sim.run(ofSeconds(1));
        Publisher publisher = sim.publisher(1).publish("m", 3).awaitConfirmed();
        cut.end();
        sim.run(ofSeconds(10));
        publisher.publish("m", 3).awaitConfirmed();
        oneWay.last(ofSeconds(2));

        sim.checkNothingLost();
        assertThat(subscriber.messages()).hasSize(6);
    }

    /** The floor of the position has passed the message before any node on this side has heard of its origin. */
    @ParameterizedTest
    @ValueSource(strings = {"before the heal", "after the heal", "at a new node"})
    void shouldReportWhatAStrangerPublishedBeforeTheFloorOfAResumedPosition(String resumption) {
        Simulation sim = new Simulation(6, 3).up();
        Subscriber subscriber = sim.subscriber("t", 0, 2);
        Subscriber other = sim.subscriber("other", 0, 2);
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(90));
        sim.publisher(1).publish("t", 1).awaitConfirmed();
        sim.run(ofMinutes(2));
        sim.publisher(2).publish("t", 1).awaitConfirmed();
        sim.publisher(2).publish("other", 1).awaitConfirmed();
        sim.run(ofMinutes(1));
        assertThat(subscriber.gaps()).noneMatch(GapSimulationTest::isOfPosition);

        if (resumption.equals("before the heal")) {
            sim.node(0).stop();
            sim.run(ofSeconds(5));
            cut.end();
        } else {
            Fault away = subscriber.application().pause();
            sim.node(0).kill();
            cut.end();
            sim.run(ofSeconds(10));
            if (resumption.equals("at a new node")) {
                sim.node(0).start();
                sim.run(ofSeconds(3));
                sim.node(2).stop();
            }
            away.end();
        }
        sim.run(ofMinutes(1));

        assertThat(subscriber.messages()).hasSize(1);
        assertThat(subscriber.gaps())
                .filteredOn(GapSimulationTest::isOfPosition)
                .hasSize(1);
        assertThat(other.gaps()).noneMatch(GapSimulationTest::isOfPosition);
    }

    @Test
    void shouldReportWhatAStrangerHasDatedBeforeThePositionOfAnAbsentSubscriber() {
        Simulation sim = new Simulation(1, 3).up();
        sim.node(1).stepWallClock(ofSeconds(-30));
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(6));
        Subscriber subscriber = sim.subscriber("t", 0, 2);
        sim.run(ofSeconds(1));
        sim.publisher(1).publish("t", 1).awaitConfirmed();
        Fault away = subscriber.application().pause();
        sim.node(0).kill();
        cut.end();
        sim.run(ofSeconds(15));

        away.end();
        sim.run(ofSeconds(20));

        assertThat(subscriber.messages()).isEmpty();
        assertThat(subscriber.gaps())
                .filteredOn(GapSimulationTest::isOfPosition)
                .hasSize(1);
    }

    @Test
    void shouldReportTheOldMessagesOfAStrangerThatWereWrittenToAnAbandonedStream() {
        Simulation sim = new Simulation(1, 2).up();
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(60));
        GrpcClient client = sim.node(0).client();
        GrpcSubscription abandoned = client.subscribe(awaiting("t").setAcceptPositions(true));
        sim.run(ofSeconds(1));
        sim.node(1).client().publish("t", "old");
        sim.run(ofMinutes(2));
        sim.node(0).client().publish("t", "received");
        sim.run(ofSeconds(45));
        ResumeSubscribeRequest.Builder request = resumptionOf(abandoned);
        cut.end();
        sim.await("the old message", () -> abandoned.payloads().contains("old"));

        GrpcSubscription resumed = client.resume(request);
        sim.run(ofSeconds(1));

        assertThat(resumed.hasGap()).isTrue();
    }

    /** No running node has been there without the stranger, so only that one can tell. */
    @Test
    void shouldReportWhatAStrangerPublishedBeforeTheFloorOfAMeshThatHasRestarted() {
        Simulation sim = new Simulation(1, 2).up();
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(60));
        GrpcSubscription before = sim.node(0).client().subscribe(awaiting("t").setAcceptPositions(true));
        sim.run(ofSeconds(1));
        sim.node(1).client().publish("t", "old");
        sim.run(ofMinutes(2));
        sim.node(0).client().publish("t", "received");
        sim.run(ofSeconds(45));
        ResumeSubscribeRequest.Builder request = resumptionOf(before);
        sim.node(0).kill();
        cut.end();
        sim.up(0).awaitMesh();

        GrpcSubscription resumed = sim.node(0).client().resume(request);
        sim.run(ofSeconds(10));

        assertThat(resumed.events().toString()).contains("unknown_position");
    }

    private static ResumeSubscribeRequest.Builder resumptionOf(GrpcSubscription subscription) {
        ResumeSubscribeRequest.Builder request =
                subscription.resumption().setOptions(awaiting("t").setAcceptPositions(true));
        subscription.events().stream()
                .map(event -> event.getHeartbeat().getPosition())
                .filter(text -> !text.isEmpty())
                .forEach(request::setPosition);
        return request;
    }

    /** The subscription began after its side had lost the origin, so it has never reported that loss. */
    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "1, false", "1, true", "3, true"})
    void shouldReportWhatAnAbsentNodePublishedBeforeTheFloorOfAResumedPosition(int next, boolean hasHealed) {
        Simulation sim = new Simulation(6, 4).up(0, 1, 2);
        Publisher publisher = sim.publisher(1).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        Fault cut = sim.isolate(1);
        sim.run(ofSeconds(45));
        Subscriber subscriber = sim.subscriber("t", 0, next);
        Subscriber other = sim.subscriber("other", 0, next);
        publisher.publish("t", 1).awaitConfirmed();
        sim.run(ofMinutes(3));
        assertThat(subscriber.gaps()).isEmpty();

        if (hasHealed) {
            Fault away = subscriber.application().pause();
            sim.run(ofSeconds(80));
            cut.end();
            sim.run(ofSeconds(15));
            sim.node(3).start();
            sim.run(ofSeconds(5));
            sim.node(0).stop();
            away.end();
        } else {
            sim.node(0).stop();
            sim.run(ofSeconds(5));
            cut.end();
        }
        sim.run(ofMinutes(1));

        assertThat(subscriber.messages()).isEmpty();
        assertThat(subscriber.gaps())
                .filteredOn(GapSimulationTest::isOfPosition)
                .hasSize(1);
        assertThat(other.gaps()).noneMatch(GapSimulationTest::isOfPosition);
    }

    private static boolean isOfPosition(SubscriptionEvent event) {
        return event instanceof SubscriptionEvent.Gap gap && gap.reason().contains("unknown_position");
    }

    @Test
    void shouldReportNoGapFromBeforeASubscriptionWhoseNodeHadAnEarlierClock() {
        Simulation sim = new Simulation(1, 2).up();
        sim.publisher(1).publish("m", 3).awaitConfirmed();
        sim.node(0).stepWallClock(ofMinutes(-20));
        sim.node(0).kill();
        sim.run(ofSeconds(90));
        sim.blockDials(sim.select(1), sim.select(0)).endAfter(ofSeconds(2));
        sim.node(0).start();
        sim.run(ofSeconds(1));

        Subscriber subscriber = sim.subscriber("m", 0);
        sim.publisher(1).publish("m", 3).awaitConfirmed();

        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
    }
}
