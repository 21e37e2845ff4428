package io.nexusd.client;

import io.nexusd.proto.sidecar.PublishResponse;
import io.vertx.grpc.common.GrpcStatus;

/** The failures with which a client reports the refusals of a daemon. */
public final class Refusals {
    private Refusals() {}

    public static NexusdException of(GrpcStatus status, String text) {
        return Failures.ofRefusal(PublishResponse.newBuilder()
                .setErrorCode(status.code)
                .setErrorMessage(text)
                .build());
    }

    public static NexusdException postponed(String text) {
        return NexusdException.postponed(text);
    }
}
