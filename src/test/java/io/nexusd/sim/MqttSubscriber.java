package io.nexusd.sim;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.nexusd.security.Sha256;
import io.nexusd.sim.Timeline.Period;
import io.nexusd.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A device with a persistent MQTT session and one filter of QoS 1. As behind a load balancer, each of its connections goes to the next node.
 * It subscribes again when its session is gone.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write shows as silence.
final class MqttSubscriber extends Receiver {
    private static final long TICK_NS = 1000 * World.MS;
    private static final long PING_NS = 5 * TICK_NS;

    /** Longer than a node lets a client wait for its CONNACK. */
    private static final long SILENCE_NS = 12 * TICK_NS;

    /** A session that another daemon has not continued, with those that had it in memory while the device connected, or at their end. */
    record Loss(List<Daemon> holders, Daemon successor, long noticedNs) {}

    final List<Loss> losses = new ArrayList<>();

    /** The times in which it had a subscription; the last one is open. */
    final List<Period> sessions = new ArrayList<>();

    /** QoS 1 allows a message again on a later connection, but not on the same one. */
    final List<Publication> repeated = new ArrayList<>();

    /** When a CONNACK has told it of a new session. */
    private final List<Long> startsNs = new ArrayList<>();

    /** When a CONNACK has told it that its session is present. */
    private final List<Long> continuationsNs = new ArrayList<>();

    private final List<SimNode> nodes;
    private final Set<Publication> onThisConnection = new HashSet<>();
    private Channel channel;
    private int connections;
    private long heardNs;
    private long returnsNs;

    /** The daemon that has last had its subscription; null if none has. */
    private Daemon holder;

    private long heldNs;

    private long acceptedNs;

    /** The daemons that had the session at a CONNECT since the last accepted one. */
    private final Set<Daemon> holders = new LinkedHashSet<>();

    MqttSubscriber(Simulation sim, String filter, List<SimNode> nodes) {
        super(sim, sim.newHost("mqtt"), filter);
        this.nodes = nodes;
        sim.ledger.devices.add(this);
        host.execute(this::tick);
    }

    boolean isSubscribed() {
        return holder != null && holder.end == null && channel.isActive() && heldNs == heardNs;
    }

    @Override
    boolean hasStartedOver(long fromNs, long toNs) {
        return startsNs.stream().skip(1).anyMatch(startNs -> fromNs <= startNs && startNs <= toNs);
    }

    /** Whether it went on with an outdated copy of its session, while the current one was on a disk that returned between these times. */
    boolean hasContinuedAnOutdatedCopy(long fromNs, long toNs) {
        return outages().stream()
                .filter(outage -> fromNs <= outage.fromNs() && outage.toNs() <= toNs)
                .anyMatch(outage -> continuationsNs.stream().anyMatch(outage::contains));
    }

    /** Whether a message from before a SUBACK has arrived on a later connection. The clock of its origin cannot tell it from one that is due. */
    boolean hasRecoveredEarlier(Publication message, long arrivalNs) {
        return sessions.stream()
                .anyMatch(session -> message.sentNs < session.fromNs()
                        && continuationsNs.stream().anyMatch(atNs -> session.fromNs() < atNs && atNs <= arrivalNs));
    }

    /** Closes the connection without a DISCONNECT, and goes to the next node. */
    void move() {
        sim.note("move " + name());
        host.execute(() -> channel.close());
    }

    /** Closes the connection for a time, and returns the daemon that has the session; null for none. */
    Daemon leave(Duration time) {
        returnsNs = sim.world.nowNs() + time.toNanos();
        move();
        return holder;
    }

    private void tick() {
        long silentNs = sim.world.nowNs() - heardNs;
        if (channel == null || !channel.isOpen() || silentNs > (channel.isActive() ? SILENCE_NS : PING_NS)) {
            if (sim.world.nowNs() >= returnsNs) {
                connect();
            }
        } else if (silentNs > PING_NS && isSubscribed()) {
            channel.writeAndFlush(MqttMessage.PINGREQ);
        }
        host.after(TICK_NS, this::tick);
    }

