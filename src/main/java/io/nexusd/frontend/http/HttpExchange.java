package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.model.Bytes;
import io.nexusd.model.FilterHint;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.grpc.RequestHead;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.ServerSentEvents;
import io.nexusd.transport.http2.GuardedConnections;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One request and its response. Runs on the event loop of the connection. */
final class HttpExchange implements Admission.Refuser {
    private static final String JSON = "application/json";

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context loop = Vertx.currentContext();
    private Caller caller;
    private boolean isForStream;
    private boolean isAnswered;

    HttpExchange(HttpServerRequest request) {
        this.request = request;
        this.response = request.response();
    }

    HttpServerRequest request() {
        return request;
    }

    /** The caller, once it is admitted. */
    Caller caller() {
        return caller;
    }

    void setCaller(Caller admitted) {
        caller = admitted;
    }

    /** Sets whether an EventSource can read the route. Any other client takes the status 200 for a success. */
    void setForStream(boolean isSo) {
        isForStream = isSo;
    }

    /** Returns a header, which is UTF-8 where it is no ASCII; empty if there is none. */
    String header(String name) {
        String value = request.getHeader(name);
        return value == null ? "" : utf8(name, value);
    }

    /** Decodes a header, whose bytes the server has taken for ISO 8859-1. */
    static String utf8(String name, String value) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT, "the header " + SafeText.excerpt(name) + " is not valid UTF-8");
        }
    }

    /** Encodes a header as the bytes of its UTF-8, with a space for each control character. */
    static String latin1(String value) {
        return new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
                .replaceAll("[\\x00-\\x1f\\x7f]", " ");
    }

    HttpExchange put(CharSequence name, String value) {
        response.putHeader(name, value);
        return this;
    }

    /** Returns advice about filters that have the wildcards of another system, and puts it into a header of the response. */
    Optional<String> hintAt(List<String> filters) {
        Optional<String> hint = FilterHint.ofAny(
                        filters.stream().map(SafeText::excerpt).toList())
                .map(SafeText::escaped);
        hint.ifPresent(text -> put("nexusd-hint", latin1(text)));
        return hint;
    }

    /** Names the parameters that have no effect in a header of the response. */
    void reportIgnored(List<String> parameters) {
        if (!parameters.isEmpty()) {
            put("nexusd-ignored-parameters", latin1(SafeText.excerpt(String.join(", ", parameters))));
        }
    }

    /** The same for a route without parameters. */
    void reportIgnoredQuery() {
        reportIgnored(Stream.ofNullable(request.query())
                .flatMap(query -> Stream.of(query.split("&")))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2)[0])
                .toList());
    }

    /** Closes an HTTP/1 connection after the response. Requests that follow on it are not served. */
    HttpExchange closing() {
        if (request.version() != HttpVersion.HTTP_2) {
            GuardedConnections.closeAfterAnswer(request);
        }
        return this;
    }

    /** Whether the response has begun. */
    boolean isAnswered() {
        return isAnswered || response.headWritten() || response.closed();
    }

    @Override
    public void refuse(Refusal refusal) {
        refuse(RefusalStatus.of(refusal));
    }

    /** Answers with the problem that a failure stands for. */
    void fail(Throwable failure) {
        refuse(
                failure instanceof GrpcStatusException refusal
                        ? refusal
                        : new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY));
    }

    void refuse(GrpcStatusException refusal) {
        refuse(Problem.of(refusal));
    }

    void refuse(Problem problem) {
        if (isAnswered()) {
            return;
        }
        if (problem.code() == GrpcStatus.UNAUTHENTICATED) {
            put("www-authenticate", "Bearer");
        } else if (problem.code() == GrpcStatus.UNAVAILABLE) {
            if (isForStream && acceptsEvents()) {
                // An EventSource tries again after the end of a stream, but never after another status.
                end(200, ServerSentEvents.MEDIA_TYPE, SseWriter.unavailable(problem));
                return;
            }
            put("retry-after", "1");
        }
        end(problem.status(), Problem.MEDIA_TYPE, problem.toJson().toBuffer());
    }

    boolean acceptsEvents() {
        String accept = request.getHeader(HttpHeaders.ACCEPT);
        return accept != null && accept.contains(ServerSentEvents.MEDIA_TYPE);
    }

    void json(JsonObject body) {
        end(200, JSON, body.toBuffer());
    }

    /** Answers without a body. */
    void end(int status) {
        end(status, "", Buffer.buffer());
    }

    /** Answers with bytes, which are copied. */
    void end(String contentType, Bytes body) {
        end(200, contentType, Buffer.buffer(body.size()).appendBytes(body.array(), body.offset(), body.size()));
    }

    private void end(int status, String contentType, Buffer body) {
        if (isAnswered()) {
            return;
        }
        isAnswered = true;
        response.setStatusCode(status);
        if (!contentType.isEmpty()) {
            put(HttpHeaders.CONTENT_TYPE, contentType);
        }
        if (response.headers().contains(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN)) {
            // A star would not include them for a request with a client certificate.
            put(
                    HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS,
                    String.join(",", response.headers().names()));
        }
        if (request.version() == HttpVersion.HTTP_2) {
            RequestHead.respond(request, body)
                    .onComplete(written -> RequestHead.of(request).resetIfAnswered());
        } else if (isUnfinished()) {
            // The rest of the request may have arrived with its head.
            loop.runOnContext(v -> sendHttp1(body));
        } else {
            sendHttp1(body);
        }
    }

    /**
     * Sends the response. A client that still sends its request is not waited for, because the next request on the connection could come any time
     * later.
     */
    private void sendHttp1(Buffer body) {
        if (isUnfinished()) {
            closing();
        }
        RequestHead.respond(request, body);
    }

    /** Whether a part of the body of an HTTP/1 request has not arrived. */
    private boolean isUnfinished() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        boolean hasBody =
                request.headers().contains(HttpHeaders.TRANSFER_ENCODING) || length != null && !length.equals("0");
        return hasBody && !request.isEnded();
    }

    /** Answers when a result is there. */
    <T> void respond(Future<T> result, Consumer<T> answer) {
        result.onSuccess(value -> {
                    if (!isAnswered()) {
                        answer.accept(value);
                    }
                })
                .onFailure(this::fail);
    }
}
