package io.nexusd.frontend.admin.console;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.security.Refusal;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.Problem;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.grpc.common.GrpcStatus;

/** The refusal of a request: an HTTP status, and a text for the caller that names the value, the rule and the remedy. */
final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    private final boolean hadNoEffect;

    ApiException(int status, String detail) {
        this(status, detail, false);
    }

    /** With {@code hadNoEffect}, it is certain that the request has changed nothing, which a status of 503 leaves open. */
    ApiException(int status, String detail, boolean hadNoEffect) {
        super(detail, null, false, false);
        this.hadNoEffect = hadNoEffect;
        this.status = status;
    }

    boolean hadNoEffect() {
        return hadNoEffect;
    }

    int status() {
        return status;
    }

    static ApiException of(Refusal refusal) {
        return new ApiException(refusal.httpStatus(), refusal.text());
    }

    /** The refusal for a failure: status 503 if a component did not reply, and 500 for an error in this software. */
    static ApiException of(Throwable failure) {
        if (failure instanceof ApiException refusal) {
            return refusal;
        }
        if (failure instanceof GrpcStatusException refusal) {
            // A limit of the node, which the caller cannot avoid by asking less often.
            boolean isBusy = refusal.status() == GrpcStatus.RESOURCE_EXHAUSTED;
            return new ApiException(isBusy ? 503 : Problem.of(refusal).status(), refusal.getMessage());
        }
        return failure instanceof ReplyException
                ? new ApiException(503, StatusTexts.NOT_READY)
                : new ApiException(500, "internal error; the log of the node has the details");
    }
}
