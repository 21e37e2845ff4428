package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.tls.PeerCertificates;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The bytes of one connection: when they are read, how much memory they hold, and how the connection ends. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which the connection notices.
final class Wire extends ChannelInboundHandlerAdapter {
    /** Answers that a client has not read. Beyond this number, it has to read before it may send more. */
    private static final int MAX_UNREAD_ANSWERS = 2048;
    /** Closing a socket with unread input resets it, and the client may then lose the reason. */
    private static final long LINGER_MS = 2000;

    /** The reasons for which nothing is read. */
    enum Pause {
        /** A CONNECT or SUBSCRIBE is not answered yet. */
        REQUEST,
        /** A packet was refused, and the connection ends when the earlier ones are answered. */
        REFUSAL,
        PUBLISHES,
        /** The router has yet to accept or refuse QoS 2 packets of an earlier connection. */
        EARLIER_PUBLISHES,
        /** The principal has reached its publish rate. */
        RATE,
        UNREAD_ANSWERS
    }

    private final MqttNode node;
    private final Channel channel;
    private final PacketFramer framer = new PacketFramer(this);
    private final LargePayloads largePayloads = new LargePayloads();
    private final Set<Pause> pauses = EnumSet.noneOf(Pause.class);
    private final long openedNs = System.nanoTime();
    private WebSocketTunnel tunnel;
    /** Null unless packets wait for the disk. */
    private HeldPackets held;

    private boolean hasWritten;
    private long heardNs = openedNs;
    private long packets;
    private long heldBytes;
    private int unreadAnswers;
    private boolean hasBytes;
    private Dialect dialect = Dialect.DEFAULT;
    /** Whether the connection is about to end, so that nothing is worth waiting for. */
    private boolean isEnding;
    /** Whether the channel is closed, although packets of the client may still wait. */
    private boolean isGone;

    private boolean isClosed;

    Wire(MqttNode node, Channel channel) {
        this.node = node;
        this.channel = channel;
    }

    /** Begins to pass decoded packets to a handler. */
    void open(ChannelInboundHandlerAdapter handler) {
        MqttDecoder decoder = new MqttDecoder(Integer.MAX_VALUE, Properties.MAX_VALUE_BYTES);
        // A channel remembers its address, which a closed socket no longer tells.
        channel.remoteAddress();
        channel.pipeline().addLast(this, framer, decoder, largePayloads, MqttEncoder.INSTANCE, handler);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (isClosed || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        heardNs = System.nanoTime();
        // No MQTT connection begins with the letter of GET.
        if (!hasBytes && bytes.getByte(bytes.readerIndex()) == 'G') {
            tunnel = WebSocketTunnel.after(ctx, this);
        }
        hasBytes = true;
        if (tunnel != null) {
            tunnel.onBytes(bytes.readableBytes());
        }
        ctx.fireChannelRead(bytes);
        account(ctx);
    }

    /** Counts incomplete packets in the memory that all requests of the node share. */
    private void account(ChannelHandlerContext ctx) {
        long bytes = isClosed ? 0 : framer.pendingBytes() + (tunnel == null ? 0L : tunnel.pendingBytes());
        if (packets == 0 && bytes > 2L * PacketFramer.MAX_CONTROL_BYTES) {
            ctx.fireExceptionCaught(new Violation(Reason.TOO_LARGE, bytes + " bytes have come without a CONNECT"));
        } else if (!hold(bytes)) {
            ctx.fireExceptionCaught(new Violation(
                    Reason.QUOTA_EXCEEDED,
                    "incomplete requests hold too much memory (connections.max-request-bytes); send again later"));
        }
    }

    private boolean hold(long bytes) {
        long change = bytes - heldBytes;
        heldBytes = bytes;
        return change == 0 || node.transport().memory().change(bytes, change);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isGone = true;
        readWaiting();
        ctx.fireChannelInactive();
    }

    /** Passes on the packets that a pause holds back, because the connection is about to end. */
    void readWaiting() {
        isEnding = true;
        framer.cut();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            unreadAnswers = 0;
            node.later(() -> resume(Pause.UNREAD_ANSWERS));
        }
        ctx.fireChannelWritabilityChanged();
    }

    void pause(Pause reason) {
        pauses.add(reason);
        channel.config().setAutoRead(isClosed);
    }

    /** Ends a pause. If it was the last one, the packets that have waited are passed on before this method returns. */
    void resume(Pause reason) {
        if (pauses.remove(reason) && isReading() && !isGone) {
            heardNs = System.nanoTime();
            channel.config().setAutoRead(true);
            framer.cut();
            hold(Math.min(heldBytes, framer.pendingBytes()));
            channel.pipeline().fireChannelReadComplete();
        }
    }

    /** Reads once in spite of a pause, and runs an action when an end of the connection that has arrived already is known. */
    void afterNextRead(Runnable action) {
        // A timer that a task sets fires only after the event loop has polled its sockets again.
        node.later(() -> {
            channel.read();
            node.vertx().setTimer(1, timer -> action.run());
        });
    }

