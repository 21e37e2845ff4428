package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions, wills and retained messages through the nodes 2 and 3, which have a lower rank than the servers 0 and 1. */
@Simulated
@LongRun
class SidecarStateSimulationTest {
    private static Simulation mesh(boolean hasDisks, String role) {
        Simulation sim = new Simulation(1, 4).set("mqtt.port", SimNode.MQTT_PORT);
        if (hasDisks) {
            sim.select(0, 1)
                    .forEach(server -> server.set("data.dir", "data").disk().setLatency(ofMillis(20)));
        }
        sim.select(2, 3).forEach(node -> node.set("node.role", role));
        return sim;
    }

    private static Simulation mesh() {
        return mesh(true, "sidecar");
    }

    /** Leaves two sessions on node 2 that have processed the messages up to 4, and have those up to 9. */
    private static Visits halfDone(Simulation sim) {
        Visits visits = new Visits(sim).come(2);
        sim.node(3).client().publishNumbers("t/a", 0, 5);
        visits.leave();
        sim.node(2).client().publishNumbers("t/a", 5, 10);
        return visits;
    }

    private static void assertAllOnce(Visits visits, int count) {
        assertThat(visits.ofName).as("the name").isEqualTo(numbers(0, count));
        assertThat(visits.ofDevice).as("the MQTT session").isEqualTo(numbers(0, count));
    }

    private static long replicaRows(Simulation sim) {
        return sim.nodes().stream()
                .mapToLong(node -> node.disk().rows(Table.SESSION_REPLICAS))
                .sum();
    }

    @ParameterizedTest(name = "disks {0}, {1}, silently {2}")
    @CsvSource({"true, sidecar, false", "true, sidecar, true", "false, sidecar, false", "true, server, true"})
    void shouldKeepSessionsWhenAllSidecarsEndAtOnce(boolean hasDisks, String role, boolean isSilent) {
        Simulation sim = mesh(hasDisks, role).up();
        Visits visits = halfDone(sim);
        sim.select(2, 3).forEach(isSilent ? SimNode::vanish : SimNode::kill);
        sim.node(0).client().publishNumbers("t/a", 10, 15);
        sim.run(ofSeconds(75));

        assertThat(replicaRows(sim)).isZero();
        sim.up(3);
        assertAllOnce(visits.come(3).leave(), 15);
    }

    @ParameterizedTest(name = "{0}, first {1}")
    @CsvSource({"sidecar, 0", "sidecar, 1", "server, 0"})
    void shouldKeepSessionsAndRetainedMessagesThroughAPowerLoss(String role, int first) {
        Simulation sim = mesh(true, role).up();
        Visits visits = halfDone(sim);
        sim.slow(sim.select(0, 1), sim.select(3), ofMillis(100));
        sim.node(3).client().publish(GrpcClient.message("state", "on").setRetain(true));
        sim.nodes().forEach(SimNode::vanish);
        sim.heal();
        sim.run(ofDays(3));
        sim.up(first, 3).after(ofSeconds(12), sim.node(1 - first)::start);

        assertAllOnce(visits.come(3).leave(), 10);
        GrpcSubscription state =
                sim.node(3).client().subscribe(GrpcClient.awaiting("state").setReceiveRetained(true));
        sim.untilAsserted(() -> assertThat(state.retained()).containsExactly("on"));
    }

    @ParameterizedTest(name = "order {0}, together {1}")
    @CsvSource({"0123, false", "2013, false", "1032, false", "3210, false", "0123, true"})
    void shouldKeepSessionsThroughAnOrderlyShutdown(String order, boolean isTogether) {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim);
        order.chars().mapToObj(digit -> sim.node(digit - '0')).forEach(isTogether ? SimNode::drain : SimNode::stop);
        sim.await("the exits", () -> sim.nodes().stream().noneMatch(SimNode::isUp));
        sim.up(0, 1);

