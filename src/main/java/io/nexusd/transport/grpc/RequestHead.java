package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.security.Refusal;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;

/** The headers of a request. They decide whether the request is served, and hold memory while it is. */
public final class RequestHead implements Admission.Refuser {
    private static final String GRPC_ENCODING = "grpc-encoding";
    private static final String IDENTITY = "identity";
    private static final String GZIP = "gzip";
    private static final int HEADERS_TOO_LARGE = 431;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int METHOD_NOT_ALLOWED = 405;
    /** A shorter time has passed before the headers are read. */
    private static final long MIN_TIMEOUT_NS = 10_000;
    /** The overhead of a header in the HTTP/2 definition of the size of a header list. */
    private static final int HEADER_OVERHEAD_BYTES = 32;
    /** The size of refused metadata that costs as much of the budget as one control frame. */
    private static final int METADATA_BYTES_PER_FRAME = 1024;

    private final HttpServerRequest request;
    private final int metadataBytes;
    private final long timeoutNs;

    private RequestHead(HttpServerRequest request) {
        this.request = request;
        this.metadataBytes = metadataBytes(request);
        this.timeoutNs = GrpcTimeout.nanos(request.getHeader(GrpcTimeout.HEADER));
    }

    public static RequestHead of(HttpServerRequest request) {
        return new RequestHead(request);
    }

    /** Begins the call, see {@link ServerCall}. */
    ServerCall call(IntSupplier maxMessageBytes) {
        ServerCall call = new ServerCall(request, maxMessageBytes);
        call.expireAfter(timeoutNs);
        call.holdsMetadata(metadataBytes);
        return call;
    }

    /** Begins a call whose handlers run on another event loop. */
    ServerCall call(IntSupplier maxMessageBytes, Executor handlerLoop) {
        ServerCall call = new ServerCall(request, maxMessageBytes, handlerLoop);
        call.expireAfter(timeoutNs);
        call.holdsMetadata(metadataBytes);
        return call;
    }

    /** Begins a call of a control method, see {@link ControlCall}. */
    ControlCall controlCall(
            GrpcMethod.Shape shape,
            IntSupplier maxMessageBytes,
            Executor handlerLoop,
            BiConsumer<MessageSlice, ControlCall> handler) {
        ControlCall call = new ControlCall(request, shape, maxMessageBytes, handlerLoop, handler);
        call.limit(timeoutNs, metadataBytes);
        return call;
    }

    /** Whether compressed messages of the request are compressed with gzip. */
    static boolean isGzip(HttpServerRequest request) {
        return GZIP.equals(request.getHeader(GRPC_ENCODING));
    }

    /** Returns the reason to refuse a request with too much metadata, and charges its connection for it; empty if it is small enough. */
    public Optional<String> sizeProblem(int maxMetadataBytes) {
        if (metadataBytes <= maxMetadataBytes) {
            return Optional.empty();
        }
        GuardedConnections.charge(request.connection(), metadataBytes / METADATA_BYTES_PER_FRAME);
        return Optional.of("the call has " + metadataBytes
                + " bytes of metadata, each header counted with 32 bytes more; at most " + maxMetadataBytes
                + " are allowed (connections.max-metadata-bytes)");
    }

    /** Refuses a request with too much metadata or an unknown compression; returns whether it did. */
    public boolean refused(int maxMetadataBytes) {
        Optional<String> problem = sizeProblem(maxMetadataBytes);
        if (problem.isPresent()) {
            if (ServerCall.accepts(request)) {
                refuse(GrpcStatus.RESOURCE_EXHAUSTED, problem.get());
            } else {
                request.response().setStatusCode(HEADERS_TOO_LARGE).end(problem.get() + "\n");
                resetIfAnswered();
            }
            return true;
        }
        String encoding = request.getHeader(GRPC_ENCODING);
        if (encoding == null || encoding.equals(IDENTITY) || encoding.equals(GZIP) || !ServerCall.accepts(request)) {
            return false;
        }
        request.response().putHeader("grpc-accept-encoding", IDENTITY + "," + GZIP);
        refuse(
                GrpcStatus.UNIMPLEMENTED,
                "grpc-encoding '" + SafeText.of(encoding) + "' is not known here; use identity or gzip");
        return true;
    }

