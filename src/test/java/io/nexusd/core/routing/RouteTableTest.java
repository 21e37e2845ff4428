package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RouteTableTest {
    private static final NodeId PEER = new NodeId("peer");

    private final Store store = new Store("self");
    private final RouteTable routes = new RouteTable(store);

    @Test
    void shouldRouteToEachReceiverOnceWhenSeveralFiltersMatch() {
        routes.addSubscription(1, List.of("a/b", "a/+", "#"));
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("a/#", "+/b"));

        assertThat(route("a/b")).isEqualTo(new RouteTable.Route(List.of(1L), List.of(PEER), List.of(), List.of()));
    }

    @Test
    void shouldReplaceTheInterestOfAPeer() {
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("a", "b"));
        assertThat(route("a").peers()).containsExactly(PEER);
        routes.setPeerInterest(PEER, List.of("b", "c"));

        assertThat(route("a").peers()).isEmpty();
        assertThat(route("b").peers()).containsExactly(PEER);
        assertThat(route("c").peers()).containsExactly(PEER);
    }

    @Test
    void shouldAcceptTheInterestOfAPeerInAnyOrderWithDuplicates() {
        SplittableRandom random = new SplittableRandom(7);
        routes.addPeer(PEER);
        for (int round = 0; round < 200; round++) {
            List<String> filters = new ArrayList<>();
            for (int i = random.nextInt(8); i > 0; i--) {
                filters.add("t" + random.nextInt(6));
            }
            routes.setPeerInterest(PEER, filters);
            for (int i = 0; i < 6; i++) {
                assertThat(route("t" + i).peers().contains(PEER))
                        .as("t%d of %s", i, filters)
                        .isEqualTo(filters.contains("t" + i));
            }
        }
    }

    @Test
    void shouldRouteNothingToARemovedPeer() {
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("a"));
        routes.removePeer(PEER);
        routes.setPeerInterest(PEER, List.of("a"));

        assertThat(route("a").peers()).isEmpty();
    }

    @Test
    void shouldRouteNothingToARemovedSubscription() {
        routes.addSubscription(1, List.of("a"));
        routes.addSubscription(2, List.of("a"));
        assertThat(route("a").subscriptions()).containsExactly(1L, 2L);

        assertThat(routes.removeSubscription(1)).containsExactly("a");
        assertThat(routes.removeSubscription(1)).isEmpty();
        assertThat(route("a").subscriptions()).containsExactly(2L);
        assertThat(routes.subscriptionCount()).isEqualTo(1);
    }

    @Test
    void shouldRouteWithMoreDistinctRoutesThanItCaches() {
        int topics = 30_000;
        for (int i = 0; i < topics; i++) {
            routes.addSubscription(i, List.of("t/" + i));
        }
        for (int i = 0; i < 20 * topics; i++) {
            assertThat(route("t/" + i % topics).subscriptions()).isEqualTo(List.of((long) i % topics));
        }
    }

    @Test
    void shouldRouteATopicThatTheStoreDoesNotHave() {
        routes.addSubscription(1, List.of("t/#"));

        assertThat(routes.route("t/1").subscriptions()).containsExactly(1L);
        assertThat(store.has("t/1")).isFalse();
    }

    @Test
    void shouldNotGiveTheRouteOfAForgottenTopicToANewOne() {
        routes.addSubscription(1, List.of("a"));
        route("a");
        store.setMaxTopicBytes(0);

        assertThat(route("b").subscriptions()).isEmpty();
        assertThat(store.has("a")).isFalse();
        assertThat(route("c").subscriptions()).isEmpty();
        assertThat(route("a").subscriptions()).containsExactly(1L);
    }

    @Test
    void shouldUpdateACachedRouteWhenItsInterestChanges() {
        routes.addPeer(PEER);
        assertAnswers("a/b", List.of(), List.of(), List.of());
        routes.addSubscription(1, List.of("a/b", "c"));
        assertAnswers("a/b", List.of(1L), List.of(), List.of());
        routes.addSubscription(2, List.of("x", "a/+"));
        assertAnswers("a/b", List.of(1L, 2L), List.of(), List.of());
        routes.setPeerInterest(PEER, List.of("a/b", "y"));
        assertAnswers("a/b", List.of(1L, 2L), List.of(PEER), List.of());
        routes.addSubscription(3, List.of("$share/g/a/b"));
        assertAnswers("a/b", List.of(1L, 2L), List.of(PEER), List.of("$share/g/a/b"));
        routes.setPeerInterest(PEER, List.of("y", "z/#"));
        assertAnswers("a/b", List.of(1L, 2L), List.of(), List.of("$share/g/a/b"));
        routes.removeSubscription(2);
        assertAnswers("a/b", List.of(1L), List.of(), List.of("$share/g/a/b"));
        routes.removeSubscription(3);
        routes.removeSubscription(1);
        assertAnswers("a/b", List.of(), List.of(), List.of());
    }

    @Test
    void shouldKeepCachedRoutesThatAChangeDoesNotAffect() {
        routes.addSubscription(1, List.of("a"));
        RouteTable.Route known = route("a");
        routes.addSubscription(2, List.of("b", "$share/g/c"));
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("d"));
        routes.removeSubscription(2);

        assertThat(route("a")).isSameAs(known);
        assertThat(route("d").peers()).containsExactly(PEER);
    }

    /** The route of a topic that the store has, as after a message. */
    private RouteTable.Route route(String topic) {
        store.countReceived(topic);
        return routes.route(topic);
    }

    /** Checks the route twice; the second time it comes from the cache. */
    private void assertAnswers(String topic, List<Long> subscriptions, List<NodeId> peers, List<String> shares) {
        RouteTable.Route expected = new RouteTable.Route(subscriptions, peers, shares, List.of());
        assertThat(route(topic)).isEqualTo(expected);
        assertThat(route(topic)).isEqualTo(expected);
    }
}
