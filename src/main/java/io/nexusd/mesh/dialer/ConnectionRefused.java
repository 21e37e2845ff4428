package io.nexusd.mesh.dialer;

import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Objects;
import java.util.stream.Stream;

/** A host has answered that nothing listens on the port, so the node there has ended. The text is in the language of the system. */
final class ConnectionRefused extends IOException {
    private static final long serialVersionUID = 1L;

    /** The JDK reports a timeout of the kernel with the same type as a refusal. The kernel waits at least this long. */
    private static final long KERNEL_TIMEOUT_MS = 3_000;

    private ConnectionRefused(Throwable failure) {
        super(failure.getMessage(), failure);
    }

    /** Returns the failure of a connection attempt, as this type if it is a refusal. */
    static Throwable classify(Throwable failure, long elapsedMs) {
        boolean isRefusal = elapsedMs < KERNEL_TIMEOUT_MS
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause ->
                                cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException));
        return isRefusal ? new ConnectionRefused(failure) : failure;
    }
}
