package io.nexusd.frontend;

import io.nexusd.bus.Routing;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalCode;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.ReceiptOutcome;
import io.nexusd.proto.sidecar.WaitFor;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;

/** What gRPC and HTTP add to the rules of the {@code Publisher}: statuses, and the wait for receipts. */
public final class PublishRules {
    /** The longest time for which a publisher can wait for receipts. */
    public static final int MAX_WAIT_MS = 600_000;

    /** The limit for all requests together, because a header takes many times its size in memory. */
    public static final int MAX_HEADERS = 100_000;

    private static final int DEFAULT_WAIT_MS = 5_000;

    private PublishRules() {}

    public static GrpcStatusException status(PublishRefusal refusal) {
        return switch (refusal.reason()) {
            case INVALID -> new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, refusal.text());
            case TOO_LARGE -> new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, refusal.text());
            case DENIED -> new GrpcStatusException(GrpcStatus.PERMISSION_DENIED, refusal.text());
            case LIMITED, LIMITED_IN_ORDER -> GrpcStatusException.overQuota(refusal.text());
        };
    }

    /** The status of a message that the router has refused. */
    public static GrpcStatusException status(Routing.Refused refused) {
        String text = refused.reason();
        return switch (refused.cause()) {
            case NO_ROOM -> new GrpcStatusException(GrpcStatus.RESOURCE_EXHAUSTED, text);
            case LIMITED -> GrpcStatusException.overQuota(text);
            case NO_GROUP -> new GrpcStatusException(GrpcStatus.FAILED_PRECONDITION, text);
            case DENIED -> new GrpcStatusException(GrpcStatus.PERMISSION_DENIED, text);
            case POSTPONED, SHUT_OUT -> new GrpcStatusException(GrpcStatus.UNAVAILABLE, text, RefusalCode.POSTPONED);
            case UNAVAILABLE -> new GrpcStatusException(GrpcStatus.UNAVAILABLE, text);
        };
    }

    public static GrpcStatusException tooManyHeaders() {
        return new GrpcStatusException(
                GrpcStatus.RESOURCE_EXHAUSTED,
                "the requests received together have more than " + MAX_HEADERS
                        + " headers; send fewer of them at once");
    }

    public static Optional<GrpcStatusException> problemWithWait(int waitFor, int waitTimeoutMs) {
        if (waitFor != WaitFor.WAIT_ACCEPTED_VALUE && waitFor != WaitFor.WAIT_DELIVERED_VALUE) {
            return refused(
                    GrpcStatus.INVALID_ARGUMENT,
                    "wait_for is " + waitFor + "; it must be WAIT_ACCEPTED or WAIT_DELIVERED");
        }
        return problemWithTimeout(waitTimeoutMs);
    }

    public static Optional<GrpcStatusException> problemWithTimeout(int waitTimeoutMs) {
        if (waitTimeoutMs < 0 || waitTimeoutMs > MAX_WAIT_MS) {
            return refused(
                    GrpcStatus.INVALID_ARGUMENT,
                    "wait_timeout_ms is " + waitTimeoutMs + "; it must be 1 to " + MAX_WAIT_MS
                            + ", or 0 for the default");
        }
        return Optional.empty();
    }

    /** The longest wait for receipts, given a valid {@code wait_timeout_ms}. */
    public static int waitMs(int waitTimeoutMs) {
        return waitTimeoutMs == 0 ? DEFAULT_WAIT_MS : waitTimeoutMs;
    }

    public static NodeReceipt receipt(Routing.NodeReceipt receipt) {
        return NodeReceipt.newBuilder()
                .setNodeId(receipt.id().value())
                .setNodeName(receipt.name())
                .setOutcome(
                        switch (receipt.outcome()) {
                            case DELIVERED -> ReceiptOutcome.RECEIPT_DELIVERED;
                            case DROPPED -> ReceiptOutcome.RECEIPT_DROPPED;
                            case UNREACHABLE -> ReceiptOutcome.RECEIPT_UNREACHABLE;
                            case TIMED_OUT -> ReceiptOutcome.RECEIPT_TIMED_OUT;
                        })
                .setSubscribers(receipt.subscribers())
                .setDropped(receipt.dropped())
                .build();
    }

    private static Optional<GrpcStatusException> refused(GrpcStatus status, String text) {
        return Optional.of(new GrpcStatusException(status, text));
    }
}
