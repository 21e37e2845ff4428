package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Surveys.Lost;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.codec.MessageSums;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.NodeHealth;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import io.nexusd.telemetry.Meters;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The verdicts on all nodes. */
public final class MeshHealth {
    private static final List<String> LEVELS =
            Stream.of(NodeVerdict.Level.values()).map(Meters::text).toList();

    private static final Comparator<NodeHealth> WORST_FIRST = Comparator.comparingInt(
                    (NodeHealth one) -> LEVELS.indexOf(one.getLevel()))
            .thenComparingLong(
                    one -> -(one.getFigures().getDropped() + one.getFigures().getGaps()))
            .thenComparing(one -> !one.getState().equals(NodeVerdict.SILENT))
            .thenComparingLong(one -> -one.getFigures().getSlowSubscriptions())
            // Short queues and the load change all the time; to sort by them would move every row of a healthy mesh.
            .thenComparingLong(one -> -(one.getFigures().getBacklog() + one.getInbound()) / NodeVerdict.LONG_QUEUE)
            .thenComparing(NodeHealth::getName)
            .thenComparing(NodeHealth::getInstanceUuid);

    private MeshHealth() {}

    /** The totals of all nodes, and the worst nodes up to a limit. */
    public static GetMeshHealthResponse of(Result survey, VisibleTopics visible, long limit) {
        List<NodeHealth> nodes = verdicts(survey, visible).sorted(WORST_FIRST).toList();
        GetMeshHealthResponse.Builder health = GetMeshHealthResponse.newBuilder()
                .setAtMs(survey.atMs())
                .setSelf(survey.members().self().id().value())
                .setTotalNodes(nodes.size())
                .addAllNodes(nodes.stream().limit(limit).toList())
                .setOmitted(Math.max(0, nodes.size() - limit));
        Map<String, Integer> versions = new TreeMap<>();
        LEVELS.forEach(level -> health.putLevels(level, 0));
        for (NodeHealth node : nodes) {
            health.putLevels(node.getLevel(), health.getLevelsOrThrow(node.getLevel()) + 1);
            versions.merge(node.getVersion(), 1, Integer::sum);
            MessageSums.add(health.getTotalsBuilder(), node.getFigures());
            if (node.getState().equals(NodeVerdict.SILENT)) {
                health.addSilentNodes(node.getName());
            }
        }
        Map<String, Peer> known = SurveyResults.identities(survey);
        survey.lost().stream()
                .map(Lost::node)
                .filter(node ->
                        !node.isSidecar() && !known.containsKey(node.id().value()))
                .map(NodeIdentity::name)
                .distinct()
                .sorted()
                .forEach(health::addDeadServers);
        return health.putAllVersions(versions).build();
    }

    /** Judges the members, those that have failed, and the nodes that have answered although this one does not know them yet. */
    private static Stream<NodeHealth> verdicts(Result survey, VisibleTopics visible) {
        Map<String, NodeSummary> summaries = SurveyResults.summaries(survey);
        Map<String, Peer> known = SurveyResults.identities(survey);
        Map<String, Long> inbound = new HashMap<>();
        summaries.values().stream()
                .flatMap(summary -> summary.getContactsList().stream())
                .forEach(contact -> inbound.merge(contact.getNode(), (long) contact.getQueued(), Long::sum));
        Set<String> withoutRules = summaries.entrySet().stream()
                .filter(one -> known.get(one.getKey()).getRole().equals("server"))
                .flatMap(one -> one.getValue().getWithoutRulesList().stream())
                .collect(Collectors.toSet());
        Stream<NodeHealth> lost = survey.lost().stream()
                .filter(one -> !known.containsKey(one.node().id().value()))
                .map(one -> new NodeVerdict(MemberViews.identity(one.node()), 0).lost(one.agoMs()));
        Stream<NodeHealth> present = known.keySet().stream().map(id -> {
            NodeVerdict verdict = new NodeVerdict(known.get(id), inbound.getOrDefault(id, 0L));
            if (withoutRules.contains(id)) {
                verdict.addMissingRules();
            }
            if (summaries.containsKey(id)) {
                return verdict.answered(summaries.get(id), visible);
            }
            return verdict.silent(survey.answer().getFailuresMap().getOrDefault(id, "it has no answer"));
        });
        return Stream.concat(present, lost);
    }
}
