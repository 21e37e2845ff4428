package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkPlanTest {
    private static final NodeId NEAR = new NodeId("n0");
    private static final NodeId FAR = new NodeId("n1");
    private static final long IDLE_MS = 15_000;

    private final LinkPlan plan = sparse(1_000);

    static Endpoint endpoint(int index) {
        return new Endpoint("10.0." + index / 250 + "." + (1 + index % 250), 5671);
    }

    /** A plan with members {@code n0} and following, of which only the first is a neighbour. */
    static LinkPlan sparse(int members) {
        LinkPlan plan = new LinkPlan(Settings.Role.SIDECAR);
        plan.setNeighbours(new Gossip.Neighbours(true, Set.of(NEAR)));
        for (int i = 0; i < members; i++) {
            plan.onUp(new NodeIdentity(new NodeId("n" + i), "c", "", endpoint(i), 0, 2, "", 0));
        }
        return plan;
    }

    private void linkAll(long nowMs) {
        for (LinkPlan.Dial dial : plan.takeDue(nowMs)) {
            plan.onLinked(dial.id(), dial.endpoint(), nowMs);
            plan.onDialed(dial.id(), nowMs);
        }
    }

    @Test
    void shouldDialOnlyNeighboursAndMembersForWhichSomethingWaits() {
        assertThat(plan.takeDue(0)).containsExactly(new LinkPlan.Dial(NEAR, endpoint(0)));
        plan.want(FAR);
        assertThat(plan.takeDue(0)).containsExactly(new LinkPlan.Dial(FAR, endpoint(1)));
        assertThat(plan.takeDue(60_000)).isEmpty();
    }

    private static NodeIdentity member(int index, Settings.Role role) {
        return new NodeIdentity(new NodeId("n" + index), "c", "", endpoint(index), 0, 2, "", 0).withRole(role, false);
    }

    @ParameterizedTest
    @CsvSource({"SERVER, SIDECAR", "SIDECAR, SERVER"})
    void shouldKeepTheLinksBetweenServersAndSidecarsOpenFromTheStart(Settings.Role own, Settings.Role other) {
        LinkPlan ofRole = new LinkPlan(own);
        ofRole.setNeighbours(new Gossip.Neighbours(true, Set.of()));
        ofRole.onUp(member(0, own));
        ofRole.onUp(member(1, other));

        assertThat(ofRole.takeDue(0)).containsExactly(new LinkPlan.Dial(FAR, endpoint(1)));
        ofRole.onLinked(FAR, endpoint(1), 0);
        assertThat(ofRole.closesIdle(FAR, 0, false, IDLE_MS, 10 * IDLE_MS)).isFalse();
    }

    @Test
    void shouldOpenTheLinksToManyServersOnDemand() {
        IntStream.rangeClosed(1_000, 1_000 + LinkPlan.MAX_KEPT_SERVERS)
                .forEach(index -> plan.onUp(member(index, Settings.Role.SERVER)));
        linkAll(0);
        NodeId server = new NodeId("n1000");

        assertThat(plan.closesIdle(server, 0, false, IDLE_MS, IDLE_MS)).isTrue();
        assertThat(plan.takeDue(2 * IDLE_MS)).isEmpty();
    }

    @Test
    void shouldOpenManyLinksInTurn() {
        plan.members().forEach(plan::want);
        List<LinkPlan.Dial> first = plan.takeDue(0);
        assertThat(first).hasSize(LinkPlan.MAX_DIALS);
        plan.onLinked(first.get(0).id(), first.get(0).endpoint(), 0);
        plan.onDialed(first.get(0).id(), 0);
        assertThat(plan.takeDue(0)).hasSize(1);
    }

    @Test
    void shouldCloseALinkOnlyAfterATimeWithoutUse() {
        plan.want(FAR);
        linkAll(0);
        assertThat(plan.closesIdle(FAR, 5, false, IDLE_MS, IDLE_MS)).as("used").isFalse();
        assertThat(plan.closesIdle(FAR, 5, true, IDLE_MS, 2 * IDLE_MS))
                .as("unacknowledged")
                .isFalse();
        assertThat(plan.closesIdle(FAR, 5, false, IDLE_MS, 3 * IDLE_MS - 1)).isFalse();
        assertThat(plan.closesIdle(FAR, 5, false, IDLE_MS, 3 * IDLE_MS)).isTrue();
        assertThat(plan.closesIdle(NEAR, 0, false, IDLE_MS, 3 * IDLE_MS)).isFalse();

        assertThat(plan.takeDue(4 * IDLE_MS)).isEmpty();
        assertThat(plan.opensOnDemand(FAR)).isTrue();
        assertThat(plan.want(FAR)).isTrue();
    }

    @Test
    void shouldTryEveryEndpointAndThenRedialUntilTheMemberIsRemoved() {
        linkAll(0);
        plan.onLocated(new Links.KnownMember(FAR, "", endpoint(1), List.of(endpoint(2_000))));
        plan.want(FAR);
        assertThat(plan.takeDue(0)).containsExactly(new LinkPlan.Dial(FAR, endpoint(1)));
        assertThat(plan.onDialed(FAR, 0)).isFalse();
        assertThat(plan.takeDue(0)).containsExactly(new LinkPlan.Dial(FAR, endpoint(2_000)));
        assertThat(plan.onDialed(FAR, 0)).isTrue();
        assertThat(plan.onBroken(FAR)).isTrue();

        assertThat(plan.opensOnDemand(FAR)).isFalse();
        assertThat(plan.takeDue(1)).isEmpty();
        assertThat(plan.takeDue(1_000)).hasSize(1);
        plan.onDown(FAR);
        assertThat(plan.onDialed(FAR, 1_000)).isFalse();
        assertThat(plan.takeDue(60_000)).isEmpty();
    }

    @Test
    void shouldKeepALinkLongerForMessagesOrIfItIsNeededAgain() {
        plan.want(FAR);
        linkAll(0);
        assertThat(plan.idleMs(FAR, false, 90_000)).isEqualTo(15_000);
        assertThat(plan.idleMs(FAR, true, 90_000)).isEqualTo(90_000);

        plan.closesIdle(FAR, 0, false, 15_000, 15_000);
        plan.want(FAR);
        linkAll(30_000);
        assertThat(plan.idleMs(FAR, false, 90_000)).isEqualTo(90_000);
    }
}
