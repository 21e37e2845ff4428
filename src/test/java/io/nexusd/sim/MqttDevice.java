package io.nexusd.sim;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.nexusd.sim.world.Host;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One connection of an MQTT 5 client. It acknowledges messages of QoS 1, and sends no pings. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write shows as a missing answer.
public final class MqttDevice {
    private final Simulation sim;
    private final Host host;
    private final Channel channel;
    private final List<MqttMessage> packets = new ArrayList<>();
    private final List<String> texts = new ArrayList<>();
    private Consumer<MqttMessage> listener = packet -> {};
    private boolean acknowledges = true;
    private int lastId;

    MqttDevice(Simulation sim, Host host, SimNode node) {
        this.sim = sim;
        this.host = host;
        channel = Dial.await(
                sim,
                host,
                node.ip(),
                SimNode.MQTT_PORT,
                MqttEncoder.INSTANCE,
                new MqttDecoder(1 << 24),
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object packet) {
                        read((MqttMessage) packet);
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        context.close();
                    }
                });
    }

    /** Passes each later packet on. The listener must not wait. */
    public void onPacket(Consumer<MqttMessage> newListener) {
        listener = newListener;
    }

    private void read(MqttMessage packet) {
        listener.accept(packet);
        packets.add(packet);
        if (packet instanceof MqttPublishMessage message) {
            texts.add(message.payload().toString(StandardCharsets.UTF_8).strip());
            if (acknowledges && message.fixedHeader().qosLevel() == MqttQoS.AT_LEAST_ONCE) {
                send(MqttMessageBuilders.pubAck()
                        .packetId(message.variableHeader().packetId())
                        .build());
            }
        }
    }

    /** A CONNECT that continues the session of a client, and keeps it for a time after the connection. */
    public static MqttMessageBuilders.ConnectBuilder session(String clientId, Duration expiry) {
        MqttProperties properties = new MqttProperties();
        properties.add(
                new MqttProperties.IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, (int) expiry.toSeconds()));
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .cleanSession(false)
                .keepAlive(0)
                .properties(properties);
    }

    /** Connects with a session that lasts an hour, and waits for the answer. */
    public MqttConnAckVariableHeader connect(String clientId) {
        return connect(session(clientId, Duration.ofHours(1)));
    }

    public MqttConnAckVariableHeader connect(MqttMessageBuilders.ConnectBuilder connect) {
        return ((MqttConnAckMessage) exchange(connect.build(), MqttMessageType.CONNACK)).variableHeader();
    }

    /** Subscribes with QoS 1, and waits for the answer. */
    public MqttMessage subscribe(String filter) {
        return exchange(
                MqttMessageBuilders.subscribe()
                        .messageId(++lastId)
                        .addSubscription(MqttQoS.AT_LEAST_ONCE, filter)
                        .build(),
                MqttMessageType.SUBACK);
    }

    public static MqttMessageBuilders.PublishBuilder message(String topic, String text, int qos, int packetId) {
        return MqttMessageBuilders.publish()
                .messageId(packetId)
                .qos(MqttQoS.valueOf(qos))
                .topicName(topic)
                .payload(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    /** Publishes with QoS 1, and waits for the answer. */
    public MqttMessage publish(String topic, String text) {
        return exchange(message(topic, text, 1, ++lastId).build(), MqttMessageType.PUBACK);
    }

    /** Sends a packet, and waits for the next one of a type. */
    public MqttMessage exchange(MqttMessage packet, MqttMessageType answer) {
        int before = packets(answer).size();
        send(packet);
        sim.await(answer + " for " + host.name(), () -> packets(answer).size() > before);
        return packets(answer).get(before);
    }

    public void send(MqttMessage packet) {
        channel.writeAndFlush(packet);
    }

    public void stopAcknowledging() {
        acknowledges = false;
    }

    public void disconnect() {
        channel.writeAndFlush(MqttMessageBuilders.disconnect().build()).addListener(ChannelFutureListener.CLOSE);
    }

    /** Closes the connection without a DISCONNECT. */
    public void kill() {
        host.exit();
    }

    /** Falls silent without closing the connection. */
    public void vanish() {
        host.vanish();
    }

    public boolean isOpen() {
        return host.isAlive() && channel.isOpen();
    }

    /** The payloads that it has received, without the padding of a {@link Publisher}. */
    public List<String> texts() {
        return texts;
    }

    public List<MqttMessage> packets(MqttMessageType type) {
        return packets.stream()
                .filter(packet -> packet.fixedHeader().messageType() == type)
                .toList();
    }
}
