package io.nexusd.frontend.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Answers the requests of one stream in order. While some are at another node, it is not read. Lives on the event loop of the sessions. */
final class AcknowledgeStream {
    private static final int MAX_FORWARDED = 64;
    private static final int MAX_FORWARDED_BYTES = 64 * 1024;

    private final NamedCalls calls;
    private final Caller caller;
    private final ServerCall call;
    private final ArrayDeque<MessageSlice> waiting = new ArrayDeque<>();
    private final NamedCalls.Binding binding = new NamedCalls.Binding();
    private boolean isForwarding;
    private boolean isHalfClosed;
    private boolean isAnswering = true;

    AcknowledgeStream(NamedCalls calls, Caller caller, ServerCall call) {
        this.calls = calls;
        this.caller = caller;
        this.call = call;
    }

    void onMessages(List<MessageSlice> requests) {
        waiting.addAll(requests);
        advance();
    }

    void onHalfClose() {
        isHalfClosed = true;
        advance();
    }

    private void advance() {
        if (isForwarding) {
            return;
        }
        Buffer responses = Buffer.buffer();
        List<Future<AckResponse>> forwarded = new ArrayList<>(0);
        GrpcStatusException refusal = null;
        try {
            for (int bytes = 0;
                    !waiting.isEmpty() && forwarded.size() < MAX_FORWARDED && bytes < MAX_FORWARDED_BYTES; ) {
                AckRequest request = waiting.remove().parsedRequest(AckRequest.parser());
                if (forwarded.isEmpty() && calls.isLocal(caller, request.getSubscriptionId(), binding)) {
                    append(marked(calls.acknowledgeHere(caller, request, binding), request), responses);
                } else {
                    forwarded.add(
                            calls.acknowledge(caller, request, binding).map(response -> marked(response, request)));
                    bytes += request.getSerializedSize();
                }
            }
        } catch (GrpcStatusException e) {
            refusal = e;
        }
        // The requests before an invalid one have been applied.
        if (responses.length() > 0) {
            call.write(responses);
        }
        if (refusal != null) {
            forwarded.add(Future.failedFuture(refusal));
        }
        if (!forwarded.isEmpty()) {
            isForwarding = true;
            call.pause();
            Future.join(forwarded).onComplete(all -> answer(forwarded));
        } else if (isHalfClosed) {
            call.end(GrpcStatus.OK, "");
        }
    }

    private void answer(List<Future<AckResponse>> forwarded) {
        for (Future<AckResponse> response : forwarded) {
            if (response.failed()) {
                waiting.clear();
                call.resume();
                call.end(
                        response.cause() instanceof GrpcStatusException refusal
                                ? refusal.status()
                                : GrpcStatus.INTERNAL,
                        String.valueOf(response.cause().getMessage()));
                return;
            }
            if (isAnswering) {
                call.write(append(response.result(), Buffer.buffer()));
            }
        }
        isForwarding = false;
        advance();
        if (!isForwarding) {
            call.resume();
        }
    }

    private static AckResponse marked(AckResponse response, AckRequest request) {
        return request.getStopResponses() ? response.toBuilder().setLast(true).build() : response;
    }

    private Buffer append(AckResponse response, Buffer frames) {
        if (isAnswering) {
            isAnswering = !response.getLast();
            frames.appendBuffer(GrpcFrames.frame(response));
        }
        return frames;
    }
}
