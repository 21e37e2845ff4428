package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.View;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Contact;
import io.nexusd.proto.survey.SurveyWire.Identity;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import io.nexusd.proto.survey.SurveyWire.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the results of surveys into the views that a small mesh gets by asking each member. */
public final class SurveyResults {
    private SurveyResults() {}

    /** By instance UUID. */
    static Map<String, NodeSummary> summaries(Result survey) {
        Map<String, NodeSummary> summaries = new HashMap<>();
        survey.answer().getReportsList().stream()
                .filter(Report::hasSummary)
                .forEach(report -> summaries.put(report.getNode(), report.getSummary()));
        return summaries;
    }

    /** This node, its members, and the other nodes that have sent a summary, in this order. */
    static Map<String, Peer> identities(Result survey) {
        Map<String, Peer> known = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(survey.members().self()),
                        survey.members().peers().stream().map(PeerView::peer))
                .forEach(node -> known.put(node.id().value(), MemberViews.identity(node)));
        summaries(survey)
                .forEach((id, summary) -> known.computeIfAbsent(id, unknown -> identity(id, summary.getSelf())));
        return known;
    }

    private static Peer identity(String id, Identity stated) {
        return Peer.newBuilder()
                .setInstanceUuid(id)
                .setName(stated.getName())
                .setEndpoint(Endpoint.advertised(stated.getRpcHost(), stated.getRpcPort())
                        .toString())
                .setClusterId(stated.getClusterId())
                .setVersion(stated.getVersion())
                .setProtocolVersion(stated.getProtocolVersion())
                .setAppPort(stated.getAppPort())
                .setStartedAtMs(stated.getStartedAtMs())
                .build();
    }

    /** The whole table of this node, which is the first, and the neighbours of every other node. */
    public static List<View> views(Result survey, VisibleTopics visible) {
        Map<String, NodeSummary> summaries = summaries(survey);
        Map<String, Peer> known = identities(survey);
        List<View> views = new ArrayList<>(List.of(MemberViews.table(survey.members(), visible)));
        known.values().stream().skip(1).forEach(node -> {
            NodeSummary summary = summaries.get(node.getInstanceUuid());
            String problem = survey.answer().getFailuresOrDefault(node.getInstanceUuid(), "");
            View.Builder view = MemberViews.of(node).setProblem(problem).setPartial(problem.isEmpty());
            if (summary != null) {
                view.setMembers(summary.getMembers());
                summary.getContactsList().stream()
                        .filter(contact -> contact.getNeighbour() && known.containsKey(contact.getNode()))
                        .forEach(contact -> view.addPeers(peer(contact, known.get(contact.getNode()), survey.atMs())));
            }
            views.add(view.build());
        });
        return views;
    }

    private static Peer.Builder peer(Contact contact, Peer identity, long atMs) {
        Peer.Builder peer = identity.toBuilder()
                .setState(contact.getSuspected() ? MemberViews.SUSPECTED : MemberViews.ALIVE)
                .setLinked(contact.getLinked())
                .setLastSeenMs(atMs - contact.getSilentMs())
                .setSilentDurationMs(contact.getSilentMs());
        if (contact.hasEncrypted()) {
            peer.setTls(contact.getEncrypted());
        }
        if (contact.hasRoundTripUs()) {
            peer.setRoundTripUs(contact.getRoundTripUs());
        }
        return contact.hasClockAheadMs() ? peer.setClockAheadMs(contact.getClockAheadMs()) : peer;
    }

    public static GroupTotals groups(Result survey) {
        return new GroupTotals(survey.answer().getGroupsList(), names(survey, survey.answer()::containsFailures));
    }

    /** The names of the nodes without a report, older ones included. */
    public static List<String> unanswered(Result survey) {
        Set<String> answered = answered(survey.answer());
        return names(survey, id -> !answered.contains(id));
    }

    /** The instance UUIDs of the nodes with a report. */
    public static Set<String> answered(Answer answer) {
        return answer.getReportsList().stream().map(Report::getNode).collect(Collectors.toSet());
    }

    private static List<String> names(Result survey, Predicate<String> isChosen) {
        return identities(survey).values().stream()
                .filter(node -> isChosen.test(node.getInstanceUuid()))
                .map(Peer::getName)
                .sorted()
                .toList();
    }
}
