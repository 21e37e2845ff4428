package io.nexusd.frontend;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalCode;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.SessionException;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** The gRPC statuses of what sessions refuse and end. Other protocols derive their own statuses from these. */
public final class SessionStatus {
    private SessionStatus() {}

    /** The status of a refused request. */
    public static GrpcStatusException of(SessionException refusal) {
        GrpcStatus status =
                switch (refusal.reason()) {
                    case INVALID, INVALID_POSITION -> GrpcStatus.INVALID_ARGUMENT;
                    case NOT_FOUND -> GrpcStatus.NOT_FOUND;
                    case LIMIT -> GrpcStatus.RESOURCE_EXHAUSTED;
                    case FAILED_PRECONDITION -> GrpcStatus.FAILED_PRECONDITION;
                    case DENIED -> GrpcStatus.PERMISSION_DENIED;
                };
        return refusal.reason() == SessionException.Reason.INVALID_POSITION
                ? new GrpcStatusException(status, refusal.getMessage(), RefusalCode.POSITION)
                : new GrpcStatusException(status, refusal.getMessage());
    }

    /** The status with which the stream of a subscriber ends; empty for an end without an error. */
    public static Optional<GrpcStatusException> of(EndReason reason, String detail) {
        return switch (reason) {
            case UNSUBSCRIBED -> Optional.empty();
            case RESUMED_ELSEWHERE -> status(GrpcStatus.ABORTED, "subscription resumed on another stream");
            case NOT_READY -> status(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY);
            case DRAINING -> Optional.of(StatusTexts.draining());
            case NOT_FOUND -> status(GrpcStatus.NOT_FOUND, detail);
            case TAKEN_OVER ->
                Optional.of(new GrpcStatusException(GrpcStatus.FAILED_PRECONDITION, detail, RefusalCode.NAME_TAKEN));
            case LIMIT -> status(GrpcStatus.RESOURCE_EXHAUSTED, detail);
            case ACCESS_DENIED -> status(GrpcStatus.PERMISSION_DENIED, detail);
        };
    }

    private static Optional<GrpcStatusException> status(GrpcStatus status, String text) {
        return Optional.of(new GrpcStatusException(status, text));
    }
}
