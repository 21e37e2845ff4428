package io.nexusd.transport.listen;

import io.vertx.core.Future;

/** A listening socket of a {@link RebindableListener}. */
interface BoundSocket {
    /** The port that it listens on. */
    int port();

    /** Lets all loops serve new connections. */
    default void useAllLoops() {}

    /** Closes the socket at once; its connections stay open. */
    void retire();

    /** Closes the socket, and the connections that it tracks. */
    Future<Void> close();
}
