package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage.Table;
import io.nexusd.client.Message;
import io.nexusd.client.Presence;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Host;
import io.nexusd.testkit.LongRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Present values through the ends of clients, connections and nodes. */
@Simulated
@LongRun
class PresenceSimulationTest {
    private static Simulation mesh(long seed, boolean isSparse) {
        return (isSparse ? new Simulation(seed, 9).set("mesh.full-mesh-limit", 2) : new Simulation(seed, 3)).up();
    }

    private static Presence announce(Application app, String topic, String text) {
        return app.await(client -> client.announceAsync(Message.of(topic, text)));
    }

    /** Returns a watcher that has seen this many values. */
    private static Watcher watcher(Simulation sim, int values, int... nodes) {
        Watcher watcher = new Watcher(sim, "s/#", nodes);
        sim.await("the values", () -> watcher.map.size() == values);
        watcher.news();
        return watcher;
    }

    @ParameterizedTest(name = "sparse: {0}")
    @ValueSource(booleans = {false, true})
    void shouldShowWithinASecondThatAClientHasLeft(boolean isSparse) {
        Simulation sim = mesh(1, isSparse);
        Application closed = sim.application(0);
        Application killed = sim.application(0);
        Application staying = sim.application(1);
        announce(closed, "s/closed", "a");
        announce(killed, "s/killed", "b");
        Presence changing = announce(staying, "s/changing", "c");
        Watcher watcher = watcher(sim, 3, 2);
        assertThat(watcher.map.get("s/killed").holder()).startsWith(killed.host.name());

        staying.await(client -> changing.updateAsync(Message.of("s/changing", "d")));
        sim.run(ofSeconds(1));
        assertThat(watcher.news()).containsExactly("set s/changing d");
        closed.close();
        killed.kill();
        staying.await(client -> changing.withdrawAsync());
        sim.run(ofMillis(950));
        assertThat(watcher.news()).containsExactlyInAnyOrder("left s/closed", "left s/killed", "left s/changing");
    }

    @ParameterizedTest(name = "sparse: {0}")
    @ValueSource(booleans = {false, true})
    void shouldFollowTheFailureDetectorThroughAPartitionAndAKill(boolean isSparse) {
        Simulation sim = mesh(2, isSparse);
        announce(sim.application(0), "s/a", "a");
        announce(sim.application(1), "s/b", "b");
        Watcher watcher = watcher(sim, 2, 2);
        Watcher apart = watcher(sim, 2, 0);

        Fault cut = sim.isolate(0);
        sim.run(ofSeconds(3));
        assertThat(watcher.news()).isEmpty();
        sim.await("the departure", ofSeconds(isSparse ? 12 : 4), () -> watcher.map.size() == 1);
        sim.run(ofSeconds(30));
        cut.end();
        sim.await("the return", () -> watcher.map.size() == 2 && apart.map.size() == 2);
        sim.run(ofSeconds(20));
        // The node that was cut off has dropped s/b only for itself.
        assertThat(watcher.news()).containsExactly("left s/a", "set s/a a");

        sim.node(0).kill();
        sim.await("the departure", ofSeconds(isSparse ? 15 : 7), () -> watcher.map.size() == 1);
        assertThat(watcher.news()).containsExactly("left s/a");
    }

    @ParameterizedTest(name = "sparse: {0}")
    @ValueSource(booleans = {false, true})
    void shouldShowNothingWhenAClientMovesOrReconnects(boolean isSparse) {
        Simulation sim = mesh(3, isSparse);
        Application app = sim.application(0, 1);
        announce(app, "s/a", "a");
        Watcher watcher = watcher(sim, 1, 2);

        sim.node(0).stop().start();
        sim.awaitMesh().run(ofSeconds(15));
        app.breakConnection();
        sim.run(ofSeconds(15));
        sim.node(0).kill();
        sim.run(ofSeconds(30));
        assertThat(watcher.news()).isEmpty();
        app.kill();
        sim.run(ofSeconds(1));
        assertThat(watcher.news()).containsExactly("left s/a");
    }

    @Test
    void shouldKeepValuesWhileTheirOnlyNodeRestartsAndEndThoseThatDoNotReturn() {
        Simulation sim = mesh(4, false);
        Application ending = sim.application(0);
        announce(sim.application(0), "s/a", "a");
        announce(ending, "s/ending", "b");
        Watcher watcher = watcher(sim, 2, 2);
        Watcher beside = watcher(sim, 2, 0);

        sim.node(0).stop();
        ending.kill();
        sim.run(ofSeconds(3));
        sim.up(0);
        assertThat(watcher.news()).isEmpty();
        sim.run(ofSeconds(12));
        assertThat(watcher.news()).containsExactly("left s/ending");
        assertThat(beside.news()).containsExactly("caught_up", "left s/ending");
    }