        assertAllOnce(visits.come(0).leave(), 10);
    }

    @Test
    void shouldReturnToADrainingServerWhenTheOtherCannotStoreSessions() {
        Simulation sim = mesh().up(0, 2, 3);
        Visits visits = halfDone(sim);
        sim.up(1);
        Fault failure = sim.node(1).breakDisk(true);
        sim.node(1).client().publishNumbers("other", 0, 1);
        sim.node(0).drain();
        sim.run(ofMillis(500));
        sim.node(3).client().publishNumbers("t/a", 10, 15);
        sim.node(3).stop();

        sim.node(2).stop();
        failure.end();
        sim.await("the exit", () -> !sim.node(0).isUp());
        sim.up(0);

        assertThat(sim.world.journal().lines()).noneMatch(line -> line.text().contains("what=sessions"));
        assertAllOnce(visits.come(0).leave(), 15);
    }

    @ParameterizedTest(name = "it fails: {0}")
    @ValueSource(booleans = {true, false})
    void shouldLeaveSessionsInTheMemoryOfTheOnlyServerWhileItsDiskRefusesThem(boolean fails) {
        Simulation sim = mesh().up(0, 2, 3);
        Visits visits = halfDone(sim);
        Fault failure = sim.node(0).breakDisk(fails);
        sim.run(ofSeconds(2));
        sim.node(3).client().publishUnconfirmed("t/a", GrpcClient.numbers(10, 15));
        sim.node(3).stop();
        // The log no longer has them.
        sim.run(ofSeconds(90));

        sim.node(2).stop();
        failure.end();
        sim.run(ofSeconds(5));
        sim.node(0).kill();
        sim.up(0);

        assertThat(sim.world.journal().lines()).noneMatch(line -> line.text().contains("no member has taken over"));
        assertAllOnce(visits.come(0).leave(), 15);
    }

    @Test
    void shouldPassSessionsToAnotherSidecarWhileTheOnlyServerCannotStoreThem() {
        Simulation sim = mesh().up(0, 2, 3);
        Visits visits = halfDone(sim);
        Fault failure = sim.node(0).breakDisk(true);
        sim.node(3).client().publishUnconfirmed("t/a", GrpcClient.numbers(10, 15));
        sim.run(ofSeconds(1));

        sim.node(2).stop();
        failure.end();

        assertThat(sim.world.journal().lines()).noneMatch(line -> line.text().contains("no member has taken over"));
        assertAllOnce(visits.come(3).leave(), 15);
    }

    @ParameterizedTest(name = "their next node is killed: {0}, server {1} starts first")
    @CsvSource({"false, 0", "true, 0", "false, 1", "true, 1"})
    void shouldKeepTheRowsOfSessionsThatMoveWhileTheirServerIsDown(boolean isKilled, int first) {
        Simulation sim = mesh().up(0, 2, 3);
        Visits visits = halfDone(sim);
        sim.node(0).kill();
        visits.come(3).leave();
        if (isKilled) {
            sim.node(3).kill();
        }
        sim.up(first).run(ofSeconds(30));
        if (first != 0) {
            sim.up(0).run(ofSeconds(30));
        }

        visits.come(2).leave();
        sim.nodes().stream().filter(node -> node.isSidecar() && node.isUp()).forEach(SimNode::stop);
        sim.untilAsserted(() -> assertThat(replicaRows(sim)).isZero());
        // The acknowledgements end with the node that had them.
        List<String> expected = Stream.concat(numbers(0, 10).stream(), numbers(isKilled ? 5 : 10, 10).stream())
                .toList();
        assertThat(visits.ofName).as("the name").isEqualTo(expected);
        assertThat(visits.ofDevice).as("the MQTT session").isEqualTo(expected);
    }

    @ParameterizedTest(name = "killed {0}")
    @ValueSource(booleans = {false, true})
    void shouldRepeatNothingWhileTheServersRestart(boolean isKilled) {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim).come(2);
        for (int server = 0; server < 2; server++) {
            sim.select(server).forEach(isKilled ? SimNode::kill : SimNode::stop);
            sim.node(2).client().publishNumbers("t/a", 10 + 5 * server, 15 + 5 * server);
            sim.publisher(2).retain("state").awaitConfirmed();
            sim.up(server).run(ofSeconds(5));
        }
        assertThat(visits.stream().status()).isNull();
        visits.leave();
        sim.node(2).kill();

        assertAllOnce(visits.come(3).leave(), 20);
    }

    @Test
    void shouldDeliverWithoutServersAndStoreWhenOneReturns() {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim).come(2);
        Fault cut = sim.cut(sim.select(0, 1), sim.select(2, 3));
        sim.run(ofSeconds(10));
        sim.node(2).client().publishUnconfirmed("t/a", GrpcClient.numbers(10, 15));
        assertAllOnce(visits.leave(), 15);
        assertThat(sim.publisher(2)
                        .retain("state")
                        .awaitAnswers()
                        .publications()
                        .get(0)
                        .failure())
                .hasMessageContaining("no server");
        sim.node(2).client().publishUnconfirmed("t/a", GrpcClient.numbers(15, 20));
        cut.end();
        sim.awaitMesh().run(ofSeconds(5));
        sim.node(2).kill();

        assertAllOnce(visits.come(3).leave(), 20);
    }

    @Test
    void shouldMoveASessionBetweenSidecarsThatCannotReachEachOther() {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim);
        sim.cut(sim.select(2), sim.select(3));
        sim.run(ofSeconds(8));

        assertAllOnce(visits.come(3).leave(), 10);
        assertThat(sim.node(2).metric("nexusd_mqtt_sessions")).isZero();
    }

    @Test
    void shouldNotRelyOnTheDirectoryOfASidecar() {
        Simulation sim = mesh().set("data.dir", "data").up();
        Visits visits = halfDone(sim);
        sim.nodes().forEach(SimNode::vanish);
        sim.up(0, 1);

        assertAllOnce(visits.come(0).leave(), 10);
    }

    @Test
    void shouldKeepABacklogOfManyNotesWhileItsServersRetireAndEnd() {
        Simulation sim = mesh().up();
        Visits visits = new Visits(sim).come(2).leave();
        sim.publisher(2).publish("t/a", 300, 20_000).awaitConfirmed();
        SimNode keeper = sim.node(sim.node(0).disk().rows(Table.SESSION_REPLICAS) > 0 ? 0 : 1);
        RetireRequest order =
                RetireRequest.newBuilder().setNode(keeper.toString()).build();
        sim.untilAsserted(() -> assertThat(keeper.client()
                        .admin("Retire", order, RetireResponse.parser())
                        .getDone())
                .isTrue());
        sim.nodes().forEach(SimNode::vanish);
        sim.up(1 - sim.nodes().indexOf(keeper), 3);

        assertThat(visits.come(3).leave().ofName).hasSize(300).doesNotHaveDuplicates();
        assertThat(visits.ofDevice).hasSize(300);
    }

    @ParameterizedTest(name = "disks {0}, killed {1}")
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void shouldKeepALargeMessageOnceForTheManySessionsOfASidecar(boolean hasDisks, boolean isKilled) {
        Simulation sim = mesh(hasDisks, "sidecar").up();
        List<String> ids = numbers(0, 120);
        for (String id : ids) {
            MqttDevice device = sim.mqtt(2);
            device.connect(id);
            device.subscribe("firmware");
            device.disconnect();
        }
        sim.publisher(2).publish("firmware", 2, 1_000_000).awaitConfirmed();
        // By then the log has lost them.
        sim.run(ofSeconds(75));

        if (isKilled) {
            sim.node(2).kill();
        } else {
            sim.node(2).stop();
        }
        sim.run(ofSeconds(15));

        for (SimNode server : sim.select(0, 1)) {
            assertThat(server.log()).noneMatch(line -> line.contains("memory for subscribers is short"));
        }
        for (String id : List.of(ids.get(0), ids.get(60), ids.get(119))) {
            MqttDevice device = sim.mqtt(3);
            assertThat(device.connect(id).isSessionPresent()).isTrue();
            sim.await("the messages of " + id, () -> device.texts().size() == 2);
        }
    }

    @Test
    void shouldCompleteAnExchangeOfQos2AtAnotherSidecar() {
        Simulation sim = mesh().up();
        GrpcSubscription subscriber = sim.node(0).client().subscribe(GrpcClient.awaiting("once"));
        for (int node = 2; node <= 3; node++) {
            MqttDevice device = sim.mqtt(node);
            device.connect("d");
            device.exchange(MqttDevice.message("once", "m", 2, 7).build(), MqttMessageType.PUBREC);
            sim.run(ofMillis(5));
            sim.node(node).vanish();
        }

        assertThat(subscriber.payloads()).containsExactly("m");
    }

    @Test
    void shouldNotWaitForTheRemovalOfAKilledSidecar() {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim);
        sim.node(2).kill();

        assertThat(sim.mqtt(3).connect("d").isSessionPresent()).isTrue();
        assertThat(sim.mqtt(0).connect("new").isSessionPresent()).isFalse();
        assertThat(sim.node(3).log()).noneMatch(line -> line.contains("peer suspected"));
        assertThat(visits.come(3).leave().ofName).isEqualTo(numbers(0, 10));
    }

    @ParameterizedTest(name = "power loss {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepACleanSessionAndPublishItsWillOnce(boolean isPowerLoss) {
        Simulation sim = mesh().up();
        MqttDevice device = sim.mqtt(2);
        device.connect(MqttDevice.session("d", ofDays(1))
                .cleanSession(true)
                .willFlag(true)
                .willTopic("will")
                .willMessage("gone".getBytes(StandardCharsets.UTF_8)));
        device.subscribe("t");
        sim.run(ofMillis(100));
        (isPowerLoss ? sim.nodes() : sim.select(2, 3)).forEach(SimNode::vanish);
        if (isPowerLoss) {
            sim.up(0, 1);
        }
        GrpcSubscription wills = sim.node(0).client().subscribe(GrpcClient.awaiting("will"));
        sim.run(ofSeconds(30));

        assertThat(wills.payloads()).containsExactly("gone");
        assertThat(sim.mqtt(1).connect("d").isSessionPresent()).isTrue();
    }

    @Test
    void shouldStoreEarlierSessionsWhenANodeWithADiskJoins() {
        Simulation sim = mesh(true, "server").up(2, 3);
        Visits visits = halfDone(sim);
        sim.up(0).run(ofSeconds(7));
        assertThat(sim.node(0).metric("nexusd_mqtt_sessions")).isOne();
        sim.select(0, 2, 3).forEach(SimNode::vanish);
        sim.up(0);

        assertAllOnce(visits.come(0).leave(), 10);
    }

    @Test
    void shouldRefuseWhatNoServerCanStore() {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim);
        sim.select(0, 1).forEach(server -> server.disk().setFailing(true));

        assertThat(sim.publisher(2)
                        .publish("t/a", 1)
                        .retain("state")
                        .awaitAnswers()
                        .confirmed())
                .isEmpty();
        assertThat(sim.mqtt(2).connect("new").connectReturnCode())
                .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_BUSY);
        assertThat(visits.come(2).leave().ofDevice).containsAll(numbers(0, 10));
        sim.select(0, 1).forEach(server -> server.disk().setFailing(false));
        sim.run(ofSeconds(15));
        sim.publisher(2).publish("t/a", 1).retain("state").awaitConfirmed();
    }

    @ParameterizedTest(name = "failing after {0} ms")
    @ValueSource(ints = {0, 250, 500, 750})
    void shouldStoreSessionsAgainSoonAfterTheDisksHaveRecovered(int afterMs) {
        Simulation sim = mesh().up();
        Visits visits = halfDone(sim);
        sim.run(ofMillis(afterMs));
        sim.select(0, 1).forEach(server -> server.disk().setFailing(true));
        sim.publisher(2).publish("t/a", 1).awaitAnswers();
        sim.run(ofSeconds(1));
        sim.select(0, 1).forEach(server -> server.disk().setFailing(false));
        sim.await("the next commit", () -> sim.node(0).log().stream().anyMatch(line -> line.contains("works again")));
        sim.run(ofMillis(200));

        assertThat(sim.mqtt(2).connect("new").connectReturnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        assertThat(visits.come(2).leave().ofDevice).containsAll(numbers(0, 10));
    }

    @ParameterizedTest(name = "{0} nodes, one way {1}")
    @CsvSource({"4, false", "4, true", "9, false"})
    void shouldReportSidecarsThatCannotReachEachOther(int size, boolean isOneWay) {
        Simulation sim = new Simulation(1, size).set("mesh.full-mesh-limit", 5);
        sim.nodes().stream()
                .skip(2)
                .forEach(node -> node.set("node.role", "sidecar").peers(0, 1));
        Fault cut = isOneWay ? sim.blockDials(sim.select(2), sim.select(3)) : sim.cut(sim.select(2), sim.select(3));
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(8));
        Subscriber subscriber = sim.subscriber("news", 3);
        Subscriber other = sim.subscriber("other", 3);
        sim.publisher(2).publish("news", 3).awaitConfirmed();

        sim.await("a gap", ofSeconds(50), () -> !subscriber.gaps().isEmpty());
        sim.run(ofSeconds(6));
        assertThat(subscriber.gaps()).hasSize(1);
        assertThat(other.gaps()).isEmpty();
        assertThat(sim.node(0).view("/api/v1/health").encode()).contains("n2 cannot reach n3");
        assertThat(sim.node(2).view("/explainz?topic=news").encode()).contains("\"n3\"", "\"unreachable\":true");
        assertThat(sim.select(0, 1))
                .anyMatch(server -> server.metric("nexusd_mesh_unreachable", "from", "n2", "to", "n3") == 1);
        cut.end();
        sim.await(
                "the end of the reports",
                () -> sim.nodes().stream().allMatch(node -> node.metric("nexusd_mesh_unreachable") == 0));
    }

    @Test
    void shouldServeSidecarsThatHaveTheCertificateOfATeam(@TempDir Path directory) {
        SecuredMesh secured = new SecuredMesh(directory, 2, "shop", "shop");
        Simulation sim = secured.sim;
        sim.select(0, 1).forEach(server -> server.set("data.dir", "data"));
        secured.setRules(SecuredMesh.RULES + SecuredMesh.allow("shop", "t/#") + SecuredMesh.allow("shop", "state"));
        Visits visits = halfDone(sim.up());
        sim.node(3).client().publish(GrpcClient.message("state", "on").setRetain(true));
        sim.nodes().forEach(SimNode::vanish);
        sim.cut(sim.select(2), sim.select(3));
        sim.up(0, 1, 3).node(2).start();

        assertAllOnce(visits.come(3).leave(), 10);
        GrpcSubscription state = sim.node(3)
                .client()
                .subscribe(GrpcClient.awaiting("state").setReceiveRetained(true).setAcceptPositions(true));
        sim.untilAsserted(() -> assertThat(state.retained()).containsExactly("on"));
        sim.node(2).client().publish("state", "missed");
        sim.await("a gap", ofSeconds(20), state::hasGap);
        assertThat(secured.denials()).isEmpty();
    }

    @ParameterizedTest(name = "at node {0}")
    @ValueSource(ints = {0, 1})
    void shouldRepeatNoMessageOfAThawedSidecarAtServersWithoutDisks(int server) {
        Simulation sim = mesh(false, "sidecar").up();
        Visits visits = new Visits(sim).come(2).leave();
        Fault freeze = sim.node(2).pause();
        sim.node(3).client().publishNumbers("t/a", 0, 5);
        sim.run(ofSeconds(8));
        visits.come(server);
        sim.run(ofSeconds(35));

        freeze.end();

        assertAllOnce(visits.leave(), 5);
    }

    @Test
    void shouldKeepWhatFollowsASubscriptionJustBeforeItsSidecarVanishes() {
        Simulation sim = mesh().up();
        MqttDevice device = sim.mqtt(2);
        device.connect("device");
        device.subscribe("t");
        sim.node(2).vanish();
        sim.node(3).client().publishNumbers("t", 0, 5);
        sim.run(ofSeconds(10));

        MqttDevice returned = sim.mqtt(3);
        returned.connect("device");
        sim.untilAsserted(() -> assertThat(returned.texts()).isEqualTo(numbers(0, 5)));
    }

    @ParameterizedTest(name = "after {0} ms")
    @ValueSource(ints = {0, 15_000})
    void shouldKeepWhatFollowsAFirstFilterThatWasCommittedWithoutAPosition(int ageMs) {
        Simulation sim = new Simulation(1, 2).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(0).set("data.dir", "data").disk().setLatency(ofMillis(20));
        sim.node(1).set("node.role", "sidecar");
        sim.up().run(ofMillis(ageMs));
        MqttDevice device = sim.mqtt(1);
        device.connect("device");
        device.send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, "t")
                .build());
        sim.run(ofMillis(5));
        sim.isolate(1);
        sim.node(0).client().publishNumbers("t", 0, 5);
        sim.run(ofSeconds(10));

        MqttDevice returned = sim.mqtt(0);
        returned.connect("device");
        sim.untilAsserted(() -> assertThat(returned.texts()).isEqualTo(numbers(0, 5)));
    }

    @ParameterizedTest(name = "cut off at once: {0}")
    @ValueSource(booleans = {false, true})
    void shouldSayThatASessionIsNewIfItsFirstFiltersMayBeLost(boolean isAtOnce) {
        Simulation sim = new Simulation(1, 2).set("mqtt.port", SimNode.MQTT_PORT);
        sim.node(0).set("data.dir", "data");
        sim.node(1).set("node.role", "sidecar");
        MqttDevice device = sim.up().mqtt(1);
        device.connect("d");
        if (isAtOnce) {
            sim.isolate(1);
            device.subscribe("t");
        } else {
            sim.run(ofSeconds(3));
        }

        sim.node(1).vanish();
        sim.run(Checker.SETTLE);

        assertThat(sim.mqtt(0).connect("d").isSessionPresent()).isEqualTo(!isAtOnce);
    }

    @Test
    void shouldAwaitTheReturnOfTheLastServerWithMessagesForItsStoredSessions() {
        Simulation sim = mesh().up(0, 2);
        Visits visits = new Visits(sim).come(0).leave();
        sim.node(0).stop();
        sim.node(2).client().publishUnconfirmed("t/a", numbers(0, 5));

        sim.node(2).drain();
        sim.run(ofSeconds(1));
        sim.node(0).start();
        sim.await("the exit", () -> !sim.node(2).isUp());

        assertAllOnce(visits.come(0).leave(), 5);
    }

    @Test
    void shouldAwaitAServerIfTheDrainingSidecarsHaveMetNone() {
        Simulation sim = mesh().up(0);
        Visits visits = new Visits(sim).come(0).leave();
        sim.node(0).stop();
        sim.select(2, 3).forEach(SimNode::start);
        sim.run(ofSeconds(4));
        sim.node(2).client().publishNumbers("t/a", 0, 5);

        sim.select(2, 3).forEach(SimNode::drain);
        sim.run(ofSeconds(3));
        sim.node(0).start();
        sim.await("the exit", () -> !sim.node(2).isUp());

        assertAllOnce(visits.come(0).leave(), 5);
    }
}
