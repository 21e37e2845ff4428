package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members, their interest and retained messages, while nodes come, go and are separated. */
@Simulated
@LongRun
class MembershipSimulationTest {
    /** Far less than {@code discovery.peer-timeout-ms}. */
    private static final Duration AT_ONCE = ofSeconds(1);

    @Test
    void shouldFormAFullMeshFromAChainOfPeers() {
        Simulation sim = new Simulation(1, 4);
        sim.node(0).peers();
        IntStream.range(1, 4).forEach(i -> sim.node(i).peers(i - 1));

        assertMessagesCross(sim.up().nodes());
    }

    @Test
    void shouldRejectANodeOfAnotherClusterAndLogItOnce() {
        Simulation sim = new Simulation(1, 2);
        SimNode red = sim.node(0).set("cluster.id", "red").peers().start();
        SimNode blue = sim.node(1).set("cluster.id", "blue").peers(0).start();

        sim.await("their start", () -> red.isStarted() && blue.isStarted());
        sim.await(
                "several attempts",
                () -> red.metric("nexusd_mesh_rpc_requests_total", "status", "FAILED_PRECONDITION") >= 4);

        assertThat(blue.isReady()).isTrue();
        for (SimNode node : sim.nodes()) {
            assertThat(node.log())
                    .filteredOn(line -> line.contains("'red'") && line.contains("'blue'"))
                    .hasSize(1);
            assertThat(ids(node)).isEmpty();
        }
    }

    @Test
    void shouldReplaceARestartedNodeAtOnce() {
        Simulation sim = new Simulation(1, 2).up();

        SimNode returned = sim.node(1).kill().start();

        sim.await(
                "the new instance",
                AT_ONCE,
                () -> returned.isStarted() && ids(sim.node(0)).equals(List.of(returned.id())));
        assertMessagesCross(sim.awaitMesh().nodes());
    }