    /** The client has ended its WebSocket. */
    void onEndOfInput() {
        channel.writeAndFlush(tunnel.end());
        channel.close();
    }

    boolean isReading() {
        return (pauses.isEmpty() || (isEnding && !pauses.contains(Pause.REFUSAL))) && !isClosed;
    }

    /** The time for which the client has sent nothing although this side would have read it, or has not read its answers. */
    long silentNs(long nowNs) {
        boolean isHeldBack = pauses.size() > (pauses.contains(Pause.UNREAD_ANSWERS) ? 1 : 0);
        return isHeldBack ? 0 : nowNs - heardNs;
    }

    long ageNs(long nowNs) {
        return nowNs - openedNs;
    }

    boolean hasIncompletePacket() {
        return heldBytes > 0;
    }

    boolean isWritable() {
        return !isClosed && !isGone && channel.isWritable();
    }

    /** Writes a packet that the caller has checked {@link #isWritable} for, without a flush. */
    void write(Object packet) {
        if (held == null) {
            send(packet);
        } else {
            held.add(packet);
        }
    }

    private void send(Object packet) {
        hasWritten = true;
        node.meters().packetsSent++;
        largePayloads.write(channel, packet);
    }

    /** Holds back what is written from now on until a commit has succeeded. If it fails, the connection ends without these packets. */
    void holdUntil(Future<Void> commit) {
        if (!commit.succeeded() && !isClosed) {
            held = held == null ? new HeldPackets() : held;
            if (held.await(commit)) {
                commit.onComplete(result -> node.later(this::release));
            }
        }
    }

    private void release() {
        if (held == null || isGone) {
            return;
        }
        Optional<Throwable> failure = held.release(this::send);
        held = held.size() == 0 ? null : held;
        flush();
        if (failure.isPresent()) {
            channel.pipeline()
                    .fireExceptionCaught(new Violation(
                            Reason.BUSY, String.valueOf(failure.get().getMessage())));
        } else {
            // Delivery and reading continue as after a full socket.
            channel.pipeline().fireChannelWritabilityChanged();
        }
    }

    /** Whether messages wait for the disk, which is the limit for further ones. */
    boolean holdsMessages() {
        return held != null && held.hasMessages();
    }

    /** Whether the first packet for the client still waits for the disk. */
    boolean holdsFirstPacket() {
        return held != null && !hasWritten;
    }

    /** Writes a packet that the client has caused, without a flush. */
    void answer(Object packet) {
        answer(packet, 1);
    }

    /** As {@link #answer(Object)}, for a packet with an answer for each of several filters. */
    void answer(Object packet, int answers) {
        if (isClosed || isGone) {
            ReferenceCountUtil.release(packet);
            return;
        }
        write(packet);
        unreadAnswers += channel.isWritable() && held == null ? 0 : answers;
        if (unreadAnswers > MAX_UNREAD_ANSWERS) {
            pause(Pause.UNREAD_ANSWERS);
        }
    }

    void flush() {
        channel.flush();
    }

    /**
     * Ends the connection. Further input is discarded.
     *
     * @param last the packet with the reason, or null
     */
    void close(Object last) {
        if (isClosed) {
            ReferenceCountUtil.release(last);
            return;
        }
        isClosed = true;
        hold(0);
        if (held != null) {
            held.discard();
            held = null;
        }
        if (isGone) {
            ReferenceCountUtil.release(last);
            return;
        }
        channel.config().setAutoRead(true);
        if (last != null) {
            channel.write(last);
        }
        boolean isPlainTcp = tunnel == null && !PeerCertificates.isEncrypted(channel);
        channel.writeAndFlush(tunnel == null ? Unpooled.EMPTY_BUFFER : tunnel.end())
                .addListener(written -> {
                    if (isPlainTcp && written.isSuccess() && channel instanceof DuplexChannel socket) {
                        socket.shutdownOutput();
                    } else {
                        channel.close();
                    }
                });
        node.vertx().setTimer(LINGER_MS, timer -> channel.close());
    }

    /** Closes a channel that has failed. The packets that it has brought are still passed on. */
    void abort() {
        channel.close();
    }

    /** Counts and logs that this side ends the connection. */
    void report(Closed kind, String text) {
        node.transport().closed(channel, kind, SafeText.escaped(text));
    }

    /** Counts a decoded packet. */
    void onPacket() {
        packets++;
        node.meters().packetsReceived++;
    }

    long packets() {
        return packets;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isGone() {
        return isGone;
    }

    boolean isV5() {
        return dialect.level() == Dialect.V5;
    }

    Dialect dialect() {
        return dialect;
    }

    void setDialect(Dialect stated) {
        dialect = stated;
    }

    /** The address of the client, for logs. */
    String address() {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? NetUtil.toSocketAddressString(remote)
                : "unknown";
    }

    Channel channel() {
        return channel;
    }

    MqttNode node() {
        return node;
    }
}
