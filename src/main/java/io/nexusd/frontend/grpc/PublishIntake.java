package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.MessageIds;
import io.nexusd.model.Settings;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Spans;
import io.nexusd.transport.grpc.GrpcStatusException;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Accepts the publish requests of one event loop: checks them, makes messages of them, and routes these. In: encoded requests, in bursts. Out:
 * messages to the router, and their results. Not thread-safe.
 */
final class PublishIntake {
    private static final int DEFAULT_WAIT_MS = 5_000;

    private static final GrpcStatusException TOO_MANY_HEADERS = new GrpcStatusException(
            GrpcStatus.RESOURCE_EXHAUSTED,
            "the requests received together have more than " + PublishBurst.MAX_HEADERS
                    + " headers; send fewer of them at once");

    private final Bus bus;
    private final PublishCoalescer coalescer;
    private final MessageIds ids;
    private final Supplier<Settings> settings;
    private final PublishRights rights;
    private final Utf8String source;
    /** Replaced after each burst, because the garbage collector makes it expensive to set the fields of an object that has lived long. */
    private PublishRequestDecoder request = new PublishRequestDecoder();

    PublishIntake(
            Bus bus,
            PublishCoalescer coalescer,
            MessageIds ids,
            Supplier<Settings> settings,
            PublishRights rights,
            Utf8String source) {
        this.bus = bus;
        this.coalescer = coalescer;
        this.ids = ids;
        this.settings = settings;
        this.rights = rights;
        this.source = source;
    }

    /** Adds the message of an encoded request to a burst, or returns the reason to refuse it. */
    Optional<GrpcStatusException> accept(Caller caller, byte[] bytes, int from, int to, PublishBurst burst) {
        request.read(bytes, from, to);
        Settings now = settings.get();
        Optional<GrpcStatusException> problem = burst.admits(request.headers().size())
                ? PublishRules.problemWith(request, now)
                : Optional.of(TOO_MANY_HEADERS);
        if (problem.isEmpty() && rights.areLimited()) {
            problem = rights.problemWith(caller, request.utf8Topic(), request.retain());
        }
        if (problem.isPresent()) {
            return problem;
        }
        String messageId = ids.next(burst.nowMs());
        Spans.Maker tracing = bus.spans().maker();
        Spans.Span span = tracing == null ? null : tracing.beginPublish(request.topic(), messageId, request.headers());
        long ttlMs = request.ttlMs() > 0 ? request.ttlMs() : now.delivery().defaultMessageTtlMs();
        burst.accept(
                request.envelope(
                        messageId,
                        burst.nowMs(),
                        burst.nowNs(),
                        source,
                        span == null ? request.headers() : span.headers(),
                        ttlMs),
                span);
        if (request.waitFor() == WaitFor.WAIT_DELIVERED_VALUE) {
            burst.awaitReceipts(request.waitTimeoutMs() == 0 ? DEFAULT_WAIT_MS : request.waitTimeoutMs());
        }
        return Optional.empty();
    }

    /**
     * Routes the messages of a burst, after those that were accepted before. Completes when its results are known.
     *
     * @param isSingle whether the burst is one request, which is joined with others of the same turn
     */
    Future<?> route(PublishBurst burst, boolean isSingle) {
        request = new PublishRequestDecoder(request);
        // With the policy block the reply waits for the slowest receiver of all messages, so calls are not joined.
        boolean isJoined = isSingle
                && !burst.awaitsReceipts()
                && settings.get().delivery().backpressurePolicy() != Settings.BackpressurePolicy.BLOCK;
        if (isJoined) {
            return coalescer.publish(burst.envelopes()).onSuccess(published -> burst.onPublished(0, published));
        }
        coalescer.flush();
        return burst.awaitsReceipts()
                ? ConfirmedPublishes.route(bus, burst)
                : bus.request(Routing.PUBLISH, new Routing.Publish(burst.envelopes()))
                        .onSuccess(published -> burst.onPublished(0, published));
    }
}
