package io.nexusd.transport.http;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.http2.GuardedConnections;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;

/** The answers to bytes that are no valid HTTP/1 request. The connection is closed after the answer, because the next request cannot be found. */
public final class InvalidRequests {
    private static final int BAD_REQUEST = 400;
    private static final int URI_TOO_LONG = 414;
    private static final int HEADERS_TOO_LARGE = 431;

    private InvalidRequests() {}

    /** Refuses a request that could not be decoded. */
    public static void refuse(HttpServerRequest request) {
        Problem problem = problem(request.decoderResult().cause());
        GuardedConnections.closeAfterAnswer(request);
        request.response()
                .setStatusCode(problem.status())
                .putHeader(HttpHeaders.CONTENT_TYPE, Problem.MEDIA_TYPE)
                .end(problem.toJson().toBuffer());
    }

    private static Problem problem(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return new Problem(
                    URI_TOO_LONG, GrpcStatus.RESOURCE_EXHAUSTED, "the first line of the request is too long");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return new Problem(
                    HEADERS_TOO_LARGE, GrpcStatus.RESOURCE_EXHAUSTED, "the headers of the request are too large");
        }
        String message = String.valueOf(cause.getMessage());
        // The message quotes the value, which may be a token.
        String reason = message.startsWith("a header value")
                ? "a header value has a prohibited character, such as a line end; remove it"
                : SafeText.excerpt(message);
        return new Problem(BAD_REQUEST, GrpcStatus.INVALID_ARGUMENT, "this is no valid HTTP request: " + reason);
    }
}
