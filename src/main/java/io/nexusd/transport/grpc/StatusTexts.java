package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalCode;
import io.vertx.grpc.common.GrpcStatus;

/** The texts of refusals that several frontends share. */
public final class StatusTexts {
    /** A component did not reply to a query. */
    public static final String NOT_READY = "the node is starting or stopping; try again";

    /** The node no longer accepts calls. */
    public static final String DRAINING = "this node is draining; connect to another one or try again";

    private StatusTexts() {}

    /** The status of a call that a draining node has not begun, or of which it has answered all that it accepted. */
    public static GrpcStatusException draining() {
        return new GrpcStatusException(GrpcStatus.UNAVAILABLE, DRAINING, RefusalCode.DRAINING);
    }
}
