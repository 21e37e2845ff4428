package io.nexusd.transport.grpc;

import io.vertx.grpc.common.GrpcStatus;

/** Receives the calls of a listener, for metrics. Runs on the event loop of the connection. */
public interface CallObserver {
    /** Observes nothing. */
    CallObserver NONE = new CallObserver() {};

    /** A call begins; its handler runs afterwards. Returns the receiver of its outcome. */
    default CallEndHandler onCall(GrpcMethod method) {
        return CallEndHandler.NONE;
    }

    /** A call of a method that is not served here was refused. */
    default void onUnknownMethod(String path, GrpcStatus status) {}
}
