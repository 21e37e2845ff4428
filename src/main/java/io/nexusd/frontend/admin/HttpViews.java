package io.nexusd.frontend.admin;

import static io.nexusd.security.Requirement.METRICS;
import static io.nexusd.security.Requirement.NONE;
import static io.vertx.core.http.HttpMethod.GET;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.HttpAnswer;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The paths of the admin port outside the console: probes, metrics, and views such as /varz. */
final class HttpViews {

    private final EventLoopWatchdog watchdog;
    private final Readiness readiness;
    private final Supplier<Access> access;
    private final Audit audit;
    private final Router<Function<ApiRequest, Future<HttpAnswer>>> routes = new Router<>();

    HttpViews(
            Vertx vertx,
            Operations operations,
            PrometheusMeterRegistry registry,
            EventLoopWatchdog watchdog,
            Readiness readiness,
            Supplier<Access> access,
            Audit audit) {

        this.watchdog = watchdog;
        this.readiness = readiness;
        this.access = access;
        this.audit = audit;
        List.of("/livez", "/healthz", "/health").forEach(path -> routes.add(GET, path, NONE, request -> live()));
        List.of("/readyz", "/ready").forEach(path -> routes.add(GET, path, NONE, request -> ready()));
        routes.add(GET, "/metrics", METRICS, request -> HttpAnswer.metrics(vertx, registry::scrape));
        for (Route<Operations.Page> view : operations.views()) {
            routes.add(GET, view.path(), view.requirement(), request -> {
                audit.administered(request.caller(), view.path());
                return view.handler().answer(request).map(json -> HttpAnswer.json(200, json));
            });
        }
    }

    /** Answers a GET request, whose query is decoded only if its view has parameters. The future does not fail. */
    Future<HttpAnswer> get(Caller caller, String path, Supplier<MultiMap> query) {
        var route = routes.find(GET, path);
        if (route.isEmpty()) {
            JsonObject body = new JsonObject().put("error", "unknown path").put("paths", new JsonArray(routes.paths()));
            return Future.succeededFuture(HttpAnswer.json(404, body));
        }
        Access now = access.get();
        Optional<Refusal> refusal = now.refusal(caller, route.get().requirement());
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            return Future.succeededFuture(refused(refusal.get()));
        }
        return Future.succeededFuture(new ApiRequest(caller, now, query, Buffer.buffer()))
                .compose(route.get().handler())
                .otherwise(e -> e instanceof GrpcStatusException refused
                        ? HttpAnswer.problem(Problem.of(refused).status(), refused.getMessage())
                        : HttpAnswer.problem(503, StatusTexts.NOT_READY));
    }

    /** The requirement of a path; none for an unknown one. */
    Requirement requirement(String path) {
        return routes.find(GET, path).map(Route::requirement).orElse(NONE);
    }

    static HttpAnswer refused(Refusal refusal) {
        return HttpAnswer.problem(refusal.httpStatus(), refusal.text());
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
        return Future.succeededFuture(HttpAnswer.readiness(readiness.reasons()));
    }
}
