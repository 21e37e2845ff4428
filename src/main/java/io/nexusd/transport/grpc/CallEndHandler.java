package io.nexusd.transport.grpc;

import io.vertx.grpc.common.GrpcStatus;

/** Notified once, when a call ends. */
@FunctionalInterface
public interface CallEndHandler {
    /** Ignores the end. */
    CallEndHandler NONE = (status, text) -> {};

    /** The call has ended with this status and text. */
    void onEnd(GrpcStatus status, String text);
}
