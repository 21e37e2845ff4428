package io.nexusd.codec;

import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** The status and text with which a gRPC call ends. It has no stack trace, because clients can cause any number of them. */
public final class GrpcStatusException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final GrpcStatus status;
    private final boolean isOverQuota;

    public GrpcStatusException(GrpcStatus status, String message) {
        this(status, message, false);
    }

    private GrpcStatusException(GrpcStatus status, String message, boolean isOverQuota) {
        super(message, null, false, false);
        this.status = status;
        this.isOverQuota = isOverQuota;
    }

    public static GrpcStatusException invalid(String message) {
        return new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, message);
    }

    /** Throws INVALID_ARGUMENT if a check has found a problem. */
    public static void refuseIf(Optional<String> problem) {
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
    }

    /** The status of a caller who has reached a limit of the access rules. */
    public static GrpcStatusException overQuota(String message) {
        return new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, message, true);
    }

    /** Whether the caller has reached a limit, so that the same request may succeed later. */
    public boolean isOverQuota() {
        return isOverQuota;
    }

    public GrpcStatus status() {
        return status;
    }
}
