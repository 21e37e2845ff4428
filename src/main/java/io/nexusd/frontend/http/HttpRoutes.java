package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.Bytes;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes of HTTP on the application port, except for the WebSocket. {@code openapi.json} describes them. */
final class HttpRoutes {
    private static final int DEFAULT_AWAIT_INTEREST_MS = 1000;

    private static final int PAYLOAD_TOO_LARGE = 413;
    static final Set<String> SUBSCRIBE_PARAMETERS = Set.of(
            "filter",
            "group",
            "durable",
            "retained",
            "payload",
            "resume_after",
            "lastEventId",
            "evs_last_event_id",
            "client_id",
            "await_interest_ms");

    /** What libraries for Server-Sent Events add to a URL, against caches and for old browsers. */
    private static final Set<String> LIBRARY_PARAMETERS = Set.of("", "_", "r", "evs_buffer_size_limit", "evs_preamble");

    private static final Set<String> STREAM_PATHS = Set.of("/v1/subscribe", "/v1/watch", "/v1/jobs/{id}");

    /** Serves a request, whose topic is empty for a path without one. It may throw a {@link GrpcStatusException} before it answers. */
    @FunctionalInterface
    interface Handler {
        void serve(HttpExchange exchange, String topic);
    }

    private final ApplicationCalls calls;
    private final Subscriptions subscriptions;
    private final Admission admission;
    private final JsonMessages encoder;
    private final Supplier<HttpRules> rules;

    HttpRoutes(
            ApplicationCalls calls,
            Subscriptions subscriptions,
            Admission admission,
            JsonMessages encoder,
            Supplier<HttpRules> rules) {
        this.calls = calls;
        this.subscriptions = subscriptions;
        this.admission = admission;
        this.encoder = encoder;
        this.rules = rules;
    }

    /** Returns the whole table. */
    Router<Handler> with(WebSockets webSockets, WorkerRoutes jobs, JobRoutes tracked, StateRoutes state) {
        return new Router<Handler>()
                .add(HttpMethod.POST, "/v1/publish/{topic}", Requirement.PUBLISH, this::publish)
                .add(HttpMethod.GET, "/v1/subscribe", Requirement.SUBSCRIBE, this::subscribe)
                .add(HttpMethod.POST, "/v1/jobs/take", Requirement.SUBSCRIBE, (exchange, none) -> jobs.take(exchange))
                .add(HttpMethod.GET, "/v1/jobs/{id}", Requirement.IDENTITY, tracked::get)
                .add(HttpMethod.DELETE, "/v1/jobs/{id}", Requirement.IDENTITY, tracked::cancel)
                .add(HttpMethod.POST, "/v1/leases/{lease}/result", Requirement.SUBSCRIBE, jobs::result)
                .add(HttpMethod.POST, "/v1/leases/{lease}/progress", Requirement.SUBSCRIBE, jobs::progress)
                .add(HttpMethod.POST, "/v1/leases/{lease}/ack", Requirement.SUBSCRIBE, jobs::acknowledge)
                .add(HttpMethod.POST, "/v1/leases/{lease}/extend", Requirement.SUBSCRIBE, jobs::extend)
                .add(HttpMethod.POST, "/v1/leases/{lease}/reject", Requirement.SUBSCRIBE, jobs::reject)
                .add(HttpMethod.GET, "/v1/retained/{topic}", Requirement.SUBSCRIBE, state::get)
                .add(HttpMethod.HEAD, "/v1/retained/{topic}", Requirement.SUBSCRIBE, state::get)
                .add(HttpMethod.GET, "/v1/retained", Requirement.SUBSCRIBE, state::list)
                .add(HttpMethod.GET, "/v1/watch", Requirement.SUBSCRIBE, state::watch)
                .add(HttpMethod.PUT, "/v1/presence/{topic}", Requirement.PUBLISH, state::announce)
                .add(HttpMethod.DELETE, "/v1/presence/{topic}", Requirement.PUBLISH, state::withdraw)
                .add(HttpMethod.DELETE, "/v1/retained/{topic}", Requirement.PUBLISH, this::clear)
                .add(HttpMethod.GET, "/v1/topics", Requirement.READ_TOPICS, this::topics)
                .add(HttpMethod.GET, "/v1/peers", Requirement.READ_TOPICS, this::peers)
                .add(HttpMethod.GET, "/v1/ws", Requirement.IDENTITY, webSockets::open)
                .add(HttpMethod.GET, "/v1/openapi.json", Requirement.NONE, HttpRoutes::description);
    }

    /** Whether an EventSource can read a route. It sends only GET. */
    static boolean isStream(Route<Handler> route) {
        return route.method() == HttpMethod.GET && STREAM_PATHS.contains(route.path());
    }

