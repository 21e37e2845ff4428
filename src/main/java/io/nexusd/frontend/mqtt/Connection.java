package io.nexusd.frontend.mqtt;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.util.ReferenceCountUtil;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.listen.ConnectionLimits;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of an MQTT client, from its CONNECT to its end. In: decoded packets, ticks. Runs on the event loop of the sessions. */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final long NS_PER_S = 1_000_000_000L;

    private final MqttNode node;
    private final SendWindow window = new SendWindow(System.nanoTime());
    private final MqttFrontend frontend;
    private final Wire wire;
    private final PacketWriter writer;
    /** The packets of a client that has closed its connection without waiting for the CONNACK. */
    private final Deque<MqttMessage> early = new ArrayDeque<>(0);
    /** These three are null until the CONNECT is read. */
    private String clientId;

    private ConnectRequest request;

    private Caller caller;
    /** These three are null until the CONNACK is sent. */
    private ClientSession session;

    private Publishes publishes;
    private Subscribes subscribes;
    private long expiryS;
    private long askedExpiryS;
    /** 0 unless the keep-alive has passed. */
    private long timedOutAfterNs;

    private boolean hasWill = true;
    private boolean hasAcknowledgements;
    private boolean hasEnded;

    Connection(MqttNode node, MqttFrontend frontend, Channel channel) {
        this.node = node;
        this.frontend = frontend;
        wire = new Wire(node, channel);
        writer = new PacketWriter(wire);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        wire.onPacket();
        if (request != null && session == null) {
            early.add((MqttMessage) message);
        } else {
            read((MqttMessage) message);
        }
    }

    private void read(MqttMessage packet) {
        try {
            if (packet.decoderResult().isFailure()) {
                Throwable cause = packet.decoderResult().cause();
                throw new Violation(
                        cause instanceof MqttIdentifierRejectedException ? Reason.INVALID_CLIENT_ID : Reason.MALFORMED,
                        describe(cause));
            }
            onPacket(packet);
        } catch (Violation violation) {
            fail(violation.reason(), violation.getMessage());
        } finally {
            ReferenceCountUtil.release(packet);
        }
    }

    private static String describe(Throwable cause) {
        return "malformed packet: " + SafeText.excerpt(String.valueOf(cause.getMessage()));
    }

    private void onPacket(MqttMessage packet) {
        if (packet instanceof MqttPublishMessage publish) {
            publishes.onPublish(publish);
        } else if (packet instanceof MqttConnectMessage connect) {
            onConnect(connect);
        } else if (packet instanceof MqttSubscribeMessage subscribe) {
            publishes.flush();
            subscribes.onSubscribe(subscribe);
        } else if (packet instanceof MqttUnsubscribeMessage unsubscribe) {
            publishes.flush();
            subscribes.onUnsubscribe(unsubscribe);
        } else if (packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply) {
            onReply(packet.fixedHeader().messageType(), reply.messageId(), reply.reasonCode() < 0);
        } else if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader farewell) {
            onDisconnect(farewell);
        } else {
            wire.answer(MqttMessage.PINGRESP);
        }
    }

    private void onConnect(MqttConnectMessage packet) {
        wire.pause(Wire.Pause.REQUEST);
        clientId = packet.payload().clientIdentifier();
        request = ConnectRequest.of(packet, wire.isV5(), node);
        clientId = request.clientId();
        writer.setRequest(request);
        expiryS = request.expiryS();
        askedExpiryS = request.askedExpiryS();
        frontend.admit(this);
    }

    /** The caller may connect, and waits for its session. */
    void setCaller(Caller admitted) {
        caller = admitted;
    }

    /**
     * Sends the CONNACK, and what the session has for the client.
     *
     * @param replacesStored whether a stored session has ended for this one
     */
    void accept(ClientSession granted, boolean isPresent, boolean replacesStored) {
        session = granted;
        publishes = new Publishes(this, granted);
        subscribes = new Subscribes(this, granted);
        node.meters().accepted.increment();
        node.meters().connections.incrementAndGet();
        granted.journal().onHeadChanged();
        boolean isContinued = isPresent && !granted.isUnannounced();
        boolean awaitsCommit = replacesStored || granted.journal().isOn();
        granted.setUnannounced(awaitsCommit && !isContinued);
        if (awaitsCommit) {
            wire.holdUntil(node.sessions().store().committed().onSuccess(v -> {
                if (!isClosed()) {
                    granted.onAnnounced();
                }
            }));
        }
        writer.connAck(isContinued);
        granted.onConnected(this, caller);
        awaitEarlierPublishes();
        proceed();
        if (wire.isGone()) {
            while (!early.isEmpty() && wire.isReading()) {
                read(early.remove());
            }
            close(Reason.UNSPECIFIED, "");
        }
    }

    /** The repetition of a QoS 2 packet would be confirmed as a duplicate, although its original may yet be refused. */
    private void awaitEarlierPublishes() {
        if (!session.earlierPublishes().isEmpty()) {
            wire.pause(Wire.Pause.EARLIER_PUBLISHES);
            session.earlierPublishes()
                    .decided()
                    .onComplete(decided -> node.later(() -> wire.resume(Wire.Pause.EARLIER_PUBLISHES)));
        }
    }

    Future<Void> qos2Decided() {
        return publishes.qos2Decided();
    }

    /** Holds back later packets until the changes of a stored session are committed. */
    void awaitCommit() {
        if (session.journal().isOn()) {
            wire.holdUntil(node.sessions().store().committed());
        }
    }

    /** Handles the packets that wait behind a request, before the node ends the connection for no fault of its client. */
    void readWaiting() {
        wire.readWaiting();
    }

    /** Continues after the answer to a request. */
    void proceed() {
        wire.flush();
        deliver();
        wire.resume(Wire.Pause.REQUEST);
    }

    private void deliver() {
        if (session != null && !hasEnded) {
            session.filters().flush();
        }
    }

    /** An answer for an id that is not in use is no error: the client may have it from a session that has ended. */
    private void onReply(MqttMessageType type, int packetId, boolean isFailure) {
        if (type == MqttMessageType.PUBREL) {
            publishes.onRelease(packetId);
            return;
        }
        PacketIds.Packet packet = session.packets().get(packetId);
        if (packet == null) {
            if (type == MqttMessageType.PUBREC && !isFailure) {
                writer.reply(MqttMessageType.PUBREL, packetId, Reason.UNKNOWN_PACKET_ID, "");
            }
            return;
        }
        if ((type == MqttMessageType.PUBACK) != (packet.qos == 1)
                || (type == MqttMessageType.PUBCOMP && packet.state == PacketIds.State.SENT)) {
            throw new Violation(
                    Reason.PROTOCOL_ERROR,
                    type + " is not the next step for packet " + packetId + " with QoS " + packet.qos);
        }
        if (packet.state == PacketIds.State.INTERRUPTED) {
            // It is about to be sent again, and will be answered again.
            return;
        }
        if (packet.state == PacketIds.State.SENT) {
            packet.feed.acknowledge(packet.deliveryId);
            window.onAcknowledged(System.nanoTime());
        }
        hasAcknowledgements = true;
        if (type == MqttMessageType.PUBREC && !isFailure) {
            packet.state = PacketIds.State.RELEASED;
            session.journal().onPartChanged(packetId);
            release(packet);
        } else {
            session.packets().end(packet);
        }
    }

    /** Sends PUBREL. The client would take a later repetition of the message for a new one. */
    void release(PacketIds.Packet packet) {
        awaitCommit();
        writer.release(packet);
    }

    private void onDisconnect(MqttReasonCodeAndPropertiesVariableHeader farewell) {
        long wantedS = Properties.number(farewell.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, expiryS);
        if (expiryS == 0 && wantedS > 0 && node.settings().mqtt().maxSessionExpiryS() > 0) {
            throw new Violation(Reason.PROTOCOL_ERROR, "a session whose expiry interval was 0 cannot get another one");
        }
        askedExpiryS = Properties.number(farewell.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, askedExpiryS);
        expiryS = Math.min(wantedS, node.settings().mqtt().maxSessionExpiryS());
        hasWill &= farewell.reasonCode() != 0;
        wire.close(null);
        end();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (publishes != null) {
            publishes.endRead();
        }
        if (hasAcknowledgements) {
            hasAcknowledgements = false;
            deliver();
        }
        wire.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (wire.isWritable()) {
            node.later(this::deliver);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (early.isEmpty()) {
            wire.close(null);
            end();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        switch (cause) {
            case Violation violation -> fail(violation.reason(), violation.getMessage());
            case DecoderException _ -> fail(Reason.MALFORMED, describe(cause));
            // A write can fail while the core is calling the sink.
            case IOException _ -> node.later(wire::abort);
            default -> {
                LOG.error("MQTT connection failed from={}", wire.channel().remoteAddress(), cause);
                node.later(() -> close(Reason.UNSPECIFIED, ""));
            }
        }
    }

    /** Closes a connection that is overdue. */
    void tick(long nowNs, ConnectionLimits limits) {
        long silentNs = wire.silentNs(nowNs);
        if (wire.isClosed()) {
            end();
        } else if (request == null && wire.ageNs(nowNs) > limits.openingNs(ListenerRole.MQTT)) {
            fail(
                    Closed.UNFINISHED,
                    Reason.PROTOCOL_ERROR,
                    "no CONNECT in time (" + limits.openingKey(ListenerRole.MQTT) + ")");
        } else if (wire.hasIncompletePacket() && silentNs > limits.requestTimeoutNs()) {
            fail(Closed.UNFINISHED, Reason.UNSPECIFIED, "a packet makes no progress (connections.request-timeout-ms)");
        } else if (request != null && request.keepAliveS() > 0 && silentNs > request.keepAliveS() * NS_PER_S * 3 / 2) {
            timedOutAfterNs = silentNs;
            fail(
                    Closed.SILENT,
                    Reason.KEEP_ALIVE_TIMEOUT,
                    "silent for 1.5 times its keep-alive of " + request.keepAliveS() + " s");
        }
    }

    /** Ends the connection because of the client's fault or a limit, which is counted and logged. */
    void fail(Reason reason, String text) {
        fail(Closed.PROTOCOL, reason, text);
    }

    /** As {@link #fail(Reason, String)}, under another kind. */
    void fail(Closed kind, Reason reason, String text) {
        if (!wire.isClosed() && clientId == null) {
            wire.report(kind, text);
        } else if (!wire.isClosed()) {
            node.meters().node.connectionClosed(kind);
        }
        dismiss(reason, text);
    }

    /** Ends the connection, and logs the reason with the client id. */
    void dismiss(Reason reason, String text) {
        if (!wire.isClosed() && clientId != null) {
            ClientLog.Event event =
                    switch (reason) {
                        case TAKEN_OVER -> ClientLog.Event.TAKEOVER;
                        case KEEP_ALIVE_TIMEOUT -> ClientLog.Event.KEEP_ALIVE;
                        default -> session == null ? ClientLog.Event.REFUSED : ClientLog.Event.CLOSED;
                    };
            if (event == ClientLog.Event.TAKEOVER) {
                node.meters().takeovers.increment();
            } else if (event == ClientLog.Event.REFUSED) {
                node.meters().refused.increment();
            }
            if (clientId.isEmpty() || (request != null && request.isAssigned())) {
                node.log().logUnnamed(event, clientId, wire.address(), text);
            } else {
                node.log().log(event, clientId, wire.address(), text);
            }
        }
        close(reason, text);
    }

    /** Ends the connection, with the reason where the protocol can state it. */
    void close(Reason reason, String text) {
        if (wire.holdsFirstPacket()) {
            // The client has no CONNACK yet, which cannot state the reasons that end an accepted connection.
            wire.close(writer.refusal(Reason.BUSY, text));
        } else if (!wire.isClosed()) {
            wire.close(session == null ? writer.refusal(reason, text) : writer.disconnect(reason, text));
        }
        end();
    }

    private void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        frontend.onEnded(this);
        early.forEach(ReferenceCountUtil::release);
        early.clear();
        if (session != null) {
            node.meters().connections.decrementAndGet();
            publishes.flush();
            session.earlierPublishes().add(publishes);
            session.onDisconnected(expiryNs(), will(), willDelayNs(), timedOutAfterNs);
        }
    }

    /** Null for none. */
    PlainPublication will() {
        return hasWill ? request.will() : null;
    }

    /** The time for which the session outlasts this connection. */
    long expiryNs() {
        return expiryS * NS_PER_S;
    }

    /** How much longer the client has asked its session to last. */
    long spareMs() {
        return Math.min(askedExpiryS - expiryS, Integer.MAX_VALUE) * 1000;
    }

    /** A will is due when its session ends, at the latest. */
    long willDelayNs() {
        return Math.min(request.willDelayS(), expiryS) * NS_PER_S;
    }

    /** The number of PUBLISH packets of the client. */
    long published() {
        return publishes.count();
    }

    /** Gives up a will that the client may not publish, or that is published already. */
    void dropWill() {
        hasWill = false;
    }

    /** Sends the values of {@code $SYS} that the client subscribes to and lacks. */
    void report(SystemTopics topics) {
        if (session != null && acceptsMessages()) {
            subscribes.report(topics);
        }
    }

    SystemTopics systemTopics() {
        return frontend.systemTopics();
    }

    boolean acceptsMessages() {
        return wire.isWritable() && !wire.holdsMessages() && !subscribes.isPending() && !isDraining();
    }

    boolean isDraining() {
        return frontend.isDraining();
    }

    boolean isAccepted() {
        return session != null;
    }

    boolean isClosed() {
        return wire.isClosed();
    }

    int window() {
        return request.isWindowStated() || request.keepAliveS() == 0
                ? request.window()
                : window.size(System.nanoTime());
    }

    ConnectRequest request() {
        return request;
    }

    /** Null until the client is admitted. */
    Caller caller() {
        return caller;
    }

    Wire wire() {
        return wire;
    }

    PacketWriter writer() {
        return writer;
    }
}
