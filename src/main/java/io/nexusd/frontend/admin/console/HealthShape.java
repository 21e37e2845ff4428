package io.nexusd.frontend.admin.console;

import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.NodeHealth;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.model.NodeSummary;
import io.nexusd.telemetry.Meters;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The health of the mesh as JSON. */
final class HealthShape {
    private static final Map<String, ToLongFunction<NodeSummary>> FIGURES = figures();

    private HealthShape() {}

    private static Map<String, ToLongFunction<NodeSummary>> figures() {
        Map<String, ToLongFunction<NodeSummary>> figures = new LinkedHashMap<>();
        figures.put("dropped", own -> own.losses().dropped());
        figures.put("gaps", own -> own.losses().gaps());
        figures.put("dropped_since_start", own -> own.losses().droppedSinceStart());
        figures.put("backlog", own -> own.backlog().total());
        figures.put("subscriptions", own -> own.subscribers().total());
        figures.put("slow_subscriptions", own -> own.subscribers().slow());
        figures.put("cpu_percent", own -> own.usage().cpuPercent());
        figures.put("heap_used_bytes", own -> own.usage().heapUsedBytes());
        figures.put("heap_max_bytes", own -> own.usage().heapMaxBytes());
        figures.put("resident_bytes", own -> own.usage().residentBytes());
        figures.put("app_connections", own -> own.usage().appConnections());
        figures.put("mesh_connections", own -> own.usage().meshConnections());
        return figures;
    }

    /**
     * Renders the totals of all nodes, and the worst nodes.
     *
     * @param limit the most nodes that are listed
     */
    static JsonObject of(MeshHealth health, int limit) {
        JsonObject totals = new JsonObject();
        FIGURES.forEach((name, figure) -> totals.put(name, health.sum(figure)));
        JsonObject levels = new JsonObject();
        for (NodeHealth.Level level : NodeHealth.Level.values()) {
            levels.put(
                    Meters.text(level),
                    health.nodes().stream().filter(one -> one.level() == level).count());
        }
        JsonObject json = new JsonObject()
                .put("at_ms", health.atMs())
                .put("self", health.self().value())
                .put("total_nodes", health.nodes().size())
                .put("levels", levels)
                .put("versions", JsonRenderer.counts(health.versions()))
                .put("totals", totals);
        List<NodeHealth> silent = health.nodes().stream()
                .filter(one -> one.state() == NodeHealth.State.SILENT)
                .toList();
        Shapes.putNodes(
                json,
                "silent_nodes",
                silent,
                Shapes.MAX_NODES,
                one -> one.node().name());
        return Shapes.putNodes(json, "nodes", health.nodes(), limit, HealthShape::node);
    }

    private static JsonObject node(NodeHealth one) {
        JsonObject json = Shapes.identity(one.node())
                .put("state", Meters.text(one.state()))
                .put("level", Meters.text(one.level()))
                .put("findings", new JsonArray(one.findings()))
                .put("inbound", one.inbound());
        one.summary().ifPresent(summary -> {
            JsonObject figures = new JsonObject();
            FIGURES.forEach((name, figure) -> figures.put(name, figure.applyAsLong(summary)));
            json.put("figures", figures);
        });
        return json;
    }
}
