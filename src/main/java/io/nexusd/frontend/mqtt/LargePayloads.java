package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.mqtt.MqttPublishMessage;

/**
 * Writes a PUBLISH whose payload all clients share. The encoder would copy the payload for each, so it gets the packet without one; this
 * handler, which follows it, corrects the length and adds the payload.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which the connection notices.
final class LargePayloads extends ChannelOutboundHandlerAdapter {
    /** Below this size, a copy costs less than a second buffer. */
    private static final int MIN_BYTES = 16 * 1024;

    private static final int MAX_FIXED_HEADER_BYTES = 5;
    private static final int MORE = 0x80;

    /** Null except while the encoder has the packet of this payload. */
    private ByteBuf payload;

    /** Writes any packet, on the event loop of the channel. */
    void write(Channel channel, Object packet) {
        if (packet instanceof MqttPublishMessage publish && publish.payload().readableBytes() >= MIN_BYTES) {
            payload = publish.payload();
            channel.write(publish.replace(Unpooled.EMPTY_BUFFER), channel.voidPromise());
            payload = null;
        } else {
            channel.write(packet, channel.voidPromise());
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (payload == null) {
            ctx.write(message, promise);
            return;
        }
        ByteBuf shared = payload;
        payload = null;
        ByteBuf encoded = (ByteBuf) message;
        ByteBuf head = Unpooled.buffer(MAX_FIXED_HEADER_BYTES + encoded.readableBytes());
        head.writeByte(encoded.readByte());
        boolean isInLength = true;
        while (isInLength) {
            isInLength = (encoded.readByte() & MORE) != 0;
        }
        for (int rest = encoded.readableBytes() + shared.readableBytes(); rest > 0; rest >>>= 7) {
            head.writeByte(rest < MORE ? rest : rest | MORE);
        }
        head.writeBytes(encoded);
        encoded.release();
        ctx.write(head, ctx.voidPromise());
        ctx.write(shared, promise);
    }
}