    @Test
    void shouldHaveOnlyTheLiveClientsAfterAllNodesRestartFromTheirDisks() {
        Simulation sim = new Simulation(5, 2).set("data.dir", "data").up();
        Application ending = sim.application(1);
        announce(sim.application(0), "s/alive", "a");
        announce(ending, "s/ending", "b");
        sim.run(ofSeconds(2));
        assertThat(sim.node(0).disk().rows(Table.RETAINED)).isZero();

        sim.nodes().forEach(SimNode::kill);
        ending.kill();
        Watcher watcher = new Watcher(sim.up(), "s/#", 1);
        sim.run(ofSeconds(10));
        assertThat(watcher.texts()).isEqualTo(Map.of("s/alive", "a"));
        assertThat(watcher.news()).noneMatch(change -> change.contains("ending"));
    }

    @Test
    void shouldShowTheOtherHolderOfATopicWhenTheNewestLeaves() {
        Simulation sim = mesh(6, false);
        Application second = sim.application(1);
        announce(sim.application(0), "s/a", "first");
        Watcher watcher = watcher(sim, 1, 2);
        announce(second, "s/a", "second");
        sim.run(ofSeconds(5));
        second.close();
        sim.run(ofSeconds(5));
        sim.node(2).client().publish(GrpcClient.message("s/a", "").setRetain(true));
        sim.run(ofSeconds(5));

        assertThat(watcher.news())
                .containsExactly("set s/a second", "left s/a", "set s/a first", "cleared s/a", "set s/a first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reconnects", "changes its value", "outlives its sidecar"})
    void shouldKeepTheRetainedMessageThatHidesAValueWhoseClient(String event) {
        Simulation sim = new Simulation(14, 2);
        sim.node(0).set("node.role", "sidecar");
        Application app = sim.up().application(0);
        Presence presence = announce(app, "s/a", "up");
        Watcher watcher = watcher(sim, 1, 1);
        sim.node(1).client().publish(GrpcClient.message("s/a", "hidden").setRetain(true));
        sim.run(ofSeconds(1));

        switch (event) {
            case "reconnects" -> app.breakConnection();
            case "changes its value" -> app.await(client -> presence.updateAsync(Message.of("s/a", "new")));
            default -> {
                sim.slow(List.of(sim.node(0)), List.of(sim.node(1)), ofMillis(50));
                sim.node(0).kill().start();
            }
        }
        sim.run(ofSeconds(15));
        assertThat(watcher.news()).containsExactly("set s/a hidden");

        sim.node(1).client().publish(GrpcClient.message("s/a", "").setRetain(true));
        sim.run(ofSeconds(3));
        assertThat(watcher.news())
                .containsExactly("cleared s/a", event.equals("changes its value") ? "set s/a new" : "set s/a up");
    }

    @Test
    void shouldLookLikeRetainedMessagesToPlainAndMqttSubscribers() {
        Simulation sim =
                new Simulation(7, 2).set("mqtt.port", SimNode.MQTT_PORT).up();
        Application leaving = sim.application(0);
        announce(leaving, "s/a", "a");
        announce(sim.application(0), "s/b", "b");
        sim.run(ofSeconds(1));
        MqttDevice device = sim.mqtt(1);
        device.connect("d");
        device.subscribe("s/#");
        GrpcSubscription plain =
                sim.node(1).client().subscribe(GrpcClient.awaiting("s/#").setReceiveRetained(true));

        leaving.kill();
        sim.run(ofSeconds(1));
        sim.node(0).kill();
        sim.run(ofSeconds(8));
        assertThat(plain.retained()).containsExactly("a", "b");
        assertThat(plain.payloads()).containsExactly("", "");
        assertThat(device.texts()).containsExactly("a", "b", "", "");
    }

    @Test
    void shouldRefuseValuesBeyondTheLimitAndEvictNoneForOtherMessages() {
        Simulation sim = new Simulation(8, 2).set("retained.max-messages", 4).up();
        Application app = sim.application(0);
        Presence first = announce(app, "s/a", "a");
        announce(app, "s/b", "b");
        Watcher watcher = watcher(sim, 2, 1);

        assertThatThrownBy(() -> announce(app, "s/c", "c")).hasMessageContaining("half of retained.max-messages (4)");
        app.await(client -> first.updateAsync(Message.of("s/a", "new")));
        sim.node(0).client().publish(GrpcClient.message("other/1", "x").setRetain(true));
        sim.node(0).client().publish(GrpcClient.message("other/2", "x").setRetain(true));
        assertThatThrownBy(() -> sim.node(0)
                        .client()
                        .publish(GrpcClient.message("other/3", "x").setRetain(true)))
                .hasMessageContaining("is full");
        sim.run(ofSeconds(3));
        assertThat(watcher.news()).containsExactly("set s/a new");
    }

