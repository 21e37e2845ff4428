package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.RefusalCode;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** The translation of gRPC statuses. */
final class Failures {
    private Failures() {}

    static Reason reasonOf(GrpcStatus status) {
        return switch (status) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> Reason.DENIED;
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> Reason.UNAVAILABLE;
            case INTERNAL, UNKNOWN, DATA_LOSS, ABORTED -> Reason.FAILED;
            default -> Reason.REJECTED;
        };
    }

    static NexusdException of(GrpcStatus status, String text) {
        return new NexusdException(reasonOf(status), text.isEmpty() ? "the call ended with " + status : text);
    }

    /** The failure of a publish whose response has no success. */
    static NexusdException ofRefusal(int errorCode, String text) {
        if (errorCode == GrpcStatus.PERMISSION_DENIED.code) {
            return NexusdException.forbidden(text);
        }
        return errorCode == GrpcStatus.UNAVAILABLE.code
                ? NexusdException.postponed(text)
                : new NexusdException(Reason.REJECTED, JobOptions.explain(text));
    }

    /** The code of a status. Daemons up to 0.5 state none, and their texts stand for it. */
    static Optional<RefusalCode> codeOf(GrpcStatus status, String text, Optional<RefusalCode> stated) {
        if (stated.isPresent()) {
            return stated;
        }
        if (status == GrpcStatus.INVALID_ARGUMENT && text.startsWith("position")) {
            return Optional.of(RefusalCode.POSITION);
        }
        if (status != GrpcStatus.UNAVAILABLE) {
            return Optional.empty();
        }
        if (text.equals(StatusTexts.DRAINING)) {
            return Optional.of(RefusalCode.DRAINING);
        }
        if (text.contains(StatusTexts.NO_KEY) || text.startsWith(StatusTexts.NO_RULES)) {
            return Optional.of(RefusalCode.NOT_READY);
        }
        return text.contains(StatusTexts.MIN_COPIES) ? Optional.of(RefusalCode.POSTPONED) : Optional.empty();
    }

    /** Whether a subscription that ends with this status may succeed later without a change. */
    static boolean isTemporary(GrpcStatus status) {
        return switch (status) {
            case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, FAILED_PRECONDITION, UNIMPLEMENTED -> false;
            default -> true;
        };
    }
}
