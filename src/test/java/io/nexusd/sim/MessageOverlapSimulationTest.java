package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions and sessions through a fault that falls into the recovery from another one. */
@Simulated
@LongRun
class MessageOverlapSimulationTest {
    private static Application visit(Simulation sim, List<SubscriptionEvent> events) {
        Application visitor = sim.application(0);
        Subscribe options =
                Subscribe.to("t").durable("name").awaitInterest(ofSeconds(3)).onEvent(events::add);
        assertThat(visitor.call(client ->
                                client.subscribeAsync(options, message -> {}).toCompletableFuture())
                        .isDone())
                .isFalse();
        return visitor;
    }

    @Test
    void shouldKeepTheGapOfANameWhoseHolderEndsWhileItAwaitsInterest() {
        Simulation sim = new Simulation(1, 2).up();
        List<SubscriptionEvent> events = new ArrayList<>();
        // The search for the name takes one round trip, and the wait for interest a second one.
        sim.slow(List.of(sim.node(0)), List.of(sim.node(1)), Duration.ofMillis(300));
        Application first = visit(sim, events);
        sim.run(ofSeconds(1));
        first.host.exit();
        sim.run(ofSeconds(5));
        assertThat(events).isEmpty();

        visit(sim, events);
        sim.run(ofSeconds(5));
        assertThat(events).hasAtLeastOneElementOfType(SubscriptionEvent.Gap.class);
    }

    @Test
    void shouldReportEachLossOfAnOriginThatCannotBeDialedAndDeliverWhatHasArrived() {
        Simulation sim = new Simulation(1, 3).set("data.dir", "data");
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar").set("data.dir", ""));
        sim.up().subscriber("t", 1);
        Publisher publisher = sim.publisher(2).publish("t", 1).awaitConfirmed();
        sim.blockDials(sim.select(1), sim.select(2));
        sim.resetConnections(sim.node(1), sim.node(2));
        sim.run(ofSeconds(5));
        for (int visit = 0; visit < 3; visit++) {
            List<Object> arrivals = new ArrayList<>();
            Application visitor = sim.application(1);
            Subscribe options = Subscribe.to("t").durable("name").onEvent(arrivals::add);
            sim.await(
                    "the name",
                    visitor.call(client ->
                            client.subscribeAsync(options, arrivals::add).toCompletableFuture())::isDone);
            sim.run(ofSeconds(1));
            arrivals.clear();

            // The answers of the session cannot reach the publisher's node, so it confirms nothing.
            publisher.publish("t", 1);

            sim.await("the message", () -> arrivals.stream().anyMatch(ReceivedMessage.class::isInstance));
            if (visit > 0) {
                assertThat(arrivals.get(0)).isInstanceOf(SubscriptionEvent.Gap.class);
            }
            publisher.publish("t", 1);
            sim.run(ofSeconds(1));
            visitor.host.exit();
            sim.run(ofSeconds(5));
        }
    }

    @Test
    void shouldNotDeliverTheMessagesOfALostLogAfterThoseOfTheirMovedPublisher() {
        Simulation sim = new Simulation(1, 3).up();
        sim.subscriber("t", 1);
        Subscriber moving = sim.subscriber("t", 2, 1);
        Publisher publisher = sim.publisher(0, 1).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        Fault absence = moving.application().pause();
        sim.node(2).kill();
        publisher.publish("t", 2).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        absence.end();
        sim.run(ofSeconds(1));

        publisher.publish("t", 2).awaitConfirmed();

        sim.check();
        assertThat(moving.messages()).extracting(message -> message.sentNs).isSorted();
    }

    @Test
    void shouldCatchUpOnAFilterThatTheReplicaOfASessionLacked() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(2).set("node.role", "sidecar");
        MqttDevice before = sim.up(0, 2).mqtt(2);
        before.connect("device");
        sim.isolate(0);
        sim.node(1).start();
        before.subscribe("t");
        sim.run(ofSeconds(8));
        before.disconnect();
        MqttDevice after = sim.mqtt(0);
        assertThat(after.connect("device").isSessionPresent()).isFalse();
        sim.node(0).client().publish("t", "during the cut");

        sim.heal();