    @Test
    void shouldCostAQuietMeshNoTrafficForTenThousandValues() {
        Simulation sim = new Simulation(9, 2).up();
        Host other = sim.node(1).daemon().host;
        long withoutValues = bytesInAMinute(sim, other);
        for (int process = 0; process < 100; process++) {
            String prefix = "s/" + process + "/";
            sim.application(0)
                    .await(client -> CompletableFuture.allOf(IntStream.range(0, 100)
                            .mapToObj(i -> client.announceAsync(Message.of(prefix + i, "here"))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new)));
        }
        sim.await("the values", () -> sim.node(1).metric("nexusd_retained_messages") == 10_000);

        // Each heartbeat now has a hash that is not 0.
        assertThat(bytesInAMinute(sim, other)).isLessThan(withoutValues + 60 * 2 * 12);
    }

    private static long bytesInAMinute(Simulation sim, Host receiver) {
        sim.run(ofSeconds(10));
        long before = receiver.receivedBytes();
        sim.run(ofSeconds(60));
        return receiver.receivedBytes() - before;
    }

    @Test
    void shouldApplyRightsAndQuotas(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "shop");
        Simulation sim = mesh.sim.up();
        String rules = SecuredMesh.RULES + "  - {who: ['*'], limits: {retained-bytes: 2000}}\n";
        mesh.setRules(rules + SecuredMesh.allow("shop", "s/#"));
        Application app = sim.application(1);
        Application leaving = sim.application(1);
        Presence presence = announce(app, "s/a", "a");
        announce(leaving, "s/b", "b");
        Watcher watcher = watcher(sim, 2, 2);

        assertThatThrownBy(() -> announce(app, "payroll/a", "a")).hasMessageContaining("may not publish");
        assertThatThrownBy(() -> app.await(client -> presence.updateAsync(Message.of("s/a", "x".repeat(2000)))))
                .hasMessageContaining("retained-bytes");
        leaving.kill();
        sim.run(ofSeconds(1));
        assertThat(watcher.news()).containsExactly("left s/b");

        Watcher atServer = watcher(sim, 1, 0);
        mesh.setRules(rules);
        assertThatThrownBy(() -> app.await(client -> presence.ended())).hasMessageContaining("may not publish");
        sim.run(ofSeconds(2));
        assertThat(atServer.news()).containsExactly("left s/a");
    }

    @Test
    void shouldShowNoValueAgainWhoseDepartureIsForgotten() {
        Simulation sim = new Simulation(20, 3).up();
        List<Application> apps =
                IntStream.range(0, 20).mapToObj(i -> sim.application(0)).toList();
        for (int process = 0; process < apps.size(); process++) {
            String prefix = "s/" + process + "/";
            apps.get(process)
                    .await(client -> CompletableFuture.allOf(IntStream.range(0, 250)
                            .mapToObj(i -> client.announceAsync(Message.of(prefix + i, "here"))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new)));
        }
        List<Watcher> watchers = List.of(watcher(sim, 5000, 0), watcher(sim, 5000, 1));
        Fault freeze = sim.node(2).pause();
        sim.run(ofSeconds(20));
        apps.forEach(app -> app.call(client -> {
            client.withdrawAll();
            return CompletableFuture.completedFuture(null);
        }));
        sim.await("the departures", () -> watchers.stream().allMatch(watcher -> watcher.map.isEmpty()));
        watchers.forEach(Watcher::news);
        freeze.end();
        sim.run(ofSeconds(30));

        watchers.forEach(watcher -> assertThat(watcher.news()).noneMatch(change -> change.startsWith("set")));
        assertThat(sim.node(2).metric("nexusd_retained_messages")).isZero();
    }

    @Test
    void shouldLoseNoRunningInstanceWhenTheOnlyNodeRestarts() {
        Simulation sim = new Simulation(21, 1).up();
        Application instance = sim.application(0);
        announce(instance, "s/a", "a");
        Watcher watcher = watcher(sim, 1, 0);
        Fault late = instance.pause();
        sim.node(0).kill();
        sim.up().run(ofSeconds(1));
        late.end();
        sim.await("the map", watcher::isLive);

        assertThat(watcher.news()).containsExactly("caught_up");
    }

    @Test
    void shouldLetAnHttpWatchWaitForRunningInstancesWhenTheOnlyNodeRestarts() {
        Simulation sim = new Simulation(22, 1).up();
        Application instance = sim.application(0);
        announce(instance, "s/a", "a");
        Fault late = instance.pause();
        sim.node(0).kill();
        sim.up().after(ofSeconds(1), late::end);

        assertThat(EventStream.watch(sim, sim.node(0), "s/%23").values("data").get(0))
                .contains("current", "s/a");
    }
}
