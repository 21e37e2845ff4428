package io.nexusd.cli.render;

import io.nexusd.proto.admin.NodeFigures;
import io.nexusd.proto.admin.NodeHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The health of the mesh: totals of all nodes, and the details of the worst ones.
 *
 * @param nodes the worst first
 * @param limit the most nodes that are listed
 */
public record HealthReport(List<NodeHealth> nodes, int limit) {
    public Fields totals() {
        Map<String, Integer> versions = new TreeMap<>();
        nodes.forEach(
                node -> versions.merge(node.getVersion().isEmpty() ? "unknown" : node.getVersion(), 1, Integer::sum));
        long needAttention = nodes.stream()
                .filter(node -> node.getLevel().equals("bad") || node.getLevel().equals("watch"))
                .count();
        return new Fields()
                .add("nodes", nodes.size() + ", " + needAttention + " to look at")
                .add("no_answer", silent())
                .add(
                        "versions",
                        versions.entrySet().stream()
                                .map(one -> one.getKey() + " on " + one.getValue())
                                .collect(Collectors.joining(", ")))
                .add(
                        "lost_in_5_min",
                        Text.count(sum(NodeFigures::getDropped), "message") + ", "
                                + Text.count(sum(NodeFigures::getGaps), "gap"))
                .add("backlog", Text.count(sum(NodeFigures::getBacklog), "message"))
                .add(
                        "slow",
                        sum(NodeFigures::getSlowSubscriptions) + " of "
                                + Text.count(sum(NodeFigures::getSubscriptions), "subscription"));
    }

    private String silent() {
        List<String> names = nodes.stream()
                .filter(node -> node.getState().equals("silent"))
                .map(HealthReport::label)
                .toList();
        return names.stream().limit(limit).collect(Collectors.joining(", "))
                + (names.size() > limit ? " and " + (names.size() - limit) + " more" : "");
    }

    private long sum(ToLongFunction<NodeFigures> figure) {
        return nodes.stream().map(NodeHealth::getFigures).mapToLong(figure).sum();
    }

    public int notListed() {
        return nodes.size() - listed().size();
    }

    public List<NodeHealth> listed() {
        return nodes.subList(0, Math.min(limit, nodes.size()));
    }

    /** The main figures, for a terminal. */
    public Table table() {
        Table table = new Table(
                "name", "level", "dropped", "gaps", "backlog", "slow", "cpu", "memory", "apps", "mesh", "version");
        for (NodeHealth node : listed()) {
            table.row(
                    label(node),
                    level(node.getLevel()),
                    figure(node, NodeFigures::getDropped),
                    figure(node, NodeFigures::getGaps),
                    figure(node, NodeFigures::getBacklog),
                    figure(node, NodeFigures::getSlowSubscriptions),
                    figure(node, own -> Cell.of(own.getCpuPercent(), own.getCpuPercent() + "%")),
                    figure(
                            node,
                            own -> Cell.bytes(
                                    own.getResidentBytes() > 0 ? own.getResidentBytes() : own.getHeapUsedBytes())),
                    figure(node, NodeFigures::getAppConnections),
                    figure(node, NodeFigures::getMeshConnections),
                    node.getVersion());
        }
        return table;
    }

    /** An empty line and a line for each finding about the mesh or a listed node; nothing without findings. */
    public List<String> findings(List<String> aboutTheMesh) {
        List<String> lines = new ArrayList<>();
        aboutTheMesh.forEach(one -> lines.add(Text.safe("! " + one)));
        listed().forEach(node ->
                node.getFindingsList().forEach(one -> lines.add(Text.safe("! " + label(node) + ": " + one))));
        if (!lines.isEmpty()) {
            lines.add(0, "");
        }
        return lines;
    }

    private static Cell figure(NodeHealth node, Function<NodeFigures, Object> figure) {
        return Cell.of(node.hasFigures() ? figure.apply(node.getFigures()) : null);
    }

    private static Cell level(String level) {
        AnsiStyle style =
                switch (level) {
                    case "good" -> AnsiStyle.GOOD;
                    case "watch" -> AnsiStyle.WARNING;
                    case "bad" -> AnsiStyle.BAD;
                    default -> AnsiStyle.PLAIN;
                };
        return new Cell(level, Text.of(level), style);
    }

    private static String label(NodeHealth node) {
        return node.getName().isEmpty() ? node.getEndpoint() : node.getName();
    }
}
