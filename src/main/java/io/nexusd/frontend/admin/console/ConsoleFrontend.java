package io.nexusd.frontend.admin.console;

import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.NONE;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.frontend.admin.console.ApiRoutes.Route;
import io.nexusd.frontend.admin.inspect.Durables;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.frontend.admin.inspect.MqttSessions;
import io.nexusd.frontend.admin.operation.JobCalls;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.Access;
import io.nexusd.security.Action;
import io.nexusd.security.Audit;
import io.nexusd.security.Refusal;
import io.nexusd.security.SecuritySettings;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.listen.Callers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP side of the web console and its API: protects them from pages of other sites, establishes the caller, and calls the method. In:
 * requests of the admin port. Runs on its event loop.
 */
public final class ConsoleFrontend {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleFrontend.class);
    private static final String JSON = "application/json";
    private static final Refusal REQUIRES_TLS = new Refusal(
            Refusal.Kind.DENIED,
            "this path requires TLS; use https (admin.tls.mode)",
            Action.ADMIN.text(),
            "",
            "admin.tls.mode");
    private static final Map<String, String> SECURITY_HEADERS = Map.of(
            "content-security-policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self';"
                    + " connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'",
            "x-content-type-options",
            "nosniff",
            "x-frame-options",
            "DENY",
            "referrer-policy",
            "no-referrer",
            "cross-origin-opener-policy",
            "same-origin",
            "cross-origin-resource-policy",
            "same-origin");

    private final Supplier<Settings> settings;
    private final Supplier<SecuritySettings> security;
    private final Audit audit;
    private final ConsoleFiles files;
    private final OpenStreams streams;
    private final RequestBodies bodies = new RequestBodies();
    private final ApiRoutes routes;

    /**
     * Creates the console of one node.
     *
     * @param inspector the read model, which shows everything
     * @param settings the settings in force
     * @param security the access rules in force
     */
    public ConsoleFrontend(
            Vertx vertx,
            Bus bus,
            Inspector inspector,
            Supplier<Settings> settings,
            Supplier<SecuritySettings> security,
            Audit audit) {
        this.settings = settings;
        this.security = security;
        this.audit = audit;
        Supplier<Access> access = () -> security.get().access();
        files = new ConsoleFiles(vertx, "console");
        streams = new OpenStreams(vertx, access, audit);
        NodeQueries node = new NodeQueries(inspector);
        MeshQueries mesh = new MeshQueries(inspector);
        MessagePublisher publisher = new MessagePublisher(bus, settings, audit);
        LiveStreams live = new LiveStreams(vertx, new LiveSampler(inspector), access);
        MessageStreams messages = new MessageStreams(vertx, new MessageWatch(bus, Tap.Frontend.CONSOLE));
        MqttQueries mqtt = new MqttQueries(new MqttSessions(bus, audit));
        DurableQueries durables = new DurableQueries(new Durables(bus, audit));
        routes = new ApiRoutes()
                        .answer("GET", "/caller", NONE, CallerQuery::answer)
                        .answer("GET", "/node", INSPECT, node::node)
                        .answer("GET", "/mesh", INSPECT, mesh::mesh)
                        .answer("GET", "/health", INSPECT, mesh::health)
                        .answer("GET", "/topics", INSPECT, node::topics)
                        .answer("GET", "/retained", INSPECT, node::retained)
                        .answer("DELETE", "/retained", INSPECT, publisher::clearRetained)
                        .answer("GET", "/clients", INSPECT, node::clients)
                        .answer("GET", "/groups", INSPECT, mesh::groups)
                        .answer("GET", "/mqtt", INSPECT, mqtt::list)
                        .answer("DELETE", "/mqtt", INSPECT, mqtt::end)
                        .answer("GET", "/durables", INSPECT, durables::list)
                        .answer("DELETE", "/durables", INSPECT, durables::delete)
                        .answer("GET", "/explain", INSPECT, node::explain)
                        .answer("GET", "/ledger", INSPECT, node::ledger)
                        .answer("GET", "/config", INSPECT, node::configuration)
                        .answer("GET", "/config/differences", INSPECT, mesh::differences)
                        .answer("POST", "/messages", INSPECT, publisher::publish)
                        .stream("/live", INSPECT, (rules, caller, request) -> Optional.empty(), live::open)
                        .stream(
                                "/messages",
                                INSPECT,
                                (rules, caller, request) -> rules.watching(caller, request.all("filter")),
                                messages::open);
        OperationRoutes.add(routes, new JobCalls(bus, audit).operations());
    }

    /** The methods of the API. */
    ApiRoutes routes() {
        return routes;
    }

    /** Whether a path belongs to the API or can be that of a file of the console. */
    public static boolean serves(String path) {
        return path != null && (path.startsWith("/api/") || ConsoleFiles.isFile(path));
    }

    /** Returns the reason to refuse a request whose {@code Host} header could be the name of a foreign web site. */
    public static Optional<String> refusalOfHost(HttpServerRequest request, Settings settings) {
        return RequestOrigin.refusalOfHost(
                request.authority(), settings.node().name(), settings.admin().hostNames());
    }

    /** Ends all event streams. */
    public void endStreams(String reason) {
        streams.endAll(reason);
    }

    /** Ends the event streams that the changed rules or settings of TLS do not allow. */
    public void judgeStreams() {
        streams.check();
    }

    /** Answers a request for a path that it serves. */
    public void handle(HttpServerRequest request) {
        SECURITY_HEADERS.forEach(request.response().headers()::set);
        Optional<String> refusal = refusalOfHost(request, settings.get());
        if (refusal.isPresent()) {
            refuse(request, new ApiException(421, refusal.get()));
        } else if (request.path().startsWith("/api/")) {
            request.response().headers().set("cache-control", "no-store");
            call(request);
        } else {
            sendFile(request);
        }
    }

    private void sendFile(HttpServerRequest request) {
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            request.response().putHeader("allow", "GET, HEAD");
            refuse(request, new ApiException(405, "files can only be read"));
            return;
        }
        files.find(request.path())
                .onSuccess(found -> {
                    if (found.isEmpty()) {
                        refuse(request, new ApiException(404, "there is no such file"));
                        return;
                    }
                    ConsoleFiles.File file = found.get();
                    request.response().putHeader("etag", file.etag()).putHeader("cache-control", file.cacheControl());
                    if (file.etag().equals(request.getHeader("if-none-match"))) {
                        request.response().setStatusCode(304).end();
                    } else {
                        request.response().putHeader("content-type", file.type());
                        RequestHead.respond(request, Buffer.buffer(file.content()));
                    }
                })
                .onFailure(e -> refuse(request, new ApiException(500, "the file cannot be read")));
    }

    private void call(HttpServerRequest request) {
        Map<String, Route> methods = routes.methods(request.path());
        String method =
                request.method() == HttpMethod.HEAD ? "GET" : request.method().name();
        Route route = methods.get(method);
        if (methods.isEmpty()) {
            refuse(request, new ApiException(404, "unknown path; the API has " + String.join(", ", routes.paths())));
        } else if (route == null || route.events().isPresent() && request.method() == HttpMethod.HEAD) {
            request.response().putHeader("allow", String.join(", ", methods.keySet()));
            refuse(request, new ApiException(405, "this path supports " + String.join(", ", methods.keySet())));
        } else if (RequestOrigin.isFromOtherSite(request.headers(), request.getHeader("host"))) {
            refuse(request, new ApiException(403, "the request comes from a page of another site"));
        } else if (lacksTls(request)) {
            refuse(request, ApiException.of(REQUIRES_TLS));
        } else {
            Callers.Result identified = Callers.of(request, security.get().access(), audit);
            if (identified.refusal() != null) {
                refuse(request, ApiException.of(identified.refusal()));
            } else {
                call(request, route, identified);
            }
        }
    }

    private boolean lacksTls(HttpServerRequest request) {
        return security.get().tls().admin() == TlsMode.REQUIRED && !request.isSSL();
    }

    private void call(HttpServerRequest request, Route route, Callers.Result identified) {
        Access access = security.get().access();
        ApiRequest head;
        try {
            head = new ApiRequest(identified.caller(), access, request.params(), Buffer.buffer());
        } catch (IllegalArgumentException e) {
            refuse(request, ApiException.invalid("the query has an invalid percent-encoding"));
            return;
        }
        var refusal = route.refusal(access, head);
        if (refusal.isPresent()) {
            audit.refused(head.caller(), refusal.get());
            refuse(request, ApiException.of(refusal.get()));
            return;
        }
        if (route.requirement() != NONE) {
            audit.administered(head.caller(), request.path());
        }
        try {
            if (route.events().isPresent()) {
                open(request, route, head);
            } else if (request.method() == HttpMethod.POST) {
                bodies.read(request, settings.get().app().maxPayloadBytes())
                        .compose(body -> answer(route, withBody(route, head, body)))
                        .onSuccess(json -> respond(request, json))
                        .onFailure(e -> fail(request, e));
            } else {
                answer(route, head).onSuccess(json -> respond(request, json)).onFailure(e -> fail(request, e));
            }
        } catch (RuntimeException e) {
            fail(request, e);
        }
    }

    /** The rules may have changed since the head of the request came. */
    private ApiRequest withBody(Route route, ApiRequest head, Buffer body) {
        Access access = security.get().access();
        ApiRequest request = new ApiRequest(head.caller(), access, head.parameters(), body);
        access.expiry(head.caller()).or(() -> route.refusal(access, request)).ifPresent(refusal -> {
            audit.revoked(head.caller(), refusal);
            throw ApiException.of(refusal);
        });
        return request;
    }

    private static Future<JsonObject> answer(Route route, ApiRequest request) {
        return route.answer().orElseThrow().to(request);
    }

    private void open(HttpServerRequest request, Route route, ApiRequest head) {
        EventStream stream = new EventStream(request);
        route.events().orElseThrow().open(head, stream);
        streams.add(
                stream,
                head.caller(),
                rules -> lacksTls(request) ? Optional.of(REQUIRES_TLS) : route.refusal(rules, head));
    }

    private static void respond(HttpServerRequest request, JsonObject json) {
        request.response().putHeader("content-type", JSON);
        RequestHead.respond(request, Buffer.buffer(json.encode() + "\n"));
    }

    private static void fail(HttpServerRequest request, Throwable failure) {
        ApiException refusal = ApiException.of(failure);
        if (refusal.status() == 500) {
            LOG.error("request failed path={}", request.path(), failure);
        }
        refuse(request, refusal);
    }

    private static void refuse(HttpServerRequest request, ApiException refusal) {
        request.response().setStatusCode(refusal.status()).putHeader("content-type", "application/problem+json");
        JsonObject problem = new JsonObject()
                .put("type", "about:blank")
                .put("title", request.response().getStatusMessage())
                .put("status", refusal.status())
                .put("detail", refusal.getMessage());
        RequestHead.respond(request, Buffer.buffer(problem.encode() + "\n"));
    }
}
