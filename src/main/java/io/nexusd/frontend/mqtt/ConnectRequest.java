package io.nexusd.frontend.mqtt;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.model.Bytes;
import io.nexusd.model.Settings;
import io.nexusd.model.Topic;
import io.nexusd.telemetry.SafeText;
import java.util.UUID;

/**
 * What a client asks for in its CONNECT, within the limits of the node.
 *
 * @param isAssigned whether the node has chosen the client id
 * @param keepAliveS 0 for none
 * @param askedExpiryS the expiry without the limit of the node
 * @param window the number of QoS 1 and 2 messages that the client gets before it acknowledges one
 * @param isWindowStated whether the client has a Receive Maximum; otherwise {@link SendWindow} lowers the window
 * @param wantsCopies whether a message comes once for each subscription identifier
 * @param wantsProblems whether refusals of single packets may have a text
 * @param will null for none
 * @param granted the properties of the CONNACK
 */
record ConnectRequest(
        String clientId,
        boolean isAssigned,
        boolean isClean,
        Logins.Login login,
        int keepAliveS,
        long expiryS,
        long askedExpiryS,
        int window,
        boolean isWindowStated,
        boolean wantsCopies,
        long maxPacketBytes,
        int topicAliases,
        boolean wantsProblems,
        PlainPublication will,
        long willDelayS,
        MqttProperties granted) {
    /** The Receive Maximum of the node, and the most that it sends to a client without an acknowledgement. */
    static final int WINDOW = 1024;

    /** The number of topic aliases in each direction. */
    static final int TOPIC_ALIASES = 64;

    /**
     * Reads a packet.
     *
     * @throws Violation if it is refused
     */
    static ConnectRequest of(MqttConnectMessage packet, boolean isV5, MqttNode node) {
        MqttConnectVariableHeader header = packet.variableHeader();
        MqttConnectPayload payload = packet.payload();
        MqttProperties asked = header.properties();
        Settings.Mqtt limits = node.settings().mqtt();
        if (asked.getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            throw new Violation(
                    Reason.BAD_AUTHENTICATION_METHOD,
                    "no authentication method is supported; send a token as the password");
        }
        boolean isAssigned = payload.clientIdentifier().isEmpty();
        if (isAssigned && !isV5 && !header.isCleanSession()) {
            throw new Violation(
                    Reason.INVALID_CLIENT_ID, "a session needs a client id; send one, or set Clean Session");
        }
        MqttProperties granted = new MqttProperties();
        granted.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, WINDOW));
        granted.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS_MAXIMUM, TOPIC_ALIASES));
        granted.add(new IntegerProperty(MqttProperties.MAXIMUM_PACKET_SIZE, node.maxPacketBytes()));
        String clientId = isAssigned ? UUID.randomUUID().toString() : payload.clientIdentifier();
        if (isAssigned) {
            granted.add(new StringProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, clientId));
        }
        int keepAliveS = header.keepAliveTimeSeconds();
        if (isV5 && limits.maxKeepAliveS() > 0 && (keepAliveS == 0 || keepAliveS > limits.maxKeepAliveS())) {
            keepAliveS = limits.maxKeepAliveS();
            granted.add(new IntegerProperty(MqttProperties.SERVER_KEEP_ALIVE, keepAliveS));
        }
        long expiryS = Properties.number(
                asked, MqttProperties.SESSION_EXPIRY_INTERVAL, isV5 || header.isCleanSession() ? 0 : Long.MAX_VALUE);
        long askedExpiryS = expiryS;
        if (expiryS > limits.maxSessionExpiryS()) {
            expiryS = limits.maxSessionExpiryS();
            granted.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, (int) expiryS));
        }
        byte[] password = payload.passwordInBytes();
        return new ConnectRequest(
                clientId,
                isAssigned,
                header.isCleanSession(),
                new Logins.Login(payload.userName(), password == null ? null : Bytes.wrap(password)),
                keepAliveS,
                expiryS,
                askedExpiryS,
                (int) Math.min(WINDOW, Properties.number(asked, MqttProperties.RECEIVE_MAXIMUM, WINDOW)),
                Properties.number(asked, MqttProperties.RECEIVE_MAXIMUM, 0) > 0,
                // The standard allows both forms. Node-RED, which always sets this property, ignores a packet with
                // several
                // identifiers, and the conformance tests of Eclipse Paho accept only that form.
                Properties.number(asked, MqttProperties.REQUEST_RESPONSE_INFORMATION, 0) == 1,
                Properties.number(asked, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE),
                (int) Math.min(TOPIC_ALIASES, Properties.number(asked, MqttProperties.TOPIC_ALIAS_MAXIMUM, 0)),
                Properties.number(asked, MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) == 1,
                header.isWillFlag() ? will(header, payload) : null,
                Properties.number(payload.willProperties(), MqttProperties.WILL_DELAY_INTERVAL, 0),
                granted);
    }

    private static PlainPublication will(MqttConnectVariableHeader header, MqttConnectPayload payload) {
        if (payload.willTopic() == null) {
            throw new Violation(
                    Reason.INVALID_TOPIC, "the topic of the will has more than " + Topic.MAX_BYTES + " bytes");
        }
        return MessageMapping.toMesh(
                payload.willTopic(),
                payload.willMessageInBytes(),
                header.willQos(),
                header.isWillRetain(),
                payload.willProperties(),
                "");
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "CONNECT of " + SafeText.excerpt(clientId);
    }
}
