package io.nexusd.frontend.grpc;

import io.nexusd.bus.Routing;
import io.nexusd.codec.ElementCount;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * A call that publishes one message, a stream of messages or a stream of batches. In: requests, in bursts of one read each. Out: each burst
 * to the router as one bus message, and the responses in the order of the requests. It stops reading while too many requests have no
 * response, because the router, a blocking subscriber or the client is behind. Runs on the event loop of its connection.
 */
final class PublishCall {
    /** The number of requests without a response at which reading stops. One burst may exceed it. */
    static final int WINDOW_MESSAGES = 4096;

    /** The size of the requests without a response at which reading stops. One burst may exceed it. */
    static final long WINDOW_BYTES = 4 * 1024 * 1024;

    /**
     * The largest number of responses that wait for those of earlier requests, which wait for receipts. So messages are published while others
     * wait.
     */
    private static final int MAX_HELD_RESPONSES = 4 * WINDOW_MESSAGES;

    /** The largest number of requests in a batch. Their responses are one message, which must fit the size that clients read by default. */
    static final int MAX_BATCH_REQUESTS = 10_000;

    /** The form of the requests. */
    enum Shape {
        UNARY,
        STREAM,
        BATCHES
    }

    private Caller caller;
    private final Shape shape;
    private final ServerCall call;
    private final PublishIntake intake;
    /** Shared by the calls of an event loop. Each uses it within one turn only. */
    private final ProtoFieldReader batch;

    private final ArrayDeque<PublishBurst> unanswered = new ArrayDeque<>();
    private long unansweredMessages;
    /** Those that are not routed, or wait for receipts. */
    private long unsettledMessages;

    private long unsettledBytes;
    /** Whether there is no memory for further requests. */
    private boolean outOfMemory;

    private boolean paused;
    private boolean halfClosed;
    private boolean isHalted;
    /** The status that ends the call after the responses to all requests; empty unless the node is draining or the token has expired. */
    private Optional<GrpcStatusException> draining = Optional.empty();

    PublishCall(Caller caller, Shape shape, ServerCall call, PublishIntake intake, ProtoFieldReader batch) {
        this.caller = caller;
        this.shape = shape;
        this.call = call;
        this.intake = intake;
        this.batch = batch;
        call.reuseMemory();
        call.onMessages(this::onMessages);
        call.onHalfClose(this::onHalfClose);
        call.onWritable(this::respond);
        call.onRenewed(renewed -> this.caller = renewed);
        call.onExpired(this::drain);
    }

    private void onMessages(List<MessageSlice> messages) {
        PublishBurst burst = new PublishBurst(shape == Shape.BATCHES);
        for (MessageSlice message : messages) {
            if (shape == Shape.BATCHES) {
                acceptBatch(message, burst);
            } else {
                accept(message.array(), message.from(), message.to(), burst);
            }
            burst.endFrame(message.size());
        }
        unanswered.add(burst);
        unansweredMessages += burst.size();
        unsettledMessages += burst.size();
        unsettledBytes += burst.bytes();
        outOfMemory = !call.pendingBytes(unsettledBytes);
        pauseIfBehind();
        if (burst.envelopes().isEmpty()) {
            settled(burst);
        } else {
            intake.route(burst, shape == Shape.UNARY, Routing.Source.of(this))
                    .onSuccess(all -> settled(burst))
                    .onFailure(e -> call.end(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY));
        }
    }

    private void onHalfClose() {
        halfClosed = true;
        endIfDone();
    }

