package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The body of a request, which has to arrive in time and to fit into a limit. Its memory counts like that of gRPC requests, until the response has
 * been written. Runs on the event loop of the connection.
 */
final class RequestBody implements UnfinishedRequests.Request {
    private static final int PAYLOAD_TOO_LARGE = 413;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;
    /** The memory of an open request without its body, about. */
    private static final int REQUEST_BYTES = 7 * 1024;

    private final HttpExchange exchange;
    private final int maxBytes;
    private final Consumer<String> onTooLarge;
    private final ContentCoding coding;
    private final UnfinishedRequests requests;
    private final UnfinishedRequests.Place place = new UnfinishedRequests.Place(this);
    private final Buffer body = Buffer.buffer();
    private boolean isOver;

    private RequestBody(HttpExchange exchange, int maxBytes, Consumer<String> onTooLarge, ContentCoding coding) {
        this.onTooLarge = onTooLarge;
        this.coding = coding;
        this.exchange = exchange;
        this.maxBytes = maxBytes;
        this.requests = GuardedConnections.unfinished(exchange.request().connection());
    }

    /**
     * Reads the body. If it is refused, the exchange is answered and the receiver is not called.
     *
     * @param receiver called when the body is complete
     */
    static void read(HttpExchange exchange, int maxBytes, Consumer<Buffer> receiver) {
        read(
                exchange,
                maxBytes,
                size -> exchange.refuse(tooLarge("payload has " + size + " bytes; at most " + maxBytes
                        + " are allowed (app.max-payload-bytes)")),
                receiver);
    }

    /**
     * Reads a body that has a limit of its own.
     *
     * @param onTooLarge has to answer the exchange. It gets the number of bytes, or a text such as "more than 1024"
     */
    static void read(HttpExchange exchange, int maxBytes, Consumer<String> onTooLarge, Consumer<Buffer> receiver) {
        String transfer = String.join(", ", exchange.request().headers().getAll(HttpHeaders.TRANSFER_ENCODING));
        String stated = String.join(", ", exchange.request().headers().getAll(HttpHeaders.CONTENT_ENCODING));
        Optional<ContentCoding> coding = ContentCoding.of(stated);
        if (!transfer.isEmpty() && !transfer.equalsIgnoreCase("chunked")) {
            exchange.closing()
                    .refuse(Problem.of(
                            GrpcStatus.INVALID_ARGUMENT,
                            "Transfer-Encoding '" + SafeText.excerpt(transfer)
                                    + "' is not supported; use chunked, and Content-Encoding for compression"));
        } else if (coding.isEmpty()) {
            exchange.put(HttpHeaders.ACCEPT_ENCODING, ContentCoding.ACCEPTED)
                    .refuse(new Problem(
                            UNSUPPORTED_MEDIA_TYPE,
                            GrpcStatus.INVALID_ARGUMENT,
                            "Content-Encoding '" + SafeText.excerpt(stated) + "' is not supported; use one of "
                                    + ContentCoding.ACCEPTED));
        } else {
            new RequestBody(exchange, maxBytes, onTooLarge, coding.get()).read(receiver);
        }
    }

    private void read(Consumer<Buffer> receiver) {
        HttpServerRequest request = exchange.request();
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && exceeds(length)) {
            refuseSize(length);
            return;
        }
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
        if (requests != null) {
            requests.add(place);
            request.response().closeHandler(closed -> release()).endHandler(ended -> release());
        }
        request.exceptionHandler(lost -> release());
        request.handler(this::onChunk);
        request.endHandler(end -> {
            if (!isOver) {
                isOver = true;
                if (requests != null) {
                    requests.remove(place);
                }
                decode(receiver);
            }
        });
    }

    private void decode(Consumer<Buffer> receiver) {
        Buffer payload;
        try {
            payload = coding.decode(body, maxBytes);
        } catch (IOException e) {
            stop(Problem.of(
                    GrpcStatus.INVALID_ARGUMENT, "the body is incomplete, or not compressed as Content-Encoding says"));
            return;
        }
        if (payload.length() > maxBytes) {
            refuseSize("more than " + maxBytes);
        } else if (coding != ContentCoding.IDENTITY
                && requests != null
                && !requests.hold(place, REQUEST_BYTES + body.length() + 2L * payload.length())) {
            stop(Problem.of(requests.tooMuch()));
        } else {
            receiver.accept(payload);
        }
    }

    private boolean exceeds(String length) {
        // The server has checked that it is a number, which may be of any size.
        return length.length() > 18 || Long.parseLong(length) > coding.maxEncodedBytes(maxBytes);
    }

    static Problem tooLarge(String detail) {
        return new Problem(PAYLOAD_TOO_LARGE, GrpcStatus.RESOURCE_EXHAUSTED, detail);
    }

    private void refuseSize(String size) {
        isOver = true;
        release();
        try {
            onTooLarge.accept(size);
        } catch (GrpcStatusException e) {
            exchange.refuse(e);
        }
    }

    private void onChunk(Buffer chunk) {
        if (isOver) {
            return;
        }
        body.appendBuffer(chunk);
        if (body.length() > coding.maxEncodedBytes(maxBytes)) {
            refuseSize("more than " + maxBytes);
            return;
        }
        if (requests != null) {
            place.received(chunk.length());
            // The body and the message that is made of it.
            if (!requests.hold(place, REQUEST_BYTES + 2L * body.length())) {
                stop(Problem.of(requests.tooMuch()));
            }
        }
    }

    private void stop(Problem problem) {
        isOver = true;
        release();
        exchange.refuse(problem);
    }

    private void release() {
        if (requests != null) {
            requests.remove(place);
            requests.hold(place, 0);
        }
    }

    @Override
    public boolean isReadingPaused() {
        return false;
    }

    @Override
    public void refuse(GrpcStatusException reason) {
        stop(new Problem(REQUEST_TIMEOUT, reason.status(), reason.getMessage()));
    }
}
