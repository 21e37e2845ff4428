package io.nexusd.frontend.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.proto.sidecar.WaitFor;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** What the SidecarService adds to the rules of the {@code Publisher}: statuses, and the wait for receipts. */
final class PublishRules {
    /** The longest time for which a publisher can wait for receipts. */
    static final int MAX_WAIT_MS = 600_000;

    private PublishRules() {}

    static GrpcStatusException status(PublishRefusal refusal) {
        return switch (refusal.reason()) {
            case INVALID -> new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, refusal.text());
            case TOO_LARGE -> new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, refusal.text());
            case DENIED -> new GrpcStatusException(GrpcStatus.PERMISSION_DENIED, refusal.text());
            case LIMITED -> GrpcStatusException.overQuota(refusal.text());
        };
    }

    static Optional<GrpcStatusException> problemWithWait(int waitFor, int waitTimeoutMs) {
        if (waitFor != WaitFor.WAIT_ACCEPTED_VALUE && waitFor != WaitFor.WAIT_DELIVERED_VALUE) {
            return refused(
                    GrpcStatus.INVALID_ARGUMENT,
                    "wait_for is " + waitFor + "; it must be WAIT_ACCEPTED or WAIT_DELIVERED");
        }
        if (waitTimeoutMs < 0 || waitTimeoutMs > MAX_WAIT_MS) {
            return refused(
                    GrpcStatus.INVALID_ARGUMENT,
                    "wait_timeout_ms is " + waitTimeoutMs + "; it must be 1 to " + MAX_WAIT_MS
                            + ", or 0 for the default");
        }
        return Optional.empty();
    }

    private static Optional<GrpcStatusException> refused(GrpcStatus status, String text) {
        return Optional.of(new GrpcStatusException(status, text));
    }
}
