package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

/**
 * Lets a connection read at most 64 KiB in a turn of its event loop, where Netty would read up to sixteen times as much. The messages of a read
 * are then routed and written while they are in the processor's cache, and their receivers work while the next ones are read.
 */
public final class SingleReads {
    private SingleReads() {}

    /** Applies to all further reads of a connection. */
    public static void apply(Channel channel) {
        if (channel.config().getRecvByteBufAllocator() instanceof MaxMessagesRecvByteBufAllocator reads) {
            reads.maxMessagesPerRead(1);
        }
    }
}
