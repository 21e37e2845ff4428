package io.nexusd.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.nexusd.sim.world.Host;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.parsetools.RecordParser;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** One call of a {@link GrpcClient}: the framing of its messages, and its status. */
final class GrpcCall<R> {
    private static final int PREFIX_BYTES = 5;

    private final Host host;
    private final Future<HttpClientRequest> request;
    private final Parser<R> parser;
    private final Consumer<R> receiver;
    private final RecordParser frames = RecordParser.newFixed(PREFIX_BYTES).handler(this::onFrame);
    private HttpClientResponse response;
    private boolean isInMessage;

    /** Null while it is open. */
    private Status status;

    GrpcCall(Host host, Future<HttpClientRequest> request, Parser<R> parser, Consumer<R> receiver) {
        this.host = host;
        this.request = request;
        this.parser = parser;
        this.receiver = receiver;
        request.onSuccess(open -> open.exceptionHandler(this::onBroken));
        request.compose(HttpClientRequest::response).onSuccess(this::read).onFailure(this::onBroken);
    }

    private void read(HttpClientResponse begun) {
        response = begun;
        response.handler(frames).exceptionHandler(this::onBroken).endHandler(end -> {
            var headers = response.headers().contains("grpc-status") ? response.headers() : response.trailers();
            String text = headers.contains("grpc-message") ? headers.get("grpc-message") : "";
            end(Status.fromCodeValue(Integer.parseInt(headers.get("grpc-status")))
                    .withDescription(URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8)));
        });
    }

    private void onFrame(Buffer bytes) {
        isInMessage = !isInMessage && bytes.getInt(1) > 0;
        if (isInMessage) {
            frames.fixedSizeMode(bytes.getInt(1));
            return;
        }
        frames.fixedSizeMode(PREFIX_BYTES);
        try {
            receiver.accept(parser.parseFrom(isEmptyMessage(bytes) ? new byte[0] : bytes.getBytes()));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No encoded message begins with a zero. */
    private static boolean isEmptyMessage(Buffer bytes) {
        return bytes.getByte(0) == 0;
    }

    private void onBroken(Throwable cause) {
        end(Status.UNAVAILABLE.withCause(cause));
    }

    private void end(Status first) {
        status = status == null ? first : status;
    }

    Status status() {
        return status;
    }

    void send(Iterable<? extends MessageLite> messages) {
        Buffer bytes = Buffer.buffer();
        messages.forEach(message -> bytes.appendByte((byte) 0)
                .appendInt(message.getSerializedSize())
                .appendBytes(message.toByteArray()));
        withRequest(open -> open.write(bytes));
    }

    void halfClose() {
        withRequest(HttpClientRequest::end);
    }

    void cancel() {
        end(Status.CANCELLED);
        withRequest(HttpClientRequest::cancel);
    }

    void pause() {
        host.call(response::pause);
    }

    void resume() {
        host.call(response::resume);
    }

    private void withRequest(Consumer<HttpClientRequest> action) {
        host.call(() -> request.onSuccess(action::accept));
    }
}
