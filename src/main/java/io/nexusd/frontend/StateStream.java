package io.nexusd.frontend;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;

/** The response of a watch or of an announcement, in any protocol. Runs on the event loop of its connection. */
public interface StateStream {
    /** Completes when the bytes have left this process. */
    Future<Void> write(Buffer bytes);

    /** Ends the stream, with a failure or without one. Further ends have no effect. */
    void end(Optional<GrpcStatusException> failure);

    /** Sets the handler for the end of the stream, which runs at once if the stream has ended. */
    void onClosed(Runnable handler);

    /** Whether the client has ended the stream, as opposed to a connection that was lost. */
    default boolean isCancelled() {
        return false;
    }

    /** Sets the receiver of renewed credentials. */
    default void onRenewed(Consumer<Caller> handler) {}
}
