package io.nexusd.frontend.admin.console;

import static io.nexusd.frontend.admin.console.Shapes.putList;
import static io.nexusd.frontend.admin.console.Shapes.putNodes;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.frontend.admin.inspect.ConfigDifference;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MemberConfig;
import io.nexusd.frontend.admin.inspect.MeshReport;
import io.nexusd.frontend.admin.inspect.MeshView;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.note.JobNote.Figures;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The requests of the API that ask other nodes. Requests within a few seconds share an answer, of which each caller gets what it may see. */
final class MeshQueries {
    private record Mesh(MeshReport report, long atMs) {}

    private final CachedAnswer<Mesh> mesh;
    private final CachedAnswer<JsonObject> differences;
    private final CachedAnswer<GroupTotals> groups;

    private final Inspector inspector;

    MeshQueries(Inspector inspector) {
        this.inspector = inspector;
        groups = new CachedAnswer<>(inspector::groups);
        mesh = new CachedAnswer<>(
                () -> inspector.mesh().map(views -> new Mesh(MeshReport.of(views), System.currentTimeMillis())));
        differences = new CachedAnswer<>(
                () -> inspector.configurations().map(all -> differences(all, System.currentTimeMillis())));
    }

    Future<JsonObject> mesh(ApiRequest request) {
        boolean withViews = request.flag("views", true);
        return mesh.get().map(found -> mesh(found.report(), found.atMs(), withViews));
    }

    Future<JsonObject> health(ApiRequest request) {
        int limit = request.number("limit", 0, Shapes.MAX_NODES, Shapes.MAX_NODES);
        return inspector.seenBy(request.visible()).health().map(health -> HealthShape.of(health, limit));
    }

    Future<JsonObject> differences(ApiRequest request) {
        return differences.get();
    }

    Future<JsonObject> groups(ApiRequest request) {
        return groups.get().map(request.visible()::ofGroups).map(totals -> {
            // If the list is cut, it keeps the groups that need attention.
            List<Figures> sorted = totals.groups().stream()
                    .sorted(Comparator.comparingLong((Figures group) -> group.backlog() + group.failed())
                            .thenComparingInt(Figures::workers)
                            .reversed())
                    .toList();
            return putList(
                            new JsonObject(),
                            "groups",
                            sorted,
                            group -> group(group).put("warnings", new JsonArray(totals.warnings(group))))
                    .put("silent_nodes", new JsonArray(totals.silent()));
        });
    }

    private static JsonObject group(Figures figures) {
        SharedFilter shared = SharedFilter.of(figures.group()).orElseThrow();
        return new JsonObject()
                .put("group", shared.group())
                .put("filter", shared.filter())
                .put("backlog", figures.backlog())
                .put("waiting", figures.waiting())
                .put("delayed", figures.delayed())
                .put("failed", figures.failed())
                .put("done", figures.done())
                .put("paused_ms", figures.pausedMs())
                .put("oldest_age_ms", figures.oldestAgeMs())
                .put("running", figures.running())
                .put("redelivered", figures.redelivered())
                .put("dead_letters", figures.deadLetters())
                .put("workers", figures.workers())
                .put("bytes", figures.bytes())
                .put("single_copy", figures.singleCopy())
                .put("declared", figures.isDeclared());
    }

    private static JsonObject mesh(MeshReport report, long atMs, boolean withViews) {
        Map<NodeId, String> failures = new HashMap<>();
        report.views().stream()
                .filter(view -> !view.problem().isEmpty())
                .forEach(view -> failures.put(view.node().id(), view.problem()));
        JsonObject json = new JsonObject()
                .put("at_ms", atMs)
                .put("self", report.views().get(0).node().id().value())
                .put("whole", report.problems().isEmpty())
                .put("sparse", report.isSparse());
        putNodes(json, "nodes", report.nodes(), Shapes.MAX_NODES, node -> {
            String failure = failures.getOrDefault(node.id(), "");
            return Shapes.putText(Shapes.identity(node), "problem", failure);
        });
        if (withViews) {
            List<MeshView> answered = report.views().stream()
                    .filter(view -> view.problem().isEmpty())
                    .toList();
            putNodes(json, "views", answered, Shapes.MAX_NODES, view -> view(view, atMs));
        }
        return putList(json, "problems", report.problems(), MeshQueries::problem);
    }

    private static JsonObject view(MeshView view, long atMs) {
        JsonObject json = new JsonObject().put("id", view.node().id().value());
        JsonRenderer.putExtent(json, view);
        return putNodes(json, "peers", view.peers(), Shapes.MAX_NODES, peer -> Shapes.link(peer, atMs));
    }

    private static JsonObject problem(MeshReport.Problem problem) {
        JsonObject json = new JsonObject()
                .put("kind", problem.kind().name().toLowerCase(Locale.ROOT))
                .put("from", problem.from().value());
        problem.to().ifPresent(to -> json.put("to", to.value()));
        return json.put("text", problem.text());
    }

    static JsonObject differences(List<MemberConfig> members, long nowMs) {
        JsonObject json = new JsonObject().put("at_ms", nowMs);
        putNodes(
                json,
                "nodes",
                members.stream().filter(one -> one.problem().isEmpty()).toList(),
                Shapes.MAX_NODES,
                MemberConfig::node);
        putList(
                json,
                "uncompared",
                members.stream().filter(one -> !one.problem().isEmpty()).toList(),
                one -> new JsonObject().put("name", one.node()).put("problem", one.problem()));
        return putList(json, "differences", ConfigDifference.between(members), MeshQueries::difference);
    }

    private static JsonObject difference(ConfigDifference difference) {
        return putList(new JsonObject().put("key", difference.key()), "variants", difference.variants(), variant -> {
            JsonObject json = new JsonObject()
                    .put("hidden", variant.value().hidden())
                    .put("nodes", new JsonArray(variant.nodes()));
            return variant.value().hidden()
                    ? json
                    : json.put("value", variant.value().value());
        });
    }
}
