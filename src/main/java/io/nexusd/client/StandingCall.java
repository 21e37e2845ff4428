package io.nexusd.client;

import com.google.protobuf.MessageLite;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.proto.sidecar.AnnounceRequest;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/** A call with one request, which is made again whenever it breaks, until it is cancelled. Lives on the event loop of its client. */
final class StandingCall {
    private static final long FIRST_DELAY_MS = 50;
    private static final long MAX_DELAY_MS = 2000;

    /** The receiver of the responses. */
    interface Receiver {
        /** Gets a response, and whether it is the first one of its attempt. */
        void onResponse(MessageSlice response, boolean isFirst);

        /** An attempt that had responses has ended. */
        default void onBreak() {}

        /** The failure of a call that is refused for good. */
        default NexusdException failureOf(GrpcStatus status, String text) {
            return Failures.of(status, text);
        }
    }

    private final RetainedCalls owner;
    private final String method;
    private MessageLite request;
    private final Receiver receiver;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Null between attempts. */
    private Attempt attempt;

    private boolean isSuspended;
    private long delayMs;
    private String problem = "";

    StandingCall(RetainedCalls owner, String method, MessageLite request, Receiver receiver) {
        this.owner = owner;
        this.method = method;
        this.request = request;
        this.receiver = receiver;
    }

    /** Completes with the first response. The call ends if it is refused before that, or is not answered in time. */
    CompletionStage<Void> start() {
        if (owner.add(this)) {
            owner.loop()
                    .runUnlessDone(
                            answered,
                            owner.timeoutMs(),
                            () -> end(new NexusdException(
                                    Reason.UNAVAILABLE,
                                    "no answer within " + owner.timeoutMs() + " ms: " + problem())));
            begin();
        }
        return answered;
    }

    private String problem() {
        if (attempt != null && attempt.call != null) {
            return problem.isEmpty() ? "the daemon has not caught up with its mesh" : problem;
        }
        return problem.isEmpty() ? owner.connections().state().toString() : problem;
    }

    /** Completes when the call is cancelled, and fails when it is refused for good. */
    CompletionStage<Void> ended() {
        return ended;
    }

    /** Sets the request of the further attempts. */
    void setRequest(MessageLite next) {
        request = next;
    }

    boolean isAnnouncement() {
        return request instanceof AnnounceRequest;
    }

    /** While the call is suspended, an attempt that ends is not replaced. */
    void suspend(boolean suspends) {
        isSuspended = suspends;
        begin();
    }

    /** Stops or continues reading the responses of the present attempt. */
    void pause(boolean pauses) {
        if (attempt != null && attempt.call != null) {
            if (pauses) {
                attempt.call.pause();
            } else {
                attempt.call.resume();
            }
        }
    }

    void cancel() {
        ended.complete(null);
        end(new NexusdException(Reason.CLOSED, "the call was closed before its answer"));
    }

    /** Ends a call whose only response has come, and lets its stream end by itself. */
    void finish() {
        attempt = null;
        owner.remove(this);
        ended.complete(null);
    }

    void end(NexusdException failure) {
        owner.remove(this);
        Attempt last = attempt;
        attempt = null;
        if (last != null && last.call != null) {
            last.call.cancel();
        }
        ended.completeExceptionally(failure);
        answered.completeExceptionally(failure);
    }

    private void begin() {
        if (attempt == null && !isSuspended && !ended.isDone()) {
            Attempt next = new Attempt();
            attempt = next;
            owner.connections().whenConnected(next.sent, next::open);
        }
    }

    private final class Attempt implements Link.CallHandler {
        /** Frees the place in the queue for a connection. */
        private final CompletableFuture<Void> sent = answered.isDone() ? new CompletableFuture<>() : answered;

        /** Null until the call is open. */
        private ClientCall call;

        private boolean hasResponse;

        void open(Link link) {
            if (this.equals(attempt) && isSuspended) {
                attempt = null;
            } else if (this.equals(attempt)) {
                link.open(method, this);
            }
        }

        @Override
        public void onOpen(ClientCall opened) {
            call = opened;
            if (this.equals(attempt)) {
                call.write(GrpcFrames.frame(request));
                call.halfClose();
            } else {
                call.cancel();
            }
        }

        @Override
        public void onMessages(List<MessageSlice> responses) {
            for (int i = 0; i < responses.size() && this.equals(attempt); i++) {
                boolean isFirst = !hasResponse;
                hasResponse = true;
                delayMs = 0;
                receiver.onResponse(responses.get(i), isFirst);
                answered.complete(null);
            }
        }

        @Override
        public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
            if (!this.equals(attempt)) {
                return;
            }
            attempt = null;
            problem = text;
            if (hasResponse) {
                receiver.onBreak();
            }
            boolean repeats = answered.isDone() ? Failures.isTemporary(status) : status == GrpcStatus.UNAVAILABLE;
            if (repeats) {
                owner.loop()
                        .runAfter(
                                ThreadLocalRandom.current().nextLong(delayMs / 2, delayMs + 1),
                                StandingCall.this::begin);
                delayMs = Math.min(MAX_DELAY_MS, Math.max(FIRST_DELAY_MS, 2 * delayMs));
            } else {
                end(receiver.failureOf(status, text));
            }
        }
    }
}