        sim.await("the message", () -> after.texts().contains("during the cut"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldDeliverWhatPrecedesTheFirstRetainedMessageOfALateSidecar(int seed) {
        Simulation sim = new Simulation(seed, 3);
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar"));
        sim.up(0, 1).subscriber("news", 0);
        sim.subscriber("news", 1);
        sim.worker("w", "j", 0);
        Fault cut = sim.blockDials(sim.select(2), sim.select(0, 1));
        sim.node(2).start();
        sim.publisher(2).publish("news", 3).retain("state").publish("news", 3);
        cut.last(ofSeconds(4));

        sim.checkNothingLost();
    }

    @Test
    void shouldKeepALogAtAnHeirThatHasStartedWithItsClockAhead() {
        Simulation sim = new Simulation(1, 3).up();
        sim.subscriber("t", 2);
        sim.isolate(2).endAfter(ofSeconds(28));
        sim.run(ofSeconds(8));
        sim.publisher(0).publish("t", 3).awaitConfirmed();
        sim.node(1).stepWallClock(ofHours(1));
        sim.node(1).kill().start();
        sim.run(ofSeconds(6));

        sim.node(0).stop();
        sim.run(ofSeconds(2));

        sim.checkNothingLost();
    }

    @Test
    void shouldContinueASessionAtASidecarWhileTheOnlyServerDrains() {
        Simulation sim =
                new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT).declare("w", "j");
        sim.node(0).set("data.dir", "data");
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar"));
        MqttDevice before = sim.up().mqtt(0);
        before.connect("device");
        before.subscribe("t");
        sim.publisher(0).publish("j", 1).awaitConfirmed();
        sim.node(2).kill();
        sim.node(0).drain();
        sim.run(ofSeconds(2));
        sim.node(1).client().publishUnconfirmed("t", List.of("during the drain"));

        MqttDevice after = sim.mqtt(1);

        assertThat(after.connect("device").isSessionPresent()).isTrue();
        sim.node(0).stop().start();
        sim.awaitMesh().run(ofSeconds(10));
        assertThat(after.texts()).containsExactly("during the drain");
    }

    @Test
    void shouldReportWhatALostOriginHasPublishedSinceWhenASubscriberMovesToItsSide() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("t", 1, 2);
        Publisher publisher = sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.cut(sim.select(0), sim.select(1));
        sim.await("the report of the lost origin", () -> !subscriber.gaps().isEmpty());
        publisher.publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(100));

        sim.node(1).stop();

