package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import com.google.protobuf.ByteString;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.JsonElements;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.frontend.SubscriptionRequests;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.grpc.OpenCall;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.ProtoJson;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A WebSocket of one application. Each text message is a request or an event as a JSON object; a binary message is the payload that belongs to the
 * text message before it. Requests are not read while too many are unanswered, or while the client does not read the answers. Runs on the event loop of
 * the connection.
 */
final class WebSocketSession implements OpenCall {
    /** What all WebSockets of an event loop share. */
    record Services(
            ApplicationCalls calls, Subscriptions subscriptions, JsonMessages encoder, Supplier<HttpRules> rules) {}

    private static final int MAX_UNANSWERED = 1000;
    private static final long MAX_UNANSWERED_BYTES = 4 * 1024 * 1024;
    private static final int REQUEST_BYTES = 512;
    private static final int MAX_REF_LENGTH = 256;

    private static final short GOING_AWAY = 1001;
    private static final short INVALID_DATA = 1007;
    private static final short POLICY_VIOLATION = 1008;
    private static final short TOO_BIG = 1009;

    private final ServerWebSocket socket;
    private final HttpServerRequest upgraded;
    private final Caller caller;
    private final Services services;
    private final Executor loop = EventLoops.on(Vertx.currentContext());
    private final Set<WebSocketSubscription> subscriptions = new HashSet<>();
    private final WebSocketMessages messages;
    private Runnable onClosed = () -> {};
    private Future<Void> lastPing = Future.succeededFuture();
    private int unanswered;
    private long unansweredBytes;
    private boolean isPaused;
    private boolean draining;
    private boolean isOver;
    /** The publish request whose payload comes with the next message, null for none. */
    private PublishRequest.Builder awaitsPayload;

    private Object refOfPayload;

    /**
     * Serves a WebSocket that was just opened.
     *
     * @param memory that of the connection; null for a connection without a limit
     */
    WebSocketSession(
            HttpServerRequest upgraded,
            ServerWebSocket socket,
            Caller caller,
            Services services,
            UnfinishedRequests memory) {
        this.upgraded = upgraded;
        this.socket = socket;
        this.caller = caller;
        this.services = services;
        this.messages = new WebSocketMessages(this::maxMessageBytes, memory, this::onMessage, this::close);
        socket.closeHandler(v -> closed());
        socket.exceptionHandler(e -> {});
        socket.frameHandler(messages::read);
    }

    void onClosed(Runnable handler) {
        onClosed = handler;
    }

    /** A payload in base64 takes a third more. */
    private long maxMessageBytes() {
        return services.rules().get().maxPayloadBytes() * 4L / 3 + EventSize.ENVELOPE_BYTES;
    }

    private void closed() {
        if (!isOver) {
            isOver = true;
            messages.close();
            List.copyOf(subscriptions).forEach(WebSocketSubscription::closed);
            onClosed.run();
        }
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public void revoke(GrpcStatusException reason) {
        close(POLICY_VIOLATION, reason);
    }

    void drain() {
        draining = true;
        closeIfDrained();
    }

    /** Subscriptions of a draining node end by themselves. A publisher without its answers would have to repeat. */
    private void closeIfDrained() {
        if (draining && subscriptions.isEmpty() && unanswered == 0) {
            close(GOING_AWAY, new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING));
        }
    }

    private void close(GrpcStatusException reason) {
        close(reason.status() == GrpcStatus.RESOURCE_EXHAUSTED ? TOO_BIG : POLICY_VIOLATION, reason);
    }

    private void close(short code, GrpcStatusException reason) {
        if (!isOver) {
            messages.close();
            fail(null, reason);
            // The text of a close frame has at most 123 bytes; the event before it has the whole reason.
            socket.close(code, reason.status().name());
        }
    }

    private void onMessage(Buffer message, boolean isText) {
        if (isOver) {
            return;
        }
        Object ref = awaitsPayload == null ? null : refOfPayload;
        try {
            if (!isText) {
                onPayload(message);
                return;
            }
            if (!ByteString.copyFrom(message.getBytes()).isValidUtf8()) {
                close(
                        INVALID_DATA,
                        invalid(
                                "a text message must be valid UTF-8; send other bytes as payload_base64 or in a binary message"));
                return;
            }
            if (awaitsPayload != null) {
                awaitsPayload = null;
                throw invalid("a binary message with the payload was expected");
            }
            JsonObject request = parse(message);
            ref = checkedRef(request.remove("ref"));
            serve(request, ref, message.length());
        } catch (GrpcStatusException e) {
            countUntil(fail(ref, e), message.length());
        }
    }

