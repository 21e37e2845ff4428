package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Surveys.Result;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The verdicts on all nodes, the worst first.
 *
 * @param atMs the end of the survey, milliseconds since the epoch
 */
public record MeshHealth(long atMs, NodeId self, List<NodeHealth> nodes) {
    public MeshHealth {
        nodes = List.copyOf(nodes);
    }

    /** Judges the members, those that have failed lately, and the nodes that have answered although this one does not know them yet. */
    public static MeshHealth of(Result survey, VisibleTopics visible) {
        Map<NodeId, NodeSummary> summaries = SurveyResults.summaries(survey);
        Map<NodeId, Long> inbound = new HashMap<>();
        summaries.values().stream()
                .flatMap(summary -> summary.contacts().stream())
                .forEach(contact -> inbound.merge(contact.node(), (long) contact.queued(), Long::sum));
        Map<NodeId, NodeIdentity> known = SurveyResults.identities(survey);
        Stream<NodeHealth> lost = survey.lost().stream()
                .filter(one -> !known.containsKey(one.node().id()))
                .map(one -> NodeHealth.lost(one.node(), one.agoMs()));
        Stream<NodeHealth> present = known.values().stream().map(node -> {
            NodeSummary summary = summaries.get(node.id());
            String failure = survey.answer().failures().get(node.id());
            long waiting = inbound.getOrDefault(node.id(), 0L);
            if (summary != null) {
                return NodeHealth.answered(summary, waiting, visible);
            }
            return failure == null ? NodeHealth.older(node, waiting) : NodeHealth.silent(node, failure, waiting);
        });
        List<NodeHealth> nodes =
                Stream.concat(present, lost).sorted(NodeHealth.WORST_FIRST).toList();
        return new MeshHealth(survey.atMs(), survey.members().self().id(), nodes);
    }

    /** The sum of a figure over the nodes that have answered. */
    public long sum(ToLongFunction<NodeSummary> figure) {
        return nodes.stream().mapToLong(node -> node.figure(figure)).sum();
    }

    /** The number of nodes by version, in alphabetical order. Nodes that state none have the empty one. */
    public Map<String, Long> versions() {
        Map<String, Long> versions = new TreeMap<>();
        nodes.stream()
                .map(NodeHealth::node)
                .map(NodeIdentity::version)
                .forEach(one -> versions.merge(one, 1L, Long::sum));
        return versions;
    }
}
