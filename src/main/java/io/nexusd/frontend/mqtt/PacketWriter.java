package io.nexusd.frontend.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.SafeText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the packets for one client, in its version and within the limits that it has stated. It flushes nothing. */
final class PacketWriter {
    /** More than the bytes around a reason string in any packet, the codes of a SUBACK aside. */
    private static final int AROUND_TEXT_BYTES = 16;

    private final Wire wire;
    private final Map<String, Integer> aliases = new HashMap<>(2);
    /** Null until the CONNECT is read. */
    private ConnectRequest request;

    PacketWriter(Wire wire) {
        this.wire = wire;
    }

    void setRequest(ConnectRequest read) {
        request = read;
    }

    void connAck(boolean isPresent) {
        wire.answer(MqttMessageBuilders.connAck()
                .returnCode(MqttConnectReturnCode.CONNECTION_ACCEPTED)
                // Version 3.1 reserves the flag.
                .sessionPresent(isPresent && wire.dialect().level() != Dialect.V3_1)
                .properties(request.granted())
                .build());
    }

    /** The CONNACK that refuses a connection; null if the version of the client has none for the reason. */
    Object refusal(Reason reason, String text) {
        if (!wire.isV5()) {
            return reason.olderCode == Reason.NO_CODE
                    ? null
                    : Unpooled.wrappedBuffer(new byte[] {0x20, 2, 0, (byte) reason.olderCode});
        }
        if (wire.packets() == 0) {
            // The encoder learns the version from a decoded CONNECT.
            return Unpooled.wrappedBuffer(new byte[] {0x20, 3, 0, (byte) reason.code, 0});
        }
        return MqttMessageBuilders.connAck()
                .returnCode(MqttConnectReturnCode.valueOf((byte) reason.code))
                .properties(explanation(text, 0))
                .build();
    }

    /** The DISCONNECT with a reason; null for version 3.1.1, where only clients send one. */
    Object disconnect(Reason reason, String text) {
        return wire.isV5()
                ? new MqttMessage(
                        header(MqttMessageType.DISCONNECT, 0),
                        new MqttReasonCodeAndPropertiesVariableHeader((byte) reason.code, explanation(text, 0)))
                : null;
    }

    /** Writes a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    void reply(MqttMessageType type, int packetId, Reason reason, String text) {
        wire.answer(new MqttMessage(
                header(type, type == MqttMessageType.PUBREL ? 1 : 0),
                new MqttPubReplyMessageVariableHeader(packetId, (byte) reason.code, problem(text, 0))));
    }

    /** Acknowledges a publish that has made no new job. User properties are subject to the same limits as a reason string. */
    void duplicate(MqttMessageType type, int packetId, String originalId) {
        String name = "nexusd-duplicate-of";
        MqttProperties properties = new MqttProperties();
        if (!problem(name + originalId, Short.BYTES).isEmpty()) {
            properties.add(new MqttProperties.UserProperty(name, originalId));
        }
        wire.answer(new MqttMessage(
                header(type, 0),
                new MqttPubReplyMessageVariableHeader(packetId, (byte) Reason.SUCCESS.code, properties)));
    }

    void release(PacketIds.Packet packet) {
        reply(MqttMessageType.PUBREL, packet.id, Reason.SUCCESS, "");
    }

    /** Writes a SUBACK with the granted QoS or the reason code of each filter. */
    void subAck(int packetId, List<Integer> codes, String text) {
        wire.answer(
                new MqttSubAckMessage(
                        header(MqttMessageType.SUBACK, 0),
                        new MqttMessageIdAndPropertiesVariableHeader(packetId, problem(text, codes.size())),
                        new MqttSubAckPayload(codes.stream()
                                .map(code -> wire.isV5() ? code : Math.min(code, Reason.UNSPECIFIED.code))
                                .toList())),
                codes.size());
    }

    void unsubAck(int packetId, List<Reason> reasons) {
        wire.answer(
                new MqttUnsubAckMessage(
                        header(MqttMessageType.UNSUBACK, 0),
                        new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
                        new MqttUnsubAckPayload(reasons.stream()
                                .map(reason -> (short) reason.code)
                                .toList())),
                reasons.size());
    }

    /** False for nearly all messages, which then need no further check. */
    boolean mayRefuse(Envelope message) {
        return request.maxPacketBytes() != Long.MAX_VALUE || Properties.hasNoncharacter(message.topic());
    }

    /** The reason why the client cannot take a message; null if it can. */
    String problemWith(Envelope message, FilterSet.Match match) {
        if (Properties.hasNoncharacter(message.topic())) {
            return "its topic has a Unicode noncharacter, for which clients may disconnect";
        }
        if (request.maxPacketBytes() == Long.MAX_VALUE) {
            return null;
        }
        MqttProperties properties = properties(message, match, System.nanoTime(), field -> {});
        return fits(bytes(message, match.qos() > 0), properties, 0)
                ? null
                : "with a payload of " + message.payload().size()
                        + " bytes it exceeds the client's Maximum Packet Size of " + request.maxPacketBytes();
    }

