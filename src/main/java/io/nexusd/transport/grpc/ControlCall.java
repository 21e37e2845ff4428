package io.nexusd.transport.grpc;

import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.transport.grpc.GrpcMethod.ControlHandler;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;

/**
 * The server side of a call that vertx-grpc reads and writes, with the limits and statuses of a {@link ServerCall}. Its state belongs to
 * the event loop of the connection. A {@link ControlHandler} may run on another one, and responds from there.
 */
public final class ControlCall implements OpenCall, RequestAccount.Call {
    private final HttpServerRequest request;
    private final Shape shape;
    private final IntSupplier maxMessageBytes;
    private final Executor handlerLoop;
    private final BiConsumer<MessageSlice, ControlCall> handler;
    private final Context connectionLoop = Vertx.currentContext();
    private final Thread connectionThread = Thread.currentThread();
    private final MessageBounds bounds;
    /** Null for a connection without a guard. */
    private final RequestAccount account;

    private final Promise<Void> streamClosed = Promise.promise();
    private final Promise<Void> over = Promise.promise();
    private CallEndHandler onEnded = CallEndHandler.NONE;
    private GrpcServerResponse<Buffer, Message> response;
    private boolean gotRequest;
    /** The inflated size of the messages of the current read. */
    private long inflatedBytes;
    /** Whether the stream is reset after the status, because the client may never complete the request. */
    private boolean resetAtEnd;

    ControlCall(
            HttpServerRequest request,
            Shape shape,
            IntSupplier maxMessageBytes,
            Executor handlerLoop,
            BiConsumer<MessageSlice, ControlCall> handler) {
        this.request = request;
        this.shape = shape;
        this.maxMessageBytes = maxMessageBytes;
        this.handlerLoop = handlerLoop;
        this.handler = handler;
        this.bounds = new MessageBounds(maxMessageBytes, RequestHead.isGzip(request));
        UnfinishedRequests requests = GuardedConnections.unfinished(request.connection());
        this.account = requests == null ? null : new RequestAccount(this, bounds, requests);
        if (account != null && shape == Shape.SERVER_STREAM) {
            account.timeFirstMessageOnly();
        } else if (account != null && shape != Shape.UNARY) {
            account.timeMessagesOnly();
        }
        request.response().closeHandler(v -> {
            if (account != null) {
                account.close();
            }
            streamClosed.tryComplete();
            abandon("stream closed");
        });
    }

    /** Sends one of a stream of responses; has no effect after the end. May be called on any thread. */
    public void send(Message message) {
        onConnectionLoop(() -> {
            if (!isOver()) {
                response.write(message);
            }
        });
    }

    /** Ends the call with its only response. May be called on any thread. */
    void endWith(Message message) {
        onConnectionLoop(() -> {
            if (isOver()) {
                return;
            }
            int bytes = message.getSerializedSize();
            if (account == null || bytes <= ServerCall.SMALL_RESPONSE_BYTES) {
                ended(GrpcStatus.OK, "");
                written(response.end(message));
            } else if (account.reserveResponse(bytes)) {
                ended(GrpcStatus.OK, "");
                written(response.end(message).onComplete(sent -> account.releaseResponse(bytes)));
            } else {
                refuse(account.refusal());
            }
        });
    }

    /** Ends the call with a status, after everything that was sent. Further ends have no effect. May be called on any thread. */
    public void end(GrpcStatus status, String text) {
        onConnectionLoop(() -> {
            if (!isOver()) {
                ended(status, text);
                if (!text.isEmpty()) {
                    response.trailers().set("grpc-message", GrpcFrames.encodeText(text));
                }
                written(response.status(status).end());
            }
        });
    }

    /** Runs an action on the event loop of the handler when either side has ended the call. May be called on any thread. */
    public void onOver(Runnable action) {
        over.future().onComplete(v -> handlerLoop.execute(action));
    }

    /** Whether the HTTP/2 window and the connection accept more bytes now. */
    public boolean writable() {
        return !isOver() && !response.writeQueueFull();
    }

    @Override
    public boolean isOver() {
        return over.future().isComplete();
    }

    @Override
    public boolean isReadingPaused() {
        return false;
    }

    @Override
    public void refuse(GrpcStatusException failure) {
        end(failure.status(), failure.getMessage());
    }

    @Override
    public void revoke(GrpcStatusException failure) {
        refuse(failure);
    }

    @Override
    public void expire(GrpcStatusException reason) {
        if (shape != Shape.UNARY || !gotRequest) {
            refuse(reason);
        }
    }

    @Override
    public boolean isRefusable() {
        return !resetAtEnd && !isOver();
    }

