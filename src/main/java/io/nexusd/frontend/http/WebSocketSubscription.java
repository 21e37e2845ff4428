package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.session.Notice;
import io.nexusd.transport.http.Problem;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A subscription over a WebSocket, which it shares with others. Its events have the {@code ref} of its request. */
final class WebSocketSubscription implements EventWriter {
    private final WebSocketSession session;
    private final JsonMessages encoder;
    private final JsonMessages.Payload payload;
    private final Object ref;
    private Runnable onClosed = () -> {};
    private boolean isOver;

    WebSocketSubscription(WebSocketSession session, JsonMessages encoder, JsonMessages.Payload payload, Object ref) {
        this.session = session;
        this.encoder = encoder;
        this.payload = payload;
        this.ref = ref;
    }

    /** Decodes the wanted form of payloads. */
    static JsonMessages.Payload payload(Object text) {
        return switch (text == null ? "text" : String.valueOf(text)) {
            case "text" -> JsonMessages.Payload.AUTO;
            case "base64" -> JsonMessages.Payload.BASE64;
            case "binary" -> JsonMessages.Payload.SEPARATE;
            default ->
                throw new GrpcStatusException(
                        GrpcStatus.INVALID_ARGUMENT, "the field 'payload' must be text, base64 or binary");
        };
    }

    @Override
    public void onClosed(Runnable handler) {
        if (isOver) {
            handler.run();
        } else {
            onClosed = handler;
        }
    }

    void closed() {
        if (!isOver) {
            isOver = true;
            onClosed.run();
            session.ended(this);
        }
    }

    @Override
    public Future<Void> write(List<StreamEvent> events) {
        List<Future<Void>> writes = new ArrayList<>(events.size());
        for (StreamEvent event : isOver ? List.<StreamEvent>of() : events) {
            writes.add(write(event));
        }
        return Future.all(writes).mapEmpty();
    }

    @Override
    public JsonMessages.Payload payloadForm() {
        return payload;
    }

    @Override
    public void abort(boolean isForMemory) {
        session.abort(isForMemory);
    }

    private Future<Void> write(StreamEvent event) {
        if (event instanceof StreamEvent.Message message) {
            JsonObject head = WebSocketSession.event("message", ref).put("id", message.id());
            if (!message.payloadField().isEmpty()) {
                return session.sendText(
                        joined(head, encoder.beforePayload(message)), JsonMessages.shared(message.payloadField()), "}");
            }
            if (payload != JsonMessages.Payload.SEPARATE) {
                return session.sendText(joined(head, encoder.encode(message, payload)));
            }
            session.sendText(joined(head.put("payload_follows", true), encoder.encode(message, payload)));
            return session.sendPayload(JsonMessages.shared(message.envelope().payload()));
        }
        StreamEvent.Other other = (StreamEvent.Other) event;
        if (other.notice() instanceof Notice.Heartbeat) {
            return session.ping();
        }
        JsonMessages.Named notice = JsonMessages.encode(other);
        JsonObject head = WebSocketSession.event(notice.name(), ref);
        return session.send((event.id().isEmpty() ? head : head.put("id", event.id())).mergeIn(notice.fields()));
    }

    /** Joins the fields of two JSON objects, of which neither is empty. */
    private static String joined(JsonObject head, String fields) {
        String text = head.encode();
        return text.substring(0, text.length() - 1) + "," + fields.substring(1);
    }

    @Override
    public Future<Void> end(Optional<GrpcStatusException> reason) {
        if (isOver) {
            return Future.succeededFuture();
        }
        JsonObject event = WebSocketSession.event("end", ref);
        reason.ifPresent(problem -> event.put("problem", Problem.of(problem).toJson()));
        Future<Void> sent = session.sendEnd(event);
        closed();
        return sent;
    }
}
