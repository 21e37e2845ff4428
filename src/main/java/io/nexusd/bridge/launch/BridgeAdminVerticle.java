package io.nexusd.bridge.launch;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bridge.Bridge;
import io.nexusd.bridge.config.BridgeConfig;
import io.nexusd.bridge.model.BridgeSettings.Admin;
import io.nexusd.bridge.route.Ledger.Balance;
import io.nexusd.bridge.route.RouteStatus;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.model.Version;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.http.DnsRebinding;
import io.nexusd.transport.listen.RebindableListener;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The HTTP server of the bridge: probes, metrics, the ledger and the configuration. */
final class BridgeAdminVerticle extends VerticleBase {
    private static final String JSON = "application/json";
    /** What only programs on this host can read by default, and no page in its browsers. */
    private static final Set<String> VIEWS = Set.of("/varz", "/configz");

    private final Bus bus;
    private final Bridge bridge;
    private final Supplier<BridgeConfig> config;
    private final PrometheusMeterRegistry registry;
    private final BridgeMeters meters;
    private RebindableListener listener;
    private volatile boolean draining;

    BridgeAdminVerticle(Bus bus, Bridge bridge, Supplier<BridgeConfig> config, PrometheusMeterRegistry registry) {
        this.bus = bus;
        this.bridge = bridge;
        this.config = config;
        this.registry = registry;
        meters = new BridgeMeters(registry, bridge);
    }

    @Override
    public Future<?> start() {
        listener = new RebindableListener(vertx, bus, ListenerRole.ADMIN, this::onRequest);
        Admin settings = config.get().settings().admin();
        return settings.port() == 0 ? Future.succeededFuture() : listener.open(settings.bind(), settings.port());
    }

    @Override
    public Future<?> stop() {
        return listener.close();
    }

    /** Moves the server. Called on any event loop. */
    void apply(Admin settings) {
        context.runOnContext(now -> {
            if (settings.port() == 0) {
                listener.turnOff();
            } else {
                listener.move(settings.bind(), settings.port());
            }
        });
    }

    void draining() {
        draining = true;
    }

    private void onRequest(HttpServerRequest request) {
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            send(
                    request,
                    405,
                    JSON,
                    new JsonObject()
                            .put("error", "the admin port serves GET only")
                            .encode());
            return;
        }
        if (VIEWS.contains(request.path())
                && DnsRebinding.isPossible(request)
                && config.get().settings().admin().hostNames().stream()
                        .noneMatch(request.authority().host()::equalsIgnoreCase)) {
            send(
                    request,
                    421,
                    JSON,
                    new JsonObject()
                            .put(
                                    "error",
                                    "the host may be the name of a foreign web site; use localhost or an IP address, or add the host to admin.host-names")
                            .encode());
            return;
        }
        switch (request.path()) {
            case "/livez", "/healthz" -> send(request, 200, JSON, "{\"status\":\"ok\"}");
            case "/readyz" -> ready(request);
            case "/metrics" -> metrics(request);
            case "/varz" -> send(request, 200, JSON, variables().encode());
            case "/configz" -> send(request, 200, JSON, configuration().encode());
            default -> send(request, 404, JSON, "{\"error\":\"unknown path\"}");
        }
    }

    private void ready(HttpServerRequest request) {
        List<String> reasons = new ArrayList<>();
        if (draining) {
            reasons.add("draining");
        }
        routes().stream()
                .filter(route -> route.phase() != Phase.RUNNING)
                .forEach(route -> reasons.add("route " + route.settings().name() + " " + Meters.text(route.phase())
                        + ": " + route.problem()));
        JsonObject answer = new JsonObject().put("ready", reasons.isEmpty()).put("reasons", new JsonArray(reasons));
        send(request, reasons.isEmpty() ? 200 : 503, JSON, answer.encode());
    }

    private List<RouteStatus> routes() {
        return bridge.routes(config.get().settings());
    }

    private void metrics(HttpServerRequest request) {
        vertx.executeBlocking(() -> {
                    meters.refresh();
                    return registry.scrape();
                })
                .onSuccess(text -> send(request, 200, "text/plain; version=0.0.4; charset=utf-8", text))
                .onFailure(e -> send(
                        request,
                        500,
                        JSON,
                        new JsonObject().put("error", e.getMessage()).encode()));
    }

    private JsonObject variables() {
        JsonObject routes = new JsonObject();
        routes().forEach(route -> routes.put(route.settings().name(), view(route)));
        return new JsonObject()
                .put("version", Version.current())
                .put("bridge", config.get().settings().bridge().name())
                .put("cluster", config.get().settings().bridge().cluster())
                .put("routes", routes);
    }

    private static JsonObject view(RouteStatus route) {
        Balance ledger = route.ledger();
        return new JsonObject()
                .put("direction", Meters.text(route.settings().direction()))
                .put("engine", route.settings().engine())
                .put("phase", Meters.text(route.phase()))
                .put("problem", route.problem())
                .put(
                        "ledger",
                        new JsonObject()
                                .put("matched", ledger.matched())
                                .put("confirmed", ledger.confirmed())
                                .put("dead_lettered", ledger.deadLettered())
                                .put("skipped", byReason(ledger.skipped()))
                                .put("dropped", byReason(ledger.dropped()))
                                .put("in_flight", ledger.inFlight())
                                .put("unaccounted", ledger.unaccounted()))
                .put("repeated", ledger.repeated())
                .put("gaps", ledger.gaps());
    }

    private static JsonObject byReason(Map<? extends Enum<?>, Long> counts) {
        JsonObject reasons = new JsonObject();
        counts.forEach((reason, count) -> reasons.put(Meters.text(reason), count));
        return reasons;
    }

    private JsonObject configuration() {
        BridgeConfig current = config.get();
        JsonArray entries = new JsonArray();
        current.entries()
                .forEach(entry -> entries.add(new JsonObject()
                        .put("key", entry.key())
                        .put("value", entry.value())
                        .put("source", entry.source())));
        return new JsonObject()
                .put("file", current.file().orElse(""))
                .put("digest", current.digest())
                .put("values", entries);
    }

    private static void send(HttpServerRequest request, int status, String type, String body) {
        request.response().setStatusCode(status).putHeader("content-type", type);
        RequestHead.respond(request, type.equals(JSON) ? body + "\n" : body);
    }
}
