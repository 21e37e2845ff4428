package io.nexusd.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.transport.http2.DirectReads;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Reads the request of one {@link ServerCall}. In: the bytes of the stream. Out: the messages of each read, to the call. Stops reading while
 * the receiver has paused the call, while inflated messages are processed, and while the client does not read the responses; HTTP/2 flow
 * control then stops the client. Runs on the event loop of the connection.
 */
final class RequestReader {
    /** The messages that are whole in one frame, while they are processed. */
    private static final ThreadLocal<byte[]> SCRATCH =
            ThreadLocal.withInitial(() -> new byte[GrpcFrames.HTTP2_FRAME_BYTES]);

    private final ServerCall call;
    private final HttpServerRequest request;
    private final GrpcDeframer deframer;
    /** Null for a connection without a guard. */
    private final RequestAccount account;
    /** Runs actions on the event loop of the call's handlers. */
    private final Executor handlerLoop;
    /** Whether the handlers run on another event loop than the connection. */
    private final boolean crosses;

    private final Context connectionLoop = Vertx.currentContext();
    private boolean isPaused;
    /** Whether the rest of a read waits until the messages before it are processed. */
    private boolean isStalled;
    /** Whether the client has to read responses before more of its request is read. */
    private boolean isUnread;

    /** The bytes that Vert.x has passed on. */
    private long takenBytes;

    private boolean readsDirectly;

    RequestReader(
            ServerCall call,
            HttpServerRequest request,
            GrpcDeframer deframer,
            RequestAccount account,
            Executor handlerLoop,
            boolean crosses) {
        this.call = call;
        this.request = request;
        this.deframer = deframer;
        this.account = account;
        this.handlerLoop = handlerLoop;
        this.crosses = crosses;
        request.handler(this::read);
    }

    void reuseMemory() {
        if (!crosses) {
            deframer.reuseMemory();
        }
    }

    void pause() {
        isPaused = true;
        onConnectionLoop(this::applyFlow);
    }

    void resume() {
        if (isPaused) {
            isPaused = false;
            if (isStalled && !call.hasEnded()) {
                readRestSoon();
            } else {
                onConnectionLoop(this::applyFlow);
            }
        }
    }

    /** Whether this side has stopped reading. */
    boolean isStopped() {
        return isPaused || isStalled || isUnread;
    }

    /** The client has read responses. */
    void onResponsesRead() {
        if (isUnread) {
            isUnread = false;
            onConnectionLoop(this::applyFlow);
        }
    }

    /** The call has ended. The rest of the request is read and discarded, so that it does not fill the window of the connection. */
    void release() {
        onConnectionLoop(this::discardRest);
    }

    private void onConnectionLoop(Runnable action) {
        if (crosses) {
            connectionLoop.runOnContext(v -> action.run());
        } else {
            action.run();
        }
    }

    private void discardRest() {
        if (isStopped()) {
            isPaused = false;
            isStalled = false;
            isUnread = false;
            applyFlow();
        }
        if (account != null) {
            account.answered();
        }
    }

    private void read(Buffer chunk) {
        // Not with the first chunk, which is the only one of most unary calls.
        if (takenBytes > 0 && !readsDirectly && deframer.canBorrow()) {
            readsDirectly = true;
            DirectReads.apply(request, () -> !isStopped() && takenBytes == request.bytesRead(), this::readBorrowed);
        }
        takenBytes += chunk.length();
        read(() -> deframer.read(chunk), chunk.length());
    }

    private void readBorrowed(ByteBuf chunk) {
        read(() -> deframer.readBorrowed(chunk, SCRATCH.get()), chunk.readableBytes());
    }

    private void read(Supplier<List<MessageSlice>> chunk, int bytes) {
        if (call.hasEnded()) {
            return;
        }
        List<MessageSlice> messages;
        try {
            messages = chunk.get();
        } catch (GrpcStatusException e) {
            call.refuse(e);
            return;
        }
        deliver(messages, bytes);
        if (deframer.hasRest()) {
            // The inflated messages are processed before more are inflated.
            isStalled = true;
            request.pause();
            readRestSoon();
        }
        if (!call.hasEnded() && request.response().writeQueueFull()) {
            isUnread = true;
            request.pause();
        }
    }

    private void readRestSoon() {
        handlerLoop.execute(() -> connectionLoop.runOnContext(v -> readRest()));
    }

    private void readRest() {
        if (call.hasEnded() || isPaused) {
            return;
        }
        try {
            deliver(deframer.readRest(), 0);
        } catch (GrpcStatusException e) {
            call.refuse(e);
        }
        if (deframer.hasRest()) {
            readRestSoon();
        } else {
            isStalled = false;
            applyFlow();
        }
    }

    /** The request may end before handlers on another event loop have got its last messages. */
    private void applyFlow() {
        if (request.isEnded()) {
            return;
        }
        if (isStopped()) {
            request.pause();
        } else {
            request.resume();
        }
    }

    private void deliver(List<MessageSlice> messages, int bytesRead) {
        if (!messages.isEmpty()) {
            if (crosses && account != null) {
                cross(messages);
            } else {
                byte[] lent = deframer.takeLent();
                handlerLoop.execute(() -> call.received(messages));
                SpareArray.put(lent);
            }
        }
        if (account != null && !call.hasEnded()) {
            account.read(bytesRead, messages);
        }
    }

    private void cross(List<MessageSlice> messages) {
        long bytes = RequestAccount.bytes(messages);
        account.crossing(bytes);
        handlerLoop.execute(() -> {
            call.received(messages);
            connectionLoop.runOnContext(v -> account.crossing(-bytes));
        });
    }
}
