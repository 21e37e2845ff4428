package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.bus.SharedState;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.frontend.StateCalls;
import io.nexusd.frontend.StateStream;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.ServerSentEvents;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The routes that read or watch retained messages, or hold a present value. */
final class StateRoutes {
    static final Set<String> LIST_PARAMETERS = Set.of("filter", "after", "limit", "payload");
    static final Set<String> WATCH_PARAMETERS = Set.of("filter", "payload");
    static final Set<String> ANNOUNCE_PARAMETERS = Set.of("holder", "holder_id");
    static final Set<String> WITHDRAW_PARAMETERS = Set.of("holder_id");

    /** The response to a withdrawal, which has no body. */
    private record NoContent(HttpExchange exchange) implements StateStream {
        @Override
        public Future<Void> write(Buffer bytes) {
            return Future.succeededFuture();
        }

        @Override
        public void end(Optional<GrpcStatusException> failure) {
            failure.ifPresentOrElse(exchange::refuse, () -> exchange.end(204));
        }

        @Override
        public void onClosed(Runnable handler) {
            // The router answers in any case.
        }
    }

    private final StateCalls state;
    private final Admission admission;
    private final JsonMessages encoder;
    private final Supplier<HttpRules> rules;

    StateRoutes(StateCalls state, Admission admission, JsonMessages encoder, Supplier<HttpRules> rules) {
        this.state = state;
        this.admission = admission;
        this.encoder = encoder;
        this.rules = rules;
    }

    void get(HttpExchange exchange, String topic) {
        exchange.reportIgnoredQuery();
        exchange.respond(
                state.get(exchange.caller(), topic),
                found -> found.ifPresentOrElse(
                        message -> send(exchange, message),
                        () -> exchange.refuse(Problem.of(
                                GrpcStatus.NOT_FOUND, "the topic '" + topic + "' has no retained message"))));
    }

    private static void send(HttpExchange exchange, Envelope message) {
        MessageHeaders.write(message, exchange::put);
        // A publisher must not be able to run scripts in the browsers of others.
        exchange.put("content-security-policy", "sandbox; default-src 'none'")
                .put("x-content-type-options", "nosniff")
                .put("cache-control", "no-store");
        String type = HttpExchange.latin1(message.contentType()).strip();
        exchange.end(type.isEmpty() ? "application/octet-stream" : type, message.payload());
    }

    void list(HttpExchange exchange, String none) {
        Parameters parameters = Parameters.of(exchange.request().query(), LIST_PARAMETERS);
        JsonMessages.Payload form = HttpRoutes.payload(parameters);
        exchange.respond(
                state.list(exchange.caller(), filter(parameters), parameters.text("after"), parameters.number("limit")),
                page -> {
                    JsonArray messages = new JsonArray();
                    page.messages().forEach(message -> messages.add(JsonMessages.object("retained", message, form)));
                    exchange.put("cache-control", "no-store")
                            .json(new JsonObject().put("messages", messages).put("more", page.more()));
                });
    }

    void watch(HttpExchange exchange, String none) {
        Parameters parameters =
                Parameters.of(HttpRoutes.withoutAdditions(exchange.request().query()), WATCH_PARAMETERS);
        JsonMessages.Payload form = HttpRoutes.payload(parameters);
        state.watch(
                exchange.caller(),
                filter(parameters),
                // A request does not tell whether it continues a watch from before a restart.
                true,
                new StateEvents(exchange, admission, Requirement.SUBSCRIBE, encoder),
                changes -> events(changes, form));
    }

    private static Buffer events(SharedState.Changes changes, JsonMessages.Payload form) {
        Buffer bytes = Buffer.buffer();
        for (SharedState.Change change : changes.changes()) {
            String kind = change.kind().name().toLowerCase(Locale.ROOT);
            ServerSentEvents.append(
                    "", "", JsonMessages.object(kind, change.message(), form).encode(), bytes);
        }
        return changes.progress() == SharedState.Progress.CAUGHT_UP
                ? ServerSentEvents.append("caught_up", "", "{}", bytes)
                : bytes;
    }

    private static String filter(Parameters parameters) {
        String filter = parameters.text("filter");
        if (filter.isEmpty() || filter.endsWith("/")) {
            throw invalid("filter is '" + SafeText.excerpt(filter)
                    + "'; state a topic or a filter, in which a final '#' is written as %23 and '+' as %2B");
        }
        return filter;
    }

    void announce(HttpExchange exchange, String topic) {
        Parameters parameters = Parameters.of(exchange.request().query(), ANNOUNCE_PARAMETERS);
        HttpPublish stated =
                MessageHeaders.publish(topic, Bytes.EMPTY, exchange.request().headers());
        PlainPublication value = stated.message();
        if (value.ttlMs() != 0 || !value.correlationId().isEmpty() || stated.awaitsReceipts()) {
            throw invalid("a present value has no lifetime, correlation id or receipts; remove these headers");
        }
        String holder = parameters.text("holder");
        String holderId = parameters.text("holder_id");
        RequestBody.read(exchange, rules.get().maxPayloadBytes(), body -> {
            // The body may come long after the credential was revoked.
            Optional<Refusal> refusal = admission.revocation(exchange.caller(), Requirement.PUBLISH);
            if (refusal.isPresent()) {
                exchange.refuse(refusal.get());
                return;
            }
            try {
                state.announce(
                        exchange.caller(),
                        new StateCalls.Announcement(
                                topic,
                                Bytes.wrap(body.getBytes()),
                                value.contentType(),
                                value.headers(),
                                holder,
                                holderId),
                        new StateEvents(exchange, admission, Requirement.PUBLISH, encoder),
                        id -> ServerSentEvents.append(
                                "announced", "", JsonObject.of("message_id", id).encode(), Buffer.buffer()));
            } catch (GrpcStatusException e) {
                exchange.refuse(e);
            }
        });
    }

    void withdraw(HttpExchange exchange, String topic) {
        String holderId =
                Parameters.of(exchange.request().query(), WITHDRAW_PARAMETERS).text("holder_id");
        state.announce(
                exchange.caller(),
                new StateCalls.Announcement(topic, Bytes.EMPTY, "", Map.of(), "", holderId),
                new NoContent(exchange),
                id -> Buffer.buffer());
    }
}
