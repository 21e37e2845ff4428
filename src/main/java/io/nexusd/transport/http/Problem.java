package io.nexusd.transport.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.nexusd.codec.GrpcStatusException;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;

/**
 * The reason for which an HTTP request is refused, as a problem document (RFC 9457).
 *
 * @param status the HTTP status
 * @param code the gRPC status of the same refusal
 * @param detail the text of the gRPC status
 */
public record Problem(int status, GrpcStatus code, String detail) {
    public static final String MEDIA_TYPE = "application/problem+json";

    private static final int CLIENT_CLOSED_REQUEST = 499;

    /** The problem for a refused gRPC call. */
    public static Problem of(GrpcStatusException refusal) {
        return of(refusal.status(), refusal.getMessage());
    }

    /** The problem for a gRPC status, with the HTTP status that gateways use for it. */
    public static Problem of(GrpcStatus code, String detail) {
        return new Problem(httpStatus(code), code, detail);
    }

    private static int httpStatus(GrpcStatus code) {
        return switch (code) {
            case OK -> 200;
            case CANCELLED -> CLIENT_CLOSED_REQUEST;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
        };
    }

    /** The document. */
    public JsonObject toJson() {
        return new JsonObject()
                .put("type", "about:blank")
                .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                .put("status", status)
                .put("code", code.name())
                .put("detail", detail);
    }
}