    private static MqttProperties properties(
            Envelope message, FilterSet.Match match, long nowNs, Consumer<String> leftOut) {
        MqttProperties properties = MessageMapping.properties(message, nowNs, leftOut);
        for (int identifier : match.identifiers()) {
            properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, identifier));
        }
        return properties;
    }

    /** The size of a PUBLISH without its first byte, its length and its properties. */
    private static int bytes(Envelope message, boolean hasPacketId) {
        return Properties.bytes(MqttTopics.fromMesh(message.topic()))
                + (hasPacketId ? Short.BYTES : 0)
                + message.payload().size();
    }

    /**
     * Writes a PUBLISH for which there is no {@link #problemWith problem}.
     *
     * @param packet null for QoS 0
     */
    void publish(Envelope message, FilterSet.Match match, PacketIds.Packet packet, boolean isRepeated, long nowNs) {
        List<Integer> identifiers = match.identifiers();
        if (identifiers.size() < 2 || !request.wantsCopies()) {
            write(message, match, packet, isRepeated, nowNs);
            return;
        }
        // The last copy has the packet id, so its acknowledgement shows that the others have arrived.
        List<Integer> distinct = identifiers.stream().distinct().toList();
        for (int i = 0; i < distinct.size(); i++) {
            boolean isLast = i == distinct.size() - 1;
            FilterSet.Match one = new FilterSet.Match(match.qos(), match.retain(), List.of(distinct.get(i)));
            write(message, one, isLast ? packet : null, isLast && isRepeated, nowNs);
        }
    }

    private void write(
            Envelope message, FilterSet.Match match, PacketIds.Packet packet, boolean isRepeated, long nowNs) {
        String topic = MqttTopics.fromMesh(message.topic());
        MqttProperties properties = MqttProperties.NO_PROPERTIES;
        Bytes payload = message.payload();
        if (wire.isV5()) {
            properties = properties(message, match, nowNs, this::onLeftOut);
            // An alias takes three bytes, and may lengthen the length of the properties.
            if (request.topicAliases() > 0 && fits(bytes(message, packet != null), properties, 4)) {
                topic = aliased(topic, properties);
            }
        }
        wire.node().meters().publishesSent++;
        MqttQoS qos = MqttQoS.valueOf(packet == null ? 0 : packet.qos);
        wire.write(new MqttPublishMessage(
                new MqttFixedHeader(MqttMessageType.PUBLISH, isRepeated, qos, match.retain(), 0),
                new MqttPublishVariableHeader(topic, packet == null ? 0 : packet.id, properties),
                Unpooled.wrappedBuffer(payload.array(), payload.offset(), payload.size())));
    }

    private boolean fits(int otherBytes, MqttProperties properties, int spareBytes) {
        if (request.maxPacketBytes() == Long.MAX_VALUE) {
            return true;
        }
        int length = otherBytes + Properties.bytes(properties) + spareBytes;
        return 1L + Properties.lengthBytes(length) + length <= request.maxPacketBytes();
    }

    /** Adds the alias of a topic while there are free ones; returns the topic as it is written. */
    private String aliased(String topic, MqttProperties properties) {
        boolean isKnown = aliases.containsKey(topic);
        if (isKnown || aliases.size() < request.topicAliases()) {
            aliases.putIfAbsent(topic, aliases.size() + 1);
            properties.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS, aliases.get(topic)));
        }
        return isKnown ? "" : topic;
    }

    private void onLeftOut(String field) {
        wire.node()
                .log()
                .log(
                        ClientLog.Event.PROBLEM,
                        request.clientId(),
                        wire.address(),
                        "a message is sent without '" + SafeText.excerpt(field) + "', which MQTT cannot carry");
    }

    private MqttProperties problem(String text, int otherBytes) {
        return request.wantsProblems() ? explanation(text, otherBytes) : MqttProperties.NO_PROPERTIES;
    }

    private MqttProperties explanation(String text, int otherBytes) {
        String shown = text.isEmpty() ? text : SafeText.escaped(text);
        long limit = request == null ? Long.MAX_VALUE : request.maxPacketBytes();
        if (shown.isEmpty()
                || !Properties.isValid(shown)
                || Properties.bytes(shown) + AROUND_TEXT_BYTES + otherBytes > limit) {
            return MqttProperties.NO_PROPERTIES;
        }
        MqttProperties properties = new MqttProperties();
        properties.add(new StringProperty(MqttProperties.REASON_STRING, shown));
        return properties;
    }

    private static MqttFixedHeader header(MqttMessageType type, int qos) {
        return new MqttFixedHeader(type, false, MqttQoS.valueOf(qos), false, 0);
    }
}