    @Override
    public void refuseSoon(GrpcStatusException failure) {
        resetAtEnd = true;
        connectionLoop.runOnContext(v -> refuse(failure));
    }

    /** Applies the deadline and the size of the metadata of the request. */
    void limit(long timeoutNs, int metadataBytes) {
        if (account != null) {
            account.metadata(metadataBytes);
        }
        if (timeoutNs != GrpcTimeout.NONE) {
            // The deadline of the library ends a call without a text, and without notice to this side.
            Vertx vertx = connectionLoop.owner();
            long timer = vertx.setTimer(TimeUnit.NANOSECONDS.toMillis(timeoutNs) + 1, due -> {
                resetAtEnd = true;
                refuse(GrpcTimeout.exceeded());
            });
            over.future().onComplete(v -> vertx.cancelTimer(timer));
        }
    }

    /** Sets the handler for the outcome, which runs exactly once; CANCELLED if the client closed the stream first. */
    void onEnded(CallEndHandler outcome) {
        onEnded = outcome;
    }

    void onStreamClosed(Runnable action) {
        streamClosed.future().onComplete(v -> action.run());
    }

    /** The server has opened the call. */
    void opened(GrpcServerRequest<Buffer, Message> call) {
        response = call.response();
        call.messageHandler(message -> guarded(() -> received(message)));
        call.endHandler(v -> halfClosed());
        call.errorHandler(error -> abandon("stream reset: " + error));
        call.exceptionHandler(failure -> abandon(String.valueOf(failure.getMessage())));
    }

    /** Passes bytes of the request to the library, one message at a time: it would copy the rest of a read after each message. */
    void read(Buffer chunk, Handler<Buffer> library) {
        inflatedBytes = 0;
        guarded(() -> {
            int from = 0;
            while (from < chunk.length() && !isOver()) {
                int to = bounds.advance(chunk, from);
                if (hasOneRequest() && (gotRequest || to < chunk.length())) {
                    throw new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, "the call takes one request");
                }
                library.handle(Buffer.buffer(chunk.getBytes(from, to)));
                from = to;
            }
        });
        if (account != null && !isOver()) {
            account.read(chunk.length(), List.of());
        }
    }

    private boolean hasOneRequest() {
        return shape == Shape.UNARY || shape == Shape.SERVER_STREAM;
    }

    private void received(GrpcMessage message) {
        gotRequest = true;
        byte[] bytes = message.payload().getBytes();
        MessageSlice content = message.isCompressed() ? inflated(bytes) : MessageSlice.of(bytes);
        if (account != null) {
            account.read(0, List.of(content));
        }
        if (isRefusable()) {
            handlerLoop.execute(() -> guarded(() -> handler.accept(content, this)));
        }
    }

    /** The library inflates without a limit. */
    private MessageSlice inflated(byte[] compressed) {
        int limit = maxMessageBytes.getAsInt();
        if (inflatedBytes > limit) {
            throw new GrpcStatusException(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "requests of more than " + limit + " bytes once decompressed came at once; wait for responses");
        }
        MessageSlice content = GzipMessage.inflate(compressed, 0, compressed.length, limit);
        inflatedBytes += content.size();
        return content;
    }

    private void halfClosed() {
        if (account != null) {
            account.completed();
        }
        if (bounds.midMessage()) {
            end(GrpcStatus.INTERNAL, "the stream ended in the middle of a message");
        } else if (!hasOneRequest()) {
            handlerLoop.execute(() -> end(GrpcStatus.OK, ""));
        } else if (!gotRequest) {
            end(GrpcStatus.INVALID_ARGUMENT, "the call ended without a request");
        }
    }

    private void ended(GrpcStatus status, String text) {
        // The library keeps an incomplete message for as long as the stream is open.
        resetAtEnd |= bounds.held() > 0;
        over.complete();
        if (account != null) {
            account.answered();
        }
        onEnded.onEnd(status, text);
    }

    private void written(Future<Void> status) {
        status.onSuccess(v -> {
            if (resetAtEnd && !request.isEnded()) {
                request.response().reset(0);
            }
        });
    }

    private void abandon(String reason) {
        if (over.tryComplete()) {
            onEnded.onEnd(GrpcStatus.CANCELLED, reason);
        }
    }

    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            refuse(ServerCall.statusOf(request, e));
        }
    }

    private void onConnectionLoop(Runnable action) {
        if (Thread.currentThread().equals(connectionThread)) {
            action.run();
        } else {
            connectionLoop.runOnContext(v -> action.run());
        }
    }
}
