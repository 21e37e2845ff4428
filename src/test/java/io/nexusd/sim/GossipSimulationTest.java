package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.Members.assertSpreads;
import static io.nexusd.sim.Members.awaitWhole;
import static io.nexusd.sim.Members.declaredDead;
import static io.nexusd.sim.Members.interest;
import static io.nexusd.sim.Members.isWhole;
import static io.nexusd.sim.Members.machines;
import static io.nexusd.sim.Members.mesh;
import static io.nexusd.sim.Members.neighbourOf;
import static io.nexusd.sim.Members.others;
import static io.nexusd.sim.Members.suspected;
import static io.nexusd.sim.Members.views;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure detection and the spread of interest in sparse meshes. All limits are those of the virtual clock. */
@Simulated
@LongRun
class GossipSimulationTest {
    private static final int DEFAULT_LIMIT = 32;

    /** The lowest limit with two rings, which gives a node the three accusers that remove it early. */
    private static final int LIMIT = 16;

    private static final int SPARSE = LIMIT + 2;

    @Test
    void shouldLinkAllUpToTheLimitAndAgainAfterItWasPassed() {
        Simulation sim = machines(1, DEFAULT_LIMIT + 1, DEFAULT_LIMIT);
        List<SimNode> full = sim.nodes().subList(0, DEFAULT_LIMIT);
        full.forEach(SimNode::start);
        awaitWhole(sim, full, ofSeconds(30));
        sim.run(ofSeconds(1));
        assertThat(links(full)).isEqualTo(DEFAULT_LIMIT - 1);

        SimNode last = sim.node(DEFAULT_LIMIT).start();
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
        sim.run(ofSeconds(25));
        assertThat(links(sim.nodes())).isLessThanOrEqualTo(8);
        assertThat(views(last))
                .hasSize(DEFAULT_LIMIT)
                .allMatch(view -> view.getLong("silent_ms") < 10_000)
                .filteredOn(view -> !view.containsKey("on_demand"))
                .hasSizeBetween(2, 8)
                .allMatch(view -> view.getBoolean("linked"));

        last.stop();
        sim.run(ofSeconds(10));
        assertThat(full)
                .allSatisfy(node -> assertThat(views(node))
                        .hasSize(DEFAULT_LIMIT - 1)
                        .allMatch(view -> !view.containsKey("on_demand") && view.getBoolean("linked")));
        assertSpreads(sim, sim.node(5), others(sim, sim.node(5)), "again", ofSeconds(1));
        assertThat(declaredDead(sim)).isEmpty();
    }

    /** The mean number of links that a node has dialed. */
    private static double links(List<SimNode> nodes) {
        return nodes.stream()
                .mapToDouble(node -> node.metric("nexusd_mesh_links"))
                .average()
                .orElseThrow();
    }

    @Test
    void shouldFormAMeshAndSpreadFiltersAndEndsInTime() {
        Simulation sim = machines(2, SPARSE + 2, LIMIT);
        sim.nodes().forEach(SimNode::start);
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
        assertSpreads(sim, sim.node(4), others(sim, sim.node(4)), "new", ofSeconds(1));
        SubscriptionInfo info = sim.node(5)
                .client()
                .subscribe(awaiting("awaited").setAwaitInterestMs(5_000))
                .info();
        assertThat(info.getMembersInformed()).isEqualTo(SPARSE + 1);

        List<SimNode> staying = others(sim, sim.node(6).vanish());
        awaitWhole(sim, staying, ofSeconds(10));

        staying = others(sim, sim.node(7).drain());
        sim.run(ofSeconds(1));
        assertThat(isWhole(staying)).isTrue();
        assertThat(declaredDead(sim)).containsExactly("n6");
    }

    @Test
    void shouldRemoveNoHealthyNodeWhileAnotherIsStarved() {
        Simulation sim = mesh(3, SPARSE, LIMIT);
        Members.starve(sim, sim.select(5), ofSeconds(60), Seeds.random(3));
        awaitWhole(sim, sim.nodes(), ofSeconds(22));

        assertThat(declaredDead(sim)).isSubsetOf("n5");
    }

    /** A quarter at a time. Each successor subscribes with {@code await_interest}, and then its predecessor leaves. */
    @Test
    void shouldHaveARouteToEachServiceWhileAllNodesAreReplaced() {
        int size = 8;
        Simulation sim = new Simulation(4, 2 * size).set("mesh.full-mesh-limit", 4);
        List<SimNode> serving = new ArrayList<>(sim.nodes().subList(0, size));
        serving.forEach(SimNode::start);
        sim.awaitMesh();
        IntStream.range(0, size).forEach(place -> serving.get(place).client().subscribe(awaiting("service/" + place)));

        for (int first = 0; first < size; first += size / 4) {
            sim.nodes().subList(size + first, size + first + size / 4).forEach(SimNode::start);
            for (int place = first; place < first + size / 4; place++) {
                SimNode successor = sim.node(size + place);
                sim.await("the start of " + successor, () -> successor.isStarted() && successor.isReady());
                successor.client().subscribe(awaiting("service/" + place));
                SimNode predecessor = serving.set(place, successor).drain();
                do {
                    assertRoutes(serving);
                    sim.run(ofMillis(200));
                } while (predecessor.isUp());
            }
        }
        assertRoutes(serving);
        assertThat(declaredDead(sim)).isEmpty();
    }

