package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.StateCalls;
import io.nexusd.frontend.TrackedJobCalls;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.grpc.CallDispatcher;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.DnsRebinding;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.nexusd.transport.http2.GuardedConnections;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP on one event loop of the application port. Receives the requests that are no gRPC calls. Owns the table of routes: a request is served if its
 * route is in the table and its caller meets the requirement, and refused with a problem document otherwise.
 */
public final class HttpFrontend {
    private static final Logger LOG = LoggerFactory.getLogger(HttpFrontend.class);
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;
    private static final int HEADERS_TOO_LARGE = 431;
    private static final String PREFLIGHT_AGE_S = "600";

    private final CallDispatcher grpc;
    private final Admission admission;
    private final Supplier<HttpRules> rules;
    private final Router<HttpRoutes.Handler> routes;
    private final WebSockets webSockets;
    private final WorkerRoutes workers;
    private boolean draining;

    /**
     * Creates the frontend of one event loop.
     *
     * @param grpc the dispatcher of the same event loop
     */
    public HttpFrontend(
            CallDispatcher grpc,
            ApplicationCalls calls,
            StateCalls state,
            TrackedJobCalls jobs,
            Subscriptions subscriptions,
            Supplier<HttpRules> rules) {
        this.grpc = grpc;
        this.admission = grpc.admission();
        this.rules = rules;
        JsonMessages encoder = new JsonMessages();
        webSockets = new WebSockets(calls, subscriptions, admission, encoder, rules);
        workers = new WorkerRoutes(calls, subscriptions, admission, encoder);
        routes = new HttpRoutes(calls, subscriptions, admission, encoder, rules)
                .with(
                        webSockets,
                        workers,
                        new JobRoutes(jobs, admission, encoder),
                        new StateRoutes(state, admission, encoder, rules));
    }

    /** Refuses new requests, and closes WebSockets once they have neither subscriptions nor open requests. */
    public void drain() {
        draining = true;
        webSockets.drain();
        workers.drain();
    }

    /** Serves or refuses a request that is no gRPC call. */
    public void handle(HttpServerRequest request) {
        HttpRules now = rules.get();
        if (!now.enabled()) {
            grpc.refuseMediaType(request);
            return;
        }
        if (GuardedConnections.isClosing(request.connection())) {
            return;
        }
        HttpExchange exchange = new HttpExchange(request);
        Optional<String> tooLarge = RequestHead.of(request).sizeProblem(now.maxMetadataBytes());
        if (tooLarge.isPresent()) {
            exchange.refuse(new Problem(HEADERS_TOO_LARGE, GrpcStatus.RESOURCE_EXHAUSTED, tooLarge.get()));
            return;
        }
        if (request.version() == HttpVersion.HTTP_1_1
                && request.headers().getAll(HttpHeaders.HOST).size() != 1) {
            // Two programs on the way could take it for requests to different hosts.
            exchange.closing()
                    .refuse(Problem.of(GrpcStatus.INVALID_ARGUMENT, "a request must have exactly one Host header"));
            return;
        }
        if (isAllowedPage(exchange, now)) {
            route(exchange);
        }
    }

    private boolean isAllowedPage(HttpExchange exchange, HttpRules now) {
        HttpServerRequest request = exchange.request();
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        Optional<String> refusal = WebPages.refusal(
                origin,
                request.authority() == null ? "" : request.authority().host(),
                DnsRebinding.isPossible(request)
                        && !hasToken(request)
                        && !WebPages.isKnownHost(request.authority().host(), now),
                now.origins());
        if (refusal.isPresent()) {
            exchange.refuse(Problem.of(GrpcStatus.PERMISSION_DENIED, refusal.get()));
            return false;
        }
        if (origin != null) {
            exchange.put(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin).put(HttpHeaders.VARY, "Origin");
            if (now.origins().contains(origin)) {
                // Browsers present a client certificate to another origin only with this permission.
                exchange.put(HttpHeaders.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
            }
        }
        return true;
    }

    /** Whether a request has a token that will be verified. Foreign pages know none, but may send anything. */
    private boolean hasToken(HttpServerRequest request) {
        return request.getHeader(HttpHeaders.AUTHORIZATION) != null && admission.verifiesTokens();
    }

    private void route(HttpExchange exchange) {
        HttpServerRequest request = exchange.request();
        String path = request.path() == null ? "" : request.path();
        String methods = routes.allowed(path);
        if (methods.isEmpty()) {
            admission.identify(request);
            exchange.refuse(unknownPath(path));
            return;
        }

        if (request.method() == HttpMethod.OPTIONS) {
            allow(exchange, methods);
            return;
        }
        Optional<Route<HttpRoutes.Handler>> route = routes.find(request.method(), path);
        if (route.isEmpty()) {
            exchange.put(HttpHeaders.ALLOW, methods);
            exchange.refuse(new Problem(
                    METHOD_NOT_ALLOWED,
                    GrpcStatus.UNIMPLEMENTED,
                    SafeText.excerpt(request.method().name()) + " is not possible here; use " + methods));
            return;
        }
        exchange.setForStream(HttpRoutes.isStream(route.get()));
        if (draining) {
            exchange.closing().refuse(Problem.of(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING));
            return;
        }
        serve(exchange, route.get(), path);
    }

    private Problem unknownPath(String path) {
        if (grpc.serves(path)) {
            return new Problem(
                    UNSUPPORTED_MEDIA_TYPE,
                    GrpcStatus.INVALID_ARGUMENT,
                    "this path serves gRPC calls, over HTTP/2 with the content type application/grpc");
        }
        return Problem.of(
                GrpcStatus.NOT_FOUND,
                "the path '" + SafeText.excerpt(path) + "' is unknown; there are " + String.join(", ", routes.paths()));
    }

    private void serve(HttpExchange exchange, Route<HttpRoutes.Handler> route, String path) {
        Caller caller = admission.admit(exchange.request(), route.requirement(), exchange);
        if (caller == null) {
            return;
        }
        exchange.setCaller(caller);
        try {
            route.handler().serve(exchange, UrlText.decode(route.topic(path)));
        } catch (GrpcStatusException e) {
            exchange.refuse(e);
        } catch (RuntimeException e) {
            LOG.error("request failed method={} path={}", route.method(), route.path(), e);
            exchange.refuse(Problem.of(
                    GrpcStatus.INTERNAL, "internal error: " + e.getClass().getSimpleName()));
        }
    }

    /** Answers the request of a browser whether a page may send another one. */
    private static void allow(HttpExchange exchange, String methods) {
        HttpServerRequest request = exchange.request();
        exchange.put(HttpHeaders.ALLOW, methods);
        if (request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD) != null) {
            exchange.put(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, methods)
                    .put(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_AGE_S);
            String headers = request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS);
            if (headers != null) {
                exchange.put(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, headers);
            }
            if (request.getHeader("access-control-request-private-network") != null) {
                exchange.put("access-control-allow-private-network", "true");
            }
        }
        exchange.end(204);
    }
}
