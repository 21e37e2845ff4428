package io.nexusd.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.nexusd.core.memory.Heap;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sessions and online states of MQTT devices while nodes drain, pause and die. */
@Simulated
@LongRun
class MqttFleetSimulationTest {
    private static final int DEVICES = Integer.getInteger("nexusd.devices", 60);

    private static Simulation mesh(long seed) {
        return new Simulation(seed, 3).set("mqtt.port", 1883).up();
    }

    private static MqttDevice connected(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        device.connect(id);
        return device;
    }

    private static MqttDevice subscribed(Simulation sim, int node, String id, String filter) {
        MqttDevice device = connected(sim, node, id);
        device.subscribe(filter);
        return device;
    }

    private static void retain(MqttDevice device, String topic, String text) {
        device.send(MqttMessageBuilders.publish()
                .qos(MqttQoS.AT_MOST_ONCE)
                .retained(true)
                .topicName(topic)
                .payload(Unpooled.copiedBuffer(text, UTF_8))
                .build());
    }

    private static MqttMessageBuilders.ConnectBuilder withWill(String id, boolean isClean) {
        return MqttDevice.session(id, ofHours(1))
                .cleanSession(isClean)
                .willFlag(true)
                .willRetain(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic("state/" + id)
                .willMessage((id + " offline").getBytes(UTF_8));
    }

    private static MqttDevice online(Simulation sim, int node, String id, boolean isClean) {
        MqttDevice device = sim.mqtt(node);
        assertThat(device.connect(withWill(id, isClean)).connectReturnCode().byteValue())
                .isZero();
        retain(device, "state/" + id, id + " online");
        return device;
    }

    /** Checks the value of a state in the store of a node, and at a subscriber that has seen its changes. */
    private static void assertState(Simulation sim, int node, MqttDevice watcher, String id, String state) {
        MqttDevice late = subscribed(sim, node, "late", "state/" + id);
        sim.run(ofMillis(100));
        assertThat(late.texts()).containsExactly(id + " " + state);
        late.send(MqttMessageBuilders.unsubscribe()
                .messageId(9)
                .addTopicFilter("state/" + id)
                .build());
        late.disconnect();
        assertThat(watcher.texts())
                .filteredOn(text -> text.startsWith(id + " "))
                .last()
                .isEqualTo(id + " " + state);
    }

    private static List<String> publish(MqttDevice backend, String topic, int count) {
        List<String> texts = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
        texts.forEach(text -> backend.publish(topic, text));
        return texts;
    }

    private static void assertResumes(Simulation sim, int node, String id, List<String> texts) {
        MqttDevice back = sim.mqtt(node);
        assertThat(back.connect(id).isSessionPresent()).as("session of %s", id).isTrue();
        sim.runUntil(() -> back.texts().size() >= texts.size(), ofSeconds(20));
        assertThat(back.texts()).as("messages of %s", id).isEqualTo(texts);
        back.disconnect();
    }

    /** In the second case, the first heir drains too, and the last node pauses meanwhile. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheSessionsOfASleepingFleetThroughDrains(boolean overlaps) {
        Simulation sim = mesh(1);
        MqttDevice backend = connected(sim, 2, "backend");
        for (int i = 0; i < DEVICES; i++) {
            subscribed(sim, 0, "d" + i, "cmd/d" + i + "/#").disconnect();
            backend.publish("cmd/d" + i + "/open", "for d" + i);
        }

        sim.node(0).drain();
        if (overlaps) {
            sim.node(2).pause().endAfter(ofSeconds(3));
            sim.run(ofMillis(500));
            sim.node(1).stop();
        }
        sim.await("the end of the drain", () -> !sim.node(0).isUp());

        for (int i = 0; i < DEVICES; i++) {
            assertResumes(sim, 2, "d" + i, List.of("for d" + i));
        }
    }

    /** More sessions than an heir opens at once. The first devices return before it has opened the rest. */
    @Test
    void shouldDeliverToSessionsThatTheirHeirOpensLater() {
        Simulation sim = new Simulation(8, 2).set("mqtt.port", 1883).up();
        MqttDevice backend = connected(sim, 1, "backend");
        for (int i = 0; i < 300; i++) {
            subscribed(sim, 0, "d" + i, "cmd/#").disconnect();
        }
        backend.publish("cmd/all", "before");

        sim.node(0).stop();
        backend.publish("cmd/all", "after");

        for (int i = 299; i >= 0; i--) {
            assertResumes(sim, 1, "d" + i, List.of("before", "after"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForTheSessionOfANodeThatIsSilentForAMoment(boolean isCut) {
        Simulation sim = mesh(2);
        subscribed(sim, 0, "device", "cmd").disconnect();
        List<String> sent = publish(connected(sim, 2, "backend"), "cmd", 10);

        (isCut ? sim.isolate(0) : sim.node(0).pause()).endAfter(ofMillis(3500));
        sim.run(ofMillis(2500));

        assertResumes(sim, 1, "device", sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 7, 12, 60})
    void shouldKeepDevicesOnlineThatHaveLeftAPausedNode(int seconds) {
        Simulation sim = mesh(seconds);
        MqttDevice watcher = subscribed(sim, 2, "watcher", "state/+");
        List<MqttDevice> before = List.of(online(sim, 0, "clean", true), online(sim, 0, "lasting", false));
        sim.run(ofSeconds(1));

        sim.node(0).pause().endAfter(ofSeconds(seconds));
        sim.run(ofSeconds(2));
        before.forEach(MqttDevice::kill);
        List<MqttDevice> after = List.of(online(sim, 1, "clean", true), online(sim, 1, "lasting", false));
        sim.run(ofSeconds(seconds + 30L));

        assertThat(after).allMatch(MqttDevice::isOpen);
        assertState(sim, 0, watcher, "clean", "online");
        assertState(sim, 0, watcher, "lasting", "online");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12})
    void shouldKeepTheConnectionOfADeviceThatHasGivenUpOnAPausedNode(int seconds) {
        Simulation sim = mesh(seconds);
        MqttDevice watcher = subscribed(sim, 2, "watcher", "state/+");
        MqttDevice first = sim.mqtt(0);
        sim.node(0).pause().endAfter(ofSeconds(seconds));
        first.send(withWill("device", true).build());
        sim.run(ofSeconds(3));
        first.kill();

        MqttDevice second = online(sim, 1, "device", true);
        sim.run(ofSeconds(40));

        assertThat(second.isOpen()).isTrue();
        assertState(sim, 0, watcher, "device", "online");
    }

    @Test
    void shouldEndWithTheValueOfTheStoreAfterATakeoverAndTwoWritersOverASlowLink() {
        Simulation sim = mesh(3);
        MqttDevice watcher = subscribed(sim, 2, "watcher", "state/+");
        online(sim, 0, "device", true);
        MqttDevice early = connected(sim, 0, "early");
        MqttDevice later = connected(sim, 1, "later");

        sim.slow(sim.select(0), sim.select(2), ofMillis(400));
        retain(early, "state/lamp", "lamp off");
        sim.run(ofMillis(50));
        retain(later, "state/lamp", "lamp on");
        online(sim, 1, "device", true);
        sim.run(ofSeconds(5));

        assertThat(watcher.texts()).containsSubsequence("lamp on", "lamp off");
        assertState(sim, 2, watcher, "lamp", "on");
        assertState(sim, 2, watcher, "device", "online");
    }

    /** In the second case, the node that had the copies of the wills was replaced before. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPublishTheWillsOfAKilledNodeOnceUnlessTheirDevicesReturn(boolean afterRollout) {
        Simulation sim = mesh(4);
        online(sim, 0, "gone", true);
        online(sim, 0, "back", true);
        for (int node = 1; afterRollout && node <= 2; node++) {
            sim.node(node).stop().start();
            sim.awaitMesh();
        }
        MqttDevice watcher = subscribed(sim, 2, "watcher", "state/+");
        sim.run(ofSeconds(1));

        sim.node(0).kill();
        sim.run(ofSeconds(1));
        online(sim, 1, "back", true);
        sim.run(ofSeconds(40));

        assertThat(watcher.texts()).containsOnlyOnce("gone offline").doesNotContain("back offline");
        assertState(sim, 1, watcher, "gone", "offline");
        assertState(sim, 1, watcher, "back", "online");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheMessagesOfASharedSubscriptionWhoseOnlyMemberIsAway(boolean itsNodeRestarts) {
        Simulation sim = mesh(5);
        subscribed(sim, 0, "ingest", "$share/g/meters").disconnect();
        MqttDevice backend = connected(sim, 1, "backend");
        List<String> sent = new ArrayList<>();

        for (int i = 0; i < 39; i++) {
            sent.add("m" + i);
            backend.publish("meters", "m" + i);
            sim.run(ofMinutes(6).dividedBy(38));
            if (itsNodeRestarts && i == 2) {
                sim.node(0).stop().start();
            }
        }

        assertResumes(sim, 0, "ingest", sent);
    }

    @Test
    void shouldLeaveOneOfSimultaneousConnectionsWhileANodeIsOutOfReach() {
        Simulation sim = mesh(6);
        Random random = new Random(6);
        for (int round = 0; round < Integer.getInteger("nexusd.rounds", 6); round++) {
            List<MqttDevice> twins =
                    IntStream.range(0, 6).mapToObj(i -> sim.mqtt(i % 3)).toList();
            for (MqttDevice twin : twins) {
                var connect = withWill("twin" + round, random.nextBoolean()).build();
                sim.after(ofMillis(random.nextInt(4) * random.nextLong(1000)), () -> twin.send(connect));
            }
            sim.run(ofMillis(random.nextInt(1000)));
            int node = random.nextInt(3);
            (round % 2 == 0 ? sim.node(node).pause() : sim.isolate(node)).last(ofMillis(random.nextInt(7000)));
            sim.awaitMesh().run(ofSeconds(15));

            assertThat(twins.stream().filter(MqttDevice::isOpen))
                    .as("round %d", round)
                    .singleElement()
                    .satisfies(twin ->
                            assertThat(twin.packets(MqttMessageType.CONNACK)).hasSize(1));
            twins.stream().filter(MqttDevice::isOpen).forEach(MqttDevice::disconnect);
        }
    }

    @Test
    void shouldKeepMessagesOfQos1WhileThoseOfQos0ExhaustTheMemory() {
        Simulation sim = new Simulation(7, 1)
                .memory(Heap.MIN_LIMIT_BYTES)
                .set("mqtt.port", 1883)
                .up();
        subscribed(sim, 0, "camera", "feed").vanish();
        MqttDevice backend = connected(sim, 0, "backend");
        List<String> kept = new ArrayList<>();

        for (int i = 0; i < 30; i++) {
            kept.add("m" + i);
            backend.publish("feed", "m" + i);
            for (int frame = 0; frame < 50; frame++) {
                backend.send(MqttMessageBuilders.publish()
                        .qos(MqttQoS.AT_MOST_ONCE)
                        .topicName("feed")
                        .payload(Unpooled.copiedBuffer(" ".repeat(20_000), UTF_8))
                        .build());
            }
        }
        sim.run(ofSeconds(5));
        MqttDevice back = connected(sim, 0, "camera");
        sim.run(ofSeconds(5));

        assertThat(sim.node(0).log()).anyMatch(line -> line.contains("memory for subscribers is short"));
        assertThat(back.texts()).filteredOn(text -> !text.isEmpty()).isEqualTo(kept);
    }
}