        sim.check();
    }

    @ParameterizedTest(name = "at node {0}")
    @ValueSource(ints = {0, 1})
    void shouldReplayWhatARestartedNodeHasNumberedBeforeItsClockCaughtUp(int home) {
        Simulation sim = new Simulation(1, 2).up();
        Fault absence = sim.subscriber("t", home).application().pause();
        sim.node(0).stepWallClock(ofHours(-1));
        sim.nodes().forEach(SimNode::kill);
        sim.node(0).start();
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.up(1);

        absence.end();

        sim.checkNothingLost();
    }

    @Test
    void shouldNotHoldMessagesBackForAReplacedNodeThatAMemberStillExpects() {
        Simulation sim = new Simulation(1, 4).up(0, 1, 2);
        Subscriber subscriber = sim.subscriber("t", 0);
        sim.publisher(1).publish("t", 1).awaitConfirmed();
        sim.cut(sim.select(1), sim.select(2));
        sim.node(1).vanish().start();
        sim.await("the report of the killed node", () -> !subscriber.gaps().isEmpty());
        sim.cut(sim.select(1), sim.select(3));
        sim.blockDials(sim.select(3), sim.select(0)).endAfter(Duration.ofMillis(500));
        sim.node(3).start();
        sim.run(ofSeconds(2));

        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.run(Duration.ofMillis(100));

        assertThat(subscriber.messages()).hasSize(2);
    }

    @Test
    void shouldBeginASubscriptionAtItsTimeInTheLogOfAStrangerWhoseClockIsBehind() {
        Simulation sim = new Simulation(1, 2).up();
        sim.node(1).stepWallClock(ofSeconds(-3));
        sim.isolate(1);
        sim.node(1).kill().start();
        Publisher publisher = sim.publisher(1).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        Subscriber subscriber = sim.subscriber("t", 0);
        publisher.publish("t", 1).awaitConfirmed();

        sim.run(ofSeconds(5));

        sim.checkNothingLost();
        assertThat(subscriber.messages()).hasSize(1);
    }

    @Test
    void shouldKeepMessagesForAStoredFilterThatIsAheadOfTheWallClock() {
        Simulation sim = new Simulation(1, 1)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .set("data.dir", "data")
                .up();
        sim.node(0).stepWallClock(ofHours(-1));
        MqttDevice before = sim.mqtt(0);
        before.connect("device");
        sim.run(ofSeconds(20));
        before.subscribe("t");
        sim.node(0).stop();
        sim.up();

        sim.node(0).client().publish("t", "after the restart");

        MqttDevice after = sim.mqtt(0);
        assertThat(after.connect("device").isSessionPresent()).isTrue();
        sim.untilAsserted(() -> assertThat(after.texts()).containsExactly("after the restart"));
    }

    @Test
    void shouldKeepTheOrderOfStoredMessagesThatAreAheadOfTheWallClock() {
        Simulation sim = new Simulation(1, 1)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .set("data.dir", "data")
                .up();
        MqttDevice before = sim.mqtt(0);
        before.connect("device");
        before.subscribe("t");
        before.disconnect();
        sim.node(0).stepWallClock(ofHours(-1));

        for (int round = 0; round < 2; round++) {
            sim.run(ofSeconds(round == 0 ? 20 : 1));
            sim.node(0).client().publishNumbers("t", 2 * round, 2 * round + 2);
            sim.node(0).kill();
            sim.up();
        }

        MqttDevice after = sim.mqtt(0);
        after.connect("device");
        sim.untilAsserted(() -> assertThat(after.texts()).containsExactly("0", "1", "2", "3"));
    }

    @Test
    void shouldSendADeviceWhatAStrangerHasNumberedWithALateClock() {
        Simulation sim =
                new Simulation(1, 2).set("mqtt.port", SimNode.MQTT_PORT).up();
        MqttDevice device = sim.mqtt(0);
        device.connect("device");
        device.subscribe("t");
        sim.node(1).stepWallClock(ofHours(-1));
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.publisher(1).publish("t", 1).awaitConfirmed();

        cut.end();

        sim.await("the message", () -> device.texts().size() == 1);
    }

    @Test
    void shouldNotSendANewSessionWhatWasKeptForItsNodeBeforeItSubscribed() {
        Simulation sim =
                new Simulation(1, 2).set("mqtt.port", SimNode.MQTT_PORT).up();
        MqttDevice before = sim.mqtt(0);
        before.connect("before");
        before.subscribe("t");
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.node(1).client().publish("t", "old");
        sim.run(ofSeconds(2));
        sim.node(0).start();
        sim.await("the start", sim.node(0)::isStarted);
        MqttDevice device = sim.mqtt(0);
        device.connect("device");
        device.subscribe("t");
        sim.run(ofSeconds(1));

        sim.node(1).client().publish("t", "new");

        sim.untilAsserted(() -> assertThat(device.texts()).containsExactly("new"));
    }

    /** The clock of the new mesh is behind the last message that the subscriber has got, but not behind the floor of its position. */
    @Test
    void shouldReplayWhatARestartedMeshHasNumberedWithALateClock() {
        Simulation sim = new Simulation(1, 1).up();
        Subscriber subscriber = sim.subscriber("t", 0);
        sim.run(ofSeconds(20));
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        Fault absence = subscriber.application().pause();
        sim.node(0).stop();
        sim.node(0).stepWallClock(ofSeconds(-25));
        sim.node(0).start();
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(10));

        absence.end();

        sim.await("both messages", () -> subscriber.messages().size() == 2);
    }

    @Test
    void shouldAwaitANodeThatOnlyAnotherMemberHasMetBeforeASessionIsMissing() {
        Simulation sim =
                new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT).up(2);
        sim.run(Checker.SETTLE);
        Fault cut = sim.cut(sim.select(1), sim.select(2));
        sim.node(1).start();
        sim.run(Checker.SETTLE);
        MqttDevice before = sim.mqtt(1);
        before.connect("device");
        before.disconnect();
        sim.node(0).start();
        sim.run(ofSeconds(3));

        cut.endAfter(ofMillis(500));

        assertThat(sim.mqtt(2).connect("device").isSessionPresent()).isTrue();
    }

    @Test
    void shouldAskTheLastNodeThatAnswersANewOneForASession() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);

        MqttDevice before = sim.up(0, 1).mqtt(0);
        before.connect("device");
        before.disconnect();
        sim.slow(sim.select(0), sim.select(1, 2), Duration.ofMillis(300));
        sim.blockDials(sim.select(0), sim.select(2)).endAfter(ofSeconds(1));
        sim.node(2).start();
        sim.await("its listener", sim.node(2)::isStarted);

        assertThat(sim.mqtt(2).connect("device").isSessionPresent()).isTrue();
    }

    @Test
    void shouldKeepTheLogOfADrainingSidecarForAKilledServerThatReturns() {
        Simulation sim = new Simulation(1, 2).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(0).set("data.dir", "data");
        sim.node(1).set("node.role", "sidecar");
        MqttDevice before = sim.up().mqtt(0);
        before.connect("device");
        before.subscribe("t");
        sim.node(0).kill();
        sim.run(ofSeconds(7));
        sim.node(1).client().publishUnconfirmed("t", List.of("during the outage"));

        sim.node(1).drain();
        sim.run(ofSeconds(3));
        sim.node(0).start();
        sim.run(ofSeconds(8));

        MqttDevice after = sim.mqtt(0);
        after.connect("device");
        sim.await("the message", () -> after.texts().contains("during the outage"));
    }

    @Test
    void shouldBalanceTheLedgerWhenAStoredNameLeavesDuringACatchUp() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up();
        NamedSubscriber name = new NamedSubscriber(sim);
        name.start(0);
        name.application().pause();
        Publisher publisher =
                sim.publisher(1).publish(NamedSubscriber.TOPIC, 100, 64 * 1024).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.isolate(1).last(ofSeconds(6));
        sim.awaitMesh().run(ofSeconds(1));

        name.start(1);

        name.await(publisher.publications());
        sim.node(0).awaitBalance();
    }

    @Test
    void shouldReportNoGapWhenAReturningNodeNamesAnOriginThatDrainedLongAgo() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("t", 0);
        sim.publisher(1).publish("t", 1).awaitConfirmed().application().close();
        Fault freeze = sim.node(2).pause();
        sim.run(ofSeconds(10));
        sim.node(1).stop();
        sim.run(ofSeconds(700));

        List<SubscriptionEvent> ofTheFreeze = subscriber.gaps();

        freeze.end();
        sim.run(Checker.LAST_NOTICE);

        assertThat(subscriber.gaps()).isEqualTo(ofTheFreeze);
    }

    @ParameterizedTest(name = "its node has started alone: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatMessagesWhenASessionInMemoryAbsorbsThatOfASidecar(boolean isNew) {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(2).set("node.role", "sidecar");
        sim.up().run(ofSeconds(2));
        Fault cut = sim.isolate(0);
        if (isNew) {
            sim.node(0).kill().start();
        }
        sim.run(Checker.SETTLE);
        MqttDevice first = sim.mqtt(2);
        first.connect("d");
        first.subscribe("t");
        first.disconnect();
        sim.run(ofSeconds(1));
        MqttDevice second = sim.mqtt(0);
        second.connect("d");
        second.subscribe("t");
        sim.run(ofSeconds(1));
        sim.publisher(1).publish("t", 3).awaitConfirmed();
        sim.cut(sim.select(0), sim.select(2)).endAfter(Checker.SETTLE);

        cut.end();
        sim.run(ofSeconds(30));

        assertThat(second.texts()).hasSize(3);
    }

    @Test
    void shouldNotRepeatInAMergeWhatArrivedLiveFromBeforeTheFilter() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(2).set("node.role", "sidecar");
        sim.up().subscriber("t", 0);
        MqttDevice first = sim.mqtt(2);
        first.connect("d");
        first.subscribe("t");
        first.disconnect();
        sim.cut(sim.select(0), sim.select(2)).endAfter(ofSeconds(20));
        sim.node(0).kill().start();
        sim.run(Checker.SETTLE);
        sim.subscriber("t", 0);
        MqttDevice second = sim.mqtt(0);
        Fault cut = sim.isolate(0);
        second.connect("d");
        sim.publisher(1).publish("t", 3).awaitConfirmed();
        sim.run(ofMillis(100));
        second.subscribe("t");

        cut.end();
        sim.run(ofSeconds(30));

        assertThat(second.texts()).hasSize(3);
    }

    @Test
    void shouldNotRepeatMessagesWhenAServerAbsorbsTheSessionOfASidecarThatItHasNeverMet() {
        Simulation sim = new Simulation(1, 4).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(2).set("node.role", "sidecar");
        sim.up(0, 2).run(ofSeconds(2));
        MqttDevice first = sim.mqtt(2);
        first.connect("d");
        first.subscribe("t");
        first.disconnect();
        Fault cut = sim.isolate(2);
        sim.node(3).start();
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.run(Checker.SETTLE);
        sim.node(1).start();
        sim.run(Checker.SETTLE);
        MqttDevice second = sim.mqtt(1);
        second.connect("d");
        second.subscribe("t");
        sim.run(ofSeconds(1));
        sim.publisher(3).publish("t", 3).awaitConfirmed();
        sim.cut(sim.select(1), sim.select(2)).endAfter(Checker.SETTLE);

        cut.end();
        sim.run(ofSeconds(30));

        assertThat(second.texts()).hasSize(3);
    }

    @Test
    void shouldKeepTheOrderWhenLiveMessagesAndTheSessionOfASidecarArriveTogether() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.select(0, 1).forEach(node -> node.set("data.dir", "data"));
        sim.node(2).set("node.role", "sidecar");
        sim.up().run(ofSeconds(2));
        MqttDevice first = sim.mqtt(2);
        first.connect("d");
        first.subscribe("t");
        first.subscribe("u");
        first.disconnect();
        MqttDevice other = sim.mqtt(1);
        other.connect("other");
        other.subscribe("t");
        GrpcClient publisher = sim.node(2).client();
        publisher.publish("t", "0");
        sim.run(ofSeconds(1));
        MqttDevice sensor = sim.mqtt(2);
        sensor.connect("sensor");
        Fault cut = sim.cut(sim.select(2), sim.select(1));
        // Its acknowledgement waits for the session behind the cut.
        sensor.send(MqttDevice.message("t", "1", 1, 1).build());
        sim.run(ofSeconds(2));
        MqttDevice second = sim.mqtt(1);
        second.connect("d");
        sim.run(ofSeconds(1));
        second.disconnect();
        // Only the session brings this one, since the sidecar has not learned that the other node wants it.
        publisher.publish("u", "2");

        cut.end();
        sim.run(ofSeconds(10));
        MqttDevice third = sim.mqtt(1);
        third.connect("d");
        sim.run(ofSeconds(10));

        assertThat(third.texts()).containsExactly("1", "2");
    }

    @ParameterizedTest(name = "in its own drain: {0}")
    @ValueSource(booleans = {false, true})
    void shouldHandALogOverAgainWhenItsHeirIsKilledDuringTheDrain(boolean drains) {
        Simulation sim = new Simulation(1, 4).declare("w", "j");
        sim.node(0).set("data.dir", "data");
        sim.node(3).set("data.dir", "data");
        sim.node(2).set("node.role", "sidecar");
        sim.up().subscriber("t", 3);
        sim.isolate(3).endAfter(ofSeconds(20));
        sim.run(ofSeconds(7));
        // The job finds no other disk, so the drain takes all its time.
        sim.publisher(0).publish("t", 3).publish("j", 1).awaitConfirmed();
        Daemon origin = sim.node(0).drain().daemon();
        sim.await(
                "the handover",
                () -> Contents.of(sim, sim.node(1).daemon()).logs().contains(origin));
        sim.run(ofSeconds(1));
        if (drains) {
            sim.node(1).drain();
            sim.run(ofMillis(5));
        }

        sim.node(1).kill();

        sim.await("the exit", () -> origin.end != null);
        sim.node(0).start();
        sim.worker("w", "j", 3);
        sim.checkNothingLost();
    }

    @Test
    void shouldAwaitANewOriginThatTheNextNodeOfASubscriberHasNotMet() {
        Simulation sim = new Simulation(1, 3).up(0, 1);
        Subscriber subscriber = sim.subscriber("t", 1, 0);
        sim.slow(sim.select(0), sim.select(1, 2), ofMillis(600)).endAfter(ofSeconds(8));
        sim.node(2)
                .set("peers.static", SimNode.addresses(sim.select(1), SimNode.MESH_PORT))
                .start();
        sim.run(ofMillis(100));
        sim.publisher(2).publish("t", 1);
        sim.await("the message", () -> !subscriber.received.isEmpty());

        sim.node(1).kill();
        sim.run(Checker.SETTLE);

        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
    }

    @ParameterizedTest(name = "it has moved: {0}")
    @ValueSource(booleans = {false, true})
    void shouldReadTheLogOfAStrangerWhoseClockPrecedesAnOldSubscription(boolean hasMoved) {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("t", 0, 2);
        sim.run(ofSeconds(80));
        if (hasMoved) {
            sim.node(0).stop();
        }
        sim.node(1).stepWallClock(ofHours(-1));
        sim.node(1).stop();
        sim.isolate(1);
        sim.node(1).start();

        sim.publisher(1).publish("t", 2).awaitConfirmed();

        sim.checkNothingLost();
        assertThat(subscriber.messages()).hasSize(2);
    }

    @Test
    void shouldNotAwaitOneSilentHeirOfALogAfterTheOther() {
        Simulation sim = new Simulation(1, 4)
                .set("discovery.beacon-interval-ms", 10_000)
                .set("discovery.peer-timeout-ms", 60_000);
        sim.select(0, 3).forEach(node -> node.set("node.zone", "a"));
        sim.select(1, 2).forEach(node -> node.set("node.zone", "b"));
        sim.up().publisher(0).publish("t", 1).awaitConfirmed();
        Daemon origin = sim.node(0).daemon();
        sim.cut(sim.select(0), sim.select(1, 2));

        sim.node(0).stop();

        assertThat(Contents.of(sim, sim.node(3).daemon()).logs()).contains(origin);
    }

    @Test
    void shouldReadFromTheStartOfASubscriptionWhatARemovedOriginDidNotForward() {
        Simulation sim = new Simulation(1, 3).up();
        sim.subscriber("other", 0);
        Publisher publisher =
                sim.publisher(1).publish("t", 1).publish("other", 1).awaitConfirmed();
        sim.blockDials(sim.select(0), sim.select(1)).endAfter(ofSeconds(20));
        sim.cutOneWay(sim.select(1), sim.select(0)).endAfter(ofMillis(6400));
        sim.run(ofMillis(5600));
        sim.subscriber("t", 0);

        publisher.publish("t", 1);
        sim.run(ofSeconds(6));
        publisher.publish("other", 1);
        sim.run(ofSeconds(20));

        sim.checkNothingLost();
    }

    @Test
    void shouldHandALogOverBeforeTheLastDeliveriesOutlastItsHeirs() {
        Simulation sim = new Simulation(1, 3).up();
        sim.subscriber("t", 2);
        sim.subscriber("slow", 0).application().pause().endAfter(ofSeconds(12));
        sim.isolate(2).endAfter(ofSeconds(20));
        sim.run(ofSeconds(7));
        sim.publisher(0).publish("t", 3).awaitConfirmed();
        sim.publisher(1).publish("slow", 30, 64 * 1024).awaitConfirmed();

        sim.node(0).drain();
        sim.run(ofSeconds(4));
        sim.cut(sim.select(0), sim.select(1)).last(ofSeconds(7));

        sim.checkNothingLost();
    }

    @Test
    void shouldAddADeadLetterToALogThatWentAheadOfTheHandover() {
        Simulation sim = new Simulation(1, 4).up();
        Application reader = sim.application(3);
        List<String> letters = new ArrayList<>();
        reader.await(client -> client.subscribeAsync(
                Subscribe.to("dead").awaitInterest(ofSeconds(3)), letter -> letters.add(letter.text())));
        Application failing = sim.application(0);
        failing.await(client -> client.subscribeAsync(
                Subscribe.to("t").manual().giveUpAfter(1, "dead"),
                message -> failing.host.after(ofSeconds(3).toNanos(), message::reject)));
        sim.isolate(3).endAfter(ofSeconds(20));
        sim.run(ofSeconds(7));
        sim.node(0).client().publish("t", "poison");

        sim.node(0).stop();
        sim.run(ofSeconds(30));

        assertThat(letters).containsExactly("poison");
    }

    @ParameterizedTest(name = "at node {0}")
    @ValueSource(ints = {0, 2})
    void shouldBeginASubscriptionAtItsTimeInTheInheritedLogOfAStranger(int home) {
        Simulation sim = new Simulation(1, 3).up();
        sim.node(1).stepWallClock(ofSeconds(-3));
        sim.isolate(1).endAfter(ofSeconds(9));
        Fault detour = sim.cut(sim.select(1), sim.select(2));
        sim.node(1).kill().start();
        Publisher publisher = sim.publisher(1).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        Subscriber subscriber = sim.subscriber("t", home);
        publisher.publish("t", 1).awaitConfirmed().application().close();

        sim.node(1).stop();
        detour.end();

        sim.checkNothingLost();
        assertThat(subscriber.messages()).hasSize(1);
    }

    @Test
    void shouldAwaitAnHeirForALogThatANodeKnownByHearsayMayLack() {
        Simulation sim = new Simulation(1, 3).up(0, 1);
        sim.subscriber("t", 0);
        sim.publisher(1).publish("other", 1).awaitConfirmed();
        sim.isolate(0).endAfter(ofSeconds(25));
        sim.node(1).drain();
        sim.node(2).start();
        sim.await("the exit", () -> !sim.node(1).isUp());
        sim.run(ofSeconds(5));
        sim.publisher(2).publish("t", 3).awaitConfirmed();

        sim.node(2).drain();
        sim.run(ofSeconds(3));
        sim.node(1).start();

        sim.checkNothingLost();
    }

    @Test
    void shouldDeliverWhatALogHasBeforeWhatAMergedSessionHasStored() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(1).set("data.dir", "data");
        sim.select(0, 2).forEach(node -> node.set("node.role", "sidecar"));
        MqttDevice device = sim.up().mqtt(0);
        device.connect("device");
        device.subscribe("t");
        sim.run(ofSeconds(1));
        sim.node(2).client().publish("t", "before the cut");
        Fault cut = sim.isolate(0);
        sim.run(ofSeconds(7));
        sim.node(1).kill();
        sim.run(ofSeconds(6));
        sim.node(2).client().publishUnconfirmed("t", List.of("in the log"));
        sim.node(1).start();
        sim.await("the server", () -> sim.node(2).connections(sim.node(1)) > 1);
        sim.run(ofSeconds(1));
        sim.node(2).client().publish("t", "stored");
        sim.slow(sim.select(0), sim.select(2), Duration.ofMillis(20));

        cut.end();

        sim.await("all messages", () -> device.texts().size() == 3);
        assertThat(device.texts()).containsExactly("before the cut", "in the log", "stored");
    }

    @Test
    void shouldServeAnInheritedLogThatArrivesBeforeTheGreetingOfItsSender() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar"));
        Subscriber subscriber = sim.up().subscriber("t", 0);
        // The drain of its node waits for an heir.
        sim.mqtt(1).connect("device");
        sim.node(0).kill();
        sim.run(ofSeconds(6));
        sim.publisher(2).publish("t", 3).awaitConfirmed().application().close();
        sim.node(2).stop();
        sim.node(1).drain();
        sim.run(ofSeconds(1));

        sim.node(0).start();

        sim.await("the messages", () -> subscriber.messages().size() == 3);
    }

    @ParameterizedTest(name = "they have met: {0}")
    @ValueSource(booleans = {false, true})
    void shouldReplayWhatALateClockHasNumberedToASubscriberOfAnotherNode(boolean haveMet) {
        Simulation sim = new Simulation(1, 3).up();
        Fault absence = sim.subscriber("t", 2, 0).application().pause();
        sim.node(0).stepWallClock(ofHours(-1));
        Fault cut = sim.isolate(0);
        sim.node(0).kill().start();
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        if (haveMet) {
            cut.end();
            sim.awaitMesh().run(ofSeconds(5));
        }
        sim.node(2).kill();
        cut.end();
        sim.awaitMesh();

        absence.end();

        sim.checkNothingLost();
    }

    @Test
    void shouldNotRepeatWhatALateClockHasNumberedWhenItsReaderMovesThere() {
        Simulation sim = new Simulation(1, 3).up();
        sim.run(ofSeconds(100));
        Subscriber subscriber = sim.subscriber("t", 2, 0);
        sim.node(0).stepWallClock(ofHours(-1));
        Fault cut = sim.isolate(0);
        sim.node(0).kill().start();
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.run(ofSeconds(20));
        cut.end();
        sim.await("the message", () -> !subscriber.messages().isEmpty());
        // The floor of the position then lies within the jump of the clock.
        sim.run(ofSeconds(65));

        sim.node(2).stop();

        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "a message was read from the log: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatMessagesAtTheirOriginAfterAStayAtANodeWhoseClockBeganAhead(boolean isFromLog) {
        Simulation sim =
                JobDesk.mesh(1, 3, true).set("mqtt.port", SimNode.MQTT_PORT).up();
        sim.run(ofSeconds(30));
        MqttDevice before = sim.mqtt(2);
        before.connect("device");
        before.subscribe("t");
        sim.node(0).client().publish("t", "received");
        sim.run(ofSeconds(2));
        assertThat(before.texts()).containsExactly("received");
        sim.node(2).kill().stepWallClock(Duration.ofMinutes(10));
        List<String> missed = isFromLog ? List.of("missed") : List.of();
        missed.forEach(text -> sim.node(0).client().publish("t", text));
        sim.up(2);
        // The floor of the position then lies within the jump of the other clocks.
        sim.run(ofSeconds(20));

        MqttDevice after = sim.mqtt(0);
        after.connect("device");
        sim.run(ofSeconds(10));

        assertThat(after.texts()).isEqualTo(missed);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void shouldHandASessionToTheOneMemberThatHasTakenTheLog(int heir) {
        Simulation sim = new Simulation(1, 7)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .set("mesh.full-mesh-limit", 2)
                .up();
        sim.mqtt(0).connect("device");
        sim.publisher(0).publish("t", 1).awaitConfirmed();
        sim.cutOneWay(
                sim.select(0, heir),
                sim.nodes().stream()
                        .skip(1)
                        .filter(node -> node != sim.node(heir))
                        .toList());

        sim.node(0).stop();

        assertThat(sim.node(0).log()).noneMatch(line -> line.contains("what=sessions"));
    }

    @Test
    void shouldSendALargeLogAheadOnceTheJobsHaveLeft() {
        Simulation sim = new Simulation(1, 2).up();
        sim.subscriber("slow", 0).application().pause();
        sim.publisher(0).publish("slow", 80, 64 * 1024).awaitConfirmed();
        sim.slow(sim.select(0), sim.select(1), Duration.ofMillis(300));

        sim.node(0).stop();

        assertThat(sim.node(0).log()).noneMatch(line -> line.contains("the origin log"));
    }

    @Test
    void shouldGiveAGapForALogWhoseHeirVanishesJustBeforeTheEndOfTheDrain() {
        Simulation sim = new Simulation(1, 4).up();
        Subscriber subscriber = sim.subscriber("t", 3);
        sim.subscriber("slow", 0).application().pause().endAfter(ofSeconds(16));
        sim.isolate(3).endAfter(ofSeconds(20));
        sim.run(ofSeconds(7));
        sim.publisher(0).publish("t", 3).awaitConfirmed();
        sim.publisher(1).publish("slow", 30, 64 * 1024).awaitConfirmed();
        Daemon origin = sim.node(0).drain().daemon();
        sim.run(ofSeconds(6));

        sim.select(1, 2).stream()
                .filter(node -> Contents.of(sim, node.daemon()).logs().contains(origin))
                .forEach(SimNode::vanish);

        sim.check();
        assertThat(subscriber.messages()).isEmpty();
        assertThat(subscriber.reported).anyMatch(gap -> origin.hasId(gap.source()));
    }

    @Test
    void shouldReportALogWhoseOnlyHeirHasDiedDuringTheDrain() {
        Simulation sim = new Simulation(1, 3).declare("w", "j");
        sim.select(0, 2).forEach(node -> node.set("data.dir", "data"));
        sim.up().subscriber("t", 2);
        sim.isolate(2);
        sim.run(ofSeconds(7));
        // The job finds no other disk, so the drain takes all its time.
        sim.publisher(0).publish("t", 3).publish("j", 1).awaitConfirmed();
        Daemon origin = sim.node(0).drain().daemon();
        sim.await(
                "the handover",
                () -> Contents.of(sim, sim.node(1).daemon()).logs().contains(origin));
        sim.run(ofSeconds(1));

        sim.node(1).kill();

        sim.await("the exit", () -> origin.end != null);
        assertThat(sim.node(0).log()).anyMatch(line -> line.contains("what=messages count=4"));
    }

    @Test
    void shouldNotRepeatAMergedMessageWhenItsLostOriginReturns() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT);
        sim.select(1, 2).forEach(node -> node.set("data.dir", "data"));
        sim.node(0).set("node.role", "sidecar");
        MqttDevice device = sim.up().mqtt(0);
        device.connect("device");
        device.subscribe("t");
        sim.run(ofSeconds(80));
        int origin = sim.node(1).disk().rows(Table.SESSION_REPLICAS) > 0 ? 2 : 1;
        sim.node(origin).client().publish("t", "first");
        sim.run(ofSeconds(1));
        Fault pause = sim.node(0).pause();
        sim.run(ofSeconds(8));
        sim.node(origin).client().publish("t", "merged");
        sim.run(ofSeconds(1));
        Fault cut = sim.isolate(origin);
        pause.end();
        sim.await("the merge", () -> device.texts().size() == 2);

        cut.last(ofSeconds(90));
        sim.awaitMesh().run(ofSeconds(5));

        assertThat(device.texts()).containsExactly("first", "merged");
    }

    @ParameterizedTest(name = "it has started {0} ms before the drain")
    @ValueSource(ints = {200, 1000, 2000})
    void shouldAwaitTheHeirOfASessionThatIsNoMemberYet(int leadMs) {
        Simulation sim =
                new Simulation(1, 3).set("mqtt.port", SimNode.MQTT_PORT).up(0, 1);
        sim.mqtt(0).connect("device");
        sim.run(ofSeconds(40));
        sim.slow(sim.select(1), sim.select(0, 2), Duration.ofMillis(600));
        sim.node(2).start();
        sim.run(Duration.ofMillis(leadMs));
        sim.node(0).drain();
        sim.run(Duration.ofMillis(100));

        assertThat(sim.mqtt(1).connect("device").isSessionPresent()).isTrue();
    }
}
