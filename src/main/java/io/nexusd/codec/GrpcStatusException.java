package io.nexusd.codec;

import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** The status and text with which a gRPC call ends. It has no stack trace, because clients can cause any number of them. */
public final class GrpcStatusException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final GrpcStatus status;
    private final boolean isOverQuota;
    /** Null for none. */
    private final RefusalCode code;

    public GrpcStatusException(GrpcStatus status, String message) {
        this(status, message, false, null);
    }

    /** A refusal on which clients act. */
    public GrpcStatusException(GrpcStatus status, String message, RefusalCode code) {
        this(status, message, false, code);
    }

    private GrpcStatusException(GrpcStatus status, String message, boolean isOverQuota, RefusalCode code) {
        super(message, null, false, false);
        this.status = status;
        this.isOverQuota = isOverQuota;
        this.code = code;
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
        return new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, message, true, null);
    }

    /** Whether the caller has reached a limit, so that the same request may succeed later. */
    public boolean isOverQuota() {
        return isOverQuota;
    }

    public Optional<RefusalCode> code() {
        return Optional.ofNullable(code);
    }

    public GrpcStatus status() {
        return status;
    }
}