    /** A subscription keeps its {@code ref} and repeats it in every event, which no memory budget counts. */
    private static Object checkedRef(Object ref) {
        int length = (ref instanceof String text ? text : Json.encode(ref)).length();
        if (length > MAX_REF_LENGTH) {
            throw invalid("the field 'ref' has " + length + " characters; use a string or number with at most "
                    + MAX_REF_LENGTH);
        }
        return ref;
    }

    private static JsonObject parse(Buffer message) {
        try {
            // From bytes, the parser would guess the encoding.
            return new JsonObject(JsonElements.checked(message).toString(StandardCharsets.UTF_8));
        } catch (DecodeException | ClassCastException e) {
            throw invalid("a text message must be a JSON object");
        }
    }

    private void serve(JsonObject request, Object ref, int bytes) {
        Object type = request.remove("type");
        switch (String.valueOf(type)) {
            case "publish" -> publish(request, ref, bytes);
            case "subscribe" -> subscribe(request, ref, "");
            case "resume" -> {
                if (!(request.remove("last_event_id") instanceof String id) || id.isEmpty()) {
                    throw invalid("the field 'last_event_id' must be the id of the last event");
                }
                subscribe(request, ref, id);
            }
            case "ack" ->
                answer(
                        "acked",
                        ref,
                        bytes,
                        services.subscriptions()
                                .acknowledge(
                                        caller,
                                        ProtoJson.read(request, AckRequest.newBuilder())
                                                .build())
                                .map(outcome -> new JsonObject()
                                        .put("accepted", outcome.accepted())
                                        .put("unknown", outcome.unknown())));
            case "unsubscribe" -> {
                if (!(request.getValue("subscription_id") instanceof String id)) {
                    throw invalid("the field 'subscription_id' must be a string");
                }
                answer(
                        "unsubscribed",
                        ref,
                        bytes,
                        services.subscriptions().unsubscribe(caller, id).map(v -> new JsonObject()));
            }
            default ->
                throw invalid("the type '" + SafeText.excerpt(String.valueOf(type))
                        + "' is unknown; there are publish, subscribe, resume, ack and unsubscribe");
        }
    }

    private void publish(JsonObject request, Object ref, int bytes) {
        Object follows = request.remove("payload_follows");
        if (follows != null && !(follows instanceof Boolean)) {
            throw invalid("the field 'payload_follows' must be true or false");
        }
        PublishRequest.Builder message = ProtoJson.read(request, PublishRequest.newBuilder());
        if (Boolean.TRUE.equals(follows)) {
            if (!message.getPayload().isEmpty()) {
                throw invalid("the request has both a payload and 'payload_follows'; give one");
            }
            awaitsPayload = message;
            refOfPayload = ref;
        } else {
            publish(message, message.getPayload().toByteArray(), ref, bytes);
        }
    }

    private void onPayload(Buffer payload) {
        if (awaitsPayload == null) {
            throw invalid("a binary message must follow a publish request with payload_follows");
        }
        PublishRequest.Builder message = awaitsPayload;
        awaitsPayload = null;
        publish(message, payload.getBytes(), refOfPayload, payload.length());
    }

