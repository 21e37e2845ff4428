package io.nexusd.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import org.junit.jupiter.api.Test;

class HeapInputTest {
    private static final int PIECE_BYTES = 65_536;
    private static final int PIECES = 60;

    @Test
    void shouldHoldAnIncompleteFrameWithoutDirectMemory() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        EmbeddedChannel channel = new EmbeddedChannel(new WebSocket13FrameDecoder(false, false, PIECES * PIECE_BYTES));
        channel.config().setAllocator(allocator);
        HeapInput.useForFrames(channel);
        channel.writeInbound(allocator
                .directBuffer()
                .writeShort(0x827F)
                .writeLong(PIECES * PIECE_BYTES)
                .writeZero(1));
        for (int i = 1; i < PIECES; i++) {
            channel.writeInbound(piece(allocator, PIECE_BYTES));
        }
        assertThat(allocator.metric().usedDirectMemory()).isZero();

        channel.writeInbound(piece(allocator, PIECE_BYTES - 1).setByte(PIECE_BYTES - 2, 7));
        BinaryWebSocketFrame frame = channel.readInbound();
        assertThat(frame.content().readableBytes()).isEqualTo(PIECES * PIECE_BYTES);
        assertThat(frame.content().getByte(PIECES * PIECE_BYTES - 1)).isEqualTo((byte) 7);
        frame.release();
        assertThat(channel.finish()).isFalse();
    }

    private static ByteBuf piece(UnpooledByteBufAllocator allocator, int bytes) {
        return allocator.directBuffer(bytes).writeZero(bytes);
    }
}
