package io.nexusd.transport.listen;

import io.netty.bootstrap.ServerBootstrapConfig;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;

/**
 * The event loop of the first connection of a listening socket. It serves further ones while few are open; Netty assigns the others to all loops
 * in turn. Runs on the event loop that accepts.
 */
final class FirstLoop {
    /** This many connections exchange messages faster on one loop than on two. */
    static final int CONNECTIONS = 2;

    private final ServerBootstrapConfig socket;
    /** Null before the first connection. */
    private EventLoop loop;

    FirstLoop(ServerBootstrapConfig socket) {
        this.socket = socket;
    }

    /** Whether it serves a new connection, with which this many are open. */
    boolean takes(int open) {
        return loop != null && open <= CONNECTIONS;
    }

    /** Netty has assigned a connection to a loop, or closed it for lack of one. */
    void onAssigned(Channel accepted) {
        if (loop == null && accepted.isOpen()) {
            loop = accepted.eventLoop();
        }
    }

    /** Does what Netty does with an accepted connection, except for the choice of the loop. */
    @SuppressWarnings("FutureReturnValueIgnored") // The listener handles a failure.
    void serve(Channel accepted) {
        accepted.pipeline().addLast(socket.childHandler());
        accepted.config().setOptions(socket.childOptions());
        loop.register(accepted).addListener((ChannelFutureListener) registered -> {
            if (!registered.isSuccess()) {
                accepted.unsafe().closeForcibly();
            }
        });
    }
}