    private void publish(PublishRequest.Builder message, byte[] payload, Object ref, int bytes) {
        if (draining) {
            throw new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING);
        }
        answer("published", ref, bytes, services.calls().publish(caller, request(message, payload)));
    }

    private static HttpPublish request(PublishRequest.Builder stated, byte[] payload) {
        return new HttpPublish(
                new PlainPublication(
                        stated.getJobTopic().isEmpty() ? stated.getTopic() : stated.getJobTopic(),
                        Bytes.wrap(payload),
                        stated.getContentType(),
                        stated.getRetain(),
                        stated.getCorrelationId(),
                        stated.getTtlMs(),
                        JobHeaders.withFields(stated.getHeadersMap(), stated.getRequireJob(), stated.getResendId())),
                stated.getWaitFor() == WaitFor.WAIT_DELIVERED,
                stated.getWaitTimeoutMs());
    }

    private void subscribe(JsonObject request, Object ref, String lastEventId) {
        JsonMessages.Payload form = WebSocketSubscription.payload(request.remove("payload"));
        SubscribeRequest options = ProtoJson.read(request, SubscribeRequest.newBuilder())
                .setAcceptPositions(true)
                .build();
        WebSocketSubscription subscription = new WebSocketSubscription(this, services.encoder(), form, ref);
        subscriptions.add(subscription);
        services.subscriptions()
                .open(caller, () -> SubscriptionRequests.options(options), lastEventId, subscription, loop);
    }

    /** A subscription has ended. */
    void ended(WebSocketSubscription subscription) {
        subscriptions.remove(subscription);
        closeIfDrained();
    }

    private void answer(String type, Object ref, int bytes, Future<JsonObject> answer) {
        countUntil(
                answer.transform(result -> result.succeeded()
                        ? send(event(type, ref).mergeIn(result.result()))
                        : fail(ref, result.cause())),
                bytes);
    }

    /** Sends the last event of a subscription, which may be the only answer to its request. */
    Future<Void> sendEnd(JsonObject event) {
        String text = event.encode();
        Future<Void> sent = sendText(text);
        countUntil(sent, text.length());
        return sent;
    }

    /** Counts a request as unanswered until its answer or its refusal has left this process. */
    private void countUntil(Future<Void> sent, int bytes) {
        unanswered++;
        unansweredBytes += bytes + REQUEST_BYTES;
        messages.holdUnanswered(unansweredBytes);
        pauseIfBehind();
        sent.onComplete(result -> {
            unanswered--;
            unansweredBytes -= bytes + REQUEST_BYTES;
            messages.holdUnanswered(unansweredBytes);
            if (isPaused && !isBehind()) {
                isPaused = false;
                socket.resume();
            }
            closeIfDrained();
        });
    }

    private void pauseIfBehind() {
        if (!isPaused && isBehind()) {
            isPaused = true;
            socket.pause();
        }
    }

    private boolean isBehind() {
        return unanswered >= MAX_UNANSWERED || unansweredBytes >= MAX_UNANSWERED_BYTES;
    }

    private Future<Void> fail(Object ref, Throwable failure) {
        GrpcStatusException refusal = failure instanceof GrpcStatusException status
                ? status
                : new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY);
        return send(event("error", ref).put("problem", Problem.of(refusal).toJson()));
    }

    /** Returns an event for the client, with the text or number by which it recognizes its request. */
    static JsonObject event(String type, Object ref) {
        JsonObject event = new JsonObject().put("type", type);
        return ref == null ? event : event.put("ref", ref);
    }

    /** Sends an event. Completes when it has left this process. */
    Future<Void> send(JsonObject event) {
        return sendText(event.encode());
    }

    Future<Void> sendText(String text) {
        return isOver ? Future.succeededFuture() : socket.writeTextMessage(text);
    }

    /** Sends a text message in three frames, of which the second is not copied. */
    Future<Void> sendText(String start, Buffer shared, String end) {
        return isOver
                ? Future.succeededFuture()
                : Future.all(
                                socket.writeFrame(WebSocketFrame.textFrame(start, false)),
                                socket.writeFrame(WebSocketFrame.continuationFrame(shared, false)),
                                socket.writeFrame(WebSocketFrame.continuationFrame(Buffer.buffer(end), true)))
                        .mapEmpty();
    }

    Future<Void> sendPayload(Buffer payload) {
        return isOver ? Future.succeededFuture() : socket.writeFrame(WebSocketFrame.binaryFrame(payload, true));
    }

    /** Closes the connection, and discards what was not sent. */
    void abort(boolean isForMemory) {
        GuardedConnections.abort(upgraded, isForMemory);
    }

    /** Sends a ping, unless the last one has not left this process. */
    void keepAlive() {
        if (lastPing.isComplete()) {
            lastPing = ping();
        }
    }

    /** Lets the network find out whether the client is still there. */
    Future<Void> ping() {
        return isOver ? Future.succeededFuture() : socket.writePing(Buffer.buffer());
    }
}
