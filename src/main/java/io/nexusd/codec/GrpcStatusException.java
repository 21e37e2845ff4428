package io.nexusd.codec;

import io.nexusd.security.Refusal;
import io.vertx.grpc.common.GrpcStatus;

/** The status and text with which a gRPC call ends. It has no stack trace, because clients can cause any number of them. */
public final class GrpcStatusException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final GrpcStatus status;

    public GrpcStatusException(GrpcStatus status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** The status of a refused caller. */
    public static GrpcStatusException of(Refusal refusal) {
        GrpcStatus status =
                switch (refusal.kind()) {
                    case UNAUTHENTICATED -> GrpcStatus.UNAUTHENTICATED;
                    case DENIED -> GrpcStatus.PERMISSION_DENIED;
                    case DISCONNECTED -> GrpcStatus.UNAVAILABLE;
                };
        return new GrpcStatusException(status, refusal.text());
    }

    public GrpcStatus status() {
        return status;
    }
}