    private void acceptBatch(MessageSlice message, PublishBurst burst) {
        ProtoFieldReader fields = batch.reset(message.array(), message.from(), message.to());
        int requests = 0;
        while (fields.next() && requests <= MAX_BATCH_REQUESTS) {
            requests += fields.is(PublishBatch.REQUESTS_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED) ? 1 : 0;
        }
        if (requests > MAX_BATCH_REQUESTS) {
            throw tooManyRequests();
        }
        if (!fields.isWellFormed()) {
            if (ElementCount.of(message, PublishBatch.REQUESTS_FIELD_NUMBER) > MAX_BATCH_REQUESTS) {
                throw tooManyRequests();
            }
            for (PublishRequest one :
                    message.parsedRequest(PublishBatch.parser()).getRequestsList()) {
                byte[] bytes = one.toByteArray();
                accept(bytes, 0, bytes.length, burst);
            }
            return;
        }
        burst.expect(requests);
        fields.reset(message.array(), message.from(), message.to());
        while (requests > 0 && fields.next()) {
            if (fields.is(PublishBatch.REQUESTS_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                accept(message.array(), fields.start(), fields.end(), burst);
                requests--;
            }
        }
    }

    private static GrpcStatusException tooManyRequests() {
        return new GrpcStatusException(
                GrpcStatus.INVALID_ARGUMENT,
                "requests has more than " + MAX_BATCH_REQUESTS
                        + " values; none of them was published; send them in more batches");
    }

    private void accept(byte[] bytes, int from, int to, PublishBurst burst) {
        Optional<GrpcStatusException> problem = intake.accept(caller, bytes, from, to, burst);
        if (problem.isPresent()) {
            if (shape == Shape.UNARY) {
                throw problem.get();
            }
            burst.refuse(problem.get());
        }
    }

    private void settled(PublishBurst burst) {
        burst.settle();
        if (shape == Shape.UNARY && burst.routerRefusal().isPresent()) {
            burst.endSpans();
            call.end(burst.routerRefusal().get());
            return;
        }
        unsettledMessages -= burst.size();
        unsettledBytes -= burst.bytes();
        respond();
    }

    /** Writes the responses of the first bursts up to one that is not settled, while the client reads them. */
    private void respond() {
        while (!unanswered.isEmpty() && unanswered.peek().isSettled() && call.writable()) {
            PublishBurst burst = unanswered.poll();
            unansweredMessages -= burst.size();
            if (shape == Shape.UNARY && halfClosed) {
                call.endWith(burst.frames());
            } else {
                call.write(burst.frames());
            }
            burst.endSpans();
            outOfMemory = !call.pendingBytes(unsettledBytes) && !unanswered.isEmpty();
        }
        if (paused && !isBehind()) {
            paused = false;
            call.resume();
        }
        endIfDone();
    }

    /** Whether all accepted messages are routed. The client may not have read all responses yet. */
    boolean isSettled() {
        return unanswered.stream().allMatch(PublishBurst::isSettled);
    }

    /** Stops reading, so that the client neither publishes here nor moves to another node yet. */
    void halt() {
        isHalted = true;
        pauseIfBehind();
    }

    /** Stops reading, and ends the call with the status after the responses to all requests. */
    void drain(GrpcStatusException reason) {
        if (unanswered.isEmpty()) {
            call.end(reason);
        } else {
            paused = true;
            call.pause();
            draining = Optional.of(reason);
        }
    }

    private void endIfDone() {
        if (!unanswered.isEmpty()) {
            return;
        }
        if (draining.isPresent() && shape != Shape.UNARY) {
            call.end(draining.get());
        } else if (halfClosed) {
            call.end(GrpcStatus.OK, "");
        }
    }

    private void pauseIfBehind() {
        if (!paused && isBehind()) {
            paused = true;
            call.pause();
        }
    }

    private boolean isBehind() {
        // Responses that the client does not read have the smaller limit.
        boolean areHeld = !unanswered.isEmpty() && !unanswered.peek().isSettled();
        return draining.isPresent()
                || isHalted
                || outOfMemory
                || unsettledMessages >= WINDOW_MESSAGES
                || unsettledBytes >= WINDOW_BYTES
                || unansweredMessages >= (areHeld ? MAX_HELD_RESPONSES : WINDOW_MESSAGES);
    }
}
