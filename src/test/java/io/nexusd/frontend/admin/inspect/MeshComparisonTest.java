package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.View;
import io.nexusd.proto.views.MeshReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MeshComparisonTest {
    @Test
    void shouldFindNothingInAWholeMesh() {
        MeshReport report = MeshComparison.of(
                List.of(view(2, linked(1), linked(3)), view(1, linked(2), linked(3)), view(3, linked(1), linked(2))));
        assertThat(report.getProblemsList()).isEmpty();
        assertThat(report.getNodesList()).extracting(View::getName).containsExactly("node1", "node2", "node3");
    }

    @Test
    void shouldExpectLinksOnlyBetweenTheNeighboursOfASparseMesh() {
        PeerView onDemand = new PeerView(
                identity(3),
                State.ALIVE,
                0,
                0,
                List.of(),
                false,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                false);
        MeshReport report = MeshComparison.of(List.of(
                view(1, linked(2), onDemand, linked(4)),
                partial(identity(2), List.of(linked(1), member(3, State.ALIVE, false)), OptionalInt.of(3)),
                partial(identity(3), List.of(linked(2)), OptionalInt.of(2)),
                partial(identity(4), List.of(), OptionalInt.empty())));
        assertThat(report.getSparse()).isTrue();
        assertThat(report.getProblemsList())
                .extracting(MeshReport.Problem::getText)
                .containsExactly("node2 has no link to node3", "node3 knows 2 other nodes, node1 knows 3");
    }

    @Test
    void shouldReportWhatNodesSeeDifferently() {
        MeshReport report = MeshComparison.of(List.of(
                view(1, linked(2), member(3, State.SUSPECTED, true)),
                view(2, linked(1), member(3, State.ALIVE, false)),
                view(3, linked(1))));
        assertThat(report.getProblemsList())
                .extracting(MeshReport.Problem::getKind, MeshReport.Problem::getText)
                .containsExactly(
                        tuple("suspected", "node1 no longer hears node3"),
                        tuple("no_link", "node2 has no link to node3"),
                        tuple("unknown", "node3 does not know node2"));
    }

    @Test
    void shouldIncludeNodesThatDidNotRespondOrThatOnlyOthersKnow() {
        MeshReport report = MeshComparison.of(List.of(
                view(1, linked(2)),
                MemberViews.failed(MemberViews.identity(identity(2)), "there is no link to it"),
                view(3, linked(1), linked(4))));
        assertThat(report.getNodesList()).extracting(View::getName).containsExactly("node1", "node2", "node3", "node4");
        assertThat(report.getProblemsList())
                .filteredOn(problem -> problem.getKind().equals("no_response"))
                .extracting(MeshReport.Problem::getText)
                .containsExactly(
                        "node2 did not respond: there is no link to it",
                        "node4 did not respond: this node does not know it");
        assertThat(report.getProblemsList())
                .filteredOn(problem -> problem.getKind().equals("unknown"))
                .hasSize(3);
    }

    private static View view(int number, PeerView... peers) {
        return MemberViews.table(new Peers(identity(number), List.of(peers)), VisibleTopics.ALL);
    }

    private static View partial(NodeIdentity node, List<PeerView> neighbours, OptionalInt members) {
        View.Builder view = MemberViews.table(new Peers(node, neighbours), VisibleTopics.ALL).toBuilder()
                .clearMembers();
        members.ifPresent(view::setMembers);
        return view.setPartial(true).build();
    }

    private static PeerView linked(int number) {
        return member(number, State.ALIVE, true);
    }

    private static PeerView member(int number, State state, boolean linked) {
        return new PeerView(
                identity(number),
                state,
                0,
                0,
                List.of(),
                linked,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty());
    }

    private static NodeIdentity identity(int number) {
        return new NodeIdentity(
                new NodeId("00000000-0000-4000-8000-00000000000" + number),
                "default",
                "node" + number,
                new Endpoint("10.0.0." + number, 5671),
                5672,
                2,
                "1",
                0);
    }
}
