package io.nexusd.sim;

import static io.netty.handler.codec.mqtt.MqttMessageType.CONNACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBLISH;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttMessageType.SUBACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT sessions in data directories, on disks that lose what was not committed. */
@Simulated
@LongRun
class StoredSessionsSimulationTest {
    private static final Duration SLOW_COMMIT = ofMillis(50);

    private static Simulation mesh(long seed, int size) {
        return new Simulation(seed, size).set("data.dir", "data").set("mqtt.port", 1883);
    }

    private static Simulation slow(Simulation sim) {
        sim.nodes().forEach(node -> node.disk().setLatency(SLOW_COMMIT));
        return sim;
    }

    private static MqttDevice connected(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        assertThat(device.connect(id).connectReturnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        return device;
    }

    private static void sleep(Simulation sim, int node, String id) {
        MqttDevice device = connected(sim, node, id);
        device.subscribe("t/#");
        device.disconnect();
        sim.await("the disconnection", () -> !device.isOpen());
    }

    private static MqttDevice resumed(Simulation sim, int node, String id) {
        MqttDevice device = sim.mqtt(node);
        assertThat(device.connect(id).isSessionPresent())
                .as("session of %s", id)
                .isTrue();
        return device;
    }

    private static void assertReceives(Simulation sim, MqttDevice device, List<String> texts) {
        sim.runUntil(() -> device.texts().size() >= texts.size(), ofSeconds(15));
        sim.run(ofSeconds(1));
        assertThat(device.texts()).isEqualTo(texts);
    }

    /** At most the row of the node remains. */
    private static void awaitNoSessions(Simulation sim, int node) {
        sim.await("a disk without sessions", () -> sim.node(node).disk().rows(Table.SESSIONS) <= 1);
    }

    private static PublishRequest.Builder delivered(String text) {
        return GrpcClient.message("t/a", text).setWaitFor(WaitFor.WAIT_DELIVERED);
    }

    private static MqttMessage answer(MqttMessageType type, int id) {
        MqttQoS qos = type == PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttMessage(new MqttFixedHeader(type, false, qos, false, 0), MqttMessageIdVariableHeader.from(id));
    }

    private static int id(MqttMessage packet) {
        return packet instanceof MqttPublishMessage message
                ? message.variableHeader().packetId()
                : ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private static MqttMessage subscription(int qos) {
        return MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.valueOf(qos), "t/#")
                .build();
    }

    @ParameterizedTest(name = "{0} nodes, {1}")
    @CsvSource({"1, power loss", "3, power loss", "1, stop", "3, stop"})
    void shouldKeepConfirmedMessagesWhenAllNodesEnd(int size, String end) {
        Simulation sim = slow(mesh(1, size)).up();
        sleep(sim, 0, "d");
        sim.node(0).client().publishNumbers("t/a", 0, 20);
        for (int round = 0; round < 2; round++) {
            if (end.equals("stop")) {
                sim.nodes().forEach(SimNode::drain);
                sim.await("the exits", () -> sim.nodes().stream().noneMatch(SimNode::isUp));
                sim.nodes().forEach(node -> assertThat(node.log()).noneMatch(line -> line.startsWith("ERROR")));
            } else {
                sim.nodes().forEach(SimNode::vanish);
            }
            sim.up();
        }
        sim.node(0).client().publishNumbers("t/a", 20, 25);

        MqttDevice device = resumed(sim, size - 1, "d");

        assertReceives(sim, device, GrpcClient.numbers(0, 25));
        if (size == 1) {
            assertThat(sim.node(0).metric("nexusd_gaps_total")).isZero();
        }
        sim.nodes().forEach(SimNode::vanish);
        assertReceives(sim, resumed(sim.up(), 0, "d"), List.of());
    }

    @Test
    void shouldAnswerOnlyWhatIsCommitted() {
        Simulation sim = slow(mesh(2, 1)).up();
        MqttDevice first = sim.mqtt(0);
        first.send(MqttDevice.session("d", ofHours(1)).build());
        killAt(sim, first, CONNACK);

        MqttDevice second = resumed(sim, 0, "d");
        second.send(subscription(1));
        killAt(sim, second, SUBACK);

        MqttDevice backend = sim.mqtt(0);
        backend.connect(MqttDevice.session("backend", ofSeconds(0)));
        backend.send(MqttDevice.message("t/a", "m", 1, 1).build());
        killAt(sim, backend, PUBACK);
        assertReceives(sim, resumed(sim, 0, "d"), List.of("m"));

        MqttDevice clean = sim.mqtt(0);
        clean.send(MqttDevice.session("d", ofSeconds(0)).cleanSession(true).build());
        killAt(sim, clean, CONNACK);
        awaitNoSessions(sim, 0);
    }

    @Test
    void shouldRefuseAConnectionThatEndsBeforeItsCommit() {
        Simulation sim = mesh(15, 1);
        sim.node(0).disk().setLatency(ofMillis(300));
        MqttDevice first = sim.up().mqtt(0);
        first.send(MqttDevice.session("d", ofHours(1)).build());
        sim.run(ofMillis(50));

        var second = sim.mqtt(0).connect("d");

        assertThat(second.connectReturnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        assertThat(second.isSessionPresent()).isFalse();
        assertThat(first.packets(CONNACK))
                .map(packet -> ((MqttConnAckMessage) packet).variableHeader().connectReturnCode())
                .containsExactly(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_BUSY);
    }

    private static void killAt(Simulation sim, MqttDevice device, MqttMessageType packet) {
        sim.awaitClosely(packet.name(), () -> !device.packets(packet).isEmpty());
        sim.node(0).vanish();
        sim.up();
    }

    @Test
    void shouldWaitForTheCommitOnAnotherNodeIfAskedTo() {
        Simulation sim = mesh(3, 2);
        sim.node(1).disk().setLatency(ofMillis(200));
        sleep(sim.up(), 1, "d");
        sim.node(0).client().publish(delivered("m"));
        sim.nodes().forEach(SimNode::vanish);

        assertReceives(sim, resumed(sim.up(), 1, "d"), List.of("m"));
    }

    @Test
    void shouldRepeatUnacknowledgedMessagesUnderTheirPacketIds() {
        Simulation sim = mesh(4, 1).up();
        sim.node(0).client().publish(GrpcClient.message("t/state", "retained").setRetain(true));
        MqttDevice device = connected(sim, 0, "d");
        device.stopAcknowledging();
        device.subscribe("t/#");
        sim.node(0).client().publishNumbers("t/a", 0, 3);
        sim.await("the messages", () -> device.texts().size() == 4);
        device.send(answer(PUBACK, id(device.packets(PUBLISH).get(2))));
        sim.run(ofMillis(100));
        sim.node(0).kill();

        MqttDevice back = resumed(sim.up(), 0, "d");

        assertReceives(sim, back, List.of("retained", "0", "2"));
        assertThat(back.packets(PUBLISH)).map(StoredSessionsSimulationTest::id).containsExactly(1, 2, 4);
        assertThat(back.packets(PUBLISH))
                .allMatch(packet -> packet.fixedHeader().isDup());
        assertThat(back.packets(PUBLISH))
                .map(packet -> packet.fixedHeader().isRetain())
                .containsExactly(true, false, false);
    }

    /** Both clients follow the protocol, and keep their own state through the kills. */
    @Test
    void shouldNotStoreTheReusedIdOfARefusedPacketBeforeItsMessage() {
        Simulation sim = mesh(1, 3).up();
        sleep(sim, 1, "receiver");
        MqttDevice sender = connected(sim, 0, "sender");
        sim.run(ofSeconds(2));
        MqttProperties needsGroup = new MqttProperties();
        needsGroup.add(new MqttProperties.UserProperty("nexusd-require-job", "true"));
        Fault cut = sim.cut(sim.select(0), sim.select(1));
        sim.node(0).disk().stall();
        // The write for the second refusal waits behind that for the first.
        for (int id : List.of(6, 7)) {
            sender.exchange(
                    MqttDevice.message("nobody", "refused", 2, id)
                            .properties(needsGroup)
                            .build(),
                    PUBREC);
        }
        sender.send(MqttDevice.message("t/a", "reuses the id", 2, 7).build());
        sim.run(ofMillis(100));
        sim.node(0).disk().resume();
        sim.run(ofMillis(200));
        assertThat(sender.packets(PUBREC)).hasSize(2);

        sim.node(0).vanish();
        cut.end();
        sim.node(0).start();
        sim.awaitMesh().run(ofSeconds(5));
        resumed(sim, 0, "sender")
                .exchange(MqttDevice.message("t/a", "reuses the id", 2, 7).build(), PUBREC);

        assertReceives(sim, resumed(sim, 1, "receiver"), List.of("reuses the id"));
    }

    @Test
    void shouldDeliverQos2ExactlyOnceThroughKillsAtAnyTime() {
        Simulation sim = mesh(5, 1);
        sim.node(0).disk().setLatency(ofMillis(3));
        connected(sim.up(), 0, "receiver").exchange(subscription(2), SUBACK);
        Random random = new Random(5);
        List<String> received = new ArrayList<>();
        List<Integer> open = new ArrayList<>();
        // The number of the message that is being sent, and 1 once it has its PUBREC.
        int[] sending = {0, 0};
        int count = 60;
        for (int round = 0; sending[0] < count || received.size() < count; round++) {
            assertThat(round).as("rounds, with %s", received).isLessThan(200);
            MqttDevice receiver = sim.mqtt(0);
            receiver.onPacket(packet -> {
                MqttMessageType type = packet.fixedHeader().messageType();
                if (packet instanceof MqttPublishMessage message && !open.contains(id(packet))) {
                    open.add(id(packet));
                    received.add(message.payload().toString(UTF_8));
                } else if (type == PUBREL) {
                    open.remove(/* element */ (Integer) id(packet));
                }
                if (type != CONNACK) {
                    receiver.send(answer(type == PUBREL ? PUBCOMP : PUBREC, id(packet)));
                }
            });
            receiver.connect("receiver");
            MqttDevice sender = sim.mqtt(0);
            sender.onPacket(packet -> {
                MqttMessageType type = packet.fixedHeader().messageType();
                sending[0] += type == PUBCOMP ? 1 : 0;
                sending[1] = type == CONNACK ? sending[1] : type == PUBREC ? 1 : 0;
                if (sending[0] < count) {
                    sender.send(
                            sending[1] == 1
                                    ? answer(PUBREL, 7)
                                    : MqttDevice.message("t/a", String.valueOf(sending[0]), 2, 7)
                                            .build());
                }
            });
            sender.connect("sender");
            sim.run(Duration.ofNanos(random.nextInt(40_000_000)));
            sim.node(0).vanish();
            sender.kill();
            receiver.kill();
            sim.up();
        }

        assertThat(received).isEqualTo(GrpcClient.numbers(0, count));
    }

    /** Some kills come while the session is still catching up after the last one, or is moving. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldLoseNoConfirmedMessageThroughRandomRestarts(long seed) {
        Random random = Seeds.random(seed);
        Simulation sim = mesh(seed, 2);
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(1 + random.nextInt(20))));
        sleep(sim.up(), 0, "d");
        List<String> confirmed = new ArrayList<>();
        List<MqttDevice> devices = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            for (int i = random.nextInt(6); i > 0; i--) {
                String text = round + "." + i;
                PublishResponse response = sim.node(random.nextInt(2))
                        .client()
                        .publish(delivered(text).setWaitTimeoutMs(100));
                if (response.getReceiptsList().stream().anyMatch(receipt -> receipt.getSubscribers() > 0)
                        || response.getSubscribersWaiting() > 0) {
                    confirmed.add(text);
                }
            }
            if (random.nextBoolean()) {
                MqttDevice device = sim.mqtt(random.nextInt(2));
                if (random.nextBoolean()) {
                    device.stopAcknowledging();
                }
                device.send(MqttDevice.session("d", ofHours(1)).build());
                devices.add(device);
                sim.run(ofMillis(random.nextInt(60)));
            }
            if (random.nextInt(3) == 0) {
                sim.nodes().forEach(SimNode::drain);
                sim.run(ofMillis(random.nextInt(500)));
            }
            sim.nodes().stream().filter(SimNode::isUp).forEach(SimNode::vanish);
            sim.up().run(ofMillis(random.nextInt(3) * 1500L));
        }
        devices.add(resumed(sim, 1, "d"));

        assertThat(confirmed).isNotEmpty();
        sim.untilAsserted(() -> assertThat(devices).flatMap(MqttDevice::texts).containsAll(confirmed));
    }

    static LongStream seeds() {
        return Seeds.of(2);
    }

    @Test
    void shouldCountTheTimeWithoutADaemon() {
        Simulation sim = mesh(6, 1).up();
        sleep(sim, 0, "watcher");
        MqttProperties delay = new MqttProperties();
        delay.add(new MqttProperties.IntegerProperty(MqttProperties.WILL_DELAY_INTERVAL, 100));
        MqttDevice dying = sim.mqtt(0);
        dying.connect(MqttDevice.session("dying", ofSeconds(110))
                .willFlag(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic("t/will")
                .willMessage("will".getBytes(UTF_8))
                .willProperties(delay));
        dying.kill();
        sim.mqtt(0).connect(MqttDevice.session("connected", ofSeconds(30)));
        sim.mqtt(0).connect(MqttDevice.session("expired", ofSeconds(10)));
        sim.run(ofSeconds(50));
        sim.node(0).kill();
        sim.run(ofSeconds(25));
        sim.up();

        resumed(sim, 0, "connected");
        assertThat(sim.mqtt(0).connect("expired").isSessionPresent()).isFalse();
        MqttDevice watcher = resumed(sim, 0, "watcher");
        sim.run(ofSeconds(20));
        assertThat(watcher.texts()).isEmpty();
        sim.run(ofSeconds(20));
        assertThat(watcher.texts()).containsExactly("will");
        assertThat(sim.mqtt(0).connect("dying").isSessionPresent()).isFalse();
    }

    @ParameterizedTest(name = "cut off at first: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotPublishTheStoredWillOfAClientThatHasReconnected(boolean isCutOff) {
        Simulation sim = mesh(16, 2).up();
        MqttDevice watcher = connected(sim, 1, "watcher");
        watcher.subscribe("t/#");
        sim.mqtt(0)
                .connect(MqttDevice.session("d", ofHours(1))
                        .willFlag(true)
                        .willTopic("t/will")
                        .willMessage("will".getBytes(UTF_8)));
        sim.node(0).kill();
        sim.mqtt(1).connect(MqttDevice.session("d", ofHours(1)).cleanSession(true));
        sim.run(ofSeconds(30));
        if (isCutOff) {
            sim.isolate(0).endAfter(ofSeconds(7));
        }

        sim.node(0).start();
        sim.run(ofSeconds(40));

        assertThat(watcher.texts()).isEmpty();
        awaitNoSessions(sim, 0);
    }

    @Test
    void shouldCatchUpWhenItsNodeReturns() {
        Simulation sim = mesh(7, 2).up();
        sleep(sim, 0, "d");
        sim.run(ofSeconds(200));
        sim.node(1).client().publishNumbers("t/a", 0, 5);
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.node(1).client().publishNumbers("t/a", 5, 10);
        sim.run(ofSeconds(3));

        assertReceives(sim, resumed(sim.up(0), 0, "d"), GrpcClient.numbers(0, 10));
        assertThat(sim.node(0).metric("nexusd_gaps_total")).isZero();
    }

    @ParameterizedTest(name = "{0}, client returns at once: {1}")
    @CsvSource({"replaced, false", "replaced, true", "ended, false", "ended, true", "handed over, false"})
    void shouldNotBringBackASessionThatHasMovedOn(String meanwhile, boolean isAtOnce) {
        Simulation sim = mesh(8, 3).up();
        sleep(sim, 0, "d");
        sim.node(0).client().publish("t/a", "old");
        if (meanwhile.equals("handed over")) {
            sim.node(0).stop();
            assertThat(sim.node(0).disk().rows(Table.SESSIONS)).isLessThanOrEqualTo(1);
            assertReceives(sim, resumed(sim, 1, "d"), List.of("old"));
        } else {
            sim.node(0).kill();
        }
        boolean hasEnded = !meanwhile.equals("replaced");
        MqttDevice next = sim.mqtt(1);
        next.connect(MqttDevice.session("d", ofSeconds(hasEnded ? 0 : 3600)).cleanSession(true));
        next.subscribe("t/#");
        next.disconnect();
        sim.run(ofSeconds(60));
        sim.node(1).client().publish("t/a", "new");

        sim.node(0).start();
        sim.awaitClosely("the start", sim.node(0)::isStarted);
        if (!isAtOnce) {
            awaitNoSessions(sim, 0);
        }

        MqttDevice back = sim.mqtt(0);
        assertThat(back.connect("d").isSessionPresent()).isEqualTo(!hasEnded);
        assertReceives(sim, back, hasEnded ? List.of() : List.of("new"));
    }

    @ParameterizedTest(name = "after {0} ms")
    @ValueSource(ints = {20, 150, 250, 400})
    void shouldHaveASessionOnSomeDiskDuringItsMove(int afterMs) {
        Simulation sim = mesh(9, 2);
        sim.node(1).disk().setLatency(ofMillis(200));
        sleep(sim.up(), 0, "d");
        sim.node(0).client().publish("t/a", "m");
        MqttDevice moving = sim.mqtt(1);
        moving.stopAcknowledging();
        moving.send(MqttDevice.session("d", ofHours(1)).build());
        sim.run(ofMillis(afterMs));
        sim.nodes().forEach(SimNode::vanish);

        assertReceives(sim, resumed(sim.up(), 1, "d"), List.of("m"));
        awaitNoSessions(sim, 0);
    }

    @Test
    void shouldWaitForTheNodeThatStartsLater() {
        Simulation sim = mesh(10, 2).up();
        sleep(sim, 0, "d");
        sim.node(0).client().publish("t/a", "m");
        sim.run(ofSeconds(3));
        sim.nodes().forEach(SimNode::vanish);
        sim.up(1);
        sim.after(ofSeconds(4), () -> sim.node(0).start());

        assertReceives(sim, resumed(sim, 1, "d"), List.of("m"));
    }

    @Test
    void shouldRefuseWhatAFailingDiskCannotStoreAndRecover() {
        Simulation sim = mesh(11, 2).up();
        sleep(sim, 0, "d");
        GrpcClient client = sim.node(0).client();
        GrpcSubscription plain = client.subscribe("plain");
        sim.node(0).disk().setFailing(true);

        assertThatThrownBy(() -> client.publish("t/a", "unconfirmed")).hasMessageContaining("disk I/O error");
        assertThatThrownBy(() -> client.publish("t/a", "refused")).hasMessageContaining("disk I/O error");
        assertThat(sim.node(1).client().publish(delivered("remote")).toString()).contains("DROPPED");
        assertThat(sim.mqtt(0).connect("new").connectReturnCode())
                .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_BUSY);
        client.publish("plain", "flows");
        sim.node(0).disk().setFailing(false);
        sim.run(ofSeconds(3));
        client.publish("t/a", "later");
        sim.nodes().forEach(SimNode::kill);

        assertThat(plain.payloads()).containsExactly("flows");
        assertReceives(sim, resumed(sim.up(), 0, "d"), List.of("unconfirmed", "remote", "later"));
    }

    @Test
    void shouldLetAClientEmptyAFullDirectory() {
        Simulation sim = mesh(12, 1).set("data.max-bytes", 100_000).up();
        sleep(sim, 0, "d");
        GrpcClient client = sim.node(0).client();
        String large = "x".repeat(200_000);
        client.publish("t/a", large);
        sim.await("the refusal", () -> sim.node(0).metric("nexusd_data_refusing") == 1);
        assertThatThrownBy(() -> client.publish("t/a", "refused")).hasMessageContaining("data.max-bytes");

        MqttDevice device = resumed(sim, 0, "d");

        sim.await("room", () -> sim.node(0).metric("nexusd_data_refusing") == 0);
        client.publish("t/a", "taken");
        assertReceives(sim, device, List.of(large, "taken"));
    }

    /** Their messages would take six times the budget if each session had its own. */
    @Test
    void shouldLoadAMessageOnceForAllItsSessions() {
        Simulation sim = mesh(13, 1).memory(64 << 20).up();
        int devices = 100;
        for (int i = 0; i < devices; i++) {
            sleep(sim, 0, "d" + i);
        }
        List<String> texts = GrpcClient.numbers(0, 40).stream()
                .map(number -> number + "x".repeat(100_000))
                .toList();
        texts.forEach(text -> sim.node(0).client().publish("t/a", text));
        sim.node(0).kill();
        sim.up().run(ofSeconds(3));

        assertThat(sim.node(0).metric("nexusd_messages_dropped_total")).isZero();
        assertReceives(sim, resumed(sim, 0, "d" + (devices - 1)), texts);
    }

    @Test
    void shouldNotStoreQos0OrSessionsThatEndWithTheirConnection() {
        Simulation sim = mesh(14, 1).up();
        MqttDevice brief = sim.mqtt(0);
        brief.connect(MqttDevice.session("brief", ofSeconds(0)));
        brief.subscribe("t/#");
        sim.node(0).client().publishNumbers("t/a", 0, 5);
        assertThat(sim.node(0).disk().rows(Table.SESSIONS)).isZero();
        MqttDevice device = connected(sim, 0, "d");
        device.exchange(subscription(0), SUBACK);
        sim.run(ofMillis(100));
        long commits = sim.node(0).disk().commits();

        sim.node(0).client().publishNumbers("t/a", 0, 50);

        assertThat(device.texts()).hasSizeGreaterThan(40);
        // The row of the node may be due.
        assertThat(sim.node(0).disk().commits() - commits).isLessThanOrEqualTo(1);
    }

    @ParameterizedTest(name = "on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldSayThatASessionIsNewUntilItsClientWasTold(int next) {
        Simulation sim = slow(mesh(1, 2)).up();
        sim.run(ofSeconds(1));
        MqttDevice impatient = sim.mqtt(0);
        impatient.send(MqttDevice.session("a", Duration.ofHours(1)).build());
        sim.run(SLOW_COMMIT.dividedBy(2));
        impatient.kill();
        sim.run(ofSeconds(1));

        assertThat(sim.mqtt(next).connect("a").isSessionPresent()).isFalse();
        assertThat(sim.mqtt(1 - next).connect("a").isSessionPresent()).isTrue();
    }

    @Test
    void shouldReportNoLossIfTheDiskRecoversDuringTheDrain() {
        Simulation sim = mesh(1, 2).up();
        connected(sim, 0, "d").subscribe("t/#");
        sim.node(1).kill();
        sim.node(0).breakDisk(true).endAfter(ofSeconds(7));

        sim.node(0).stop();

        assertThat(sim.world.journal().lines()).noneMatch(line -> line.text().contains("what=sessions"));
        resumed(sim.up(), 0, "d");
    }

    @Test
    void shouldNotRepeatFromALogWhatWasResentAheadOfThePosition() {
        Simulation sim = mesh(1, 3).up();
        MqttDevice slow = sim.mqtt(0);
        MqttProperties window = new MqttProperties();
        window.add(new MqttProperties.IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, 3600));
        window.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, 1));
        slow.connect(MqttDevice.session("d", ofHours(1)).properties(window));
        slow.subscribe("t/#");
        slow.stopAcknowledging();
        sim.node(2).awaitInterest("t/#", 1);
        List<String> texts = List.of("1", "2", "3");
        texts.forEach(text -> sim.node(2).client().publish("t/a", text));
        sim.run(ofSeconds(1));
        Fault cut = sim.isolate(2);
        sim.node(0).kill().start();
        sim.run(ofSeconds(10));
        MqttDevice unacknowledging = sim.mqtt(0);
        unacknowledging.stopAcknowledging();
        unacknowledging.connect("d");
        assertReceives(sim, unacknowledging, texts);