    private static void assertRoutes(List<SimNode> serving) {
        for (SimNode publisher : serving) {
            for (int place = 0; place < serving.size(); place++) {
                assertThat(publisher.client().publish("service/" + place, "x").getSubscriberCount())
                        .as("routes from %s to service %d", publisher, place)
                        .isPositive();
            }
        }
    }

    @Test
    void shouldKeepAMemberThatOnlyOneNeighbourCannotReach() {
        Simulation sim = mesh(5, SPARSE, LIMIT);
        SimNode one = sim.node(5);
        SimNode other = neighbourOf(sim, one);
        Fault cut = sim.cut(List.of(one), List.of(other));
        sim.run(ofSeconds(60));

        assertThat(declaredDead(sim)).isEmpty();
        assertThat(sim.nodes()).filteredOn(node -> suspected(node) > 0).containsExactlyInAnyOrder(one, other);
        assertSpreads(sim, one, others(sim, one), "around", ofSeconds(1));
        cut.end();
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
    }

    @Test
    void shouldLetASuspectedMemberRefuteAndTakeItBackAfterAMinuteWithoutBelievingIt() {
        Simulation sim = mesh(6, SPARSE, LIMIT);
        sim.run(ofSeconds(5));
        SimNode paused = sim.node(5);
        paused.pause().endAfter(ofSeconds(6));
        sim.run(ofMillis(5_900));
        assertThat(others(sim, paused)).allMatch(node -> suspected(node) == 1);
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
        sim.run(ofSeconds(30));
        assertThat(declaredDead(sim)).isEmpty();

        paused.pause().last(ofSeconds(60));
        awaitWhole(sim, sim.nodes(), ofSeconds(15));
        assertThat(declaredDead(sim)).containsExactly("n5");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void shouldFormTwoMeshesOfAnySizeAndOneAfterTheSplit(int cutOff) {
        Simulation sim = mesh(cutOff, 10, 4);
        List<SimNode> few = sim.nodes().subList(0, cutOff);
        List<SimNode> rest = sim.nodes().subList(cutOff, 10);
        Duration end = sim.now().plusSeconds(90);
        Fault cut = sim.cut(few, rest);
        awaitWhole(sim, few, ofSeconds(90));
        awaitWhole(sim, rest, end.minus(sim.now()));
        assertSpreads(sim, sim.node(0), few.subList(1, cutOff), "meanwhile", ofSeconds(1));

        cut.end();
        end = sim.now().plusSeconds(30);
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
        rest.forEach(node -> node.awaitInterest("meanwhile", 1));
        assertThat(sim.now()).isLessThan(end);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7, 8, 9, 12})
    void shouldStayWholeAfterASplitThatEndsHalfNoticed(int seconds) {
        Simulation sim = mesh(7, 8, 3);
        sim.cut(sim.nodes().subList(0, 4), sim.nodes().subList(4, 8)).last(ofSeconds(seconds));
        awaitWhole(sim, sim.nodes(), ofSeconds(30));
        sim.run(ofSeconds(45));

        assertThat(isWhole(sim.nodes())).isTrue();
    }

    @Test
    void shouldReplaceARestartedNodeAtOnce() {
        Simulation sim = mesh(8, 10, 8);
        String before = sim.node(5).id();
        sim.node(5).vanish().start();
        sim.run(ofSeconds(2));

        assertThat(others(sim, sim.node(5)))
                .allSatisfy(node -> assertThat(node.client().peers())
                        .noneMatch(peer -> peer.getInstanceUuid().equals(before)));
        sim.awaitMesh();
        assertThat(declaredDead(sim)).isEmpty();
    }

    @Test
    void shouldSpreadAnInterestOfManyPagesThatKeepsChanging() {
        Simulation sim = machines(9, 9, 2).up(0, 1, 2, 3, 4, 5, 6, 7);
        SimNode large = sim.node(3);
        subscribeMany(large, "large", 3_000);
        for (int i = 0; i < 20; i++) {
            GrpcSubscription passing = large.client().subscribe("passing/" + i);
            large.client().subscribe("changed/" + i);
            sim.run(ofMillis(20));
            passing.cancel();
        }
        sim.node(8).start();
        sim.awaitMesh()
                .untilAsserted(() -> others(sim, large)
                        .forEach(node -> assertThat(interest(node, large)).hasSize(3_020)));

        double before = sum(sim, "nexusd_mesh_bytes_sent_total");
        large.client().subscribe(awaiting("one more"));
        assertThat(sum(sim, "nexusd_mesh_bytes_sent_total") - before)
                .isPositive()
                .isLessThan(20_000);
        assertThat(others(sim, large))
                .allSatisfy(node -> assertThat(interest(node, large)).contains("one more"));
    }