    private void publish(HttpExchange exchange, String topic) {
        // Invalid headers are refused before the body is read.
        List<Map.Entry<String, String>> stated = stated(exchange);
        MessageHeaders.publish(topic, Bytes.EMPTY, stated);
        RequestBody.read(exchange, rules.get().maxPayloadBytes(), body -> {
            // The body may come long after the credential was revoked.
            Optional<Refusal> refusal = admission.revocation(exchange.caller(), Requirement.PUBLISH);
            if (refusal.isPresent()) {
                exchange.refuse(refusal.get());
                return;
            }
            HttpPublish request = MessageHeaders.publish(topic, Bytes.wrap(body.getBytes()), stated);
            calls.publish(exchange.caller(), request)
                    .onSuccess(exchange::json)
                    .onFailure(e -> refusePublish(exchange, e));
        });
    }

    /** Returns the headers of a request that publishes, with those for which its query stands. */
    private static List<Map.Entry<String, String>> stated(HttpExchange exchange) {
        PublishQuery query = PublishQuery.of(exchange.request().query());
        exchange.reportIgnored(query.ignored());
        List<Map.Entry<String, String>> stated = new ArrayList<>(query.headers());
        exchange.request().headers().forEach(header -> stated.add(header));
        return stated;
    }

    /** The limits for a message are limits of its size, except for the rate of its publisher. */
    private static void refusePublish(HttpExchange exchange, Throwable failure) {
        if (failure instanceof GrpcStatusException refusal
                && refusal.status() == GrpcStatus.RESOURCE_EXHAUSTED
                && !refusal.isOverQuota()) {
            exchange.refuse(new Problem(PAYLOAD_TOO_LARGE, refusal.status(), refusal.getMessage()));
        } else {
            exchange.fail(failure);
        }
    }

    private void subscribe(HttpExchange exchange, String topic) {
        Parameters parameters =
                Parameters.of(withoutAdditions(exchange.request().query()), SUBSCRIBE_PARAMETERS);
        for (String filter : parameters.all("filter")) {
            if (filter.endsWith("/")) {
                throw invalid("filter '" + SafeText.excerpt(filter)
                        + "' ends with a slash; in a URL, a final '#' is written as %23");
            }
        }
        SubscribeOptions options = new SubscribeOptions(
                parameters.text("client_id"),
                parameters.all("filter"),
                parameters.text("group"),
                0,
                false,
                parameters.flag("retained"),
                Optional.empty(),
                Optional.empty(),
                parameters.text("await_interest_ms").isEmpty()
                        ? DEFAULT_AWAIT_INTEREST_MS
                        : parameters.number("await_interest_ms"),
                true,
                parameters.text("durable"));
        // A library adds its position to the first URL, which may have an older one.
        String lastEventId = Stream.of(
                        exchange.header("last-event-id"),
                        parameters.last("lastEventId"),
                        parameters.last("evs_last_event_id"),
                        parameters.text("resume_after"))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
        SseWriter writer = new SseWriter(exchange, encoder, payload(parameters));
        exchange.hintAt(options.filters()).ifPresent(writer::beginWithComment);
        admission.remember(exchange.caller(), Requirement.SUBSCRIBE, writer);
        writer.onEnd(() -> admission.forget(writer));
        Context loop = Vertx.currentContext();
        subscriptions.open(exchange.caller(), () -> options, lastEventId, writer, EventLoops.on(loop));
    }

    static String withoutAdditions(String query) {
        return query == null
                ? null
                : Stream.of(query.split("&", -1))
                        .filter(pair -> !LIBRARY_PARAMETERS.contains(pair.split("=", 2)[0]))
                        .collect(Collectors.joining("&"));
    }

    static JsonMessages.Payload payload(Parameters parameters) {
        return switch (parameters.text("payload")) {
            case "" -> JsonMessages.Payload.AUTO;
            case "base64" -> JsonMessages.Payload.BASE64;
            default -> throw invalid("payload must be base64, or absent for text where it is possible");
        };
    }

    private void clear(HttpExchange exchange, String topic) {
        HttpPublish request =
                MessageHeaders.publish(topic, Bytes.EMPTY, stated(exchange)).retained();
        exchange.respond(calls.publish(exchange.caller(), request), cleared -> exchange.end(204));
    }

    private void topics(HttpExchange exchange, String topic) {
        Parameters.of(exchange.request().query(), Set.of());
        exchange.respond(calls.topics(exchange.caller()), exchange::json);
    }

    private void peers(HttpExchange exchange, String topic) {
        boolean withTopics =
                Parameters.of(exchange.request().query(), Set.of("topics")).flag("topics");
        exchange.respond(calls.peers(exchange.caller(), withTopics), exchange::json);
    }

    private static void description(HttpExchange exchange, String topic) {
        // Reads a file.
        exchange.respond(Vertx.currentContext().owner().executeBlocking(HttpRoutes::description), exchange::json);
    }

    /** Reads the OpenAPI document. */
    static JsonObject description() throws IOException {
        try (InputStream file = HttpRoutes.class.getResourceAsStream("openapi.json")) {
            return new JsonObject(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
