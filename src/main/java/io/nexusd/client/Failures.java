package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.RefusalCode;
import io.nexusd.proto.sidecar.PublishResponse;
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

    /** Whether a call that ends with this status had no effect. A daemon, a proxy or a stream can fail after the effect. */
    static boolean isRefusal(GrpcStatus status) {
        Reason reason = reasonOf(status);
        return reason == Reason.REJECTED || reason == Reason.DENIED;
    }

    static NexusdException of(GrpcStatus status, String text) {
        String stated = text.isEmpty() ? "the call ended with " + status : text;
        return status == GrpcStatus.RESOURCE_EXHAUSTED
                ? NexusdException.overLimit(stated)
                : new NexusdException(reasonOf(status), stated);
    }

    /** The failure of a subscription whose stream has ended. */
    static NexusdException of(GrpcStatus status, String text, Optional<RefusalCode> code) {
        return code.equals(Optional.of(RefusalCode.NAME_TAKEN)) ? NexusdException.nameTaken(text) : of(status, text);
    }

    /** The failure of a publish whose response has no success. */
    static NexusdException ofRefusal(PublishResponse response) {
        String text = response.getErrorMessage();
        int errorCode = response.getErrorCode();
        if (response.getUnconfirmed()) {
            return new NexusdException(Reason.UNCONFIRMED, text);
        }
        if (errorCode == GrpcStatus.PERMISSION_DENIED.code) {
            return NexusdException.forbidden(text);
        }
        if (errorCode == GrpcStatus.RESOURCE_EXHAUSTED.code) {
            return NexusdException.overLimit(text);
        }
        return errorCode == GrpcStatus.UNAVAILABLE.code
                ? NexusdException.postponed(text)
                : new NexusdException(Reason.REJECTED, text);
    }

    /** Whether a subscription that ends with this status may succeed later without a change. */
    static boolean isTemporary(GrpcStatus status) {
        return switch (status) {
            case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, FAILED_PRECONDITION, UNIMPLEMENTED -> false;
            default -> true;
        };
    }
}