        MqttDevice last = resumed(sim, 1, "d");
        cut.end();
        sim.awaitMesh().run(ofSeconds(5));

        assertThat(last.texts()).isEqualTo(texts);
    }

    @Test
    void shouldLetTimePassWhileAClientWaitsForAMirrorOnAFailingDisk() {
        Simulation sim = mesh(1, 3).up(0, 1);
        sleep(sim, 0, "d");
        sim.node(0).client().publish("t/a", "waiting");
        sim.up(2).run(ofSeconds(1));
        sim.node(0).vanish();
        Fault failure = sim.node(1).breakDisk(true);
        sim.publisher(1).retain("other");
        sim.run(ofSeconds(15));

        // The search for the session lasts, because this node does not answer.
        Fault cut = sim.isolate(2);
        MqttDevice early = sim.mqtt(1);
        early.send(MqttDevice.session("d", ofHours(1)).build());
        sim.run(ofSeconds(1));
        failure.end();
        cut.end();
        sim.run(ofSeconds(20));

        assertReceives(sim, early, List.of("waiting"));
    }

    @Test
    void shouldNotKeepSendingASessionToABrokenDiskWhoseClientHasLeft() {
        Simulation sim = mesh(1, 3).up();
        sleep(sim, 0, "d");
        sim.node(0).client().publish("t/a", "waiting");
        sim.node(1).disk().setFailing(true);
        sim.mqtt(1).send(MqttDevice.session("d", ofHours(1)).build());
        sim.run(ofSeconds(1));
        sim.node(1).disk().setFull(true);
        resumed(sim, 2, "d");
        long written = sim.node(0).disk().writtenBytes();

        sim.run(ofSeconds(8));

        assertThat(sim.node(0).disk().writtenBytes() - written).isLessThan(5000);
    }
}
