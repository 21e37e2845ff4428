package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.nexusd.transport.HeapInput;

/**
 * Cuts the bytes of a client into packets for Netty's decoder. It refuses a packet by its first bytes if it is too large or out of order,
 * and holds packets back while the connection is paused.
 */
final class PacketFramer extends ChannelInboundHandlerAdapter {
    /** The limit of all packets but PUBLISH. It has room for the longest password and will. */
    static final int MAX_CONTROL_BYTES = 256 * 1024;

    /** So many SUBSCRIBE packets in a row pass the pause of the first, and wait for the other nodes together. */
    private static final int MAX_SUBSCRIBES = 100;

    private final Wire wire;
    private ChannelHandlerContext context;
    private ByteBuf pending = Unpooled.EMPTY_BUFFER;
    private boolean hasConnect;
    private boolean isCutting;

    PacketFramer(Wire wire) {
        this.wire = wire;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        pending = HeapInput.join(pending, (ByteBuf) message);
        cut();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        discard();
    }

    /** The number of received bytes that were not passed on. */
    int pendingBytes() {
        return pending.readableBytes();
    }

    /** Passes on the complete packets. */
    void cut() {
        if (isCutting) {
            return;
        }
        isCutting = true;
        try {
            boolean isComplete = true;
            int subscribes = 0;
            while (isComplete && pending.isReadable() && !wire.isClosed()) {
                boolean isSubscribe = pending.getUnsignedByte(pending.readerIndex()) >> 4 == PacketRules.SUBSCRIBE;
                subscribes = isSubscribe ? subscribes + 1 : 0;
                if (!wire.isReading() && (subscribes < 2 || subscribes > MAX_SUBSCRIBES)) {
                    break;
                }
                isComplete = cutOne();
            }
        } catch (Violation violation) {
            context.fireExceptionCaught(violation);
        } finally {
            isCutting = false;
        }
        if (wire.isClosed() || !pending.isReadable()) {
            discard();
        } else if (pending.isDirect()) {
            pending = HeapInput.keep(pending);
        } else if (pending.refCnt() == 1) {
            pending.discardSomeReadBytes();
        }
    }

    private boolean cutOne() {
        int start = pending.readerIndex();
        int header = pending.getUnsignedByte(start);
        boolean isConnect = header >> 4 == PacketRules.CONNECT;
        if (isConnect == hasConnect) {
            throw new Violation(Reason.PROTOCOL_ERROR, "CONNECT must be the first packet, and come only once");
        }
        int length = 0;
        int headBytes = 1;
        for (int digit = -1; digit < 0; headBytes++) {
            if (headBytes > Integer.BYTES) {
                throw new Violation(Reason.MALFORMED, "the length of a packet has more than four bytes");
            }
            if (headBytes == pending.readableBytes()) {
                return false;
            }
            digit = pending.getByte(start + headBytes);
            length |= (digit & 0x7F) << (7 * (headBytes - 1));
        }
        if (isConnect) {
            ByteBuf head = pending.slice(start + headBytes, Math.min(length, pending.readableBytes() - headBytes));
            if (head.readableBytes() < length && !Dialect.isStated(head)) {
                return false;
            }
            wire.setDialect(Dialect.of(head));
        }
        int bytes = headBytes + length;
        checkSize(header >> 4 == PacketRules.PUBLISH, bytes);
        if (pending.readableBytes() < bytes) {
            return false;
        }
        if (isConnect) {
            wire.dialect().normalizeConnect(pending.slice(start + headBytes, length));
        }
        pending.setByte(start, wire.dialect().normalizeHeader(header));
        PacketRules.check(header, pending.slice(start + headBytes, length), wire.isV5());
        hasConnect = true;
        long before = wire.packets();
        context.fireChannelRead(pending.readRetainedSlice(bytes));
        if (wire.packets() != before + 1) {
            throw new Violation(Reason.MALFORMED, "a field of a packet is longer than the packet");
        }
        return true;
    }

    private void checkSize(boolean isPublish, int bytes) {
        int limit = isPublish ? wire.node().maxPacketBytes() : MAX_CONTROL_BYTES;
        if (bytes > limit) {
            throw new Violation(
                    Reason.TOO_LARGE,
                    "a packet has " + bytes + " bytes; at most " + limit + " are allowed"
                            + (isPublish ? " (app.max-payload-bytes, and room for topic and properties)" : ""));
        }
    }

    private void discard() {
        pending.release();
        pending = Unpooled.EMPTY_BUFFER;
    }
}
