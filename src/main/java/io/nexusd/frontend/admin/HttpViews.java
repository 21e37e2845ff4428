package io.nexusd.frontend.admin;

import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.METRICS;
import static io.nexusd.security.Requirement.NONE;
import static io.nexusd.security.Requirement.VIEW;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.frontend.admin.inspect.InspectionException;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.model.MonotonicClock;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The table of the paths that the admin port serves. Each view renders an answer of the {@link Inspector}, or the state of a probe. */
final class HttpViews {
    /**
     * A GET request.
     *
     * @param mayAdminister whether the caller may see ids, with which subscriptions can be ended
     * @param parameters decoded only where a view has any
     */
    private record Request(boolean mayAdminister, Supplier<MultiMap> parameters) {}

    /** The answer to a request. */
    @FunctionalInterface
    private interface View {
        Future<HttpAnswer> get(Inspector inspector, Request request);
    }

    private record Route(Requirement requirement, View view) {}

    private final Vertx vertx;
    private final Inspector inspector;
    private final PrometheusMeterRegistry registry;
    private final EventLoopWatchdog watchdog;
    private final Readiness readiness;
    private final Supplier<Access> access;
    private final Audit audit;
    private final Map<String, Route> routes = new LinkedHashMap<>();

    HttpViews(
            Vertx vertx,
            Inspector inspector,
            PrometheusMeterRegistry registry,
            EventLoopWatchdog watchdog,
            Readiness readiness,
            Supplier<Access> access,
            Audit audit) {
        this.vertx = vertx;
        this.inspector = inspector;
        this.registry = registry;
        this.watchdog = watchdog;
        this.readiness = readiness;
        this.access = access;
        this.audit = audit;
        List.of("/livez", "/healthz", "/health").forEach(path -> add(path, NONE, (model, request) -> live()));
        List.of("/readyz", "/ready").forEach(path -> add(path, NONE, (model, request) -> ready()));
        add("/metrics", METRICS, (model, request) -> metrics());
        add(
                "/varz",
                VIEW,
                (model, request) -> render(model.node(), node -> views().node(node, model.ledger(), model.delivery())));
        add("/peerz", VIEW, (model, request) -> render(model.peers(), views()::peers));
        add(
                "/subz",
                VIEW,
                (model, request) ->
                        render(model.subscriptions(), all -> views().subscriptions(all, request.mayAdminister())));
        add("/configz", VIEW, (model, request) -> render(model.configuration(), views()::configuration));
        add("/meshz", INSPECT, (model, request) -> render(model.mesh(), views()::mesh));
        add("/explainz", INSPECT, this::explain);
        add(
                "/trafficz",
                INSPECT,
                (model, request) ->
                        render(model.traffic(), traffic -> views().traffic(traffic, MonotonicClock.nowMs())));
    }

    private void add(String path, Requirement requirement, View view) {
        routes.put(path, new Route(requirement, view));
    }

    /**
     * Answers a GET request. The future does not fail.
     *
     * @param parameters decodes the query; throws IllegalArgumentException if it is invalid
     */
    Future<HttpAnswer> get(Caller caller, String path, Supplier<MultiMap> parameters) {
        Route route = routes.get(path);
        if (route == null) {
            return Future.succeededFuture(HttpAnswer.json(
                    404,
                    new JsonObject()
                            .put("error", "unknown path")
                            .put("paths", new JsonArray(List.copyOf(routes.keySet())))));
        }
        Access now = access.get();
        Optional<Refusal> refusal = now.refusal(caller, route.requirement());
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            return Future.succeededFuture(refused(refusal.get()));
        }
        if (route.requirement() == VIEW || route.requirement() == INSPECT) {
            audit.administered(caller, path);
        }
        return route.view()
                .get(
                        AdminService.seenBy(inspector, now, caller),
                        new Request(now.refusal(caller, INSPECT).isEmpty(), parameters))
                .otherwise(HttpViews::problem);
    }

    /** The requirement of a path; none for an unknown one. */
    Requirement requirement(String path) {
        Route route = routes.get(path);
        return route == null ? NONE : route.requirement();
    }

    static HttpAnswer refused(Refusal refusal) {
        return HttpAnswer.problem(refusal.httpStatus(), refusal.text());
    }

    private static HttpAnswer problem(Throwable e) {
        if (e instanceof InspectionException refusal) {
            return switch (refusal.reason()) {
                case INVALID -> HttpAnswer.problem(400, refusal.getMessage());
                case NOT_FOUND -> HttpAnswer.problem(404, refusal.getMessage());
                case EXHAUSTED, UNAVAILABLE -> HttpAnswer.problem(503, refusal.getMessage());
                case DENIED -> HttpAnswer.problem(403, refusal.getMessage());
            };
        }
        return HttpAnswer.problem(503, StatusTexts.NOT_READY);
    }

    private static JsonViews views() {
        return new JsonViews(System.currentTimeMillis());
    }

    private static <T> Future<HttpAnswer> render(Future<T> answer, Function<T, JsonObject> renderer) {
        return answer.map(model -> HttpAnswer.json(200, renderer.apply(model)));
    }

    private Future<HttpAnswer> explain(Inspector model, Request request) {
        String topic;
        try {
            topic = request.parameters().get().get("topic");
        } catch (IllegalArgumentException e) {
            return Future.succeededFuture(HttpAnswer.problem(400, "the query has an invalid percent-encoding"));
        }
        return topic == null
                ? Future.succeededFuture(HttpAnswer.problem(
                        400, "the parameter topic is missing, as in /explainz?topic=sensors/kitchen"))
                : render(model.receivers(topic), views()::receivers);
    }

    /** The state of the event loops alone: a restart would repair neither peers nor names nor the configuration. */
    private Future<HttpAnswer> live() {
        List<String> stuck = watchdog.stuck();
        return Future.succeededFuture(HttpAnswer.json(
                stuck.isEmpty() ? 200 : 503,
                new JsonObject()
                        .put("status", stuck.isEmpty() ? "ok" : "stuck")
                        .put("stuck", new JsonArray(stuck))
                        .put("event_loops", new JsonArray(watchdog.loops()))));
    }

    private Future<HttpAnswer> ready() {
        return Future.succeededFuture(HttpAnswer.json(
                readiness.isReady() ? 200 : 503,
                new JsonObject().put("ready", readiness.isReady()).put("reasons", new JsonArray(readiness.reasons()))));
    }

    private Future<HttpAnswer> metrics() {
        // A scrape reads every meter, which takes milliseconds.
        return vertx.executeBlocking(registry::scrape)
                .map(text -> new HttpAnswer(200, "text/plain; version=0.0.4; charset=utf-8", text))
                .otherwise(e -> HttpAnswer.problem(500, String.valueOf(e.getMessage())));
    }
}