    /** Refuses a gRPC call that is no POST, or whose deadline is invalid or has passed; returns whether it did. */
    boolean refusedAsCall() {
        if (!HttpMethod.POST.equals(request.method())) {
            request.response().setStatusCode(METHOD_NOT_ALLOWED).putHeader(HttpHeaders.ALLOW, "POST");
            refuse(
                    GrpcStatus.INTERNAL,
                    "a gRPC call must use POST, not "
                            + SafeText.excerpt(request.method().name()));
        } else if (timeoutNs == GrpcTimeout.INVALID) {
            refuse(
                    GrpcStatus.INTERNAL,
                    "grpc-timeout '" + SafeText.excerpt(request.getHeader(GrpcTimeout.HEADER))
                            + "' is invalid; write digits and one of the units H, M, S, m, u and n");
        } else if (timeoutNs < MIN_TIMEOUT_NS) {
            refuse(GrpcStatus.DEADLINE_EXCEEDED, GrpcTimeout.exceeded().getMessage());
        } else {
            return false;
        }
        return true;
    }

    /** Refuses the caller of a gRPC call. */
    @Override
    public void refuse(Refusal refusal) {
        GrpcStatusException status = RefusalStatus.of(refusal);
        if (refusal.kind() == Refusal.Kind.UNAVAILABLE) {
            request.response().putHeader(RefusalCode.TRAILER, RefusalCode.NOT_READY.text());
        }
        refuse(status.status(), status.getMessage());
    }

    /** Refuses a request, in gRPC or in HTTP, with the advice of {@link WrongPort}. */
    public void refuseAtWrongPort(int httpStatus, String hint) {
        if (ServerCall.accepts(request)) {
            refuse(GrpcStatus.UNIMPLEMENTED, hint);
        } else {
            request.response()
                    .setStatusCode(httpStatus)
                    .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8");
            respond(request, hint + "\n");
            resetIfAnswered();
        }
    }

    /** Ends a gRPC call with a status before it begins. */
    void refuse(GrpcStatus status, String text) {
        request.response()
                .putHeader(HttpHeaders.CONTENT_TYPE, ServerCall.GRPC)
                .putHeader("grpc-status", Integer.toString(status.code))
                .putHeader("grpc-message", GrpcFrames.encodeText(text))
                .end();
        resetIfAnswered();
    }

    /**
     * Resets the stream of a refused request, because its headers stay in memory until the client ends it. HTTP/2 allows this after a
     * complete response.
     */
    public void resetIfAnswered() {
        HttpServerResponse response = request.response();
        if (request.version() != HttpVersion.HTTP_2 || !response.ended()) {
            return;
        }
        // In another turn it is known whether the request ended with its headers, so that its stream is closed already.
        Vertx.currentContext().runOnContext(v -> {
            if (!request.isEnded()) {
                response.reset(0);
            }
        });
    }

    /** Ends the response to a request that is no gRPC call. A client that does not read its earlier responses gets status 429. */
    public static void respond(HttpServerRequest request, String body) {
        respond(request, Buffer.buffer(body));
    }

    /** As {@link #respond(HttpServerRequest, String)}. Completes when the response has left this process. */
    public static Future<Void> respond(HttpServerRequest request, Buffer body) {
        UnfinishedRequests memory = GuardedConnections.unfinished(request.connection());
        int reserved = body.length() + RequestAccount.CALL_BYTES;
        if (memory == null) {
            return request.response().end(body);
        }
        return memory.reserveResponse(reserved)
                ? request.response().end(body).onComplete(written -> memory.releaseResponse(reserved))
                : request.response().setStatusCode(TOO_MANY_REQUESTS).end();
    }

    private static int metadataBytes(HttpServerRequest request) {
        int bytes = 0;
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        String path = request.uri();
        return bytes + (path == null ? 0 : path.length());
    }
}
