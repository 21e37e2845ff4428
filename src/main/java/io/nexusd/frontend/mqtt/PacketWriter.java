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
                .sessionPresent(isPresent)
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

    /**
     * Writes a PUBLISH, unless it is larger than the client accepts.
     *
     * @param packet null for QoS 0
     * @return whether it was written
     */
    boolean publish(Envelope message, FilterSet.Match match, PacketIds.Packet packet, boolean isRepeated, long nowNs) {
        String topic = MqttTopics.fromMesh(message.topic());
        MqttProperties properties = MqttProperties.NO_PROPERTIES;
        Bytes payload = message.payload();
        if (wire.isV5()) {
            properties = MessageMapping.properties(message, nowNs, this::onLeftOut);
            for (int identifier : match.identifiers()) {
                properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, identifier));
            }
            int bytes = Properties.bytes(topic) + (packet == null ? 0 : Short.BYTES) + payload.size();
            if (!fits(bytes, properties, 0)) {
                warn("a message on '" + topic + "' with " + payload.size() + " bytes is not sent, because the client's"
                        + " Maximum Packet Size is " + request.maxPacketBytes());
                return false;
            }
            // An alias takes three bytes, and may lengthen the length of the properties.
            topic = request.topicAliases() > 0 && fits(bytes, properties, 4) ? aliased(topic, properties) : topic;
        }
        MqttQoS qos = MqttQoS.valueOf(packet == null ? 0 : packet.qos);
        wire.write(new MqttPublishMessage(
                new MqttFixedHeader(MqttMessageType.PUBLISH, isRepeated, qos, match.retain(), 0),
                new MqttPublishVariableHeader(topic, packet == null ? 0 : packet.id, properties),
                Unpooled.wrappedBuffer(payload.array(), payload.offset(), payload.size())));
        return true;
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
        warn("a message is sent without '" + SafeText.excerpt(field) + "', which MQTT cannot carry");
    }

    private void warn(String problem) {
        wire.node().warn(SafeText.excerpt(request.clientId()), problem);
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
