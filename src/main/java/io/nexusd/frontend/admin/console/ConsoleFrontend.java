package io.nexusd.frontend.admin.console;

import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.NONE;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.Access;
import io.nexusd.security.Action;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.security.SecuritySettings;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.nexusd.transport.listen.Callers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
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

    /** Serves a request whose caller meets the requirement of its route. It may throw its refusal. */
    @FunctionalInterface
    interface Handler {
        void serve(HttpServerRequest request, ApiRequest head);
    }

    private final Supplier<Settings> settings;
    private final Supplier<SecuritySettings> security;
    private final Audit audit;
    private final ConsoleFiles files;
    private final OpenStreams streams;
    private final Set<String> streamPaths = new HashSet<>();
    private final RequestBodies bodies = new RequestBodies();
    private final Router<Handler> routes = new Router<>();

    /**
     * Creates the console of one node.
     *
     * @param settings the settings in force
     * @param security the access rules in force
     */
    public ConsoleFrontend(
            Vertx vertx,
            Bus bus,
            Inspector inspector,
            Operations operations,
            Supplier<Settings> settings,
            Supplier<SecuritySettings> security,
            Audit audit) {
        this.settings = settings;
        this.security = security;
        this.audit = audit;
        Supplier<Access> access = () -> security.get().access();
        files = new ConsoleFiles(vertx, "console");
        streams = new OpenStreams(vertx, access, audit);

        MessagePublisher publisher = new MessagePublisher(bus, settings, audit);
        LiveStreams live = new LiveStreams(vertx, new LiveSampler(inspector), access);
        MessageStreams messages =
                new MessageStreams(inspector, operations, new MessageWatch(bus, Tap.Frontend.CONSOLE));
        operations.api().forEach(route -> add(route.method(), route.path(), route.requirement(), route.handler()));
        add(HttpMethod.GET, "/api/v1/traffic", INSPECT, new TrafficSurvey(inspector, operations)::answer);
        add(HttpMethod.DELETE, "/api/v1/retained", INSPECT, publisher::clearRetained);
        add(HttpMethod.POST, "/api/v1/messages", INSPECT, publisher::publish);
        addStream("/api/v1/live", (rules, head) -> Optional.empty(), live::open);
        addStream(
                "/api/v1/messages", (rules, head) -> rules.watching(head.caller(), head.all("filter")), messages::open);
    }

    private void add(HttpMethod method, String path, Requirement requirement, Operations.Page page) {
        routes.add(method, path, requirement, (request, head) -> {
            Future<ApiRequest> whole = method == HttpMethod.POST
                    ? bodies.read(request, settings.get().app().maxPayloadBytes())
                            .map(body -> withBody(requirement, head, body))
                    : Future.succeededFuture(head);
            whole.compose(page::answer)
                    .onSuccess(json -> respond(request, json))
                    .onFailure(e -> fail(request, e));
        });
    }

    /** Adds an event stream, with a further rule that applies as long as it is open. */
    private void addStream(
            String path,
            BiFunction<Access, ApiRequest, Optional<Refusal>> rule,
            BiConsumer<ApiRequest, EventStream> events) {
        streamPaths.add(path);
        routes.add(HttpMethod.GET, path, INSPECT, (request, head) -> {
            check(head.caller(), rule.apply(head.access(), head));
            EventStream stream = new EventStream(request);
            events.accept(head, stream);
            streams.add(
                    stream,
                    head.caller(),
                    rules -> lacksTls(request)
                            ? Optional.of(REQUIRES_TLS)
                            : rules.refusal(head.caller(), INSPECT).or(() -> rule.apply(rules, head)));
        });
    }

    /** The methods of the API. */
    Router<Handler> routes() {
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
        String methods = routes.allowed(request.path());
        boolean isHead = request.method() == HttpMethod.HEAD && !streamPaths.contains(request.path());
        Optional<Route<Handler>> route = routes.find(isHead ? HttpMethod.GET : request.method(), request.path());
        if (methods.isEmpty()) {
            refuse(request, new ApiException(404, "unknown path; the API has " + String.join(", ", routes.paths())));
        } else if (route.isEmpty()) {
            request.response().putHeader("allow", methods);
            refuse(request, new ApiException(405, "this path supports " + methods));
        } else if (RequestOrigin.isFromOtherSite(request.headers(), request.getHeader("host"))) {
            refuse(request, new ApiException(403, "the request comes from a page of another site"));
        } else if (lacksTls(request)) {
            refuse(request, ApiException.of(REQUIRES_TLS));
        } else {
            Callers.Result identified = Callers.of(request, security.get().access(), audit);
            if (identified.refusal() != null) {
                refuse(request, ApiException.of(identified.refusal()));
            } else {
                call(request, route.get(), identified);
            }
        }
    }

    private boolean lacksTls(HttpServerRequest request) {
        return security.get().tls().admin() == TlsMode.REQUIRED && !request.isSSL();
    }

    private void call(HttpServerRequest request, Route<Handler> route, Callers.Result identified) {
        Access access = security.get().access();
        ApiRequest head = new ApiRequest(identified.caller(), access, request::params, Buffer.buffer());
        try {
            // Refuses an invalid query even if the route has no parameters.
            head.parameters();
            check(head.caller(), access.refusal(head.caller(), route.requirement()));
            if (route.requirement() != NONE) {
                audit.administered(head.caller(), request.path());
            }
            route.handler().serve(request, head);
        } catch (RuntimeException e) {
            fail(request, e);
        }
    }

    /** The rules may have changed since the head of the request came. */
    private ApiRequest withBody(Requirement requirement, ApiRequest head, Buffer body) {
        Access access = security.get().access();
        ApiRequest request = new ApiRequest(head.caller(), access, head.query(), body);
        access.expiry(head.caller())
                .or(() -> access.refusal(head.caller(), requirement))
                .ifPresent(refusal -> {
                    audit.revoked(head.caller(), refusal);
                    throw ApiException.of(refusal);
                });
        return request;
    }

    private void check(Caller caller, Optional<Refusal> refusal) {
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            throw ApiException.of(refusal.get());
        }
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
        if (refusal.hadNoEffect()) {
            problem.put("no_effect", true);
        }
        RequestHead.respond(request, Buffer.buffer(problem.encode() + "\n"));
    }
}
