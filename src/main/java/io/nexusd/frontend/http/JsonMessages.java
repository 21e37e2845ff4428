package io.nexusd.frontend.http;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.frontend.NoticeMessages;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;

/**
 * The encoder of events as JSON objects, for the subscribers of one event loop. A small live message is encoded once for all of them. Not thread-safe.
 */
final class JsonMessages {
    /** The form of a payload. */
    enum Payload {
        /** Text, or base64 where the bytes are no UTF-8. */
        AUTO,
        BASE64,
        /** In a frame of its own. */
        SEPARATE
    }

    private static final int MAX_KEPT = 256;
    private static final int MAX_KEPT_BYTES = 16 * 1024;

    /**
     * The encoded fields that all subscribers of a live message get alike, without the closing brace. Applications choose the ids of restored messages, so
     * an id alone does not identify a message.
     */
    private static final class Encoded {
        private final WeakReference<Envelope> envelope;
        private final String fields;

        Encoded(Envelope envelope, String fields) {
            this.envelope = new WeakReference<>(envelope);
            this.fields = fields;
        }
    }

    private final Map<String, Encoded> keptById = new BoundedMap<>(MAX_KEPT);

    /** The name of an event without a message, and its fields. */
    record Named(String name, JsonObject fields) {}

    /** Returns a message as a JSON object. */
    String encode(StreamEvent.Message message, Payload form) {
        String shared = form == Payload.AUTO && message.kind() == Kind.LIVE ? shared(message) : fields(message, form);
        if (message.deliveryId() == 0) {
            return shared + "}";
        }
        return shared + ",\"delivery_id\":" + message.deliveryId() + ",\"delivery_count\":" + message.deliveries()
                + "}";
    }

    /** Returns a message with a {@code payloadField} as a JSON object up to that field, which the closing brace follows. */
    String beforePayload(StreamEvent.Message message) {
        String object = encode(message, Payload.SEPARATE);
        return object.substring(0, object.length() - 1) + ",";
    }

    /** Returns a buffer that shares the bytes. */
    static Buffer shared(Bytes bytes) {
        return GrpcFrames.wrap(bytes.array(), bytes.offset(), bytes.offset() + bytes.size());
    }

    private String shared(StreamEvent.Message message) {
        Envelope envelope = message.envelope();
        if (envelope.memoryBytes() > MAX_KEPT_BYTES) {
            return fields(message, Payload.AUTO);
        }
        Encoded kept = keptById.get(envelope.messageId());
        if (kept == null || !kept.envelope.refersTo(envelope)) {
            kept = new Encoded(envelope, fields(message, Payload.AUTO));
            keptById.put(envelope.messageId(), kept);
        }
        return kept.fields;
    }

    /** Returns a message without the fields that belong to a subscription. */
    static JsonObject object(String kind, Envelope envelope, Payload form) {
        JsonObject json = new JsonObject().put("kind", kind).put("topic", envelope.topic());
        if (form != Payload.SEPARATE) {
            String text = form == Payload.AUTO ? text(envelope.payload()) : null;
            if (text == null) {
                json.put("payload" + ProtoJson.BASE64, base64(envelope.payload()));
            } else {
                json.put("payload", text);
            }
        }
        json.put("message_id", envelope.messageId())
                .put("timestamp_ms", envelope.timestampMs())
                .put("source_node_id", envelope.source());
        putUnlessEmpty(json, "content_type", envelope.contentType());
        putUnlessEmpty(json, "correlation_id", envelope.correlationId());
        if (!envelope.headers().isEmpty()) {
            JsonObject headers = new JsonObject();
            envelope.headers().forEach(headers::put);
            json.put("headers", headers);
        }
        return json;
    }

    private static String fields(StreamEvent.Message message, Payload form) {
        JsonObject json = object(message.kind().name().toLowerCase(Locale.ROOT), message.envelope(), form);
        String encoded = json.encode();
        return encoded.substring(0, encoded.length() - 1);
    }

    private static void putUnlessEmpty(JsonObject json, String name, String value) {
        if (!value.isEmpty()) {
            json.put(name, value);
        }
    }

    /** Returns the bytes as text, null if they are no UTF-8. */
    private static String text(Bytes payload) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(payload.array(), payload.offset(), payload.size()))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static String base64(Bytes payload) {
        ByteBuffer encoded =
                Base64.getEncoder().encode(ByteBuffer.wrap(payload.array(), payload.offset(), payload.size()));
        return StandardCharsets.ISO_8859_1.decode(encoded).toString();
    }

    /** Returns an event without a message, as the SidecarService names it. */
    static Named encode(StreamEvent.Other event) {
        if (event.notice() instanceof Notice.Gap gap) {
            // Subscribers listen for the warning, which came first.
            Named warning = named(gap.asWarning());
            warning.fields().put("gap", named(gap).fields());
            return warning;
        }
        return named(event.notice());
    }

    private static Named named(Notice notice) {
        MessageEvent encoded = NoticeMessages.event(notice);
        return encoded.getAllFields().entrySet().stream()
                .findFirst()
                .map(field -> new Named(
                        field.getKey().getName(), ProtoJson.write((com.google.protobuf.Message) field.getValue())))
                .orElseThrow();
    }
}
