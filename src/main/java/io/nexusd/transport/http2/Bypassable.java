package io.nexusd.transport.http2;

import io.netty.channel.ChannelHandler;

/** An outbound handler that does not change DATA frames, so that they may go past it while it holds no bytes. */
public interface Bypassable extends ChannelHandler {
    /** Such a handler that has to know of these frames. A connection has at most one. */
    interface Guard extends Bypassable {
        /** Whether nothing more is read from the connection or written to it. */
        boolean isClosing();

        /** Counts bytes that are written to the connection. */
        void onSent(int bytes);
    }
}
