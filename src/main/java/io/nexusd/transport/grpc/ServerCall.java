package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.security.Caller;
import io.nexusd.transport.http2.DirectWrites;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.nexusd.transport.http2.WindowUpdates;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one gRPC call, written directly to its HTTP/2 stream so that one write carries many messages. Its handlers run on the
 * event loop of the connection, or on another one for which the call was created; input and output then cross between the two in order.
 * In: messages, half-close, close. Out: frames and one status. A {@link GrpcStatusException} that a handler throws ends the call with its
 * status, any other exception with INTERNAL.
 */
public final class ServerCall implements OpenCall, RequestAccount.Call {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCall.class);
    static final String GRPC = "application/grpc";
    /** The HTTP/2 error code with which clients reset the stream of a cancelled call. */
    private static final long CANCEL = 8;
    /** The memory of a smaller response is negligible beside that of the open call. */
    static final int SMALL_RESPONSE_BYTES = 1024;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final DirectWrites writes;
    /** Runs actions on the event loop of the handlers. */
    private final Executor handlerLoop;

    private Consumer<List<MessageSlice>> onMessages = messages -> {};
    private Runnable onHalfClose = () -> {};
    private Consumer<String> onClosed = reason -> {};
    private CallEndHandler onEnded = CallEndHandler.NONE;
    private Runnable onWritable = () -> {};
    private Consumer<Caller> onRenewed = caller -> {};
    private Consumer<GrpcStatusException> onExpired = this::revoke;

    /** Null unless the credential was renewed. */
    private Caller renewed;

    private final Promise<Void> flushed = Promise.promise();
    private boolean closed;
    private boolean cancelled;
    private boolean halfClosed;
    /** Whether the client has to send exactly one message. */
    private boolean hasOneRequest;

    private boolean gotRequest;
    private boolean wroteInInterval;

    /** Written on the event loop of the handlers, read on that of the connection too. */
    private volatile boolean ended;

    // The following fields are used on the event loop of the connection only.

    private final Context connectionLoop = Vertx.currentContext();
    private final GrpcDeframer deframer;
    /** Null for a connection without a guard. */
    private final RequestAccount account;

    private final RequestReader reader;

    /** Whether the stream is reset after the status, because the client may never complete the request. */
    private boolean resetAtEnd;
    /** Below 0 for none. */
    private long deadlineTimer = -1;

    /** Below 0 for none. Set before the handlers run. */
    private long heartbeatTimer = -1;

    private Runnable onStreamClosed = () -> {};

    /**
     * Creates a call whose handlers run on the event loop of the connection. {@link #accepts} must hold for the request. The handlers have
     * to be set before control returns to the event loop.
     *
     * @param maxMessageBytes the size limit, which may change during the call
     */
    public ServerCall(HttpServerRequest request, IntSupplier maxMessageBytes) {
        this(request, maxMessageBytes, Runnable::run, false);
    }

    /**
     * Creates a call whose handlers run on another event loop.
     *
     * @param maxMessageBytes the size limit, which may change during the call; called on the event loop of the connection
     * @param handlerLoop runs actions on the event loop of the handlers, in order
     */
    public ServerCall(HttpServerRequest request, IntSupplier maxMessageBytes, Executor handlerLoop) {
        this(request, maxMessageBytes, handlerLoop, true);
    }

    private ServerCall(HttpServerRequest request, IntSupplier maxMessageBytes, Executor handlerLoop, boolean crosses) {
        this.request = request;
        this.response = request.response();
        this.writes = new DirectWrites(
                request.connection(),
                request::streamId,
                frames -> closed ? Future.failedFuture("the stream is closed") : response.write(frames));
        this.handlerLoop = handlerLoop;
        this.deframer = new GrpcDeframer(maxMessageBytes, RequestHead.isGzip(request));
        UnfinishedRequests requests = GuardedConnections.unfinished(request.connection());
        this.account = requests == null ? null : new RequestAccount(this, deframer, requests);
        this.reader = new RequestReader(this, request, deframer, account, handlerLoop, crosses);
        response.putHeader(HttpHeaders.CONTENT_TYPE, GRPC);
        response.closeHandler(v -> {
            if (account != null) {
                account.close();
            }
            if (deadlineTimer >= 0) {
                connectionLoop.owner().cancelTimer(deadlineTimer);
            }
            if (heartbeatTimer >= 0) {
                connectionLoop.owner().cancelTimer(heartbeatTimer);
            }
            onStreamClosed.run();
            handlerLoop.execute(() -> closed("stream closed"));
        });
        response.exceptionHandler(this::failed);
        request.exceptionHandler(this::failed);
        response.drainHandler(v -> {
            reader.onResponsesRead();
            handlerLoop.execute(() -> onWritable.run());
        });
        request.endHandler(v -> {
            boolean midMessage = deframer.midMessage();
            if (account != null) {
                account.completed();
            }
            handlerLoop.execute(() -> halfClosed(midMessage));
        });
    }

    /** Whether a request is a gRPC call over HTTP/2; gRPC-Web, for example, is not. */
    public static boolean accepts(HttpServerRequest request) {
        String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
        return request.version() == HttpVersion.HTTP_2
                && type != null
                && type.startsWith(GRPC)
                && (type.length() == GRPC.length()
                        || type.charAt(GRPC.length()) == '+'
                        || type.charAt(GRPC.length()) == ';');
    }

    /** The connection of the call, which it shares with others. */
    public HttpConnection connection() {
        return request.connection();
    }

    /**
     * Applies the request timeout to each message instead of the whole request, for a client that may send messages at any time. To be
     * called before the first message, on the event loop of the connection.
     */
    public ServerCall withMessageTimeout() {
        if (account != null) {
            account.timeMessagesOnly();
        }
        return this;
    }

    /** Expects the client to leave its side open after its request, as it may when the responses are a stream. */
    ServerCall withStreamedResponses() {
        if (account != null) {
            account.timeFirstMessageOnly();
        }
        return this;
    }

    /** Refuses the call unless the client sends exactly one message. */
    ServerCall withOneRequest() {
        hasOneRequest = true;
        return this;
    }

    /** Sets the handler for the end of the stream that runs on the event loop of the connection. */
    void onStreamClosed(Runnable handler) {
        onStreamClosed = handler;
    }

    /** Ends the call with DEADLINE_EXCEEDED after a time. Most clients cancel it at the same moment, so both have the same effect. */
    void expireAfter(long timeoutNs) {
        if (timeoutNs == GrpcTimeout.NONE) {
            return;
        }
        deadlineTimer = connectionLoop.owner().setTimer(TimeUnit.NANOSECONDS.toMillis(timeoutNs) + 1, timer -> {
            if (!ended) {
                resetAtEnd = true;
                handlerLoop.execute(() -> cancelled |= !isOver());
                revoke(GrpcTimeout.exceeded());
            }
        });
    }

    /** Writes a {@link StreamHeartbeat} whenever the stream is idle. To be called on the event loop of the connection. */
    void sendHeartbeats() {
        heartbeatTimer = connectionLoop
                .owner()
                .setPeriodic(StreamHeartbeat.INTERVAL_MS, timer -> handlerLoop.execute(this::beat));
    }

    private void beat() {
        if (isOver()) {
            connectionLoop.owner().cancelTimer(heartbeatTimer);
        } else if (!wroteInInterval && writable()) {
            writes.write(StreamHeartbeat.frame(0));
        }
        wroteInInterval = false;
    }

    /** Reports the memory of the metadata. */
    void holdsMetadata(int bytes) {
        if (account != null) {
            account.metadata(bytes);
        }
    }

    /**
     * Reports the size of the messages that the receiver has not processed. To be called on the event loop of the connection.
     *
     * @return whether there is memory for more; a receiver that keeps reading without it is refused in the end
     */
    public boolean pendingBytes(long bytes) {
        return account == null || ended || closed || account.pending(bytes);
    }

    /** Sets the receiver of messages. It gets all messages that one read completed, in order. */
    public ServerCall onMessages(Consumer<List<MessageSlice>> handler) {
        onMessages = handler;
        return this;
    }

    /** Lets messages be valid only until their receiver returns, if that runs on the event loop of the connection. */
    public void reuseMemory() {
        reader.reuseMemory();
    }

    /** Lets the client fill the window of the connection in each round trip. To be called on the event loop of the connection. */
    public void widenWindow() {
        WindowUpdates.widen(request);
    }

    /** Sets the handler for the end of the request. */
    public ServerCall onHalfClose(Runnable handler) {
        onHalfClose = handler;
        return this;
    }

    /** Sets the handler for the end of the stream, which runs exactly once, with a reason for the log. */
    public ServerCall onClosed(Consumer<String> handler) {
        onClosed = handler;
        return this;
    }

    /**
     * Sets the handler for the outcome, which runs exactly once: with the status and text of this side, or with CANCELLED if the client
     * closed the stream first.
     */
    public ServerCall onEnded(CallEndHandler handler) {
        onEnded = handler;
        return this;
    }

    /** Sets the handler that runs each time the stream becomes writable again. */
    public void onWritable(Runnable handler) {
        onWritable = handler;
    }

    /** Stops reading. The HTTP/2 window bounds the messages that still arrive. */
    public void pause() {
        if (!ended && !closed && !halfClosed) {
            reader.pause();
        }
    }

    /** Continues reading. */
    public void resume() {
        if (!closed && !halfClosed) {
            reader.resume();
        }
    }

    @Override
    public boolean isReadingPaused() {
        return reader.isStopped();
    }

    /** Sends the response headers now, for a client that waits for them before it sends messages. */
    public void sendHeaders() {
        if (!ended && !closed && !response.headWritten()) {
            response.writeHead();
        }
    }

    /** Whether the HTTP/2 window and the connection accept more bytes now. */
    public boolean writable() {
        return !ended && !closed && !response.writeQueueFull();
    }

    /**
     * Writes one or more frames; has no effect after the end. The caller checks {@link #writable()} before.
     *
     * @return succeeds when the memory of the frames may be used again
     */
    public Future<Void> write(Buffer frames) {
        if (ended || closed) {
            return Future.succeededFuture();
        }
        wroteInInterval = true;
        if (heartbeatTimer >= 0 && frames.length() > StreamHeartbeat.LARGE_WRITE_BYTES) {
            writes.write(StreamHeartbeat.frame(frames.length()));
        }
        return writes.write(frames);
    }

    /** Breaks the call off, also after its end, and discards what was not sent. */
    public void abort(boolean isForMemory) {
        if (!closed) {
            connectionLoop.runOnContext(v -> GuardedConnections.abort(request, isForMemory));
        }
    }

    /** Keeps the connection open for another keepalive period, because its client has shown elsewhere that it lives. */
    public void onSignOfLife() {
        connectionLoop.runOnContext(v -> GuardedConnections.onSignOfLife(request.connection()));
    }

    /** Ends the call with a status, after everything that was written. Further writes and ends have no effect. */
    public void end(GrpcStatus status, String message) {
        if (!ended && !closed) {
            finish(status, message, !response.headWritten(), 0, response::end);
        }
    }

    /** As {@link #end(GrpcStatus, String)}, and states the code of the refusal. */
    public void end(GrpcStatusException refusal) {
        if (!ended && !closed) {
            refusal.code()
                    .ifPresent(code -> (response.headWritten() ? response.trailers() : response.headers())
                            .set(RefusalCode.TRAILER, code.text()));
            end(refusal.status(), refusal.getMessage());
        }
    }

    /** Ends the call with its last frames and OK, in fewer HTTP/2 frames than a write and an end. */
    public void endWith(Buffer frames) {
        if (ended || closed) {
            return;
        }
        int counted = account == null || frames.length() <= SMALL_RESPONSE_BYTES ? 0 : frames.length();
        if (counted > 0 && !account.reserveResponse(counted)) {
            GrpcStatusException refusal = account.refusal();
            end(refusal.status(), refusal.getMessage());
        } else {
            finish(GrpcStatus.OK, "", false, counted, () -> response.end(frames));
        }
    }

    private void finish(
            GrpcStatus status, String message, boolean trailersOnly, int reserved, Supplier<Future<Void>> end) {
        ended = true;
        writes.queueJoined();
        String code = Integer.toString(status.code);
        var target = trailersOnly ? response.headers() : response.trailers();
        target.set("grpc-status", code);
        if (!message.isEmpty()) {
            target.set("grpc-message", GrpcFrames.encodeText(message));
        }
        end.get().onComplete(written -> {
            if (reserved > 0) {
                account.releaseResponse(reserved);
            }
            if (resetAtEnd && written.succeeded() && !request.isEnded()) {
                response.reset(0);
            }
            handlerLoop.execute(flushed::tryComplete);
        });
        reader.release();
        onEnded.onEnd(status, message);
    }

    /** Completes when everything that was written, the status last, has left this process, or the stream is closed. */
    public Future<Void> flushed() {
        return flushed.future();
    }

    /** Whether the client has cancelled the call, as opposed to a connection that was lost. */
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isOver() {
        return ended || closed;
    }

    /** Ends the call from the event loop of the connection. */
    @Override
    public void refuse(GrpcStatusException failure) {
        deframer.forget();
        handlerLoop.execute(() -> end(failure.status(), failure.getMessage()));
    }

    /** Does the same as {@link #refuse}, and releases the call even if the client does not read the status. */
    @Override
    public void revoke(GrpcStatusException failure) {
        refuse(failure);
        handlerLoop.execute(() -> closed("revoked"));
    }

    /** Sets what an expiry does in place of {@link #revoke}, for a call whose handlers run on the event loop of the connection. */
    public void onExpired(Consumer<GrpcStatusException> handler) {
        onExpired = handler;
    }

    @Override
    public void expire(GrpcStatusException reason) {
        onExpired.accept(reason);
    }

    /** Sets the receiver of renewed credentials, which also gets one that came earlier. It throws to revoke the call. */
    public void onRenewed(Consumer<Caller> handler) {
        onRenewed = handler;
        applyRenewal();
    }

    @Override
    public void renew(Caller caller) {
        handlerLoop.execute(() -> {
            renewed = caller;
            applyRenewal();
        });
    }

    private void applyRenewal() {
        try {
            if (renewed != null && !isOver()) {
                onRenewed.accept(renewed);
            }
        } catch (GrpcStatusException e) {
            end(e.status(), e.getMessage());
            closed("revoked");
        }
    }

    @Override
    public boolean isRefusable() {
        return !resetAtEnd && !ended;
    }

    @Override
    public void refuseSoon(GrpcStatusException failure) {
        resetAtEnd = true;
        connectionLoop.runOnContext(v -> refuse(failure));
    }

    /** Whether this side has ended the call. May be called on either event loop. */
    boolean hasEnded() {
        return ended;
    }

    /** Passes the messages of one read to the receiver. To be called on the event loop of the handlers. */
    void received(List<MessageSlice> messages) {
        if (!ended) {
            handle(() -> {
                if (hasOneRequest && (gotRequest || messages.size() > 1)) {
                    throw new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, "the call takes one request");
                }
                gotRequest = true;
                onMessages.accept(messages);
            });
        }
    }

    private void halfClosed(boolean midMessage) {
        halfClosed = true;
        if (ended) {
            return;
        }
        handle(() -> {
            if (midMessage) {
                throw new GrpcStatusException(GrpcStatus.INTERNAL, "the stream ended in the middle of a message");
            }
            if (hasOneRequest && !gotRequest) {
                throw new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, "the call ended without a request");
            }
            onHalfClose.run();
        });
    }

    private void failed(Throwable failure) {
        boolean byClient = failure instanceof StreamResetException reset && reset.getCode() == CANCEL;
        handlerLoop.execute(() -> {
            cancelled |= byClient && !closed;
            closed(String.valueOf(failure.getMessage()));
        });
    }

    private void closed(String reason) {
        if (!closed) {
            closed = true;
            flushed.tryComplete();
            if (!ended) {
                onEnded.onEnd(GrpcStatus.CANCELLED, reason);
            }
            onClosed.accept(reason);
        }
    }

    private void handle(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            end(statusOf(request, e));
        }
    }

    /** Returns the status for an exception of a handler, and logs an unexpected one. */
    static GrpcStatusException statusOf(HttpServerRequest request, RuntimeException thrown) {
        if (thrown instanceof GrpcStatusException refusal) {
            return refusal;
        }
        LOG.error("call failed path={}", request.path(), thrown);
        return new GrpcStatusException(
                GrpcStatus.INTERNAL, "internal error: " + thrown.getClass().getSimpleName());
    }
}