    @Test
    void shouldSendDifferencesOfALargeInterestWhereAllAreNeighbours() {
        Simulation sim = mesh(10, 3, DEFAULT_LIMIT);
        SimNode large = sim.node(0);
        SimNode other = sim.node(1);
        subscribeMany(large, "large", 1_000);
        sim.run(ofSeconds(2));
        double fetches = other.metric("nexusd_mesh_fetches_total", "what", "state");
        for (int i = 0; i < 20; i++) {
            assertSpreads(sim, large, others(sim, large), "one more/" + i, ofMillis(200));
        }
        sim.run(ofSeconds(2));
        assertThat(other.metric("nexusd_mesh_fetches_total", "what", "state")).isEqualTo(fetches);

        subscribeMany(large, "too large a difference", 5_000);
        sim.run(ofMillis(500));
        assertThat(interest(other, large)).hasSize(6_020);

        for (int i = 0; i < 3; i++) {
            Fault cut = sim.cutOneWay(List.of(large), List.of(other));
            large.client().subscribe("lost/" + i);
            sim.run(ofMillis(200));
            sim.resetConnections(large, other);
            cut.end();
            sim.run(ofMillis(1_800));
            assertThat(interest(other, large)).contains("lost/" + i);
        }
    }

    /** A subscription has at most 1,000 filters. */
    private static void subscribeMany(SimNode node, String prefix, int count) {
        for (int first = 0; first < count; first += 1_000) {
            node.client()
                    .subscribe(IntStream.range(first, first + 1_000)
                            .mapToObj(i -> prefix + "/grüße/" + i)
                            .toArray(String[]::new));
        }
    }

    private static double sum(Simulation sim, String metric) {
        return sim.nodes().stream().mapToDouble(node -> node.metric(metric)).sum();
    }

    @Test
    void shouldCountExactlyTheMembersThatHaveConfirmed() {
        Simulation sim = mesh(11, SPARSE, LIMIT);
        sim.run(ofSeconds(5));
        SimNode subscriber = sim.node(0);
        SimNode paused = neighbourOf(sim, subscriber);
        paused.pause().endAfter(ofSeconds(5));

        SubscriptionInfo during = subscriber
                .client()
                .subscribe(awaiting("awaited").setAwaitInterestMs(4_900))
                .info();
        assertThat(during.getMembersTotal()).isEqualTo(SPARSE - 1);
        assertThat(during.getMembersInformed()).isEqualTo(SPARSE - 2);
        assertThat(others(sim, subscriber))
                .filteredOn(node -> node != paused)
                .allSatisfy(node -> assertThat(interest(node, subscriber)).contains("awaited"));

        SubscriptionInfo after = subscriber
                .client()
                .subscribe(awaiting("awaited").setAwaitInterestMs(5_000))
                .info();
        assertThat(after.getMembersInformed()).isEqualTo(SPARSE - 1);
    }

    @Test
    void shouldNotTakeTheConfirmationOfItsSeedForThatOfTheMesh() {
        Simulation sim = machines(12, 14, 8).up(IntStream.range(0, 9).toArray());
        for (int i = 9; i < 14; i++) {
            SimNode joining = sim.node(i);
            // So the subscription comes between the hello of the seed and the news of the others.
            sim.slow(List.of(joining), others(sim, joining), ofMillis(20));
            joining.start();
            sim.await("its first member", () -> joining.isStarted() && joining.members() > 0);
            assertThat(joining.members()).isLessThan(i);
            SubscriptionInfo info = joining.client()
                    .subscribe(awaiting("joining").setAwaitInterestMs(10_000))
                    .info();

            assertThat(List.of(info.getMembersTotal(), info.getMembersInformed()))
                    .containsOnly(i);
            sim.awaitMesh();
        }
    }

    @Test
    void shouldAgreeAlthoughTheLimitsDiffer() {
        Simulation sim = machines(13, 8, 4);
        SimNode full = sim.node(5).set("mesh.full-mesh-limit", DEFAULT_LIMIT);
        sim.up().run(ofSeconds(30));

        assertSpreads(sim, full, others(sim, full), "from the full one", ofSeconds(2));
        sim.nodes().forEach(node -> assertSpreads(sim, node, others(sim, node), "to it", ofSeconds(3)));
        assertThat(declaredDead(sim)).isEmpty();
    }
}
