package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.proto.sidecar.RestoreRequest;
import io.nexusd.proto.sidecar.RestoreResponse;
import io.nexusd.transport.grpc.GrpcFrames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** A request to restore retained messages, and its result. */
final class RestoreCall extends CompletableFuture<List<RetainedVersion>> {
    private final List<RetainedMessage> messages;

    RestoreCall(List<RetainedMessage> messages) {
        this.messages = List.copyOf(messages);
    }

    /** Sends the request. Called on the event loop of the client. */
    void send(Link link) {
        if (isDone()) {
            return;
        }
        RestoreRequest.Builder request = RestoreRequest.newBuilder();
        messages.forEach(message -> request.addMessages(message.encoded()));
        link.call(
                "RestoreRetained",
                GrpcFrames.frame(request.build()),
                response -> complete(response.parsed(RestoreResponse.parser()).getVersionsList().stream()
                        .map(version -> new RetainedVersion(
                                version.getTimestampMs(),
                                version.getSourceNodeId(),
                                version.getMessageId(),
                                version.getCleared()))
                        .toList()),
                (status, text) -> completeExceptionally(Failures.of(status, text)));
    }

    /** The result as the application has it, which may limit its time. */
    static final class Stage extends CompletableFuture<List<RetainedVersion>> {
        @Override
        public boolean completeExceptionally(Throwable failure) {
            return super.completeExceptionally(
                    failure instanceof TimeoutException
                            ? new NexusdException(Reason.UNAVAILABLE, "no daemon has answered in time")
                            : failure);
        }
    }
}