    private void connect() {
        if (channel != null) {
            channel.close();
        }
        onThisConnection.clear();
        heardNs = sim.world.nowNs();
        SimNode node = nodes.get(connections++ % nodes.size());
        ChannelFuture dial = Dial.begin(
                host,
                node.ip(),
                SimNode.MQTT_PORT,
                MqttEncoder.INSTANCE,
                new MqttDecoder(),
                new SimpleChannelInboundHandler<MqttMessage>() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        findHolders();
                        context.writeAndFlush(
                                MqttDevice.session(name(), Duration.ofDays(1)).build());
                    }

                    @Override
                    protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
                        read(packet);
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        context.close();
                    }
                });
        channel = dial.channel();
    }

    private void read(MqttMessage packet) {
        heardNs = sim.world.nowNs();
        Daemon daemon = sim.daemons.get(host.lastSender());
        machines.add(daemon.ip);
        if (packet instanceof MqttConnAckMessage answer) {
            if (answer.variableHeader().connectReturnCode() != MqttConnectReturnCode.CONNECTION_ACCEPTED) {
                channel.close();
                return;
            }
            onAccepted(daemon, answer.variableHeader().isSessionPresent());
        } else if (packet instanceof MqttSubAckMessage) {
            holder = daemon;
            sinceNs = Math.min(sinceNs, heardNs);
            sessions.add(new Period(heardNs, Timeline.OPEN));
        } else if (packet instanceof MqttPublishMessage message) {
            onMessage(message);
        }
        if (holder != null) {
            holder = daemon;
            heldNs = heardNs;
        }
    }

    private void onAccepted(Daemon daemon, boolean isPresent) {
        sim.world.journal().add(name(), (isPresent ? "continues its session at " : "has a new session at ") + daemon);
        (isPresent ? continuationsNs : startsNs).add(heardNs);
        if (!isPresent && holder != null) {
            findHolders();
            holders.remove(daemon);
            losses.add(new Loss(List.copyOf(holders), daemon, heardNs));
            sessions.add(new Period(sessions.remove(sessions.size() - 1).fromNs(), heldNs));
            holder = null;
        }
        holders.clear();
        acceptedNs = heardNs;
        if (holder == null) {
            channel.writeAndFlush(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .addSubscription(MqttQoS.AT_LEAST_ONCE, filter)
                    .build());
        }
    }

    @Override
    List<Period> outages() {
        String key = key();
        return sim.daemons.values().stream()
                .filter(last -> last.hasDisk && last.heldAlone.sessions().contains(key))
                .map(last -> new Period(
                        last.stopNs,
                        sim.daemons.values().stream()
                                .filter(next -> next.ip.equals(last.ip)
                                        && next.startNs >= last.endNs
                                        && next.openNs <= next.endNs)
                                .mapToLong(next -> next.startNs)
                                .min()
                                .orElse(Timeline.OPEN)))
                .filter(outage -> !hasStartedOver(outage.fromNs(), outage.toNs()))
                .toList();
    }

    private String key() {
        return Sha256.hex(name()).substring(0, 32);
    }

    private void findHolders() {
        String key = key();
        sim.daemons.values().stream()
                .filter(daemon -> daemon.endNs >= acceptedNs || daemon.equals(holder))
                .filter(daemon ->
                        (daemon.end == null ? Contents.sessions(daemon) : daemon.held.sessions()).contains(key))
                .forEach(holders::add);
    }

    private void onMessage(MqttPublishMessage message) {
        Publication publication = sim.ledger.find(message.payload().toString(StandardCharsets.UTF_8));
        if (!onThisConnection.add(publication)) {
            repeated.add(publication);
        } else if (!received.contains(publication)) {
            onArrival(publication);
        }
        channel.writeAndFlush(MqttMessageBuilders.pubAck()
                .packetId(message.variableHeader().packetId())
                .build());
    }
}
