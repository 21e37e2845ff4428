package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.nexusd.codec.JsonElements;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.MqttQos;
import io.nexusd.model.Topic;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Translates between a PUBLISH and a message of the mesh. What the mesh has no field for travels in headers; docs/clients/mqtt.md lists them. */
final class MessageMapping {
    private static final String QOS = MqttQos.HEADER;
    private static final String UTF8 = "mqtt-utf8";
    private static final String SENDER = "mqtt-sender";
    /** The user properties in order, as JSON: the name of a header, or a name and a value that no header can hold. */
    private static final String ORDER = "mqtt-properties";

    private static final String REPLY_TO = "reply-to";
    private static final Set<String> RESERVED = Set.of(QOS, UTF8, SENDER, ORDER, REPLY_TO);
    private static final List<Map<String, String>> ONLY_QOS = List.of(Map.of(QOS, "0"), Map.of(QOS, "1"), Map.of());
    private static final String BINARY = "base64:";

    private MessageMapping() {}

    /**
     * Returns the request to publish.
     *
     * @param sender identifies a client that must not get its own messages; otherwise empty
     */
    static PlainPublication toMesh(
            String topic, byte[] payload, int qos, boolean retain, MqttProperties properties, String sender) {
        String contentType = Properties.text(properties, MqttProperties.CONTENT_TYPE);
        return new PlainPublication(
                MqttTopics.toPublished(topic),
                Bytes.wrap(payload),
                contentType == null ? "" : contentType,
                retain,
                properties.getProperty(MqttProperties.CORRELATION_DATA) instanceof BinaryProperty data
                        ? correlationId(data.value())
                        : "",
                Properties.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 0) * 1000,
                properties.isEmpty() && sender.isEmpty() ? ONLY_QOS.get(qos) : headers(qos, properties, sender));
    }

    private static Map<String, String> headers(int qos, MqttProperties properties, String sender) {
        Map<String, String> headers = new HashMap<>(ONLY_QOS.get(qos));
        if (!sender.isEmpty()) {
            headers.put(SENDER, sender);
        }
        if (Properties.number(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, 0) == 1) {
            headers.put(UTF8, "1");
        }
        String replyTo = Properties.text(properties, MqttProperties.RESPONSE_TOPIC);
        if (replyTo != null) {
            if (replyTo.isEmpty() || Topic.hasWildcard(replyTo)) {
                throw new Violation(Reason.PROTOCOL_ERROR, "the response topic must be a topic without wildcards");
            }
            headers.put(REPLY_TO, MqttTopics.toPublished(replyTo));
        }
        JsonArray order = new JsonArray();
        for (MqttProperties.MqttProperty<?> user : properties.getProperties(MqttProperties.USER_PROPERTY)) {
            StringPair stated = (StringPair) user.value();
            StringPair pair = new StringPair(JobHeaders.optionName(stated.key), stated.value);
            if (AppliedOptions.isOption(pair.key) && headers.containsKey(pair.key)) {
                // It was appended to the properties of a received message.
                AppliedOptions.set(headers, pair.key, pair.value);
                continue;
            }
            boolean isHeader = !pair.key.isEmpty()
                    && !RESERVED.contains(pair.key)
                    && headers.putIfAbsent(pair.key, pair.value) == null;
            order.add(isHeader ? pair.key : JsonArray.of(pair.key, pair.value));
        }
        if (order.size() > 1 || (order.size() == 1 && !(order.getValue(0) instanceof String))) {
            headers.put(ORDER, order.encode());
        }
        return headers;
    }

    /** The reason to refuse a request whose response topic nobody could publish on. */
    static Optional<PublishRefusal> problemWithResponseTopic(PlainPublication request) {
        String replyTo = request.headers().get(REPLY_TO);
        return replyTo == null
                ? Optional.empty()
                : Topic.problemWithTopic(replyTo)
                        .map(problem -> new PublishRefusal(PublishRefusal.Reason.INVALID, "the response " + problem));
    }

    /** Data that is no plain text is encoded, so that a responder of any protocol returns it unchanged. */
    private static String correlationId(byte[] data) {
        String text = new String(data, StandardCharsets.UTF_8);
        boolean isText = !text.isEmpty()
                && !text.startsWith(BINARY)
                && text.chars().noneMatch(c -> c == 0xFFFD || Character.isISOControl(c));
        return isText ? text : BINARY + Base64.getEncoder().encodeToString(data);
    }

    private static byte[] correlationData(String id) {
        byte[] plain = id.getBytes(StandardCharsets.UTF_8);
        try {
            byte[] decoded = id.startsWith(BINARY) ? Base64.getDecoder().decode(id.substring(BINARY.length())) : plain;
            return correlationId(decoded).equals(id) ? decoded : plain;
        } catch (IllegalArgumentException e) {
            return plain;
        }
    }

    /** The QoS with which a message was published. The messages of other protocols are confirmed, and count as 2. */
    static int qos(Envelope message) {
        String stated = message.headers().get(QOS);
        return "0".equals(stated) ? 0 : "1".equals(stated) ? 1 : 2;
    }

    static boolean isFrom(Envelope message, String sender) {
        return sender.equals(message.headers().get(SENDER));
    }

    /**
     * Returns the properties of a message for a client of version 5.
     *
     * @param leftOut gets the name of each field that MQTT cannot carry
     */
    static MqttProperties properties(Envelope message, long nowNs, Consumer<String> leftOut) {
        MqttProperties properties = new MqttProperties();
        Map<String, String> headers = message.headers();
        if (message.expiresNs() != Envelope.NEVER) {
            long seconds = Math.max(1, (message.expiresNs() - nowNs + 999_999_999) / 1_000_000_000);
            properties.add(new IntegerProperty(
                    MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (int) Math.min(0xFFFF_FFFFL, seconds)));
        }
        if (!message.contentType().isEmpty() && admits("content type", message.contentType(), leftOut)) {
            properties.add(new StringProperty(MqttProperties.CONTENT_TYPE, message.contentType()));
        }
        if (!message.correlationId().isEmpty()) {
            byte[] data = correlationData(message.correlationId());
            if (data.length <= Properties.MAX_VALUE_BYTES) {
                properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, data));
            } else {
                leftOut.accept("correlation id");
            }
        }
        if (headers.size() > (headers.containsKey(QOS) ? 1 : 0)) {
            addHeaders(message, properties, leftOut);
        }
        return properties;
    }

    private static void addHeaders(Envelope message, MqttProperties properties, Consumer<String> leftOut) {
        Map<String, String> headers = message.headers();
        if (headers.containsKey(UTF8) && isText(message.payload())) {
            properties.add(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1));
        } else if (headers.containsKey(UTF8)) {
            // A client that checks the payload would disconnect.
            leftOut.accept("payload format indicator");
        }
        Map<String, String> rest = new HashMap<>(headers);
        rest.keySet().removeAll(RESERVED);
        String replyTo = headers.get(REPLY_TO);
        if (replyTo != null && isAnswerable(replyTo)) {
            properties.add(new StringProperty(MqttProperties.RESPONSE_TOPIC, MqttTopics.fromMesh(replyTo)));
        } else if (replyTo != null) {
            rest.put(REPLY_TO, replyTo);
        }
        List<StringPair> pairs = new ArrayList<>();
        for (Object entry : order(headers.get(ORDER), leftOut)) {
            if (entry instanceof String name && rest.containsKey(name)) {
                pairs.add(new StringPair(name, rest.remove(name)));
            } else if (entry instanceof JsonArray pair && pair.size() == 2) {
                pairs.add(new StringPair(String.valueOf(pair.getValue(0)), String.valueOf(pair.getValue(1))));
            }
        }
        rest.forEach((name, value) -> pairs.add(new StringPair(name, value)));
        for (StringPair pair : pairs) {
            if (admits(pair.key, pair.key, leftOut) && admits(pair.key, pair.value, leftOut)) {
                properties.add(new UserProperty(pair.key, pair.value));
            }
        }
    }

    private static boolean isText(Bytes payload) {
        return ByteBufUtil.isText(
                Unpooled.wrappedBuffer(payload.array(), payload.offset(), payload.size()), StandardCharsets.UTF_8);
    }

    /** Whether a client accepts a topic of the mesh as a response topic, and is not disconnected for a response on it. */
    private static boolean isAnswerable(String topic) {
        return Topic.problemWithTopic(topic).isEmpty()
                && !Properties.hasNoncharacter(topic)
                && Topic.problemWithTopic(MqttTopics.toPublished(MqttTopics.fromMesh(topic)))
                        .isEmpty();
    }

    private static JsonArray order(String json, Consumer<String> leftOut) {
        if (json != null && JsonElements.areTooMany(json)) {
            leftOut.accept(ORDER);
            return new JsonArray();
        }
        try {
            return json == null ? new JsonArray() : new JsonArray(json);
        } catch (DecodeException e) {
            leftOut.accept(ORDER);
            return new JsonArray();
        }
    }

    private static boolean admits(String name, String text, Consumer<String> leftOut) {
        boolean isValid = Properties.isValid(text);
        if (!isValid) {
            leftOut.accept(name);
        }
        return isValid;
    }
}
