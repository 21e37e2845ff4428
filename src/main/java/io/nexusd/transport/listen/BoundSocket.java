package io.nexusd.transport.listen;

import io.vertx.core.Future;

/** A listening socket of a {@link RebindableListener}. */
interface BoundSocket {
    /** The port that it listens on. */
    int port();

    /** Distributes new connections over all loops, or assigns them to the first loop only. */
    default void balance(boolean wanted) {}

    /** Closes the socket at once; its connections stay open. */
    void retire();

    /** Closes the socket, and the connections that it tracks. */
    Future<Void> close();
}
