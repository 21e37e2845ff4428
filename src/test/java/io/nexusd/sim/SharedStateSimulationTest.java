package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.client.Message;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.core.memory.Heap;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications get, list and watch retained messages. */
@Simulated
@LongRun
class SharedStateSimulationTest {
    private static PublishRequest.Builder retained(String topic, String text) {
        return GrpcClient.message(topic, text).setRetain(true);
    }

    private static HttpGet http(Simulation sim, int node, String path) {
        return HttpGet.of(sim, sim.node(node).ip(), SimNode.APP_PORT, path);
    }

    private static List<String> topics(List<ReceivedMessage> messages) {
        return messages.stream().map(ReceivedMessage::topic).toList();
    }

    @Test
    void shouldGetAndListInPages() {
        Simulation sim = new Simulation(1, 2).up();
        List<String> all = IntStream.range(10, 40).mapToObj(i -> "f/" + i).toList();
        all.forEach(topic -> sim.node(0).client().publish(retained(topic, "x".repeat(100_000))));
        sim.node(0).client().publish(retained("f0/other", "x"));
        sim.run(ofSeconds(1));
        Application app = sim.application(1);

        assertThat(app.await(client -> client.getRetainedAsync("f0/other")).map(ReceivedMessage::text))
                .hasValue("x");
        assertThat(app.await(client -> client.getRetainedAsync("f/none")).isPresent())
                .isFalse();
        assertThat(topics(app.await(client -> client.listRetainedAsync("f/#", "", 1000))))
                .isEqualTo(all);
        assertThat(topics(app.await(client -> client.listRetainedAsync("f/+", "f/12", 7))))
                .isEqualTo(all.subList(3, 10));
        JsonObject page = new JsonObject(
                http(sim, 1, "/v1/retained?filter=f/%23&after=f/37&limit=1").body());
        assertThat(page.getBoolean("more")).isTrue();
        assertThat(page.getJsonArray("messages").getJsonObject(0).getString("topic"))
                .isEqualTo("f/38");
        assertThatThrownBy(() -> app.await(client -> client.getRetainedAsync("f/#")))
                .hasMessageContaining("list the messages");
        assertThat(http(sim, 1, "/v1/retained?filter=f/").body()).contains("%23");
    }

    @Test
    void shouldNeverDenyAMessageWhileANodeStarts() {
        Simulation sim = new Simulation(2, 3);
        sim.node(2).set("node.role", "sidecar");
        sim.up(0);
        // A server that has not met its peers may lack what they have.
        assertThat(http(sim, 0, "/v1/retained/f/none").body()).contains("has not reached any of its peers");
        sim.node(0).client().publish(retained("f/a", "on"));
        for (int node : new int[] {1, 2}) {
            Fault slow = sim.slow(sim.select(node), sim.select(0), ofMillis(100));
            sim.node(node).start();
            sim.awaitClosely("the start", sim.node(node)::isStarted);
            assertThat(http(sim, node, "/v1/retained/f/a").status()).isIn(200, 503);
            assertThat(new Watcher(sim, "f/#", node).news()).containsExactly("current f/a on", "caught_up");
            assertThat(http(sim, node, "/v1/retained/f/none").status()).isEqualTo(404);
            slow.end();
        }
    }

    @Test
    void shouldServeItsValuesButDenyNoneWhileASidecarHasNoServer() {
        Simulation sim = new Simulation(3, 2);
        sim.node(1).set("node.role", "sidecar");
        sim.up().node(0).client().publish(retained("f/old", "on"));
        sim.run(ofSeconds(1));
        Watcher watcher = new Watcher(sim, "f/#", 1);
        Fault cut = sim.isolate(1);
        sim.run(ofSeconds(8));
        sim.node(0).client().publish(retained("f/new", "on"));

        assertThat(http(sim, 1, "/v1/retained/f/old").status()).isEqualTo(200);
        assertThat(http(sim, 1, "/v1/retained/f/new").body()).contains("no server is in reach");
        sim.await("the end of the watch", () -> !watcher.isLive());
        Map<String, String> problems =
                watcher.application.await(client -> CompletableFuture.completedFuture(client.sharedStateProblems()));
        assertThat(problems).containsOnlyKeys("map f/#");
        cut.end();
        sim.await("the map", watcher::isLive);
        assertThat(watcher.texts()).containsOnlyKeys("f/old", "f/new");
        sim.await("the value", () -> {
            int status = http(sim, 1, "/v1/retained/f/new").status();
            assertThat(status).isIn(200, 503);
            return status == 200;
        });
    }

