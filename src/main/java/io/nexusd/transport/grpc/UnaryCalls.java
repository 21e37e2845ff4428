package io.nexusd.transport.grpc;

import com.google.protobuf.MessageLite;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.model.MonotonicClock;
import io.nexusd.transport.connect.ConnectionActivity;
import io.nexusd.transport.connect.SilenceLimit;
import io.nexusd.transport.connect.SilenceWatch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.client.impl.GrpcClientImpl;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Makes unary calls with vertx-grpc on a connection that other calls share. To be used on the event loop of the connection. Every failure
 * is a {@link GrpcStatusException}; UNAVAILABLE means that the connection broke.
 *
 * @param maxMessageBytes the size limit of a response
 */
public record UnaryCalls(HttpClientConnection connection, Endpoint authority, int maxMessageBytes) {
    private static final int HTTP_OK = 200;

    /**
     * Makes a call that fails with DEADLINE_EXCEEDED after a time.
     *
     * @param path {@code /package.Service/Method}
     */
    public Future<MessageSlice> call(String path, MessageLite request, long timeoutMs) {
        return call(path, request, reply -> reply.future().timeout(timeoutMs, TimeUnit.MILLISECONDS));
    }

    /** Makes a call that may take long. It fails with DEADLINE_EXCEEDED after a time without a byte from the connection. */
    public Future<MessageSlice> callWhileHeard(String path, MessageLite request, long silenceMs) {
        Vertx vertx = Vertx.currentContext().owner();
        ConnectionActivity activity = ConnectionActivity.of(connection);
        SilenceLimit limit = new SilenceLimit(MonotonicClock.nowMs(), silenceMs, request.getSerializedSize());
        return call(path, request, reply -> SilenceWatch.over(vertx, reply, limit, () -> activity, path));
    }

    private Future<MessageSlice> call(
            String path, MessageLite message, Function<Promise<MessageSlice>, Future<MessageSlice>> timeLimit) {
        Promise<MessageSlice> reply = Promise.promise();
        return client(reply)
                .request(method(path))
                .compose(call -> {
                    call.response()
                            .onSuccess(response -> read(response, reply))
                            .onFailure(e -> reply.tryFail(broken(e)));
                    call.end(message);
                    return timeLimit.apply(reply).onFailure(e -> call.cancel());
                })
                .recover(e -> Future.failedFuture(
                        e instanceof GrpcStatusException
                                ? e
                                : new GrpcStatusException(
                                        e instanceof TimeoutException
                                                ? GrpcStatus.DEADLINE_EXCEEDED
                                                : GrpcStatus.UNAVAILABLE,
                                        path + ": " + e.getMessage())));
    }

    private static ServiceMethod<Buffer, MessageLite> method(String path) {
        int slash = path.lastIndexOf('/');
        return ServiceMethod.client(
                ServiceName.create(path.substring(1, slash)),
                path.substring(slash + 1),
                GrpcMessageEncoder.encoder(),
                GrpcMessageDecoder.IDENTITY);
    }

    private GrpcClient client(Promise<MessageSlice> reply) {
        HttpClient shared = new HttpClient() {
            @Override
            public Future<HttpClientRequest> request(RequestOptions options) {
                return ClientCall.request(connection, authority, options)
                        .onSuccess(request -> request.response().onSuccess(response -> {
                            if (response.statusCode() != HTTP_OK) {
                                reply.tryFail(new GrpcStatusException(
                                        GrpcStatus.UNAVAILABLE, "HTTP status " + response.statusCode()));
                            }
                        }));
            }

            @Override
            public Future<Void> shutdown(Duration timeout) {
                return connection.shutdown(timeout);
            }
        };
        // No factory method takes both a connection and a size limit, which is 256 KiB by default.
        GrpcClientOptions options = new GrpcClientOptions().setMaxMessageSize(maxMessageBytes);
        return new GrpcClientImpl(Vertx.currentContext().owner(), options, shared, false) {};
    }

    private void read(GrpcClientResponse<MessageLite, Buffer> response, Promise<MessageSlice> reply) {
        response.messageHandler(message -> {
            try {
                if (!reply.tryComplete(content(message))) {
                    response.request().cancel();
                }
            } catch (GrpcStatusException e) {
                reply.tryFail(e);
            }
        });
        response.invalidMessageHandler(invalid -> reply.tryFail(
                invalid instanceof MessageSizeOverflowException overflow
                        ? GrpcDeframer.tooLarge(overflow.messageSize(), maxMessageBytes)
                        : broken(invalid)));
        response.errorHandler(
                error -> reply.tryFail(new GrpcStatusException(GrpcStatus.UNAVAILABLE, "stream reset: " + error)));
        response.exceptionHandler(e -> reply.tryFail(broken(e)));
        response.endHandler(v -> reply.tryFail(withoutResponse(response)));
    }

    private MessageSlice content(GrpcMessage message) {
        byte[] bytes = message.payload().getBytes();
        return message.isCompressed()
                ? GzipMessage.inflate(bytes, 0, bytes.length, maxMessageBytes)
                : MessageSlice.of(bytes);
    }

    private static GrpcStatusException withoutResponse(GrpcClientResponse<?, ?> response) {
        if (response.status() == GrpcStatus.OK) {
            return new GrpcStatusException(GrpcStatus.INTERNAL, "the call ended without a response");
        }
        // The library decodes the text like a query, so that the wildcard + of a filter would become a space.
        String text = response.trailers().get("grpc-message");
        if (text == null) {
            text = response.headers().get("grpc-message");
        }
        return new GrpcStatusException(
                response.status() == null ? GrpcStatus.UNKNOWN : response.status(),
                text == null ? "" : GrpcFrames.decodeText(text));
    }

    private static GrpcStatusException broken(Throwable failure) {
        return new GrpcStatusException(GrpcStatus.UNAVAILABLE, String.valueOf(failure.getMessage()));
    }
}
