package io.nexusd.transport.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class SingleReadsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @Test
    void shouldReadMoreThanOnceOnlyWhileReadsHaveManyControlFrames() {
        SingleReads.apply(channel);
        assertThat(readsInTurn()).isOne();
        SingleReads.onRead(channel, 1_000);
        assertThat(readsInTurn()).isGreaterThan(1);
        SingleReads.onRead(channel, 2);
        assertThat(readsInTurn()).isOne();
    }

    @Test
    @SuppressWarnings("deprecation") // Netty's channels still use this type.
    void shouldHaveRoomForSeveralMessagesAfterManySingleOnes() {
        SingleReads.apply(channel);
        var reads = channel.config().getRecvByteBufAllocator().newHandle();
        for (int i = 0; i < 200; i++) {
            reads.reset(channel.config());
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(300);
            reads.readComplete();
        }
        assertThat(reads.guess()).isGreaterThanOrEqualTo(10 * 300);
    }

    private int readsInTurn() {
        MaxMessagesRecvByteBufAllocator reads = channel.config().getRecvByteBufAllocator();
        return reads.maxMessagesPerRead();
    }
}
