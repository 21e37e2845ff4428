package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state machines of the membership together. All times are those of the simulated clock, and each seed gives the same run. */
class GossipSimulationTest {
    private static final int LIMIT = SimulatedMembership.DEFAULT_LIMIT;
    private static final int SPARSE = 40;

    private static SimulatedMembership meshOf(int nodes, int limit) {
        SimulatedMembership mesh = new SimulatedMembership(7, limit);
        mesh.network.encodes = nodes < SPARSE;
        mesh.startAll(nodes);
        mesh.untilWhole();
        return mesh;
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + "/grüße/" + i).toList();
    }

    private static SimulatedMember neighbourOf(SimulatedMembership mesh, SimulatedMember member) {
        return mesh.members.stream()
                .filter(other -> member.links.neighbours().ids().contains(other.id()))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldFormDetectHealAndRollOutInTime(long seed) {
        MembershipScenarios mesh = new MembershipScenarios(seed);
        assertThat(mesh.startAll(48)).isLessThan(30_000);
        assertThat(mesh.idle().connections()).isLessThanOrEqualTo(16);
        assertThat(mesh.subscribe(5)).isLessThan(1_000);
        assertThat(mesh.awaitInterest(5)).isLessThan(5_000);
        assertThat(mesh.kill(2)).isLessThan(10_000);
        assertThat(mesh.leave(2)).isLessThan(1_000);
        assertThat(mesh.starve(60_000).healthyDeclaredDead()).isZero();
        assertThat(mesh.splitInHalves().healedMs()).isLessThan(30_000);
        MembershipScenarios.Replacement replacement = mesh.replaceAll();
        assertThat(replacement.messages()).isPositive();
        assertThat(replacement.unrouted()).isZero();
        assertThat(replacement.declaredDead()).isZero();
    }

    @Test
    void shouldLinkAllUpToTheLimitAndAgainAfterItWasPassed() {
        SimulatedMembership mesh = meshOf(LIMIT, LIMIT);
        assertThat(mesh.connectionsPerNode()).isEqualTo(2 * (LIMIT - 1));
        assertThat(mesh.members).allMatch(member -> member.frames == 0);

        SimulatedMember last = mesh.join();
        mesh.untilWhole();
        mesh.clock.run(25_000);
        assertThat(mesh.connectionsPerNode()).isLessThanOrEqualTo(16);
        assertThat(last.node.views())
                .hasSize(LIMIT)
                .filteredOn(PeerView::neighbour)
                .hasSizeBetween(2, 8)
                .allMatch(PeerView::linked);
        assertThat(last.node.views()).allMatch(view -> mesh.clock.nowMs() - view.lastHeardMs() < 10_000);

        last.leave();
        mesh.untilRemoved(last);
        mesh.clock.run(10_000);
        assertThat(mesh.members)
                .allSatisfy(member -> assertThat(member.node.views())
                        .hasSize(LIMIT - 1)
                        .allMatch(view -> view.neighbour() && view.linked()));
        assertThat(mesh.subscribe(mesh.any(), "again")).isLessThan(1_000);
        assertThat(mesh.declaredDead).isEmpty();
    }

    @Test
    void shouldKeepAMemberThatOnlyOneNeighbourCannotReach() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        SimulatedMember one = mesh.any();
        SimulatedMember other = neighbourOf(mesh, one);
        mesh.network.brokenPaths.add(Set.of(one, other));
        mesh.clock.run(60_000);
        assertThat(mesh.declaredDead).isEmpty();
        assertThat(mesh.members)
                .filteredOn(member -> member.node.members().count(true) > 0)
                .containsExactlyInAnyOrder(one, other);
        assertThat(mesh.subscribe(one, "around")).isLessThan(1_000);
        mesh.network.brokenPaths.clear();
        mesh.untilWhole();
    }

    @Test
    void shouldLetASuspectedMemberRefute() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        mesh.clock.run(5_000);
        SimulatedMember paused = mesh.any();
        paused.pause(6_000);
        mesh.clock.run(5_900);
        assertThat(mesh.members)
                .filteredOn(member -> member != paused)
                .allMatch(member -> member.node.members().count(true) == 1);
        mesh.untilWhole();
        mesh.clock.run(30_000);
        assertThat(mesh.declaredDead).isEmpty();
    }

    @Test
    void shouldTakeBackAMemberThatWasPausedForAMinuteWithoutBelievingIt() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        SimulatedMember paused = mesh.any();
        paused.pause(60_000);
        mesh.clock.run(60_000);
        assertThat(mesh.untilWhole()).isLessThan(15_000);
        assertThat(mesh.declaredDead).containsExactly(paused.id());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20})
    void shouldFormTwoMeshesOfAnySizeAndOneAfterTheSplit(int cutOff) {
        SimulatedMembership mesh = meshOf(60, LIMIT);
        assertThat(mesh.split(cutOff)).isLessThan(90_000);
        mesh.subscribe(mesh.members.get(0), "meanwhile", mesh.members.subList(0, cutOff));
        assertThat(mesh.heal()).isLessThan(30_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 7_000, 8_000, 9_000, 12_000})
    void shouldStayWholeAfterASplitThatEndsHalfNoticed(int durationMs) {
        SimulatedMembership mesh = meshOf(20, 8);
        List<SimulatedMember> side = List.copyOf(mesh.members.subList(0, 10));
        side.forEach(member -> member.side = 1);
        mesh.clock.run(durationMs);
        assertThat(mesh.heal()).isLessThan(30_000);
        mesh.clock.run(45_000);
        assertThat(mesh.untilWhole()).isZero();
    }

    @Test
    void shouldReplaceARestartedNodeAtOnce() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        SimulatedMember before = mesh.any();
        before.kill();
        mesh.members.remove(before);
        mesh.start(mesh.create(before.identity.name(), before.identity.mesh(), List.of("restarted")));
        assertThat(mesh.untilRemoved(before)).isLessThan(2_000);
        mesh.untilWhole();
        assertThat(mesh.declaredDead).isEmpty();
    }

    @Test
    void shouldSpreadAnInterestOfManyPagesThatKeepsChanging() {
        SimulatedMembership mesh = meshOf(8, 2);
        SimulatedMember large = mesh.any();
        List<String> filters = new ArrayList<>(numbered("large", 3_000));
        for (int i = 0; i < 20; i++) {
            filters.set(i, "changed/" + i);
            large.setInterest(filters);
            mesh.clock.run(20);
        }
        mesh.untilWhole();
        mesh.join();
        mesh.untilWhole();
        mesh.network.sentBytes = 0;
        mesh.subscribe(large, "one more");
        assertThat(mesh.network.sentBytes).isLessThan(20_000);
    }

    @Test
    void shouldSendDifferencesOfALargeInterestWhereAllAreNeighbours() {
        SimulatedMembership mesh = meshOf(3, LIMIT);
        mesh.network.losesFrames = false;
        SimulatedMember large = mesh.members.get(0);
        SimulatedMember other = mesh.members.get(1);
        large.setInterest(numbered("large", 1_000));
        mesh.untilWhole();
        mesh.clock.run(2_000);
        int fetches = other.interestFetches;
        for (int i = 0; i < 20; i++) {
            mesh.subscribe(large, "one more/" + i);
        }
        mesh.clock.run(2_000);
        assertThat(other.interestFetches).isEqualTo(fetches);

        large.setInterest(numbered("too large a difference", 5_000));
        assertThat(mesh.untilWhole()).isLessThan(500);
        mesh.network.losesFrames = true;
        for (int i = 0; i < 200; i++) {
            assertThat(mesh.subscribe(large, "lossy/" + i)).isLessThan(2_000);
            large.setInterest(numbered("large", MemberInterest.LARGE_FILTERS));
        }
    }

    @Test
    void shouldCountExactlyTheMembersThatHaveConfirmed() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        mesh.clock.run(5_000);
        SimulatedMember subscriber = mesh.members.get(0);
        SimulatedMember paused = neighbourOf(mesh, subscriber);
        paused.pause(5_000);
        subscriber.setInterest(List.of("awaited"));
        subscriber.awaitInterest();
        mesh.clock.run(4_900);
        assertThat(subscriber.informed()).isEqualTo(new InformedMembers(SPARSE - 1, SPARSE - 2));
        assertThat(subscriber.unconfirmed()).containsExactly(paused.id());
        mesh.clock.runUntil("the last confirmation", 5_000, subscriber::endWait);
    }

    @Test
    void shouldNotTakeTheConfirmationOfItsSeedForThatOfTheMesh() {
        SimulatedMembership mesh = meshOf(SPARSE, LIMIT);
        for (int i = 0; i < 5; i++) {
            SimulatedMember joining = mesh.join();
            joining.awaitInterest();
            mesh.clock.runUntil(
                    "the confirmations",
                    10_000,
                    () -> joining.informed().total() > 0
                            && joining.informed().informed()
                                    == joining.informed().total());
            assertThat(joining.informed().total()).isEqualTo(SPARSE + i);
            mesh.untilWhole();
        }
    }

    @Test
    void shouldMakeANodeThatDoesNotGossipEverybodysNeighbour() {
        SimulatedMembership mesh = meshOf(12, 4);
        SimulatedMember older = mesh.start(mesh.createOlder());
        mesh.untilWhole();
        mesh.join();
        mesh.untilWhole();
        mesh.clock.run(25_000);
        NodeId id = older.id();
        assertThat(mesh.members).filteredOn(member -> member != older).allSatisfy(member -> {
            assertThat(member.links.neighbours().sparse()).isTrue();
            assertThat(member.links.neighbours().ids()).contains(id).hasSize(3);
        });
        assertThat(older.frames).isZero();
        assertThat(mesh.subscribe(older, "from the older")).isLessThan(1_000);
        assertThat(mesh.subscribe(mesh.members.get(0), "to the older")).isLessThan(1_000);
        older.kill();
        assertThat(mesh.untilRemoved(older)).isLessThan(6_000);
    }

    @Test
    void shouldAgreeAlthoughTheLimitsDiffer() {
        SimulatedMembership mesh = meshOf(12, 4);
        SimulatedMember full = mesh.any();
        full.apply(full.node.configure(SimulatedMember.INTERVAL_MS, 5_000, LIMIT, mesh.clock.nowMs()));
        mesh.clock.run(30_000);
        assertThat(mesh.subscribe(full, "from the full one")).isLessThan(2_000);
        mesh.members.forEach(
                member -> assertThat(mesh.subscribe(member, "to it")).isLessThan(3_000));
        assertThat(mesh.declaredDead).isEmpty();
    }
}