    @Test
    void shouldNameTheCauseOfEachChange() {
        Simulation sim = new Simulation(4, 2).up();
        GrpcClient writer = sim.node(0).client();
        writer.publish(retained("f/a", "1"));
        sim.run(ofSeconds(1));
        Watcher watcher = new Watcher(sim, "f/#", 1);
        GrpcSubscription plain = sim.node(1).client().subscribe(GrpcClient.awaiting("f/#"));
        writer.publish(retained("f/a", "2"));
        writer.publish(retained("f/a", ""));
        writer.publish("f/a", "not retained");
        writer.publish(retained("f/brief", "3").setTtlMs(1000));
        sim.run(ofSeconds(3));
        List.of("f/b", "f/c", "f/d").forEach(topic -> writer.publish(retained(topic, "4")));
        sim.run(ofSeconds(1));

        assertThat(watcher.news())
                .containsExactly(
                        "current f/a 1",
                        "caught_up",
                        "set f/a 2",
                        "cleared f/a",
                        "set f/brief 3",
                        "expired f/brief",
                        "set f/b 4",
                        "set f/c 4",
                        "set f/d 4");
        assertThat(plain.payloads()).containsExactly("2", "", "not retained", "3", "4", "4", "4");
    }

    @Test
    void shouldReportWhatChangedWhileAMapHadNoConnection() {
        Simulation sim = new Simulation(5, 2).up();
        GrpcClient writer = sim.node(0).client();
        List.of("f/cleared", "f/kept", "f/replaced").forEach(topic -> writer.publish(retained(topic, "old")));
        sim.run(ofSeconds(1));
        Watcher watcher = new Watcher(sim, "f/#", 1);
        watcher.news();
        sim.node(1).kill();
        writer.publish(retained("f/cleared", ""));
        writer.publish(retained("f/replaced", "new"));
        sim.run(ofSeconds(1));
        assertThat(watcher.map.isLive()).isFalse();
        assertThat(watcher.map).hasSize(3);
        sim.node(1).start();
        sim.await("the reload", watcher.map::isLive);

        assertThat(watcher.news()).containsExactly("set f/replaced new", "cleared f/cleared", "caught_up");
    }

    @Test
    void shouldKeepNewerValuesWhenAMapMovesToANodeThatWasCutOff() {
        Simulation sim = new Simulation(6, 2).up();
        GrpcClient writer = sim.node(0).client();
        List.of("f/cleared", "f/replaced").forEach(topic -> writer.publish(retained(topic, "old")));
        sim.run(ofSeconds(1));
        Watcher watcher = new Watcher(sim, "f/#", 0, 1);
        sim.isolate(1);
        sim.run(ofSeconds(8));
        writer.publish(retained("f/cleared", ""));
        writer.publish(retained("f/replaced", "new"));
        sim.run(ofSeconds(1));
        watcher.news();
        sim.node(0).kill();
        sim.run(ofSeconds(10));

        assertThat(watcher.news()).containsExactly("caught_up");
        assertThat(watcher.texts()).isEqualTo(Map.of("f/replaced", "new"));
    }

    @Test
    void shouldGiveAStalledWatcherTheLastValueWithinTheBudget() {
        Simulation sim = new Simulation(7, 1).memory(Heap.MIN_LIMIT_BYTES).up();
        Watcher watcher = new Watcher(sim, "f/#", 0);
        Fault stall = watcher.application.pause();
        for (int i = 1; i <= 400; i++) {
            sim.node(0).client().publish(retained("f/a", i + " ".repeat(200_000)));
        }
        stall.end();
        sim.await(
                "the last value", () -> watcher.texts().getOrDefault("f/a", "").startsWith("400 "));

        assertThat(watcher.changes.size()).isLessThan(400);
        assertThat(sim.node(0).daemon().overdraft).isNull();
    }