    @Test
    void shouldAnnounceTheDepartureOfAStoppedNode() {
        Simulation sim = new Simulation(1, 3).up();
        SimNode leaving = sim.node(2);
        GrpcSubscription subscription = leaving.client().subscribe(awaiting("a/#"));

        leaving.drain();

        sim.await(
                "its removal",
                AT_ONCE,
                () -> ids(sim.node(0)).size() == 1 && ids(sim.node(1)).size() == 1);
        assertThat(subscription.awaitEnd().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThatThrownBy(() -> leaving.client().publish("a/b", "too late")).hasMessageStartingWith("UNAVAILABLE");
        sim.await("its exit", AT_ONCE, () -> !leaving.isUp());
        assertThat(sim.node(0).client().publish("a/b", "x").getSubscriberCount())
                .isZero();
    }

    @Test
    void shouldSpreadInterestWithoutHeartbeats() {
        Simulation sim = new Simulation(1, 5)
                .set("discovery.beacon-interval-ms", 600_000)
                .set("discovery.peer-timeout-ms", 3_000_000)
                .up();

        for (SimNode subscriber : sim.nodes()) {
            subscriber.client().subscribe("spread/" + subscriber);
            sim.run(AT_ONCE);
            assertThat(sim.nodes())
                    .filteredOn(node -> node != subscriber)
                    .allSatisfy(node ->
                            assertThat(interest(node).get(subscriber.id())).containsExactly("spread/" + subscriber));
        }
    }

    @Test
    void shouldRestoreInterestAfterAPartition() {
        Simulation sim = new Simulation(1, 5);
        sim.nodes().forEach(node -> node.peers(0, 4));
        sim.up().nodes().forEach(node -> node.client().subscribe(awaiting("kept/" + node)));
        List<GrpcSubscription> dropped = sim.nodes().stream()
                .map(node -> node.client().subscribe(awaiting("dropped/" + node)))
                .toList();

        Fault cut = sim.cut(sim.select(0, 1, 2), sim.select(3, 4));
        sim.await(
                "two meshes",
                () -> sim.nodes().stream()
                        .map(node -> ids(node).size())
                        .toList()
                        .equals(List.of(2, 2, 2, 1, 1)));
        dropped.forEach(GrpcSubscription::cancel);
        sim.nodes().forEach(node -> node.client().subscribe("added/" + node + "/#"));
        cut.end();

        for (SimNode node : sim.nodes()) {
            Map<String, Set<String>> wanted = sim.nodes().stream()
                    .filter(other -> other != node)
                    .collect(Collectors.toMap(SimNode::id, other -> Set.of("kept/" + other, "added/" + other + "/#")));
            sim.untilAsserted(() -> assertThat(interest(node)).isEqualTo(wanted));
        }
        assertMessagesCross(sim.nodes());
    }

    @Test
    void shouldReplicateTheNewestRetainedMessage() {
        Simulation sim = new Simulation(1, 3).up(0, 1);
        retain(sim, 0, "kept/a", "1");
        retain(sim, 1, "kept/a", "2");
        retain(sim, 1, "kept/b", "gone");
        retain(sim, 0, "kept/b", "");
        numbers(0, 300).forEach(number -> retain(sim, 0, "kept/many/" + number, "m" + number));

        GrpcSubscription early = retained(sim.node(1), "kept/#");
        sim.await("the start", sim.node(2).start()::isStarted);
        GrpcSubscription waiting = retained(sim.node(2), "kept/#");
        sim.awaitMesh().run(AT_ONCE);
        for (GrpcSubscription subscription : List.of(early, waiting)) {
            assertThat(subscription.retained())
                    .hasSize(301)
                    .contains("2", "m299")
                    .doesNotContain("1", "gone");
        }

        sim.isolate(0);
        sim.await("a lonely node", () -> ids(sim.node(0)).isEmpty());
        retain(sim, 0, "kept/a", "older");
        retain(sim, 0, "kept/many/0", "");
        retain(sim, 2, "kept/a", "newer");
        retain(sim, 2, "kept/c", "other side");
        sim.check();

        for (SimNode node : sim.nodes()) {
            GrpcSubscription fresh = retained(node, "kept/+");
            sim.run(AT_ONCE);
            assertThat(node.metric("nexusd_retained_messages")).isEqualTo(301);
            assertThat(fresh.retained()).containsExactlyInAnyOrder("newer", "other side");
        }
    }

    @Test
    void shouldKnowAllMembersOfARingAndTheirInterestWithLinksToTwo() {
        Simulation sim = ring();

        sim.untilAsserted(() ->
                assertThat(sim.nodes()).allMatch(node -> node.metric("nexusd_mesh_links") == 2 && node.members() == 4));
        GrpcSubscription subscription = sim.node(0).client().subscribe("known");
        sim.select(1, 2, 3, 4).forEach(node -> node.awaitInterest("known", 1));
        subscription.cancel();
        sim.nodes().forEach(node -> node.awaitInterest("known", 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReceiveWhatAnyNodePublishesAtOnceAfterAwaitInterest(boolean isRing) {
        Simulation sim = isRing ? ring() : new Simulation(1, 5).up();

        for (int round = 0; round < 10; round++) {
            GrpcSubscription subscription = sim.node(round % 5).client().subscribe(awaiting("awaited/" + round));
            assertThat(subscription.info().getMembersTotal()).isEqualTo(4);
            assertThat(subscription.info().getMembersInformed()).isEqualTo(4);
            for (SimNode publisher : sim.nodes()) {
                assertThat(publisher
                                .client()
                                .publish("awaited/" + round, "at once")
                                .getSubscriberCount())
                        .isEqualTo(1);
            }
            subscription.awaitMessages(5);
        }
    }

    @Test
    void shouldRemoveFromARingANodeThatLeavesAndOneThatIsKilled() {
        Simulation sim = ring();

        sim.node(4).stop();
        sim.untilAsserted(() -> assertThat(sim.select(0, 1, 2, 3))
                .allMatch(node -> node.metric("nexusd_mesh_peers_gone_total", "reason", "left") == 1));
        sim.node(0).kill();

        sim.awaitMesh();
        assertMessagesCross(sim.select(1, 2, 3));
    }

    private static Simulation ring() {
        Simulation sim = new Simulation(1, 5).set("mesh.full-mesh-limit", 2);
        sim.nodes().forEach(node -> node.peers(0));
        return sim.up();
    }

    private static void assertMessagesCross(List<SimNode> nodes) {
        List<GrpcSubscription> subscriptions = nodes.stream()
                .map(node -> node.client().subscribe(awaiting("cross")))
                .toList();
        nodes.forEach(node -> node.client().publish("cross", node.toString()));
        for (GrpcSubscription subscription : subscriptions) {
            assertThat(subscription.awaitMessages(nodes.size()).payloads())
                    .containsExactlyInAnyOrderElementsOf(
                            nodes.stream().map(SimNode::toString).toList());
        }
    }

    private static void retain(Simulation sim, int node, String topic, String payload) {
        sim.node(node).client().publish(message(topic, payload).setRetain(true));
        // Of two messages in the same millisecond, either can be the newer one.
        sim.run(ofMillis(3));
    }

    private static GrpcSubscription retained(SimNode node, String filter) {
        return node.client()
                .subscribe(SubscribeRequest.newBuilder().addTopics(filter).setReceiveRetained(true));
    }

    private static List<String> ids(SimNode node) {
        return node.client().peers().stream().map(PeerInfo::getInstanceUuid).toList();
    }

    private static Map<String, Set<String>> interest(SimNode node) {
        return node.client().peers().stream()
                .collect(Collectors.toMap(PeerInfo::getInstanceUuid, peer -> Set.copyOf(peer.getTopicsList())));
    }
}
