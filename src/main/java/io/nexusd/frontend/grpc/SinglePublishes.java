package io.nexusd.frontend.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.Publication;
import io.nexusd.model.Bytes;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** The publishes of one event loop that come by another protocol than gRPC, each on its own. They are accepted like those of calls. */
final class SinglePublishes {
    private final PublishIntake intake;
    private long unsettled;

    SinglePublishes(PublishIntake intake) {
        this.intake = intake;
    }

    /** Publishes a message. Fails with a {@link GrpcStatusException} if it is refused. */
    Future<PublishResponse> publish(Caller caller, PublishRequest request) {
        PublishBurst burst = new PublishBurst(false);
        Publication publication = new PlainPublication(
                request.getTopic(),
                Bytes.wrap(request.getPayload().toByteArray()),
                request.getContentType(),
                request.getRetain(),
                request.getCorrelationId(),
                request.getTtlMs(),
                request.getHeadersMap());
        Optional<GrpcStatusException> problem =
                intake.accept(caller, publication, request.getWaitForValue(), request.getWaitTimeoutMs(), burst);
        if (problem.isPresent()) {
            return Future.failedFuture(problem.get());
        }
        unsettled++;
        return intake.route(burst, true)
                .onComplete(routed -> {
                    unsettled--;
                    burst.endSpans();
                })
                .map(routed -> response(burst))
                .recover(e ->
                        Future.failedFuture(new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY)))
                // Over HTTP this is 503, which invites another try; RESOURCE_EXHAUSTED would be 413.
                .compose(response -> response.getSuccess()
                        ? Future.succeededFuture(response)
                        : Future.failedFuture(
                                new GrpcStatusException(GrpcStatus.UNAVAILABLE, response.getErrorMessage())));
    }

    private static PublishResponse response(PublishBurst burst) {
        try {
            return PublishResponse.parseFrom(burst.result(0).toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a result is encoded wrongly", e);
        }
    }

    /** The number of accepted messages that are not routed, or wait for receipts. */
    long unsettled() {
        return unsettled;
    }
}
