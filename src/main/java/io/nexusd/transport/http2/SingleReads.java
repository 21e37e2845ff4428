package io.nexusd.transport.http2;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

/**
 * Lets a connection read at most 64 KiB in a turn of its event loop, where Netty would read up to sixteen times as much. The messages of a read
 * are then routed and written while they are in the processor's cache, and their receivers work while the next ones are read.
 */
public final class SingleReads {
    private static final int NETTYS_READS = 16;

    /** Netty would shrink a read to the usual message. Those that arrive during a pause would then need a turn each. */
    private static final int MIN_READ_BYTES = 4 << 10;

    private static final int MAX_READ_BYTES = 64 << 10;

    /** The cost of control frames from which a read may be part of a flood. */
    private static final int SUSPECT_COST = 32;

    private SingleReads() {}

    /** To be called before the first read of a connection. */
    public static void apply(Channel channel) {
        channel.config()
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES));
        limit(channel, 1);
    }

    /**
     * Reads on at Netty's pace while reads have many control frames. A slow daemon would otherwise take a flood below the permitted rate, and
     * never notice it.
     */
    static void onRead(Channel channel, int controlCost) {
        limit(channel, controlCost < SUSPECT_COST ? 1 : NETTYS_READS);
    }

    private static void limit(Channel channel, int readsInTurn) {
        if (channel.config().getRecvByteBufAllocator() instanceof MaxMessagesRecvByteBufAllocator reads) {
            reads.maxMessagesPerRead(readsInTurn);
        }
    }
}
