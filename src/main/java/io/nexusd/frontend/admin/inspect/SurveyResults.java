package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Configuration.Shared;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.NodeSummary.Contact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Turns the results of surveys into the parts of the read model that a small mesh gets by asking each member. */
final class SurveyResults {
    private SurveyResults() {}

    static Map<NodeId, NodeSummary> summaries(Result survey) {
        Map<NodeId, NodeSummary> summaries = new HashMap<>();
        survey.answer()
                .reports()
                .forEach(report -> report.summary().ifPresent(own -> summaries.put(report.node(), own)));
        return summaries;
    }

    /** This node, its members, and the other nodes that have sent a summary, in this order. */
    static Map<NodeId, NodeIdentity> identities(Result survey) {
        Map<NodeId, NodeIdentity> known = new LinkedHashMap<>();
        known.put(survey.members().self().id(), survey.members().self());
        survey.members().peers().forEach(member -> known.put(member.peer().id(), member.peer()));
        summaries(survey).forEach((id, summary) -> known.putIfAbsent(id, summary.self()));
        return known;
    }

    /** The whole table of this node, which is the first, and the neighbours of every other node. */
    static List<MeshView> views(Result survey, VisibleTopics visible) {
        Map<NodeId, NodeSummary> summaries = summaries(survey);
        Map<NodeId, NodeIdentity> known = identities(survey);
        Peers own = survey.members();
        List<MeshView> views = new ArrayList<>();
        views.add(MeshView.of(new Peers(own.self(), visible.ofMembers(own.peers()))));
        known.values().stream().skip(1).forEach(node -> {
            NodeSummary summary = summaries.get(node.id());
            String failure = survey.answer().failures().get(node.id());
            if (summary != null) {
                List<PeerView> listed = summary.contacts().stream()
                        .filter(contact -> contact.neighbour() && known.containsKey(contact.node()))
                        .map(contact -> view(contact, known.get(contact.node()), survey.atMs()))
                        .toList();
                views.add(MeshView.partial(node, listed, OptionalInt.of(summary.members())));
            } else if (failure != null) {
                views.add(MeshView.failed(node, failure));
            } else {
                views.add(MeshView.partial(node, List.of(), OptionalInt.empty()));
            }
        });
        return views;
    }

    private static PeerView view(Contact contact, NodeIdentity node, long atMs) {
        return new PeerView(
                node,
                contact.suspected() ? State.SUSPECTED : State.ALIVE,
                atMs - contact.silentMs(),
                0,
                List.of(),
                contact.linked(),
                contact.encrypted(),
                Optional.empty(),
                contact.roundTripUs(),
                contact.clockAheadMs(),
                contact.neighbour());
    }

    /** The configuration of each node that has answered, and the problem of each that should have. Older members are missing. */
    static Map<NodeId, MemberConfig> configurations(Result survey) {
        Map<NodeId, Shared> reported = new HashMap<>();
        survey.answer().reports().forEach(report -> report.config().ifPresent(own -> reported.put(report.node(), own)));
        Map<NodeId, MemberConfig> configs = new HashMap<>();
        identities(survey).forEach((id, node) -> {
            String failure = survey.answer().failures().get(id);
            if (reported.containsKey(id)) {
                configs.put(
                        id, new MemberConfig(node.name(), "", reported.get(id).values()));
            } else if (failure != null) {
                configs.put(id, new MemberConfig(node.name(), failure, List.of()));
            }
        });
        return configs;
    }

    static GroupTotals groups(Result survey) {
        return new GroupTotals(
                survey.answer().groups(),
                identities(survey).values().stream()
                        .filter(node -> survey.answer().failures().containsKey(node.id()))
                        .map(NodeIdentity::name)
                        .sorted()
                        .toList());
    }
}
