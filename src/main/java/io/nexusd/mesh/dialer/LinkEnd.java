package io.nexusd.mesh.dialer;

import io.vertx.grpc.common.GrpcStatus;

/**
 * Why a link has broken.
 *
 * @param reason for the log
 * @param isDismissal whether the peer has removed this node from its configuration
 */
public record LinkEnd(String reason, boolean isDismissal) {
    public static LinkEnd failure(String reason) {
        return new LinkEnd(reason, false);
    }

    /** The end of the call that carries a link. */
    public static LinkEnd of(GrpcStatus status, String text) {
        return new LinkEnd(
                text.isEmpty() ? "ended with " + status.name() : status.name() + ": " + text,
                status == GrpcStatus.ABORTED);
    }
}
