package io.nexusd.codec;

import io.nexusd.security.Refusal;
import io.vertx.grpc.common.GrpcStatus;

/** Translates the decisions of authentication and access rules for gRPC. */
public final class RefusalStatus {
    private RefusalStatus() {}

    /** The status of a refused caller. */
    public static GrpcStatusException of(Refusal refusal) {
        return switch (refusal.kind()) {
            case UNAUTHENTICATED -> new GrpcStatusException(GrpcStatus.UNAUTHENTICATED, refusal.text());
            case DENIED -> new GrpcStatusException(GrpcStatus.PERMISSION_DENIED, refusal.text());
            case LIMITED -> GrpcStatusException.overQuota(refusal.text());
            case DISCONNECTED, UNAVAILABLE -> new GrpcStatusException(GrpcStatus.UNAVAILABLE, refusal.text());
        };
    }
}