    @Test
    void shouldLoadAMapAgainThatHasFallenTooFarBehind() {
        Simulation sim = new Simulation(8, 1).memory(Heap.MIN_LIMIT_BYTES).up();
        Watcher watcher = new Watcher(sim, "f/#", 0);
        Fault stall = watcher.application.pause();
        // Each topic is set and cleared, so combining leaves a change for each.
        sim.publisher(0)
                .application()
                .await(client -> CompletableFuture.allOf(IntStream.range(0, 80_001)
                        .mapToObj(i -> client.publishAsync(Message.of("f/" + (100_000 + i / 2), i % 2 == 0 ? "x" : "")
                                        .retained())
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)));
        stall.end();
        sim.await("the last values", () -> watcher.map.containsKey("f/140000") && watcher.map.size() == 1);

        assertThat(watcher.news()).filteredOn("caught_up"::equals).hasSize(2);
        assertThat(sim.node(0).daemon().overdraft).isNull();
    }

    @Test
    void shouldApplyTheRightsOfASidecarAlsoToOpenMaps(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop");
        Simulation sim = mesh.sim.up();
        sim.node(0).client().publish(retained("shop/a", "on"));
        Watcher watcher = new Watcher(sim, "shop/#", 1);
        sim.await("the value", () -> watcher.map.size() == 1);
        Application app = sim.application(1);

        assertThatThrownBy(() -> app.await(client -> client.getRetainedAsync("payroll/a")))
                .hasMessageContaining("may not subscribe");
        assertThatThrownBy(() -> app.await(client -> client.listRetainedAsync("#", "", 1)))
                .hasMessageContaining("may not subscribe");
        assertThatThrownBy(() -> new Watcher(sim, "payroll/#", 1)).hasMessageContaining("may not subscribe");
        mesh.setRules(SecuredMesh.RULES + SecuredMesh.allow("shop", "shop/b/#"));
        assertThatThrownBy(() -> watcher.application.await(client -> watcher.map.ended()))
                .hasMessageContaining("may not subscribe");
    }

    @Test
    void shouldFollowATopicWhoseTimestampsRanAheadBeforeARestart() {
        Simulation sim = new Simulation(9, 1).up();
        Watcher watcher = new Watcher(sim, "f/#", 0);
        sim.application(0)
                .await(client -> CompletableFuture.allOf(IntStream.range(0, 20_000)
                        .mapToObj(i -> client.publishAsync(
                                        Message.of("f/hot", "old").retained())
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)));
        sim.run(ofSeconds(1));
        Fault pause = watcher.application.pause();
        sim.node(0).kill();
        sim.up().node(0).client().publish(retained("f/hot", "new"));
        watcher.news();
        pause.end();
        sim.await("the reload", () -> watcher.news().contains("caught_up"));

        assertThat(watcher.texts()).isEqualTo(Map.of("f/hot", "new"));
    }

    @Test
    void shouldServeManyWatchersOfALargeValueWithinTheBudget() {
        Simulation sim = new Simulation(10, 1).memory(Heap.MIN_LIMIT_BYTES).up();
        List<Watcher> watchers =
                IntStream.range(0, 20).mapToObj(i -> new Watcher(sim, "f/#", 0)).toList();
        List<Fault> stalls =
                watchers.stream().map(watcher -> watcher.application.pause()).toList();
        sim.node(0).client().publish(retained("f/a", "x".repeat(2 << 20)));
        sim.run(ofSeconds(1));
        stalls.forEach(Fault::end);
        sim.await("the value", () -> watchers.stream().allMatch(watcher -> watcher.map.size() == 1));

        assertThat(sim.node(0).daemon().overdraft).isNull();
    }
}
